//! Reads the facts that identify a platform and its common mistakes. A fact that cannot be read is left out.

use std::collections::BTreeSet;

use futures::join;
use k8s_openapi::api::core::v1::Node;
use kube::api::{Api, DynamicObject, ListParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use kube::{Client, ResourceExt};
use postern_input::live::unread;

use crate::cmd::check::installation::Workloads;

/// The most Nodes that are read. A few are enough to recognize a platform.
const MAX_NODES: u32 = 50;

/// What is known of a cluster beside the objects that are translated.
pub struct Facts {
    /// The version of the API server, such as `v1.33.1+k3s1`; empty if it is unknown.
    pub version: String,
    /// Some of the Nodes, or why they cannot be read.
    pub nodes: Result<Vec<Node>, String>,
    /// Whether `nodes` has all Nodes of the cluster.
    pub has_all_nodes: bool,
    /// Whether the cluster has the kinds of OpenShift.
    pub is_openshift: bool,
    /// Whether the cluster has the kinds of the AWS Load Balancer Controller; `None` if that is unknown.
    pub has_aws_controller: Option<bool>,
    /// The settings of MetalLB, if it is installed.
    pub metallb: Option<MetalLb>,
    /// The Deployments and DaemonSets that run Postern's pods.
    pub workloads: Workloads,
}

/// The settings of MetalLB. Each is `None` if it cannot be read.
pub struct MetalLb {
    /// The names of MetalLB's IPAddressPools.
    pub pools: Option<BTreeSet<String>>,
    /// Whether there is any L2Advertisement or BGPAdvertisement.
    pub advertises: Option<bool>,
}

impl Facts {
    /// Reads the facts from the cluster.
    pub async fn read(client: &Client, workloads: Workloads) -> Self {
        let nodes = Api::<Node>::all(client.clone());
        let few = ListParams::default().limit(MAX_NODES);
        let (version, nodes, is_openshift, has_aws_controller, metallb) = join!(
            client.apiserver_version(),
            nodes.list(&few),
            serves(client, "security.openshift.io/v1"),
            serves(client, "elbv2.k8s.aws/v1beta1"),
            metallb(client),
        );
        Self {
            version: version.map(|it| it.git_version).unwrap_or_default(),
            has_all_nodes: nodes
                .as_ref()
                .is_ok_and(|it| it.metadata.continue_.as_deref().is_none_or(str::is_empty)),
            nodes: nodes.map(|it| it.items).map_err(|error| unread("list Nodes", &error)),
            is_openshift: is_openshift == Some(true),
            has_aws_controller,
            metallb,
            workloads,
        }
    }

    /// Returns the Nodes that were read.
    pub fn nodes(&self) -> &[Node] {
        self.nodes.as_deref().unwrap_or_default()
    }
}

/// Returns whether the cluster serves a group and version, which every user may ask; `None` if it does not say.
async fn serves(client: &Client, api_version: &str) -> Option<bool> {
    match client.list_api_group_resources(api_version).await {
        Ok(_) => Some(true),
        Err(kube::Error::Api(status)) if status.code == 404 => Some(false),
        Err(_) => None,
    }
}

async fn metallb(client: &Client) -> Option<MetalLb> {
    if !serves(client, "metallb.io/v1beta1").await? {
        return None;
    }
    let names = async |kind: &str| {
        let resource = ApiResource::from_gvk(&GroupVersionKind::gvk("metallb.io", "v1beta1", kind));
        let list =
            Api::<DynamicObject>::all_with(client.clone(), &resource).list(&ListParams::default()).await;
        list.ok().map(|list| BTreeSet::from_iter(list.iter().map(ResourceExt::name_any)))
    };
    let (pools, layer2, bgp) =
        join!(names("IPAddressPool"), names("L2Advertisement"), names("BGPAdvertisement"));
    let advertises = layer2.zip(bgp).map(|(layer2, bgp)| !layer2.is_empty() || !bgp.is_empty());
    Some(MetalLb { pools, advertises })
}
