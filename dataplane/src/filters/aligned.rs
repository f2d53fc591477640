//! Keeps the forwarding headers from contradicting each other after a filter has changed some of them.

use http::{HeaderName, header};
use postern_config::Filter;

use super::{FilteredRequest, HttpFilter};
use crate::codec::arrival::reported_scheme;
use crate::codec::forwarding::{self, FOR, HOST, PORT, PROTO};
use crate::codec::local_reply::LocalReply;

/// Updates the forwarding headers that no filter of its list names.
#[derive(Debug)]
struct Align {
    sets_port: bool,
    sets_forwarded: bool,
    /// Whether a filter names the port, so that it belongs to the host in `Forwarded`.
    has_own_port: bool,
}

/// Returns what has to follow one filter of a list, if anything does.
pub(super) fn after(filter: &Filter, list: &[Filter]) -> Option<Box<dyn HttpFilter>> {
    if ![FOR, HOST, PORT, PROTO].iter().any(|name| writes(filter, name)) {
        return None;
    }
    let is_named = |name| list.iter().any(|filter| writes(filter, &name) || removes(filter, &name));
    let align = Align {
        sets_port: writes(filter, &PROTO) && !is_named(PORT),
        sets_forwarded: !is_named(header::FORWARDED),
        has_own_port: is_named(PORT),
    };
    if align.sets_port || align.sets_forwarded { Some(Box::new(align)) } else { None }
}

fn writes(filter: &Filter, header: &HeaderName) -> bool {
    let is_header = |name: &String| name.eq_ignore_ascii_case(header.as_str());
    // Only these write their headers for every request.
    matches!(filter, Filter::RequestHeaderModifier(_) | Filter::SetHeaders(_))
        && filter.written_request_headers().into_iter().flatten().any(is_header)
}

fn removes(filter: &Filter, header: &HeaderName) -> bool {
    let Filter::RequestHeaderModifier(changes) = filter else { return false };
    changes.remove.iter().any(|name| name.eq_ignore_ascii_case(header.as_str()))
}

impl HttpFilter for Align {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        let arrival = request.arrival;
        if self.sets_port && request.head.headers.contains_key(PORT) {
            let port = arrival
                .port_with(reported_scheme(&request.head.headers).unwrap_or(arrival.scheme), request.head);
            // Inserting fails only for invalid names and values.
            let _ = request.head.insert_header(PORT, port);
        }
        if self.sets_forwarded && request.head.headers.contains_key(header::FORWARDED) {
            let names_port = self.has_own_port || arrival.port != arrival.at_listener().port;
            forwarding::rewrite_forwarded(request.head, names_port);
        }
        None
    }
}
