//! Keeps the converted objects in the same maps as the users' own, so that a change costs only what it changes.

use postern_api::kinds::{AnyObject, ObjectSet, Objects};

use crate::inputs::annotated::is_converted;

/// The objects of the kinds that Ingresses are converted into.
#[derive(Debug, Default)]
pub(super) struct Merged {
    /// Those of the users, as of the last call of [`Self::with`].
    given: ObjectSet,
    /// The same, and the converted ones.
    all: ObjectSet,
}

macro_rules! converted_kinds {
    ($($field:ident $kind:literal,)+) => {
        /// The kinds that Ingresses are converted into.
        pub(super) const KINDS: &[&str] = &[$($kind),+];

        impl Merged {
            /// Returns a set of objects with the converted ones in place of its Ingresses.
            pub(super) fn with(&mut self, objects: &ObjectSet) -> ObjectSet {
                $(
                    let before = std::mem::replace(&mut self.given.$field, objects.$field.clone());
                    for change in before.changes(&objects.$field).filter(|it| !is_converted(it.key)) {
                        self.all.$field.set(change.key, change.new.cloned());
                    }
                )+
                ObjectSet { $($field: self.all.$field.clone(),)+ ingresses: Objects::default(), ..objects.clone() }
            }
        }
    };
}

converted_kinds! {
    access_policies "AccessPolicy",
    backend_policies "BackendPolicy",
    backend_tls_policies "BackendTLSPolicy",
    http_routes "HTTPRoute",
    own_filters "HTTPFilter",
    rate_limit_policies "RateLimitPolicy",
    tls_routes "TLSRoute",
    traffic_policies "TrafficPolicy",
    x_backends "XBackend",
}

impl Merged {
    /// Returns whether a converted object is there.
    pub(super) fn has(&self, kind: &str, object: &AnyObject) -> bool {
        self.all.get(kind, &object.key()).is_some()
    }

    /// Adds a converted object, or removes it. Returns whether that is a change.
    pub(super) fn set(&mut self, kind: &str, object: &AnyObject, is_wanted: bool) -> bool {
        match (self.has(kind, object), is_wanted) {
            (false, true) => _ = self.all.insert(object.clone()),
            (true, false) => self.all.remove(kind, &object.key()),
            _ => return false,
        }
        true
    }
}
