//! The responses that a login makes itself.

use bytes::Bytes;
use http::{HeaderValue, StatusCode, header};

use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;

/// Returns a redirect. Fails if the URL, which the provider may have chosen, does not fit into a header.
pub(super) fn redirect(url: &str) -> Result<LocalReply, Fault> {
    let invalid = |_| Fault::Authorization("the URL of a redirect is not valid in a header".into());
    let mut reply = reply(StatusCode::FOUND);
    reply.headers.insert(header::LOCATION, HeaderValue::from_str(url).map_err(invalid)?);
    Ok(reply)
}

/// Returns the page at which a login ends without a session.
pub(super) fn failed(status: StatusCode, cause: &str) -> LocalReply {
    let text = format!("The login has failed: {cause}.\nTo try again, open the page that you wanted.\n");
    LocalReply { reason: Some("login_failed"), ..page(status, text) }
}

pub(super) fn page(status: StatusCode, text: String) -> LocalReply {
    let mut reply = reply(status);
    reply.headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    // The URL may hold a code, and the browser goes on to ask for an icon.
    reply.headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    LocalReply { body: Bytes::from(text), ..reply }
}

/// It passes filters like a fault, since headers for the responses of a backend, such as `Cache-Control`, are wrong for it.
fn reply(status: StatusCode) -> LocalReply {
    let mut reply = LocalReply { is_fault: true, ..LocalReply::new(status) };
    reply.headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    reply
}

/// Adds parameters to an endpoint, which keeps the query that it has (RFC 6749 section 3.1).
pub(super) fn with_query<'a>(endpoint: &str, pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let endpoint = endpoint.split('#').next().unwrap_or_default();
    let (base, query) = endpoint.split_once('?').unwrap_or((endpoint, ""));
    format!("{base}?{}", form_urlencoded::Serializer::new(query.to_owned()).extend_pairs(pairs).finish())
}
