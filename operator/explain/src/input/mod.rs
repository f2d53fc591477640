//! The objects that are explained, and the search for a Gateway among them.

mod clusters;
pub mod gaps;
mod pods;
pub(crate) mod tables;

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use postern_config::{BackendKey, BackendKind, Config, ObjectKey, RouteName, SharedMap};
use postern_translate::Translation;
use postern_translate::kinds::{Kind, ObjectRef};
use postern_translate::manifest::{self, ManifestError, Origin};
use postern_translate::shadows::{self, Shadows};
use postern_translate::snapshot::{CONTROLLER_NAME, Snapshot};
use postern_translate::workload::sliced_service;

pub use self::clusters::Clusters;
pub use self::pods::Pods;
pub use self::tables::Tables;
use crate::conditions::Finding;

/// The value of a credential in the placeholder for a Secret that was not read.
pub const UNREAD_VALUE: &str = "unread";

/// Objects by kind and name.
pub type Assumed = BTreeSet<ObjectRef>;

/// A Service or a ServiceImport, by kind and name.
pub type ServiceKey = (BackendKind, ObjectKey);

/// Returns the Service or ServiceImport whose EndpointSlices have the endpoints of a backend.
pub fn service_of(BackendKey { kind, object, .. }: &BackendKey) -> ServiceKey {
    sliced_service(CONTROLLER_NAME, *kind, object)
}

/// Objects and their translation.
#[derive(Clone, Default)]
pub struct Input {
    /// The objects, with the settings for their translation.
    pub snapshot: Snapshot,
    /// The file and line of each object, by kind and name.
    pub origins: SharedMap<ObjectRef, Origin>,
    /// The configuration of each Gateway, and the statuses.
    pub translation: Translation,
    /// Services and ServiceImports whose endpoints are unknown, since the input has no EndpointSlice of them.
    pub unknown_endpoints: BTreeSet<ServiceKey>,
    /// Whether an invalid object was left out.
    pub has_errors: bool,
    /// Whether `serve` would not start with the files.
    pub is_unservable: bool,
    /// Whether a file below a folder could not be read, or a kind of a cluster.
    pub is_incomplete: bool,
    /// Whether there may be more objects: those of a cluster that its user may not read, or routes that only Helm can render.
    pub is_partial: bool,
    /// The parts of the files or the cluster that were not read or not applied.
    pub gaps: Vec<gaps::Gap>,
    /// The differences between the statuses in a cluster and those that follow from its objects.
    pub differences: Vec<Finding>,
    /// What is wrong with the objects of files.
    pub errors: Vec<ManifestError>,
    /// The objects that are only placeholders, because the files have them encrypted or leave them to Helm or a controller.
    pub assumed: Assumed,
    /// The objects that the files define more than once.
    pub duplicates: Vec<manifest::Duplicate>,
    /// The clusters whose files are mixed in the input.
    pub clusters: Clusters,
    /// The pods of the workloads in files.
    pub pods: Pods,
    /// The namespace that is [selected](Self::select), if any.
    pub namespace: Option<String>,
    /// The routing tables of the Gateways.
    pub tables: Tables,
}

/// Why no Gateway can be explained.
#[derive(Debug, thiserror::Error)]
pub enum GatewayError {
    /// No Gateway has the name.
    #[error("no Gateway `{name}` in the {place}")]
    Missing {
        /// The name, as it was asked for.
        name: String,
        /// Where the Gateway was looked for: `cluster` or `input`.
        place: &'static str,
        /// What the user can do about it.
        hint: String,
    },
    /// Postern does not serve the Gateway, or several Gateways fit.
    #[error("{fact}")]
    Choice {
        /// Why no single served Gateway was found.
        fact: String,
        /// What the user can do about it.
        hint: String,
    },
    /// The data plane of the Gateway could not start.
    #[error("cannot explain Gateway `{0}`: {1}")]
    Pipeline(ObjectKey, io::Error),
}

impl Input {
    /// Returns whether the objects are those of a cluster.
    pub fn is_live(&self) -> bool {
        self.snapshot.settings.is_in_cluster()
    }

    /// Returns where the objects are from, for messages.
    pub fn place(&self) -> &'static str {
        if self.is_live() { "cluster" } else { "input" }
    }

    /// Returns the Gateways and ListenerSets of a cluster that routes name, and that its user may not read.
    pub fn unreadable_gateways(&self) -> BTreeSet<&ObjectKey> {
        let parents = self.gaps.iter().filter(|_| self.is_live()).filter_map(|gap| gap.parent.as_ref());
        parents.map(|(_, key)| key).collect()
    }

    /// Returns the name of a Gateway's class.
    pub fn class_of(&self, gateway: &ObjectKey) -> &str {
        self.snapshot.objects.gateways.get(gateway).map_or("", |it| &it.spec.gateway_class_name)
    }

    /// Returns the file and the line of an object.
    pub fn origin(&self, kind: Kind, key: &ObjectKey) -> Option<String> {
        self.origins.get(&(kind, key.clone())).map(ToString::to_string)
    }

    /// Adds the condition `postern.dev/Shadowed` to the routes of files, as an operator would. A cluster's routes have it.
    pub fn mark_shadowed(&mut self) {
        if self.is_live() || self.clusters.are_mixed() {
            return;
        }
        let shadowed = Shadows::default().follow(&self.translation, &|| true);
        for (name, messages) in &shadowed {
            if let Some(status) = self.translation.statuses.routes.get_mut(name) {
                shadows::mark(Arc::make_mut(status), messages);
            }
        }
    }

    /// Returns the Gateways of a namespace and those that have its routes, listeners or backends, or else all Gateways.
    pub fn gateways_of(&self, namespace: Option<&str>) -> BTreeSet<&ObjectKey> {
        let plans = &self.translation.plans;
        let Some(only) = namespace else { return plans.keys().collect() };
        // Look at the objects too: routes and ListenerSets that a Gateway does not accept are not in its configuration.
        let objects = &self.snapshot.objects;
        let routes = objects.routes().filter(|route| route.key.namespace == only);
        let sets = objects.listener_sets.iter().filter(|(key, _)| key.namespace == only);
        let mut named = BTreeSet::from_iter(sets.filter_map(|(_, set)| set.spec.parent_ref.gateway(only)));
        named.extend(routes.flat_map(|route| route.parent_refs).filter_map(|parent| parent.gateway(only)));
        let mut used = BTreeSet::new();
        for (gateway, plan) in plans {
            let routes =
                plan.config.routes.keys().chain(plan.config.layer4_routes.keys()).map(|route| &route.key);
            let backends = plan.config.backends.keys().map(|backend| &backend.object);
            if named.contains(gateway)
                || routes.chain(backends).chain([gateway]).any(|key| key.namespace == only)
            {
                used.insert(gateway);
            }
        }
        used
    }

    /// Leaves out the Gateways that `namespace` does not use. The remaining Gateways keep the routes of all namespaces, since any
    /// of those may take requests from the routes of `namespace`.
    pub fn select(&mut self, namespace: &str) {
        let used = BTreeSet::from_iter(self.gateways_of(Some(namespace)).into_iter().cloned());
        self.translation.plans.retain(|gateway, _| used.contains(gateway));
        self.namespace = Some(namespace.into());
    }

    /// Returns whether a route at a Gateway is listed: one of the two has to be in the selected namespace.
    pub fn shows(&self, gateway: &ObjectKey, route: &RouteName) -> bool {
        self.namespace.as_ref().is_none_or(|only| gateway.namespace == *only || route.key.namespace == *only)
    }

    /// Returns the configuration of every Gateway, or of `chosen` alone. Fails if Postern serves no such Gateway.
    pub fn plans(&self, chosen: Option<&ObjectKey>) -> Result<Vec<(&ObjectKey, &Config)>, GatewayError> {
        let plans = self.translation.plans.iter().map(|(key, plan)| (key, &*plan.config));
        let found = Vec::from_iter(plans.filter(|(key, _)| chosen.is_none_or(|chosen| chosen == *key)));
        match chosen {
            Some(chosen) if found.is_empty() => Err(self.unserved(chosen.to_string(), |key| key == chosen)),
            _ => Ok(found),
        }
    }

    /// Returns the Gateway of a name, in whichever namespace. Fails unless Postern serves exactly one.
    pub fn gateway_named(&self, name: &str) -> Result<ObjectKey, GatewayError> {
        let found = Vec::from_iter(self.translation.plans.keys().filter(|key| key.name == name));
        match found[..] {
            [key] => Ok(key.clone()),
            [] => Err(self.unserved(name.into(), |key| key.name == name)),
            _ => Err(GatewayError::Choice {
                fact: format!("several namespaces have a Gateway `{name}`"),
                hint: self.choice(found),
            }),
        }
    }

    /// Returns why Postern serves no Gateway for which `is_meant` holds.
    fn unserved(&self, name: String, is_meant: impl Fn(&ObjectKey) -> bool) -> GatewayError {
        let objects = &self.snapshot.objects;
        let hint = self.choice(self.translation.plans.keys());
        let invalid = objects.invalid.iter().find(|((kind, key), _)| *kind == Kind::Gateway && is_meant(key));
        let fact = match (objects.gateways.keys().find(|key| is_meant(key)), invalid) {
            (Some(key), _) if self.translation.statuses.gateways.contains_key(key) => {
                format!("the selected namespace does not use Gateway `{key}`")
            }
            (Some(key), _) => format!("Gateway `{key}` belongs to another controller"),
            (None, Some(((_, key), why))) => format!("Gateway `{key}` is invalid: {why}"),
            (None, None) => match self.unreadable_gateways().into_iter().find(|key| is_meant(key)) {
                Some(key) => format!("Gateway `{key}` cannot be read"),
                None => return GatewayError::Missing { name, place: self.place(), hint },
            },
        };
        GatewayError::Choice { fact, hint }
    }

    fn choice<'k>(&self, gateways: impl IntoIterator<Item = &'k ObjectKey>) -> String {
        match Vec::from_iter(gateways.into_iter().map(|key| format!("`{key}`"))).join(", ") {
            names if names.is_empty() => format!("the {} has no Gateway that Postern serves", self.place()),
            names => format!("choose one of {names}"),
        }
    }
}
