//! Hashes a request for a backend with consistent hashing.

use postern_config::RequestAttribute;

use crate::backend::KeyHash;
use crate::codec::RequestHeader;
use crate::codec::attributes::Attributes;
use crate::filters::PassedFilters;
use crate::http::context::ConnectionContext;
use crate::net::Client;

/// Returns the hash of these attributes of a request; `None` if it has none of them.
#[inline(never)]
pub(super) fn of_request(
    attributes: &[RequestAttribute],
    head: &RequestHeader,
    context: &ConnectionContext,
    filters: &PassedFilters<'_>,
) -> Option<KeyHash> {
    let inbound = &context.inbound;
    let peer = Client { ip: inbound.client.ip().to_canonical(), port: Some(inbound.client.port()) };
    let client = filters.identity().map_or(peer, |identity| identity.client);
    let request = Attributes { head, client, scheme: inbound.scheme(), port: inbound.port };
    KeyHash::new(attributes, |attribute| request.get(attribute))
}
