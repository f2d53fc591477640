//! Session persistence: which clients stay on one endpoint, and the keys of the tokens that they are known by.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::milliseconds;
use crate::{Change, Config, RouteRule, Secret};

/// Keeps a client on one endpoint of a backend for as long as the endpoint is there (GEP-1619).
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionPersistence {
    /// How the client gets and sends its token.
    pub token: SessionToken,
    /// How long a session lasts from its first request, however often it is used; `None` sets no limit. Never zero.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub absolute_timeout: Option<Duration>,
}

/// What carries the token that a client gets with a response and sends with its next requests.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase", deny_unknown_fields)]
pub enum SessionToken {
    /// A cookie.
    Cookie {
        /// Its name.
        name: String,
        /// Its `Path` attribute.
        path: String,
        /// Whether the client keeps it until the `absolute_timeout`, which is set then, rather than until it is closed.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        permanent: bool,
    },
    /// A header, which has the same name in requests and responses.
    Header {
        /// Its name, in lower case.
        name: String,
    },
}

/// The name of a session key, unique in its Gateway.
pub type SessionKeyName = String;

/// A key of session tokens. All data planes of a Gateway have the same ones, so that each accepts the tokens of the others.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionKey {
    /// The key itself.
    pub secret: SecretKey,
    /// Whether new tokens are made with it. Tokens of the other keys are accepted, and replaced.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_current: bool,
}

/// A symmetric key of 256 bits.
pub type SecretKey = Secret<[u8; 32]>;

impl Config {
    /// Returns how many more routes, backends and policies need keys, for session persistence, a login, a shared limit or the
    /// hashes of prompts, than in a configuration `before`. Looks only at those that differ.
    pub fn more_with_sessions_than(&self, before: &Self) -> isize {
        fn more<K, V>(change: &Change<'_, K, V>, has: impl Fn(&V) -> bool) -> isize {
            isize::from(change.new.is_some_and(&has)) - isize::from(change.old.is_some_and(&has))
        }
        let in_rule = |rule: &RouteRule| {
            rule.backend_refs().iter().any(|backend| backend.session_persistence.is_some())
        };
        let limits = before.rate_limit_policies.changes(&self.rate_limit_policies);
        let limits = limits.map(|change| more(&change, |it| it.is_shared()));
        let backends = before.backends.changes(&self.backends);
        let backends = backends.map(|change| more(&change, |it| it.session_persistence.is_some()));
        let routes = before.routes.changes(&self.routes);
        let routes = routes.map(|change| more(&change, |it| it.rules.iter().any(in_rule)));
        let policies = before.access_policies.changes(&self.access_policies);
        let policies = policies
            .map(|change| more(&change, |it| it.login().is_some_and(|it| it.session.keys.is_empty())));
        let settings = before.backend_settings.changes(&self.backend_settings);
        let settings = settings.map(|change| more(&change, |it| it.balances_by_prefix()));
        backends.chain(routes).chain(policies).chain(limits).chain(settings).sum()
    }
}

/// Writes `cookie id, path /app, at most 3600s`.
impl fmt::Display for SessionPersistence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.token {
            SessionToken::Cookie { name, path, .. } => write!(f, "cookie {name}, path {path}")?,
            SessionToken::Header { name } => write!(f, "header {name}")?,
        }
        match self.absolute_timeout {
            Some(timeout) => write!(f, ", at most {timeout:?}"),
            None => Ok(()),
        }
    }
}
