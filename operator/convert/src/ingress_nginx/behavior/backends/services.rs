//! Resolves the backend of an Ingress, also through ExternalName Services.

use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use k8s_openapi::api::networking::v1::{IngressServiceBackend, ServiceBackendPort};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::kinds::Kind;
use postern_config::ObjectKey;

use crate::accepted::is_label;
use crate::ingress_nginx::behavior::Draft;
use crate::ingress_nginx::behavior::urls::{self, Destination};
use crate::ingress_nginx::source::Source;
use crate::ingress_nginx::{Cluster, Verdict};

/// The most ExternalName Services that are followed from one to the next.
const MAX_LINKS: usize = 4;

/// What a backend finally resolves to: a Service, or a host outside the cluster.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Place {
    Service(ObjectKey),
    Host(String),
}

/// Returns the backend for a port of a Service.
pub(super) fn numbered(name: &str, port: u16) -> IngressServiceBackend {
    IngressServiceBackend {
        name: name.into(),
        port: Some(ServiceBackendPort { number: Some(port.into()), name: None }),
    }
}

/// Returns where a backend of an Ingress leads. The error tells the user what to do.
pub(in crate::ingress_nginx::behavior) fn destination(
    draft: &mut Draft<'_>,
    source: &Source<'_>,
    backend: &IngressServiceBackend,
) -> Result<Destination, String> {
    let key = ObjectKey::new(source.key.namespace.as_str(), backend.name.as_str());
    if !draft.options.allows_external_names
        && draft.cluster.service(&key).is_some_and(|spec| external_name(&spec).is_some())
    {
        return Err(format!(
            "the IngressClass forbids ExternalName Services such as {}: use a Service with pods",
            key.name
        ));
    }
    match follow(draft.cluster, source, backend) {
        Some((Place::Service(key), port)) => Ok(urls::service(draft, Kind::HttpRoute, key, port)),
        Some((Place::Host(host), port))
            if draft.options.mode.replaces_nginx && is_label(&host) && host != "localhost" =>
        {
            let what = format!(
                "`{host}` is looked up with the search domains of the node, but not among the Services of the controller's namespace"
            );
            draft.judge_part("backend", Verdict::Changed(what));
            Ok(urls::external(draft, host, port))
        }
        Some((Place::Host(host), port)) => urls::destination(draft, Kind::HttpRoute, &host, port),
        None => without_port(draft, key),
    }
}

/// Handles a backend whose named port is not found. A directly served Ingress gets a destination without endpoints, and is
/// converted again when the Service changes. A conversion to manifests fails, because it needs the port's number now.
fn without_port(draft: &mut Draft<'_>, key: ObjectKey) -> Result<Destination, String> {
    let fix = format!("the port does not exist: use one of the ports of Service {}", key.name);
    let port = match (draft.cluster.service(&key), draft.options.mode.writes_manifests) {
        (None, false) => 80,
        (Some(spec), false) if external_name(&spec).is_none() => {
            draft.judge_part("backend", Verdict::Changed(fix.clone()));
            let is_free =
                |number: &u16| spec.ports.iter().flatten().all(|port| port.port != i32::from(*number));
            (1..=u16::MAX).rev().find(is_free).ok_or(fix)?
        }
        (Some(_), _) => return Err(fix),
        (None, true) => {
            return Err(format!(
                "add Service {} to the input: the Ingress refers to its port by name, and an HTTPRoute needs the number",
                key.name
            ));
        }
    };
    Ok(urls::service(draft, Kind::HttpRoute, key, port))
}

/// Returns the Service or host and the port that a backend resolves to; `None` if the port has no number.
pub(super) fn follow(
    cluster: &dyn Cluster,
    source: &Source<'_>,
    backend: &IngressServiceBackend,
) -> Option<(Place, u16)> {
    let mut key = ObjectKey::new(source.key.namespace.as_str(), backend.name.as_str());
    let mut spec = cluster.service(&key);
    let port = number(spec.as_ref(), backend.port.as_ref()?)?;
    for _ in 0..MAX_LINKS {
        // Follow only the ExternalName Services of the Ingress's namespace. Any other needs a ReferenceGrant,
        // so translation follows it.
        let alias = spec.as_ref().filter(|_| key.namespace == source.key.namespace);
        let Some(host) = alias.and_then(external_name).map(str::to_ascii_lowercase) else { break };
        // Resolve short names as a pod's DNS search domains would. They do not apply to a name with a final dot.
        let (named, is_certain) = match *Vec::from_iter(host.split('.')) {
            [name, namespace, "svc", ..] => (Some(ObjectKey::new(namespace, name)), true),
            [name, namespace] => (Some(ObjectKey::new(namespace, name)), false),
            [name] => (Some(ObjectKey::new(key.namespace.as_str(), name)), false),
            _ => (None, false),
        };
        spec = named.as_ref().and_then(|named| cluster.service(named));
        match named.filter(|_| is_certain || spec.is_some()) {
            Some(named) => key = named,
            None => return Some((Place::Host(host.trim_end_matches('.').into()), port)),
        }
    }
    Some((Place::Service(key), port))
}

fn external_name(spec: &ServiceSpec) -> Option<&str> {
    (spec.type_.as_deref() == Some("ExternalName")).then(|| spec.external_name.as_deref().unwrap_or_default())
}

/// Returns the port number for the backendRef. For an ExternalName Service, that is the `targetPort`.
fn number(spec: Option<&ServiceSpec>, port: &ServiceBackendPort) -> Option<u16> {
    let wanted = port.number.map(|number| number.to_string()).or_else(|| port.name.clone())?;
    // ingress-nginx also finds a port by its `targetPort`.
    let is_wanted = |port: &&ServicePort| {
        let target = port.target_port.as_ref().map(|target| match target {
            IntOrString::Int(number) => number.to_string(),
            IntOrString::String(name) => name.clone(),
        });
        [Some(port.port.to_string()), target, port.name.clone()]
            .into_iter()
            .flatten()
            .any(|name| name == wanted)
    };
    let number = match spec.and_then(|spec| spec.ports.iter().flatten().find(is_wanted)) {
        Some(ServicePort { target_port: Some(IntOrString::Int(target @ 1..)), .. })
            if spec.and_then(external_name).is_some() =>
        {
            *target
        }
        Some(found) => found.port,
        None => port.number?,
    };
    u16::try_from(number).ok()
}
