// external-dns runs the sources and the planner of external-dns with its in-memory provider, and serves the provider's A records
// as a DNS server. It stands for upstream's program, which imports the SDKs of all DNS providers.
//
// usage: external-dns ADDRESS:PORT FLAG..      the flags are upstream's, such as --source and --inmemory-zone
package main

import (
	"context"
	"log"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"
	"sigs.k8s.io/external-dns/endpoint"
	"sigs.k8s.io/external-dns/pkg/apis/externaldns"
	"sigs.k8s.io/external-dns/plan"
	"sigs.k8s.io/external-dns/provider"
	"sigs.k8s.io/external-dns/provider/inmemory"
	"sigs.k8s.io/external-dns/source"
	"sigs.k8s.io/external-dns/source/annotations"
	"sigs.k8s.io/external-dns/source/wrappers"
)

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: external-dns ADDRESS:PORT FLAG..")
	}
	log.Fatal("external-dns: ", run(context.Background(), os.Args[1], os.Args[2:]))
}

func run(ctx context.Context, address string, flags []string) error {
	config := externaldns.NewConfig()
	if err := config.ParseFlags(flags); err != nil {
		return err
	}
	annotations.SetAnnotationPrefix(config.AnnotationPrefix)
	sourceConfig, err := source.NewSourceConfig(config)
	if err != nil {
		return err
	}
	sources, err := wrappers.Build(ctx, sourceConfig)
	if err != nil {
		return err
	}
	memory, err := inmemory.New(ctx, config, endpoint.NewDomainFilter(config.InMemoryZones))
	if err != nil {
		return err
	}

	// The provider has no lock, so the server reads a copy.
	var served zone
	served.records.Store(new([]*endpoint.Endpoint))
	failed := make(chan error)
	for _, network := range []string{"udp", "tcp"} {
		go func() { failed <- dns.ListenAndServe(address, network, &served) }()
	}
	for {
		records, err := synchronize(ctx, sources, memory, config.ManagedDNSRecordTypes)
		if err != nil {
			return err
		}
		served.records.Store(&records)
		select {
		case err := <-failed:
			return err
		case <-time.After(config.Interval):
		}
	}
}

// synchronize is one round of upstream's controller with the policy "sync". It returns the records that the provider has then.
func synchronize(ctx context.Context, from source.Source, to provider.Provider, types []string) ([]*endpoint.Endpoint, error) {
	current, err := to.Records(ctx)
	if err != nil {
		return nil, err
	}
	desired, err := from.Endpoints(ctx)
	if err != nil {
		return nil, err
	}
	round := plan.Plan{Policies: []plan.Policy{&plan.SyncPolicy{}}, Current: current, Desired: desired, ManagedRecords: types}
	if changes := round.Calculate().Changes; changes.HasChanges() {
		if err := to.ApplyChanges(ctx, changes); err != nil {
			return nil, err
		}
	}
	return to.Records(ctx)
}

type zone struct {
	records atomic.Pointer[[]*endpoint.Endpoint]
}

// ServeDNS answers from the records alone, and never asks another server.
func (z *zone) ServeDNS(writer dns.ResponseWriter, query *dns.Msg) {
	response := new(dns.Msg).SetRcode(query, dns.RcodeNameError)
	response.Authoritative = true
	for _, question := range query.Question {
		for _, record := range *z.records.Load() {
			if !strings.EqualFold(dns.Fqdn(record.DNSName), question.Name) {
				continue
			}
			response.Rcode = dns.RcodeSuccess
			if question.Qtype != dns.TypeA || record.RecordType != endpoint.RecordTypeA {
				continue
			}
			for _, target := range record.Targets {
				header := dns.RR_Header{Name: question.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
				response.Answer = append(response.Answer, &dns.A{Hdr: header, A: net.ParseIP(target)})
			}
		}
	}
	if err := writer.WriteMsg(response); err != nil {
		log.Print("external-dns: ", err)
	}
}
