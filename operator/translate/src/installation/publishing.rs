//! Which addresses the Ingresses of a Gateway get in their status.

use std::net::IpAddr;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::IngressLoadBalancerIngress;
use postern_api::types::{Gateway, Service};
use postern_config::ObjectKey;

use crate::inputs::Memo;
use crate::installation;
use crate::stage::{Context, OfObject};

/// The addresses that each Gateway publishes in the status of its Ingresses.
pub(crate) type Publishings = Memo<ObjectKey, Publishing>;

/// The addresses for the status of a Gateway's Ingresses, resolved from the settings of its IngressClass.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Publishing {
    /// The addresses to publish; `None` publishes the Gateway's addresses.
    pub(crate) addresses: Option<Vec<IngressLoadBalancerIngress>>,
    /// Whether the statuses of Ingresses are left unchanged.
    pub(crate) is_off: bool,
    /// The warning if no statuses are written because the Service of `publishService` is missing.
    pub(crate) warning: Option<String>,
}

impl OfObject for Publishing {
    type Object = Gateway;

    fn translate(context: &Context<'_>, key: &ObjectKey, _: &Arc<Gateway>) -> Self {
        let Some(class) = installation::of(&context.inputs, key) else { return Self::default() };
        let mut publishing = Self { is_off: class.updates_status == Some(false), ..Self::default() };
        if !class.publish_addresses.is_empty() {
            publishing.addresses = Some(class.publish_addresses.iter().map(|text| address(text)).collect());
        } else if let Some(name) = class.publish_service.as_ref().filter(|_| !publishing.is_off) {
            let is_in_cluster = context.inputs.settings.is_in_cluster();
            let addresses = context.inputs.service_with_status(name).map(of_service);
            // A Service in a file has no address yet.
            publishing.addresses = addresses.filter(|all| is_in_cluster || !all.is_empty());
            // Removing the addresses from the statuses of Ingresses would make external-dns delete the records.
            publishing.is_off = is_in_cluster && publishing.addresses.is_none();
            publishing.warning = publishing.is_off.then(|| {
                let why = context.inputs.why_missing::<Service>(name, "does not exist: create it");
                format!("Ingresses get no status, because Service `{name}` of `publishService` {why}")
            });
        }
        publishing
    }
}

fn address(text: &str) -> IngressLoadBalancerIngress {
    let is_ip = text.parse::<IpAddr>().is_ok();
    IngressLoadBalancerIngress {
        ip: is_ip.then(|| text.into()),
        hostname: (!is_ip).then(|| text.into()),
        ports: None,
    }
}

/// Returns exactly what ingress-nginx publishes of a Service, so that neither overwrites the other while both run.
fn of_service(service: &Service) -> Vec<IngressLoadBalancerIngress> {
    let Some(spec) = &service.spec else { return Vec::new() };
    let mut external = Vec::from_iter(spec.external_ips.iter().flatten().map(|text| address(text)));
    match spec.type_.as_deref() {
        Some("ExternalName") => spec.external_name.as_deref().map(address).into_iter().collect(),
        Some("NodePort") if !external.is_empty() => external,
        Some("LoadBalancer") => {
            let balancer = service.status.iter().flat_map(|status| &status.load_balancer);
            let entries = balancer.flat_map(|balancer| balancer.ingress.iter().flatten());
            let mut all = Vec::from_iter(entries.map(|entry| IngressLoadBalancerIngress {
                ip: entry.ip.clone(),
                hostname: entry.hostname.clone(),
                ports: None,
            }));
            external.retain(|further| all.iter().all(|known| known.ip != further.ip));
            all.extend(external);
            all
        }
        _ => spec.cluster_ip.as_deref().map(address).into_iter().filter(|entry| entry.ip.is_some()).collect(),
    }
}
