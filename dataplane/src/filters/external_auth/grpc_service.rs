//! Authorization services that speak Envoy's `ext_authz` protocol over gRPC.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::SystemTime;

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, Version, header};
use postern_config::access::HeaderList;
use postern_config::{BackendKey, GrpcAuthService};

use self::messages::check_response::HttpResponse;
use self::messages::{
    Address, AttributeContext, CheckRequest, CheckResponse, DeniedHttpResponse, HeaderValueOption,
    HttpRequest, OkHttpResponse, Peer, Request, SocketAddress, Timestamp, TlsSession,
};
use super::body::{PARTIAL_BODY, SentBody};
use super::failure::Failure;
use super::grpc_headers::{self, AddedResponseHeaders};
use super::spellings::remove_untrusted;
use super::{FilteredRequest, query, route, sent_headers};
use crate::codec::RequestHeader;
use crate::codec::identity::{Identity, url_encoded_pem};
use crate::codec::local_reply::LocalReply;
use crate::codec::raw_target;
use crate::filters::callout::{Callout, CalloutResponse};
use crate::filters::header_modifier::is_changeable;
use crate::net::Inbound;

#[expect(clippy::enum_variant_names, reason = "the names are those of Envoy's files")]
pub(super) mod messages {
    include!(concat!(env!("CARGO_MANIFEST_DIR"), "/proto/generated.rs"));
}

#[derive(Debug)]
pub(super) struct GrpcService {
    /// The `:authority` of calls.
    authority: String,
    /// Headers of the request that it gets; `None` stands for all.
    pub(super) request_headers: Option<HeaderList>,
}

const PATH: &str = "/envoy.service.auth.v3.Authorization/Check";

impl GrpcService {
    pub(super) fn new(settings: &GrpcAuthService, backend: &BackendKey) -> Self {
        Self { authority: backend.authority(), request_headers: sent_headers(&settings.request_headers, &[]) }
    }

    pub(super) fn request(
        &self,
        request: &FilteredRequest<'_>,
        body: SentBody,
        inbound: &Inbound,
    ) -> Callout {
        let (mut http, route) = (self.http_request(request, body), route::name(request));
        http.headers.extend(route.clone().map(|name| (route::MATCHED_ROUTE.to_string(), name)));
        let attributes = AttributeContext {
            source: Some(source(request)),
            destination: Some(peer(SocketAddr::new(inbound.local.ip(), inbound.port))),
            request: Some(Request { time: Some(now()), http: Some(http) }),
            context_extensions: route.into_iter().map(|name| ("route".into(), name)).collect(),
            tls_session: inbound
                .tls
                .as_ref()
                .map(|tls| TlsSession { sni: tls.server_name.as_deref().unwrap_or_default().to_owned() }),
        };
        let message = CheckRequest { attributes: Some(attributes) };
        let mut callout = Callout::grpc(self.authority.clone(), PATH, &message, &request.head.headers);
        if let Some((name, id)) = request.identity().and_then(|identity| identity.id.clone()) {
            let _ = callout.head.insert_header(name, id);
        }
        callout
    }

    fn http_request(&self, request: &FilteredRequest<'_>, body: SentBody) -> HttpRequest {
        let head = &*request.head;
        let size = size(head, &body);
        let SentBody { bytes: body, is_partial } = body;
        let path = raw_target::as_sent_text(head, request.rewrites.path_and_query(head));
        let mut headers = self.headers(&head.headers, request.identity());
        // Policies that were written for Envoy read these, and one that denies some paths allows all of them if `:path` is missing.
        headers
            .extend(pseudo_headers(request, &path).map(|(name, value)| (name.to_owned(), value.to_owned())));
        if is_partial.is_some() || !body.is_empty() && self.gets(&PARTIAL_BODY) {
            headers.insert(PARTIAL_BODY.to_string(), is_partial.unwrap_or(false).to_string());
        }
        // `body` is never left empty, or one invalid byte would hide the whole body from a policy that reads this field.
        let (body, raw_body) = match std::str::from_utf8(&body) {
            Ok(text) => (text.to_owned(), Bytes::new()),
            Err(_) => (text(&body), body),
        };
        let id = request.identity().and_then(|identity| identity.id.as_ref()?.1.to_str().ok());
        HttpRequest {
            id: id.map_or_else(|| fastrand::u64(..).to_string(), str::to_owned),
            method: head.method.to_string(),
            headers,
            path,
            host: request.rewrites.host(head).to_owned(),
            scheme: request.arrival.scheme.as_str().to_owned(),
            size,
            protocol: match head.version {
                Version::HTTP_2 => "HTTP/2",
                Version::HTTP_3 => "HTTP/3",
                Version::HTTP_10 => "HTTP/1.0",
                _ => "HTTP/1.1",
            }
            .to_owned(),
            body,
            raw_body,
        }
    }

    /// Returns whether `allowedHeaders` lets the service see a header.
    fn gets(&self, name: &HeaderName) -> bool {
        self.request_headers.as_ref().is_none_or(|allowed| allowed.contains(name))
    }

    /// Returns the headers that the service gets, with the values of each name in one. `Host` is sent as `:authority`.
    fn headers(&self, headers: &HeaderMap, identity: Option<&Identity>) -> HashMap<String, String> {
        let gets =
            |name: &HeaderName| self.gets(name) || identity.is_some_and(|identity| identity.sets(name));
        let is_sent = |name: &&HeaderName| gets(name) && **name != header::HOST && **name != PARTIAL_BODY;
        let join = |name: &HeaderName| {
            let values = headers.get_all(name).iter().map(|value| text(value.as_bytes()));
            // RFC 9113 section 8.2.3: cookies are joined in another way than everything else.
            let separator = if *name == header::COOKIE { "; " } else { "," };
            (name.to_string(), values.collect::<Vec<_>>().join(separator))
        };
        headers.keys().filter(is_sent).map(join).collect()
    }
}

/// Returns the pseudo-headers of a request, as the backend will get it.
fn pseudo_headers<'a>(request: &'a FilteredRequest<'_>, path: &'a str) -> [(&'static str, &'a str); 4] {
    let head = &*request.head;
    [
        (":authority", request.rewrites.host(head)),
        (":method", head.method.as_str()),
        (":path", path),
        (":scheme", request.arrival.scheme.as_str()),
    ]
}

/// Returns the size of a request's body in bytes, or -1 if it is not known yet.
fn size(head: &RequestHeader, sent: &SentBody) -> i64 {
    if !sent.bytes.is_empty() && sent.is_partial != Some(true) {
        return i64::try_from(sent.bytes.len()).unwrap_or(-1);
    }
    match head.headers.get(header::CONTENT_LENGTH) {
        Some(length) => length.to_str().ok().and_then(|length| length.parse().ok()).unwrap_or(-1),
        None if head.version >= Version::HTTP_2 || head.headers.contains_key(header::TRANSFER_ENCODING) => -1,
        None => 0,
    }
}

/// Returns bytes as a string of protobuf, with `!` for each byte that is not UTF-8, as Envoy does.
fn text(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|_| '!'));
    }
    text
}

/// Follows the decision that the filter `id` has asked for. Returns the service's response if it denies the request.
pub(super) fn decide(
    id: usize,
    response: CalloutResponse,
    request: &mut FilteredRequest<'_>,
) -> Result<Option<LocalReply>, Failure> {
    let failed = |cause| Failure::of_response(cause, response.status, response.grpc_status());
    let CheckResponse { status, http_response } = response.grpc_message().map_err(failed)?;
    let code = status.map(|status| status.code);
    let decision = match (code, http_response) {
        (_, Some(HttpResponse::ErrorResponse(_))) => {
            return Err(Failure {
                cause: "the authorization service reported an error".into(),
                is_outage: true,
            });
        }
        (Some(0), None) => Ok(None),
        (Some(0) | None, Some(HttpResponse::OkResponse(allowed))) => {
            allow(id, allowed, request).map(|()| None)
        }
        // An empty message is what a service of another kind may send.
        (Some(0) | None, _) => Err("the response neither allows nor denies the request".into()),
        (Some(_), Some(HttpResponse::DeniedResponse(denied))) => deny(denied, request).map(Some),
        (Some(_), _) => deny(DeniedHttpResponse::default(), request).map(Some),
    };
    decision.map_err(Failure::invalid)
}

/// Returns whether a response admits a request with a cookie for its client.
pub(super) fn sets_cookies(response: &CalloutResponse) -> bool {
    let Ok(CheckResponse { http_response: Some(HttpResponse::OkResponse(allowed)), .. }) =
        response.grpc_message()
    else {
        return false;
    };
    let mut added = allowed.response_headers_to_add.iter().filter_map(|option| option.header.as_ref());
    added.any(|header| header.key.eq_ignore_ascii_case("set-cookie"))
}

fn allow(id: usize, allowed: OkHttpResponse, request: &mut FilteredRequest<'_>) -> Result<(), String> {
    // Some services return all headers that they got. A pseudo-header with the value that it has asks for no change.
    let path = raw_target::as_sent_text(request.head, request.rewrites.path_and_query(request.head));
    let present = pseudo_headers(request, &path);
    let is_change = |option: &HeaderValueOption| {
        option.header.as_ref().is_none_or(|it| !present.contains(&(it.key.as_str(), it.value.as_str())))
    };
    let set = grpc_headers::of_request(allowed.headers.into_iter().filter(is_change))?;
    let added = grpc_headers::of_response(allowed.response_headers_to_add)?;
    for change in set {
        change.apply_to_request(request);
    }
    // OkHttpResponse.headers_to_remove: "If mentioned in headers_to_remove these special headers will be ignored."
    let removed = allowed.headers_to_remove.iter();
    for name in removed.filter_map(|name| HeaderName::from_bytes(name.as_bytes()).ok()).filter(is_changeable)
    {
        remove_untrusted(request, &name);
    }
    let (set, removed) = (&allowed.query_parameters_to_set, &allowed.query_parameters_to_remove);
    if !set.is_empty() || !removed.is_empty() {
        let set = set.iter().map(|parameter| (parameter.key.as_str(), parameter.value.as_str()));
        // Like headers, these parameters must not reach earlier mirrors with the client's values.
        for copy in &mut request.mirrors {
            let names = set.clone().map(|(name, _)| name).chain(removed.iter().map(String::as_str));
            let changed = query::changed(copy.rewrites.path_and_query(&copy.head), std::iter::empty(), names);
            copy.rewrites.path_and_query = Some(changed);
        }
        let target = request.rewrites.path_and_query(request.head);
        let changed = query::changed(target, set, removed.iter().map(String::as_str));
        request.rewrites.path_and_query = Some(changed);
    }
    request.extensions.get_or_insert_default::<AddedResponseHeaders>().keep(id, added);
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
    let mut headers = grpc_headers::of_denial(denied.headers);
    if !denied.body.is_empty() {
        // As in Envoy. Without a type, a browser could take a body that quotes the request for HTML.
        headers.entry(header::CONTENT_TYPE).or_insert(HeaderValue::from_static("text/plain"));
    }
    Ok(LocalReply::denied(status, headers, denied.body.into(), &request.head.headers))
}

fn peer(address: SocketAddr) -> Peer {
    let (ip, port) = (address.ip().to_canonical(), address.port());
    let socket_address = SocketAddress { address: ip.to_string(), port_value: port.into() };
    Peer { address: Some(Address { socket_address: Some(socket_address) }), ..Peer::default() }
}

/// Describes the client, with its verified certificate as Envoy does.
fn source(request: &FilteredRequest<'_>) -> Peer {
    let mut source =
        peer(SocketAddr::new(request.arrival.client.ip, request.arrival.client.port.unwrap_or(0)));
    if let Some(certificate) = request.identity().and_then(|identity| identity.certificate.as_ref()) {
        source.principal = certificate.principal().to_owned();
        source.certificate = url_encoded_pem(&certificate.der);
    }
    source
}

fn now() -> Timestamp {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    Timestamp { seconds: now.as_secs().cast_signed(), nanos: now.subsec_nanos().cast_signed() }
}
