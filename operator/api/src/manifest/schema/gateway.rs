//! The schema of Gateway.

use std::net::IpAddr;

use serde_json::json;

use super::pattern::{ADDRESS_TYPE, DNS_SUBDOMAIN, HOSTNAME, LABEL_KEY, LABEL_VALUE, PREFIXED, PROTOCOL};
use super::references::{
    any_object, group, hostname, kind, local_object, namespaces, object_name, port, secret, section_name,
};
use super::rules::{WithinField, duplicates, violated, violating_items, violating_keys};
use super::{
    Node, RelativePath, Schema, filters, list, map, object, optional, required, string, string_enum,
};
use crate::types;

pub(super) fn spec() -> Schema {
    let allowed_listeners = object([namespaces(&["All", "Selector", "Same", "None"], "None")]);
    // The Gateway API has this rule for Gateways alone.
    let listener = listener().rule("filters may only be set when protocol is HTTP or HTTPS", |listener| {
        violated(listener.has("filters") && !has_protocol(listener, &["HTTP", "HTTPS"])).within("filters")
    });
    object([
        required("gatewayClassName", object_name()),
        required("listeners", listeners(listener)),
        optional("addresses", addresses()),
        optional("allowedListeners", allowed_listeners),
        optional("defaultScope", string_enum(&["All", "None"])),
        optional("infrastructure", infrastructure()),
        optional("tls", tls()),
    ])
}

/// A listener of a Gateway or a ListenerSet.
pub(super) fn listener() -> Schema {
    let route_kind = object([optional("group", group()).default(types::GROUP), required("kind", kind())]);
    let allowed_routes = object([
        namespaces(&["All", "Selector", "Same"], "Same"),
        optional("kinds", list(route_kind).max(8)),
    ]);
    object([
        required("name", section_name()),
        required("port", port()),
        required("protocol", string().min(1).max(255).pattern(&PROTOCOL)),
        optional("hostname", hostname()),
        optional("tls", listener_tls()),
        optional("allowedRoutes", allowed_routes).default(json!({ "namespaces": { "from": "Same" } })),
        optional("filters", filters::listener()),
    ])
}

/// Returns the schema of `listeners` of a Gateway or a ListenerSet.
pub(super) fn listeners(listener: Schema) -> Schema {
    list(listener)
        .min(1)
        .max(64)
        .keyed(&["name"])
        .rule("tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']", |listeners| {
            violating_items(listeners, |_, it| has_protocol(it, &["HTTP", "TCP", "UDP"]) && it.has("tls"))
                .within("tls")
        })
        .hint("remove tls, or make the protocol HTTPS or TLS")
        .rule("tls mode must be Terminate for protocol HTTPS", |listeners| {
            violating_items(listeners, |_, it| {
                has_protocol(it, &["HTTPS"]) && tls_mode(it).is_some_and(|tls_mode| tls_mode != "Terminate")
            })
            .within("tls")
            .within("mode")
        })
        .hint("to pass TLS through, make the protocol TLS")
        .rule("tls mode must be set for protocol TLS", |listeners| {
            violating_items(listeners, |_, it| has_protocol(it, &["TLS"]) && tls_mode(it).is_none())
        })
        .hint("add tls with mode Terminate or Passthrough")
        .rule("hostname must not be specified for protocols ['TCP', 'UDP']", |listeners| {
            violating_items(listeners, |_, it| has_protocol(it, &["TCP", "UDP"]) && it.has("hostname"))
                .within("hostname")
        })
        .hint("remove hostname: TCP and UDP traffic has no hostname")
        .rule("Listener name must be unique within the Gateway", |listeners| {
            duplicates(listeners, |one, other| one.text("name") == other.text("name"))
        })
        .rule("Combination of port, protocol and hostname must be unique for each listener", |listeners| {
            duplicates(listeners, |one, other| {
                one.integer("port") == other.integer("port")
                    && one.text("protocol") == other.text("protocol")
                    && one.text("hostname") == other.text("hostname")
            })
        })
}

fn has_protocol(listener: &Node, protocols: &[&str]) -> bool {
    listener.text("protocol").is_some_and(|protocol| protocols.contains(&protocol))
}

fn tls_mode(listener: &Node) -> Option<&str> {
    listener.field("tls")?.text("mode")
}

fn listener_tls() -> Schema {
    object([
        optional("mode", string_enum(&["Terminate", "Passthrough"])).default("Terminate"),
        optional("certificateRefs", list(secret()).max(64)),
        optional("options", map(string().max(4096)).max(16)),
    ])
    .rule("certificateRefs or options must be specified when mode is Terminate", |tls| {
        let options = tls.field("options").map_or(0, |options| options.entries().len());
        let nothing = tls.items("certificateRefs").is_empty() && options == 0;
        violated(tls.text("mode") == Some("Terminate") && nothing)
    })
    .hint("add certificateRefs with the name of a Secret of type kubernetes.io/tls")
}

fn addresses() -> Schema {
    let routability = string().max(253).rule(
        "Routability must be empty, Cluster, or an implementation-specific prefixed path; k8s.io and its subdomains are reserved",
        |routability| violated(!routability.as_text().is_none_or(is_routability)),
    );
    let address = object([
        optional("type", string().min(1).max(253).pattern(&ADDRESS_TYPE)).default("IPAddress"),
        optional("value", string().max(253)),
        optional("routability", routability),
    ])
    // The Gateway API's CRD states this as a `oneOf`, which has no message of its own.
    .rule("value must be an IPv4 or IPv6 address when type is IPAddress", |address| {
        let value = address.text("value").filter(|_| has_type(address, "IPAddress"));
        violated(value.is_some_and(|value| value.parse::<IpAddr>().is_err())).within("value")
    })
    .hint("for a DNS name, set type to Hostname")
    .rule(
        r"Hostname value must be empty or contain only valid characters (matching ^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$)",
        |address| {
            let value = address.text("value").filter(|_| has_type(address, "Hostname"));
            violated(value.is_some_and(|value| !HOSTNAME.is_match(value))).within("value")
        },
    )
    .hint("omit value to have a hostname assigned");
    list(address)
        .max(16)
        .rule("IPAddress values must be unique", |addresses| duplicate_values(addresses, "IPAddress"))
        .rule("Hostname values must be unique", |addresses| duplicate_values(addresses, "Hostname"))
}

fn has_type(address: &Node, kind: &str) -> bool {
    address.text("type") == Some(kind)
}

fn duplicate_values(addresses: &Node, kind: &str) -> Vec<RelativePath> {
    duplicates(addresses, |one, other| {
        has_type(one, kind)
            && has_type(other, kind)
            && one.has("value")
            && one.text("value") == other.text("value")
    })
    .within("value")
}

fn is_routability(text: &str) -> bool {
    let domain = text.split('/').next().unwrap_or_default();
    let reserved = domain == "k8s.io" || domain.ends_with(".k8s.io");
    let prefixed = PREFIXED.is_match(text) && DNS_SUBDOMAIN.is_match(domain) && domain.len() <= 253;
    text.is_empty() || text == "Cluster" || (prefixed && !reserved)
}

fn infrastructure() -> Schema {
    let labels = map(string().max(63).pattern(&LABEL_VALUE))
        .max(8)
        .rule(
            "Label keys must be in the form of an optional DNS subdomain prefix followed by a required name segment of up to 63 characters.",
            malformed_keys,
        )
        .rule(
            "If specified, the label key's prefix must be a DNS subdomain not longer than 253 characters in total.",
            long_prefixes,
        );
    let annotations = map(string().max(4096))
        .max(16)
        .rule(
            "Annotation keys must be in the form of an optional DNS subdomain prefix followed by a required name segment of up to 63 characters.",
            malformed_keys,
        )
        .rule(
            "If specified, the annotation key's prefix must be a DNS subdomain not longer than 253 characters in total.",
            long_prefixes,
        );
    object([
        optional("labels", labels),
        optional("annotations", annotations),
        optional("parametersRef", local_object()),
    ])
}

fn malformed_keys(labels: &Node) -> Vec<RelativePath> {
    violating_keys(labels, |key| !LABEL_KEY.is_match(key))
}

fn long_prefixes(labels: &Node) -> Vec<RelativePath> {
    violating_keys(labels, |key| key.split('/').next().is_some_and(|prefix| prefix.chars().count() >= 253))
}

/// The schema of `spec.tls`: the client certificate for backends, and validation of clients.
fn tls() -> Schema {
    let backend = object([optional("clientCertificateRef", secret())]);
    let per_port = object([required("port", port()), required("tls", frontend_tls())]);
    let per_port = list(per_port)
        .max(64)
        .keyed(&["port"])
        .rule("Port for TLS configuration must be unique within the Gateway", |ports| {
            duplicates(ports, |one, other| one.integer("port") == other.integer("port"))
        });
    let frontend = object([required("default", frontend_tls()), optional("perPort", per_port)]);
    object([optional("backend", backend), optional("frontend", frontend)])
}

fn frontend_tls() -> Schema {
    let validation = object([
        required("caCertificateRefs", list(any_object()).min(1).max(16)),
        optional("mode", string_enum(&["AllowValidOnly", "AllowInsecureFallback"])).default("AllowValidOnly"),
    ]);
    object([optional("validation", validation)])
}
