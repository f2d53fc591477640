//! `postern-e2e`: tests of Postern in a cluster. Run it through `e2e/run`, or with `e2e/cluster exec`.

mod backends;
mod bench;
mod bundles;
mod certificate;
mod channel;
mod cluster;
mod convergence;
mod explain;
mod features;
mod helm;
mod http3;
mod ingress;
mod ipv4;
mod latency;
mod load;
mod loss;
mod manifests;
mod memory;
mod namespaces;
mod neighbors;
mod nodes;
mod objects;
mod observability;
mod outages;
mod parameters;
mod policies;
mod release;
mod report;
mod request;
mod restore;
mod rights;
mod rollout;
mod script;
mod sessions;
mod shadows;
mod skew;
mod soak;
mod teams;
mod tenants;
mod undecodable;
mod workloads;
mod xbackend;

use std::process::ExitCode;

use clap::{Parser, Subcommand};
use cluster::Cluster;
use report::Report;

/// Tests Postern in the cluster of KUBECONFIG, where it is installed already
#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    suite: Suite,
}

/// One module each.
#[derive(Subcommand)]
enum Suite {
    /// Backends that are reached by zone, at their cluster IPs, and as ServiceImports
    Backends,
    /// The load tests of gateway-api-bench, for any GatewayClass: with small sizes, or a share of the published ones
    Bench(bench::Options),
    /// Routes of all five kinds, in the versions that the installed bundle of the Gateway API serves
    Bundles(bundles::Options),
    /// Authentication and isolation of the configuration channel
    Channel,
    /// No writes at rest, coexistence with other controllers, and convergence beside hostile manifests
    Convergence(convergence::Options),
    /// Three installations that Postern replaces under load, with the commands of the guide for ingress-nginx
    DropIn(ingress::drop_in::Options),
    /// What the commands that explain a cluster say of it
    Explain(explain::Options),
    /// Features that upstream's conformance suite does not test
    Features(features::Options),
    /// Requests while Helm renames a tenant's protected route, policy and certificate, and uninstalls them
    Helm(helm::Options),
    /// The ports of HTTP/3 as it is turned on and off, and its requests during edits, a renewal and a rollout
    Http3,
    /// Hosts that move from Ingresses to HTTPRoutes and back, and from other controllers
    Ingress,
    /// That the operator and data planes run where IPv6 sockets are unavailable
    Ipv4,
    /// The latency of changes and of new Gateways, and the memory of an idle one
    Latency(latency::Options),
    /// Requests that clients lose during restarts, rollouts and changes
    Loss(loss::Options),
    /// The memory budgets of a data plane in a pod with a memory limit
    Memory,
    /// The guide for migrating from ingress-nginx, under load, with oauth2-proxy and cert-manager
    Migration,
    /// That `watchNamespaces` confines the operator
    Namespaces,
    /// Certificates from cert-manager and Pebble, and the records of external-dns
    Neighbors,
    /// Drains, a lost node, partitions, zones and outside clients, on three nodes
    Nodes(nodes::Options),
    /// Traces in Jaeger, dashboards and alerts in Prometheus, and collectors that are out of order
    Observability(observability::Options),
    /// Restarts of the API server, and connections to it that go silent
    Outages(outages::Options),
    /// The effects of PosternParameters on data planes
    Parameters,
    /// Validation and statuses of Postern's own policies and filters, and access control
    Policies(policies::Options),
    /// A namespace that is saved in one cluster and restored into another: one half of it
    Restore(restore::Options),
    /// That the operator uses all of its rights, and gets along with few Secrets
    Rights,
    /// Session persistence, external authorization and external hosts
    Sessions(sessions::Options),
    /// The condition and the Event of a route whose requests another route takes
    Shadows(shadows::Options),
    /// Data planes and operators of different versions
    Skew(skew::Options),
    /// An hour of all kinds of traffic during changes, rollouts, renewals and failovers, on three nodes
    Soak(soak::Options),
    /// That no team can lift the policies of a GatewayClass, with the roles of the chart
    Teams(teams::Options),
    /// The latency of changes while another tenant does its worst
    Tenants(tenants::Options),
    /// That objects which cannot be decoded affect no other tenant
    Undecodable,
    /// What the admission policy lets the operator run, patches, arbitrary users and DaemonSets
    Workloads,
    /// An XBackend that selects pods by their labels
    #[command(name = "xbackend")]
    XBackend,
}

#[tokio::main]
async fn main() -> ExitCode {
    let Cli { suite } = Cli::parse();
    let mut report = Report::default();
    let result = run(suite, &mut report).await;
    if let Err(error) = result {
        report.check("the suite runs to its end", false, error);
    }
    report.finish()
}

async fn run(suite: Suite, report: &mut Report) -> Result<(), cluster::Error> {
    let cluster = Cluster::connect().await?;
    match suite {
        Suite::Backends => backends::run(&cluster, report).await,
        Suite::Bench(options) => bench::run(&cluster, report, &options).await,
        Suite::Bundles(options) => bundles::run(&cluster, report, &options).await,
        Suite::Channel => channel::run(&cluster, report).await,
        Suite::Convergence(options) => convergence::run(&cluster, report, &options).await,
        Suite::DropIn(options) => ingress::drop_in::run(&cluster, report, &options).await,
        Suite::Explain(options) => explain::run(&cluster, report, &options).await,
        Suite::Features(options) => features::run(&cluster, report, &options).await,
        Suite::Helm(options) => helm::run(&cluster, report, &options).await,
        Suite::Http3 => http3::run(&cluster, report).await,
        Suite::Ingress => ingress::run(&cluster, report).await,
        Suite::Ipv4 => ipv4::run(&cluster, report).await,
        Suite::Latency(options) => latency::run(&cluster, report, &options).await,
        Suite::Loss(options) => loss::run(&cluster, report, &options).await,
        Suite::Memory => memory::run(&cluster, report).await,
        Suite::Migration => ingress::migration::run(&cluster, report).await,
        Suite::Namespaces => namespaces::run(&cluster, report).await,
        Suite::Neighbors => neighbors::run(&cluster, report).await,
        Suite::Nodes(options) => nodes::run(&cluster, report, &options).await,
        Suite::Observability(options) => observability::run(&cluster, report, &options).await,
        Suite::Outages(options) => outages::run(&cluster, report, &options).await,
        Suite::Parameters => parameters::run(&cluster, report).await,
        Suite::Policies(options) => policies::run(&cluster, report, &options).await,
        Suite::Restore(options) => restore::run(&cluster, report, &options).await,
        Suite::Rights => rights::run(&cluster, report).await,
        Suite::Sessions(options) => sessions::run(&cluster, report, &options).await,
        Suite::Shadows(options) => shadows::run(&cluster, report, &options).await,
        Suite::Skew(options) => skew::run(&cluster, report, &options).await,
        Suite::Soak(options) => soak::run(&cluster, report, &options).await,
        Suite::Teams(options) => teams::run(&cluster, report, &options).await,
        Suite::Tenants(options) => tenants::run(&cluster, report, &options).await,
        Suite::Undecodable => undecodable::run(&cluster, report).await,
        Suite::Workloads => workloads::run(&cluster, report).await,
        Suite::XBackend => xbackend::run(&cluster, report).await,
    }
}
