//! Ingresses with their annotations: converts them to routes and policies as `postern from-ingress` does, and adds those to the
//! objects that all translation stages read.
//!
//! This runs before the stages, on inputs of its own. `groups` finds the Ingresses that affect each other, `shares` converts each
//! group, and the result stays cached until one of its inputs changes.

mod built_in;
mod cluster;
mod groups;
mod hosts;
mod objects;
mod outcome;
mod resources;
mod shares;
mod templates;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{
    IngressBackend, IngressServiceBackend, IngressSpec, ServiceBackendPort,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use k8s_openapi::jiff::Timestamp;
use postern_api::types::Ingress;
use postern_config::{MadeUpIngress, ObjectKey};
use postern_convert::accepted::Accepted;
use postern_convert::ingress_nginx::firewall::{self, RuleSets};

pub(super) use self::groups::Member;
use self::groups::{Group, Partition};
pub(super) use self::hosts::Host;
pub(crate) use self::shares::Share;
use self::shares::Shares;
use crate::inputs::merged::{Merged, for_conversion};
use crate::inputs::{Changes, Inputs, Memo, Previous};
use crate::installation;
use crate::snapshot::{Settings, Snapshot};
use crate::stage::{Context, Stage};
use crate::translation::Translation;

/// The conversion of all Ingresses that are ours. It is empty unless the settings turn annotations on.
#[derive(Debug, Default)]
pub(crate) struct Conversions {
    previous: Previous,
    /// All Ingresses; `None` for those of other controllers.
    members: Memo<ObjectKey, Option<Member>>,
    partition: Partition,
    accepted: Accepted,
    groups: Memo<Group, Shares>,
    /// What each Ingress has been converted into, collected from all groups of Ingresses.
    shares: Shares,
    /// The Ingresses with a generated object that is in force only while one of the routes in its `needs` is served, such as a
    /// policy for a Service.
    conditional: BTreeSet<ObjectKey>,
    objects: Merged,
    /// The Ingresses whose new routes and policies the translation stages have not seen yet.
    changed: BTreeSet<ObjectKey>,
}

impl Stage for Conversions {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        context.changes.add_conversions(&std::mem::take(&mut self.changed));
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // Conversion tracks its own inputs: see `is_outdated`.
        false
    }
}

impl Conversions {
    /// Returns whether a snapshot needs another [`refresh`](Self::refresh). It converts nothing.
    pub(crate) fn is_outdated(&mut self, snapshot: &Snapshot) -> bool {
        if !are_wanted(&snapshot.settings) {
            return false;
        }
        let own = own_inputs(snapshot);
        let changes = self.previous.compare(&own);
        let inputs = Inputs::new(&own, &mut Previous::default());
        let is_outdated = changes.matter_by_themselves()
            || self.members.is_outdated(&inputs, &changes)
            || self.groups.is_outdated(&inputs, &changes);
        if is_outdated {
            self.previous.keep(changes);
        }
        is_outdated
    }

    /// Converts the groups of Ingresses that have changed since the last call.
    pub(crate) fn refresh(&mut self, snapshot: &Snapshot) {
        if !are_wanted(&snapshot.settings) {
            let changed = self.members.iter().map(|(key, _)| key.clone()).collect();
            *self = Self { changed, ..Self::default() };
            return;
        }
        let own = own_inputs(snapshot);
        let changes = self.previous.compare(&own);
        let inputs = Inputs::new(&own, &mut self.previous);
        let members = self.members.refresh(&inputs, &changes, changes.objects::<Ingress>(), |key| {
            inputs.object::<Ingress>(key).map(|ingress| Member::new(&inputs, key, ingress))
        });
        self.changed.extend(members.keys().cloned());
        let (ended, begun) = self.partition.refresh(&members, &self.members);
        let mut outdated = Vec::from_iter(ended.iter().filter_map(|group| self.groups.remove(group)));
        let common = shares::Common::new(&self.accepted);
        let refreshed = self
            .groups
            .refresh(&inputs, &changes, begun.into_iter(), |group| Some(shares::of(&inputs, group, &common)));
        let made = Vec::from_iter(refreshed.results(&self.groups).map(|(_, shares)| shares.clone()));
        outdated.extend(refreshed.outdated.into_iter().map(|(_, shares)| shares));
        outdated.into_iter().flatten().for_each(|(key, share)| self.remove(key, &share));
        made.into_iter().flatten().for_each(|(key, share)| self.add(key, share));
        self.previous.take_over(inputs);
    }

    fn remove(&mut self, ingress: ObjectKey, share: &Share) {
        share.objects.iter().for_each(|it| _ = self.objects.set(&it.object, false));
        self.shares.remove(&ingress);
        self.conditional.remove(&ingress);
        self.changed.insert(ingress);
    }

    fn add(&mut self, ingress: ObjectKey, share: Arc<Share>) {
        share.objects.iter().for_each(|converted| self.objects.add(&converted.object));
        if share.objects.iter().any(|it| it.needs.is_some()) {
            self.conditional.insert(ingress.clone());
        }
        self.shares.insert(ingress.clone(), share);
        self.changed.insert(ingress);
    }

    /// Returns the snapshot that the translation stages read, in which the Ingresses are replaced by the routes and policies made
    /// from them; `None` if annotations are off, and the snapshot needs no change.
    pub(crate) fn expand(&mut self, snapshot: &Snapshot) -> Option<Snapshot> {
        are_wanted(&snapshot.settings).then(|| self.objects.expand(snapshot))
    }

    /// Removes each generated object for which `translation` serves none of the routes in its `needs`, and restores the others.
    /// Returns whether translation has to run again. These objects do not decide which routes are served, so one more run is
    /// enough.
    pub(crate) fn withhold(&mut self, translation: &Translation) -> bool {
        let mut has_changed = false;
        for share in self.conditional.iter().filter_map(|key| self.shares.get(key)) {
            let served = translation.plans.get(&share.gateway).map(|plan| &plan.config.routes);
            for (it, needs) in share.objects.iter().filter_map(|it| Some((it, it.needs.as_ref()?))) {
                let is_in_force = served.is_some_and(|all| needs.iter().any(|name| all.contains_key(name)));
                has_changed |= self.objects.set(&it.object, is_in_force);
            }
        }
        has_changed
    }

    /// Adds the routes and policies that were made from Ingresses, and are in force, to a snapshot.
    pub(crate) fn add_to(&self, snapshot: &mut Snapshot) {
        let all = self.shares.values().flat_map(|share| &share.objects);
        all.for_each(|it| self.objects.copy_to(snapshot, &it.object));
    }

    /// Returns an Ingress with its Gateway and the hosts and Services that group it, or `Some(None)` if it is not ours.
    pub(crate) fn member(&self, ingress: &ObjectKey) -> Option<&Option<Member>> {
        self.members.peek(ingress)
    }

    /// Returns the routes, policies and warnings that an Ingress has been converted into.
    pub(crate) fn share(&self, ingress: &ObjectKey) -> Option<&Arc<Share>> {
        self.shares.get(ingress)
    }
}

/// Returns the ModSecurity rules that the firewalls of all classes need for the Ingresses that are ours.
pub fn firewall_rules(snapshot: &Snapshot) -> RuleSets {
    let (own, mut rules) = (own_inputs(snapshot), RuleSets::new());
    let inputs = Inputs::new(&own, &mut Previous::default());
    for (key, ingress) in inputs.all::<Ingress>().iter().filter(|(key, _)| !MadeUpIngress::BuiltIn.is(key)) {
        if let Some(Member { gateway: Ok(gateway), .. }) = Member::new(&inputs, key, ingress)
            && let Ok((_, options)) = installation::options(&inputs, &gateway)
        {
            firewall::collect(ingress, &options, &mut rules);
        }
    }
    rules
}

/// Returns whether Ingresses are served with their annotations.
fn are_wanted(settings: &Settings) -> bool {
    settings.hosts.ingresses && settings.annotations.is_some()
}

/// Returns the snapshot that the conversion of Ingresses reads, with synthetic Ingresses for the default backend and built-in
/// routes.
fn own_inputs(snapshot: &Snapshot) -> Snapshot {
    let settings = &snapshot.settings;
    for_conversion(snapshot, |name, class, services| {
        let exists = |service: &ObjectKey| services.contains_key(service);
        let own = settings.annotations.as_ref().map(|all| all.of_class(name));
        let backend = own.and_then(|own| installation::default_backend(settings, own, exists));
        let default = backend.map(|(service, port)| for_unknown_hosts(name, service, *port));
        default
            .into_iter()
            .chain(built_in::ingress(name, class).filter(|_| settings.mode().configures_gateway))
            .collect()
    })
}

/// Returns an Ingress that sends the requests for unknown hosts to the default backend. No real Ingress can have its name, and it
/// is younger than all real ones, so it loses every conflict.
fn for_unknown_hosts(class: &str, service: &ObjectKey, port: u16) -> Ingress {
    let port = Some(ServiceBackendPort { number: Some(port.into()), name: None });
    let backend = IngressServiceBackend { name: service.name.clone(), port };
    Ingress {
        metadata: ObjectMeta {
            namespace: Some(service.namespace.clone()),
            name: Some(MadeUpIngress::DefaultBackend.name(class)),
            creation_timestamp: Some(Time(Timestamp::MAX)),
            ..ObjectMeta::default()
        },
        spec: Some(IngressSpec {
            ingress_class_name: Some(class.into()),
            default_backend: Some(IngressBackend { service: Some(backend), resource: None }),
            ..IngressSpec::default()
        }),
        status: None,
    }
}

/// Groups values by a key.
fn grouped<K: Ord, V>(entries: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, Vec<V>> {
    let mut all = BTreeMap::<K, Vec<V>>::new();
    entries.into_iter().for_each(|(key, value)| all.entry(key).or_default().push(value));
    all
}
