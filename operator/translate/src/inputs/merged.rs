//! Keeps the objects made from Ingresses in the same maps as the users' own, so that an update touches only the changed entries.

use std::sync::Arc;

use postern_api::kinds::{self, AnyObject, Kind, ObjectSet, Objects};
use postern_api::types::{Ingress, IngressClass, Service};

use crate::snapshot::Snapshot;

/// The objects of the kinds that Ingresses are converted into.
#[derive(Debug, Default)]
pub(crate) struct Merged {
    /// The users' objects, as of the last call of [`Self::expand`].
    given: ObjectSet,
    /// The users' objects and those made from Ingresses.
    all: ObjectSet,
}

macro_rules! converted_kinds {
    ($($field:ident $kind:expr,)+) => {
        /// The kinds that Ingresses are converted into.
        pub(crate) const KINDS: &[Kind] = &[$($kind),+];

        impl Merged {
            /// Returns `objects` with its Ingresses replaced by the objects that were made from them.
            fn with(&mut self, objects: &ObjectSet) -> ObjectSet {
                $(
                    let before = std::mem::replace(&mut self.given.$field, objects.$field.clone());
                    for change in before.changes(&objects.$field).filter(|it| !it.key.is_converted()) {
                        self.all.$field.set(change.key, change.new.cloned());
                    }
                )+
                ObjectSet { $($field: self.all.$field.clone(),)+ ingresses: Objects::default(), ..objects.clone() }
            }
        }
    };
}

converted_kinds! {
    access_policies Kind::AccessPolicy,
    backend_policies Kind::BackendPolicy,
    backend_tls_policies Kind::BackendTlsPolicy,
    http_routes Kind::HttpRoute,
    own_filters Kind::OwnFilter,
    rate_limit_policies Kind::RateLimitPolicy,
    tcp_routes Kind::TcpRoute,
    tls_routes Kind::TlsRoute,
    traffic_policies Kind::TrafficPolicy,
    udp_routes Kind::UdpRoute,
    x_backends Kind::XBackend,
}

impl Merged {
    /// Returns `snapshot` with its Ingresses replaced by the objects that were made from them.
    pub(crate) fn expand(&mut self, snapshot: &Snapshot) -> Snapshot {
        Snapshot { objects: self.with(&snapshot.objects), ..snapshot.clone() }
    }

    /// Adds an object that was made from an Ingress to a snapshot, unless it is currently not in force because the routes that it
    /// needs are not served.
    pub(crate) fn copy_to(&self, snapshot: &mut Snapshot, object: &AnyObject) {
        if self.has(object) {
            snapshot.objects.insert(object.clone());
        }
    }

    /// Returns whether an object that was made from an Ingress is currently in the set.
    fn has(&self, object: &AnyObject) -> bool {
        self.all.get(object.kind(), &object.key()).is_some()
    }

    /// Adds an object that was made from an Ingress.
    pub(crate) fn add(&mut self, object: &AnyObject) {
        self.all.insert(object.clone());
    }

    /// Adds or removes an object that was made from an Ingress. Returns whether that is a change.
    pub(crate) fn set(&mut self, object: &AnyObject, is_wanted: bool) -> bool {
        match (self.has(object), is_wanted) {
            (false, true) => _ = self.all.insert(object.clone()),
            (true, false) => self.all.remove(object.kind(), &object.key()),
            _ => return false,
        }
        true
    }
}

/// Returns a snapshot with only the kinds that the conversion of Ingresses reads, so that the conversion need not compare the
/// other kinds for changes. `of_class` returns synthetic Ingresses to add for an IngressClass, given all Services.
pub(crate) fn for_conversion(
    snapshot: &Snapshot,
    of_class: impl Fn(&str, &IngressClass, &Objects<Service>) -> Vec<Ingress>,
) -> Snapshot {
    let all = &snapshot.objects;
    let adopted = snapshot.settings.annotations.as_ref().map(|settings| settings.adopt(&all.ingress_classes));
    let classes = adopted.unwrap_or_default();
    let mut objects = ObjectSet {
        ingresses: all.ingresses.clone(),
        ingress_classes: classes.clone(),
        gateways: all.gateways.clone(),
        namespaces: all.namespaces.clone(),
        services: all.services.clone(),
        config_maps: all.config_maps.clone(),
        secrets: all.secrets.clone(),
        reference_grants: all.reference_grants.clone(),
        traffic_policies: all.traffic_policies.clone(),
        invalid: all.invalid.clone(),
        ..ObjectSet::default()
    };
    for ingress in classes.iter().flat_map(|(key, class)| of_class(&key.name, class, &all.services)) {
        objects.ingresses.insert(kinds::key(&ingress.metadata), Arc::new(ingress));
    }
    Snapshot { objects, settings: snapshot.settings.clone(), ..Snapshot::default() }
}
