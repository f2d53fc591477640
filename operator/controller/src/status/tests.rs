//! Tests of the Events and conditions about changes that are held back because a kind cannot be read.

use std::sync::Arc;

use postern_config::ObjectKey;
use postern_controller_support::Cluster;
use postern_controller_support::shop::{CONTROLLER, SHOP, condition, gateway_is, parents, route};
use postern_translate::kinds::{AnyObject, Kind};
use postern_translate::snapshot::{Annotations, Settings};
use serde_json::json;
use tokio::sync::watch;

use super::conditions::WAITING;
use super::{Events, StatusWriter, waiting};
use crate::telemetry::Telemetry;
use crate::translate::cpu_share::CpuShare;
use crate::translate::{self, Inputs};
use crate::watch::ClusterState;

/// A leader that has read the test's objects once, and whose view of the cluster only the test changes.
struct Leader {
    cluster: Cluster,
    served: watch::Sender<Option<Arc<ClusterState>>>,
}

fn constant<T: Send + Sync + 'static>(value: T) -> watch::Receiver<T> {
    let (sender, receiver) = watch::channel(value);
    tokio::spawn(async move { sender.closed().await });
    receiver
}

impl Leader {
    async fn start() -> Self {
        let (cluster, telemetry) = (Cluster::default(), Telemetry::default());
        cluster.put(SHOP);
        cluster.put(&route(0));
        let (state_to, mut state) = watch::channel(None);
        tokio::spawn(crate::watch::run(cluster.client(), Default::default(), state_to, telemetry.clone()));
        let (served, (desired_to, desired)) = (watch::Sender::new(None), watch::channel(None));
        let inputs = Inputs {
            settings: Settings::default(),
            cluster: served.subscribe(),
            acknowledged: constant(Default::default()),
            workload_errors: constant(Default::default()),
        };
        tokio::spawn(translate::run(inputs, desired_to, CpuShare::default(), telemetry.clone()));
        let events = Events::new(cluster.client(), CONTROLLER, "test");
        let writer = StatusWriter::new(cluster.client(), CONTROLLER, events.clone(), telemetry);
        tokio::spawn(writer.run(desired.clone(), constant(true), constant(None)));
        tokio::spawn(waiting::run(desired, constant(true), events, Annotations::default()));
        served.send_replace(state.wait_for(Option::is_some).await.expect("it is listed").clone());
        cluster.at_rest().await;
        Self { cluster, served }
    }

    /// Changes the leader's view of the cluster; returns the writes that follow.
    async fn serve(&self, change: impl FnOnce(&mut ClusterState)) -> Vec<String> {
        self.served.send_modify(|state| change(Arc::make_mut(state.as_mut().expect("it is listed"))));
        self.cluster.at_rest().await
    }

    fn names_with_event(&self) -> Vec<String> {
        let mut events = self.cluster.all("events");
        events.retain(|event| event["reason"] == waiting::REASON);
        events.iter().filter_map(|event| event["regarding"]["name"].as_str().map(Into::into)).collect()
    }
}

fn wait_for(state: &mut ClusterState, kind: Kind, affected: &[(Kind, &str)]) {
    let waiting = Arc::get_mut(state.waiting.insert(Arc::default())).expect("it is new");
    waiting.kinds.insert(kind);
    waiting.affected.extend(affected.iter().map(|(kind, name)| (*kind, ObjectKey::new("shop", *name))));
}

#[tokio::test(start_paused = true)]
async fn affected_objects_name_the_kind_although_the_cluster_has_a_newer_generation() {
    let leader = Leader::start().await;
    let cluster = &leader.cluster;
    cluster.change("httproutes", "shop", "app", |route| route["spec"]["hostnames"] = json!(["new.test"]));
    assert_eq!(cluster.get("httproutes", "shop", "app")["metadata"]["generation"], 2);
    for kind in [Kind::AccessPolicy, Kind::UdpRoute] {
        let affected = [(Kind::HttpRoute, "app"), (Kind::Gateway, "web"), (Kind::Service, "app")];
        leader.serve(|state| wait_for(state, kind, &affected)).await;
        let conditions = &parents(cluster)[0]["conditions"];
        assert_eq!(condition(conditions, WAITING), "True/WaitingForPolicies");
        assert!(conditions.to_string().contains(&format!("watch of {kind} has")), "{conditions}");
        assert_eq!(conditions[0]["observedGeneration"], 1);
        assert!(gateway_is(cluster, WAITING, "True/WaitingForPolicies"));
        assert!(!cluster.get("httproutes", "shop", "r0").to_string().contains(WAITING));
        assert_eq!(leader.names_with_event(), ["app", "web"]);
    }

    cluster.change("httproutes", "shop", "app", |route| route["spec"]["hostnames"] = json!(["newer.test"]));
    leader.serve(|state| state.waiting = None).await;
    assert_eq!(condition(&parents(cluster)[0]["conditions"], WAITING), "");
    assert!(gateway_is(cluster, WAITING, ""));
}

#[tokio::test(start_paused = true)]
async fn policy_that_the_cluster_lacks_gets_no_status_and_no_event() {
    let leader = Leader::start().await;
    let policy = json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": "AccessPolicy",
        "metadata": { "name": "copy", "namespace": "shop" },
        "spec": { "targetRefs": [{ "group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": "app" }] },
    });
    // A write would go to this cluster object of the same name.
    leader.cluster.put_object(policy.clone());
    let policy = AnyObject::parse(Kind::AccessPolicy, &policy).expect("it is valid");
    let add = |state: &mut ClusterState| {
        state.objects.insert(policy);
        state.revision += 1;
        wait_for(state, Kind::UdpRoute, &[(Kind::AccessPolicy, "copy")]);
    };
    let written = leader.serve(add).await;
    assert!(!written.iter().any(|write| write.contains("accesspolicies")), "{written:?}");
    assert!(leader.cluster.all("events").iter().all(|event| event["regarding"]["name"] != "copy"));
}
