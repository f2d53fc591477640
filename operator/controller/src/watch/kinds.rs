//! Starts and ends the watches of kinds, and reports the kinds that cannot be read.

use std::collections::BTreeMap;
use std::pin::pin;

use futures::StreamExt;
use kube::core::discovery::ApiResource;
use postern_translate::snapshot::Absence;

use super::batch::batched;
use super::discover::Discovered;
use super::reflector::{Event, WatchEvent, reflect};
use super::{Store, Watch, WatchTarget, scopes};
use crate::telemetry::KindLabel;

impl Store {
    /// Starts watches of new kinds, and ends those of kinds that are gone. Where a kind is served in another version now, its
    /// objects are kept until they have been listed in that one.
    pub(super) fn follow(&mut self, Discovered { resources: found, channel, crds }: Discovered) {
        self.view.served.revision +=
            u64::from((self.view.served.channel, &self.view.served.crds) != (channel, &crds));
        (self.view.served.channel, self.view.served.crds) = (channel, crds);
        let ended: Vec<WatchTarget> = self
            .watches
            .iter()
            .filter(|(target, watch)| found.get(target) != Some(&watch.resource))
            .map(|(target, _)| *target)
            .collect();
        let mut moved = BTreeMap::new();
        for target in ended {
            if let Some(watch) = self.watches.remove(&target) {
                watch.task.abort();
                moved.insert(target, (watch.is_synced, watch.batch));
            }
            self.take_back(target);
            if !found.contains_key(&target) {
                self.view.refused.remove(&target);
                self.view.lists.sources.retain(|kind, _| target != WatchTarget::Input(*kind));
                self.receive_list(target, BTreeMap::new());
            }
        }
        let installed = (false, self.has_started.then_some(self.epoch));
        for (target, resource) in &found {
            if !self.watches.contains_key(target) {
                let (is_synced, batch) = moved.remove(target).unwrap_or(installed);
                self.start(*target, resource.clone(), is_synced, batch);
            }
        }
        self.view.served.resources =
            found.into_iter().map(|(target, resource)| (target.name(), resource)).collect();
    }

    fn start(&mut self, target: WatchTarget, resource: ApiResource, is_synced: bool, batch: Option<u64>) {
        let scopes = self.settings.scopes(target.name());
        self.epoch += 1;
        let epoch = self.epoch;
        let mut sources = Vec::new();
        let mut reflect = |scope| {
            let (source, events) =
                reflect(self.client.clone(), target, &resource, scope, self.has_annotations, &self.telemetry);
            sources.push(source);
            events.boxed()
        };
        let stream = match &scopes {
            Some(all) => scopes::join(
                target.name(),
                all.iter().map(|scope| (scope.clone(), reflect(Some(scope)))).collect(),
                self.telemetry.clone(),
            )
            .boxed(),
            None => reflect(None),
        };
        let stream = self.contents.pace(target, stream, &self.events);
        let events = self.events.clone();
        let task = tokio::spawn(async move {
            let mut stream = pin!(batched(stream, Event::is_churn));
            while let Some(event) = stream.next().await {
                if events.send(WatchEvent { target, epoch, event }).await.is_err() {
                    return;
                }
            }
        });
        let watch =
            Watch { resource, epoch, listed: BTreeMap::new(), sources, is_synced, batch, unread: None, task };
        self.watches.insert(target, watch);
        if is_synced {
            self.set_synced(target);
        }
    }

    /// Records and logs that a kind cannot be read, with the consequences. Returns whether the state has changed.
    pub(super) fn leave_out(&mut self, target: WatchTarget, absence: Absence) -> bool {
        // If a required kind has not been listed either, the API server has an outage. The failure is then no reason to treat
        // this kind as unreadable.
        let is_outage = absence == Absence::Failing
            && !self.watches.iter().all(|(target, watch)| watch.is_synced || self.can_do_without(*target));
        let can_do_without =
            self.can_do_without(target) && (self.has_started || target.may_be_left_out(absence, &self.view));
        self.had_outage |= !can_do_without;
        let Some(watch) = self.watches.get_mut(&target) else { return false };
        if is_outage || watch.unread == Some(absence) || watch.is_synced && absence == Absence::Failing {
            return false;
        }
        watch.unread = Some(absence);
        let is_left_out = !watch.is_synced && can_do_without;
        let consequence = match (watch.is_synced, is_left_out) {
            (true, _) => "the last known objects of this kind are still served",
            (false, true) => "the operator continues as if no objects of this kind existed",
            (false, false) => "this replica stays unready because it cannot work safely without them",
        };
        let (kind, group, plural) = (target.name(), &watch.resource.group, &watch.resource.plural);
        if absence == Absence::Forbidden {
            tracing::warn!(
                kind,
                "no RBAC permission to list and watch `{plural}` of API group `{group}`, so {consequence}: grant it in a \
                 ClusterRole"
            );
            self.telemetry.forbidden.get_or_create(&KindLabel { kind }).set(1);
        } else {
            tracing::warn!(
                kind,
                "the API server fails to list `{plural}` of API group `{group}`, so {consequence}"
            );
        }
        if is_left_out {
            self.view.served.revision += 1;
            let of_absence = match absence {
                Absence::Forbidden => &mut self.view.served.forbidden_kinds,
                _ => &mut self.view.served.failing_kinds,
            };
            of_absence.insert(kind);
        }
        is_left_out
    }

    /// Clears the record and the metric that say that a kind cannot be read.
    pub(super) fn take_back(&mut self, target: WatchTarget) {
        self.telemetry.forbidden.remove(&KindLabel { kind: target.name() });
        self.view.served.forbidden_kinds.remove(target.name());
        self.view.served.failing_kinds.remove(target.name());
    }
}
