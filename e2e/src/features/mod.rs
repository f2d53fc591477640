//! `features`: features that the GatewayClass publishes and upstream's conformance suite does not test.

mod address_routability;
mod cluster_trust_bundle;
mod listener_filters;

use std::time::Duration;

use clap::{Args, ValueEnum};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::Value;

use crate::cluster::{Cluster, Error};
use crate::manifests::CLASS;
use crate::report::Report;

/// The cases to run.
#[derive(Args)]
pub struct Options {
    /// All when none is named
    #[arg(value_enum)]
    cases: Vec<Case>,
}

/// One module each, named like the feature.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Case {
    /// Authorities that are in no namespace
    #[value(name = "ClusterTrustBundle")]
    ClusterTrustBundle,
    /// Addresses by where they are reachable from, and those that no cluster gives
    #[value(name = "GatewayAddressRoutability")]
    GatewayAddressRoutability,
    /// Addresses that are reachable inside of the cluster
    #[value(name = "GatewayAddressRoutabilityCluster")]
    GatewayAddressRoutabilityCluster,
    /// Filters that see requests before a route is selected
    #[value(name = "GatewayListenerFilters")]
    GatewayListenerFilters,
}

/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the cases, each in a namespace of its own.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let cases = match &*options.cases {
        [] => Case::value_variants(),
        some => some,
    };
    for case in cases {
        let name = format!("{case:?}");
        let namespace = format!("postern-{}", name.to_lowercase());
        let is_published = async || Ok(features(cluster).await?.contains(&name));
        report.eventually(format_args!("the class publishes {name}"), TIMEOUT, true, is_published).await?;
        cluster.recreate_namespace(&namespace).await?;
        let result = match case {
            Case::ClusterTrustBundle => cluster_trust_bundle::run(cluster, report, &namespace).await,
            Case::GatewayAddressRoutability => address_routability::run(cluster, report, &namespace).await,
            Case::GatewayAddressRoutabilityCluster => {
                address_routability::run_cluster(cluster, report, &namespace).await
            }
            Case::GatewayListenerFilters => listener_filters::run(cluster, report, &namespace).await,
        };
        cluster.delete_namespace(&namespace).await?;
        if let Err(error) = result {
            report.check(format_args!("{name} runs to its end"), false, error);
        }
    }
    Ok(())
}

/// Returns the features in the status of the GatewayClass.
async fn features(cluster: &Cluster) -> Result<Vec<String>, Error> {
    let kind = GroupVersionKind::gvk("gateway.networking.k8s.io", "v1", "GatewayClass");
    let class = cluster.api(&ApiResource::from_gvk(&kind), None).get(CLASS).await?;
    let features = class.data["status"]["supportedFeatures"].as_array().into_iter().flatten();
    Ok(features.filter_map(|feature| Some(feature["name"].as_str()?.to_owned())).collect())
}

/// Returns conditions as `STATUS/REASON`, empty where they are missing.
fn reasons<const N: usize>(conditions: &Value, kinds: [&str; N]) -> [String; N] {
    kinds.map(|kind| {
        let mut all = conditions.as_array().into_iter().flatten();
        let found = all.find(|condition| condition["type"] == kind);
        let text = |condition: &Value, field: &str| condition[field].as_str().unwrap_or_default().to_owned();
        found.map_or(String::new(), |it| format!("{}/{}", text(it, "status"), text(it, "reason")))
    })
}
