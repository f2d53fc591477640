//! The schema of ListenerSet.

use super::references::{group, kind, namespace, object_name};
use super::{Schema, gateway, object, optional, required};
use crate::types;

pub(super) fn spec() -> Schema {
    let parent = object([
        optional("group", group()).default(types::GROUP),
        optional("kind", kind()).default("Gateway"),
        required("name", object_name()),
        optional("namespace", namespace()),
    ]);
    object([required("parentRef", parent), required("listeners", gateway::listeners(gateway::listener()))])
}
