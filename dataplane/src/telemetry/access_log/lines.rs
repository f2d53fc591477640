//! The lines of a worker: one of JSON per request, or per connection that is forwarded as it is.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::SystemTime;

use http::HeaderMap;
use postern_config::{AccessLogSettings, CREDENTIAL_HEADERS};

use super::json::{address, digits, key, number, optional, seconds, text, token};
use crate::net::{Client, VerifiedCertificate};
use crate::telemetry::metrics::version;
use crate::telemetry::report::{ConnectionReport, Report, RuleName};
use crate::telemetry::traces::hexadecimal;

/// Lines that wait for the writer.
#[derive(Default)]
pub(super) struct Lines {
    pub(super) text: Vec<u8>,
    pub(super) count: u64,
    second: u64,
    second_text: String,
}

impl Lines {
    pub(super) fn add(&mut self, report: &Report<'_>, settings: Option<&AccessLogSettings>) {
        self.begin();
        let inbound = report.inbound;
        let out = &mut self.text;
        token(out, key!("http.request.method"), report.method.as_str());
        token(out, key!("url.scheme"), inbound.scheme().as_str());
        text(out, key!("server.address"), report.host);
        number(out, key!("server.port"), inbound.port.into());
        text(out, key!("url.path"), report.path);
        token(out, key!("network.protocol.version"), version(report.version));
        number(out, key!("http.response.status_code"), report.status.into());
        optional(out, key!("rpc.response.status_code"), report.grpc_status);
        optional(out, key!("reason"), report.reason);
        optional(out, key!("policy"), report.policy);
        let write_tls = |out: &mut Vec<u8>| {
            if let Some(tls) = &inbound.tls {
                let certificate = tls.verified_certificate().map(Arc::as_ref);
                encryption(out, Some(tls.version), tls.server_name.as_deref(), certificate);
            }
        };
        match report.forwarded_client() {
            // A proxy sends the requests of many clients over one connection.
            Some(forwarded) => {
                client(out, forwarded);
                report.peer_fields.as_proxy.copy(out, |out| {
                    address(out, key!("network.peer.address"), inbound.client.ip().to_canonical(), None);
                    number(out, key!("network.peer.port"), inbound.client.port().into());
                    write_tls(out);
                });
            }
            None => report.peer_fields.as_client.copy(out, |out| {
                client(out, inbound.client.into());
                write_tls(out);
            }),
        }
        optional(out, key!("listener"), report.listener);
        destination(out, report.rule, report.backend, report.endpoint, report.tries);
        number(out, key!("http.request.body.size"), report.request_bytes);
        number(out, key!("http.response.body.size"), report.response_bytes);
        for name in settings.iter().flat_map(|settings| &settings.request_headers) {
            request_header(out, report.headers, name);
        }
        optional(out, key!("request_id"), report.request_id());
        if let Some(outcome) = report.cache() {
            text(out, key!("cache"), outcome.result());
            optional(out, key!("cache_reason"), outcome.reason());
        }
        if let Some(id) = report.trace_id {
            let mut quoted = [b'"'; 34];
            hexadecimal(&id.to_bytes(), &mut quoted[1..]);
            out.extend_from_slice(key!("trace_id"));
            out.extend_from_slice(&quoted);
        }
        if let Some(connect) = report.times.connect {
            seconds(out, key!("duration.connect"), connect);
        }
        if let Some(first_byte) = report.times.first_byte {
            seconds(out, key!("duration.first_byte"), first_byte);
        }
        seconds(out, key!("duration"), report.times.total);
        out.extend_from_slice(b"}\n");
    }

    pub(super) fn add_connection(&mut self, report: &ConnectionReport<'_>) {
        self.begin();
        let out = &mut self.text;
        text(out, key!("network.transport"), report.port.transport.as_str());
        number(out, key!("server.port"), report.port.number.into());
        optional(out, key!("reason"), report.reason);
        optional(out, key!("policy"), report.policy);
        client(out, report.client.into());
        encryption(out, report.tls_version, report.server_name, report.certificate);
        text(out, key!("listener"), report.listener);
        destination(out, report.rule, report.backend, report.endpoint, report.tries);
        number(out, key!("bytes.received"), report.received);
        number(out, key!("bytes.sent"), report.sent);
        if let Some(connect) = report.connect {
            seconds(out, key!("duration.connect"), connect);
        }
        seconds(out, key!("duration"), report.total);
        out.extend_from_slice(b"}\n");
    }

    /// Counts a line, and returns where to append it.
    pub(super) fn next_line(&mut self) -> &mut Vec<u8> {
        self.count += 1;
        &mut self.text
    }

    /// Starts a line with the time in RFC 3339. Formats all but the milliseconds once per second.
    fn begin(&mut self) {
        self.count += 1;
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        if self.second != now.as_secs() || self.second_text.is_empty() {
            self.second = now.as_secs();
            let time = jiff::Timestamp::from_second(now.as_secs().cast_signed()).unwrap_or_default();
            self.second_text = time.strftime("{\"time\":\"%Y-%m-%dT%H:%M:%S.").to_string();
        }
        self.text.extend_from_slice(self.second_text.as_bytes());
        digits(&mut self.text, now.subsec_millis().into(), 3);
        self.text.extend_from_slice(b"Z\"");
    }
}

/// Writes the values of a header as one list, if the request has it. Its name is a token then, which needs no escapes.
fn request_header(out: &mut Vec<u8>, headers: &HeaderMap, name: &str) {
    const MAX_LENGTH: usize = 256;
    // A filter's credential is marked as sensitive. Certificates have the same mark only for the sake of HPACK.
    let is_certificate = || name.get(..11).is_some_and(|start| start.eq_ignore_ascii_case("client-cert"));
    if headers.get(name).is_none_or(|value| value.is_sensitive() && !is_certificate())
        || CREDENTIAL_HEADERS.iter().any(|secret| secret.eq_ignore_ascii_case(name))
    {
        return;
    }
    let list = headers.get_all(name).iter().flat_map(|value| b",".iter().chain(value.as_bytes()));
    let list: Vec<u8> = list.skip(1).take(MAX_LENGTH).copied().collect();
    out.extend_from_slice(b",\"http.request.header.");
    out.extend_from_slice(name.as_bytes());
    text(out, b"\":", &String::from_utf8_lossy(&list));
}

/// Writes who the client is.
fn client(out: &mut Vec<u8>, client: Client) {
    address(out, key!("client.address"), client.ip, None);
    if let Some(port) = client.port {
        number(out, key!("client.port"), port.into());
    }
}

/// Writes how the client encrypts, and whom its certificate names.
fn encryption(
    out: &mut Vec<u8>,
    tls_version: Option<&'static str>,
    server_name: Option<&str>,
    certificate: Option<&VerifiedCertificate>,
) {
    optional(out, key!("tls.protocol.version"), tls_version);
    optional(out, key!("tls.server_name"), server_name);
    let Some(certificate) = certificate else { return };
    for (key, value) in [
        (key!("tls.client.subject"), certificate.subject.as_str()),
        (key!("tls.client.alternative_name"), certificate.alternative_name.as_deref().unwrap_or_default()),
        (key!("tls.client.issuer"), &certificate.issuer),
        (key!("tls.client.hash.sha256"), &certificate.sha256),
    ] {
        if !value.is_empty() {
            text(out, key, value);
        }
    }
}

/// Writes where a request or a connection went, as far as it got.
fn destination(
    out: &mut Vec<u8>,
    rule: Option<&RuleName>,
    backend: Option<&str>,
    endpoint: Option<SocketAddr>,
    tries: u32,
) {
    if let Some(rule) = rule {
        rule.log_fields.copy(out, |out| {
            text(out, key!("route"), &rule.route_text);
            number(out, key!("rule"), rule.index as u64);
        });
    }
    optional(out, key!("backend"), backend);
    if let Some(endpoint) = endpoint {
        address(out, key!("endpoint"), endpoint.ip(), Some(endpoint.port()));
        number(out, key!("tries"), tries.into());
    }
}
