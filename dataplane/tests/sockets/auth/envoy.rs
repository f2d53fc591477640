//! A gRPC authorization service that was written for Envoy gets the fields that Envoy sends, and is followed as Envoy follows it.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, channel};

use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered};
use postern_dataplane_support::http3::relay::scheme;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use super::external_auth::{GET, service};
use super::external_auth_grpc::messages::HeaderAppendAction::{
    AddIfAbsent, AppendIfExistsOrAdd, OverwriteIfExists, OverwriteIfExistsOrAdd,
};
use super::external_auth_grpc::messages::check_response::HttpResponse;
use super::external_auth_grpc::messages::{
    BoolValue, CheckResponse, HeaderAppendAction, HeaderValueOption, HttpRequest, OkHttpResponse, Status,
};
use super::external_auth_grpc::{header, service_with};

/// A gateway whose service allows every request.
struct Allowing {
    gateway: Gateway,
    /// What the service was asked.
    asked: Receiver<HttpRequest>,
    _service: Runtime,
}

/// Starts a gateway that runs the filters `before`, and then asks a service with these settings, which responds with `allowed`.
fn allowing(before: &[Value], mut settings: Value, allowed: OkHttpResponse, backend: &Backend) -> Allowing {
    let (sender, asked) = channel();
    let (address, runtime) = service_with(move |check| {
        sender.send(check.attributes?.request?.http?).ok()?;
        let http_response = Some(HttpResponse::OkResponse(allowed.clone()));
        Some(CheckResponse { status: Some(Status::default()), http_response })
    });
    settings["type"] = "grpc".into();
    let ask = json!({
        "type": "externalAuth", "backend": "shop/auth:80", "protocol": "h2c", "service": settings, "maxBody": 100,
    });
    let rules = [filtered("/", "shop/web:80", [before, &[ask]].concat().into())];
    let config = config(&rules, &[("shop/web:80", backend.address()), ("shop/auth:80", address)]);
    Allowing { gateway: Gateway::with(|_| (), config), asked, _service: runtime }
}

impl Allowing {
    /// Sends a request, and returns what the service got.
    fn check_of(&self, request: impl AsRef<[u8]>) -> HttpRequest {
        let mut client = self.gateway.client();
        client.send(request);
        assert_eq!(client.answer().status, 200);
        self.asked.try_recv().expect("the service was asked")
    }
}

fn with_action(name: &str, action: HeaderAppendAction) -> HeaderValueOption {
    HeaderValueOption { append_action: action.into(), ..header(name, "new", false) }
}

fn with_append(name: &str, value: bool, action: HeaderAppendAction) -> HeaderValueOption {
    HeaderValueOption { append: Some(BoolValue { value }), ..with_action(name, action) }
}

#[test]
fn service_gets_pseudo_headers_with_and_without_a_list() {
    let backend = Backend::echo();
    let rewrite = json!({ "type": "urlRewrite", "hostname": "inner" });
    let request =
        "PUT /x/../%70rivate?a=b HTTP/1.1\r\nHost: shop\r\nX-A: 1\r\nX-B: 2\r\nContent-Length: 1\r\n\r\na";
    let pseudo =
        [(":authority", "inner"), (":method", "PUT"), (":path", "/private?a=b"), (":scheme", scheme())];
    let [all, listed] = [json!({}), json!({ "requestHeaders": ["x-a"] })].map(|settings| {
        let service = allowing(std::slice::from_ref(&rewrite), settings, OkHttpResponse::default(), &backend);
        service.check_of(request).headers
    });
    for (name, value) in pseudo.into_iter().chain([("x-b", "2")]) {
        assert_eq!(all.get(name).map(String::as_str), Some(value), "{name}");
    }
    let listed = BTreeMap::from_iter(listed.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    let others = [("x-a", "1"), ("x-postern-matched-route", "HTTPRoute/shop/web")];
    assert_eq!(listed, BTreeMap::from_iter(pseudo.into_iter().chain(others)));
}

#[test]
fn client_cannot_hide_a_part_of_its_request_from_the_service() {
    let backend = Backend::echo();
    // The backend of the test reads only ASCII.
    let allowed = OkHttpResponse { headers_to_remove: vec!["x-name".into()], ..Default::default() };
    let service = allowing(&[], json!({}), allowed, &backend);
    let binary = service.check_of(
        b"POST / HTTP/1.1\r\nHost: a\r\nX-Name: a\xffb\r\nX-Envoy-Auth-Partial-Body: true\r\nTransfer-Encoding: chunked\r\n\r\n\
          5\r\ndrop\xff\r\n0\r\n\r\n",
    );
    assert_eq!((&*binary.body, &binary.raw_body[..], binary.size), ("drop!", &b"drop\xff"[..], 5));
    assert_eq!((&*binary.headers["x-name"], &*binary.headers["x-envoy-auth-partial-body"]), ("a!b", "false"));

    let upgrade = service.check_of(
        "GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\nX-Envoy-Auth-Partial-Body: true\r\n\r\n",
    );
    assert_eq!((&*upgrade.headers["upgrade"], upgrade.size), ("websocket", 0));
    assert!(!upgrade.headers.contains_key("x-envoy-auth-partial-body"));
    assert!(!binary.id.is_empty() && binary.id != upgrade.id, "{} and {}", binary.id, upgrade.id);
}

/// Makes a header by its name.
type Make = fn(&str) -> HeaderValueOption;

/// Ways to set a header to `new`. Each has what becomes of `old` in a request and in a response, and of an absent header.
const WAYS: [(Make, [&[&str]; 3]); 6] = [
    (|name| with_action(name, AppendIfExistsOrAdd), [&["new"], &["old", "new"], &["new"]]),
    (|name| with_action(name, AddIfAbsent), [&["old"], &["old"], &["new"]]),
    (|name| with_action(name, OverwriteIfExistsOrAdd), [&["new"], &["new"], &["new"]]),
    (|name| with_action(name, OverwriteIfExists), [&["new"], &["new"], &[]]),
    (|name| with_append(name, true, AddIfAbsent), [&["old", "new"], &["old", "new"], &["new"]]),
    (|name| with_append(name, false, AddIfAbsent), [&["new"], &["new"], &["new"]]),
];

#[test]
fn append_action_and_append_decide_what_becomes_of_a_header() {
    let names = |index: usize| [format!("x-present-{index}"), format!("x-absent-{index}")];
    let ways = || WAYS.iter().enumerate();
    let options = Vec::from_iter(ways().flat_map(|(index, (make, _))| names(index).map(|name| make(&name))));
    let old: String = ways().map(|(index, _)| format!("x-present-{index}: old\r\n")).collect();
    let backend = service(&format!("HTTP/1.1 200 OK\r\n{old}Content-Length: 0\r\n\r\n"));
    let allowed =
        OkHttpResponse { headers: options.clone(), response_headers_to_add: options, ..Default::default() };
    let service = allowing(&[], json!({}), allowed, &backend);
    let answer =
        service.gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\n{old}x_absent_3: forged\r\n\r\n"));
    let received = &backend.received()[0];
    for (index, (_, [in_request, in_response, if_absent])) in ways() {
        let [present, absent] = names(index);
        assert_eq!(
            [received.header(&present), received.header(&absent)],
            [*in_request, *if_absent],
            "{index}"
        );
        assert_eq!(
            [answer.headers(&present), answer.headers(&absent)],
            [*in_response, *if_absent],
            "{index}"
        );
    }
    assert!(received.header("x_absent_3").is_empty());
}

#[test]
fn changes_of_one_header_apply_in_the_order_of_envoy() {
    let backend = service("HTTP/1.1 200 OK\r\nSet-Cookie: old\r\nContent-Length: 0\r\n\r\n");
    let allowed = OkHttpResponse {
        headers: vec![header("x-a", "appended", true), header("x-a", "set", false)],
        response_headers_to_add: vec![
            with_action("x-a", AddIfAbsent),
            header("x-a", "appended", true),
            with_append("set-cookie", false, AppendIfExistsOrAdd),
        ],
        ..Default::default()
    };
    let answer = allowing(&[], json!({}), allowed, &backend).gateway.ask(GET);
    assert_eq!(backend.received()[0].header("x-a"), ["set", "appended"]);
    assert_eq!((answer.headers("x-a"), answer.headers("set-cookie")), (vec!["appended"], vec!["old", "new"]));
}

#[test]
fn service_may_return_pseudo_headers_but_not_change_them() {
    let backend = Backend::echo();
    for (option, status) in [
        (header(":path", "/a", false), 200),
        (header(":path", "/b", false), 503),
        (HeaderValueOption { append_action: 4, ..header("x-a", "1", false) }, 503),
    ] {
        let allowed = OkHttpResponse { headers: vec![option.clone()], ..Default::default() };
        assert_eq!(allowing(&[], json!({}), allowed, &backend).gateway.ask(GET).status, status, "{option:?}");
    }
    assert_eq!(backend.received().len(), 1);
}

#[test]
fn shared_caches_may_not_store_cookies_of_a_grpc_service() {
    let backend =
        service("HTTP/1.1 200 OK\r\nCache-Control: public\r\nSet-Cookie: own=1\r\nContent-Length: 0\r\n\r\n");
    for (name, expected) in [("set-cookie", &["public", "private=\"set-cookie\""][..]), ("x-a", &["public"])]
    {
        let allowed = OkHttpResponse {
            response_headers_to_add: vec![header(name, "a=b", false)],
            ..Default::default()
        };
        assert_eq!(
            allowing(&[], json!({}), allowed, &backend).gateway.ask(GET).headers("cache-control"),
            expected
        );
    }
}
