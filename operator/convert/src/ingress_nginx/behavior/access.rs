//! Converts the annotations that become AccessPolicies: address lists and Basic authentication.

use ipnet::IpNet;
use postern_api::kinds::Kind;
use serde_json::{Map, Value, json};

use super::{Draft, external};
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::annotations::{everywhere, items, networks};
use crate::ingress_nginx::snippet::Snippet;

/// The most `allow` and `deny` rules of a location. Each is compared with all earlier ones.
const MAX_ADDRESS_RULES: usize = 4096;

/// Networks in the order in which nginx checks them, each with whether it is allowed.
type Rules = Vec<(IpNet, bool)>;

/// Adds the access checks of an Ingress path. The snippets are those of the location and of the server.
pub(super) fn of_location(draft: &mut Draft<'_>, [location, server]: &[Option<&Snippet>; 2]) {
    let mut rules = of_annotations(draft);
    rules.extend(location.iter().flat_map(|snippet| &snippet.addresses));
    let rules = inherited(draft, rules, &[*server]);
    let mut policy = Map::new();
    if !draft.options.exempts("no-auth-locations", &draft.location.path) {
        policy.extend(
            basic(draft).map(|basic| ("authentication".into(), json!({ "anyOf": [{ "basic": basic }] }))),
        );
        policy.extend(external::settings(draft).map(|external| ("external".into(), external)));
    }
    if policy.get("external").is_some_and(|it| it["forwardAuth"].get("signIn").is_some()) {
        let needs_password = policy.contains_key("authentication") && draft.peek("satisfy") != Some("any");
        report_sign_in(draft, needs_password);
    }
    if draft.get("satisfy") == Some("any") && !policy.is_empty() {
        if policy.len() > 1
            && let Some(external) = policy.get_mut("external")
        {
            external["alternative"] = true.into();
            let what = "a client without a valid password is asked for one if the service of auth-url responds with 403, even with \
                        a sign-in page, and gets 500 without a prompt if that service fails";
            draft.change("satisfy", what);
        }
        // With `satisfy: any`, a client that the list does not allow can still log in, so only the allowed networks matter.
        let trusted = draft.or_refuse(draft.origin("satisfy"), allowed(&rules)).unwrap_or_default();
        if !trusted.is_empty() {
            check_client_address(draft);
            policy.insert("trustedAddresses".into(), trusted.iter().map(ToString::to_string).collect());
        }
    } else {
        policy.extend(addresses(draft, &rules).map(|addresses| ("addresses".into(), addresses)));
    }
    add(draft, policy);
}

/// Adds an AccessPolicy unless it is empty. A policy with only a deny list admits all other clients, so it is marked `additive`,
/// which keeps it from replacing an inherited policy that requires a login.
fn add(draft: &mut Draft<'_>, mut policy: Map<String, Value>) {
    if policy.len() == 1 && policy.get("addresses").is_some_and(|list| list.get("allow").is_none()) {
        policy.insert("additive".into(), true.into());
    }
    draft.policies.access.extend((!policy.is_empty()).then_some(policy.into()));
}

/// Returns the allowed networks without the parts that an earlier rule denies. The error tells the user what to do.
fn allowed(rules: &[(IpNet, bool)]) -> Result<Vec<IpNet>, String> {
    let (mut denied, mut found, mut splits) = (Vec::<IpNet>::new(), Vec::new(), 0);
    for &(network, is_allowed) in rules {
        denied.extend((!is_allowed).then_some(network));
        let mut open = Vec::from_iter(is_allowed.then_some(network));
        while let Some(part) = open.pop() {
            if splits + denied.len() > MAX_ADDRESS_RULES {
                return Err(
                    "the denied networks split the allowed ones into too many parts: merge them".into()
                );
            }
            if denied.iter().any(|other| other.contains(&part)) {
                continue;
            }
            if denied.iter().any(|other| part.contains(other)) {
                splits += 1;
                open.extend(part.subnets(part.prefix_len() + 1).into_iter().flatten());
            } else {
                found.push(part);
            }
        }
    }
    Ok(found)
}

/// Reports the 401 responses that no longer lead to the sign-in page. nginx redirects there with `error_page`, which also catches
/// the 401s of Basic authentication or a backend. Postern redirects only those of the authorization service.
fn report_sign_in(draft: &mut Draft<'_>, has_password: bool) {
    let name = if draft.peek("auth-url").is_some() { "auth-signin" } else { "global-auth-signin" };
    if has_password {
        draft.change(name, "clients without a valid password get 401 with a prompt, instead of the redirect to the sign-in page");
    }
    let has_own_pages = draft.location.source.annotations.has("custom-http-errors");
    if has_own_pages || draft.options.setting("custom-http-errors").is_some() {
        let pages = if has_own_pages {
            ""
        } else {
            ", and the error pages of the ConfigMap apply to this Ingress, too"
        };
        draft.change(name, format!("a 401 of the backend does not lead to the sign-in page{pages}"));
    }
}

/// Returns whether the location has Basic authentication.
pub(super) fn asks_for_password(draft: &Draft<'_>) -> bool {
    draft.peek("auth-type").is_some() && !draft.options.exempts("no-auth-locations", &draft.location.path)
}

/// Adds the access checks of a `location` block, given the snippets of the block, the enclosing location and the server.
pub(super) fn of_block(draft: &mut Draft<'_>, [own, nest, server]: &[Option<&Snippet>; 3], is_nested: bool) {
    let mut rules: Rules = own.iter().flat_map(|snippet| &snippet.addresses).copied().collect();
    if rules.is_empty() && is_nested {
        rules = of_annotations(draft);
        rules.extend(nest.iter().flat_map(|snippet| &snippet.addresses));
    }
    let rules = inherited(draft, rules, &[*server]);
    let policy = addresses(draft, &rules).map(|addresses| ("addresses".to_owned(), addresses));
    add(draft, Map::from_iter(policy));
}

fn of_annotations(draft: &mut Draft<'_>) -> Rules {
    let has_new_name = draft.location.source.annotations.get("allowlist-source-range").is_some();
    let allowing = if has_new_name { "allowlist-source-range" } else { "whitelist-source-range" };
    for name in ["denylist-source-range", "allowlist-source-range"] {
        check_entries(draft, name);
    }
    // ingress-nginx reads `whitelist-source-range`, the old name, unless its value is the empty string.
    if !has_new_name && draft.location.source.annotations.has_text(allowing) {
        check_entries(draft, allowing);
    }
    let mut rules = Rules::new();
    for (name, is_allowed) in [("denylist-source-range", false), (allowing, true)] {
        let Some(list) = draft.get(name) else { continue };
        let list = draft.or_refuse(draft.origin(name), networks(list)).unwrap_or_default();
        rules.extend(list.into_iter().map(|network| (network, is_allowed)));
        if is_allowed {
            rules.extend(everywhere().map(|all| (all, false)));
        }
    }
    rules
}

/// Reports an address list with an empty entry, which ingress-nginx cannot parse. If the whole list is empty, the location
/// responds with 500 instead of admitting everybody.
fn check_entries(draft: &mut Draft<'_>, name: &'static str) {
    let annotations = &draft.location.source.annotations;
    if !annotations.has(name) {
        return;
    }
    let list = annotations.get(name).unwrap_or_default();
    if items(list).next().is_none() {
        draft.refuse(
            name,
            "ingress-nginx refuses all requests while the list is empty: add networks, or remove it",
        );
    } else if items(list).count() != list.split(',').count() {
        draft.change(
            name,
            "the list applies, while ingress-nginx refuses all requests because of its empty entry",
        );
    }
}

/// Returns the address rules that apply: nginx inherits the rules of an outer level only if the inner level has none.
fn inherited(draft: &mut Draft<'_>, own: Rules, outer: &[Option<&Snippet>]) -> Rules {
    let outer = outer.iter().flatten().map(|snippet| snippet.addresses.clone());
    std::iter::once(own).chain(outer).find(|rules| !rules.is_empty()).unwrap_or_else(|| {
        let blocked = networks(draft.options.setting("block-cidrs").unwrap_or_default());
        let blocked = draft.or_refuse(draft.origin("block-cidrs"), blocked).unwrap_or_default();
        blocked.into_iter().map(|network| (network, false)).collect()
    })
}

/// Returns `addresses` of a policy; `None` if the rules admit everybody.
///
/// In nginx the first network that contains the address decides, and in a policy the one with the longest prefix. Both agree once
/// the networks that an earlier rule covers are left out.
fn addresses(draft: &mut Draft<'_>, rules: &[(IpNet, bool)]) -> Option<Value> {
    if rules.len() > MAX_ADDRESS_RULES {
        let fix =
            format!("it has more than {MAX_ADDRESS_RULES} networks: merge them, or write an AccessPolicy");
        draft.judge_part("addresses", Verdict::Unsupported(fix));
        return None;
    }
    let mut kept = Rules::new();
    for (network, is_allowed) in rules.iter().copied().chain(everywhere().map(|all| (all, true))) {
        if !kept.iter().any(|(earlier, _)| earlier.contains(&network)) {
            kept.push((network, is_allowed));
        }
    }
    if kept.iter().all(|(_, is_allowed)| *is_allowed) {
        return None;
    }
    check_client_address(draft);
    // With a list of allowed networks, all others are denied. Without one, they are allowed.
    kept.retain(|(network, is_allowed)| *is_allowed || network.prefix_len() > 0);
    let (allow, deny) = (texts(&kept, true), texts(&kept, false));
    let mut addresses = Map::new();
    if allow != everywhere().map(|all| all.to_string()) {
        addresses.insert("allow".into(), allow.into());
    }
    addresses.extend((!deny.is_empty()).then(|| ("deny".into(), deny.into())));
    Some(addresses.into())
}

/// Refuses an address list if ingress-nginx takes the client's address from a header. Without further settings, Postern would
/// compare the address of the load balancer instead, and could admit everybody.
fn check_client_address(draft: &mut Draft<'_>) {
    if let Err(fix) = draft.options.know_client_address() {
        draft.judge_part("addresses", Verdict::Unsupported(fix));
    }
}

fn texts(rules: &[(IpNet, bool)], wanted: bool) -> Vec<String> {
    rules
        .iter()
        .filter(|(_, is_allowed)| *is_allowed == wanted)
        .map(|(network, _)| network.to_string())
        .collect()
}

fn basic(draft: &mut Draft<'_>) -> Option<Value> {
    if draft.get("auth-type")? != "basic" {
        draft.refuse("auth-type", "use `basic`, with a Secret that has an htpasswd file");
        return None;
    }
    let Some(secret) = draft.get("auth-secret") else {
        draft.refuse("auth-type", "add the annotation auth-secret");
        return None;
    };
    let secret = draft.secret(draft.origin("auth-secret"), secret)?;
    if draft.options.mode.tolerates_like_nginx
        && let Some(why) = draft.cluster.missing_secret(&secret)
    {
        draft.deny("auth-secret", &why);
    }
    let mut reference = draft.refer(Kind::AccessPolicy, Kind::Secret, &secret);
    match draft.get("auth-secret-type").unwrap_or("auth-file") {
        "auth-file" => reference["key"] = "auth".into(),
        "auth-map" => reference["entryPerUser"] = true.into(),
        _ => draft.refuse("auth-secret-type", "use `auth-file` or `auth-map`"),
    }
    let mut basic = json!({ "secretRef": reference });
    if let Some(realm) = draft.get("auth-realm") {
        basic["realm"] = realm.into();
    }
    if draft.reads_password {
        basic["forwardCredential"] = true.into();
    }
    Some(basic)
}
