// Sends requests at random times, whether or not earlier ones have ended, and sums up their responses.

package main

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Queues fill during this time, before requests count.
const leadIn = 4 * time.Second

type pacer struct {
	work          workload
	client        *client
	seed          uint64
	length, limit time.Duration
}

// step is what one rate gave. Times are in seconds.
type step struct {
	Rate   float64 `json:"rate"`
	P90    float64 `json:"p90"`
	Cached float64 `json:"cached"`
	// The p99 of how late requests were sent. It grows when the machine is too busy to measure.
	Lag float64 `json:"lag"`
	// Cached and all prompt tokens, by the second in which their request was due.
	Tokens [][2]int `json:"tokens"`
}

// warmUp fills the caches. It waits for free slots, so that cold caches leave no queue behind.
func (p pacer) warmUp(slots int) {
	taken := make(chan struct{}, slots)
	var open sync.WaitGroup
	for range p.work.warmUp {
		taken <- struct{}{}
		next := p.work.next()
		open.Go(func() { p.client.send(next, func() {}); <-taken })
		// A burst would measure how fast replicas hear of each other at a rate that no step has.
		time.Sleep(time.Duration(float64(time.Second) / p.work.highest))
	}
	open.Wait()
}

// times returns Poisson arrivals, given their exact number: otherwise the real rate of a short step would vary by 4 %.
func times(random *rand.Rand, rate float64, from, length time.Duration) []time.Duration {
	all := make([]time.Duration, max(1, int(rate*length.Seconds()+0.5)))
	for i := range all {
		all[i] = from + time.Duration(random.Int64N(int64(length)))
	}
	slices.Sort(all)
	return all
}

// measure sends one rate. With mayStop, it ends early once the p90 is certain to be twice the limit, or if it is below a third of
// the limit after a third of the time.
func (p pacer) measure(rate float64, mayStop bool) step {
	random := rand.New(rand.NewPCG(p.seed, 1))
	counted := times(random, rate, leadIn, p.length)
	seen := step{Rate: rate, Tokens: make([][2]int, int(p.length.Seconds())+1)}
	var waits, lags []float64
	var open sync.WaitGroup
	var lock sync.Mutex
	var slow, hopeless atomic.Int64
	begin := time.Now()
	for _, at := range append(times(random, rate, 0, leadIn), counted...) {
		isEasy := at == counted[len(counted)/3] && int(slow.Load()) < len(counted)/30
		if mayStop && (isEasy || int(hopeless.Load()) > len(counted)/10) {
			break
		}
		next, due := p.work.next(), begin.Add(at)
		time.Sleep(time.Until(due))
		lags = append(lags, time.Since(due).Seconds())
		if at < leadIn {
			open.Go(func() { p.client.send(next, func() {}) })
			continue
		}
		open.Go(func() {
			warning := time.AfterFunc(p.limit/3, func() { slow.Add(1) })
			alarm := time.AfterFunc(2*p.limit, func() { hopeless.Add(1) })
			var wait time.Duration
			used, ok := p.client.send(next, func() { wait = time.Since(due); warning.Stop(); alarm.Stop() })
			lock.Lock()
			defer lock.Unlock()
			if ok {
				waits = append(waits, wait.Seconds())
				second := &seen.Tokens[(at-leadIn)/time.Second]
				second[0] += used.Details.Cached
				second[1] += used.Prompt
			}
		})
	}
	open.Wait()
	var cached, all int
	for _, second := range seen.Tokens {
		cached, all = cached+second[0], all+second[1]
	}
	seen.P90, seen.Lag, seen.Cached = quantile(waits, 0.9), quantile(lags, 0.99), float64(cached)/float64(max(all, 1))
	return seen
}

func quantile(values []float64, share float64) float64 {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[int(share*float64(len(values)))]
}
