//! The schema of TLSRoute.

use std::net::IpAddr;

use super::references::{hostname, parents};
use super::rules::violating_items;
use super::{Schema, list, object, optional, required, string_enum, tcp_route};

pub(super) fn spec() -> Schema {
    object([
        required("hostnames", hostnames()),
        optional("parentRefs", parents()),
        required("rules", tcp_route::rules()),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

/// Returns the schema of `v1alpha2`, in which a route without hostnames takes all server names of its listeners.
pub(super) fn alpha2_spec() -> Schema {
    object([
        optional("hostnames", list(hostname()).max(1024)),
        optional("parentRefs", parents()),
        required("rules", tcp_route::alpha2_rules()),
        optional("useDefaultGateways", string_enum(&["All", "None"])),
    ])
}

fn hostnames() -> Schema {
    list(hostname())
        .min(1)
        .max(1024)
        .rule("Hostnames cannot contain an IP", |hostnames| {
            violating_items(hostnames, |_, hostname| {
                hostname.as_text().is_some_and(|text| text.parse::<IpAddr>().is_ok())
            })
        })
        .hint("TLS clients send no server name when they connect to an address")
}
