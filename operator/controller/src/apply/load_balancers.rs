//! Staggers changes to LoadBalancer Services that many Gateways get at once, from their class or a new release.
//!
//! A load balancer may drop traffic for minutes after a change, and does not report when it has recovered. Services therefore
//! take turns to change. A turn lasts for a fixed time, which no tenant can extend. A Service that waits is not written at all.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::Service;
use postern_config::{ObjectKey, Port};
use postern_translate::Plan;
use postern_translate::api::Gateway;
use postern_translate::kinds::key;
use postern_translate::workload::{REVISION_ANNOTATION, Workload, is_of};
use serde_json::json;
use tokio::time::Instant;

use super::object::desired_object;
use super::rollout::{Queue, Turn};
use crate::object::annotation;
use crate::translate::DesiredState;
use crate::watch::ClusterState;

/// How long a changed LoadBalancer Service counts against the limit on concurrent changes of load balancers.
const TURN: Duration = Duration::from_secs(2 * 60);

/// The leader's record of which LoadBalancer Services are changing or waiting, by Gateway. A new leader begins with none.
#[derive(Default)]
pub struct LoadBalancers {
    known: BTreeMap<ObjectKey, Known>,
    /// For each Gateway whose Service has just changed, the time until which it counts against the limit on concurrent changes.
    turns: BTreeMap<ObjectKey, Instant>,
}

struct Known {
    own: OwnInputs,
    /// The workload whose Service may be written.
    permitted: Option<Arc<Workload>>,
    /// Whether the pending change of the Service comes from an edit of the Gateway itself, and so need not wait for other
    /// Gateways.
    has_own_edit: bool,
    waiting_since: Option<Instant>,
}

/// The inputs of a Service that belong to its Gateway alone.
#[derive(PartialEq)]
struct OwnInputs {
    generation: Option<i64>,
    parameters_uid: Option<String>,
    parameters_generation: Option<i64>,
    /// The ports of the Service, including those of ListenerSets.
    ports: BTreeSet<Port>,
}

/// A LoadBalancer Service whose change counts against the limit on concurrent changes, and may have to wait.
struct Due<'a> {
    gateway: &'a ObjectKey,
    service: ObjectKey,
    workload: &'a Arc<Workload>,
    since: Instant,
    /// Whether the pods get their new revision now. The Service cannot wait then: pods may need it, as for the PROXY protocol.
    goes_with_pods: bool,
    /// Whether the Gateway's Deployment still waits for its turn to roll out. The Service then has to wait too, since its change
    /// may need the new pods.
    waits_for_pods: bool,
}

impl LoadBalancers {
    /// Lets up to `limit` LoadBalancer Services change at a time, and returns those that have to wait. The namespace with the
    /// fewest changing Services is next, and then the Service that has waited longest.
    pub fn follow(&mut self, desired: &DesiredState, rollouts: &Queue, limit: usize) -> BTreeSet<ObjectKey> {
        let (now, plans) = (Instant::now(), &desired.translation.plans);
        self.known.retain(|gateway, _| plans.contains_key(gateway));
        self.turns.retain(|gateway, end| *end > now && plans.contains_key(gateway));
        let mut due = Vec::new();
        for (gateway, plan) in plans {
            due.extend(self.due(&desired.cluster, gateway, plan, rollouts, now));
        }
        while self.turns.len() < limit {
            let turns =
                |of: &ObjectKey| self.turns.keys().filter(|holder| holder.namespace == of.namespace).count();
            let next = due
                .iter()
                .enumerate()
                .filter(|(_, it)| !it.waits_for_pods)
                .min_by_key(|(_, it)| (turns(it.gateway), it.since, !it.goes_with_pods));
            let Some((index, _)) = next else { break };
            let next = due.remove(index);
            self.turns.insert(next.gateway.clone(), now + TURN);
            self.permit(next.gateway, next.workload);
        }
        for passing in due.extract_if(.., |it| it.goes_with_pods) {
            self.permit(passing.gateway, passing.workload);
        }
        due.into_iter().map(|it| it.service).collect()
    }

    /// Returns when the next changed Service stops counting against the limit, so that a waiting one may change.
    pub fn next_turn(&self) -> Option<Instant> {
        self.turns.values().copied().min()
    }

    /// Returns a Gateway's Service if its change has to queue behind the changes of other Gateways' Services. Otherwise records
    /// that the Service may be written, and returns `None`.
    fn due<'a>(
        &mut self,
        cluster: &ClusterState,
        name: &'a ObjectKey,
        plan: &'a Plan,
        rollouts: &Queue,
        now: Instant,
    ) -> Option<Due<'a>> {
        let (gateway, workload) = (cluster.objects.gateways.get(name)?, plan.workload.as_ref()?);
        let own = OwnInputs::of(cluster, name, gateway, plan);
        let (is_own_edit, known) = match self.known.remove(name) {
            Some(known) => (known.own != own, Known { own, ..known }),
            None => (
                has_unreported_edit(gateway),
                Known { own, permitted: None, has_own_edit: false, waiting_since: None },
            ),
        };
        let known = self.known.entry(name.clone()).or_insert(known);
        let service = workload.service.as_ref()?;
        let is_permitted = known
            .permitted
            .as_ref()
            .is_some_and(|it| Arc::ptr_eq(it, workload) || it.service == workload.service);
        let waits_for_pods = rollouts.turn(&key(workload.pods().1)) != Turn::Now;
        // A Service that was allowed to change loses that permission if its Deployment has to queue for the rollout again: the
        // Service must not change before its pods.
        let has_turn = (is_permitted || self.turns.contains_key(name)) && !waits_for_pods;
        known.has_own_edit = is_own_edit || known.has_own_edit && is_permitted;
        if known.has_own_edit || has_turn || !needs_turn(cluster, gateway, service) {
            self.permit(name, workload);
            return None;
        }
        Some(Due {
            gateway: name,
            service: key(&service.metadata),
            workload,
            since: *known.waiting_since.get_or_insert(now),
            goes_with_pods: !waits_for_pods && lacks_revision(cluster, workload),
            waits_for_pods,
        })
    }

    fn permit(&mut self, gateway: &ObjectKey, workload: &Arc<Workload>) {
        if let Some(known) = self.known.get_mut(gateway) {
            (known.permitted, known.waiting_since) = (Some(Arc::clone(workload)), None);
        }
    }
}

impl OwnInputs {
    fn of(cluster: &ClusterState, name: &ObjectKey, gateway: &Gateway, plan: &Plan) -> Self {
        let reference = gateway.spec.parameters_ref().map(|it| ObjectKey::new(&name.namespace, &it.name));
        let parameters = reference.and_then(|reference| cluster.objects.parameters.get(&reference));
        Self {
            generation: gateway.metadata.generation,
            parameters_uid: parameters.and_then(|it| it.metadata.uid.clone()),
            parameters_generation: parameters.and_then(|it| it.metadata.generation),
            ports: plan.config.listeners.values().map(|listener| listener.port).collect(),
        }
    }
}

/// Returns whether a Gateway was edited after the previous leader wrote its status.
fn has_unreported_edit(gateway: &Gateway) -> bool {
    let mut conditions = gateway.status.iter().flat_map(|status| &status.conditions);
    conditions.any(|it| it.kind == "Accepted" && it.observed_generation < gateway.metadata.generation)
}

/// Returns whether an apply would change an existing load balancer. Changes of source ranges control access, and never wait.
fn needs_turn(cluster: &ClusterState, gateway: &Gateway, service: &Service) -> bool {
    const RANGES: [&str; 2] = [
        "/spec/loadBalancerSourceRanges",
        "/metadata/annotations/service.beta.kubernetes.io~1load-balancer-source-ranges",
    ];
    let Some(present) = cluster.managed.get(&("Service", key(&service.metadata))) else { return false };
    if present.data["spec"]["type"] != "LoadBalancer" || !is_of(&present.metadata, gateway) {
        return false;
    }
    let (before, wanted) = (present.to_json(), json!(service));
    let restricts = |field: &&str| {
        wanted
            .pointer(field)
            .is_some_and(|ranges| *ranges != json!([]) && before.pointer(field) != Some(ranges))
    };
    !RANGES.iter().any(restricts)
        && !desired_object("Service", "v1", wanted).was_applied_to(&present.metadata)
}

/// Returns whether the pods of a workload are missing, or have another revision.
fn lacks_revision(cluster: &ClusterState, workload: &Workload) -> bool {
    let (kind, wanted) = workload.pods();
    let present = cluster.managed.get(&(kind, key(wanted)));
    present.and_then(|present| annotation(&present.metadata, REVISION_ANNOTATION))
        != annotation(wanted, REVISION_ANNOTATION)
}
