// Sends one streamed chat completion, and checks that its response is complete.

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

type client struct {
	http         http.Client
	targets      []string
	reconnect    int64
	sent, failed atomic.Int64
	// The first one. Read it only while no request is open.
	failure string
}

// usage is the simulator's own count of a request's tokens.
type usage struct {
	Prompt     int `json:"prompt_tokens"`
	Completion int `json:"completion_tokens"`
	Details    struct {
		Cached int `json:"cached_tokens"`
	} `json:"prompt_tokens_details"`
}

func newClient(targets []string, reconnect int64) *client {
	transport := &http.Transport{MaxIdleConnsPerHost: 1000, DisableCompression: true}
	return &client{http: http.Client{Transport: transport, Timeout: 2 * time.Minute}, targets: targets, reconnect: reconnect}
}

func (c *client) send(next request, atFirstToken func()) (usage, bool) {
	used, err := c.exchange(next, atFirstToken)
	if err != nil && c.failed.Add(1) == 1 {
		c.failure = err.Error()
	}
	return used, err == nil
}

func (c *client) exchange(next request, atFirstToken func()) (used usage, err error) {
	number := c.sent.Add(1)
	url := "http://" + c.targets[number%int64(len(c.targets))] + "/v1/chat/completions"
	post, err := http.NewRequest(http.MethodPost, url, bytes.NewReader(next.body()))
	if err != nil {
		return used, err
	}
	post.Header.Set("Content-Type", "application/json")
	post.Close = c.reconnect > 0 && number%c.reconnect == 0
	response, err := c.http.Do(post)
	if err != nil {
		return used, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 300))
		return used, fmt.Errorf("%s: %s", response.Status, text)
	}
	tokens, isDone := 0, false
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		// Only the last event is parsed, which keeps the client cheap.
		event, _ := bytes.CutPrefix(lines.Bytes(), []byte("data: "))
		switch {
		case string(event) == "[DONE]":
			isDone = true
		case bytes.HasPrefix(event, []byte(`{"error"`)):
			return used, fmt.Errorf("the stream has %s", event)
		case bytes.Contains(event, []byte(`"prompt_tokens"`)):
			if err := json.Unmarshal(event, &struct{ Usage *usage }{&used}); err != nil {
				return used, err
			}
		case bytes.Contains(event, []byte(`"content":"`)) && !bytes.Contains(event, []byte(`"content":""`)):
			if tokens++; tokens == 1 {
				atFirstToken()
			}
		}
	}
	if lines.Err() != nil || !isDone || tokens != next.answer || used.Completion != next.answer {
		return used, fmt.Errorf("the stream ended after %d of %d tokens: %v", tokens, next.answer, lines.Err())
	}
	return used, nil
}
