//! The schema of TCPRoute and UDPRoute.

use super::references::{backend_fields, parents, section_name, with_port_rule};
use super::{Schema, int32, list, object, optional, required, string_enum};

pub(super) fn spec() -> Schema {
    object([
        optional("parentRefs", parents()),
        required("rules", rules()),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

/// Returns the schema of the rules, of which there is one.
pub(super) fn rules() -> Schema {
    let [group, kind, name, namespace, port] = backend_fields();
    let weight = optional("weight", int32().min(0).max(1_000_000)).default(1);
    let backend_ref = with_port_rule(object([group, kind, name, namespace, port, weight]));
    let rule =
        object([optional("name", section_name()), required("backendRefs", list(backend_ref).min(1).max(16))]);
    list(rule).min(1).max(1)
}
