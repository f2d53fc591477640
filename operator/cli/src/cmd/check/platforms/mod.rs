//! Recognizes the platform of a cluster, and looks for the mistakes that are common there. `docs/platforms/` has a page for each.

mod balancer;
mod clouds;
mod facts;
mod own_machines;

use k8s_openapi::api::core::v1::Node;
use kube::{Client, ResourceExt};
use postern_input::Input;
use postern_translate::workload::{CONTROLLER_ANNOTATION, GATEWAY_LABEL};

use self::balancer::Balancer;
use self::facts::Facts;
use super::installation::Workloads;
use super::report::{Check, CheckResult, Problem};

const NAME: &str = "platform";

/// A platform that has a page in `docs/platforms/`. A cluster can be several, such as k3s with MetalLB.
#[derive(Clone, Copy, PartialEq)]
enum Platform {
    Eks,
    Gke,
    Aks,
    OpenShift,
    K3s,
    Kind,
    MetalLb,
    HostPorts,
}

/// What the checks of a platform look at, and what they have found.
struct Review<'a> {
    facts: &'a Facts,
    input: &'a Input,
    /// The load balancers of our Gateways in the namespaces that are shown.
    balancers: Vec<Balancer<'a>>,
    /// The problems that keep a Gateway from working as its owner has asked.
    faults: Vec<Problem>,
    /// The settings that work, but are probably not intended.
    warnings: Vec<Problem>,
}

/// Checks the platform for the Gateways in the namespaces that are shown. Warnings, if any, are returned as a second check.
pub async fn checks(
    client: &Client,
    input: &Input,
    workloads: Workloads,
    shows: impl Fn(&str) -> bool,
) -> Vec<Check> {
    let facts = Facts::read(client, workloads).await;
    let controller = &input.snapshot.settings.controller_name;
    let services = input.snapshot.objects.services.iter().filter(|(key, service)| {
        shows(&key.namespace)
            && service.labels().contains_key(GATEWAY_LABEL)
            && service.annotations().get(CONTROLLER_ANNOTATION) == Some(controller)
    });
    let balancers = services.filter_map(|(_, service)| Balancer::new(service)).collect();
    let mut review = Review { facts: &facts, input, balancers, faults: Vec::new(), warnings: Vec::new() };
    let platforms = recognize(&facts);
    for platform in &platforms {
        match platform {
            Platform::Eks => review.eks(),
            Platform::Gke => review.gke(),
            Platform::Aks => review.aks(),
            Platform::OpenShift => review.openshift(),
            Platform::K3s => review.k3s(),
            Platform::Kind => review.kind(),
            Platform::MetalLb => review.metallb(),
            Platform::HostPorts => review.host_ports(&shows),
        }
    }
    if platforms.iter().any(|it| [Platform::Kind, Platform::MetalLb].contains(it)) {
        review.excluded_nodes();
    }
    let mut seen = Vec::from_iter(platforms.iter().map(|platform| {
        let (name, page) = platform.name_and_page();
        format!("{name} (see platforms/{page}.md in Postern's documentation)")
    }));
    match (&facts.nodes, seen.is_empty()) {
        (Err(why), true) => return vec![Check::skipped(NAME, why)],
        (Err(why), false) => seen.push(why.clone()),
        (Ok(_), true) => seen.push("no platform with specific checks was recognized".into()),
        (Ok(_), false) => {}
    }
    let mut checks = vec![Check::new(NAME, seen.join(", "), review.faults)];
    if !review.warnings.is_empty() {
        let check =
            Check::new("platform warnings", "settings that are probably not intended", review.warnings);
        checks.push(Check { result: CheckResult::Warning, ..check });
    }
    checks
}

fn recognize(facts: &Facts) -> Vec<Platform> {
    let has_label = |label: &str| facts.nodes().iter().any(|node| node.labels().contains_key(label));
    let is_of_kind =
        |node: &Node| node.spec.iter().flat_map(|spec| &spec.provider_id).any(|id| id.starts_with("kind://"));
    let signs = [
        (Platform::Eks, facts.version.contains("-eks-")),
        (Platform::Gke, facts.version.contains("-gke.")),
        (Platform::Aks, has_label("kubernetes.azure.com/cluster")),
        (Platform::OpenShift, facts.is_openshift),
        (Platform::K3s, facts.version.contains("+k3s")),
        (Platform::Kind, facts.nodes().iter().any(is_of_kind)),
        (Platform::MetalLb, facts.metallb.is_some()),
        (Platform::HostPorts, !facts.workloads.daemon_sets.is_empty()),
    ];
    signs.into_iter().filter_map(|(platform, is_seen)| is_seen.then_some(platform)).collect()
}

impl Platform {
    fn name_and_page(self) -> (&'static str, &'static str) {
        match self {
            Self::Eks => ("EKS", "eks"),
            Self::Gke => ("GKE", "gke"),
            Self::Aks => ("AKS", "aks"),
            Self::OpenShift => ("OpenShift", "openshift"),
            Self::K3s => ("k3s", "k3s"),
            Self::Kind => ("kind", "kind"),
            Self::MetalLb => ("MetalLB", "metallb"),
            Self::HostPorts => ("host ports", "host-ports"),
        }
    }
}
