//! The life of traces: failed acknowledgements, the stop of the operator, and the bound on spans.

use postern_controller_support::collector::{Collector, attribute, below, has_failed};
use serde_json::json;

use super::*;

/// Returns metrics and traces, and a route that may change.
fn route(collector: Uri) -> (Telemetry, AnyObject) {
    let telemetry = Telemetry::default();
    telemetry.leads.set(1);
    let service = ObjectKey::new("postern-system", "postern");
    telemetry.traces.start(collector, 100, service, &telemetry).expect("a thread");
    let route =
        json!({ "metadata": { "namespace": "shop", "name": "app", "resourceVersion": "7" }, "spec": {} });
    let route = AnyObject::parse("gateway.networking.k8s.io", "HTTPRoute", &route).expect("a kind of ours");
    (telemetry, route.expect("a route"))
}

#[tokio::test]
async fn data_plane_that_does_not_acknowledge_has_a_span_that_failed() {
    let (collector, url) = Collector::start().await;
    let (telemetry, route) = route(url);
    let (traces, gateway) = (&telemetry.traces, ObjectKey::new("shop", "web"));
    // While another replica leads, that one tells.
    telemetry.leads.set(0);
    traces.changed("HTTPRoute", &route, &ObjectSet::default(), 1);
    telemetry.leads.set(1);
    // Both are translated at once, and each has a trace.
    traces.changed("HTTPRoute", &route, &ObjectSet::default(), 1);
    traces.changed("HTTPRoute", &route, &ObjectSet::default(), 2);
    traces.translated(2, Instant::now());
    traces.publishing(2);
    traces.pushed(&gateway, &Version::new("a"), ["web-1", "web-2"].into_iter());
    traces.acknowledged(&gateway, |pod, _| pod == "web-1");
    // What is published later belongs to later changes.
    traces.publishing(3);
    traces.pushed(&gateway, &Version::new("b"), ["web-1"].into_iter());
    traces.send_finished(Instant::now() + Duration::from_secs(10));
    traces.send_finished(Instant::now() + Duration::from_secs(40));
    let spans = collector.await_spans(10).await;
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
    // Nobody takes them there, so that all are counted.
    let (telemetry, route) = route(Uri::from_static("http://127.0.0.1:1"));
    let traces = &telemetry.traces;
    traces.changed("HTTPRoute", &route, &ObjectSet::default(), 1);
    traces.translated(1, Instant::now());
    traces.publishing(1);
    traces.pushed(&ObjectKey::new("shop", "web"), &Version::new("a"), ["web-1"].into_iter());
    traces.changed("HTTPRoute", &route, &ObjectSet::default(), 2);
    traces.stop().await;
    assert_eq!(telemetry.spans_lost.get(), 5, "four of the first change, and the second one");
}

#[tokio::test]
async fn traces_under_way_are_bounded() {
    let (telemetry, route) = route(Uri::from_static("http://127.0.0.1:1"));
    for revision in 1..=1_500 {
        telemetry.traces.changed("HTTPRoute", &route, &ObjectSet::default(), revision);
    }
    assert_eq!(telemetry.spans_lost.get(), 500, "one for each change that has no room");
    telemetry.traces.ignored(1_500);
    telemetry.traces.changed("HTTPRoute", &route, &ObjectSet::default(), 1_501);
    assert_eq!(telemetry.spans_lost.get(), 500, "there is room again");
}
