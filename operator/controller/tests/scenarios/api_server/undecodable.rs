//! An object that cannot be decoded fails alone, in lists, watches, single reads and the responses to writes.

use std::convert::Infallible;
use std::io::Read;
use std::sync::Arc;

use bytes::Bytes;
use futures::{AsyncReadExt, StreamExt, TryStreamExt, stream};
use http::{Request, Response};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use kube::api::{Patch, WatchEvent};
use kube::client::Body;
use kube::{Api, Client};
use postern_config::RuleAction;
use postern_controller::decodable;
use postern_controller_support::Cluster;
use postern_controller_support::shop::route;
use postern_translate::snapshot::Hosts;
use serde_json::{Value, json};
use tracing_subscriber::util::SubscriberInitExt;

use super::access_policies::{POLICY, protection};
use super::pass;
use crate::{Running, SHOP, condition, gateway_is, parents, start_with};

/// The string that a test's client replaces by its poison, which a [`Value`] cannot always hold.
const POISON: &str = "(poison)";
/// Go writes the last two for times with an offset.
const TIMES: [&str; 3] = ["9999-12-31T23:59:59Z", "10000-01-01T10:00:00Z", "-0001-12-31T14:00:00Z"];

fn nested(levels: usize) -> String {
    format!("{}1{}", r#"{"a":"#.repeat(levels), "}".repeat(levels))
}

/// Returns JSON that Go accepts and serde_json refuses.
fn poisons() -> Vec<String> {
    let others = [
        "1e999",
        r#""\ud800""#,
        r#"{"\ud800":1}"#,
        r#"{"$serde_json::private::RawValue":1}"#,
        r#"{"\u0024serde_json::private::RawValue":1}"#,
    ];
    [nested(130), "[".repeat(9_000) + &"]".repeat(9_000)]
        .into_iter()
        .chain(others.map(String::from))
        .collect()
}

fn shop() -> Cluster {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    cluster.put(POLICY);
    cluster
}

async fn started(cluster: &Cluster, poison: &str) -> Running {
    let (server, poison) = (cluster.clone(), poison.to_owned());
    let service = tower::service_fn(move |request: Request<Body>| {
        let (response, poison) = (server.clone().answer(request), poison.clone());
        let replace = move |frame: Frame<Bytes>| {
            let placeholder = format!("{POISON:?}");
            frame.map_data(|data| Bytes::from(String::from_utf8_lossy(&data).replace(&placeholder, &poison)))
        };
        async move { response.await.map(|response| response.map(|body| body.map_frame(replace))) }
    });
    let running = start_with(cluster, Client::new(service, "default"), "postern:1", Hosts::default());
    pass(5).await;
    running
}

/// Makes an edit while an operator watches, and checks the result with that operator and with one that starts afterwards. Both have
/// to accept a new route.
async fn watched_and_listed(cluster: &Cluster, poison: &str, edit: impl FnOnce(), check: impl Fn(&Running)) {
    let mut edit = Some(edit);
    for number in 0..2 {
        let running = started(cluster, poison).await;
        if let Some(edit) = edit.take() {
            edit();
        }
        cluster.put(&route(number));
        pass(10).await;
        let status = &cluster.get("httproutes", "shop", &format!("r{number}"))["status"]["parents"][0];
        assert_eq!(condition(&status["conditions"], "Accepted"), "True/Accepted", "{poison:.40}");
        check(&running);
    }
}

#[tokio::test(start_paused = true)]
async fn undecodable_managed_fields_have_no_effect_in_any_kind() {
    let times = TIMES.map(|time| format!(r#"{{"time":"{time}"}}"#));
    for entry in poisons().iter().map(|poison| format!(r#"{{"fieldsV1":{poison}}}"#)).chain(times) {
        let cluster = shop();
        cluster.put("{apiVersion: v1, kind: Secret, metadata: {name: unused, namespace: other}}");
        let edit = || {
            for [plural, namespace, name] in cluster.objects().keys() {
                cluster
                    .change(plural, namespace, name, |it| it["metadata"]["managedFields"] = json!([POISON]));
            }
        };
        watched_and_listed(&cluster, &entry, edit, |it| assert_eq!(protection(it), "guarded")).await;
    }
}

#[tokio::test(start_paused = true)]
async fn guard_with_an_undecodable_spec_closes_its_target() {
    let fields = ["/spec/addresses", "/spec/targetRefs/0/name", "/spec"];
    for (poison, field) in poisons().into_iter().zip(fields.into_iter().cycle()) {
        let cluster = shop();
        let set = |policy: &mut Value| *policy.pointer_mut(field).expect("a field") = POISON.into();
        let edit = || cluster.change("accesspolicies", "shop", "office", set);
        let check = |it: &Running| assert_eq!(protection(it), "closed", "{field}: {poison:.40}");
        watched_and_listed(&cluster, &poison, edit, check).await;
    }
}

#[tokio::test(start_paused = true)]
async fn route_with_an_undecodable_spec_keeps_its_requests_and_refuses_them() {
    for poison in poisons() {
        let cluster = shop();
        let set = |route: &mut Value| route["spec"]["rules"][0]["timeouts"] = POISON.into();
        let check = |running: &Running| {
            let desired = running.desired.borrow().clone().expect("a state");
            let config = &desired.translation.plans.values().next().expect("the Gateway").config;
            let rule = &config.routes.values().next().expect("the route").rules[0];
            assert!(matches!(rule.action, RuleAction::Fail(_)), "{rule:?}");
            let status = parents(&cluster)[0].to_string();
            assert!(status.contains("cannot be decoded") || status.contains("timeouts"), "{status}");
        };
        watched_and_listed(&cluster, &poison, || cluster.change("httproutes", "shop", "app", set), check)
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn undecodable_parameters_invalidate_only_their_own_gateways() {
    for (namespace, accepted) in [("other", "True/Accepted"), ("shop", "False/InvalidParameters")] {
        let cluster = shop();
        let put = |namespace: &str, spec: Value| {
            cluster.put_object(json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters",
                "metadata": { "name": "own", "namespace": namespace }, "spec": spec }));
        };
        put("shop", json!({ "replicas": 3 }));
        cluster.change("gateways", "shop", "web", |gateway| {
            let reference = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "own" });
            gateway["spec"]["infrastructure"] = json!({ "parametersRef": reference });
        });
        put(namespace, json!({ "patches": { "service": POISON } }));
        let _running = started(&cluster, &nested(130)).await;
        let gateway = cluster.get("gateways", "shop", "web").to_string();
        assert!(gateway_is(&cluster, "Accepted", accepted), "{gateway}");
        assert_eq!(gateway.contains("cannot be decoded"), namespace == "shop", "{gateway}");
    }
}

/// Returns the API of a server that sends these parts as each response, a few bytes at a time.
fn responding<K: kube::Resource<DynamicType = ()>>(parts: &[&[u8]]) -> Api<K> {
    let body = parts.concat();
    let service = tower::service_fn(move |_: Request<Body>| {
        let frames =
            body.chunks(7).map(|chunk| Ok::<_, Infallible>(Frame::data(Bytes::copy_from_slice(chunk))));
        let body = StreamBody::new(stream::iter(Vec::from_iter(frames)));
        async { Ok::<_, Infallible>(Response::new(body)) }
    });
    Api::all(decodable(Client::new(service, "default")))
}

#[tokio::test]
async fn typed_objects_are_decoded_in_the_response_to_each_verb() -> kube::Result<()> {
    let near_limits = (90..130).map(nested);
    let all = poisons().into_iter().chain(near_limits).map(String::into_bytes).chain([b"\"\xff\"".to_vec()]);
    for (poison, time) in all.zip(TIMES.iter().cycle()) {
        let pod = json!({
            "metadata": { "name": "a", "creationTimestamp": time, "deletionTimestamp": time, "managedFields": [{ "fieldsV1": POISON }] },
            "status": { "startTime": time, "conditions": [{ "lastProbeTime": time }],
                "containerStatuses": [{ "state": { "running": { "startedAt": time } } }] },
        })
        .to_string();
        let (before, after) = pod.split_once(&format!("{POISON:?}")).expect("the placeholder");
        let pod = [before.as_bytes(), &poison, after.as_bytes()].concat();

        let single = responding::<Pod>(&[&pod]);
        let read = single.get("log").await?;
        assert!(read.metadata.deletion_timestamp.is_some());
        assert_eq!(single.patch_status("a", &Default::default(), &Patch::Merge(())).await?, read);
        assert_eq!(single.delete("a", &Default::default()).await?.left().as_ref(), Some(&read));

        let list = responding::<Pod>(&[br#"{"metadata":{"continue":"b"},"items":["#, &pod, b",{}]}"]);
        let page = list.list(&Default::default()).await?;
        assert_eq!(page.items, [read.clone(), Pod::default()]);
        assert_eq!(page.metadata.continue_.as_deref(), Some("b"));

        let event = [br#"{"type":"DELETED","object":"#, pod.as_slice(), b"}\n"].concat();
        for rest in [event.trim_ascii_end(), &[&event[..], &event[..40]].concat()] {
            let watch = responding::<Pod>(&[&event, rest]);
            let events: Vec<_> = watch.watch(&Default::default(), "0").await?.try_collect().await?;
            assert!(matches!(&events[..], [_, WatchEvent::Deleted(pod)] if *pod == read));
        }
    }
    Ok(())
}

#[tokio::test]
async fn log_names_the_object_whose_contents_stay_unchanged_and_secret() {
    let (mut reader, writer) = std::io::pipe().expect("a pipe");
    // With a single subscriber, tracing lets the thread of another test decide whether a message is enabled.
    let _second = tracing::Dispatch::new(tracing_subscriber::registry());
    let subscriber = tracing_subscriber::fmt().with_writer(Arc::new(writer)).finish().set_default();
    let data = json!({ "time": TIMES[0], "creationTimestamp": "hunter2" });
    let metadata = json!({ "name": "odd", "namespace": "other", "managedFields": [{ "time": TIMES[0] }] });
    let map = json!({ "metadata": metadata, "data": data }).to_string();
    let read = responding::<ConfigMap>(&[map.as_bytes()]).get("odd").await.expect("a ConfigMap");
    assert_eq!(json!(read.data), data);
    // The read below must not wait if nothing else was logged.
    tracing::warn!("done");
    drop(subscriber);
    let mut log = [0; 4096];
    let size = reader.read(&mut log).expect("the log");
    let log = String::from_utf8_lossy(&log[..size]);
    assert!(log.contains("configmaps") && log.contains("other/odd") && !log.contains("hunter2"), "{log}");
}

#[tokio::test(start_paused = true)]
async fn log_of_a_pod_is_still_streamed() {
    let service = tower::service_fn(|_: Request<Body>| async {
        let first = stream::iter([Ok::<_, Infallible>(Frame::data(Bytes::from("1e999")))]);
        Ok::<_, Infallible>(Response::new(StreamBody::new(first.chain(stream::pending()))))
    });
    let pods = Api::<Pod>::default_namespaced(decodable(Client::new(service, "default")));
    let (params, mut text) = (Default::default(), [0; 5]);
    tokio::select! {
        log = pods.log_stream("a", &params) => Box::pin(log.expect("a log")).read_exact(&mut text).await.expect("its start"),
        () = pass(5) => {}
    }
    assert_eq!(&text, b"1e999");
}
