// Sends requests as attackers write them through `postern serve` to the servers of others, and compares what each server has
// understood with what Postern has. docs/internals/guarantees.md says more.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strings"
	"sync"
	"sync/atomic"
)

// How many connections are open at a time. Many of them wait for an answer that does not come.
const clients = 64

// How many differences are shown.
const shown = 10

func main() {
	log.SetFlags(0)
	log.SetPrefix("differential: ")
	requests := flag.Int("requests", 6000, "how many `requests` each server gets")
	names := flag.String("origins", "go", "the `servers` behind Postern: go, node, nginx, haproxy")
	serve := flag.String("serve", "", "be a server at this `address` instead")
	flag.Parse()
	if *serve != "" {
		log.Fatal(serveOrigin(*serve))
	}
	if flag.NArg() != 2 {
		log.Fatal("usage: differential [--requests N] [--origins NAME,..] POSTERN FOLDER")
	}
	found := 0
	for _, name := range strings.Split(*names, ",") {
		differences, err := compare(flag.Arg(0), flag.Arg(1), name, *requests)
		if err != nil {
			log.Fatalf("%s: %v", name, err)
		}
		found += differences
	}
	if found > 0 {
		os.Exit(1)
	}
}

// compare sends requests to one server, and returns on how many connections it has understood something else than Postern.
func compare(postern, folder, name string, requests int) (int, error) {
	origin, err := startOrigin(folder, name)
	if err != nil {
		return 0, err
	}
	defer origin.kill()
	proxy, err := startPostern(postern, folder, origin.address)
	if err != nil {
		return 0, err
	}
	defer proxy.kill()
	exchanges := runAll(proxy.address, requests/requestsPerConnection)
	judged, err := proxy.judgements()
	if err != nil {
		return 0, err
	}
	found, forwarded, attempts := 0, 0, 0
	for number, exchange := range exchanges {
		lines := judged[clientAddress(number).String()]
		for _, line := range lines {
			attempts += line.Tries
		}
		forwarded += len(exchange.seen)
		if difference := exchange.difference(lines); difference != "" {
			if found++; found <= shown {
				fmt.Printf("%s, connection %d: %s\n  %q\n", name, number, difference, exchange.sent)
			}
		}
	}
	// Those that nobody got an answer to, too.
	if got := len(origin.end()); got > attempts {
		found++
		fmt.Printf("%s has got %d requests, of which Postern has sent %d\n", name, got, attempts)
	}
	fmt.Printf("%s: %d of %d requests forwarded, %d differences\n", name, forwarded, requests, found)
	if forwarded < requests/4 {
		return found, errors.New("too few requests get there to say much")
	}
	return found, nil
}

// runAll returns what has happened on this many connections.
func runAll(proxy string, count int) []exchange {
	exchanges := make([]exchange, count)
	var next atomic.Int64
	var running sync.WaitGroup
	for client := 0; client < clients; client++ {
		running.Add(1)
		go func() {
			defer running.Done()
			for number := int(next.Add(1)) - 1; number < count; number = int(next.Add(1)) - 1 {
				exchanges[number] = run(proxy, number, generator{rand.New(rand.NewSource(int64(number)))})
			}
		}()
	}
	running.Wait()
	return exchanges
}
