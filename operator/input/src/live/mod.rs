//! Reads the objects of a cluster with the user's permissions, and translates them. Missing permissions cause warnings, not
//! failures.

pub mod access;
pub(super) mod annotations;
mod apply;
pub(super) mod credentials;
pub mod foreign;
mod list;
pub mod manifests;
pub mod operators;
mod parents;
pub mod pods;
pub mod stand_ins;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use futures::{StreamExt, stream};
use kube::api::{Api, DynamicObject};
use kube::core::discovery::ApiResource;
use kube::{Client, ResourceExt};
use postern_config::{BackendKind, ObjectKey};
use postern_controller::{WatchTarget, discover};
use postern_convert::foreign::kinds::is_watched;
use postern_explain::describe::first_few;
use postern_explain::gaps::{self, Gap, Reach};
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_translate::kinds::{Foreign, Invalid, Kind, ObjectRef, ObjectSet};
use postern_translate::relations::{Need, Reference};
use postern_translate::snapshot::{Absence, CONTROLLER_NAME, Claim, Settings, Snapshot};
use postern_translate::unread::{self, NotUnderstood};
use postern_translate::workload::{pod_selector_name, selecting_backends};

use self::access::{Connection, unanswered};
use self::list::{Limit, list, summary};
use self::operators::Operators;
use self::stand_ins::Crossing;
use super::ingresses::{self, IngressOptions};
use super::{Input, note_messages, slices};
use crate::conditions::reported;

/// The most concurrent requests for single objects.
const MAX_CONCURRENT: usize = 16;
/// The end of the warning that the user may not read all objects of some kinds.
const LIMITED: &str =
    "what you cannot read is left out, so rules may seem open, and references to it are assumed to be valid";
/// The shortest pause between two readings of a cluster.
const INTERVAL: Duration = Duration::from_secs(2);
/// A cluster is read again only after this many times the duration of the last reading, so that a large one is not always listed.
const PAUSE_FACTOR: u32 = 5;

/// The objects of a cluster, as far as they may be read.
#[derive(Clone, Default)]
struct Reading {
    objects: ObjectSet,
    absent_kinds: BTreeMap<Kind, Absence>,
    /// The settings of the operator, with the release channel (standard or experimental) and versions of the Gateway API CRDs.
    settings: Settings,
    /// Warnings about which of the cluster's operators was chosen, and about its settings.
    operator_warnings: Vec<String>,
    /// The kinds of which not everything may be read.
    limits: BTreeMap<Kind, Limit>,
    /// Warnings about the access policies of other Gateway API implementations that cannot be read.
    unread_guards: Vec<String>,
    /// Secrets that statuses in the cluster report as invalid.
    invalid_certificates: BTreeSet<ObjectKey>,
    /// The API resource of ConfigMaps, if the cluster serves it.
    config_maps: Option<ApiResource>,
    /// What the objects refer to.
    references: BTreeSet<Reference>,
    /// The references into other namespaces, except those that statuses in the cluster report as not permitted.
    crossings: Vec<Crossing>,
    /// The references to Services, which may be ExternalName aliases, except those that the cluster's statuses refuse.
    service_references: Vec<Crossing>,
    /// The references to objects that the user may not read.
    unreadable: BTreeSet<Reference>,
    /// Objects that cannot be used, with the reason.
    left_out: Vec<String>,
    /// What the command line says about Ingresses.
    ingresses: IngressOptions,
    /// The Gateways and classes that the command has added for Ingresses, and that therefore have no status in the cluster.
    supplied: Vec<ObjectRef>,
}

/// Reads and translates the objects of a cluster, and reports on standard error what may not be read. If the user may not list a
/// kind in all namespaces, it is listed in `namespace`.
///
/// Fails if the API server does not answer.
pub fn load(connection: &Connection, namespace: Option<&str>) -> Result<Input, Failure> {
    let namespace = namespace.unwrap_or(&connection.namespace);
    let (input, lines) = load_silently(connection, namespace)?;
    lines.iter().for_each(Notice::print);
    Ok(input)
}

/// Works like [`load`], but returns the messages instead of printing them.
pub fn load_silently(connection: &Connection, namespace: &str) -> Result<(Input, Vec<Notice>), Failure> {
    Ok(connection.runtime.block_on(read(connection, namespace))?.translate_with_messages())
}

/// Returns the cluster's objects as they are, and as they would be after `kubectl apply` of some manifests. The messages are
/// about the second version.
pub fn load_applied(
    connection @ Connection { runtime, client, .. }: &Connection,
    namespace: &str,
    manifests: &ObjectSet,
) -> Result<([Input; 2], Vec<Notice>), Failure> {
    let [mut before, after] = runtime.block_on(async {
        let mut before = list_all(connection, namespace).await?;
        let mut after = before.clone();
        after.apply(manifests);
        before.follow_references(client).await?;
        after.follow_references(client).await?;
        Ok::<_, Failure>([before, after])
    })?;
    let (after, lines) = after.translate_with_messages();
    Ok(([before.translate(), after], lines))
}

/// Reads and translates the objects again, without repeating the warnings about missing permissions.
pub async fn read_again(connection: &Connection, namespace: &str) -> Result<Input, Failure> {
    Ok(read(connection, namespace).await?.translate())
}

/// Returns how long a command that follows a cluster waits after a reading that took this long.
pub fn pause_after(reading: Duration) -> Duration {
    INTERVAL.max(reading * PAUSE_FACTOR)
}

async fn read(connection: &Connection, namespace: &str) -> Result<Reading, Failure> {
    let mut reading = list_all(connection, namespace).await?;
    reading.follow_references(&connection.client).await?;
    Ok(reading)
}

async fn list_all(
    Connection { client, controller_name, ingresses, .. }: &Connection,
    namespace: &str,
) -> Result<Reading, Failure> {
    let operators = Operators::find(client).await?;
    let found = discover(client, ingresses.ingress || operators.serve_ingresses())
        .await
        .map_err(|error| unanswered("the list of APIs", &error))?;
    let mut reading = Reading { ingresses: ingresses.clone(), ..Reading::default() };
    let mut lists = Vec::new();
    for kind in Kind::all() {
        match found.resources.get(&WatchTarget::Input(kind)) {
            // Few ConfigMaps matter, and are read by name. Of Secrets, nothing is read at all: a cluster says in its statuses which
            // certificates are invalid, and nobody wants private keys on a laptop.
            Some(_) if kind.is_content() => {}
            Some(resource) => {
                lists.push(async move { (kind, list(client, kind.scope(), resource, namespace).await) })
            }
            None => _ = reading.absent_kinds.insert(kind, Absence::NotInstalled),
        }
    }
    let mut listed_objects = Vec::new();
    for (kind, listed) in join_all(lists).await {
        let (objects, limit) = listed.map_err(|error| unanswered(kind.as_str(), &error))?;
        let absence = match limit {
            Some(Limit::Nothing) => Some(Absence::Forbidden),
            Some(Limit::Failing(_)) => Some(Absence::Failing),
            Some(Limit::Namespace(_)) | None => None,
        };
        reading.absent_kinds.extend(absence.map(|absence| (kind, absence)));
        reading.limits.extend(limit.map(|limit| (kind, limit)));
        listed_objects.extend(objects.into_iter().map(|object| (kind, object)));
    }
    // Objects are inserted only now, because `insert` needs to know of every kind whether it could be read. GatewayClasses come
    // first: they decide which operator's settings apply, and those name the watched namespaces.
    let (classes, others): (Vec<_>, Vec<_>) =
        listed_objects.into_iter().partition(|(kind, _)| *kind == Kind::GatewayClass);
    classes.into_iter().for_each(|(kind, object)| reading.insert(kind, object));
    let (settings, warnings) = operators.settings(controller_name.as_deref(), &reading.objects);
    let crds = Some(found.crds).filter(|crds| !crds.is_empty());
    (reading.settings, reading.operator_warnings) =
        (Settings { channel: found.channel, crds, ..settings }, warnings);
    others.into_iter().for_each(|(kind, object)| reading.insert(kind, object));
    let guards = foreign::read_with(client, namespace, is_watched, foreign::MAY_BE_OPEN).await;
    guards.objects.into_iter().for_each(|policy| reading.insert_foreign(policy));
    reading.unread_guards = guards.unread;
    reading.invalid_certificates = stand_ins::invalid_certificates(&reading.objects);
    reading.config_maps = found.resources.get(&WatchTarget::Input(Kind::ConfigMap)).cloned();
    Ok(reading)
}

/// Returns whether the API server understands the request, and does not permit it.
pub fn is_forbidden(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if status.code == 403)
}

/// Says why something could not be done, given what was tried: `list pods`.
pub fn unread(what: &str, error: &kube::Error) -> String {
    match is_forbidden(error) {
        true => format!("you lack permission to {what}"),
        false => format!("cannot {what}: {error}"),
    }
}

impl Reading {
    fn insert(&mut self, kind: Kind, mut object: DynamicObject) {
        (object.types, object.metadata.managed_fields) = (None, None);
        let (namespace, name) = (object.namespace().unwrap_or_default(), object.name_any());
        if !self.settings.watches(&namespace) {
            return;
        }
        let mut value = serde_json::to_value(&object).expect("what was JSON can be JSON again");
        // References to unreadable filters are removed: a filter can have no placeholder, and a missing one fails its rule.
        for kind in [Kind::OwnFilter, Kind::AccessPolicy] {
            if !self.may_read(kind, &namespace) {
                stand_ins::remove_own_filters(&mut value, kind);
            }
        }
        let status = value["status"].to_string();
        let object = match unread::read_stored(kind, value) {
            Ok(object) => object,
            Err(NotUnderstood { error, stand_in }) => {
                let key = ObjectKey::new(&namespace, name);
                self.leave_out(kind, &key, &error.to_string());
                self.objects.invalid.insert((kind, key), Invalid::InCluster);
                let Some(stand_in) = stand_in else { return };
                stand_in
            }
        };
        let mut found = stand_ins::references(&object);
        self.objects.insert(object);
        let crosses = |Reference { key, .. }: &&Reference| {
            let is_elsewhere = ![namespace.as_str(), ""].contains(&key.namespace.as_str());
            is_elsewhere && !status.contains(&format!("`{key}` is in another namespace"))
        };
        let crossing = |to: &Reference| Crossing { from: kind, namespace: namespace.clone(), to: to.clone() };
        self.crossings.extend(found.iter().filter(crosses).map(crossing));
        let is_followed = |to: &&Reference| {
            to.kind == Kind::Service && !status.contains(&format!("`{}` is an alias", to.key))
        };
        self.service_references.extend(found.iter().filter(is_followed).map(crossing));
        self.references.append(&mut found);
    }

    /// Adds a policy of another implementation, if the operator would see it.
    fn insert_foreign(&mut self, policy: Foreign) {
        if is_watched(&policy.group, &policy.kind) && self.settings.watches(&policy.key.namespace) {
            self.objects.foreign.extend([policy.into_entry()]);
        }
    }

    fn leave_out(&mut self, kind: Kind, key: &ObjectKey, why: &str) {
        // A cluster-scoped object is named without the leading slash.
        let key = key.to_string();
        self.left_out.push(format!("{} {}: {why}", kind, key.trim_start_matches('/')));
    }

    /// Replaces the cluster's objects with the manifests of the same names. Manifests of kinds that the cluster does not have are
    /// refused, as with `kubectl apply`.
    fn apply(&mut self, manifests: &ObjectSet) {
        self.objects.invalid.extend(manifests.invalid.iter().map(|(name, it)| (name.clone(), it.clone())));
        manifests.foreign.values().for_each(|policy| self.insert_foreign(Foreign::clone(policy)));
        for (kind, key) in manifests.names() {
            let Some(manifest) = manifests.get(kind, &key) else { continue };
            if self.absent_kinds.get(&kind) == Some(&Absence::NotInstalled) {
                self.leave_out(kind, &key, "the cluster does not serve this kind: install or enable it");
                continue;
            }
            let present = self.objects.get(kind, &key);
            self.insert(kind, apply::applied(&manifest, present.as_ref()));
        }
    }

    /// Fetches the ConfigMaps that the objects refer to, and records in `unreadable` the references to objects that
    /// were not read.
    async fn follow_references(&mut self, client: &Client) -> Result<(), Failure> {
        self.supplied = self.ingresses.apply(&mut self.settings, &mut self.objects).objects;
        self.follow_annotations(client).await?;
        self.follow_aliases();
        let mut references = std::mem::take(&mut self.references);
        references.retain(|reference| self.settings.watches(&reference.key.namespace));
        references.retain(|reference| self.objects.get(reference.kind, &reference.key).is_none());
        let (config_map_references, others): (Vec<_>, Vec<_>) =
            references.into_iter().partition(|reference| reference.kind == Kind::ConfigMap);
        let invalid_credentials = stand_ins::invalid_credentials(&self.objects);
        self.unreadable = others
            .into_iter()
            .filter(|reference| !invalid_credentials.contains(reference))
            .filter(|Reference { kind, key, .. }| match *kind {
                Kind::Secret => !self.invalid_certificates.contains(key),
                kind => !self.may_read(kind, &key.namespace),
            })
            .collect();
        let Some(resource) = &self.config_maps else { return Ok(()) };
        let gets = config_map_references.into_iter().map(|reference| async move {
            let api =
                Api::<DynamicObject>::namespaced_with(client.clone(), &reference.key.namespace, resource);
            let found = api.get_opt(&reference.key.name).await;
            (reference, found)
        });
        let gets: Vec<_> = stream::iter(gets).buffer_unordered(MAX_CONCURRENT).collect().await;
        for (reference, found) in gets {
            match found {
                Ok(Some(object)) => self.insert(Kind::ConfigMap, object),
                Ok(None) => {}
                Err(error) if is_forbidden(&error) => _ = self.unreadable.insert(reference),
                Err(error) => return Err(unanswered(Kind::ConfigMap.as_str(), &error)),
            }
        }
        Ok(())
    }

    /// Adds a reference to each Service that a referenced ExternalName Service names.
    fn follow_aliases(&mut self) {
        for mut crossing in std::mem::take(&mut self.service_references) {
            if let Some(named) = self.objects.relations(Kind::Service, &crossing.to.key).references.pop() {
                crossing.to.key = named.key;
                self.references.insert(crossing.to.clone());
                self.crossings.push(crossing);
            }
        }
    }

    fn may_read(&self, kind: Kind, namespace: &str) -> bool {
        match self.limits.get(&kind) {
            None => true,
            Some(Limit::Namespace(only)) => only == namespace,
            Some(Limit::Nothing | Limit::Failing(_)) => false,
        }
    }

    fn has_no_gateway_api(&self) -> bool {
        self.absent_kinds.get(&Kind::Gateway) == Some(&Absence::NotInstalled)
    }

    /// Formats what is missing, and what follows from that, as lines for standard error.
    fn messages(&self, input: &Input) -> Vec<Notice> {
        let mut lines = Vec::new();
        if self.has_no_gateway_api() {
            lines.push(Notice::error("the cluster does not have the Gateway API: install its CRDs"));
        }
        lines.extend(self.left_out.iter().map(Notice::error));
        lines.extend(self.operator_warnings.iter().chain(&self.unread_guards).map(Notice::warning));
        if !self.settings.namespaces.is_empty() {
            let watched = Vec::from_iter(self.settings.namespaces.iter().map(String::as_str)).join(", ");
            lines.push(Notice::warning(format!(
                "objects outside the namespaces that the operator watches are left out: it watches {watched}"
            )));
        }
        let limited = summary(self.limits.iter().map(|(kind, limit)| (kind.as_str(), limit)), LIMITED)
            .map(Notice::warning);
        let gateways = input.unreadable_gateways();
        let hint = (!gateways.is_empty()).then(|| {
            format!("Gateway {} cannot be read, so its routes and policies have the status that the cluster reports", first_few(gateways))
        });
        lines.extend(limited.map(|line| Notice { hint, ..line }));
        let of_classes = input.gaps.iter().filter(|gap| gap.reach == Reach::Adds);
        lines.extend(of_classes.map(|gap| Notice::warning(gap.to_string())));
        let pages = self
            .unreadable
            .iter()
            .filter(|it| it.kind == Kind::ConfigMap && matches!(it.need, Need::Text(_)));
        lines.extend(BTreeSet::from_iter(pages.map(|it| &it.key)).into_iter().map(|key| {
            Notice::warning(format!(
                "you lack permission to read ConfigMap {key}: its bodies are shown as empty"
            ))
        }));
        lines
    }

    fn translate_with_messages(mut self) -> (Input, Vec<Notice>) {
        let input = self.translate();
        let mut lines = self.messages(&input);
        // Translation reports a parent that the user may not read as missing, so those notes are left out.
        let notes = input.translation.notes.iter().filter(|note| !parents::is_about_unreadable(note, &input));
        lines.extend(note_messages(notes));
        (input, lines)
    }

    /// Translates as the operator does, and compares the outcome with what the cluster says.
    fn translate(&mut self) -> Input {
        let credentials = credentials::Needed::find(&self.objects);
        stand_ins::add(&mut self.objects, self.unreadable.iter());
        credentials.add(&mut self.objects);
        let mut crossings = std::mem::take(&mut self.crossings);
        crossings.extend(stand_ins::of_class_policies(&self.objects));
        crossings.retain(|it| !self.may_read(Kind::ReferenceGrant, &it.to.key.namespace));
        stand_ins::permit(&mut self.objects, &crossings);
        let is_incomplete = self.limits.values().any(|limit| matches!(limit, Limit::Failing(_)));
        let has_errors = !self.left_out.is_empty() || self.has_no_gateway_api();
        let mut gaps =
            gaps::parents::of_cluster(&self.objects, |kind, namespace| self.may_read(kind, namespace));
        gaps.extend(gaps::classes::of_cluster(&self.objects, |kind, namespace| {
            self.may_read(kind, namespace)
        }));
        if has_errors || !self.limits.is_empty() {
            let hint = if has_errors { "see the errors" } else { "get permission to list all of them" };
            gaps.push(Gap::new(Reach::Doubt, "some objects of the cluster were not read", hint));
        }
        let unknown_endpoints = self.unknown_endpoints();
        let has_classes = self.may_read(Kind::GatewayClass, "");
        let settings = Settings {
            claim: if has_classes { Claim::OurClasses } else { Claim::OurAndMissingClasses },
            ..self.settings.clone()
        };
        let mut snapshot = Snapshot {
            observed: reported::observed(&self.objects, &self.supplied),
            objects: std::mem::take(&mut self.objects),
            absent_kinds: self.absent_kinds.clone(),
            settings,
            ..Snapshot::default()
        };
        annotations::add_secrets(&mut snapshot, &|_| true);
        let mut translation = ingresses::translate(&mut snapshot);
        if !self.ingresses.ingress {
            // The statuses of Ingresses are dropped without `--ingress`, so that their problems do not change the exit code.
            translation.statuses.ingresses = Default::default();
        }
        parents::keep_statuses(&mut translation.statuses, &snapshot, |kind, namespace| {
            self.may_read(kind, namespace)
        });
        let mut differences = reported::compare(&mut translation.statuses, &snapshot);
        differences.retain(|it| !self.supplied.contains(&(it.kind, ObjectKey::new(&it.namespace, &it.name))));
        Input {
            snapshot,
            translation,
            unknown_endpoints,
            has_errors,
            is_incomplete,
            is_partial: !self.limits.is_empty(),
            gaps,
            differences,
            ..Input::default()
        }
    }

    /// Returns the Services whose endpoints the user may not read. Any other Service without EndpointSlices has no endpoints.
    fn unknown_endpoints(&self) -> BTreeSet<slices::ServiceKey> {
        let made_up = [BackendKind::Service, BackendKind::ServiceImport].into_iter().flat_map(|kind| {
            let references = self.unreadable.iter().filter(move |reference| reference.kind == kind.into());
            references.map(move |reference| (kind, reference.key.clone()))
        });
        let unread = slices::services_without_slices(&self.objects).into_iter();
        let unread = unread.filter(|(_, service)| !self.may_read(Kind::EndpointSlice, &service.namespace));
        let mut unknown = BTreeSet::from_iter(made_up.chain(unread));
        // The name of the Service that selects a backend's pods depends on the controller name. Commands look that Service up
        // under the default controller name, so it is listed under that name too.
        for (kind, key) in selecting_backends(&self.objects) {
            let service = |controller| (BackendKind::Service, pod_selector_name(controller, kind, key));
            if unknown.contains(&service(&self.settings.controller_name)) {
                unknown.insert(service(CONTROLLER_NAME));
            }
        }
        unknown
    }
}
