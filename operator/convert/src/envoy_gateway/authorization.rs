//! Converts the rules of a SecurityPolicy's `authorization`.
//!
//! In Envoy Gateway, the first rule that matches decides. In an AccessPolicy, a denial always wins. Rules are converted only
//! where both give the same result.

use ipnet::IpNet;
use postern_api::kinds::Kind;
use postern_config::access::spelling::folded;
use serde_json::{Value, json};

use super::context::Context;
use super::fields::{Fields, nonempty, set};
use crate::Verdict;
use crate::json::{items, text};

/// One authorization rule. It matches if both the client's address and the condition on the request match.
struct Rule<'a> {
    allows: bool,
    /// The client networks; empty for any address.
    networks: Vec<&'a str>,
    /// The condition on the request; null for any request.
    request: Value,
}

impl Rule<'_> {
    /// Returns the rule as an entry of `authorization`; null if it has no condition.
    fn conditions(&self) -> Value {
        let mut conditions = self.request.clone();
        set(&mut conditions, "addresses", nonempty(self.networks.clone()));
        conditions
    }

    /// Returns whether a network is strictly inside one of the rule's networks.
    fn surrounds(&self, network: &str) -> bool {
        let Ok(inner) = network.parse::<IpNet>() else { return false };
        let mut own = self.networks.iter().filter_map(|outer| outer.parse::<IpNet>().ok());
        own.any(|outer| outer != inner && outer.contains(&inner))
    }
}

/// Sets `addresses` and `authorization` in the `spec` of an AccessPolicy, which has its `authentication` already.
pub fn convert(context: &Context<'_>, fields: &mut Fields<'_>, spec: &mut Value) {
    if !fields.has("authorization") {
        return;
    }
    fields.accept("authorization", json!({}));
    fields.accept("authorization.defaultAction", "Deny");
    let allows_others = fields.accept("authorization.defaultAction", "Allow");
    let mut paths = fields.list("authorization.rules");
    let default = if allows_others { "Allow" } else { "Deny" };
    while let Some(last) = paths.pop_if(|last| *fields.peek(&format!("{last}.action")) == default) {
        fields.judge(&last, Verdict::Unneeded("the default action has the same result".into()));
    }
    let methods = items(&spec["authentication"]["anyOf"]);
    let rules = Vec::from_iter(paths.iter().map(|path| rule(fields, path, methods)));
    if let Err(why) = combine(&rules, allows_others, spec) {
        fields.note_hole("the combination of authorization.rules", why);
    }
    let mut converted =
        items(&spec["authorization"]["allow"]).iter().chain(items(&spec["authorization"]["deny"]));
    if converted.any(|rule| !rule["addresses"].is_null() || !rule["headers"].is_null())
        && may_cover_connections(context, fields)
    {
        let fix = "these rules would not apply to TCP, TLS and UDP listeners: give those a policy with only `clientCIDRs`";
        fields.note_hole("the combination of authorization.rules", fix);
    }
}

/// Returns whether a policy may cover a listener whose protocol is not HTTP or HTTPS.
fn may_cover_connections(context: &Context<'_>, fields: &Fields<'_>) -> bool {
    let objects = context.index.objects;
    context.index.targets(fields.source).iter().any(|target| {
        let own = match target.kind {
            Kind::Gateway => objects.gateways.get(&target.key).map(|gateway| &gateway.spec.listeners),
            Kind::ListenerSet => objects.listener_sets.get(&target.key).map(|set| &set.spec.listeners),
            _ => return false,
        };
        let Some(own) = own else { return true };
        let sets = objects.listener_sets.values().filter(|set| set.spec.parent_ref.name == target.key.name);
        own.iter().chain(sets.flat_map(|set| &set.spec.listeners)).any(|listener| {
            target.section.as_ref().is_none_or(|name| *name == listener.name)
                && !listener.protocol.as_str().starts_with("HTTP")
        })
    })
}

fn rule<'a>(fields: &mut Fields<'a>, path: &str, methods: &[Value]) -> Rule<'a> {
    let at = |name: &str| format!("{path}.{name}");
    fields.text(&at("name"));
    fields.accept(&at("action"), "Deny");
    let allows = fields.accept(&at("action"), "Allow");
    let mut networks = fields.texts(&at("principal.clientCIDRs"));
    if ["0.0.0.0/0", "::/0"].iter().all(|all| networks.contains(all)) {
        networks.clear();
    }
    let mut claims = Vec::new();
    for claim in fields.list(&at("principal.jwt.claims")) {
        fields.text(&format!("{claim}.valueType"));
        claims.push(json!({ "name": fields.take(&format!("{claim}.name")), "anyOf": fields.take(&format!("{claim}.values")) }));
    }
    // JWT scopes are converted only in rules that allow: a denial would miss tokens that have their scopes in `scp`.
    if allows {
        let scopes = fields.texts(&at("principal.jwt.scopes"));
        claims.extend(scopes.iter().map(|scope| json!({ "name": "scope", "anyOf": [scope] })));
    }
    let name = fields.peek(&at("principal.jwt.provider"));
    let provider = items(fields.peek("jwt.providers")).iter().find(|provider| provider["name"] == *name);
    if let Some(provider) = provider.filter(|_| !claims.is_empty()) {
        fields.text(&at("principal.jwt.provider"));
        // Require the issuer too, so that the same claim in another provider's token does not count.
        claims.extend((methods.len() > 1).then(|| json!({ "name": "iss", "anyOf": [provider["issuer"]] })));
    }
    let mut request = Value::Null;
    set(&mut request, "claims", nonempty(claims));
    set(&mut request, "methods", nonempty(fields.texts(&at("operation.methods"))));
    set(&mut request, "headers", nonempty(headers(fields, &at("principal.headers"), methods)));
    if fields.has(&at("operation.path")) {
        let mut wanted = json!({ "value": "/" });
        fields.copy(&at("operation.path."), &mut wanted, &[("type", "type"), ("value", "value")]);
        fields.accept(&at("operation.path.invert"), false);
        set(&mut request, "paths", vec![wanted]);
    }
    if request.is_null()
        && items(fields.peek(&at("principal.clientCIDRs"))).is_empty()
        && !fields.has_hole(path)
    {
        fields.unsupported(path, "it has no condition: add one");
    }
    Rule { allows, networks, request }
}

/// Converts conditions on request headers. Envoy checks them after adding its own headers, and an AccessPolicy before that.
fn headers(fields: &mut Fields<'_>, path: &str, methods: &[Value]) -> Vec<Value> {
    let methods = methods.iter().filter_map(Value::as_object).flat_map(|method| method.values());
    let writers = methods.flat_map(|method| items(&method["claimsToHeaders"]).iter().chain([method]));
    let spelling = |name: &Value| folded(&text(name).to_ascii_lowercase());
    let written = Vec::from_iter(writers.map(|writer| spelling(&writer["header"])));
    let has_other_writers = ["extAuth", "mergeType", "oidc"].iter().any(|name| fields.has(name));
    let mut conditions = Vec::new();
    for header in fields.list(path) {
        let mut condition = Value::Null;
        fields.copy(&format!("{header}."), &mut condition, &[("name", "name"), ("values", "anyOf")]);
        let name = spelling(&condition["name"]);
        if has_other_writers
            || written.contains(&name)
            || name.starts_with("x-envoy-")
            || name.starts_with("x-forwarded-")
        {
            let fix = "Envoy may write this header, while a rule would read the client's: use `claims`, or write the rule yourself";
            fields.unsupported(&header, fix);
        }
        conditions.push(condition);
    }
    conditions
}

fn combine(rules: &[Rule<'_>], allows_others: bool, spec: &mut Value) -> Result<(), &'static str> {
    let (denials, allowances) = rules.split_at(rules.iter().take_while(|rule| !rule.allows).count());
    if allowances.iter().any(|rule| !rule.allows) {
        return Err(
            "a rule allows exceptions to a later denial, and in an AccessPolicy a denial always wins",
        );
    }
    let networks =
        |rules: &[Rule<'_>]| Vec::from_iter(rules.iter().flat_map(|rule| &rule.networks).map(|it| json!(it)));
    let requests = |rules: &[Rule<'_>]| {
        Vec::from_iter(rules.iter().map(|rule| rule.request.clone()).filter(|it| !it.is_null()))
    };
    let (listed, ruled): (Vec<_>, Vec<_>) = denials.iter().partition(|rule| rule.request.is_null());
    let mut denied = Vec::from_iter(listed.iter().flat_map(|rule| rule.networks.clone()));
    // In an AccessPolicy's `addresses`, the narrowest network wins. So an allowed network inside a denied one is denied too.
    let allowed = allowances.iter().flat_map(|rule| rule.networks.clone());
    denied.extend(allowed.filter(|network| listed.iter().any(|rule| rule.surrounds(network))));
    set(spec, "addresses.deny", nonempty(denied));
    set(spec, "authorization.deny", nonempty(Vec::from_iter(ruled.into_iter().map(Rule::conditions))));
    let denies_all = denials.iter().any(|rule| rule.networks.is_empty() && rule.request.is_null());
    match allowances {
        _ if denies_all => set(spec, "addresses.allow", json!([])),
        [] if allows_others => {}
        [] => set(spec, "addresses.allow", json!([])),
        _ if allowances.iter().any(|rule| rule.networks.is_empty() && rule.request.is_null()) => {}
        _ if allowances.iter().all(|rule| rule.request.is_null()) => {
            set(spec, "addresses.allow", networks(allowances))
        }
        [first, ..] if allowances.iter().all(|rule| rule.networks == first.networks) => {
            set(spec, "addresses.allow", nonempty(first.networks.clone()));
            if allowances.iter().all(|rule| !rule.request.is_null()) {
                set(spec, "authorization.allow", requests(allowances));
            }
        }
        _ => set(spec, "authorization.allow", Vec::from_iter(allowances.iter().map(Rule::conditions))),
    }
    Ok(())
}
