//! Rust versions of the CEL rules in the CRD of PosternParameters, by their messages. The test `oracle` compares the two.

use super::rules::Violations;
use crate::manifest::schema::references::{backend, fraction};
use crate::manifest::schema::rules::{WithinField, violated, violating_items, violating_keys};
use crate::manifest::schema::{RelativePath, Rule, Schema, Shape};
use crate::manifest::tree::Node;
use crate::pattern::NETWORK;
use crate::types::{is_network, is_safe_for_pods};

const COUNTERPARTS: &[(&str, Violations)] = &[
    ("replicas cannot be set together with autoscaling", |spec| {
        violated(spec.has("replicas") && spec.has("autoscaling")).within("replicas")
    }),
    ("minReplicas cannot be greater than maxReplicas", |autoscaling| {
        let [min, max] = ["minReplicas", "maxReplicas"].map(|field| autoscaling.integer(field));
        violated(max.is_some_and(|max| min > Some(max))).within("minReplicas")
    }),
    ("AppArmor cannot be set here: pods run under the Pod Security Standard restricted", |annotations| {
        violating_keys(annotations, |key| !is_safe_for_pods(key))
    }),
    ("a toleration without a key must have the operator Exists", |toleration| {
        violated(!toleration.has("key") && toleration.text("operator") != Some("Exists"))
    }),
    ("a toleration with the operator Exists must have no value", |toleration| {
        violated(toleration.has("value") && toleration.text("operator") == Some("Exists")).within("value")
    }),
    ("tolerationSeconds needs the effect NoExecute", |toleration| {
        violated(toleration.has("tolerationSeconds") && toleration.text("effect") != Some("NoExecute"))
            .within("tolerationSeconds")
    }),
    ("externalTrafficPolicy needs the type LoadBalancer or NodePort, or externalIPs", |service| {
        if service.has("externalIPs") {
            return Vec::new();
        }
        needs(service, "externalTrafficPolicy", &["LoadBalancer", "NodePort"])
    }),
    ("loadBalancerClass needs the type LoadBalancer", |service| {
        needs(service, "loadBalancerClass", &["LoadBalancer"])
    }),
    ("loadBalancerSourceRanges needs the type LoadBalancer", |service| {
        needs(service, "loadBalancerSourceRanges", &["LoadBalancer"])
    }),
    ("nodePorts needs the type LoadBalancer or NodePort", |service| {
        needs(service, "nodePorts", &["LoadBalancer", "NodePort"])
    }),
    ("allocateLoadBalancerNodePorts needs the type LoadBalancer", |service| {
        needs(service, "allocateLoadBalancerNodePorts", &["LoadBalancer"])
    }),
    ("externalIPs cannot be set for the type Headless", |service| {
        violated(service.has("externalIPs") && service.text("type") == Some("Headless")).within("externalIPs")
    }),
    ("hops must be set if from is Hops, and only then", |address| {
        violated(address.has("hops") != (address.text("from") == Some("Hops")))
    }),
    ("header must be set if from is Header, and only then", |address| {
        violated(address.has("header") != (address.text("from") == Some("Header")))
    }),
    ("this timeout must be longer than 0s", |timeout| {
        violated(super::rules::duration(timeout).is_some_and(|time| time.is_zero()))
    }),
];

/// Returns the Rust version of the CEL rule with this message, if any. Backends and fractions have the same rules as in routes.
pub(super) fn counterpart(message: &str) -> Option<Rule> {
    let own = COUNTERPARTS.iter().map(|&(message, violations)| Rule { message, hint: "", violations });
    own.chain(backend().rules).chain(fraction().rules).find(|rule| rule.message == message)
}

/// Makes all lists of networks check their addresses and prefix lengths. The CRD has only a pattern for them.
pub(super) fn check_networks(schema: &mut Schema) {
    match &mut schema.shape {
        Shape::Object(fields) => fields.iter_mut().for_each(|field| check_networks(&mut field.schema)),
        Shape::List { items, .. } if matches!(items.shape, Shape::Text { pattern: Some(pattern), .. } if pattern.text == NETWORK.text) =>
        {
            let violations: Violations = |networks| {
                violating_items(networks, |_, network| {
                    network.as_text().is_some_and(|text| !is_network(text))
                })
            };
            schema.rules.push(Rule { message: "must be a network such as 10.0.0.0/8", hint: "", violations });
        }
        _ => {}
    }
}

/// Reports a violation at `field` if it is set although the Service's type is not among `types`.
fn needs(service: &Node, field: &'static str, types: &[&str]) -> Vec<RelativePath> {
    let is_other = service.text("type").is_some_and(|kind| !types.contains(&kind));
    violated(service.has(field) && is_other).within(field)
}
