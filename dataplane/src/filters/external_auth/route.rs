//! Tells a service which route a request has matched.

use http::HeaderName;

use crate::filters::FilteredRequest;
use crate::filters::callout::Callout;

/// The header with the route. Services trust it, so a client's own is removed before any of them is asked.
pub(super) const MATCHED_ROUTE: HeaderName = HeaderName::from_static("x-postern-matched-route");

/// Returns `KIND/NAMESPACE/NAME` of the matched route, or of the Ingress that the route was made from.
pub(super) fn name(request: &FilteredRequest<'_>) -> Option<String> {
    let route = request.route?;
    Some(route.key.ingress().map_or_else(|| route.to_string(), |ingress| format!("Ingress/{ingress}")))
}

/// Names the route in the request for an HTTP service.
pub(super) fn with_header(mut callout: Callout, request: &FilteredRequest<'_>) -> Callout {
    if let Some(name) = name(request) {
        // Inserting fails only for control characters, which no name has.
        let _ = callout.head.insert_header(MATCHED_ROUTE, name.into_bytes());
    }
    callout
}
