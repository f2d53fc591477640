//! Converts a blocking ModSecurity into an AccessPolicy that asks the firewall.

use postern_api::kinds::Kind;
use serde_json::json;

use super::{Draft, traffic, urls};
use crate::ingress_nginx::annotations::Annotations;
use crate::ingress_nginx::firewall::Rules;

/// The most bytes of a body that an AccessPolicy can send to its service.
const LARGEST_BODY: u64 = 4 << 20;

/// Adds the policy before all others, since ModSecurity sees a request before nginx checks credentials. Without
/// `has_annotations`, only the rules of the ConfigMap apply to the location.
pub(super) fn apply(draft: &mut Draft<'_>, has_annotations: bool) {
    let Some((service, port)) = draft.options.firewall.clone() else { return };
    let rules = match has_annotations {
        true => draft.location.source.firewall.clone(),
        false => Rules::of(&Annotations::new(None), draft.options),
    };
    let Some(Some(rules)) = draft.or_refuse(draft.origin("modsecurity-snippet"), rules) else { return };
    // A larger body is refused, because a client could hide anything behind a prefix that the firewall gets.
    let limit = has_annotations.then(|| traffic::body_limit(draft)).flatten().map(|limit| limit.bytes);
    let max_size = limit.filter(|bytes| (1..LARGEST_BODY).contains(bytes)).unwrap_or(LARGEST_BODY);
    let external = json!({
        "backendRef": urls::service(draft, Kind::AccessPolicy, service, port).reference,
        // No header of a client can change this prefix, and data planes of the previous release send it too.
        "http": { "path": format!("/{}", rules.digest()), "allowedHeaders": ["*"] },
        "forwardBody": { "maxSize": max_size },
    });
    draft.policies.access.insert(0, json!({ "additive": true, "external": external }));
}
