//! Decides when the objects of kinds are published, so that no state has routes without the policies that belong to them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use postern_translate::kinds::Kind;
use postern_translate::snapshot::Absence;
use postern_translate::{ACCESS_AFFECTED, AFFECTED, BACKENDS_AFFECTED, LIMITS_AFFECTED};
use tokio::time::Instant;

use super::confirm::MissingKind;
use super::guarded::{has_closed_objects, has_marked_objects};
use super::order::GUARD_KINDS;
use super::view::View;
use super::{ClusterState, MANAGED_KINDS, Store, Watch, WatchTarget};

/// After failures during the start, how long the first state waits after the last kind was listed, so that each failed watch is
/// retried once more. Watches recover one by one after an outage, and the first state must not lack the kinds that recover last.
const RETRY_WINDOW: Duration = Duration::from_secs(8);

impl Store {
    /// Returns when the first state after the start can be published; `None` while a kind is awaited, and once it is published.
    pub(super) fn start_time(&self) -> Option<Instant> {
        if self.has_started
            || !self.watches.iter().all(|(target, watch)| watch.is_settled(*target, &self.view))
        {
            return None;
        }
        let is_frozen = |namespace: &String| !self.view.freezing_kinds(namespace).is_empty();
        let has_failures = self.had_outage
            || self.settings.namespaces.iter().any(is_frozen)
            || self.watches.values().any(|watch| !watch.is_synced);
        Some(self.last_listed? + if has_failures { RETRY_WINDOW } else { Duration::ZERO })
    }

    /// Publishes each group of kinds whose CRDs were installed together, once all kinds of the group have been listed.
    pub(super) fn release_batches(&mut self) {
        let awaited = self.watches.iter().filter(|(target, watch)| !watch.is_settled(**target, &self.view));
        let incomplete: BTreeSet<u64> = awaited.filter_map(|(_, watch)| watch.batch).collect();
        for watch in self.watches.values_mut() {
            if watch.batch.take_if(|batch| !incomplete.contains(batch)).is_some() {
                self.view.served.revision += 1;
            }
        }
    }

    /// Records the protecting policy kinds whose objects are unknown, because the CRD is not installed or the first list is under
    /// way, so that changes wait for them. Unreadable kinds are not recorded, since they could block changes for a long time.
    pub(super) fn note_missing_guards(&mut self) {
        let listing = self.watches.values().filter(|watch| !watch.is_synced && watch.unread.is_none());
        let mut batches = BTreeSet::from_iter(listing.filter_map(|watch| watch.batch));
        // Skip the kinds that were installed together with HTTPRoute: their routes and policies are published together anyway.
        let of_routes = self.watches.get(&WatchTarget::Input(Kind::HttpRoute));
        batches.retain(|batch| of_routes.is_none_or(|routes| routes.batch != Some(*batch)));
        let missing = GUARD_KINDS.into_iter().filter(|_| self.order.is_serving).filter_map(|kind| {
            let watch = self.watches.get(&WatchTarget::Input(kind));
            let discovery = watch.is_none().then(|| Arc::clone(&self.discovery));
            let is_missing =
                watch.is_none_or(|watch| watch.batch.is_some_and(|batch| batches.contains(&batch)));
            is_missing.then(|| (kind, MissingKind { client: self.client.clone(), discovery }))
        });
        self.view.lists.missing = missing.collect();
    }

    /// Returns the state without the newly installed kinds that still wait for the other kinds that were installed with them.
    pub(super) fn publishable(&self, mut state: ClusterState) -> ClusterState {
        for (target, _) in self.watches.iter().filter(|(_, watch)| watch.batch.is_some()) {
            target.input().into_iter().for_each(|kind| state.objects.clear(kind));
            state.resources.remove(&target.name());
        }
        state
    }
}

impl Watch {
    /// Returns whether the kind has been listed, or may be left out, so that publishing need not wait for its watch.
    fn is_settled(&self, target: WatchTarget, view: &View) -> bool {
        self.is_synced || self.unread.is_some_and(|absence| target.may_be_left_out(absence, view))
    }
}

impl WatchTarget {
    /// Returns whether the first state after the start may be published without this kind, which is unreadable because of
    /// `absence`.
    ///
    /// Kinds that protect requests, such as policies, are waited for while their lists fail. They are not waited for if an RBAC
    /// permission is missing, because an installation with its own RBAC rules has to keep serving when a new CRD is installed.
    /// But once statuses show that a policy of the kind has been in force, the kind is required in either case.
    pub(super) fn may_be_left_out(self, absence: Absence, view: &View) -> bool {
        let kind = match self {
            Self::Input(kind) => kind,
            Self::Managed(_) => return self.is_optional(),
            Self::Foreign(_) => return !has_closed_objects(&view.latest),
        };
        match (kind, absence) {
            (Kind::AccessPolicy | Kind::BackendPolicy | Kind::RateLimitPolicy, Absence::Failing) => false,
            // Wait for a kind that objects refer to: running data planes may be serving rules that would break without it.
            (kind, Absence::Failing) if view.index.collections().any(|it| it.kind == kind) => false,
            (Kind::AccessPolicy, _) => !has_marked_objects(&view.latest, ACCESS_AFFECTED),
            (Kind::BackendPolicy, _) => !has_marked_objects(&view.latest, BACKENDS_AFFECTED),
            (Kind::RateLimitPolicy, _) => !has_marked_objects(&view.latest, LIMITS_AFFECTED),
            (Kind::TrafficPolicy, _) => !has_marked_objects(&view.latest, AFFECTED),
            _ => self.is_optional(),
        }
    }

    /// Returns whether everything else can be served safely without the objects of this kind.
    pub fn is_optional(self) -> bool {
        match self {
            Self::Input(kind) => kind.is_optional(),
            Self::Managed(kind) => {
                MANAGED_KINDS.iter().any(|managed| managed.kind == kind && managed.is_optional)
            }
            Self::Foreign(_) => true,
        }
    }
}
