//! The parameters that decide which peers reach a Gateway, and what they may say about their clients.

use std::collections::BTreeSet;

use postern_api::types::{
    ClientAddressParameters, ClientAddressSource, ForwardClientCertificate, PosternParametersSpec,
    ProxyProtocolParameters,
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

    /// Returns the fields of `dataPlane` whose change in `newer` can make guards see another address than the client's.
    pub fn changed_address_sources(&self, newer: &Self) -> Vec<&'static str> {
        let [old_proxies, new_proxies] =
            [self, newer].map(|trust| BTreeSet::from_iter(trust.trusted_proxies.iter().flatten()));
        let finds_clients = self.client_address.is_none()
            && newer
                .client_address
                .as_ref()
                .is_some_and(|address| address.from == ClientAddressSource::TrustedProxies);
        let changes = [
            ("trustedProxies", old_proxies != new_proxies),
            ("clientAddress", self.client_address != newer.client_address && !finds_clients),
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
    fn reordered_proxies_and_the_recommended_source_lose_nothing() {
        let blind = trust(&["10.0.0.0/8", "192.0.2.0/24"], &Value::Null);
        let fixed = trust(&["192.0.2.0/24", "10.0.0.0/8"], &json!({ "from": "TrustedProxies" }));
        assert_eq!(blind.changed_address_sources(&fixed), [""; 0]);
        assert_eq!(fixed.changed_address_sources(&blind), ["clientAddress"]);
        let any_peer = trust(&[], &json!({ "from": "Hops", "hops": 1 }));
        assert_eq!(blind.changed_address_sources(&any_peer), ["trustedProxies", "clientAddress"]);
    }
}
