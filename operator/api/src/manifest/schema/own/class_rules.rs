//! Rust versions of the CEL rules on policies for a GatewayClass. A mistake in such a policy would close every Gateway of the class.

use std::net::Ipv4Addr;

use super::rules::Violations;
use crate::manifest::schema::RelativePath;
use crate::manifest::schema::rules::{WithinField, violated};
use crate::manifest::tree::Node;
use crate::types::is_network;
use crate::types::own::rules as cel;

pub(super) const COUNTERPARTS: &[(cel::CelRule, Violations)] = &[
    (cel::EXEMPTION_OF_CLASS, |target| {
        let labels = target.field("exemptNamespaces").and_then(|it| it.field("matchLabels"));
        violated(labels.is_some_and(|it| !is_class(target) || it.entries().is_empty()))
            .within("exemptNamespaces")
    }),
    (cel::ONLY_CLASSES, |spec| {
        let targets = spec.items("targetRefs");
        let has_other = targets.iter().any(|it| !is_class(it) || it.has("sectionName"));
        of_class(spec, has_other || targets.len() > 16 || !spec.items("targetSelectors").is_empty())
            .within("targetRefs")
    }),
    (cel::CHECK_OF_CLASS, |spec| {
        let checks = ["addresses", "csrf", "authentication", "authorization", "external"];
        of_class(spec, !checks.iter().any(|check| spec.has(check)))
    }),
    (cel::CLASS_IS_FINAL, |spec| {
        of_class(spec, spec.field("replaceable").and_then(Node::as_bool) == Some(true)).within("replaceable")
    }),
    (cel::SESSIONS_OF_CLASS, |spec| {
        let mut sessions = methods(spec).filter_map(|method| method.field("oidc")?.field("session"));
        of_class(spec, sessions.any(|it| it.has("cookieDomain") || it.has("secretRef")))
            .within("authentication")
    }),
    (cel::ISSUER_OF_CLASS, |spec| {
        let mut certificates = methods(spec).filter_map(|method| method.field("clientCertificate"));
        of_class(spec, certificates.any(|it| !it.has("secretRef"))).within("authentication")
    }),
    (cel::CHECKS_DESPITE_OUTAGE, |spec| fails_open(spec, "external")),
    (cel::COUNTS_DESPITE_OUTAGE, |spec| fails_open(spec, "service")),
    (cel::ALLOWED_OF_CLASS, |spec| {
        of_class(spec, has_typo(spec.field("addresses"), "allow")).within("addresses").within("allow")
    }),
    (cel::DENIED_OF_CLASS, |spec| {
        of_class(spec, has_typo(spec.field("addresses"), "deny")).within("addresses").within("deny")
    }),
    (cel::TRUSTED_OF_CLASS, |spec| {
        of_class(spec, has_typo(Some(spec), "trustedAddresses")).within("trustedAddresses")
    }),
];

/// Returns a violation if a policy for a GatewayClass `is_wrong`.
fn of_class(spec: &Node, is_wrong: bool) -> Vec<RelativePath> {
    violated(is_wrong && spec.items("targetRefs").iter().any(is_class))
}

fn fails_open(spec: &Node, service: &'static str) -> Vec<RelativePath> {
    of_class(spec, spec.field(service).and_then(|it| it.text("onFailure")) == Some("Allow")).within(service)
}

fn is_class(target: &Node) -> bool {
    target.text("kind") == Some("GatewayClass")
}

fn methods(spec: &Node) -> impl Iterator<Item = &Node> {
    spec.field("authentication").into_iter().flat_map(|it| it.items("anyOf"))
}

/// Returns whether a list has an entry that is no IPv4 network or address, and cannot be one of IPv6.
fn has_typo(object: Option<&Node>, list: &str) -> bool {
    let is_valid = |text: &str| text.contains(':') || is_network(text) || text.parse::<Ipv4Addr>().is_ok();
    object.is_some_and(|object| !object.items(list).iter().filter_map(Node::as_text).all(is_valid))
}
