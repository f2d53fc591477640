// Defines the workloads. Sizes are in tokens, and README.md gives their reasons.

package main

import (
	"math/rand/v2"
	"slices"
)

type workload struct {
	next func() request
	// The number of requests that fill the caches.
	warmUp int
	// The range of rates in which the search begins.
	lowest, highest float64
}

var workloads = map[string]func(writer) workload{
	"shared":        func(w writer) workload { return prefixes(w, func() int { return w.IntN(groups) }) },
	"skewed":        skewed,
	"conversations": conversations,
	"unshared":      unshared,
	"held-out":      heldOut,
	"cost":          large,
}

const groups, shortAnswer = 150, 4

// prefixes asks new questions about shared prefixes. The warm-up begins with each of them once.
func prefixes(w writer, choose func() int) workload {
	all, unseen := w.texts(groups, 640), w.Perm(groups)
	return workload{warmUp: 2 * groups, lowest: 12, highest: 64, next: func() request {
		group := choose()
		if len(unseen) > 0 {
			group, unseen = unseen[0], unseen[1:]
		}
		return question(all[group], w.text(112), shortAnswer)
	}}
}

// skewed gives a fifth of the requests to one prefix, which is more than one server can take.
func skewed(w writer) workload {
	zipf := rand.NewZipf(w.Rand, 1.1, 1, groups-1)
	return prefixes(w, func() int { return int(zipf.Uint64()) })
}

func conversations(w writer) workload {
	const open, turns, turn = 128, 8, 192
	start := []message{{"system", w.text(640)}}
	ask := func(history []message) []message {
		if len(history) > 1 {
			history = append(history, message{"assistant", w.text(shortAnswer)})
		}
		return append(slices.Clip(history), message{"user", w.text(turn - shortAnswer)})
	}
	// They begin at all stages, so that the mix of lengths is steady from the start.
	waiting := make([][]message, open)
	for i := range waiting {
		waiting[i] = start
		for range i % turns {
			waiting[i] = ask(waiting[i])
		}
	}
	return workload{warmUp: 2 * open, lowest: 9, highest: 48, next: func() request {
		// One of those that have waited longest, so that its last turn has usually been answered.
		i := w.IntN(open / 4)
		asked := ask(waiting[i])
		later := asked
		if len(asked) == 2*turns {
			later = start
		}
		waiting = append(slices.Delete(waiting, i, i+1), later)
		return request{messages: asked, answer: shortAnswer}
	}}
}

func unshared(w writer) workload {
	return workload{warmUp: 24, lowest: 11, highest: 22, next: func() request {
		return request{messages: []message{{"user", w.text(w.between(128, 512))}}, answer: w.between(4, 18)}
	}}
}

// large has 400 KB in, and 1,000 tokens out.
func large(w writer) workload {
	all := w.texts(4, 90_000)
	return workload{next: func() request { return question(all[w.IntN(len(all))], w.text(10_000), 1000) }}
}
