//! Finds the objects, labels and annotations of a repository on which a Gateway can depend.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use postern_explain::gaps::Gap;
use postern_explain::gaps::words::{self, Words};
use postern_translate::Referred;
use postern_translate::api::OWN_GROUP;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::manifest::Loaded;
use postern_translate::relations::{Relations, services_of};
use postern_translate::snapshot::Settings;

use crate::location::location;
use crate::options::Options;

/// The kinds that Postern reads, but whose objects mostly have nothing to do with a Gateway.
const SHARED: [Kind; 5] =
    [Kind::ConfigMap, Kind::EndpointSlice, Kind::Namespace, Kind::Secret, Kind::Service];
/// Kustomize leaves out an object with this annotation.
pub(super) const LOCAL: &str = "config.kubernetes.io/local-config";

/// What the routing objects refer to.
#[derive(Default)]
pub(super) struct Used {
    /// The names of all objects that routing objects refer to. A Service with one of these names counts as used.
    backends: Words,
    /// Secrets, ConfigMaps and EndpointSlices, by kind and name.
    data: BTreeSet<(Kind, String)>,
    /// The labels that the selectors of routing objects read.
    labels: Words,
    /// The labels by which Services select pods.
    pub labels_of_pods: BTreeSet<String>,
    /// All loaded objects by their files.
    pub files: BTreeMap<PathBuf, Vec<ObjectRef>>,
}

impl Used {
    pub fn new(loaded: &Loaded, options: &Options) -> Self {
        let mut used = Self::default();
        for (name @ (kind, key), origin) in &loaded.origins {
            used.files.entry(location(Path::new(&origin.source))).or_default().push(name.clone());
            if !SHARED.contains(kind) {
                used.add(loaded.objects.relations(*kind, key));
            }
        }
        let selectors = loaded.objects.services.values().filter_map(|it| it.spec.as_ref()?.selector.as_ref());
        used.labels_of_pods.extend(selectors.flat_map(BTreeMap::keys).cloned());
        let (mut settings, mut objects) = (Settings::default(), loaded.objects.clone());
        let mut ingresses = options.ingresses.clone();
        ingresses.follow(loaded);
        ingresses.apply(&mut settings, &mut objects);
        for (kind, key) in Referred::new(&settings).refresh(&objects) {
            // The ConfigMaps of ingress-nginx name the Services of TCP and UDP ports.
            if kind == Kind::ConfigMap {
                used.add(objects.relations(kind, &key));
            }
            used.data.insert((kind, key.name.clone()));
        }
        for (key, slice) in &objects.endpoint_slices {
            if services_of(slice).any(|(.., name)| used.backends.contains(name)) {
                used.data.insert((Kind::EndpointSlice, key.name.clone()));
            }
        }
        used
    }

    fn add(&mut self, relations: Relations) {
        self.backends.extend(words::of_references(relations.used().chain(&relations.targets)));
        self.labels.extend(relations.labels);
    }

    /// Returns whether a Gateway can depend on an object of a kind that we read.
    pub fn has(&self, kind: Kind, name: &str) -> bool {
        match kind {
            Kind::Service => self.backends.contains(name),
            Kind::Namespace => !self.labels.is_empty(),
            _ => !SHARED.contains(&kind) || self.data.contains(&(kind, name.to_owned())),
        }
    }

    /// Returns whether a Gateway can depend on a field of an object that it uses.
    pub fn reads(&self, kind: Kind, path: &[String]) -> bool {
        match Vec::from_iter(path.iter().map(String::as_str))[..] {
            ["metadata", _, key, ..] if key.contains(OWN_GROUP) || key.starts_with('$') || key == LOCAL => {
                true
            }
            ["metadata", "labels", key, ..] => self.labels.contains(key) || key.ends_with("/service-name"),
            ["metadata", "annotations", key, ..] => kind.is_of_ingresses() && key.contains("ingress"),
            _ => true,
        }
    }
}

/// Returns whether a kind exists for routing, such as HTTPRoute or AccessPolicy, as opposed to Service, Secret or unread kinds.
pub(super) fn is_routing(kind: &str) -> bool {
    Kind::find(kind).is_some_and(|kind| !SHARED.contains(&kind))
}

/// Adds an object that an unapplied patch or setting would change to `gap`, with the names and hosts that the object mentions.
pub(super) fn add_to(gap: &mut Gap, (kind, key): &ObjectRef, objects: &ObjectSet) {
    if *kind == Kind::Namespace {
        gap.objects.insert(words::of_namespace(&key.name));
        return;
    }
    let relations = objects.relations(*kind, key);
    gap.objects.insert(key.name.clone());
    gap.objects.extend(words::of_references(&relations.targets));
    // The names of a route's parent Gateways are left out, since they would link the change to unrelated routes of
    // those Gateways.
    gap.words.extend(words::of_references(relations.used().chain(&relations.targets)));
    gap.words.extend(words::hosts(&relations));
    gap.is_wide |= words::is_wide(*kind, &relations);
}
