//! Runs filters on a request that is not sent, so that explanations come from the code that serves traffic.

use std::net::Ipv4Addr;

use http::request::Parts;
use http::{Extensions, header};
use postern_config::{Filter, Scheme};

use super::{FilteredRequest, Filters};
use crate::backend::BackendIndex;
use crate::codec::RequestHeader;
use crate::codec::target::Rewrites;
use crate::net::Client;

/// A request as a client would send it to a listener.
#[derive(Debug)]
pub struct PreviewRequest<'a> {
    /// Method, target (a normalized path and a query) and headers, including `Host`.
    pub head: &'a Parts,
    /// The scheme of the connection.
    pub scheme: Scheme,
    /// The listener's port.
    pub port: u16,
    /// How many bytes at the end of the path follow the matched PathPrefix; `None` for other matches.
    pub after_prefix: Option<usize>,
}

/// What filters make of a request.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Preview {
    /// The response, if a filter responds.
    pub response: Option<PreviewResponse>,
    /// The host that the backend sees, if it is not the requested one.
    pub host: Option<String>,
    /// The path and query that the backend sees, if they are not the requested ones.
    pub path_and_query: Option<String>,
}

/// The response of a filter.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct PreviewResponse {
    /// The HTTP status.
    pub status: u16,
    /// The `Location` header.
    pub location: Option<String>,
}

/// Runs filters on a request that is not sent anywhere.
///
/// Returns `None` if the request could not be sent either, for example because its target is not a path.
pub fn preview(filters: &[Filter], request: &PreviewRequest<'_>) -> Option<Preview> {
    let PreviewRequest { head, scheme, port, after_prefix } = request;
    let target = head.uri.path_and_query()?.as_str();
    let mut built = RequestHeader::build(head.method.clone(), target.as_bytes(), None).ok()?;
    for (name, value) in &head.headers {
        built.append_header(name.clone(), value.clone()).ok()?;
    }
    let mut request = FilteredRequest {
        head: &mut built,
        rewrites: Rewrites::default(),
        after_prefix: *after_prefix,
        client: Client { ip: Ipv4Addr::UNSPECIFIED.into(), port: None },
        scheme: *scheme,
        port: *port,
        mirrors: Vec::new(),
        extensions: &mut Extensions::new(),
    };
    // Nothing is sent, so that it does not matter which backends the filters have.
    let reply = Filters::compile(filters, &mut |_| BackendIndex(0)).preview(&mut request);
    let Rewrites { host, path_and_query, .. } = request.rewrites;
    let response = reply.map(|reply| PreviewResponse {
        status: reply.status.as_u16(),
        location: reply.headers.get(header::LOCATION).and_then(|url| Some(url.to_str().ok()?.to_owned())),
    });
    Some(Preview { response, host, path_and_query })
}
