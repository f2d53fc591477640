package main

import (
	"net/netip"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

var testRange = netip.MustParsePrefix("192.0.2.0/24")

func waitingService(uid types.UID) *corev1.Service {
	service := &corev1.Service{Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeLoadBalancer}}
	service.UID = uid
	return service
}

func TestAnAddressStaysTakenWhileTheCacheLacksIt(t *testing.T) {
	first, second := waitingService("first"), waitingService("second")
	leased := leases{}
	address := assign([]any{first}, testRange, leased)[first]
	given := assign([]any{second, first}, testRange, leased)
	if given[second] == address || given[first] != address {
		t.Fatalf("the first Service had %v, and then they got %v and %v", address, given[first], given[second])
	}
}

func TestTheAddressOfADeletedServiceIsFreeAgain(t *testing.T) {
	first, second := waitingService("first"), waitingService("second")
	leased := leases{}
	address := assign([]any{first}, testRange, leased)[first]
	if next := assign([]any{second}, testRange, leased)[second]; next != address {
		t.Fatalf("got %v, want %v", next, address)
	}
}
