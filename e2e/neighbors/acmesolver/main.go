// acmesolver is the program of the pods that cert-manager starts to answer one HTTP-01 challenge.
//
// usage: acmesolver --listen-port=PORT --domain=HOST --token=TOKEN --key=KEY
package main

import (
	"flag"
	"log"

	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	"k8s.io/klog/v2"
)

func main() {
	var server solver.HTTP01Solver
	flag.IntVar(&server.ListenPort, "listen-port", 8089, "the port to listen on")
	flag.StringVar(&server.Domain, "domain", "", "the host that is challenged")
	flag.StringVar(&server.Token, "token", "", "the last segment of the challenge's path")
	flag.StringVar(&server.Key, "key", "", "the body of the response")
	flag.Parse()
	log.Fatal("acmesolver: ", server.Listen(klog.Background()))
}
