//! Works out who sent a request, from the settings, its connection and its headers.

use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue};

use crate::codec::forwarding::FOR;
use crate::codec::identity::{CLIENT_CERT, CLIENT_CERT_CHAIN, Identity, REAL_IP, encode_certificates};
use crate::codec::{client_address, request_id};
use crate::net::{Inbound, write_address};
use crate::settings::{ClientAddress, ForwardedCertificate, Settings};
use crate::state::State;
use crate::telemetry::report::Sender;
use crate::tls::validated_intermediates;

/// What the identities of all requests of a connection have in common.
pub(crate) struct ConnectionIdentity {
    /// Whether headers say who the client is.
    believes_headers: bool,
    /// The headers for the certificate that the handshake has verified.
    certificate_headers: Vec<(HeaderName, HeaderValue)>,
}

impl ConnectionIdentity {
    /// Returns `None` if neither the settings nor a client certificate give requests an identity beyond their connection.
    pub(crate) fn new(settings: &Settings, inbound: &Inbound) -> Option<Box<Self>> {
        let certificate = inbound.tls.as_ref().and_then(|tls| tls.certificate.as_deref());
        let certificate = certificate.filter(|certificate| certificate.verified.is_some());
        if certificate.is_none()
            && settings.client_address == ClientAddress::Connection
            && settings.client_certificate == ForwardedCertificate::None
            && settings.request_id.is_none()
        {
            return None;
        }
        let mut certificate_headers = Vec::new();
        if let Some(certificate) = certificate {
            let mut add = |name, certificates: &[_]| {
                certificate_headers.extend(encode_certificates(certificates).map(|value| (name, value)));
            };
            if settings.client_certificate != ForwardedCertificate::None {
                add(CLIENT_CERT, certificate.chain.get(..1).unwrap_or_default());
            }
            if settings.client_certificate == ForwardedCertificate::Chain {
                add(CLIENT_CERT_CHAIN, &validated_intermediates(certificate));
            }
        }
        let believes_headers = client_address::believes(settings, inbound);
        Some(Box::new(Self { believes_headers, certificate_headers }))
    }

    /// Identifies a request by the headers that it came with. Returns also what telemetry says about its sender.
    pub(crate) fn identify(
        &self,
        sent: &HeaderMap,
        settings: &Settings,
        state: &State,
        inbound: &Inbound,
    ) -> (Identity, Box<Sender>) {
        let forwarded = self.believes_headers.then(|| client_address::find(settings, sent)).flatten();
        let client = forwarded.unwrap_or_else(|| inbound.client.into());
        let certificate = state.verified_certificate(inbound).map(|it| Arc::clone(it.certificate));
        let mut headers = if certificate.is_some() { self.certificate_headers.clone() } else { Vec::new() };
        if settings.client_address != ClientAddress::Connection {
            let mut address = Vec::with_capacity(40);
            write_address(&mut address, client.ip);
            headers.extend(HeaderValue::try_from(address).map(|address| (REAL_IP, address)));
        }
        let forwarded_for = match forwarded {
            Some(_) if !inbound.is_trusted_proxy => sent.get_all(FOR).iter().cloned().collect(),
            _ => Vec::new(),
        };
        let id = settings.request_id.as_ref();
        let id = id.map(|name| (name.clone(), request_id::of(sent, name, inbound.is_trusted_proxy)));
        let is_unreadable = self.believes_headers && client_address::is_unreadable(settings, sent, forwarded);
        let sender = Box::new(Sender {
            forwarded,
            is_unreadable,
            request_id: id.as_ref().map(|(_, id)| id.clone()),
            cache: None,
        });
        let owns_client_cert = settings.client_certificate != ForwardedCertificate::None;
        let untrusted = settings.client_address.header().filter(|_| !self.believes_headers).cloned();
        (Identity { certificate, id, headers, forwarded_for, untrusted, owns_client_cert }, sender)
    }
}
