//! The endpoint pickers of InferencePools.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http::{Request, Response};
use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT, h2c, until};
use prost::Message as _;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use self::messages::body_mutation::Mutation;
use self::messages::processing_request::Request as Part;
use self::messages::processing_response::Response as Answer;
use self::messages::{
    BodyMutation, CommonResponse, HeaderMutation, HeaderValue, HeaderValueOption, HttpBody, HttpStatus,
    ImmediateResponse, ProcessingRequest, ProcessingResponse, Reply,
};
use super::{JSON, POOL, chat, pool, post, route_by_model, series, server};

#[expect(clippy::enum_variant_names, reason = "the names are those of Envoy's files")]
mod messages {
    include!("../../../proto/ext_proc/generated.rs");
}

const PICKER: &str = "ai/picker:9002";
const DESTINATION: &str = "x-gateway-destination-endpoint";

/// A picker, and all that it was sent.
struct Picker {
    address: SocketAddr,
    seen: Arc<Mutex<Vec<ProcessingRequest>>>,
    _runtime: Runtime,
}

impl Picker {
    /// Starts one that responds to each part with the bytes that `reply` returns, and breaks off the call where that is `None`.
    fn start(reply: impl Fn(&Part) -> Option<Vec<u8>> + Clone + Send + Sync + 'static) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let (runtime, seen) = (runtime.expect("a runtime"), Arc::<Mutex<Vec<_>>>::default());
        let log = Arc::clone(&seen);
        let serve = move |request: Request<h2::RecvStream>, mut respond: h2::server::SendResponse<Bytes>| {
            let (reply, log) = (reply.clone(), Arc::clone(&log));
            async move {
                assert_eq!(request.uri().path(), "/envoy.service.ext_proc.v3.ExternalProcessor/Process");
                let (mut body, mut unread) = (request.into_body(), Vec::new());
                let Ok(mut stream) = respond.send_response(Response::new(()), false) else { return };
                while let Some(Ok(piece)) = body.data().await {
                    _ = body.flow_control().release_capacity(piece.len());
                    unread.extend_from_slice(&piece);
                    while let Some(&[_, a, b, c, d]) = unread.first_chunk()
                        && let end = 5 + u32::from_be_bytes([a, b, c, d]) as usize
                        && unread.len() >= end
                    {
                        let message = ProcessingRequest::decode(&unread[5..end]).expect("a message");
                        unread = unread.split_off(end);
                        log.lock().expect("no panic").push(message.clone());
                        let Some(bytes) = reply(&message.request.expect("a part")) else { return };
                        if !bytes.is_empty() {
                            _ = stream.send_data(bytes.into(), false);
                        }
                    }
                }
            }
        };
        Self { address: runtime.block_on(h2c::serve(serve)), seen, _runtime: runtime }
    }

    /// Starts one that names these endpoints, sets further headers, and returns the bodies that it gets.
    fn naming(endpoints: String, more: &'static [(&str, &str)]) -> Self {
        Self::start(move |part| Some(usual(part, &endpoints, more)))
    }

    fn seen(&self) -> String {
        format!("{:?}", self.seen.lock().expect("no panic"))
    }
}

fn usual(part: &Part, endpoints: &str, more: &[(&str, &str)]) -> Vec<u8> {
    let echo = |body: &HttpBody| body_reply(Mutation::StreamedResponse(body.clone()));
    encoded(match part {
        Part::RequestHeaders(_) => {
            Answer::RequestHeaders(setting(&[&[(DESTINATION, endpoints)], more].concat()))
        }
        Part::RequestBody(body) => Answer::RequestBody(echo(body)),
        Part::ResponseHeaders(_) => Answer::ResponseHeaders(setting(&[
            ("x-picked", "yes"),
            ("x-many", "1"),
            ("x-many", "2"),
            ("content-length", "1"),
        ])),
        Part::ResponseBody(body) => Answer::ResponseBody(echo(body)),
    })
}

/// Returns the reply that sets these headers, and removes those without a value.
fn setting(headers: &[(&str, &str)]) -> Reply {
    let (removed, set): (Vec<_>, Vec<_>) = headers.iter().partition(|(_, value)| value.is_empty());
    let option = |(key, value): (&str, &str)| HeaderValueOption {
        header: Some(HeaderValue {
            key: key.into(),
            value: String::new(),
            raw_value: value.to_owned().into(),
        }),
        append: None,
    };
    let remove_headers = removed.into_iter().map(|(name, _): (&str, &str)| name.into()).collect();
    let mutation = HeaderMutation { set_headers: set.into_iter().map(option).collect(), remove_headers };
    Reply {
        response: Some(CommonResponse {
            header_mutation: mutation.encode_to_vec().into(),
            body_mutation: None,
        }),
    }
}

fn body_reply(mutation: Mutation) -> Reply {
    let body_mutation = Some(BodyMutation { mutation: Some(mutation) });
    Reply { response: Some(CommonResponse { body_mutation, ..CommonResponse::default() }) }
}

fn encoded(answer: Answer) -> Vec<u8> {
    let message = ProcessingResponse { response: Some(answer) }.encode_to_vec();
    [&[0][..], &u32::try_from(message.len()).expect("it is small").to_be_bytes(), &message].concat()
}

fn picked(endpoints: impl IntoIterator<Item = SocketAddr>, picker: SocketAddr, fails_open: bool) -> Value {
    let mut config = pool(endpoints);
    config["backends"][POOL]["picker"] = json!({ "backend": PICKER, "failsOpen": fails_open });
    config["backends"][PICKER] = json!({ "endpoints": [picker] });
    config
}

fn closed_port() -> SocketAddr {
    std::net::TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a port")
}

#[test]
fn first_listed_endpoint_of_the_pool_that_accepts_serves_and_the_picker_is_told() {
    let ([unnamed, chosen, outside], closed) = ([(); 3].map(|()| server()), closed_port());
    let picker = Picker::naming(format!("{},{closed},{}", outside.address(), chosen.address()), &[]);
    let gateway =
        Gateway::with(|_| (), picked([unnamed.address(), chosen.address(), closed], picker.address, false));
    let (forged, body) = (
        format!("{DESTINATION}: {}\r\n{DESTINATION}-served: forged\r\n", unnamed.address()),
        chat(0, 200_000),
    );
    for request in [post("/v1", &forged, &body), "GET /v1/models HTTP/1.1\r\nHost: a\r\n\r\n".into()] {
        let answer = gateway.ask(&request);
        assert_eq!(answer.body, chosen.address().to_string());
        assert_eq!((answer.header("x-picked"), answer.headers("x-many")), (Some("yes"), vec!["1", "2"]));
    }
    assert_eq!((unnamed.connections(), outside.connections()), (0, 0));
    let received = &chosen.received()[0];
    assert!(received.body == body.as_bytes() && !received.head.contains(DESTINATION));
    let copy = format!("ResponseBody(HttpBody {{ body: b\"{}\", end_of_stream: true }})", chosen.address());
    until("the copies of both responses", || picker.seen().matches(&copy).count() == 2);
    let served =
        format!("{DESTINATION}-served\": Value {{ kind: Some(StringValue(\"{}\"))", chosen.address());
    assert!(picker.seen().contains(&served) && !picker.seen().contains("forged"));
    assert_eq!(
        picker.seen().matches(&format!("{DESTINATION}-subset")).count(),
        3,
        "two heads, and the end of a body"
    );
}

#[test]
fn picker_changes_headers_but_neither_framing_nor_identity_and_sees_no_credentials() {
    let server = server();
    let changes = &[
        ("x-prefiller-host-port", "10.0.0.1:8000"),
        ("x-unwanted", ""),
        ("content-length", "1"),
        ("host", "other"),
        (":path", "/other"),
        ("authorization", "other"),
        ("x-api-key", "other"),
        ("x_forwarded_for", "other"),
        ("x-gateway-model-name", "other"),
    ];
    let picker = Picker::naming(server.address().to_string(), changes);
    let gateway = Gateway::with(|_| (), picked([server.address()], picker.address, false));
    let headers = "Authorization: secret\r\nX-Api-Key: secret\r\nX-Unwanted: 1\r\nX-Prefiller-Host-Port: forged\r\n\
                   X-Prefiller-Host-Port: 10.0.0.1:8000\r\n";
    assert_eq!(gateway.ask(&post("/v1", headers, &chat(0, 80))).status, 200);
    let received = &server.received()[0];
    assert_eq!(received.header("x-prefiller-host-port"), ["10.0.0.1:8000"]);
    assert_eq!((received.header("authorization"), received.header("x-unwanted")), (vec!["secret"], vec![]));
    assert!(!received.head.contains("other") && received.body == chat(0, 80).as_bytes(), "{}", received.head);
    assert!(!picker.seen().contains("secret") && !picker.seen().contains("a=1"));
}

#[test]
fn picker_replaces_the_body_but_not_the_model_whose_guards_ran() {
    let server = server();
    let address = server.address().to_string();
    let picker = Picker::start(move |part| match part {
        Part::RequestBody(_) => {
            Some(encoded(Answer::RequestBody(body_reply(Mutation::Body(r#"{"model":"lora-2"}"#.into())))))
        }
        _ => Some(usual(part, &address, &[])),
    });
    let mut config = picked([server.address()], picker.address, true);
    let mut gateway = Gateway::with(|_| (), config.clone());
    assert_eq!(gateway.ask(&post("/v1", JSON, &chat(0, 80))).status, 200);
    route_by_model(&mut config);
    gateway.apply(config);
    assert_eq!(gateway.ask(&post("/v1", JSON, &chat(0, 80))).status, 400);
    assert_eq!(gateway.ask(&post("/v1", JSON, r#"{ "model": "lora-2" }"#)).status, 200);
    assert_eq!(
        Vec::from_iter(server.received().iter().map(|it| &it.body[..])),
        [br#"{"model":"lora-2"}"#; 2]
    );
}

#[test]
fn refusal_of_the_picker_reaches_the_client_in_both_failure_modes() {
    let server = server();
    let refusal = ImmediateResponse {
        status: Some(HttpStatus { code: 429 }),
        body: "shed".into(),
        headers: Bytes::new(),
    };
    let picker = Picker::start(move |_| Some(encoded(Answer::ImmediateResponse(refusal.clone()))));
    for fails_open in [false, true] {
        let answer = Gateway::with(|_| (), picked([server.address()], picker.address, fails_open))
            .ask(&post("/", JSON, "{}"));
        assert_eq!((answer.status, answer.body.as_str()), (429, "shed"));
    }
    assert_eq!(server.connections(), 0);
}

#[test]
fn picker_that_fails_costs_the_request_only_if_it_fails_closed() {
    let servers = [server(), server()];
    let address = servers[0].address().to_string();
    let endless = encoded(Answer::RequestBody(body_reply(Mutation::StreamedResponse(HttpBody {
        body: vec![b'x'; 50_000].into(),
        end_of_stream: false,
    }))));
    let pickers = [
        Picker::start(|_| None),
        Picker::start(|_| Some(b"HTTP/1.1 200 OK\r\n\r\n".to_vec())),
        Picker::start(|_| Some(encoded(Answer::ResponseBody(Reply::default())))),
        Picker::start(|_| Some([&[0, 255, 255, 255, 255][..], &vec![0; 200_000]].concat())),
        Picker::start(move |part| Some([usual(part, &address, &[]), endless.repeat(4)].concat())),
        Picker::naming("192.0.2.1:80".into(), &[]),
    ];
    for picker in pickers.iter().map(|picker| picker.address).chain([closed_port()]) {
        let (request, endpoints) =
            (post("/", JSON, &chat(0, 4000)), servers.each_ref().map(Backend::address));
        assert_eq!(Gateway::with(|_| (), picked(endpoints, picker, false)).ask(&request).status, 503);
        let gateway = Gateway::with(|_| (), picked(endpoints, picker, true));
        let answers = [(); 4].map(|()| gateway.ask(&request));
        assert!(answers.iter().all(|it| it.status == 200 && it.body == answers[0].body), "{answers:?}");
        gateway.await_value(&series("postern_picker_failures_total"), 4);
    }
    assert!(servers.iter().flat_map(Backend::received).all(|it| it.body == chat(0, 4000).as_bytes()));
}

#[test]
fn only_one_request_at_a_time_waits_for_a_silent_picker_that_fails_open() {
    let (server, picker) = (server(), Picker::start(|_| Some(Vec::new())));
    let gateway = Gateway::with(|_| (), picked([server.address()], picker.address, true));
    let (mut client, request) = (gateway.client(), post("/", JSON, "{}"));
    client.stream.set_read_timeout(Some(3 * TIMEOUT)).expect("a socket");
    client.send(&request);
    assert_eq!(client.answer().status, 200);
    client.send(&request);
    let calls = || picker.seen().matches("RequestHeaders").count();
    until("the next call", || calls() == 2);
    assert_eq!([(); 3].map(|()| gateway.ask(&request).status), [200; 3]);
    assert_eq!(calls(), 2);
}

#[test]
fn silent_picker_that_fails_open_leaves_a_request_half_of_its_time() {
    let (server, picker) = (server(), Picker::start(|_| Some(Vec::new())));
    let mut config = picked([server.address()], picker.address, true);
    config["routes"]["HTTPRoute/shop/web"]["rules"][0]["action"]["timeouts"] = json!({ "request": 4000 });
    assert_eq!(Gateway::with(|_| (), config).ask(&post("/", JSON, "{}")).status, 200);
}

#[test]
fn response_does_not_depend_on_the_picker() {
    let (server, hangs_from) =
        (Backend::echo(), [("ResponseHeaders", false), ("ResponseHeaders", true), ("ResponseBody", false)]);
    for (from, hangs) in hangs_from {
        let address = server.address().to_string();
        let picker = Picker::start(move |part| match format!("{part:?}").starts_with(from) {
            true => hangs.then(Vec::new),
            false => Some(usual(part, &address, &[])),
        });
        let (gateway, body) =
            (Gateway::with(|_| (), picked([server.address()], picker.address, false)), chat(0, 100_000));
        let answer = gateway.ask(&post("/", JSON, &body));
        assert!(answer.whole && answer.body.ends_with(&body), "{from}");
    }
}
