//! The Services that give a Gateway its addresses: its own Service, and one more for each requested cluster address that its own
//! Service does not provide.

use std::collections::BTreeMap;
use std::net::IpAddr;

use k8s_openapi::api::core::v1::{Service, ServiceSpec};
use postern_api::kinds::ObjectSet;
use postern_api::types::{
    Gateway, GatewayAddress, GatewaySpec, GatewayStatusAddress, PosternParametersSpec, ServiceParameters,
};
use postern_config::ObjectKey;

use super::addresses::{CLUSTER, HOSTNAME, Wanted};
use super::{LONGEST, hashed, is_of, service};
use crate::snapshot::{ServiceType, Settings};

/// The types and addresses that the Services of a Gateway need.
#[derive(Debug, Eq, PartialEq)]
pub(super) struct Services {
    /// The type of the Gateway's main Service.
    pub(super) kind: ServiceType,
    /// The address to request from the load balancer.
    pub(super) balanced: Option<String>,
    /// The cluster IP that each additional Service needs, by the Service's name; `None` accepts any cluster IP.
    pub(super) others: BTreeMap<String, Option<String>>,
}

impl Services {
    /// Returns the Services for a Gateway's address requests. `own` names the main Service, of type `kind` if they allow it.
    pub(super) fn new(own: &str, kind: ServiceType, requests: &[GatewayAddress]) -> Self {
        let wanted = || requests.iter().map(Wanted::new);
        let has_default = has_default(requests);
        // A Gateway that requests only cluster addresses gets no public address and no node port.
        let kind = if has_default { kind } else { ServiceType::ClusterIp };
        let is_balanced = kind == ServiceType::LoadBalancer;
        let mut services = Self { kind, balanced: None, others: BTreeMap::new() };
        // The main Service's cluster IP can satisfy one request for a cluster address, unless it already serves as the Gateway's
        // default address.
        let mut has_spare = is_balanced || !has_default;
        for (index, wanted) in wanted().enumerate() {
            match wanted {
                Wanted::Hostname | Wanted::Default(None) | Wanted::Unsupported => {}
                Wanted::Default(Some(address)) if is_balanced => {
                    services.balanced.get_or_insert_with(|| address.into());
                }
                Wanted::Cluster(None) if has_spare => has_spare = false,
                Wanted::Default(Some(_)) | Wanted::Cluster(_) => {
                    services.others.insert(other_name(own, requests, index), wanted.value().map(canonical));
                }
            }
        }
        services
    }

    /// Adjusts the Services and the `externalIPs` in `parameters` to each other. A Gateway that requests only cluster addresses,
    /// or whose Service is headless, gets no external IPs. A requested address that is an external IP needs no additional
    /// Service.
    pub(super) fn with_external_ips(
        mut self,
        requests: &[GatewayAddress],
        parameters: &mut ServiceParameters,
    ) -> Self {
        if !has_default(requests) || self.kind == ServiceType::Headless {
            parameters.external_ips = None;
        }
        for external in parameters.external_ips.iter_mut().flatten() {
            *external = canonical(external);
            self.others.retain(|_, address| address.as_ref() != Some(&*external));
        }
        self
    }
}

/// Returns whether a Gateway gets the addresses that the type of its Service gives.
pub(super) fn has_default(requests: &[GatewayAddress]) -> bool {
    requests.is_empty() || requests.iter().map(Wanted::new).any(Wanted::is_default)
}

/// Returns a warning for a Gateway that asks for a cluster address in addition to a public one.
pub(crate) fn private_address_warning(
    settings: &Settings,
    gateway: &GatewaySpec,
    parameters: &PosternParametersSpec,
) -> Option<String> {
    let index = gateway.addresses.iter().position(|it| it.routability.as_deref() == Some(CLUSTER))?;
    let of_service = parameters.service.as_ref();
    let installed = settings.infrastructure.as_ref().map(|it| it.service_type).unwrap_or_default();
    let kind = of_service.and_then(|it| it.kind).map_or(installed, service::service_type);
    let has_external = of_service.and_then(|it| it.external_ips.as_ref()).is_some_and(|all| !all.is_empty());
    let is_public = has_default(&gateway.addresses) && (kind == ServiceType::LoadBalancer || has_external);
    is_public.then(|| {
        format!(
            "`addresses[{index}]` is reachable only in the cluster, and tools such as external-dns publish it together with \
             the public address: set the public address as their target explicitly, or use a second Gateway"
        )
    })
}

/// Returns the name of the additional Service for `requests[index]`. It depends on the request, so reordering changes no name.
fn other_name(own: &str, requests: &[GatewayAddress], index: usize) -> String {
    let wanted = Wanted::new(&requests[index]);
    let same = requests[..index].iter().filter(|request| Wanted::new(request) == wanted).count();
    let value = match wanted {
        Wanted::Cluster(None) => String::new(),
        // A request for an unspecified default address has no additional Service. `-` keeps its name different from that for an
        // unspecified cluster address, whose Service it must not be taken for.
        _ => wanted.value().map_or_else(|| "-".into(), canonical),
    };
    hashed(own, &format!("{own}/{value}/{same}"), LONGEST)
}

/// Returns an address as the API server spells it.
fn canonical(address: &str) -> String {
    address.parse::<IpAddr>().map_or_else(|_| address.into(), |address| address.to_string())
}

/// Returns the Services that may exist for the requests of a Gateway besides its own, one for each request.
pub fn other_services(own: &ObjectKey, gateway: &Gateway) -> Vec<ObjectKey> {
    let requests = &gateway.spec.addresses;
    let name = |index| ObjectKey::new(own.namespace.as_str(), other_name(&own.name, requests, index));
    (0..requests.len()).map(name).collect()
}

/// Returns two lists: the addresses at which clients reach the Gateway's main Service `own`, and the Gateway's additional cluster
/// IPs. Services that do not exist or are not ours contribute no address.
pub fn addresses(
    objects: &ObjectSet,
    own: &ObjectKey,
    gateway: &Gateway,
) -> (Vec<GatewayStatusAddress>, Vec<GatewayStatusAddress>) {
    let find = |key: &ObjectKey| {
        let service = objects.services.get(key).filter(|service| is_of(&service.metadata, gateway))?;
        service.spec.as_ref().map(|spec| (&**service, spec))
    };
    let others = other_services(own, gateway);
    let mut further =
        Vec::from_iter(others.iter().filter_map(find).flat_map(|(_, spec)| cluster_addresses(spec)));
    let (addresses, of_cluster) = find(own).map(|(service, _)| of_service(service)).unwrap_or_default();
    further.extend(of_cluster);
    (addresses, further)
}

/// Returns the addresses at which clients reach a Service, and its additional cluster IPs.
pub(super) fn of_service(service: &Service) -> (Vec<GatewayStatusAddress>, Vec<GatewayStatusAddress>) {
    let Some(spec) = &service.spec else { return Default::default() };
    if spec.type_.as_deref() == Some("LoadBalancer") {
        return (balanced_addresses(service), cluster_addresses(spec).collect());
    }
    if spec.cluster_ip.as_deref() == Some("None") {
        let key = postern_api::kinds::key(&service.metadata);
        let (namespace, name) = key.parts();
        return (vec![host(format!("{name}.{namespace}.svc"))], Vec::new());
    }
    let external = Vec::from_iter(spec.external_ips.iter().flatten().map(GatewayStatusAddress::ip));
    if external.is_empty() {
        return (cluster_addresses(spec).collect(), Vec::new());
    }
    // As with a load balancer, the cluster IP is only an additional address, which the status lists if `spec.addresses` requests
    // it. Tools such as external-dns publish all addresses in the status.
    (external, cluster_addresses(spec).collect())
}

fn cluster_addresses(spec: &ServiceSpec) -> impl Iterator<Item = GatewayStatusAddress> {
    let addresses =
        spec.cluster_ips.iter().flatten().filter(|address| !["", "None"].contains(&address.as_str()));
    addresses.map(|address| GatewayStatusAddress {
        routability: Some(CLUSTER.into()),
        ..GatewayStatusAddress::ip(address)
    })
}

fn balanced_addresses(service: &Service) -> Vec<GatewayStatusAddress> {
    let balancer = service.status.as_ref().and_then(|status| status.load_balancer.as_ref());
    let ingress = balancer.and_then(|balancer| balancer.ingress.as_ref()).into_iter().flatten();
    let given = ingress.filter_map(|ingress| match (&ingress.ip, &ingress.hostname) {
        (Some(address), _) => Some(GatewayStatusAddress::ip(address)),
        (None, Some(name)) => Some(host(name.clone())),
        (None, None) => None,
    });
    given.collect()
}

fn host(name: String) -> GatewayStatusAddress {
    GatewayStatusAddress { kind: Some(HOSTNAME.into()), ..GatewayStatusAddress::ip(name) }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ServiceType::{ClusterIp, Headless, LoadBalancer, NodePort};

    use super::*;

    /// Requests as `VALUE ROUTABILITY`, `-` for any value, and `name` for a hostname.
    fn requests(texts: &[&str]) -> Vec<GatewayAddress> {
        let request = |text: &&str| {
            let (value, routability) = text.split_once(' ').unwrap_or((text, ""));
            GatewayAddress {
                kind: (value == "name").then(|| HOSTNAME.into()),
                value: Some(value.into()).filter(|_| !["-", "name"].contains(&value)),
                routability: Some(routability.into()),
            }
        };
        texts.iter().map(request).collect()
    }

    fn services(kind: ServiceType, texts: &[&str]) -> (ServiceType, Option<String>, Vec<Option<String>>) {
        let Services { kind, balanced, others } = Services::new("web-postern", kind, &requests(texts));
        let mut others = Vec::from_iter(others.into_values());
        others.sort();
        (kind, balanced, others)
    }

    #[test]
    fn routability_cluster_alone_excludes_load_balancers_and_node_ports() {
        for kind in [LoadBalancer, ClusterIp, NodePort, Headless] {
            assert_eq!(services(kind, &["- Cluster"]), (ClusterIp, None, vec![]));
            assert_eq!(services(kind, &["- example.com/corp-wan"]), (ClusterIp, None, vec![]));
            assert_eq!(services(kind, &[]), (kind, None, vec![]));
            assert_eq!(services(kind, &["-"]), (kind, None, vec![]));
        }
    }

    #[test]
    fn routability_cluster_beside_an_empty_one_needs_another_service_unless_there_is_a_load_balancer() {
        assert_eq!(services(LoadBalancer, &["-", "- Cluster"]), (LoadBalancer, None, vec![]));
        assert_eq!(services(LoadBalancer, &["name", "- Cluster"]), (LoadBalancer, None, vec![]));
        assert_eq!(
            services(LoadBalancer, &["-", "- Cluster", "- Cluster"]),
            (LoadBalancer, None, vec![None])
        );
        for kind in [ClusterIp, NodePort, Headless] {
            assert_eq!(services(kind, &["- Cluster", "-"]), (kind, None, vec![None]));
        }
    }

    #[test]
    fn static_address_is_that_of_the_load_balancer_or_of_another_service() {
        let [balanced, inside] = ["192.0.2.1", "10.96.0.1"].map(|address| Some(address.to_owned()));
        let both = ["192.0.2.1", "10.96.0.1 Cluster"];
        assert_eq!(services(LoadBalancer, &both), (LoadBalancer, balanced, vec![inside.clone()]));
        assert_eq!(services(LoadBalancer, &both[1..]), (ClusterIp, None, vec![inside.clone()]));
        assert_eq!(services(ClusterIp, &["10.96.0.1"]), (ClusterIp, None, vec![inside]));
    }

    #[test]
    fn requests_for_any_address_do_not_share_a_service() {
        let spec = serde_json::json!({ "gatewayClassName": "postern", "listeners": [] });
        let mut gateway: Gateway =
            serde_json::from_value(serde_json::json!({ "spec": spec })).expect("valid");
        gateway.spec.addresses = requests(&["-", "- Cluster", "- Cluster"]);
        let services = other_services(&ObjectKey::new("shop", "web"), &gateway);
        assert_eq!(BTreeSet::from_iter(&services).len(), 3, "{services:?}");
    }

    #[test]
    fn names_of_other_services_do_not_depend_on_the_order_and_the_spelling_of_requests() {
        let names = |texts: &[&str]| {
            let services = Services::new("web-postern", ClusterIp, &requests(texts));
            Vec::from_iter(services.others.into_keys())
        };
        let all = names(&["-", "fd00::1 Cluster", "- Cluster", "- Cluster"]);
        assert_eq!(all.len(), 3);
        assert_eq!(names(&["- Cluster", "- Cluster", "FD00:0::1 Cluster", "-"]), all);
    }
}
