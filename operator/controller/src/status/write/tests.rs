//! Tests of the state that the status writer keeps between two comparisons.

use std::sync::Arc;
use std::time::Duration;

use kube::core::discovery::ApiResource;
use postern_config::ObjectKey;
use postern_controller_support::Cluster;
use postern_translate::api::{GROUP, GatewayStatus};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::{Outcome, StatusWriter, Written};
use crate::status::events::Events;
use crate::telemetry::Telemetry;
use crate::translate::DesiredState;
use crate::watch::ClusterState;

fn writer() -> StatusWriter {
    let client = Cluster::default().client();
    let events = Events::new(client.clone(), "example.com/postern", "test");
    StatusWriter::new(client, "example.com/postern", events, Telemetry::default())
}

fn gateway() -> ObjectRef {
    (Kind::Gateway, ObjectKey::new("shop", "web"))
}

/// Returns a state with a Gateway whose status is to be written, and the given number of routes.
fn desired(routes: usize) -> Arc<DesiredState> {
    let mut cluster = ClusterState::default();
    let mut insert = |kind: Kind, name: &str, spec: Value| {
        let object = json!({ "metadata": { "name": name, "namespace": "shop" }, "spec": spec });
        let object = AnyObject::parse(kind, &object).expect("a valid object");
        cluster.objects.insert(object);
    };
    insert(Kind::Gateway, "web", json!({ "gatewayClassName": "postern", "listeners": [] }));
    (0..routes).for_each(|number| insert(Kind::HttpRoute, &format!("r{number}"), json!({ "rules": [] })));
    let resource = ApiResource {
        group: GROUP.into(),
        version: "v1".into(),
        api_version: format!("{GROUP}/v1"),
        kind: "Gateway".into(),
        plural: "gateways".into(),
    };
    cluster.resources.insert("Gateway", resource);
    let mut desired = DesiredState { cluster: Arc::new(cluster), ..DesiredState::default() };
    let statuses = &mut Arc::make_mut(&mut desired.translation).statuses;
    let status = GatewayStatus { attached_listener_sets: Some(1), ..GatewayStatus::default() };
    statuses.gateways.insert(gateway().1, Arc::new(status));
    Arc::new(desired)
}

#[tokio::test]
async fn status_that_is_due_while_others_are_compared_is_written() {
    let (mut writer, desired) = (writer(), desired(10_000));
    writer.queue_changed(desired.clone());
    writer.queue.clear();
    // Queueing the routes takes longer than these 3 ms.
    let due = Instant::now() + Duration::from_millis(3);
    writer.again.insert(gateway(), due);
    writer.queue_changed(desired);
    assert!(writer.again.contains_key(&gateway()) || writer.queue.contains(&gateway()));
}

#[tokio::test]
async fn write_to_an_object_that_was_deleted_is_forgotten() {
    let mut writer = writer();
    for name in [gateway(), (Kind::HttpRoute, ObjectKey::new("shop", "gone"))] {
        let written = Written { superseded: vec![None], version: Some("2".into()), status: Value::Null };
        writer.finish(name, 0, Outcome::Written(written), None);
    }
    writer.queue_changed(desired(0));
    assert_eq!(writer.in_flight.keys().collect::<Vec<_>>(), [&gateway()]);
}

#[tokio::test]
async fn write_that_the_watch_returned_before_its_response_is_forgotten() {
    let (mut writer, desired) = (writer(), desired(0));
    writer.queue_changed(desired.clone());
    let written = Written { superseded: vec![Some("older".into())], version: None, status: Value::Null };
    writer.finish(gateway(), 0, Outcome::Written(written), None);
    writer.queue_changed(desired);
    assert!(writer.in_flight.is_empty());
}

#[tokio::test]
async fn status_that_changes_while_it_waits_keeps_its_turn() {
    let mut writer = writer();
    for count in 1..3 {
        let mut desired = DesiredState::clone(&desired(0));
        let gateways = &mut Arc::make_mut(&mut desired.cluster).objects.gateways;
        let statuses = &mut Arc::make_mut(&mut desired.translation).statuses.gateways;
        // A newer Gateway is sorted before the first one.
        let (newer, object) = (ObjectKey::new("shop", "a"), gateways[&gateway().1].clone());
        gateways.set(&newer, (count > 1).then_some(object));
        let status = GatewayStatus { attached_listener_sets: Some(count), ..GatewayStatus::default() };
        statuses.extend([(newer, status.clone().into()), (gateway().1, status.into())]);
        writer.counted_at.clear();
        writer.queue_changed(Arc::new(desired));
    }
    let (name, update) = writer.next_write().expect("a write");
    assert_eq!((name, &update.change.patch["attachedListenerSets"]), (gateway(), &json!(2)));
}

#[tokio::test]
async fn object_that_is_deleted_while_it_waits_is_forgotten() {
    let mut writer = writer();
    writer.queue_changed(desired(0));
    writer.failures.insert(gateway(), 3);
    writer.premature_since.insert(gateway(), Instant::now());
    writer.queue_changed(Arc::default());
    assert!(writer.next_write().is_none());
    assert!(
        !writer.queue.contains(&gateway()) && writer.failures.is_empty() && writer.premature_since.is_empty()
    );
}

#[tokio::test]
async fn status_that_changes_during_a_write_is_based_on_that_write() {
    let (mut writer, first) = (writer(), desired(0));
    writer.queue_changed(first.clone());
    let (name, _) = writer.next_write().expect("a write");
    let mut second = DesiredState::clone(&first);
    let status = GatewayStatus { attached_listener_sets: Some(2), ..GatewayStatus::default() };
    Arc::make_mut(&mut second.translation).statuses.gateways.insert(gateway().1, status.into());
    writer.queue_changed(Arc::new(second));
    assert!(writer.next_write().is_none());
    let status = json!({ "attachedListenerSets": 1 });
    writer.finish(
        name,
        0,
        Outcome::Written(Written { superseded: vec![None], version: Some("2".into()), status }),
        None,
    );
    writer.counted_at.clear();
    assert_eq!(writer.next_write().expect("a write").1.base_version.as_deref(), Some("2"));
}
