//! Follows `ExtensionRef`s to AccessPolicies. Such a filter attaches nothing: it makes its rule fail unless the policy protects it.

use std::collections::BTreeSet;

use postern_api::types::{AccessPolicy, AccessPolicySpec, HttpFilter};
use postern_config::{ObjectKey, PolicyName};

use super::{Position, extension, known, own, paired};
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};

/// Returns the name of the AccessPolicy that a filter refers to; `None` if it is any other filter.
pub(super) fn named(filter: &HttpFilter) -> Option<&str> {
    extension::<AccessPolicySpec>(filter)
}

/// Returns the AccessPolicies that the filters of a rule in `namespace` require. Adds what is wrong with those filters to
/// `refusals`.
pub(crate) fn of_rule(
    inputs: &Inputs<'_>,
    namespace: &str,
    filters: &[HttpFilter],
    refusals: &mut Vec<Refusal>,
) -> Vec<PolicyName> {
    let mut required = BTreeSet::new();
    for (filter, name) in filters.iter().filter_map(|filter| Some((filter, named(filter)?))) {
        let key = ObjectKey::new(namespace, name);
        refusals.extend(known(&filter.unknown).and(paired(filter)).and(own::check_fields(filter)).err());
        let policy = inputs.get::<AccessPolicy>(&key);
        if policy.is_none() {
            let why = inputs.why_absent::<AccessPolicy>(&key);
            refusals.push(Reason::BackendNotFound.because(format!("AccessPolicy `{key}` {why}")));
        } else if !policy.is_some_and(AccessPolicySpec::has_check) {
            refusals.push(Reason::ReferenceUnresolved.because(format!(
                "AccessPolicy `{key}` is required and has no check, so requests get 500: add a check to it, or remove the filter"
            )));
        }
        required.insert(key.to_string());
    }
    required.into_iter().collect()
}

/// Refuses a reference to an AccessPolicy outside of the filters of a rule.
pub(super) fn misplaced(name: &str, position: Position) -> Refusal {
    let (place, fix) = match position {
        Position::Listener => {
            ("a listener", "remove the filter, and name the listener in the policy's `targetRefs`")
        }
        Position::Backend | Position::Rule => ("a backendRef", "move the filter to the rule"),
    };
    Reason::InvalidKind.because(format!("AccessPolicy `{name}` cannot be a filter of {place}: {fix}"))
}
