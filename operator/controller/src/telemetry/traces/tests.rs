//! The life of traces: what the collector gets, and how spans that it does not get are counted.

use std::time::SystemTime;

use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use postern_config::wire::RELEASE;
use postern_dataplane_support::blocking::collector::{Collector, attribute, below, has_failed};
use serde_json::json;
use tokio::time::timeout;
use tonic::Code;
use tracing_subscriber::filter::LevelFilter;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use super::*;

/// Returns metrics and traces, and a route that may change.
fn route(collector: Uri) -> (Telemetry, AnyObject) {
    let telemetry = Telemetry::default();
    telemetry.leads.set(1);
    let service = ObjectKey::new("postern-system", "postern");
    telemetry.traces.start(collector, 100, &service, &telemetry);
    let route =
        json!({ "metadata": { "namespace": "shop", "name": "app", "resourceVersion": "7" }, "spec": {} });
    let route = AnyObject::parse(Kind::HttpRoute, &route);
    (telemetry, route.expect("a route"))
}

#[tokio::test]
async fn data_plane_that_does_not_acknowledge_has_a_span_that_failed() {
    let (collector, url) = Collector::spawn().await;
    let (telemetry, route) = route(url);
    let (traces, gateway) = (&telemetry.traces, ObjectKey::new("shop", "web"));
    // While another replica leads, this one traces nothing.
    telemetry.leads.set(0);
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 1);
    telemetry.leads.set(1);
    // Both changes are translated at once, and each has a trace.
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 1);
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 2);
    traces.translated(2, Instant::now());
    traces.publishing(2);
    traces.pushed(&gateway, &Version::new("a"), ["web-1", "web-2"].into_iter());
    traces.acknowledged(&gateway, |pod, _| pod == "web-1");
    // What is published later belongs to later changes.
    traces.publishing(3);
    traces.pushed(&gateway, &Version::new("b"), ["web-1"].into_iter());
    traces.send_finished(Instant::now() + Duration::from_secs(10));
    traces.send_finished(Instant::now() + Duration::from_secs(40));
    let spans = collector.arrived(10).await;
    let roots: Vec<_> = spans.iter().filter(|span| span.parent_span_id.is_empty()).collect();
    assert!(roots.len() == 2 && roots[0].trace_id != roots[1].trace_id, "{spans:#?}");
    for root in roots {
        let push = below(root, &spans).into_iter().find(|span| span.name == "push").expect("a push");
        let failed = below(push, &spans).into_iter().filter(|span| has_failed(span));
        let pods: Vec<_> = failed.filter_map(|span| attribute(span, "k8s.pod.name")).collect();
        assert!(has_failed(push) && pods == ["web-2"], "{spans:#?}");
    }
}

#[tokio::test]
async fn stop_of_the_operator_loses_no_span_uncounted() {
    // No collector listens at this address, so all spans are counted as lost.
    let (telemetry, route) = route(Uri::from_static("http://127.0.0.1:1"));
    let traces = &telemetry.traces;
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 1);
    traces.translated(1, Instant::now());
    traces.publishing(1);
    traces.pushed(&ObjectKey::new("shop", "web"), &Version::new("a"), ["web-1"].into_iter());
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 2);
    traces.stop().await;
    assert_eq!(telemetry.spans_lost.get(), 5, "four of the first change, and the second one");
}

#[tokio::test]
async fn traces_under_way_are_bounded() {
    let (telemetry, route) = route(Uri::from_static("http://127.0.0.1:1"));
    for revision in 1..=1_500 {
        telemetry.traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), revision);
    }
    assert_eq!(telemetry.spans_lost.get(), 500, "one for each change that has no room");
    telemetry.traces.ignored(1_500);
    telemetry.traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 1_501);
    assert_eq!(telemetry.spans_lost.get(), 500, "there is room again");
}

fn unix_nanos() -> u64 {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is after 1970");
    now.as_nanos().try_into().expect("it is before 2554")
}

#[tokio::test]
async fn spans_have_the_times_of_their_work_and_only_the_documented_attributes() {
    // The log filter of the process is off, which must not affect traces.
    let _log = tracing_subscriber::registry().with(LevelFilter::OFF).set_default();
    let (collector, url) = Collector::spawn().await;
    let (telemetry, route) = route(url);
    let (traces, gateway) = (&telemetry.traces, ObjectKey::new("shop", "web"));
    let pause = async || {
        sleep(Duration::from_millis(20)).await;
        let now = unix_nanos();
        sleep(Duration::from_millis(20)).await;
        now
    };
    let mut marks = vec![pause().await];
    traces.changed(Kind::HttpRoute, &route, &ObjectSet::default(), 1);
    marks.push(pause().await);
    let began = Instant::now();
    marks.push(pause().await);
    traces.translated(1, began);
    traces.publishing(1);
    traces.pushed(&gateway, &Version::new("a"), ["web-1"].into_iter());
    marks.push(pause().await);
    let began = Instant::now();
    traces.acknowledged(&gateway, |_, _| true);
    marks.push(pause().await);
    traces.wrote_status(&(Kind::HttpRoute, route.key()), "conflict", began);
    marks.push(pause().await);
    traces.stop().await;

    // Express each time as the number of timestamps in `marks` before it.
    let phase = |time: u64| marks.iter().filter(|mark| **mark < time).count();
    let spans = collector.arrived(5).await;
    let described = spans.iter().map(|span| {
        assert_eq!((span.kind(), span.flags), (SpanKind::Internal, 0x101), "sampled, with a local parent");
        let keys = Vec::from_iter(span.attributes.iter().map(|it| it.key.as_str())).join(" ");
        let (start, end) = (phase(span.start_time_unix_nano), phase(span.end_time_unix_nano));
        format!("{} {start}-{end}{}: {keys}", span.name, if has_failed(span) { " failed" } else { "" })
    });
    let mut described = Vec::from_iter(described);
    described.sort();
    let expected = [
        "acknowledge 3-4: k8s.pod.name",
        "push 3-4: postern.gateway",
        "reconcile HTTPRoute 1-5: k8s.object.kind k8s.namespace.name k8s.object.name k8s.object.resource_version",
        "translate 2-3: ",
        "write status 4-5 failed: error.type",
    ];
    assert_eq!(described, expected);

    let received = collector.received().remove(0);
    let scope = received.scope_spans[0].scope.clone().expect("a scope");
    assert_eq!((&*scope.name, &*scope.version), ("postern", RELEASE));
    assert_eq!(
        [&received.schema_url, &received.scope_spans[0].schema_url],
        ["https://opentelemetry.io/schemas/1.42.0"; 2]
    );
    let mut resource = received.resource.expect("a resource").attributes;
    resource.retain(|it| it.key != "service.instance.id");
    resource.sort_by(|a, b| a.key.cmp(&b.key));
    let resource = resource.into_iter().map(|it| (it.key, it.value.and_then(|value| value.value)));
    let expected =
        [("service.name", "postern"), ("service.namespace", "postern-system"), ("service.version", RELEASE)];
    let expected = expected.map(|(key, value)| (key.to_owned(), Some(Value::StringValue(value.into()))));
    assert_eq!(Vec::from_iter(resource), expected);
}

/// Ends `count` traces of two spans each.
fn end_traces(telemetry: &Telemetry, route: &AnyObject, count: usize) {
    (0..count).for_each(|_| telemetry.traces.changed(Kind::HttpRoute, route, &ObjectSet::default(), 1));
    telemetry.traces.translated(1, Instant::now());
    telemetry.traces.send_finished(Instant::now() + Duration::from_secs(10));
}

#[tokio::test]
async fn spans_are_retried_after_overload_and_counted_when_they_are_refused() {
    let (collector, url) = Collector::spawn().await;
    let (telemetry, route) = route(url);
    let has_lost = async |count: u64| {
        let wait = async {
            while telemetry.spans_lost.get() < count {
                sleep(Duration::from_millis(10)).await;
            }
        };
        timeout(Duration::from_secs(10), wait).await.expect("they are counted");
    };
    collector.fail_once(Code::InvalidArgument);
    end_traces(&telemetry, &route, 1);
    has_lost(2).await;
    collector.reject_once(1);
    end_traces(&telemetry, &route, 1);
    has_lost(3).await;
    collector.fail_once(Code::Unavailable);
    end_traces(&telemetry, &route, 1);
    collector.arrived(2).await;
    collector.fail_once(Code::ResourceExhausted);
    end_traces(&telemetry, &route, 1);
    collector.arrived(4).await;
    assert_eq!(telemetry.spans_lost.get(), 3);
}

#[tokio::test]
async fn spans_that_wait_for_the_collector_are_bounded() {
    let (collector, url) = Collector::spawn().await;
    let (telemetry, route) = route(url);
    // The exporter cannot run in between, since the test has the only thread.
    (0..2).for_each(|_| end_traces(&telemetry, &route, 1_000));
    assert_eq!(telemetry.spans_lost.get(), 4_000 - 2_048);
    collector.arrived(2_048).await;
}
