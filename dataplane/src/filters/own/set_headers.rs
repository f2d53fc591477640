//! SetHeaders: sets headers of the request and of its response from attributes of the request.

use http::{HeaderName, HeaderValue, header};
use postern_config::{AttributeHeader, RequestAttribute};

use crate::codec::attributes::Attributes;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::{remove_header, set_header};
use crate::filters::header_modifier::is_changeable;
use crate::filters::{FilteredRequest, FilteredResponse, HttpFilter};

#[derive(Debug)]
pub(in crate::filters) struct SetHeaders {
    request: Vec<(HeaderName, RequestAttribute)>,
    response: Vec<(HeaderName, RequestAttribute)>,
}

/// The values for the response, by the filter that has read them. An extension of the request.
#[derive(Clone, Default)]
struct ResponseValues(Vec<(usize, Vec<Option<HeaderValue>>)>);

impl SetHeaders {
    /// Skips names that HTTP does not allow; translation has rejected them before.
    pub(in crate::filters) fn new(settings: &postern_config::SetHeaders) -> Self {
        let compile = |headers: &[AttributeHeader]| {
            let header = |it: &AttributeHeader| {
                Some((HeaderName::try_from(&it.name).ok().filter(is_changeable)?, it.from.clone()))
            };
            headers.iter().filter_map(header).collect()
        };
        Self { request: compile(&settings.request), response: compile(&settings.response) }
    }

    /// Returns what tells the filter from others that the same request passes.
    fn id(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }
}

/// Returns the value of each header; `None` if the request lacks the attribute, or a header cannot hold it.
fn values(
    headers: &[(HeaderName, RequestAttribute)],
    request: &FilteredRequest<'_>,
) -> Vec<Option<HeaderValue>> {
    let attributes =
        Attributes { head: request.head, client: request.client, scheme: request.scheme, port: request.port };
    // HTTP/2 forbids whitespace around a value, and a cookie may have some.
    let value = |from: &RequestAttribute| HeaderValue::from_bytes(attributes.get(from)?.trim_ascii()).ok();
    headers.iter().map(|(_, from)| value(from)).collect()
}

impl HttpFilter for SetHeaders {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        // All values are read before any header changes.
        if !self.response.is_empty() {
            let values = values(&self.response, request);
            request.extensions.get_or_insert_default::<ResponseValues>().0.push((self.id(), values));
        }
        for ((name, _), value) in self.request.iter().zip(values(&self.request, request)) {
            // A mirror runs the backend's code, and trusts the same headers.
            request.mirrors.iter_mut().for_each(|copy| remove_header(&mut copy.head, name));
            match value {
                Some(value) => set_header(request.head, name, value),
                None => remove_header(request.head, name),
            }
        }
        None
    }

    fn response(&self, response: &mut FilteredResponse<'_>) {
        // Like a ResponseHeaderModifier, it leaves the gateway's errors alone.
        let read = response.extensions.get::<ResponseValues>().filter(|_| !response.is_fault);
        let Some((_, values)) = read.and_then(|read| read.0.iter().find(|(id, _)| *id == self.id())) else {
            return;
        };
        for ((name, _), value) in self.response.iter().zip(values) {
            match value {
                Some(value) => response.headers.insert(name, value.clone()),
                None => response.headers.remove(name),
            };
        }
    }

    fn changes_responses(&self) -> bool {
        !self.response.is_empty()
    }

    fn changes_forwarding(&self) -> bool {
        let read = self.request.iter().chain(&self.response).filter_map(|(_, from)| match from {
            RequestAttribute::Header(name) => Some(name),
            _ => None,
        });
        let written = self.request.iter().map(|(name, _)| name);
        read.chain(written).any(|name| is_forwarding_header(name) || *name == header::VIA)
    }
}
