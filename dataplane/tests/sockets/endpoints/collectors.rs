//! Export to collectors that are distant or busy, and the flags of traces.

use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex, RwLock};
use std::time::{Duration, Instant};

use postern_dataplane_support::blocking::collector::{Behavior, Collector};
use postern_dataplane_support::blocking::traces::echo;
use postern_dataplane_support::blocking::{Backend, Gateway, config};
use serde_json::json;

use super::until;

/// No rule takes it, so it has one span.
const COUNTED: &str = "GET /counted HTTP/1.1\r\nHost: a\r\n\r\n";
const OK: &str = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

/// Starts a gateway without rules that exports its spans over HTTP.
fn gateway(collector: &Backend) -> Gateway {
    let mut config = config(&[], &[("telemetry/collector:4318", collector.address())]);
    config["tracing"] = json!({ "requests": {
        "gateway": "shop/web", "collector": "telemetry/collector:4318", "otlp": { "isHttp": true },
        "numerator": 1, "denominator": 1, "propagation": ["w3c"],
    } });
    Gateway::with(|_| (), config)
}

/// Returns the number of spans in each export that a collector has got.
fn exports(collector: &Backend) -> Vec<usize> {
    let spans = |body: &[u8]| body.windows(8).filter(|it| it == b"/counted").count();
    collector.received().iter().map(|request| spans(&request.body)).collect()
}

#[test]
fn several_exports_are_under_way_and_the_next_one_takes_the_whole_queue() {
    let (gate, waiting) = (Arc::new(RwLock::new(())), Arc::new(AtomicUsize::new(0)));
    let closed = gate.write().expect("no panic");
    let (passing, count) = (Arc::clone(&gate), Arc::clone(&waiting));
    let collector = Backend::start(move |mut peer| {
        while peer.request().is_some() {
            count.fetch_add(1, SeqCst);
            drop(passing.read());
            peer.send(OK);
        }
    });
    let gateway = gateway(&collector);
    let mut client = gateway.client();
    let mut send = |count: usize| {
        client.send(COUNTED.repeat(count));
        (0..count).for_each(|_| assert_eq!(client.answer().status, 404));
    };
    for exports in 1..=4 {
        send(1);
        until("another export", || waiting.load(SeqCst) >= exports);
    }
    (0..15).for_each(|_| send(100));
    drop(closed);
    until("all spans", || exports(&collector).iter().sum::<usize>() >= 1504);
    assert!(exports(&collector).iter().any(|spans| *spans > 1000), "{:?}", exports(&collector));
    assert_eq!(gateway.counter("postern_spans_lost_total"), 0);
}

#[test]
fn retry_after_pauses_all_exports() {
    let times = Arc::new(Mutex::new(Vec::new()));
    let recorded = Arc::clone(&times);
    let collector = Backend::start(move |mut peer| {
        while peer.request().is_some() {
            recorded.lock().expect("no panic").push(Instant::now());
            peer.send(if peer.number == 1 {
                "HTTP/1.1 429 \r\nRetry-After: 2\r\nContent-Length: 0\r\n\r\n"
            } else {
                OK
            });
        }
    });
    let gateway = gateway(&collector);
    gateway.ask(COUNTED);
    until("an export", || !exports(&collector).is_empty());
    gateway.ask(COUNTED);
    until("both spans", || times.lock().expect("no panic").len() == 3);
    let times = times.lock().expect("no panic");
    assert!(times[1] - times[0] >= Duration::from_secs(2), "{times:?}");
    assert_eq!(gateway.counter("postern_spans_lost_total"), 0);
}

#[test]
fn random_flag_of_a_trace_is_passed_on() {
    let collector = Collector::start(Behavior::Take);
    let (gateway, backend) = echo(&collector, json!({ "propagation": ["w3c", "b3"] }));
    for (sent, passed, b3) in [("02", "-02", "-0"), ("ff", "-03", "-1")] {
        let parent = format!("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-{sent}");
        gateway.ask(&format!("GET / HTTP/1.1\r\nHost: a\r\ntraceparent: {parent}\r\n\r\n"));
        let received = backend.received().pop().expect("a request");
        assert!(received.header("traceparent")[0].ends_with(passed), "{}", received.head);
        assert!(received.header("b3")[0].ends_with(b3), "{}", received.head);
    }
    assert!(collector.await_spans(2).iter().all(|span| span.flags & 0xff == 3));
}
