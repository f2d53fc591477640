//! Adds the claims that a provider has only at its UserInfo endpoint (OpenID Connect Core 1.0 section 5.3).
//!
//! Providers leave out claims without a value, so an absent one is normal. A session therefore records what it does not know, and
//! no rule takes such a claim for absent.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use http::StatusCode;
use postern_config::access::Claims;
use postern_config::{AccessPolicy, Config, KeyPart, Method};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tokio::time::timeout;

use super::pages::NAMES;
use super::session::MAX_WEIGHT;
use super::tokens::{Failure, OF_THE_TOKEN};
use super::visit::{millis, now};
use super::{Login, Session};
use crate::guards::provider::object_size;

/// How long a login or a refresh waits for UserInfo.
const USER_INFO_TIMEOUT: Duration = Duration::from_secs(5);
/// The time after a failure at which UserInfo is asked again for a session.
const RETRY_AFTER: Duration = Duration::from_secs(30);
/// How long a session keeps its claims from UserInfo while that is down.
const OUTAGE_GRACE: Duration = Duration::from_secs(5 * 60);

/// What a session has of UserInfo. It is stored in cookies.
#[derive(Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum UserInfo {
    /// The ID token had all claims that were used.
    Unasked,
    /// With the time, in milliseconds since 1970.
    Failed(u64),
    /// With the names of the claims that the session has from there, and of those that nothing used. `down_since` is the time
    /// of the first failure after that answer.
    Answered { added: Vec<String>, left_out: Vec<String>, down_since: Option<u64> },
}

/// Whether a client may have more claims than are known. The default is for one that has no others.
#[derive(Clone, Debug, Default)]
pub(crate) struct Completeness(pub(super) Option<Arc<UserInfo>>);

/// What replaces a verdict that an unknown claim could change.
pub(crate) enum Doubt {
    /// A new login finds the claim out.
    LogInAgain,
    /// That has just failed.
    Unavailable,
}

impl Completeness {
    /// Returns the names of the claims that come from UserInfo.
    pub(crate) fn of_user_info(&self) -> &[String] {
        match self.0.as_deref() {
            Some(UserInfo::Answered { added, .. }) => added,
            _ => &[],
        }
    }

    /// Returns `None` unless the verdict of a policy's rules `depends_on` the claims that are unknown.
    pub(crate) fn doubt(
        &self,
        policy: &AccessPolicy,
        claims: &Claims,
        depends_on: impl FnOnce(&dyn Fn(&str) -> bool) -> bool,
    ) -> Option<Doubt> {
        let known = self.0.as_deref()?;
        let may_be_missing = |name: &str| match known {
            UserInfo::Unasked | UserInfo::Failed(_) => true,
            UserInfo::Answered { left_out, .. } => left_out.iter().any(|outer| is_within(name, outer)),
        };
        let is_unknown = |name: &str| may_be_missing(name) && lacks(claims, name);
        let is_used = policy.claim_conditions().any(|condition| is_unknown(&condition.name));
        (is_used && depends_on(&is_unknown)).then(|| match known {
            UserInfo::Failed(at) if now().saturating_sub(*at) < millis(RETRY_AFTER) => Doubt::Unavailable,
            _ => Doubt::LogInAgain,
        })
    }
}

impl UserInfo {
    /// Returns the claims of a session without those that it has from UserInfo.
    pub(super) fn removed_from(&self, claims: &Claims) -> Map<String, Value> {
        let mut claims = claims.all().cloned().unwrap_or_default();
        if let Self::Answered { added, .. } = self {
            claims.retain(|name, _| !added.contains(name));
        }
        claims
    }

    /// Returns about the bytes that it takes in memory.
    pub(super) fn weight(&self) -> usize {
        let Self::Answered { added, left_out, .. } = self else { return 0 };
        added.iter().chain(left_out).map(|name| 2 * size_of::<String>() + name.len()).sum()
    }
}

impl Session {
    /// Returns the session as if UserInfo had failed; `None` if it has nothing from there.
    pub(super) fn without_user_info(&self) -> Option<Self> {
        matches!(*self.user_info, UserInfo::Answered { .. }).then(|| Self {
            claims: Arc::new(Claims::of_token(self.user_info.removed_from(&self.claims))),
            user_info: Arc::new(UserInfo::Failed(now())),
            ..self.clone()
        })
    }
}

/// Returns the part of a configuration that [`Login::complete`] reads. A refresh outlasts its request, and must not keep replaced
/// routes and backends in memory while a provider hangs.
pub(super) fn policies_of(config: &Config) -> Config {
    Config {
        access_policies: config.access_policies.clone(),
        domain_logins: config.domain_logins.clone(),
        rate_limit_policies: config.rate_limit_policies.clone(),
        ..Config::default()
    }
}

impl Login {
    /// Adds the claims that policies use and the ID token lacks. Fails only if the session would lose some from `before`, or
    /// would get an address that may be unverified: the new refresh token must outlast an outage, and some access tokens are never
    /// valid at UserInfo. Unless the session `has_new_id_token`, it also fails if UserInfo contradicts the old one.
    pub(super) async fn complete(
        &self,
        session: &mut Session,
        before: &Claims,
        has_new_id_token: bool,
        access_token: &str,
        config: &Config,
    ) -> Result<(), Failure> {
        let used = self.used_claims(config);
        // What the policies of the other Gateways use is not known here.
        let keeps_all = self.is_shared(config);
        let lacks_mark = used.contains("email")
            && !self.settings.accepts_unverified_email
            && lacks(&session.claims, "email_verified");
        let needs_mark =
            lacks_mark && self.configuration().await.is_ok_and(|configuration| configuration.marks_emails);
        let may_be_outdated = |name: &str| !has_new_id_token && may_change(name);
        if self.settings.skips_user_info
            || !keeps_all
                && !lacks_mark
                && !used.iter().any(|name| lacks(&session.claims, name) || may_be_outdated(name))
        {
            session.user_info = Arc::new(UserInfo::Unasked);
            return Ok(());
        }
        let is_kept = |outer: &str| {
            let address = outer.strip_suffix("_verified").unwrap_or(outer);
            // A picture can be a `data:` URL.
            keeps_all && outer != "picture"
                || outer == "_claim_names"
                || NAMES.contains(&address)
                || used.iter().any(|name| is_within(name, outer) || *name == address)
        };
        let asked = self.user_info(access_token, session.claims.subject()).await;
        if let Some(found) = asked.as_ref().ok().filter(|_| !has_new_id_token) {
            // Only a new login can tell a change from a provider that spells the same groups in two ways.
            let told = Claims::of_token(found.clone());
            let lists = found
                .iter()
                .filter(|(_, value)| keeps_all && value.is_array())
                .map(|(name, _)| name.as_str());
            if used
                .iter()
                .copied()
                .chain(lists)
                .any(|name| may_change(name) && differs(&session.claims, &told, name))
            {
                return Err(Failure::Refused("UserInfo contradicts the claims of its ID token".into()));
            }
        }
        let added = asked.and_then(|mut found| {
            if lacks_mark {
                mark_own_address(&session.claims, &mut found, needs_mark);
            }
            add(session, found, is_kept)
        });
        if let Err(failure) = added {
            let is_new = |address| Some(address) != before.text("email");
            let is_unchecked = needs_mark && session.claims.text("email").is_some_and(is_new);
            self.record_failure(session, before, &failure)?;
            return if is_unchecked { self.forget_address(session, failure, config) } else { Ok(()) };
        }
        let absent =
            Vec::from_iter(used.iter().copied().filter(|name| lacks(&session.claims, name)).take(16));
        if !absent.is_empty() && self.log_limits.permits("absent") {
            let (policy, claims) = (&*self.name, absent.join(", "));
            tracing::info!(
                policy,
                claims,
                "user lacks claims that policies use; if all do, check the scopes"
            );
        }
        Ok(())
    }

    /// Makes an address unknown whose mark could not be read, so that only the policies with rules on it refuse the user. Fails if
    /// the login's own policy uses it, or if the session could not tell it from an absent one.
    fn forget_address(
        &self,
        session: &mut Session,
        failure: Failure,
        config: &Config,
    ) -> Result<(), Failure> {
        let own = config.access_policies.get(&*self.name);
        if own.is_none_or(|policy| claims_of(policy).any(|name| name == "email"))
            || !matches!(*session.user_info, UserInfo::Failed(_))
        {
            return Err(failure);
        }
        let mut claims = session.claims.all().cloned().unwrap_or_default();
        claims.remove("email");
        session.claims = Arc::new(Claims::of_token(claims));
        Ok(())
    }

    /// Returns its policy, and those of the Gateway that may read its identity.
    fn readers<'c>(&self, config: &'c Config) -> impl Iterator<Item = &'c AccessPolicy> {
        let heirs = config.access_policies.values().filter(|policy| policy.inherits_identity);
        heirs.chain(config.access_policies.get(&*self.name)).map(|policy| &**policy)
    }

    /// Returns the claims that rules, headers and rate limits use.
    fn used_claims<'c>(&self, config: &'c Config) -> BTreeSet<&'c str> {
        let mut used = BTreeSet::from_iter(self.readers(config).flat_map(claims_of));
        let limits = config.rate_limit_policies.values().flat_map(|policy| &policy.limits);
        for part in limits.flat_map(|limit| &limit.key) {
            if let KeyPart::Claim(name) = part {
                used.insert(name.as_str());
            }
        }
        used
    }

    /// Returns the claims of UserInfo; none if the provider has no such endpoint. Fails unless they are those of `subject`.
    async fn user_info(&self, access_token: &str, subject: &str) -> Result<Map<String, Value>, Failure> {
        let configuration = self.configuration().await?;
        let endpoint = configuration.userinfo_endpoint.clone().map_err(Failure::Refused)?;
        // That of Entra ID has no groups or roles, and refuses the access tokens for all other APIs.
        let is_useful = |url: &String| {
            url != "https://graph.microsoft.com/oidc/userinfo" || self.settings.endpoints.user_info.is_some()
        };
        let Some(endpoint) = endpoint.filter(is_useful) else { return Ok(Map::new()) };
        let responded =
            timeout(USER_INFO_TIMEOUT, self.provider.client.get_as(&endpoint, access_token)).await;
        let responded =
            responded.unwrap_or_else(|_| Err(format!("there is no response within {USER_INFO_TIMEOUT:?}")));
        let response = responded.map_err(Failure::Unavailable)?;
        if response.status != StatusCode::OK {
            let cause = format!("the response has the status {}", response.status.as_u16());
            let may_pass =
                response.status.is_server_error() || response.status == StatusCode::TOO_MANY_REQUESTS;
            return Err(if may_pass { Failure::Unavailable(cause) } else { Failure::Refused(cause) });
        }
        match serde_json::from_slice::<Map<String, Value>>(&response.body) {
            Ok(mut found) if found.get("sub").and_then(Value::as_str) == Some(subject) => {
                // Zitadel, for one, leaves out a mark that is false.
                if configuration.marks_emails
                    && found.contains_key("email")
                    && found.get("email_verified").is_none_or(Value::is_null)
                {
                    found.insert("email_verified".into(), false.into());
                }
                Ok(found)
            }
            Ok(_) => Err(Failure::Refused("it has another subject than the ID token".into())),
            Err(_) => {
                Err(Failure::Refused("it is not a JSON object; signed responses are not supported".into()))
            }
        }
    }

    fn record_failure(
        &self,
        session: &mut Session,
        before: &Claims,
        failure: &Failure,
    ) -> Result<(), Failure> {
        let (Failure::Refused(cause) | Failure::Unavailable(cause) | Failure::Busy(cause, _)) = failure;
        if self.log_limits.permits("user info") {
            let policy = &*self.name;
            tracing::warn!(
                policy,
                cause,
                "UserInfo could not be read; if ID tokens suffice, set `userInfo: Never`"
            );
        }
        let (may_pass, now) = (!matches!(failure, Failure::Refused(_)), now());
        let (next, since) = match &*session.user_info {
            UserInfo::Answered { added, left_out, down_since } if !added.is_empty() => {
                let since = down_since.unwrap_or(now);
                if !may_pass || now.saturating_sub(since) >= millis(OUTAGE_GRACE) {
                    return Err(Failure::Refused("UserInfo does not confirm its claims".into()));
                }
                let mut earlier = before.all().cloned().unwrap_or_default();
                earlier.retain(|name, _| added.contains(name));
                session.weight += object_size(&earlier);
                let mut claims = session.claims.all().cloned().unwrap_or_default();
                let added = fill(&mut claims, earlier);
                session.claims = Arc::new(Claims::of_token(claims));
                (UserInfo::Answered { added, left_out: left_out.clone(), down_since: Some(since) }, since)
            }
            UserInfo::Failed(_) => (UserInfo::Failed(now), session.began),
            _ => (UserInfo::Failed(now), now),
        };
        session.user_info = Arc::new(next);
        // An early refresh asks again. The pauses grow, since the endpoint may never be reachable.
        if may_pass && session.refresh_token.is_some() {
            let pause = now.saturating_sub(since).max(millis(RETRY_AFTER));
            session.expires = session.expires.min(now.saturating_add(pause));
        }
        Ok(())
    }
}

/// Returns the claims that the rules of a policy and the headers of its login use.
fn claims_of(policy: &AccessPolicy) -> impl Iterator<Item = &str> {
    let logins = policy.authentication.iter().filter(|entry| matches!(entry.method, Method::Oidc(_)));
    let of_headers = logins.flat_map(|login| &login.claim_headers).map(|header| header.claim.as_str());
    policy.claim_conditions().map(|condition| condition.name.as_str()).chain(of_headers)
}

/// Returns whether UserInfo can show that a claim of an old ID token has changed. What describes the login stays, and so does an address with
/// its mark, which UserInfo may omit.
fn may_change(name: &str) -> bool {
    !["acr", "amr", "aud", "auth_time", "azp", "iss", "sid", "sub"].contains(&name)
        && !name.trim_end_matches("_verified").ends_with("email")
}

/// Returns whether both have a claim, with other values in any order. Some providers have a claim only in ID tokens.
fn differs(own: &Claims, told: &Claims, name: &str) -> bool {
    let values = |claims: &Claims| {
        let value = claims.get(name).filter(|value| !value.is_null())?;
        let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        Some(BTreeSet::from_iter(items.iter().map(Value::to_string)))
    };
    values(own).zip(values(told)).is_some_and(|(own, told)| own != told)
}

/// Makes the mark of UserInfo one for the address in the ID token. Otherwise, a user could claim any address, and get rid of its
/// mark by changing it again before a refresh, which need not bring a new ID token (section 12.2). Another address there
/// counts against the user only if the provider `marks_all`.
fn mark_own_address(own: &Claims, found: &mut Map<String, Value>, marks_all: bool) {
    let addresses = [own.get("email"), found.get("email")].map(|address| address.and_then(Value::as_str));
    let [Some(address), Some(other)] = addresses else { return };
    let (is_same, address) = (address.eq_ignore_ascii_case(other), Value::from(address));
    if !is_same && !marks_all {
        return;
    }
    found.insert("email".into(), address);
    if !is_same {
        found.insert("email_verified".into(), false.into());
    }
}

/// Adds the claims of UserInfo that are to be kept to those of the ID token, which win. Fails if they are too large.
fn add(
    session: &mut Session,
    mut found: Map<String, Value>,
    is_kept: impl Fn(&str) -> bool,
) -> Result<(), Failure> {
    found.retain(|name, _| !OF_THE_TOKEN.contains(&name.as_str()));
    let left_out = Vec::from_iter(found.keys().filter(|name| !is_kept(name)).cloned());
    found.retain(|name, _| is_kept(name));
    let (size, mut claims) = (object_size(&found), session.claims.all().cloned().unwrap_or_default());
    let answered = UserInfo::Answered { added: fill(&mut claims, found), left_out, down_since: None };
    let weight = session.weight + 2 * size + answered.weight();
    if weight > MAX_WEIGHT {
        return Err(Failure::Refused("its claims are too large".into()));
    }
    (session.claims, session.user_info) = (Arc::new(Claims::of_token(claims)), Arc::new(answered));
    session.weight = weight;
    Ok(())
}

/// Gives an object the fields that it lacks, at any depth. Returns the names of those that have changed.
fn fill(own: &mut Map<String, Value>, mut found: Map<String, Value>) -> Vec<String> {
    // A mark such as `email_verified` holds only for the address beside it.
    for mark in Vec::from_iter(found.keys().filter(|name| name.ends_with("_verified")).cloned()) {
        let name = mark.strip_suffix("_verified").unwrap_or_default();
        match (own.get(name).filter(|address| !address.is_null()), found.get(name)) {
            (Some(address), Some(other)) if address != other => drop(found.remove(&mark)),
            (None, Some(_)) => drop(own.remove(&mark)),
            _ => {}
        }
    }
    let mut changed = Vec::new();
    for (name, value) in found {
        let has_changed = match (own.entry(name.clone()).or_insert(Value::Null), value) {
            (Value::Object(inner), Value::Object(more)) => !fill(inner, more).is_empty(),
            (absent, value) if absent.is_null() => {
                *absent = value;
                true
            }
            _ => false,
        };
        changed.extend(has_changed.then_some(name));
    }
    changed
}

fn lacks(claims: &Claims, name: &str) -> bool {
    claims.get(name).is_none_or(Value::is_null)
}

/// Returns whether a name is that of the claim `outer`, or may lead into it.
fn is_within(name: &str, outer: &str) -> bool {
    name.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}
