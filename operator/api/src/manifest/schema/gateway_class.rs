//! The schema of GatewayClass.

use super::pattern::CONTROLLER;
use super::references::any_object;
use super::{Schema, object, optional, required, string};

pub(super) fn spec() -> Schema {
    object([
        required("controllerName", string().min(1).max(253).pattern(&CONTROLLER)),
        optional("description", string().max(64)),
        optional("parametersRef", any_object()),
    ])
}
