//! Traces of requests: the spans that a collector gets, the headers that backends get, and what a bad collector costs.

use http::{HeaderMap, HeaderName, HeaderValue, Request, Response};
use opentelemetry_proto::tonic::trace::v1::Span;
use postern_dataplane::AccessLogOutput;
use postern_dataplane_support::blocking::collector::{Behavior, Collector, attribute, has_failed};
use postern_dataplane_support::blocking::traces::{echo, traced};
use postern_dataplane_support::blocking::{
    Backend, Client, Gateway, Log, config, filtered, h2c, h2c_rule, rule, until,
};
use serde_json::json;

use crate::guards::program::Program;

const GET: &str = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const SPAN: &str = "00f067aa0ba902b7";

pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Asserts that spans are those of requests to backends, below the first one.
fn assert_below<'a>(server: &Span, clients: impl IntoIterator<Item = &'a Span>) {
    for client in clients {
        assert_eq!((server.kind, client.kind), (2, 3), "{client:?}");
        assert_eq!((&client.trace_id, &client.parent_span_id), (&server.trace_id, &server.span_id));
        assert!(client.start_time_unix_nano <= client.end_time_unix_nano);
    }
}

/// Returns the `traceparent` that tells a backend about a span.
fn traceparent(span: &Span) -> String {
    format!("00-{}-{}-01", hex(&span.trace_id), hex(&span.span_id))
}

#[test]
fn request_has_a_server_span_and_a_client_span() {
    let (collector, backend, log) = (Collector::start(Behavior::Take), Backend::echo(), Log::default());
    let config = config(&[rule("/menu", "shop/web:80")], &[("shop/web:80", backend.address())]);
    let writer = AccessLogOutput::Writer(Box::new(log.clone()));
    let gateway =
        Gateway::with(|settings| settings.access_log = writer, traced(config, &collector, json!({})));
    let request =
        "GET /menu/7?token=secret HTTP/1.1\r\nHost: shop.example\r\nCookie: secret\r\nBaggage: a=b\r\n\r\n";
    assert_eq!(gateway.ask(request).status, 200);

    let spans = collector.await_spans(2);
    let [server, client] = &spans[..] else { panic!("two spans") };
    assert_below(server, [client]);
    assert_eq!((&*server.name, &*client.name), ("GET /menu", "GET"));
    assert!(server.parent_span_id.is_empty() && !has_failed(server) && !has_failed(client));
    let endpoint = backend.address().to_string();
    for (key, value) in [
        ("http.request.method", "GET"),
        ("http.route", "/menu"),
        ("http.response.status_code", "200"),
        ("url.scheme", "http"),
        ("url.path", "/menu/7"),
        ("server.address", "shop.example"),
        ("server.port", "80"),
        ("client.address", "127.0.0.1"),
        ("network.protocol.version", "1.1"),
        ("postern.gateway", "shop/web"),
        ("postern.listener", "http"),
        ("postern.route", "HTTPRoute/shop/web"),
        ("postern.rule", "0"),
        ("postern.backend", "shop/web:80"),
        ("postern.endpoint", &endpoint),
    ] {
        assert_eq!(attribute(server, key).as_deref(), Some(value), "{key}");
    }
    for (key, value) in [
        ("http.request.method", "GET"),
        ("http.response.status_code", "200"),
        ("url.full", &*format!("http://{endpoint}/menu/7")),
        ("server.address", "127.0.0.1"),
        ("server.port", &backend.address().port().to_string()),
        ("postern.backend", "shop/web:80"),
    ] {
        assert_eq!(attribute(client, key).as_deref(), Some(value), "{key}");
    }
    assert!(!format!("{spans:?}").contains("secret"));
    assert_eq!(collector.service("service.name").as_deref(), Some("web"));
    assert_eq!(collector.service("service.namespace").as_deref(), Some("shop"));

    let received = &backend.received()[0];
    assert_eq!(received.header("traceparent"), [traceparent(client)]);
    assert_eq!(received.header("baggage"), ["a=b"]);
    let logged = format!("\"trace_id\":\"{}\"", hex(&server.trace_id));
    until(&logged, || log.text().contains(&logged));
}

#[test]
fn each_attempt_has_a_span() {
    let collector = Collector::start(Behavior::Take);
    let backend = Backend::start(|mut peer| {
        for status in ["503 Service Unavailable", "200 OK"] {
            peer.request();
            peer.send(format!("HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n"));
        }
    });
    let mut retried = rule("/", "shop/web:80");
    retried["action"]["retry"] = json!({ "attempts": 1, "codes": [503] });
    let config = config(&[retried], &[("shop/web:80", backend.address())]);
    let gateway = Gateway::with(|_| (), traced(config, &collector, json!({})));
    assert_eq!(gateway.ask(GET).status, 200);

    let spans = collector.await_spans(3);
    let [server, first, second] = &spans[..] else { panic!("three spans") };
    assert_below(server, [first, second]);
    assert!(!has_failed(server) && has_failed(first) && !has_failed(second));
    assert_eq!(attribute(first, "error.type").as_deref(), Some("503"));
    let resends = [first, second].map(|span| attribute(span, "http.request.resend_count"));
    assert_eq!(resends, [None, Some("1".into())]);
    let received = backend.received();
    let told = received.iter().flat_map(|received| received.header("traceparent"));
    assert_eq!(told.collect::<Vec<_>>(), [traceparent(first), traceparent(second)]);
}

#[test]
fn mirror_and_authorization_service_have_spans_and_are_told_of_them() {
    let collector = Collector::start(Behavior::Take);
    let [backend, copy, auth] = [(); 3].map(|()| Backend::echo());
    let filters = json!([
        { "type": "externalAuth", "backend": "shop/auth:80", "service": { "type": "http" } },
        { "type": "requestMirror", "backend": "shop/copy:80", "numerator": 1, "denominator": 1 },
    ]);
    let config = config(
        &[filtered("/", "shop/web:80", filters)],
        &[
            ("shop/web:80", backend.address()),
            ("shop/copy:80", copy.address()),
            ("shop/auth:80", auth.address()),
        ],
    );
    let gateway = Gateway::with(|_| (), traced(config, &collector, json!({})));
    assert_eq!(gateway.ask(GET).status, 200);

    let spans = collector.await_spans(4);
    assert_below(&spans[0], &spans[1..]);
    for (name, asked) in [("shop/web:80", &backend), ("shop/copy:80", &copy), ("shop/auth:80", &auth)] {
        let is_of = |span: &&Span| attribute(span, "postern.backend").as_deref() == Some(name);
        let span = spans[1..].iter().find(is_of).expect("a span for each");
        assert!(!has_failed(span), "{span:?}");
        assert_eq!(asked.await_received(1)[0].header("traceparent"), [traceparent(span)], "{name}");
    }
}

async fn answer_call(request: Request<h2::RecvStream>, mut respond: h2::server::SendResponse<bytes::Bytes>) {
    let status = if request.uri().path().ends_with("Missing") { "5" } else { "0" };
    let response = Response::builder().header("content-type", "application/grpc");
    let response = response.body(()).expect("a response");
    let mut stream = respond.send_response(response, false).expect("a stream");
    let status = (HeaderName::from_static("grpc-status"), HeaderValue::from_static(status));
    stream.send_trailers(HeaderMap::from_iter([status])).expect("a stream");
}

#[test]
fn grpc_call_has_spans_with_its_method_and_status() {
    let collector = Collector::start(Behavior::Take);
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let runtime = runtime.expect("a runtime");
    let address = runtime.block_on(h2c::serve(answer_call));
    let config = config(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", address)]);
    let gateway = Gateway::with(|_| (), traced(config, &collector, json!({})));
    for (method, status, is_error) in [("Order", "OK", false), ("Missing", "NOT_FOUND", true)] {
        let before = collector.spans().len();
        gateway.runtime().block_on(async {
            let call = Request::post(format!("http://a/cafe.Menu/{method}"));
            let call = call.header("content-type", "application/grpc").header("te", "trailers");
            let sender = h2c::connect(gateway.address(80)).await;
            h2c::ask(&sender, call.body("\0\0\0\0\0").expect("a request")).await.expect("an answer");
        });
        let spans = collector.await_spans(before + 2).split_off(before);
        let [server, client] = &spans[..] else { panic!("two spans") };
        assert_below(server, [client]);
        for span in [server, client] {
            assert_eq!(span.name, format!("cafe.Menu/{method}"));
            assert_eq!(attribute(span, "rpc.system.name").as_deref(), Some("grpc"));
            assert_eq!(attribute(span, "rpc.method"), Some(format!("cafe.Menu/{method}")));
            assert_eq!(attribute(span, "rpc.response.status_code").as_deref(), Some(status));
        }
        let series = format!(
            "rpc_server_call_duration_seconds_count{{rpc_system_name=\"grpc\",rpc_response_status_code=\"{status}\",route="
        );
        assert!(gateway.metrics().contains(&series));
        // The client has asked for something that is not there: that is no error of the server.
        assert_eq!((has_failed(server), has_failed(client)), (false, is_error));
    }
}

#[test]
fn attempt_that_is_given_up_has_a_span_that_failed() {
    let (collector, backend) = (
        Collector::start(Behavior::Take),
        Backend::start(|mut peer| {
            peer.request();
            peer.closed();
        }),
    );
    let mut limited = rule("/", "shop/web:80");
    limited["action"]["timeouts"] = json!({ "request": 50 });
    let config = config(&[limited], &[("shop/web:80", backend.address())]);
    let gateway = Gateway::with(|_| (), traced(config, &collector, json!({})));
    assert_eq!(gateway.ask(GET).status, 504);
    let spans = collector.await_spans(2);
    assert!(spans.iter().all(has_failed), "{spans:?}");
    assert_eq!(attribute(&spans[0], "postern.reason").as_deref(), Some("timeout"));
    assert_eq!(attribute(&spans[1], "error.type").as_deref(), Some("aborted"));
}

#[test]
fn trace_of_the_client_goes_on_and_decides_about_sampling() {
    let collector = Collector::start(Behavior::Take);
    // None of its own traces are sampled.
    let (gateway, backend) = echo(&collector, json!({ "numerator": 0 }));
    let told = |headers: &str| {
        gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\n{headers}\r\n"));
        let received = backend.received().pop().expect("a request");
        let [traceparent] = received.header("traceparent")[..] else { panic!("one traceparent") };
        (traceparent.to_owned(), received.header("tracestate").concat())
    };
    // One that is not sampled is passed on as it is, since nothing is added to it.
    let parent = format!("traceparent: 00-{TRACE}-{SPAN}-00\r\ntracestate: a=1\r\n");
    assert_eq!(told(&parent), (format!("00-{TRACE}-{SPAN}-00"), "a=1".into()));
    let (begun, state) = told("traceparent: 00-malformed\r\ntracestate: a=1\r\n");
    assert!(begun.len() == 55 && begun.starts_with("00-") && begun.ends_with("-00"), "{begun}");
    assert_eq!(state, "", "it belongs to another trace");

    let (sampled, _) = told(&format!("traceparent: 00-{TRACE}-{SPAN}-01\r\n"));
    let spans = collector.await_spans(2);
    assert_eq!((hex(&spans[0].trace_id), hex(&spans[0].parent_span_id)), (TRACE.into(), SPAN.into()));
    assert_eq!(sampled, traceparent(&spans[1]));
}

#[test]
fn sampling_rate_decides_if_parents_are_ignored() {
    let collector = Collector::start(Behavior::Take);
    let settings = json!({ "numerator": 0, "ignoresParent": true, "propagation": ["b3", "w3c", "jaeger"] });
    let (gateway, backend) = echo(&collector, settings);
    gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\nb3: {TRACE}-{SPAN}-1\r\n\r\n"));
    let received = &backend.received()[0];
    // Backends follow the same decision.
    assert_eq!(received.header("b3"), [format!("{TRACE}-{SPAN}-0")]);
    assert_eq!(received.header("traceparent"), [format!("00-{TRACE}-{SPAN}-00")]);
    assert_eq!(received.header("uber-trace-id"), [format!("{TRACE}:{SPAN}:0:0")]);
}

/// Returns how many spans were lost.
fn lost(gateway: &Gateway) -> u64 {
    gateway.counter("postern_spans_lost_total")
}

#[test]
fn spans_wait_for_a_collector_that_is_replaced() {
    let first = Collector::start(Behavior::Take);
    let (mut gateway, backend) = echo(&first, json!({}));
    gateway.ask(GET);
    first.await_spans(2);
    drop(first);
    gateway.ask(GET);
    let second = Collector::start(Behavior::Take);
    let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    gateway.apply(traced(config, &second, json!({})));
    second.await_spans(2);
    assert_eq!(lost(&gateway), 0);
}

#[test]
fn partial_success_is_logged_with_the_message_of_the_collector() {
    let (collector, backend) = (Collector::start(Behavior::Take), Backend::echo());
    collector.reject_once(1);
    let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    let program = Program::start("partial-success", traced(config, &collector, json!({})));
    let mut client = Client::connect(program.http);
    client.send(GET);
    client.answer();
    assert!(program.shown("records: too old").contains("it refused 1 of"));
}

#[test]
fn refused_spans_are_counted() {
    let collector = Collector::start(Behavior::Refuse);
    let (gateway, _backend) = echo(&collector, json!({}));
    gateway.ask(GET);
    until("two lost spans", || lost(&gateway) >= 2);
}
