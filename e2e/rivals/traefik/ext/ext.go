// Package ext fills the place where products that embed Traefik add fields to its configuration. Traefik itself adds none, and
// its published module leaves this package out.
package ext

// HTTP has the added fields of the HTTP configuration.
type HTTP struct{}

// Router has the added fields of a router.
type Router struct{}
