//! AccessPolicies that protect less than they seem to, and rules that refuse all requests for lack of a required policy.

pub(super) mod combined;
pub(super) mod copies;
pub(super) mod defaults;
pub(super) mod logins;
pub(super) mod open;
pub(super) mod surprises;
pub(super) mod tokens;
mod visits;

use std::collections::{BTreeMap, BTreeSet};

use postern_config::access::Checks;
use postern_config::routing::Request;
use postern_config::{
    AccessPolicy, Authentication, Exemption, Method, PathMatch, Protocol, RouteMatch, Unmet,
};
use postern_translate::kinds::Kind;

use super::conditions::Reported;
use super::{FindingKind, Linted};
use crate::describe::access::{Place, hostnames};
use crate::describe::first_few;
use crate::input::tables::pod_settings;

/// Paths that no application has. An expression that matches one of them is not about particular paths.
const UNRELATED_PATHS: [&str; 3] = ["/qzjx", "/qzjx/", "/qzjx/vwkq"];
const USE_HTTPS: &str = "attach the routes to an HTTPS listener and only redirect on this one, unless a load balancer in front terminates TLS";

/// Checks the AccessPolicies that cover a rule or listener, and the rules that require one.
pub(super) fn check(linted: &Linted) -> Reported {
    let (mut policies, mut unmet) = (BTreeMap::new(), BTreeMap::<_, BTreeSet<_>>::new());
    let [mut cleartext, mut layer4, mut other_cas] = [(); 3].map(|()| BTreeMap::<_, BTreeSet<_>>::new());
    // The policies on a cleartext listener with no trusted proxy in front that could have terminated TLS.
    let mut exposed = BTreeSet::new();
    for (gateway, plan) in &linted.input.translation.plans {
        let has_proxies = pod_settings(plan).is_ok_and(|settings| !settings.trusted_proxies.is_empty());
        let may_be_offloaded = has_proxies
            && !plan.config.listeners.values().any(|listener| listener.protocol.begins_with_tls());
        policies.extend(&plan.config.access_policies);
        for (route, name, place) in Place::all(&plan.config) {
            let listener = || format!("{gateway}/{name}");
            if let Err(Unmet::NotInForce(policy)) = place.guards {
                unmet.entry((route, place.rule.map(|it| it.index), policy)).or_default().insert(listener());
            }
            for guard in place.enforced().filter(|guard| guard.obstacle.is_none()) {
                let has_secrets = guard.policy.authentication.iter().any(|it| !it.method.is_certificate());
                if lacks_secret(guard.policy, &place) {
                    other_cas.entry(guard.name).or_default().insert(listener());
                }
                if place.listener.protocol.is_layer4() && needs_http(guard.policy) {
                    layer4.entry(guard.name).or_default().insert(listener());
                } else if place.listener.protocol == Protocol::Http
                    && has_secrets
                    && !place.is_redirect_to_https()
                    && !place.is_solver
                    && !hostnames(&plan.config, route, name).iter().all(|it| is_local(it))
                {
                    exposed.extend((!may_be_offloaded).then_some(guard.name));
                    cleartext.entry(guard.name).or_default().insert(listener());
                }
            }
        }
    }
    let mut findings = Vec::new();
    for (name, policy) in policies {
        let Ok(key) = name.parse() else { continue };
        let mut add = |about: FindingKind, path: &str, fact: String, hint: &str| {
            let is_certain = about != FindingKind::CleartextCredentials || exposed.contains(name);
            findings.push((linted.finding(about, Kind::AccessPolicy, &key, path, fact, hint), is_certain));
        };
        for (index, (fact, hint)) in
            policy.exempt.iter().enumerate().filter_map(|(i, it)| Some((i, too_wide(it)?)))
        {
            add(FindingKind::WideExemption, &format!("spec.exempt[{index}]"), fact, hint);
        }
        for (index, network) in
            policy.trusted_addresses.iter().enumerate().filter(|(_, it)| it.ends_with("/0"))
        {
            let fact = format!(
                "`{network}` contains every address of its family, so none of those clients needs credentials"
            );
            add(
                FindingKind::WideExemption,
                &format!("spec.trustedAddresses[{index}]"),
                fact,
                "list only your own networks",
            );
        }
        if let Some(listeners) = other_cas.get(name) {
            let fact = format!(
                "listener {} does not verify certificates with the Secret in `secretRef`, so every client gets 401 there",
                first_few(listeners)
            );
            let hint =
                "name the same Secret in `postern.dev/client-ca-secret` of the listener's `tls.options`";
            add(FindingKind::OtherAuthority, "spec.authentication", fact, hint);
        }
        if let Some(listeners) = cleartext.get(name) {
            let listeners = first_few(listeners);
            let fact = match policy.login() {
                Some(_) => format!(
                    "browsers send their sessions in cleartext to listener {listeners}, and most providers refuse its http redirect URI"
                ),
                None => format!("clients send their credentials in cleartext to listener {listeners}"),
            };
            add(FindingKind::CleartextCredentials, "spec.authentication", fact, USE_HTTPS);
        }
        if let Some(listeners) = layer4.get(name) {
            let fact = format!(
                "only addresses are checked for TCP, TLS and UDP, so listener {} forwards without the other checks",
                first_few(listeners)
            );
            add(
                FindingKind::SkippedChecks,
                "spec",
                fact,
                "target only the HTTP listeners with `sectionName`, and protect the others with `addresses`",
            );
        }
    }
    findings.extend(unmet.into_iter().map(|((route, index, policy), listeners)| {
        let fact = format!(
            "AccessPolicy {policy} is required and is not in force, so all requests get 500 on listener {}",
            first_few(listeners)
        );
        let hint = "check that the policy exists, targets this route or its Gateway, has `mode: Enforce` and is not replaced";
        (linted.of_rule(FindingKind::UnmetRequirement, route, index.unwrap_or_default(), fact, hint), true)
    }));
    findings
}

/// Returns whether a policy has checks that connections and datagrams skip.
fn needs_http(policy: &AccessPolicy) -> bool {
    policy.connection_rules() != policy.authorization
        || !AccessPolicy { authorization: None, ..policy.clone() }.checks_only_addresses()
}

/// Returns whether a policy accepts only client certificates that were verified with the CA in a named Secret, and the HTTPS
/// listener verifies with none of those CAs.
fn lacks_secret(policy: &AccessPolicy, place: &Place<'_>) -> bool {
    let Protocol::Https { certificates, client_validation } = &place.listener.protocol else { return false };
    let is_other = |it: &Authentication| {
        matches!(it.method, Method::ClientCertificateOf(_))
            && !client_validation
                .as_ref()
                .is_some_and(|own| it.method.accepts_certificates_of(&own.authorities))
    };
    !certificates.is_empty()
        && !policy.authentication.is_empty()
        && policy.authentication.iter().all(is_other)
}

/// Returns whether requests for a hostname stay on the client's machine (RFC 6761 section 6.3).
fn is_local(hostname: &str) -> bool {
    hostname.rsplit('.').next() == Some("localhost")
}

/// Returns the message and the hint for an exemption that holds for more than a few known paths.
fn too_wide(Exemption { hostnames, request: exemption }: &Exemption) -> Option<(String, &'static str)> {
    match &exemption.path {
        PathMatch::PathPrefix(prefix) if prefix.trim_end_matches('/').is_empty() => {
            if !exemption.headers.is_empty() || !exemption.query.is_empty() {
                let fact = "any client can send these headers or query parameters, and then skips the policy on every path";
                return Some((fact.into(), "add a `path`, or give those clients an API key"));
            }
            // An exemption of all paths is deliberate if it names hosts.
            if !hostnames.is_empty() {
                return None;
            }
            let method = exemption.method.as_ref().map_or(String::new(), |method| format!("{method} "));
            let fact =
                format!("every {method}request skips the policy, because the prefix `/` matches all paths");
            Some((fact, "name the public paths; for the start page alone, use `type: Exact`"))
        }
        PathMatch::RegularExpression(expression) if is_wide(expression) => Some((
            format!("`{expression}` matches paths that begin with anything, also those of protected pages"),
            "begin the expression with a fixed segment, such as `/static/`",
        )),
        _ => None,
    }
}

fn is_wide(expression: &str) -> bool {
    let start = expression.trim_start_matches("(?i)").trim_start_matches(['^', '(', '?', ':', '\\', '/']);
    let path = PathMatch::RegularExpression(expression.into());
    let alone = AccessPolicy {
        exempt: vec![RouteMatch { path, ..RouteMatch::default() }.into()],
        ..AccessPolicy::default()
    };
    let (method, headers) = (&http::Method::GET, &http::HeaderMap::new());
    let matches_unrelated = |checks: Checks| {
        UNRELATED_PATHS
            .iter()
            .any(|path| checks.is_exempt(&Request { host: "", path, query: None, method, headers }))
    };
    start.starts_with(".*") || start.starts_with(".+") || Checks::new(&alone).is_ok_and(matches_unrelated)
}
