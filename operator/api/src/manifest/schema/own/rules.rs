//! Rust versions of the CEL rules in the CRDs of Postern's own policies and filters. The test `oracle` compares the two.

use std::time::Duration;

use crate::durations;
use crate::kinds::Kind;
use crate::manifest::schema::rules::{WithinField, duplicates, violated, violating_items, violating_keys};
use crate::manifest::schema::{RelativePath, Rule, Step};
use crate::manifest::tree::Node;
use crate::pattern::LABEL_KEY;
use crate::relations::BACKEND_KINDS;
use crate::types::own::rules as cel;
use crate::types::{AccessPolicySpec, label_keys_rule};

/// A function that returns where a value violates a validation rule.
pub(super) type Violations = fn(&Node) -> Vec<RelativePath>;

const TRAFFIC_KINDS: &[Kind] = &[Kind::Gateway, Kind::ListenerSet, Kind::HttpRoute, Kind::GrpcRoute];

const COUNTERPARTS: &[(cel::CelRule, Violations)] = &[
    (cel::HAS_TARGET, |spec| violated(!has_items(spec, "targetRefs") && !has_items(spec, "targetSelectors"))),
    (cel::TRAFFIC_TARGETS, |targets| other_targets(targets, TRAFFIC_KINDS)),
    (cel::TRAFFIC_TARGET_REFS, |targets| {
        other_targets(targets, &[TRAFFIC_KINDS, &[Kind::GatewayClass]].concat())
    }),
    (cel::ACCESS_TARGET_REFS, |targets| {
        other_targets(targets, &[&AccessPolicySpec::TARGET_KINDS[..], &[Kind::GatewayClass]].concat())
    }),
    (cel::BACKEND_TARGETS, |targets| other_targets(targets, BACKEND_KINDS)),
    (cel::LABEL_VALUES, |requirement| {
        let needs_values = matches!(requirement.text("operator"), Some("In" | "NotIn"));
        violated(needs_values != has_items(requirement, "values")).within("values")
    }),
    (cel::TRAFFIC_ENFORCE, enforced_but_not_set),
    (cel::MODELS_OF_LISTENERS, |spec| {
        violated(spec.has("modelRouting") && targets_any(spec, &[Kind::HttpRoute, Kind::GrpcRoute]))
            .within("modelRouting")
    }),
    (cel::BACKEND_ENFORCE, enforced_but_not_set),
    (cel::ACCESS_TARGETS, |targets| other_targets(targets, &AccessPolicySpec::TARGET_KINDS)),
    (cel::ONLY_ADDRESSES, |spec| {
        let is_layer4 = targets_any(spec, &[Kind::TcpRoute, Kind::TlsRoute, Kind::UdpRoute]);
        violated(is_layer4 && count(spec, &["csrf", "authentication", "authorization", "external"]) > 0)
    }),
    (cel::HAS_CONDITION, |request| violated(!has_condition(request))),
    (cel::EXEMPTION_HAS_CONDITION, |request| violated(!request.has("hostnames") && !has_condition(request))),
    (cel::ONE_CLIENT_ID, |login| violated(login.has("clientID") == login.has("clientIDRef"))),
    (cel::ONE_CALLBACK, |login| {
        let has_path = login.field("paths").is_some_and(|paths| paths.has("callback"));
        violated(login.has("callbackURL") && has_path).within("callbackURL")
    }),
    (cel::DOMAIN_OF_CALLBACK, |login| {
        let has_domain = login.field("session").is_some_and(|session| session.has("cookieDomain"));
        violated(login.has("callbackURL") && !has_domain).within("callbackURL")
    }),
    (cel::FRESH_TOKEN, |login| {
        let refreshes =
            login.field("session").and_then(|session| session.field("refresh")).and_then(Node::as_bool);
        violated(login.text("forward").is_some_and(|token| token != "None") && refreshes == Some(false))
            .within("forward")
    }),
    (cel::ONE_METHOD, |method| {
        violated(count(method, &["basic", "apiKey", "clientCertificate", "jwt", "oidc"]) != 1)
    }),
    (cel::ONE_KEY_SET, |keys| violated(keys.has("url") == keys.has("secretRef"))),
    (cel::ONE_WAY_TO_PROVIDER, |provider| {
        violated(provider.has("backendRef") && provider.has("caCertificateRef")).within("caCertificateRef")
    }),
    (cel::ONE_LOCATION, |place| violated(place.has("header") == place.has("cookie"))),
    (cel::PREFIX_OF_HEADER, |place| violated(place.has("prefix") && place.has("cookie")).within("prefix")),
    (cel::ONE_PROTOCOL, |external| violated(count(external, &["forwardAuth", "http", "grpc"]) != 1)),
    (cel::BODY_OF_FORWARD_AUTH, |external| {
        violated(external.has("forwardBody") && external.has("forwardAuth")).within("forwardBody")
    }),
    (cel::ONE_CACHE, |external| {
        let is_like_nginx = external.field("forwardAuth").is_some_and(|settings| settings.has("authRequest"));
        violated(external.has("cache") && is_like_nginx).within("cache")
    }),
    (cel::SHORT_ADMISSION, |cache| {
        violated(cache.field("ttl").and_then(duration) > Some(Duration::from_secs(3600))).within("ttl")
    }),
    (cel::TRUST_SKIPS_A_CHECK, |spec| {
        violated(has_items(spec, "trustedAddresses") && count(spec, &["authentication", "external"]) == 0)
            .within("trustedAddresses")
    }),
    (cel::KEY_OF_FILE, |secret| {
        let has_entry_per_user = secret.field("entryPerUser").is_some_and(|it| it.to_value() == true);
        violated(secret.has("key") && has_entry_per_user).within("key")
    }),
    (cel::COMPLETE_SIGN_IN, |it| {
        let has_parameter = it.field("signIn").is_some_and(|page| page.has("redirectParameter"));
        violated(it.has("authRequest") && has_parameter).within("signIn")
    }),
    (cel::UNIQUE_LIMITS, |limits| duplicates(limits, |a, b| a.text("name") == b.text("name"))),
    (cel::ONE_QUOTA, |limit| violated(limit.has("requests") == limit.has("concurrent"))),
    (cel::PERIOD_OF_REQUESTS, |limit| violated(limit.has("requests") != limit.has("per")).within("per")),
    (cel::BURST_OF_REQUESTS, |limit| violated(limit.has("burst") && !limit.has("requests")).within("burst")),
    (cel::BACKEND_REQUEST_FITS, |timeouts| {
        let [request, backend] =
            ["request", "backendRequest"].map(|it| timeouts.field(it).and_then(duration));
        violated(request.is_some_and(|it| !it.is_zero()) && backend > request).within("backendRequest")
    }),
    (cel::ONE_REPLACEMENT, |rule| {
        let replacements = [has_items(rule, "bodies"), rule.has("backendRef"), rule.has("redirect")];
        violated(replacements.into_iter().filter(|is_set| *is_set).count() != 1)
    }),
    (cel::STATUS_OF_REDIRECT, |rule| {
        violated(rule.has("redirect") && rule.has("statusCode")).within("statusCode")
    }),
    (cel::STATUS_OF_SERVICE, |rule| {
        let uses_status =
            rule.field("backendRef").and_then(|it| it.field("useStatus")).and_then(Node::as_bool);
        violated(rule.has("statusCode") && uses_status == Some(true)).within("statusCode")
    }),
    (cel::ONE_VALUE, |header| violated(header.has("from") == header.has("value"))),
    (cel::STATUSES_OF_RESPONSES, |headers| violating_items(headers, |_, header| header.has("statuses"))),
    (cel::ONE_SOURCE, |body| violated(body.has("text") == body.has("configMapRef"))),
    (cel::BODY_SIZE, |text| violated(text.as_text().is_some_and(|it| it.len() > 65_536))),
    (cel::HASH_ON, |balancing| {
        violated(is_hash(balancing) != has_items(balancing, "hashOn")).within("hashOn")
    }),
    (cel::SLOW_START, |balancing| {
        violated(is_hash(balancing) && balancing.has("slowStart")).within("slowStart")
    }),
    (cel::ONE_CHECK, |check| violated(check.has("http") && check.has("grpc")).within("grpc")),
    (cel::INTERVAL, |interval| violated(duration(interval) < Some(Duration::from_secs(1)))),
    (cel::NOT_ZERO, |time| violated(duration(time) == Some(Duration::ZERO))),
    (cel::FINGERPRINTS, |tls| {
        violated((tls.text("verify") == Some("Pinned")) != has_items(tls, "fingerprints"))
            .within("fingerprints")
    }),
    (cel::REGEX_REWRITE, |spec| member(spec, "RegexRewrite", "regexRewrite")),
    (cel::REGEX_REDIRECT, |spec| member(spec, "RegexRedirect", "regexRedirect")),
    (cel::DIRECT_RESPONSE, |spec| member(spec, "DirectResponse", "directResponse")),
    (cel::SET_HEADERS, |spec| member(spec, "SetHeaders", "setHeaders")),
    (cel::BACKEND, |spec| member(spec, "Backend", "backend")),
    (cel::CLAIMS, |spec| member(spec, "Claims", "claims")),
    (cel::RESPONSE_REWRITE, |spec| member(spec, "ResponseRewrite", "responseRewrite")),
    (cel::CREDENTIAL, |spec| member(spec, "Credential", "credential")),
];

/// Returns the Rust validation rule that checks the same as a CEL expression; `None` if there is none.
pub(super) fn counterpart(expression: &str, message: &'static str) -> Option<Rule> {
    let mut all = COUNTERPARTS.iter().chain(super::class_rules::COUNTERPARTS);
    let violations: Violations = match all.find(|(cel, _)| cel.rule == expression) {
        Some((_, violations)) => *violations,
        None if label_keys_rule()["rule"] == expression => {
            |labels| violating_keys(labels, |key| !LABEL_KEY.is_match(key))
        }
        None => return super::parameter_rules::counterpart(message),
    };
    Some(Rule { message, hint: "", violations })
}

fn has_condition(request: &Node) -> bool {
    count(request, &["path", "method"]) > 0
        || has_items(request, "headers")
        || has_items(request, "queryParams")
}

fn has_items(object: &Node, list: &str) -> bool {
    !object.items(list).is_empty()
}

/// Returns how many of these fields are set.
fn count(object: &Node, fields: &[&str]) -> usize {
    fields.iter().filter(|field| object.has(field)).count()
}

/// Parses a duration of the Gateway API.
pub(super) fn duration(text: &Node) -> Option<Duration> {
    text.as_text().and_then(durations::parse)
}

fn is_hash(balancing: &Node) -> bool {
    balancing.text("algorithm") == Some("ConsistentHash")
}

/// Returns the targets that have none of these groups and kinds. A selector may leave the group out.
fn other_targets(targets: &Node, supported: &[Kind]) -> Vec<RelativePath> {
    violating_items(targets, |_, target| {
        !supported.iter().any(|kind| {
            target.text("kind") == Some(kind.as_str())
                && target.text("group").is_none_or(|it| it == kind.group())
        })
    })
}

/// Returns whether a policy names or selects an object of one of these kinds.
fn targets_any(spec: &Node, kinds: &[Kind]) -> bool {
    let mut targets = spec.items("targetRefs").iter().chain(spec.items("targetSelectors"));
    targets.any(|target| kinds.iter().any(|kind| target.text("kind") == Some(kind.as_str())))
}

fn enforced_but_not_set(spec: &Node) -> Vec<RelativePath> {
    let settings = spec.items("enforce").iter().enumerate();
    let missing = settings.filter(|(_, name)| !name.as_text().is_some_and(|name| spec.has(name)));
    missing.map(|(index, _)| vec![Step::Field("enforce"), Step::Index(index)]).collect()
}

/// Requires a field to be set exactly if `type` has this value.
fn member(union: &Node, value: &str, field: &'static str) -> Vec<RelativePath> {
    violated((union.text("type") == Some(value)) != union.has(field)).within(field)
}
