//! The parameters that decide which peers reach a Gateway, and what they may say about their clients.

use postern_api::types::{
    ClientAddressParameters, ForwardClientCertificate, PosternParametersSpec, ProxyProtocolParameters,
};
use serde::Serialize;

/// The fields of these names in a Gateway's effective parameters, whether or not they count without a cluster.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ClientTrust {
    trusted_proxies: Option<Vec<String>>,
    client_address: Option<ClientAddressParameters>,
    proxy_protocol: Option<ProxyProtocolParameters>,
    forward_client_certificate: Option<ForwardClientCertificate>,
    load_balancer_source_ranges: Option<Vec<String>>,
}

impl ClientTrust {
    pub(crate) fn of(spec: &PosternParametersSpec) -> Self {
        let data_plane = spec.data_plane.clone().unwrap_or_default();
        Self {
            trusted_proxies: data_plane.trusted_proxies,
            client_address: data_plane.client_address,
            proxy_protocol: data_plane.proxy_protocol,
            forward_client_certificate: data_plane.forward_client_certificate,
            load_balancer_source_ranges: spec
                .service
                .as_ref()
                .and_then(|service| service.load_balancer_source_ranges.clone()),
        }
    }

    /// Returns the fields of `dataPlane` that say where a client's address comes from, and have another value in `other`.
    pub fn changed_address_sources(&self, other: &Self) -> Vec<&'static str> {
        let changes = [
            ("trustedProxies", self.trusted_proxies != other.trusted_proxies),
            ("clientAddress", self.client_address != other.client_address),
            ("proxyProtocol", self.proxy_protocol != other.proxy_protocol),
        ];
        changes.into_iter().filter_map(|(field, has_changed)| has_changed.then_some(field)).collect()
    }
}
