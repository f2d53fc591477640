//! The schema of GRPCRoute.

use super::pattern::{GRPC_METHOD, GRPC_SERVICE};
use super::references::{backend_fields, header_name, hostname, parents, section_name, with_port_rule};
use super::rules::{WithinField, max_128_matches, unique_names, violated};
use super::session::persistence;
use super::{
    Field, Node, Pattern, Schema, filters, int32, list, object, optional, required, string, string_enum,
};

pub(super) fn spec() -> Schema {
    object([
        optional("hostnames", list(hostname()).max(16)),
        optional("parentRefs", parents()),
        optional("rules", route_rules()),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

fn route_rules() -> Schema {
    let rule = object([
        optional("name", section_name()),
        optional("matches", list(route_match()).max(64)),
        optional("filters", filters::grpc()),
        optional("backendRefs", list(backend_ref(filters::grpc())).max(16)),
        optional("sessionPersistence", persistence()),
    ]);
    list(rule)
        .max(16)
        .rule(
            "While 16 rules and 64 matches per rule are allowed, the total number of matches across all rules in a route must be less than 128",
            max_128_matches,
        )
        .hint("split the rules across several routes")
        .rule("Rule name must be unique within the route", unique_names)
}

/// Returns the schema of a backendRef with weight and filters, in which HTTPRoute and GRPCRoute differ only by the filters.
pub(super) fn backend_ref(filters: Schema) -> Schema {
    let [group, kind, name, namespace, port] = backend_fields();
    let weight: Field = optional("weight", int32().min(0).max(1_000_000)).default(1);
    with_port_rule(object([group, kind, name, namespace, port, weight, optional("filters", filters)]))
}

fn route_match() -> Schema {
    let header = object([
        optional("type", string_enum(&["Exact", "RegularExpression"])).default("Exact"),
        required("name", header_name()),
        required("value", string().min(1).max(4096)),
    ]);
    object([optional("method", method_match()), optional("headers", list(header).max(16).keyed(&["name"]))])
}

fn method_match() -> Schema {
    object([
        optional("type", string_enum(&["Exact", "RegularExpression"])).default("Exact"),
        optional("service", string().max(1024)),
        optional("method", string().max(1024)),
    ])
    .rule("One or both of 'service' or 'method' must be specified", |method| {
        violated(!method.has("service") && !method.has("method"))
    })
    .rule(
        r"service must only contain valid characters (matching ^(?i)\.?[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)*$)",
        |method| violated(is_invalid_exact(method, "service", &GRPC_SERVICE)).within("service"),
    )
    .hint("must be a gRPC service such as package.Service")
    .rule("method must only contain valid characters (matching ^[A-Za-z_][A-Za-z_0-9]*$)", |method| {
        violated(is_invalid_exact(method, "method", &GRPC_METHOD)).within("method")
    })
}

/// Returns whether an exact match has a value that can never match.
fn is_invalid_exact(method: &Node, field: &str, pattern: &Pattern) -> bool {
    method.text("type") == Some("Exact") && method.text(field).is_some_and(|text| !pattern.is_match(text))
}
