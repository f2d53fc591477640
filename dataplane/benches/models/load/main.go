// Load sends one workload of chat completions to a gateway, at a fixed rate or in search of the highest one.
//
// It prints the line "warm" after the warm-up, and the result as a line of JSON.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"time"
)

type result struct {
	step
	Steps    []step `json:"steps"`
	Requests int64  `json:"requests"`
	Failed   int64  `json:"failed"`
	Failure  string `json:"failure"`
}

func main() {
	log.SetFlags(0)
	name := flag.String("workload", "", "the name of the workload")
	targets := flag.String("targets", "", "ADDRESS:PORT,.. which get the requests in turns")
	seed := flag.Uint64("seed", 1, "the seed of the prompts and of their times")
	rate := flag.Float64("rate", 0, "requests per second, or 0 to search")
	length := flag.Duration("length", 25*time.Second, "how long each rate is measured")
	limit := flag.Duration("limit", 3*time.Second, "the limit for the p90 of the time to the first token")
	slots := flag.Int("slots", 24, "how many requests the servers work on at once")
	reconnect := flag.Int64("reconnect", 0, "close the connection after one of this many requests")
	flag.Parse()
	create, ok := workloads[*name]
	if !ok || *targets == "" {
		log.Fatal("load: name a workload and targets, see -help")
	}
	work := create(writer{rand.New(rand.NewPCG(*seed, 0))})
	run := pacer{work, newClient(strings.Split(*targets, ","), *reconnect), *seed, *length, *limit}

	run.warmUp(*slots)
	fmt.Println("warm")
	var out result
	if *rate > 0 {
		out.step = run.measure(*rate, false)
		out.Steps = []step{out.step}
	} else {
		out.step, out.Steps = search(run)
	}
	out.Requests, out.Failed, out.Failure = run.client.sent.Load(), run.client.failed.Load(), run.client.failure
	if err := json.NewEncoder(os.Stdout).Encode(out); err != nil {
		log.Fatal("load: ", err)
	}
}
