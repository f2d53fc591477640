// Makes random text, and the bodies of requests.

package main

import (
	"fmt"
	"math/rand/v2"
)

type writer struct{ *rand.Rand }

// text returns words of four bytes with their space. The simulator counts words, and llm-d's picker assumes four bytes for a
// token, so both count the same.
func (w writer) text(tokens int) string {
	out := make([]byte, 0, 4*tokens)
	for range tokens {
		n := w.IntN(26 * 26 * 26)
		out = append(out, byte('a'+n%26), byte('a'+n/26%26), byte('a'+n/26/26), ' ')
	}
	return string(out)
}

func (w writer) texts(count, tokens int) []string {
	all := make([]string, count)
	for i := range all {
		all[i] = w.text(tokens)
	}
	return all
}

func (w writer) between(least, most int) int { return least + w.IntN(most-least+1) }

type message struct{ role, content string }

type request struct {
	messages []message
	// The exact number of tokens to generate.
	answer int
	// Further members of the body, each with a comma before it.
	members string
}

func question(system, user string, answer int) request {
	return request{messages: []message{{"system", system}, {"user", user}}, answer: answer}
}

// body needs no escapes, since texts have only letters and spaces.
func (r request) body() []byte {
	out := []byte(`{"model":"simulated","messages":[`)
	for _, it := range r.messages {
		out = fmt.Appendf(out, `{"role":"%s","content":"%s"},`, it.role, it.content)
	}
	const rest = `]%s,"max_tokens":%d,"ignore_eos":true,"stream":true,"stream_options":{"include_usage":true}}`
	return fmt.Appendf(out[:len(out)-1], rest, r.members, r.answer)
}
