//! The watched objects at one instant, and when they arrived.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use kube::core::discovery::ApiResource;
use postern_config::{ObjectKey, SharedMap};
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::snapshot::{Absence, Channel};
use tokio::time::Instant;

use super::ManagedObject;
use super::order::Overdue;
use super::recent::RecentChanges;
use crate::object::ManagedRef;

/// All watched objects at one instant.
#[derive(Clone, Debug, Default)]
pub struct ClusterState {
    /// Grows with every change of `objects` that is more than a status.
    pub revision: u64,
    /// Counts the updates of `objects` that do not raise `revision`, such as those that change only a status.
    pub unchanged_versions: u64,
    /// When the latest revisions of `objects` arrived, the newest last. A reader may have skipped earlier states.
    pub arrivals: VecDeque<(u64, Instant)>,
    /// The namespaces that have changed lately.
    pub recent: RecentChanges,
    /// The objects that translation reads.
    pub objects: ObjectSet,
    /// The changes that are missing from `objects` because they wait for a kind that cannot be read; `None` if there are none.
    pub waiting: Option<Arc<Overdue>>,
    /// The arrival time of each namespace's oldest change that is not in `objects` yet.
    pub waiting_since: BTreeMap<String, Instant>,
    /// The objects that we manage: workloads of Gateways, and Services of backends.
    pub managed: SharedMap<ManagedRef, Arc<ManagedObject>>,
    /// The API resource of each kind that the cluster serves.
    pub resources: SharedMap<&'static str, ApiResource>,
    /// The kinds whose objects are left out of this state, since we may not read them.
    pub forbidden_kinds: BTreeSet<&'static str>,
    /// The kinds whose objects are left out of this state, since the API server fails to list them.
    pub failing_kinds: BTreeSet<&'static str>,
    /// The channel of the Gateway API's CRDs.
    pub channel: Channel,
    /// The Gateway API release of each kind's CRD.
    pub crds: BTreeMap<Kind, String>,
}

/// Maximum number of entries in `arrivals`. At most one is added every few milliseconds, so they cover several seconds, which is
/// longer than a reader lags behind.
const MAX_ARRIVALS: usize = 1_000;

impl ClusterState {
    /// Returns the managed objects of a kind, in one namespace or in all.
    pub(crate) fn managed_of<'s>(
        &'s self,
        kind: &'static str,
        namespace: Option<&str>,
    ) -> impl Iterator<Item = (&'s ObjectKey, &'s Arc<ManagedObject>)> {
        let from_first = self.managed.range((kind, ObjectKey::new(namespace.unwrap_or_default(), ""))..);
        from_first
            .take_while(move |((of, key), _)| {
                *of == kind && namespace.is_none_or(|namespace| key.namespace == namespace)
            })
            .map(|((_, key), object)| (key, object))
    }

    /// Returns when the first change after a revision arrived.
    pub fn changed_after(&self, revision: u64) -> Option<Instant> {
        self.arrivals.iter().find(|(with_change, _)| *with_change > revision).map(|(_, arrived)| *arrived)
    }

    /// Records when the first change of the current `revision` arrived. Does nothing if `revision` has not grown since the last
    /// entry.
    pub(super) fn add_arrival(&mut self, arrived: Option<Instant>) {
        let is_new = self.arrivals.back().is_none_or(|(latest, _)| *latest < self.revision);
        let Some(arrived) = arrived.filter(|_| is_new) else { return };
        if self.arrivals.len() == MAX_ARRIVALS {
            self.arrivals.pop_front();
        }
        self.arrivals.push_back((self.revision, arrived));
    }

    /// Returns the kinds whose objects the operator cannot see, each with the reason: lists fail, are forbidden, or the CRD is
    /// missing.
    pub fn absent_kinds(&self) -> BTreeMap<Kind, Absence> {
        let absence = |name: &str| {
            if self.failing_kinds.contains(name) {
                Some(Absence::Failing)
            } else if self.forbidden_kinds.contains(name) {
                Some(Absence::Forbidden)
            } else {
                (!self.resources.contains_key(name)).then_some(Absence::NotInstalled)
            }
        };
        Kind::all().filter_map(|kind| Some((kind, absence(kind.as_str())?))).collect()
    }
}
