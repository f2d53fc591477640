//! Keeps a change out of the store while it could overtake an older one, and let requests through by that (decision 94).
//!
//! The [`risk`] of a change decides which watches it waits for, in [`rounds`].

mod backlog;
mod doubt;
mod risk;
mod rounds;

use std::collections::BTreeSet;
use std::sync::Arc;

use backlog::{Received, Version};
pub use doubt::{Continuity, Doubts};
use postern_translate::kinds::{AnyObject, ObjectSet};
use risk::serves;
pub use risk::{Risk, is_route, protects, refers_to};
pub use rounds::Overdue;
use rounds::{Changes, Rounds};

use super::reflector::Parsed;
use crate::object::ObjectRef;

/// The changes that wait.
#[derive(Default)]
pub struct Order {
    /// The watches report here.
    pub doubts: Doubts,
    /// Whether all kinds have been listed. Until then, everything waits in the store, which is not published.
    has_begun: bool,
    received: Received,
    /// What waits for the watches of protecting kinds.
    for_policies: Rounds,
    /// The deletions of policies, which wait for the watches of routes and their parents.
    for_routes: Rounds,
}

impl Order {
    /// Notes what a watch has delivered, whether it has to wait or not. `None` is a deletion.
    pub fn receive(&mut self, name: &ObjectRef, change: Option<&Parsed>) {
        if !protects(name.0) && !serves(name.0) {
            return;
        }
        let version = match change {
            Some(Parsed::Input(object)) => Some(Version::of(name.0, object.metadata())),
            _ => None,
        };
        let before = match change {
            Some(_) => self.received.insert(name.clone(), version.clone()),
            None => self.received.remove(name),
        };
        if let Some(Some(Version { uid, .. })) = before
            && version.is_none_or(|version| version.uid != uid)
        {
            self.forget(name);
            self.for_policies.note_deleted(&uid);
            self.for_routes.note_deleted(&uid);
        }
    }

    /// Returns whether a change has to wait. [`Self::release`] returns it later.
    pub fn holds(&mut self, name: &ObjectRef, new: Option<&AnyObject>, risk: Risk) -> bool {
        if !self.has_begun {
            return false;
        }
        let needs_round = match risk {
            Risk::NewTarget => true,
            Risk::Tuning => self.for_policies.is_late || self.doubts.any(),
            _ => false,
        };
        // An earlier version keeps its turn, so that frequent edits cannot hold an object back for ever.
        if !needs_round {
            self.forget(name);
        }
        let rounds = &mut self.for_policies;
        let queue = match risk {
            _ if needs_round => &mut rounds.later,
            Risk::PolicyDeletion => &mut self.for_routes.later,
            _ if risk == Risk::None || rounds.names().next().is_none() => return false,
            // It may be older than the routes of this round, and younger than those of the next.
            Risk::PolicyEdit => {
                rounds.is_entangled |= !rounds.later.is_empty();
                &mut rounds.covered
            }
            // The others only keep their place behind what waits.
            _ if rounds.later.is_empty() => &mut rounds.covered,
            _ => &mut rounds.later,
        };
        queue.insert(name.clone(), new.cloned());
        true
    }

    /// Takes the deletions and the edits of policies out of a queue that does not move. Those stay that would take protection
    /// from the previous version of a waiting object.
    fn overtake(&mut self, stored: &ObjectSet) -> Changes {
        let Rounds { covered, later, .. } = &self.for_policies;
        let (mut outdated, mut candidates) = (BTreeSet::new(), Vec::new());
        for (name, new) in covered.iter().chain(later) {
            let previous = stored.get(name.0, &name.1);
            if new.is_none() || protects(name.0) {
                candidates.push((name, new, Risk::of(name.0, previous.as_ref(), new.as_ref())));
            } else if previous.is_some() || covered.contains_key(name) && later.contains_key(name) {
                outdated.insert(&name.1.namespace);
            }
        }
        candidates.retain(|(name, _, risk)| match risk {
            Risk::Removal => true,
            Risk::PolicyEdit => !outdated.contains(&name.1.namespace),
            Risk::PolicyDeletion => outdated.is_empty(),
            _ => false,
        });
        let passing =
            Changes::from_iter(candidates.into_iter().map(|(name, new, _)| (name.clone(), new.clone())));
        passing.keys().for_each(|name| self.for_policies.forget(name));
        passing
    }

    /// Returns whether a change of an object waits.
    pub fn has(&self, name: &ObjectRef) -> bool {
        self.for_policies.has(name) || self.for_routes.has(name)
    }

    /// Returns the objects of which a change waits.
    pub fn names(&self) -> impl Iterator<Item = &ObjectRef> {
        self.for_policies.names().chain(self.for_routes.names())
    }

    /// Drops the waiting changes of an object.
    pub fn forget(&mut self, name: &ObjectRef) {
        self.for_policies.forget(name);
        self.for_routes.forget(name);
    }

    /// Returns whether the store has the policies for the routes of its first lists, and so may be published.
    pub fn may_publish(&self) -> bool {
        self.has_begun && !self.for_policies.is_requested
    }

    /// Returns the number of routes and Ingresses that wait.
    pub fn waiting_routes(&self) -> usize {
        self.for_policies.names().filter(|(kind, _)| is_route(kind)).count()
    }

    /// Returns what has waited for the watches of policies in vain.
    pub fn overdue(&self) -> Option<Arc<Overdue>> {
        self.for_policies.overdue.clone()
    }

    /// Waits until [`Self::release`] is due although the store has not changed. It is cancel safe.
    pub async fn progress(&mut self) {
        tokio::select! {
            () = self.for_policies.progress() => {}
            () = self.for_routes.progress() => {}
        }
    }

    /// Returns the changes that need not wait any longer, and begins rounds for the others.
    pub fn release(&mut self, stored: &ObjectSet) -> Changes {
        self.for_policies.is_requested |= !std::mem::replace(&mut self.has_begun, true);
        let mut released = self.for_routes.release(&self.received, || self.doubts.watches(serves));
        if self.for_policies.names().next().is_some() {
            self.for_policies.later.append(&mut released);
        }
        released.append(&mut self.for_policies.release(&self.received, || self.doubts.watches(protects)));
        if self.for_policies.is_late {
            released.append(&mut self.overtake(stored));
        }
        released
    }
}
