//! The changes of headers that a picker asks for, and those that it may not make.

use std::net::SocketAddr;

use bytes::Bytes;
use http::header::{CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, EXPECT, HOST, VIA};
use http::{HeaderMap, HeaderName, HeaderValue};
use postern_config::CREDENTIAL_HEADERS;
use prost::Message as _;

use super::messages::HeaderMutation;
use crate::codec::RequestHeader;
use crate::codec::headers::is_hop_by_hop;
use crate::codec::sanitize::remove_header;
use crate::pipeline::Passage;

/// Changes in the order in which they apply.
#[derive(Debug, Default)]
pub(in crate::http::proxy::models) struct Changes {
    all: Vec<(HeaderName, Change)>,
    /// The bytes of the mutations that they were read from.
    size: usize,
}

#[derive(Debug)]
enum Change {
    Remove,
    Set(HeaderValue),
    Append(HeaderValue),
}

/// The header in which a picker names endpoints. Other names that begin with it belong to the protocol too.
const DESTINATION: &str = "x-gateway-destination-endpoint";
/// The size of all changes of one head in bytes, and their number. Pickers repeat the headers that they got.
const MAX_CHANGES_SIZE: usize = 256 * 1024;
const MAX_CHANGES: usize = 1024;
/// The endpoints of a list that are read.
const MAX_PICKED: usize = 64;

/// Removes the headers by which a client could name an endpoint itself.
pub(in crate::http::proxy::models) fn remove_choices(head: &mut RequestHeader) {
    for name in Vec::from_iter(head.headers.keys().filter(|name| is_of_protocol(name)).cloned()) {
        head.remove_header(&name);
    }
}

impl Changes {
    /// Adds those of an encoded `HeaderMutation`. What is no header, such as `:path`, is left out.
    pub(super) fn add(&mut self, mutation: Bytes) -> Result<(), &'static str> {
        const TOO_MANY: &str = "it changed too many headers";
        self.size += mutation.len();
        if self.size > MAX_CHANGES_SIZE {
            return Err(TOO_MANY);
        }
        let HeaderMutation { set_headers, remove_headers } =
            HeaderMutation::decode(mutation).map_err(|_| "its change of headers is invalid")?;
        let removed = remove_headers.into_iter().map(|name| (name, Change::Remove));
        let set = set_headers.into_iter().filter_map(|option| {
            let header = option.header?;
            let value = if header.value.is_empty() { &header.raw_value[..] } else { header.value.as_bytes() };
            let change =
                if option.append.is_some_and(|append| append.value) { Change::Append } else { Change::Set };
            Some((header.key, change(HeaderValue::from_bytes(value.trim_ascii()).ok()?)))
        });
        self.all.extend(removed.chain(set).filter_map(|(name, change)| Some((name.parse().ok()?, change))));
        if self.all.len() > MAX_CHANGES { Err(TOO_MANY) } else { Ok(()) }
    }

    /// Returns the endpoints that the picker has named, in its order.
    pub(super) fn endpoints(&self) -> Vec<SocketAddr> {
        let list = self.all.iter().rev().find_map(|(name, change)| match change {
            Change::Set(list) | Change::Append(list) if name == DESTINATION => list.to_str().ok(),
            _ => None,
        });
        list.unwrap_or_default()
            .split(',')
            .filter_map(|entry| entry.trim().parse().ok())
            .take(MAX_PICKED)
            .collect()
    }

    /// Changes a request, except for how it is read, and for what the gateway vouches for.
    pub(in crate::http::proxy::models) fn apply_to_request(
        self,
        head: &mut RequestHeader,
        passage: &Passage<'_>,
    ) {
        for (name, change) in self.permitted() {
            // Many servers read an underscore as a hyphen.
            let read_as = name.as_str().replace('_', "-").parse().unwrap_or_else(|_| name.clone());
            let is_secret = head.headers.get_all(&read_as).iter().any(HeaderValue::is_sensitive);
            let is_fixed =
                [CONTENT_TYPE, EXPECT, HOST, VIA].contains(&read_as) || passage.vouches_for(&read_as);
            if is_secret || is_fixed || is_credential(&read_as) {
                continue;
            }
            if !matches!(change, Change::Append(_)) {
                remove_header(head, &name);
            }
            if let Change::Set(value) | Change::Append(value) = change {
                // Appending fails only for invalid names.
                let _ = head.append_header(name, value);
            }
        }
    }

    /// Changes the headers of a response, except for how it is read.
    pub(super) fn apply_to_response(self, headers: &mut HeaderMap) {
        for (name, change) in self.permitted() {
            match change {
                // Pickers repeat each line, and the last one would replace the others.
                Change::Set(value) if headers.get_all(&name).iter().any(|present| *present == value) => {}
                Change::Remove => _ = headers.remove(name),
                Change::Set(value) => _ = headers.try_insert(name, value),
                Change::Append(value) => _ = headers.try_append(name, value),
            }
        }
    }

    fn permitted(self) -> impl Iterator<Item = (HeaderName, Change)> {
        self.all.into_iter().filter(|(name, _)| {
            !is_hop_by_hop(name)
                && !is_of_protocol(name)
                && ![CONTENT_ENCODING, CONTENT_LENGTH].contains(name)
        })
    }
}

/// Returns whether a header is known to carry credentials, which a picker neither sees nor changes in a request.
pub(super) fn is_credential(name: &HeaderName) -> bool {
    CREDENTIAL_HEADERS.contains(&name.as_str()) || ["set-cookie", "x-api-key"].contains(&name.as_str())
}

fn is_of_protocol(name: &HeaderName) -> bool {
    name.as_str().starts_with(DESTINATION)
}
