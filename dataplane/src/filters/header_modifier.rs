//! RequestHeaderModifier and ResponseHeaderModifier: set, add and remove headers, in this order.

use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::HeaderModifier;
use postern_config::access::{HeaderList, header_list};

use super::{FilteredRequest, FilteredResponse, HttpFilter, external_auth};
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::{remove_header, set_header};

#[derive(Debug)]
pub(super) struct RequestHeaders {
    changes: HeaderChanges,
    changes_forwarding: bool,
}

#[derive(Debug)]
pub(super) struct ResponseHeaders {
    changes: HeaderChanges,
    /// The prefixes in `remove`, which only a TrafficPolicy has.
    removed_prefixes: HeaderList,
}

#[derive(Debug)]
struct HeaderChanges {
    set: Vec<(HeaderName, HeaderValue)>,
    add: Vec<(HeaderName, HeaderValue)>,
    remove: Vec<HeaderName>,
}

impl HeaderChanges {
    /// Skips names and values that HTTP does not allow; translation has rejected them before.
    fn new(modifier: &HeaderModifier) -> Self {
        let name = |name: &str| HeaderName::from_bytes(name.as_bytes()).ok().filter(is_changeable);
        let lines = |values: &[postern_config::HeaderValue]| {
            let line = |line: &postern_config::HeaderValue| {
                Some((name(&line.name)?, HeaderValue::from_bytes(line.value.as_bytes()).ok()?))
            };
            values.iter().filter_map(line).collect()
        };
        Self {
            set: lines(&modifier.set),
            add: lines(&modifier.add),
            remove: modifier.remove.iter().filter_map(|removed| name(removed)).collect(),
        }
    }

    fn names(&self) -> impl Iterator<Item = &HeaderName> {
        self.set.iter().chain(&self.add).map(|(name, _)| name).chain(&self.remove)
    }
}

/// Returns whether a header modifier may change a header. `Host` belongs to URLRewrite, and what frames the
/// message to the gateway: changing either would change what the message means.
pub(super) fn is_changeable(name: &HeaderName) -> bool {
    ![header::HOST, header::CONTENT_LENGTH, header::TRANSFER_ENCODING, header::CONNECTION].contains(name)
}

/// Copies a value. A clone would change a reference count that all workers share.
fn unshared(value: &HeaderValue) -> HeaderValue {
    HeaderValue::from_bytes(value.as_bytes()).unwrap_or_else(|_| value.clone())
}

impl RequestHeaders {
    pub(super) fn new(modifier: &HeaderModifier) -> Self {
        let changes = HeaderChanges::new(modifier);
        let changes_forwarding =
            changes.names().any(|name| is_forwarding_header(name) || *name == header::VIA);
        Self { changes, changes_forwarding }
    }
}

impl HttpFilter for RequestHeaders {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        for (name, value) in &self.changes.set {
            set_header(request.head, name, unshared(value));
        }
        for (name, value) in &self.changes.add {
            // Fails only for invalid names and values, which `HeaderChanges` does not contain.
            let _ = request.head.append_header(name, unshared(value));
        }
        for name in &self.changes.remove {
            remove_header(request.head, name);
        }
        None
    }

    fn changes_forwarding(&self) -> bool {
        self.changes_forwarding
    }
}

impl ResponseHeaders {
    pub(super) fn new(modifier: &HeaderModifier) -> Self {
        let prefixes = modifier.remove.iter().filter(|entry| header_list::prefix(entry).is_some());
        Self { changes: HeaderChanges::new(modifier), removed_prefixes: HeaderList::new(prefixes) }
    }

    /// Changes the headers of a response, whoever has made it.
    pub(super) fn apply(&self, headers: &mut HeaderMap) {
        for (name, value) in &self.changes.set {
            headers.insert(name, value.clone());
        }
        for (name, value) in &self.changes.add {
            headers.append(name, value.clone());
        }
        for name in &self.changes.remove {
            headers.remove(name);
        }
        for name in self.removed_prefixes.covered(headers) {
            headers.remove(name);
        }
    }
}

impl HttpFilter for ResponseHeaders {
    fn response(&self, response: &mut FilteredResponse<'_>) {
        // What is set for the responses of a backend, such as Cache-Control, is wrong for a fault.
        if response.is_fault {
            if self.changes.remove.contains(&header::SET_COOKIE) {
                external_auth::withdraw_cookies(response);
            }
            return;
        }
        self.apply(response.headers);
    }

    fn changes_responses(&self) -> bool {
        true
    }
}
