//! Removes the responses that an unsafe request has outdated (RFC 9111 section 4.4).

use std::sync::Arc;

use http::{Uri, header};
use postern_config::routing;

use crate::backend::upstream::Upstream;
use crate::cache::Cache;
use crate::codec::fault::Fault;
use crate::codec::{RequestHeader, target};
use crate::telemetry::report::RuleName;

/// Marks an unsafe request under a cache policy, and names its rule. An extension of its head.
#[derive(Clone)]
pub(super) struct Unsafe(pub(super) Arc<RuleName>);

/// Follows the response head of an attempt, before the client gets it.
#[inline(never)]
pub(in crate::http::proxy) fn after(
    outcome: &Result<Upstream, Fault>,
    request: &RequestHeader,
    cache: &Cache,
) {
    let (Some(Unsafe(rule)), Ok(upstream)) = (request.extensions.get::<Unsafe>(), outcome) else { return };
    let response = upstream.head();
    if !response.status.is_success() && !response.status.is_redirection() {
        return;
    }
    let named = [header::LOCATION, header::CONTENT_LOCATION]
        .map(|name| resolve(response.headers.map().get(name)?.to_str().ok()?, request));
    let (namespace, authority) = (&rule.route.key.namespace, target::authority(request));
    for target in named.iter().flatten().map(String::as_str).chain([target::path_and_query(request)]) {
        cache.store.invalidate(cache.secret.resource(namespace, authority, target));
    }
}

/// Returns the path and the query of a reference in a response; `None` if it is for another host.
fn resolve(reference: &str, request: &RequestHeader) -> Option<String> {
    let (reference, path) = (reference.split('#').next()?, request.uri.path());
    let has_scheme = reference.split(['/', '?']).next()?.contains(':');
    let url: Uri = match reference.as_bytes() {
        _ if has_scheme => reference.parse().ok()?,
        [b'/', b'/', ..] => format!("http:{reference}").parse().ok()?,
        [b'/', ..] => return Some(reference.to_owned()),
        [] | [b'?', ..] => return Some(format!("{path}{reference}")),
        _ => return Some(format!("{}/{reference}", path.rsplit_once('/')?.0)),
    };
    let is_own = routing::host(url.authority()?.as_str()) == routing::host(target::authority(request));
    url.path_and_query().filter(|_| is_own).map(ToString::to_string)
}
