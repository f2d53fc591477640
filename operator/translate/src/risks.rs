//! Input that is valid and served, but unsafe. Statuses carry each risk as a warning, and `postern lint` lists it with its field.

use std::fmt;
use std::sync::Arc;

use postern_config::{ObjectKey, SharedMap};

/// Something valid that protects or serves less than it seems to.
#[derive(Clone, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub struct Risk {
    /// The field, such as `spec.rules[0]`.
    pub path: String,
    /// What happens, without a full stop. It can be understood without the field.
    pub fact: String,
    /// What to do.
    pub hint: &'static str,
    /// Whether data planes refuse the requests because of it, so that it cannot be intended.
    pub is_refused: bool,
    /// Whether a guard misses the requests that it was written for, which cannot be intended either.
    pub defeats_guard: bool,
}

impl fmt::Display for Risk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.fact, self.hint)
    }
}

/// A risk of an object at a Gateway.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct ObjectRisk {
    /// The kind of the object, as in `kind:`.
    pub kind: &'static str,
    /// The object. It is one that a user wrote, and never one that an Ingress is converted into.
    pub object: ObjectKey,
    /// The Gateway.
    pub gateway: ObjectKey,
    /// The risk.
    pub risk: Risk,
}

/// The risks of all objects, each with the number of results that report it.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Risks(SharedMap<Arc<ObjectRisk>, i32>);

impl Risks {
    /// Returns each risk once, in the order of kind and name.
    pub fn iter(&self) -> impl Iterator<Item = &ObjectRisk> {
        self.0.keys().map(Arc::as_ref)
    }

    /// Returns the risks of one object.
    pub(crate) fn of(&self, kind: &'static str, object: &ObjectKey) -> Vec<&ObjectRisk> {
        let start = ObjectRisk {
            kind,
            object: object.clone(),
            gateway: ObjectKey::new("", ""),
            risk: Risk::default(),
        };
        let rest = self.0.range(start..).map(|(found, _)| &**found);
        rest.take_while(|found| found.kind == kind && found.object == *object).collect()
    }

    /// Returns the risks that have come or gone since `before`.
    pub(crate) fn changed_since<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = &'a ObjectRisk> {
        before.0.changed_keys(&self.0).map(Arc::as_ref)
    }

    /// Adds risks where `more` is 1, and takes them back where it is -1.
    pub(crate) fn count<'a>(&mut self, risks: impl IntoIterator<Item = &'a Arc<ObjectRisk>>, more: i32) {
        for risk in risks {
            let count = self.0.get(risk).unwrap_or(&0) + more;
            self.0.set(risk, (count > 0).then_some(count));
        }
    }
}
