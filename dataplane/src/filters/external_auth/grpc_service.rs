//! Authorization services that speak Envoy's `ext_authz` protocol over gRPC.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::SystemTime;

use bytes::{BufMut as _, Bytes, BytesMut};
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Version, header};
use postern_config::{BackendKey, GrpcAuthService};
use prost::Message as _;

use self::messages::check_response::HttpResponse;
use self::messages::{
    Address, AttributeContext, CheckRequest, CheckResponse, DeniedHttpResponse, HeaderValueOption,
    HttpRequest, OkHttpResponse, Peer, Request, SocketAddress, Timestamp, TlsSession,
};
use super::{FilteredRequest, names, query};
use crate::codec::RequestHeader;
use crate::codec::headers::is_hop_by_hop;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::{remove_header, set_header};
use crate::filters::callout::{Callout, CalloutResponse};
use crate::filters::header_modifier::is_changeable;
use crate::net::Inbound;

#[expect(clippy::enum_variant_names, reason = "the names are those of Envoy's files")]
mod messages {
    include!(concat!(env!("CARGO_MANIFEST_DIR"), "/proto/generated.rs"));
}

#[derive(Debug)]
pub(super) struct GrpcService {
    /// The `:authority` of calls.
    authority: String,
    /// Headers of the request that it gets; `None` stands for all.
    request_headers: Option<Vec<HeaderName>>,
}

/// Headers that services add to the response for the client, each with the id of the filter that has asked.
#[derive(Clone, Debug, Default)]
pub(super) struct AddedResponseHeaders(Vec<(usize, HeaderChange)>);

#[derive(Clone, Debug)]
struct HeaderChange {
    name: HeaderName,
    value: HeaderValue,
    /// Whether the header is added to those of its name, instead of replacing them.
    append: bool,
}

const PATH: &str = "/envoy.service.auth.v3.Authorization/Check";
/// The length of what precedes a message of gRPC: a flag for compression, and the size in four bytes.
const PREFIX: usize = 5;

impl GrpcService {
    pub(super) fn new(settings: &GrpcAuthService, backend: &BackendKey) -> Self {
        Self { authority: backend.authority(), request_headers: names(&settings.request_headers) }
    }

    pub(super) fn request(&self, request: &FilteredRequest<'_>, body: Bytes, inbound: &Inbound) -> Callout {
        let attributes = AttributeContext {
            source: Some(peer(inbound.client)),
            destination: Some(peer(SocketAddr::new(inbound.local.ip(), inbound.port))),
            request: Some(Request { time: Some(now()), http: Some(self.http_request(request, body)) }),
            tls_session: inbound
                .tls
                .as_ref()
                .map(|tls| TlsSession { sni: tls.server_name.as_deref().unwrap_or_default().to_owned() }),
        };
        let message = CheckRequest { attributes: Some(attributes) };
        let length = message.encoded_len();
        let mut body = BytesMut::with_capacity(PREFIX + length);
        body.put_u8(0);
        body.put_u32(u32::try_from(length).expect("heads and bodies are limited"));
        message.encode(&mut body).expect("the buffer grows");
        let mut head = RequestHeader::build(Method::POST, b"/", None).expect("a valid target");
        for (name, value) in [(header::CONTENT_TYPE, "application/grpc"), (header::TE, "trailers")] {
            let _ = head.insert_header(name, value);
        }
        // The service may be behind this gateway itself.
        for value in request.head.headers.get_all(header::VIA) {
            let _ = head.append_header(header::VIA, value);
        }
        Callout { head, host: self.authority.clone(), path_and_query: PATH.into(), body: body.freeze() }
    }

    fn http_request(&self, request: &FilteredRequest<'_>, body: Bytes) -> HttpRequest {
        let head = &*request.head;
        let length = head.headers.get(header::CONTENT_LENGTH);
        let (body, raw_body) = match std::str::from_utf8(&body) {
            Ok(text) => (text.to_owned(), Bytes::new()),
            Err(_) => (String::new(), body),
        };
        HttpRequest {
            method: head.method.to_string(),
            headers: self.headers(&head.headers),
            path: request.rewrites.path_and_query(head).to_owned(),
            host: request.rewrites.host(head).to_owned(),
            scheme: request.scheme.as_str().to_owned(),
            size: length.and_then(|length| length.to_str().ok()?.parse().ok()).unwrap_or(-1),
            protocol: match head.version {
                Version::HTTP_2 => "HTTP/2",
                Version::HTTP_10 => "HTTP/1.0",
                _ => "HTTP/1.1",
            }
            .to_owned(),
            body,
            raw_body,
        }
    }

    /// Returns the headers that the service gets, with the values of each name in one. `Host` has a field of its own.
    fn headers(&self, headers: &HeaderMap) -> HashMap<String, String> {
        let is_sent = |name: &&HeaderName| {
            let allowed = self.request_headers.as_ref().is_none_or(|allowed| allowed.contains(name));
            allowed && **name != header::HOST && !is_hop_by_hop(name)
        };
        let join = |name: &HeaderName| {
            let values = headers.get_all(name).iter().map(|value| String::from_utf8_lossy(value.as_bytes()));
            // RFC 9113 section 8.2.3: cookies are joined in another way than everything else.
            let separator = if *name == header::COOKIE { "; " } else { "," };
            (name.to_string(), values.collect::<Vec<_>>().join(separator))
        };
        headers.keys().filter(is_sent).map(join).collect()
    }
}

impl AddedResponseHeaders {
    /// Adds those that the filter `id` has asked for.
    pub(super) fn apply(&self, id: usize, headers: &mut HeaderMap) {
        for (_, HeaderChange { name, value, append }) in self.0.iter().filter(|(of, _)| *of == id) {
            // Each Set-Cookie is a cookie of its own (RFC 6265 section 3): one does not replace those of the backend.
            if *append || *name == header::SET_COOKIE {
                headers.append(name, value.clone());
            } else {
                headers.insert(name, value.clone());
            }
        }
    }
}

/// Follows the decision that the filter `id` has asked for. Returns the service's response if it denies the request.
pub(super) fn decide(
    id: usize,
    response: CalloutResponse,
    request: &mut FilteredRequest<'_>,
) -> Result<Option<LocalReply>, String> {
    let CheckResponse { status, http_response } = message(&response)?;
    let code = status.map(|status| status.code);
    match (code, http_response) {
        (_, Some(HttpResponse::ErrorResponse(_))) => Err("the service reports an error of its own".into()),
        (Some(0), None) => Ok(None),
        (Some(0) | None, Some(HttpResponse::OkResponse(allowed))) => {
            allow(id, allowed, request).map(|()| None)
        }
        // An empty message is what a service of another kind may send.
        (Some(0) | None, _) => Err("the response neither allows nor denies the request".into()),
        (Some(_), Some(HttpResponse::DeniedResponse(denied))) => deny(denied, request).map(Some),
        (Some(_), _) => deny(DeniedHttpResponse::default(), request).map(Some),
    }
}

/// Returns the message of a successful call.
fn message(response: &CalloutResponse) -> Result<CheckResponse, String> {
    let status = response.trailers.as_ref().and_then(|trailers| trailers.get("grpc-status"));
    match status.or_else(|| response.headers.get("grpc-status")) {
        Some(status) if status == "0" => {}
        Some(status) => return Err(format!("the gRPC status is {status:?}")),
        None => return Err(format!("the response has the status {} and none of gRPC", response.status)),
    }
    let message = response.body.get(PREFIX..).filter(|message| {
        let length = u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes();
        // The request allows no compression.
        response.body[0] == 0 && response.body[1..PREFIX] == length
    });
    let message = message.ok_or("the response is not one message of gRPC")?;
    CheckResponse::decode(message).map_err(|error| error.to_string())
}

fn allow(id: usize, allowed: OkHttpResponse, request: &mut FilteredRequest<'_>) -> Result<(), String> {
    let set = allowed.headers.into_iter().map(change).collect::<Result<Vec<_>, _>>()?;
    let added = allowed.response_headers_to_add.into_iter().map(change).collect::<Result<Vec<_>, _>>()?;
    for HeaderChange { name, value, append } in set {
        if append {
            // Appending fails only for invalid names.
            let _ = request.head.append_header(name, value);
        } else {
            set_header(request.head, &name, value);
        }
    }
    // OkHttpResponse.headers_to_remove: "If mentioned in headers_to_remove these special headers will be ignored."
    let removed = allowed.headers_to_remove.iter();
    for name in removed.filter_map(|name| HeaderName::from_bytes(name.as_bytes()).ok()).filter(is_changeable)
    {
        remove_header(request.head, &name);
    }
    let (set, removed) = (&allowed.query_parameters_to_set, &allowed.query_parameters_to_remove);
    if !set.is_empty() || !removed.is_empty() {
        let set = set.iter().map(|parameter| (parameter.key.as_str(), parameter.value.as_str()));
        let target = request.rewrites.path_and_query(request.head);
        let changed = query::changed(target, set, removed.iter().map(String::as_str));
        request.rewrites.path_and_query = Some(changed);
    }
    let added = added.into_iter().map(|change| (id, change));
    request.extensions.get_or_insert_default::<AddedResponseHeaders>().0.extend(added);
    Ok(())
}

/// DeniedHttpResponse.status: 403 by default.
fn deny(denied: DeniedHttpResponse, request: &FilteredRequest<'_>) -> Result<LocalReply, String> {
    let code = denied.status.map_or(0, |status| status.code);
    let status = match u16::try_from(code).ok().and_then(|code| StatusCode::from_u16(code).ok()) {
        _ if code == 0 => StatusCode::FORBIDDEN,
        Some(status) if !status.is_informational() => status,
        _ => return Err(format!("the status of the denial is {code}")),
    };
    let mut headers = HeaderMap::new();
    // It is denied with or without those that cannot be sent.
    for HeaderChange { name, value, .. } in
        denied.headers.into_iter().filter_map(|option| change(option).ok())
    {
        headers.append(name, value);
    }
    Ok(LocalReply::denied(status, headers, denied.body.into(), &request.head.headers))
}

/// Reads a header that the service wants to be sent. Fails if it cannot be: what the service has in mind would not happen.
fn change(option: HeaderValueOption) -> Result<HeaderChange, String> {
    let header = option.header.unwrap_or_default();
    let value = if header.value.is_empty() { &header.raw_value[..] } else { header.value.as_bytes() };
    let name = HeaderName::from_bytes(header.key.as_bytes()).ok().filter(is_changeable);
    match (name, HeaderValue::from_bytes(value)) {
        (Some(name), Ok(value)) => {
            Ok(HeaderChange { name, value, append: option.append.is_some_and(|append| append.value) })
        }
        _ => Err(format!("the header {:?} cannot be set", header.key)),
    }
}

fn peer(address: SocketAddr) -> Peer {
    let (ip, port) = (address.ip().to_canonical(), address.port());
    let socket_address = SocketAddress { address: ip.to_string(), port_value: port.into() };
    Peer { address: Some(Address { socket_address: Some(socket_address) }) }
}

fn now() -> Timestamp {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    Timestamp { seconds: now.as_secs().cast_signed(), nanos: now.subsec_nanos().cast_signed() }
}
