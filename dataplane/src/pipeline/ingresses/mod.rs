//! Treats the headers of requests for Ingresses as ingress-nginx does, where no filter could: before rules and guards read them.
//!
//! Only connections with `Forwarding::follows_nginx` take these steps, and hosts that a route can serve are left alone.

pub(super) mod pages;
pub(super) mod redirect;

use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::{Scheme, routing};

use super::select::Entered;
use super::{Effects, Pipeline};
use crate::codec::arrival::{self, Arrival};
use crate::codec::fault::Fault;
use crate::codec::forwarding::{FOR, HOST, PORT, PROTO, is_forwarding_header};
use crate::codec::http1::header_case;
use crate::codec::identity::REAL_IP;
use crate::codec::sanitize::{is_of_proxies, sanitize, set_header};
use crate::codec::{RequestHeader, request_id, target};
use crate::settings::IngressHeaders;
use crate::state::State;
use crate::telemetry::report::Sender;

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
const ORIGINAL_FOR: HeaderName = HeaderName::from_static("x-original-forwarded-for");
/// The copy of the `X-Forwarded-Host` of any peer.
pub(super) const ORIGINAL_HOST: HeaderName = HeaderName::from_static("x-original-forwarded-host");

/// The names that ingress-nginx writes otherwise than with a capital letter at the start of each word.
const SPELLINGS: &str = "X-Request-ID:\nX-Original-URI:\nX-Original-URL:\nssl-client-cert:\nssl-client-issuer-dn:\n\
                         ssl-client-subject-dn:\nssl-client-verify:\n";

/// The forwarding headers as the peer has sent them. An extension of the requests that get the headers of ingress-nginx.
#[derive(Clone)]
struct Sent {
    forwarded: Vec<HeaderValue>,
    /// `X-Forwarded-For`
    addresses: Option<HeaderValue>,
    /// `X-Forwarded-Host`
    hosts: Option<HeaderValue>,
}

impl<E: Effects> Pipeline<'_, '_, E> {
    /// Returns the name of the request's listener if only Ingresses can serve its host.
    fn listener_of_ingresses<'s>(&self, state: &'s State, entered: Entered<'s>) -> Option<&'s Arc<str>> {
        let host = routing::host(target::authority(self.effects.head()));
        let listener =
            entered.and_then(Result::ok).or_else(|| state.table.port(self.inbound.port)?.listener(&host))?;
        listener.has_only_ingresses(&host).then(|| listener.name())
    }

    /// Removes all that a peer says about its client, if it is trusted only for Ingresses and a route may get the request.
    #[inline(never)]
    pub(super) fn distrust_for_routes(&mut self, state: &State) {
        let settings = &self.shared.settings;
        if settings.ingress_headers.is_none_or(|wanted| !wanted.owns_proxies)
            || self.listener_of_ingresses(state, None).is_some()
        {
            return;
        }
        let configured = [settings.client_address.header(), settings.request_id.as_ref()];
        remove_where(self.effects.head_mut(), &|name| {
            is_of_proxies(name) || configured.contains(&Some(name))
        });
    }

    /// Takes the place of [`sanitize`].
    #[inline(never)]
    pub(super) fn sanitize_as_nginx(&mut self, state: &State, entered: Entered<'_>) -> Result<(), Fault> {
        let (inbound, settings) = (self.inbound, &self.shared.settings);
        let Some(listener) = self.listener_of_ingresses(state, entered) else {
            return sanitize(self.effects.head_mut(), inbound.is_trusted_proxy);
        };
        if let Some(wanted) = settings.ingress_headers {
            // The filters and guards of a listener rely on what Postern removes.
            let is_guarded = state.listener_filters.contains_key(&**listener)
                || state.guards.chain(listener, None).is_some();
            self.keep_what_nginx_keeps(wanted, is_guarded)?;
        } else {
            sanitize(self.effects.head_mut(), inbound.is_trusted_proxy)?;
        }
        if arrival::is_decrypted_by_proxy(inbound, settings) {
            let arrival = &mut self.passage.filters.arrival;
            (arrival.scheme, arrival.port) = (Scheme::Https, Scheme::Https.port());
            // The rules that skip the redirect to HTTPS match this.
            set_header(self.effects.head_mut(), &PROTO, HeaderValue::from_static("https"));
            if settings.ingress_headers.is_none() {
                // The converted filters then write the listener's scheme and port, or copy these headers.
                *arrival = Arrival::direct(arrival.client, arrival.scheme, arrival.port);
                self.passage.filters.extensions.insert(Decrypted);
            }
        }
        Ok(())
    }

    fn keep_what_nginx_keeps(&mut self, wanted: IngressHeaders, is_guarded: bool) -> Result<(), Fault> {
        let head = self.effects.head_mut();
        remove_where(head, &|name| wanted.ignores(name));
        sanitize(head, self.inbound.is_trusted_proxy || !is_guarded)?;
        let sent = Sent {
            forwarded: head.headers.get_all(header::FORWARDED).iter().cloned().collect(),
            addresses: joined(&head.headers, FOR),
            hosts: joined(&head.headers, HOST),
        };
        if !self.inbound.is_trusted_proxy {
            remove_where(head, &|name| is_forwarding_header(name) || *name == REAL_IP);
        }
        // nginx passes it on without reading it.
        head.remove_header(&header::FORWARDED);
        if !wanted.uses_forwarded {
            for name in [HOST, PORT, PROTO] {
                head.remove_header(&name);
            }
        }
        let filters = &mut self.passage.filters;
        filters.arrival = filters.arrival.at_listener().reported_in(head);
        filters.extensions.insert(sent);
        if wanted.generates_id && head.headers.get(REQUEST_ID).is_none_or(HeaderValue::is_empty) {
            set_header(head, &REQUEST_ID, request_id::hexadecimal());
        }
        if self.shared.settings.request_id.is_none() {
            let id = head.headers.get(REQUEST_ID).filter(|id| request_id::is_sane(id.as_bytes()));
            self.passage.sender.get_or_insert_with(Box::<Sender>::default).request_id = id.cloned();
        }
        Ok(())
    }

    /// Writes the forwarding headers, once a rule is selected. The filters of the converted Ingress add the others.
    #[inline(never)]
    pub(super) fn forward_as_nginx(&mut self) {
        let (inbound, settings) = (self.inbound, &self.shared.settings);
        let extensions = &self.passage.filters.extensions;
        let sent = extensions.get::<Sent>();
        // What the filters of a listener have made of these headers stays.
        if self.passage.rewrites.has_forwarding || sent.is_none() && extensions.get::<Decrypted>().is_none() {
            return;
        }
        let head = self.effects.head_mut();
        let port = match settings.ingress_headers {
            _ if settings.proxy_protocol.contains(inbound.port) => inbound.local.port(),
            Some(IngressHeaders { http_port, .. }) if inbound.port == Scheme::Http.port() => {
                self.passage.filters.arrival.renumber_listener(http_port);
                http_port
            }
            _ => inbound.port,
        };
        let port = head.headers.get(PORT).cloned().unwrap_or_else(|| port.into());
        let host = arrival::reported_host(&head.headers)
            .and_then(|host| HeaderValue::from_bytes(host.as_bytes()).ok());
        let own = [(PORT, Some(port)), (PROTO, head.headers.get(PROTO).cloned()), (HOST, host)];
        let via = Vec::from_iter(head.headers.get_all(header::VIA).iter().cloned());
        self.forwarding.insert_into(head);
        self.passage.rewrites.has_forwarding = true;
        for (name, value) in own.iter().filter(|(_, value)| value.is_some()) {
            replace(head, name, value);
        }
        if let Some(sent) = sent {
            header_case::prefer(head, SPELLINGS);
            replace(head, &header::VIA, &via);
            replace(head, &header::FORWARDED, &sent.forwarded);
            replace(head, &ORIGINAL_FOR, &sent.addresses);
            replace(head, &ORIGINAL_HOST, &sent.hosts);
        }
    }
}

/// Marks a request for an Ingress whose TLS a load balancer with the PROXY protocol has ended.
#[derive(Clone)]
struct Decrypted;

fn remove_where(head: &mut RequestHeader, is_unwanted: &dyn Fn(&HeaderName) -> bool) {
    for name in Vec::from_iter(head.headers.keys().filter(|name| is_unwanted(name)).cloned()) {
        head.remove_header(&name);
    }
}

fn replace<'v>(
    head: &mut RequestHeader,
    name: &HeaderName,
    lines: impl IntoIterator<Item = &'v HeaderValue>,
) {
    head.remove_header(name);
    for line in lines {
        // Appending fails only for invalid names.
        let _ = head.append_header(name, line);
    }
}

/// Returns the lines of a header as one, unless that is empty.
fn joined(headers: &HeaderMap, name: HeaderName) -> Option<HeaderValue> {
    let lines = Vec::from_iter(headers.get_all(name).iter().map(HeaderValue::as_bytes));
    HeaderValue::from_bytes(&lines.join(&b", "[..])).ok().filter(|value| !value.is_empty())
}
