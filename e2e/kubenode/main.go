// kubenode holds the Kubernetes components of one node in one program: the first argument names the component.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/server/v3/etcdmain"
	"k8s.io/component-base/cli"
)

var components = map[string]func(){
	"etcd":         func() { etcdmain.Main(os.Args) },
	"loadbalancer": run(newLoadBalancerCommand),
}

func run(command func() *cobra.Command) func() {
	return func() { os.Exit(cli.Run(command())) }
}

func main() {
	if len(os.Args) > 1 {
		if component, ok := components[os.Args[1]]; ok {
			os.Args = os.Args[1:]
			component()
			return
		}
	}
	fmt.Fprintf(os.Stderr, "usage: kubenode %s ...\n", strings.Join(slices.Sorted(maps.Keys(components)), "|"))
	os.Exit(2)
}
