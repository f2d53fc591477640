// Defines the workload that is kept out of development. Do not read it or run it while you tune an algorithm.

package main

import (
	"fmt"
	"slices"
)

// heldOut mixes agents that fork, questions about documents that go out of fashion, and single requests of any length.
func heldOut(w writer) workload {
	const tool = `,"tool_choice":"none","tools":[{"type":"function","function":{"name":"search","description":"%s",` +
		`"parameters":{"type":"object","properties":{"query":{"type":"string"}}}}}]`
	kinds := make([]request, 6)
	for i := range kinds {
		kinds[i] = request{messages: []message{{"system", w.text(w.between(256, 1024))}}, members: fmt.Sprintf(tool, w.text(24))}
	}
	advance := func(agent request) request {
		if len(agent.messages) > 1 {
			agent.messages = append(slices.Clip(agent.messages), message{"assistant", w.text(8)})
		}
		agent.messages = append(slices.Clip(agent.messages), message{"user", w.text(16 << w.IntN(5))})
		agent.answer = w.between(2, 5)
		return agent
	}
	agents := make([]request, 48)
	for i := range agents {
		agents[i] = kinds[i%len(kinds)]
		for range w.IntN(8) {
			agents[i] = advance(agents[i])
		}
	}
	instructions := w.text(128)
	document := func() string { return w.text(w.between(300, 1300)) }
	documents := make([]string, 40)
	for i := range documents {
		documents[i] = document()
	}
	var forks []request
	return workload{warmUp: 250, lowest: 10, highest: 52, next: func() (next request) {
		switch dice := w.IntN(100); {
		case len(forks) > 0:
			next, forks = forks[0], forks[1:]
		case dice < 50:
			i := w.IntN(len(agents))
			next = advance(agents[i])
			agents[i] = next
			if len(next.messages) >= 20 {
				agents[i] = kinds[w.IntN(len(kinds))]
			}
			if dice < 6 {
				for range w.between(2, 5) {
					forks = append(forks, advance(next))
				}
			}
		case dice < 85:
			if dice < 53 {
				documents = append([]string{document()}, documents[:len(documents)-1]...)
			}
			chosen := documents[w.IntN(1+w.IntN(len(documents)))]
			next = question(instructions, chosen+w.text(w.between(16, 64)), w.between(2, 8))
		default:
			next = request{messages: []message{{"user", w.text(16 << w.IntN(7))}}, answer: w.between(2, 14)}
		}
		return next
	}}
}
