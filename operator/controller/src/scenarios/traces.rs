//! Traces of changes, as a collector gets them.

use std::time::{Duration, Instant};

use http::Uri;
use opentelemetry_proto::tonic::trace::v1::Span;
use postern_config::wire::ClientState;
use postern_config::{ObjectKey, Version};
use postern_translate::kinds::{AnyObject, ObjectSet};
use serde_json::json;
use tokio::sync::watch;

use super::{Running, parents, shop};
use crate::channel::desired::publish;
use crate::channel::session_keys::SessionSecrets;
use crate::channel::tracker::Tracker;
use crate::telemetry::Telemetry;
use crate::translate::DesiredState;
use postern_controller_support::Cluster;
use postern_controller_support::collector::{Collector, attribute, has_failed};

/// Traces every change of an operator that leads.
fn trace(telemetry: &Telemetry, collector: Uri) {
    telemetry.leads.set(1);
    let service = ObjectKey::new("postern-system", "postern");
    telemetry.traces.start(collector, 100, service, telemetry).expect("a thread");
}

/// Runs data planes of `shop/web` in two pods. Returns once both have their first configuration.
async fn start_data_planes(running: &Running) {
    let gateway = ObjectKey::new("shop", "web");
    let (desired_to, mut desired) = watch::channel(None);
    let (_, sessions) = watch::channel(Some(SessionSecrets::new([])));
    let tracker = Tracker::new(running.acknowledged.clone(), running.telemetry.clone());
    let peers = ["web-1", "web-2"].map(|pod| tracker.join(&gateway, pod).expect("there is room"));
    tokio::spawn(publish(running.desired.clone(), sessions, desired_to, tracker));
    let key = gateway.clone();
    tokio::spawn(async move {
        let all = desired.wait_for(Option::is_some).await.expect("it is published").clone();
        let mut own = all.unwrap_or_default()[&key].subscribe();
        own.mark_changed();
        while own.changed().await.is_ok() {
            let version = Some(own.borrow_and_update().config.version.clone());
            for peer in &peers {
                peer.report(ClientState { version: version.clone(), ..ClientState::default() });
            }
        }
    });
    running.until("they serve", |_| running.acknowledged.borrow().contains_key(&gateway)).await;
}

/// Edits the route `shop/app`, and waits until its status is about that.
async fn edit(cluster: &Cluster, running: &Running) {
    cluster.change("httproutes", "shop", "app", |it| it["spec"]["hostnames"] = json!(["shop.test"]));
    let is_written = |it: &Cluster| parents(it)[0]["conditions"][0]["observedGeneration"] == 2;
    running.until("its status is written", is_written).await;
}

/// Returns the spans below another.
fn below<'a>(parent: &Span, spans: &'a [Span]) -> Vec<&'a Span> {
    spans.iter().filter(|span| span.parent_span_id == parent.span_id).collect()
}

#[tokio::test]
async fn edit_of_a_route_is_one_trace_from_its_event_to_its_status() {
    let (collector, url) = Collector::start().await;
    let (cluster, running) = shop().await;
    start_data_planes(&running).await;
    running.at_rest().await;
    trace(&running.telemetry, url);
    // Nobody needs this one.
    cluster.put("apiVersion: v1\nkind: Service\nmetadata: {name: other, namespace: other}\nspec: {ports: [{port: 80}]}");
    let other = ObjectKey::new("other", "other");
    let has_it = |it: &DesiredState| it.cluster.objects.services.contains_key(&other);
    running.until("it is seen", |_| running.desired.borrow().as_deref().is_some_and(has_it)).await;
    edit(&cluster, &running).await;

    let spans = collector.await_spans(6).await;
    assert!(spans.iter().all(|span| span.trace_id == spans[0].trace_id), "{spans:#?}");
    let root = spans.iter().find(|span| span.parent_span_id.is_empty()).expect("a first span");
    assert_eq!(root.name, "reconcile HTTPRoute");
    for (key, value) in
        [("k8s.object.kind", "HTTPRoute"), ("k8s.namespace.name", "shop"), ("k8s.object.name", "app")]
    {
        assert_eq!(attribute(root, key).as_deref(), Some(value), "{key}");
    }
    assert!(attribute(root, "k8s.object.resource_version").is_some());
    let stages = below(root, &spans);
    let mut names: Vec<_> = stages.iter().map(|span| &*span.name).collect();
    names.sort_unstable();
    assert_eq!(names, ["push", "translate", "write status"]);
    let push = stages.into_iter().find(|span| span.name == "push").expect("a push");
    assert_eq!(attribute(push, "postern.gateway").as_deref(), Some("shop/web"));
    let acknowledgements = below(push, &spans);
    let pods: Vec<_> = acknowledgements.iter().filter_map(|span| attribute(span, "k8s.pod.name")).collect();
    assert_eq!(pods, ["web-1", "web-2"]);
    assert!(!spans.iter().any(has_failed), "{spans:#?}");
    assert!(spans.iter().all(|span| span.end_time_unix_nano <= root.end_time_unix_nano), "{spans:#?}");
}

#[tokio::test]
async fn collector_that_is_gone_holds_up_no_change() {
    let (cluster, running) = shop().await;
    start_data_planes(&running).await;
    trace(&running.telemetry, Uri::from_static("http://127.0.0.1:1"));
    edit(&cluster, &running).await;
}

/// Returns metrics and traces, and a route that may change.
fn route(collector: Uri) -> (Telemetry, AnyObject) {
    let telemetry = Telemetry::default();
    trace(&telemetry, collector);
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
