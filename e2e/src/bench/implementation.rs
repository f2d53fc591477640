//! The implementation of the Gateway API that is measured: its GatewayClass, and its pods.

use std::collections::BTreeMap;

use clap::Args;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, ListParams};

use super::fixture::NAMESPACE;
use crate::cluster::{Cluster, Error, restarts};
use crate::latency::{OPERATOR_LABELS, Usage};
use crate::manifests::CLASS;
use crate::report::Report;

/// Postern, unless the options name another one.
#[derive(Args, Clone)]
pub struct Implementation {
    /// The GatewayClass. With another than Postern's, lost requests and missing features are only reported
    #[arg(long, default_value = CLASS, global = true)]
    pub class: String,
    /// The labels of the control plane's pods
    #[arg(long, default_value = OPERATOR_LABELS, global = true)]
    control_plane: String,
    /// The labels of the data plane's pods, if they are not beside the Gateway. The control plane's, if one pod is both
    #[arg(long, global = true)]
    data_plane: Option<String>,
}

/// The pods of an implementation at one moment.
#[derive(Default)]
pub struct Pods {
    /// The whole pod, if it is the data plane too.
    pub control_plane: Usage,
    /// `None` if it has no pod of its own.
    pub data_plane: Option<Usage>,
    /// By the name of the pod.
    pub restarts: BTreeMap<String, i32>,
}

/// The label that the Gateway API gives the pods of the Gateway.
const OF_GATEWAY: &str = "gateway.networking.k8s.io/gateway-name=web";

impl Implementation {
    /// Returns whether it is Postern, which has to pass the checks.
    pub fn is_postern(&self) -> bool {
        self.class == CLASS
    }

    /// Checks that the labels select what the figures are said to be of.
    pub async fn check_pods(&self, cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
        let mut counts = Vec::new();
        for (pods, labels) in self.planes(cluster) {
            let pods = pods.list(&ListParams::default().labels(labels)).await?;
            counts.push(pods.iter().filter(|pod| pod.metadata.deletion_timestamp.is_none()).count());
        }
        let found = format!("the labels select {counts:?} pods");
        report.check("there is a control plane, and one data plane", counts[0] > 0 && counts[1] == 1, found);
        Ok(())
    }

    /// Reads the memory, the CPU time and the restarts of its pods.
    pub async fn read(&self, cluster: &Cluster) -> Result<Pods, Error> {
        let [control, data] = self.planes(cluster);
        let mut found =
            Pods { control_plane: Usage::of_pods(&control.0, control.1).await?, ..Pods::default() };
        if data.1 != control.1 {
            found.data_plane = Some(Usage::of_pods(&data.0, data.1).await?);
        }
        for (pods, labels) in [control, data] {
            let pods = pods.list(&ListParams::default().labels(labels)).await?;
            found.restarts.extend(pods.iter().map(|pod| (pod.name_any(), restarts(pod))));
        }
        Ok(found)
    }

    /// Returns where to look for the pods of the control plane and of the data plane, and their labels.
    fn planes(&self, cluster: &Cluster) -> [(Api<Pod>, &str); 2] {
        let everywhere = || Api::<Pod>::all(cluster.client.clone());
        let data_plane = match &self.data_plane {
            Some(labels) => (everywhere(), labels.as_str()),
            None => (cluster.pods(NAMESPACE), OF_GATEWAY),
        };
        [(everywhere(), self.control_plane.as_str()), data_plane]
    }
}

impl Pods {
    /// Returns how often a pod was restarted or replaced since an earlier reading.
    pub fn restarts_since(&self, earlier: &Self) -> i32 {
        let before = |name: &String| earlier.restarts.get(name).copied().unwrap_or(-1);
        self.restarts.iter().map(|(name, count)| count - before(name)).sum()
    }

    /// Returns the seconds of CPU time of both planes since an earlier reading.
    ///
    /// `None` if they run on another machine, or if a restart has lost a part of it.
    pub fn cpu_seconds_since(&self, earlier: &Self) -> Option<f64> {
        let control = self.control_plane.cpu_time_since(&earlier.control_plane);
        let data = self.data_plane.zip(earlier.data_plane).map(|(now, then)| now.cpu_time_since(&then));
        let is_known = self.control_plane.resident_mib().is_some() && self.restarts_since(earlier) == 0;
        is_known.then(|| (control + data.unwrap_or_default()).as_secs_f64())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaced_pod_counts_as_a_restart() {
        let pods = |restarts: [(&str, i32); 2]| Pods {
            restarts: restarts.into_iter().map(|(name, count)| (name.to_owned(), count)).collect(),
            ..Pods::default()
        };
        let earlier = pods([("control", 1), ("data", 0)]);
        assert_eq!(earlier.restarts_since(&earlier), 0);
        assert_eq!(pods([("control", 3), ("other", 0)]).restarts_since(&earlier), 3);
    }
}
