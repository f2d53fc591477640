//! Finds the backend that a URL in an annotation names.

use std::net::IpAddr;

pub(super) use postern_api::annotations::Url;
use postern_api::annotations::service_of_host;
use postern_api::kinds::Kind;
use postern_api::types::X_GROUP;
use postern_config::destination::{is_allowed, name_of_address, pod_of_name};
use postern_config::{Hostname, ObjectKey};
use serde_json::{Map, Value, json};

use super::{Draft, Need};
use crate::ingress_nginx::objects::own_name;

/// The backend that a name resolves to.
pub(super) struct Destination {
    /// The backendRef.
    pub(super) reference: Value,
    /// The Service or the XBackend.
    pub(super) target: ObjectKey,
    /// The port, if the target is a Service.
    pub(super) port: Option<u16>,
}

/// Returns the backend for a host: the cluster's Service of this name, or an XBackend. The error tells the user what to do.
///
/// `from` is the kind of the referring object, for a ReferenceGrant.
pub(super) fn destination(
    draft: &mut Draft<'_>,
    from: Kind,
    host: &str,
    port: u16,
) -> Result<Destination, String> {
    let host = host.trim_end_matches('.').to_ascii_lowercase();
    if let Some(key) = service_of_host(&host) {
        return Ok(service(draft, from, key, port));
    }
    if draft.options.mode.replaces_nginx && pod_of_name(&host).is_some() {
        // The host names one pod. An XBackend's hostname may not end in `.cluster.local`, so that suffix is dropped. Translation
        // finds the pod in the endpoints of its Service.
        return Ok(external(draft, host.trim_end_matches(".cluster.local").into(), port));
    }
    let host = match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(address) if is_allowed(address, false) => name_of_address(address),
        Ok(_) => {
            return Err(format!("`{host}` is a loopback, link-local or metadata address: use a Service"));
        }
        Err(_) => host,
    };
    let is_name = matches!(host.parse(), Ok(Hostname::Exact(_)));
    if !is_name || !host.contains('.') || host.ends_with(".cluster.local") {
        return Err(format!(
            "`{host}` is neither a full DNS name nor the name of a Service: write `SERVICE.NAMESPACE.svc.cluster.local`"
        ));
    }
    Ok(external(draft, host, port))
}

/// Returns an XBackend as a destination.
pub(super) fn external(draft: &mut Draft<'_>, host: String, port: u16) -> Destination {
    let name = own_name(draft.options, &draft.location.source.key, &format!("{host}-{port}"));
    let reference = json!({ "group": X_GROUP, "kind": "XBackend", "name": name });
    let target = ObjectKey::new(draft.namespace(), name.as_str());
    draft.needs.push(Need::External { name, host, port });
    Destination { reference, target, port: None }
}

/// Returns a port of a Service as a destination.
pub(super) fn service(draft: &mut Draft<'_>, from: Kind, key: ObjectKey, port: u16) -> Destination {
    let mut reference = draft.refer(from, Kind::Service, &key);
    reference["port"] = port.into();
    Destination { reference, target: key, port: Some(port) }
}

/// Returns the backendRef for a URL that nginx sends requests to. As in nginx, the backend's certificate is not verified. The
/// error tells the user what to do.
pub(super) fn backend(draft: &mut Draft<'_>, from: Kind, url: &Url<'_>) -> Result<Value, String> {
    let Destination { reference, target, port } = destination(draft, from, url.host, url.port())?;
    if url.is_tls {
        if !draft.options.mode.configures_foreign_services && target.namespace != draft.namespace() {
            return Err(format!(
                "an Ingress cannot turn on TLS for Service {target} of another namespace: use `http://`, and give that Service a \
                 BackendTLSPolicy"
            ));
        }
        let tls =
            json!({ "verify": "None", "hostname": url.host.trim_end_matches('.').to_ascii_lowercase() });
        draft.needs.push(Need::Backend {
            target,
            port,
            settings: Map::from_iter([("tls".into(), tls)]),
            verification: None,
            has_filter: false,
        });
    }
    Ok(reference)
}
