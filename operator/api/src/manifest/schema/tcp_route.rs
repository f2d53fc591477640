//! The schema of TCPRoute and UDPRoute.

use super::references::{backend_fields, parents, section_name, with_port_rule};
use super::rules::unique_names;
use super::{Schema, int32, list, object, optional, required, string_enum};

pub(super) fn spec() -> Schema {
    with_rules(rules())
}

/// Returns the schema of `v1alpha2`.
pub(super) fn alpha2_spec() -> Schema {
    with_rules(alpha2_rules())
}

fn with_rules(rules: Schema) -> Schema {
    object([
        optional("parentRefs", parents()),
        required("rules", rules),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

/// Returns the schema of `rules`, which must have exactly one item.
pub(super) fn rules() -> Schema {
    list(rule()).min(1).max(1)
}

/// Returns the schema of the rules in `v1alpha2`, which admits several.
pub(super) fn alpha2_rules() -> Schema {
    list(rule()).min(1).max(16).rule("Rule name must be unique within the route", unique_names)
}

fn rule() -> Schema {
    let [group, kind, name, namespace, port] = backend_fields();
    let weight = optional("weight", int32().min(0).max(1_000_000)).default(1);
    let backend_ref = with_port_rule(object([group, kind, name, namespace, port, weight]));
    object([optional("name", section_name()), required("backendRefs", list(backend_ref).min(1).max(16))])
}
