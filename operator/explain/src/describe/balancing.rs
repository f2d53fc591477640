//! Describes which addresses of a backend the data planes prefer.

use std::collections::BTreeMap;

use postern_config::{Backend, Balancing, Endpoint};
use serde::Serialize;

/// Which `endpoints` of a backend the data planes prefer, if they do not treat all alike.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Preferred {
    /// Whether the endpoints are the cluster IP of the Service.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_cluster_ip: bool,
    /// The addresses of the other IP family, for data planes that cannot connect to the `endpoints`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fallback_endpoints: Vec<Endpoint>,
    /// The endpoints that data planes prefer, by the zone of the data plane.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub zones: BTreeMap<String, Vec<Endpoint>>,
}

impl Preferred {
    /// Describes the balancing of a backend.
    pub fn new(backend: &Backend, balancing: &Balancing) -> Self {
        let of_family = |all: &[Endpoint], wanted: bool| -> Vec<Endpoint> {
            all.iter().copied().filter(|it| balancing.is_of_family(it) == wanted).collect()
        };
        let zones = balancing.zones.iter().map(|(zone, hinted)| (zone.clone(), of_family(hinted, true)));
        Self {
            is_cluster_ip: balancing.is_cluster_ip,
            fallback_endpoints: of_family(&backend.endpoints, false),
            zones: zones.filter(|(_, hinted)| !hinted.is_empty()).collect(),
        }
    }

    /// Returns the preferences as lines of text.
    pub fn lines(&self) -> Vec<String> {
        let list = |all: &[Endpoint]| Vec::from_iter(all.iter().map(ToString::to_string)).join(", ");
        let mut lines = Vec::new();
        if self.is_cluster_ip {
            lines.push("this is its cluster IP: the cluster chooses the endpoint".into());
        }
        lines.extend(self.zones.iter().map(|(zone, hinted)| format!("from zone {zone}: {}", list(hinted))));
        if !self.fallback_endpoints.is_empty() {
            lines.push(format!("if that IP family cannot be reached: {}", list(&self.fallback_endpoints)));
        }
        lines
    }
}
