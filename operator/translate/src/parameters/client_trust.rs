//! The parameters that decide which peers reach a Gateway, and what they may say about their clients.

use std::collections::BTreeSet;

use postern_api::types::{
    ClientAddressParameters, ClientAddressSource, DataPlaneParameters, ForwardClientCertificate,
    PosternParametersSpec, ProxyProtocolParameters,
};
use postern_config::access::has_everybody;
use serde::Serialize;

/// Returns where the client's address is read from: `clientAddress` if it is set, or else the headers of the `trustedProxies`.
/// There is no such default if `trustedProxies` covers all addresses, so that any client could pose as a proxy, or if the PROXY
/// protocol is on.
pub fn client_address(parameters: &DataPlaneParameters) -> Option<ClientAddressParameters> {
    let proxies = parameters.trusted_proxies.as_deref().unwrap_or_default();
    let has_proxy_protocol = parameters
        .proxy_protocol
        .as_ref()
        .is_some_and(|protocol| protocol.ports.as_ref().is_none_or(|ports| !ports.is_empty()));
    let is_implied = !proxies.is_empty() && !has_everybody(proxies) && !has_proxy_protocol;
    let implied =
        ClientAddressParameters { from: ClientAddressSource::TrustedProxies, hops: None, header: None };
    parameters.client_address.clone().or(is_implied.then_some(implied))
}

/// The effective parameters of a Gateway that decide whom it trusts, including those that are ignored without a cluster.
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
            client_address: client_address(&data_plane),
            trusted_proxies: data_plane.trusted_proxies,
            proxy_protocol: data_plane.proxy_protocol,
            forward_client_certificate: data_plane.forward_client_certificate,
            load_balancer_source_ranges: spec
                .service
                .as_ref()
                .and_then(|service| service.load_balancer_source_ranges.clone()),
        }
    }

    /// Returns the fields of `dataPlane` whose change in `newer` can make access checks and rate limits see another address than
    /// the client's.
    pub fn changed_address_sources(&self, newer: &Self) -> Vec<&'static str> {
        let [old_proxies, new_proxies] =
            [self, newer].map(|trust| BTreeSet::from_iter(trust.trusted_proxies.iter().flatten()));
        let changes = [
            ("trustedProxies", old_proxies != new_proxies),
            ("clientAddress", self.client_address != newer.client_address),
            ("proxyProtocol", self.proxy_protocol != newer.proxy_protocol),
        ];
        changes.into_iter().filter_map(|(field, has_changed)| has_changed.then_some(field)).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn trust(proxies: &[&str], address: &Value) -> ClientTrust {
        let spec = json!({ "dataPlane": { "trustedProxies": proxies, "clientAddress": address } });
        ClientTrust::of(&serde_json::from_value(spec).expect("parameters"))
    }

    #[test]
    fn reordered_proxies_and_the_default_source_lose_nothing() {
        let implied = trust(&["10.0.0.0/8", "192.0.2.0/24"], &Value::Null);
        let written = trust(&["192.0.2.0/24", "10.0.0.0/8"], &json!({ "from": "TrustedProxies" }));
        assert_eq!(implied.changed_address_sources(&written), [""; 0]);
        assert_eq!(written.changed_address_sources(&implied), [""; 0]);
        let blind = trust(&["10.0.0.0/8", "192.0.2.0/24"], &json!({ "from": "Connection" }));
        assert_eq!(implied.changed_address_sources(&blind), ["clientAddress"]);
        let any_peer = trust(&[], &json!({ "from": "Hops", "hops": 1 }));
        assert_eq!(implied.changed_address_sources(&any_peer), ["trustedProxies", "clientAddress"]);
    }

    #[test]
    fn proxies_that_include_every_peer_are_no_source_by_default() {
        for proxies in [&["0.0.0.0/0"][..], &["10.0.0.0/8", "::/0"], &["0.0.0.0/1", "128.0.0.0/1"], &[]] {
            assert_eq!(trust(proxies, &Value::Null).client_address, None, "{proxies:?}");
        }
    }
}
