//! Describes the checks of AccessPolicies. Of Secrets, only the names are shown or compared.

use std::sync::Arc;

use postern_config::{
    AccessPolicy, Authentication, AuthorizationRule, ClaimComparison, ClaimCondition, ExternalCheck, Filter,
    ForwardedToken, Guard, HeaderCondition, LoginEndpoints, Method, ObjectKey, Oidc, PolicyName, RouteName,
    RouteRule, Unmet, ValueMatch,
};
use postern_translate::api::{AuthenticationMethod, EntryReference, OidcSettings, ProviderSettings};
use serde::Serialize;
use serde_json::Value;

use super::Policies;
use super::value::duration;
use crate::describe;
use crate::describe::access::{Place, Protection};
use crate::describe::unordered::comparable;

/// The AccessPolicies that protect a rule or a listener.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize)]
pub struct Access {
    /// The protection of the requests that are not exempt.
    pub protection: Protection,
    /// The policies that cover the rule or listener, in the order in which they are checked.
    pub policies: Vec<Covering>,
    /// The policy that is required or named, and is not in force.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unmet: Option<PolicyName>,
    /// Why the `unmet` policy cannot be enforced, so that all requests are refused. `None` if that policy is missing or not in
    /// force.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<&'static str>,
}

/// An AccessPolicy that covers a rule or a listener.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Covering {
    /// The name of the policy.
    pub policy: PolicyName,
    /// The policy at a lower level that replaces this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<PolicyName>,
    /// What the policy checks at this rule or listener.
    #[serde(flatten)]
    pub checked: Arc<Checked>,
}

/// What a policy checks, whatever its name is.
#[derive(Debug, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Checked {
    /// Whether the policy only counts and logs.
    pub is_audit: bool,
    /// The policy's exemptions and checks as text, in order.
    pub checks: Vec<String>,
    /// All of the policy's settings, with secrets redacted.
    #[serde(skip)]
    pub value: Value,
    /// The policy's methods of authentication, with the names of their Secrets.
    #[serde(skip)]
    accepted: Vec<String>,
}

impl PartialEq for Checked {
    fn eq(&self, other: &Self) -> bool {
        // `checks` is not compared: it describes `value` and `accepted`, but keeps lists in their written order.
        self.value == other.value && self.accepted == other.accepted
    }
}

impl Access {
    /// Returns whether no AccessPolicy covers the rule or listener.
    pub fn is_empty(&self) -> bool {
        self.policies.is_empty() && self.unmet.is_none()
    }

    /// Returns what is wrong with the `unmet` policy.
    pub fn why_unmet(&self) -> &'static str {
        self.cause.unwrap_or("required, and not in force")
    }

    /// Returns the policies that are not replaced.
    pub(crate) fn in_force(&self) -> impl Iterator<Item = &Covering> {
        self.policies.iter().filter(|it| it.replaced_by.is_none())
    }
}

impl Covering {
    /// Names the policy, as in `shop/login`, `shop/login (audit)` or `shop/login (replaced by shop/keys)`.
    pub fn label(&self) -> String {
        match &self.replaced_by {
            Some(lower) => format!("{} (replaced by {lower})", self.policy),
            None if self.checked.is_audit => format!("{} (audit)", self.policy),
            None => self.policy.clone(),
        }
    }
}

impl Policies<'_> {
    /// Returns what protects a rule on a listener, or the requests that match no rule.
    pub fn access(&self, listener: &str, rule: Option<(&RouteName, &RouteRule)>) -> Access {
        Place::of_rule(self.config, listener, rule).map(|place| self.access_of(&place)).unwrap_or_default()
    }

    /// Returns what protects a TCP, TLS or UDP route on a listener.
    pub(crate) fn layer4_access(&self, listener: &str, route: &RouteName) -> Access {
        Place::of_layer4(self.config, listener, route).map(|place| self.access_of(&place)).unwrap_or_default()
    }

    /// Returns the Secrets with the keys of the Claims filters of a listener, if it exists, and of a rule.
    pub(crate) fn key_sets(&self, listener: &str, rule: Option<(&RouteName, usize)>) -> Vec<String> {
        let key_set = |name: String| {
            let filter = self.objects.own_filters.get(&name.parse::<ObjectKey>().ok()?)?;
            let jwt = &filter.spec.claims.as_ref()?.jwt;
            Some(format!(
                "keys of {} in Secret {}",
                jwt.issuer,
                entry(jwt.keys.as_ref()?.secret_ref.as_ref()?)
            ))
        };
        self.filters(listener, rule).into_iter().filter_map(key_set).collect()
    }

    /// Returns the AccessPolicies that protect a rule or a listener.
    pub(crate) fn access_of(&self, place: &Place<'_>) -> Access {
        let covering = |guard: &Guard<'_>| Covering {
            policy: guard.name.clone(),
            replaced_by: guard.replaced_by.cloned(),
            checked: self.checked(guard, place),
        };
        Access {
            protection: place.protection(|_| false),
            policies: place.guards.iter().flatten().map(covering).collect(),
            unmet: place.guards.as_ref().err().map(|unmet| unmet.policy().clone()),
            cause: place.guards.as_ref().err().and_then(|unmet| match unmet {
                Unmet::Missing(_) | Unmet::NotInForce(_) => None,
                Unmet::MatchesWritten { .. } => Some("writes a header that the rule matches"),
                Unmet::NoIdentity(_) => Some("has rules on claims that no earlier policy verifies"),
            }),
        }
    }

    fn checked(&self, guard: &Guard<'_>, place: &Place<'_>) -> Arc<Checked> {
        let (is_layer4, only_addresses) =
            (place.listener.protocol.is_layer4(), place.checks_only_addresses());
        let describe = || {
            let effective = guard.obstacle.map_or_else(
                || AccessPolicy::clone(guard.policy),
                |obstacle| guard.policy.closed_by(obstacle),
            );
            let mut policy = AccessPolicy { is_replaceable: false, ..effective };
            if only_addresses {
                let authorization = if is_layer4 { policy.connection_rules() } else { None };
                let AccessPolicy { fault, audits, exempt, exempts_solvers, addresses, .. } = policy;
                let (exempt, exempts_solvers) =
                    if is_layer4 { Default::default() } else { (exempt, exempts_solvers) };
                policy = AccessPolicy {
                    fault,
                    audits,
                    exempt,
                    exempts_solvers,
                    addresses,
                    authorization,
                    ..AccessPolicy::default()
                };
            }
            let object =
                guard.name.parse::<ObjectKey>().ok().and_then(|key| self.objects.access_policies.get(&key));
            let methods = object.and_then(|it| it.spec.authentication.as_ref()).map(|it| &it.any_of[..]);
            // Hide the number of keys, which is part of a Secret's content, and the client ID, which can be.
            for (index, method) in policy.authentication.iter_mut().enumerate() {
                let Method::Oidc(login) = &mut method.method else { continue };
                login.session.keys.truncate(1);
                if let Some(secret) =
                    methods.and_then(|all| all.get(index)?.oidc.as_ref()?.client_id_ref.as_ref())
                {
                    login.client_id = format!("of Secret {}", entry(secret));
                }
            }
            let numbered = policy.authentication.iter().enumerate();
            let accepted = Vec::from_iter(
                numbered.map(|(index, it)| method(it, methods.and_then(|all| all.get(index)))),
            );
            let checks = checks(&policy, &accepted);
            Arc::new(Checked { is_audit: policy.audits, checks, value: comparable(&policy), accepted })
        };
        if guard.obstacle.is_some() {
            return describe();
        }
        let key = (guard.name.clone(), is_layer4, only_addresses);
        Arc::clone(self.checked.borrow_mut().entry(key).or_insert_with(describe))
    }
}

fn checks(policy: &AccessPolicy, accepted: &[String]) -> Vec<String> {
    let mut lines =
        Vec::from_iter(policy.exempt.iter().map(|it| format!("exempt {}", describe::exemption(it))));
    lines.extend(policy.exempts_solvers.then(|| "exempt the routes of ACME solvers".into()));
    lines.extend(policy.fault.iter().map(|fault| format!("invalid: {}", fault.message)));
    if let Some(addresses) = &policy.addresses {
        lines.extend(addresses.allow.iter().filter(|it| it.is_empty()).map(|_| "allow no network".into()));
        lines.extend(addresses.allow.iter().flatten().map(|network| format!("allow network {network}")));
        lines.extend(addresses.deny.iter().map(|network| format!("deny network {network}")));
    }
    lines.extend(
        policy.trusted_addresses.iter().map(|network| format!("trust network {network} without credentials")),
    );
    lines.extend(policy.csrf.iter().map(|_| "CSRF check".into()));
    lines.extend(policy.csrf.iter().flatten().map(|origin| format!("trust origin {origin}")));
    lines.extend_from_slice(accepted);
    lines.extend(
        policy.inherits_identity.then(|| "use the identity that an earlier policy has verified".into()),
    );
    if let Some(rules) = &policy.authorization {
        lines.extend(rules.deny.iter().map(|it| format!("deny {}", rule(it))));
        lines.extend(rules.allow.iter().filter(|it| it.is_empty()).map(|_| "allow no request".into()));
        lines.extend(rules.allow.iter().flatten().map(|it| format!("allow {}", rule(it))));
    }
    lines.extend(policy.external.iter().map(|external| match external {
        ExternalCheck::Service(service) if service.sends_prefix => {
            format!("{}, which sees only the start of a large body", Filter::ExternalAuth(service.clone()))
        }
        ExternalCheck::Service(service) => Filter::ExternalAuth(service.clone()).to_string(),
        ExternalCheck::ForwardAuth(it) => format!("forward authentication by {}{}", it.backend, it.path),
        ExternalCheck::AuthRequest(it) => {
            let sign_in = it.sign_in.as_ref().map_or(String::new(), |url| format!(", sign-in at {url}"));
            let cache = it.cache.as_ref().map_or(String::new(), |cache| format!(", cached by {}", cache.key));
            format!("forward authentication as in ingress-nginx by {}{}{sign_in}{cache}", it.backend, it.path)
        }
    }));
    lines.extend(
        policy.external_prefix.iter().map(|prefix| format!("send PathPrefix {prefix} to the service")),
    );
    lines
        .extend(policy.external_timeout.map(|timeout| format!("wait {} for the service", duration(timeout))));
    lines.extend(
        policy.external_is_alternative.then(|| "ask the service only without valid credentials".into()),
    );
    lines.extend(policy.external_cache.map(|cache| {
        let scope = match (cache.ignores_path, cache.ignores_query) {
            (true, true) => ", for any path and query",
            (true, false) => ", for any path",
            (false, true) => ", for any query",
            (false, false) => "",
        };
        format!("reuse the service's admissions for {}{scope}", duration(cache.ttl))
    }));
    lines.extend(policy.external_fails_open.then(|| "let requests pass if the service fails".into()));
    lines
}

/// Describes an authentication method, as in `accept API keys of Secret keys in header x-api-key, name in x-client`.
fn method(authentication: &Authentication, written: Option<&AuthenticationMethod>) -> String {
    let credential = match &authentication.method {
        Method::Basic(_) => {
            let file = written.and_then(|it| it.basic.as_ref()).map(|it| &it.secret_ref);
            let namespace =
                file.and_then(|it| it.namespace.as_ref()).map_or(String::new(), |it| format!("{it}/"));
            let secret = file.map_or(String::new(), |it| format!(" of Secret {namespace}{}", it.name));
            let entries = if file.is_some_and(|it| it.entry_per_user == Some(true)) {
                ", one entry per user"
            } else {
                ""
            };
            let key = file.and_then(|it| it.key.as_ref()).map_or(String::new(), |key| format!(", key {key}"));
            format!("passwords{secret}{key}{entries}")
        }
        Method::ApiKey(keys) => {
            let secrets =
                written.and_then(|it| it.api_key.as_ref()).into_iter().flat_map(|it| &it.secret_refs);
            let secrets = Vec::from_iter(secrets.map(|it| it.name.as_str())).join(", ");
            let places = keys.from.iter().map(ToString::to_string);
            format!("API keys of Secret {secrets} in {}", Vec::from_iter(places).join(" or "))
        }
        Method::ClientCertificate => "client certificates".into(),
        Method::ClientCertificateOf(authority) => format!("client certificates verified with {authority}"),
        Method::Jwt(jwt) => {
            let keys = written.and_then(|it| it.jwt.as_ref()?.keys.as_ref()?.secret_ref.as_ref());
            format!("{jwt}{}", keys.map_or(String::new(), |it| format!(" ({})", entry(it))))
        }
        Method::Oidc(oidc) => login(oidc, written.and_then(|it| it.oidc.as_ref())),
    };
    let mut header = authentication.header.as_ref().map_or(String::new(), |name| format!(", name in {name}"));
    header.extend(authentication.claim_headers.iter().map(|it| format!(", {it}")));
    header.extend(authentication.certificate.iter().map(ToString::to_string));
    let forwarded = if authentication.forwards_credential { ", credential forwarded" } else { "" };
    let token = written.and_then(provider).and_then(|settings| settings.token_secret_ref.as_ref());
    let token = token.map_or(String::new(), |secret| {
        format!(", provider asked with the token of Secret {}", entry(secret))
    });
    format!("accept {credential}{token}{header}{forwarded}")
}

fn provider(method: &AuthenticationMethod) -> Option<&ProviderSettings> {
    let of_login = || method.oidc.as_ref()?.provider.as_ref();
    method.jwt.as_ref().and_then(|jwt| jwt.provider.as_ref()).or_else(of_login)
}

/// Describes an OIDC login: `logins at https://login.example as client shop, scopes openid email, callback /oauth2/callback`.
fn login(login: &Oidc, written: Option<&OidcSettings>) -> String {
    let Oidc { provider, client_id, callback_path, logout_path, session, .. } = login;
    let mut parts = vec![format!("logins at {provider} as client {client_id}")];
    let secret = written.and_then(|it| it.client_secret_ref.as_ref());
    parts.extend(secret.map(|it| format!("client secret of Secret {}", entry(it))));
    let LoginEndpoints { authorization, token, keys, user_info, end_session } = &login.endpoints;
    let endpoints = [
        ("authorization", authorization),
        ("tokens", token),
        ("keys", keys),
        ("UserInfo", user_info),
        ("end of sessions", end_session),
    ];
    parts
        .extend(endpoints.into_iter().filter_map(|(name, url)| Some(format!("{name} at {}", url.as_ref()?))));
    parts.extend(login.skips_user_info.then(|| "UserInfo not asked".into()));
    let origin = login.callback_origin.as_deref().unwrap_or_default();
    parts.push(format!(
        "scopes {}, callback {origin}{callback_path}, logout {logout_path}",
        login.scopes.join(" ")
    ));
    parts.push(format!("sessions of {}", duration(session.ttl)));
    parts.extend(session.idle.map(|idle| format!("idle for at most {}", duration(idle))));
    parts.extend(session.never_refreshes.then(|| "never refreshed".into()));
    parts.extend(session.cookie_domain.iter().map(|domain| format!("cookies for {domain}")));
    let keys = written.and_then(|it| it.session.as_ref()?.secret_ref.as_ref());
    parts.extend(keys.map(|it| format!("session keys of Secret {}", it.name)));
    parts.extend(login.accepts_unverified_email.then(|| "unverified email accepted".into()));
    parts.extend(login.forwards.map(|token| match token {
        ForwardedToken::Id => "ID token forwarded".into(),
        ForwardedToken::Access => "access token forwarded".into(),
    }));
    parts.join(", ")
}

/// Names a Secret and its key, as in `client` or `client, key secret`.
fn entry(EntryReference { name, key }: &EntryReference) -> String {
    key.as_ref().map_or_else(|| name.clone(), |key| format!("{name}, key {key}"))
}

/// Describes an authorization rule, as in `sub ann or bob, method GET, PathPrefix /admin`.
fn rule(AuthorizationRule { claims, headers, addresses, methods, paths }: &AuthorizationRule) -> String {
    let mut parts = Vec::from_iter(claims.iter().map(claim).chain(headers.iter().map(header)));
    parts.extend((!addresses.is_empty()).then(|| format!("network {}", addresses.join(" or "))));
    parts.extend((!methods.is_empty()).then(|| format!("method {}", methods.join(" or "))));
    parts.extend((!paths.is_empty()).then(|| Vec::from_iter(paths.iter().map(describe::path)).join(" or ")));
    if parts.is_empty() { "every request".into() } else { parts.join(", ") }
}

/// Describes a condition on a claim, as in `email ending with @example.com`.
fn claim(ClaimCondition { name, comparison, any_of }: &ClaimCondition) -> String {
    let how = match comparison {
        ClaimComparison::Exact => "",
        ClaimComparison::Prefix => "beginning with ",
        ClaimComparison::Suffix => "ending with ",
        ClaimComparison::Wildcard => "like ",
    };
    format!("{name} {how}{}", any_of.join(" or "))
}

/// Describes a condition on a header, as in `header x-country=DE or x-country~F.`.
fn header(HeaderCondition { name, any_of }: &HeaderCondition) -> String {
    let values = any_of.iter().map(|value| match value {
        ValueMatch::Exact(text) => format!("{name}={text}"),
        ValueMatch::RegularExpression(expression) => format!("{name}~{expression}"),
    });
    format!("header {}", Vec::from_iter(values).join(" or "))
}
