//! The methods of authentication that rely on an identity provider.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::CredentialSource;
use crate::model::milliseconds;
use crate::{AppProtocol, BackendKey, Secret, SecretKey};

/// An identity provider, and how data planes reach it.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Provider {
    /// The value of the claim `iss`. Wherever endpoints or keys are discovered, it is a URL.
    pub issuer: String,
    /// The backend that gets all requests to the provider. Without one, the host of each URL is resolved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend: Option<BackendKey>,
    /// The protocol that the endpoints of `backend` speak.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// The CAs, in PEM, that are trusted instead of the public ones. Only without `backend`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorities: Option<String>,
    /// The bearer token for fetching its configuration and its keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<Secret<String>>,
}

/// The JSON Web Tokens that are accepted.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Jwt {
    /// Their issuer.
    pub provider: Provider,
    /// The accepted values of the claim `aud`.
    #[serde(default, skip_serializing_if = "Audiences::is_any")]
    pub audiences: Audiences,
    /// The accepted values of `alg`; all that fit a key if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub algorithms: Vec<String>,
    /// The accepted values of `typ`, in lower case and without `application/`; any if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<String>,
    /// The keys that sign them.
    pub keys: KeySource,
    /// Where requests carry a token. Never empty.
    pub from: Vec<CredentialSource>,
    /// The tolerance for `exp` and `nbf`.
    #[serde(with = "milliseconds")]
    pub clock_skew: Duration,
    /// Whether an email address is used although the issuer marks it as not verified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_unverified_email: bool,
}

/// The applications whose tokens are accepted.
///
/// `Any` is left out of the configuration, and an empty list is written. Data planes of 0.3.0 take both for any audience, so they
/// keep serving during an upgrade.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Audiences {
    /// The claim `aud` is not checked.
    #[default]
    Any,
    /// A token must name one of these. If there are none, it must not have the claim (RFC 7519 section 4.1.3).
    Listed(Vec<String>),
}

impl Audiences {
    fn is_any(&self) -> bool {
        *self == Self::Any
    }

    /// Returns whether a token with this claim `aud` is accepted.
    pub fn accept(&self, claim: Option<&Value>) -> bool {
        let Self::Listed(listed) = self else { return true };
        let named = match claim {
            None => return listed.is_empty(),
            Some(Value::Array(named)) => named.as_slice(),
            Some(one) => std::slice::from_ref(one),
        };
        named.iter().all(Value::is_string) && named.iter().any(|it| listed.iter().any(|own| it == own))
    }
}

/// The place of a JSON Web Key Set.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum KeySource {
    /// The `jwks_uri` of the issuer's OpenID configuration.
    Discovered,
    /// This URL.
    Url(String),
    /// The set itself, as JSON. Only this one may hold symmetric keys.
    Given(Secret<String>),
}

/// A claim that the backend gets as a header.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimHeader {
    /// The name of the claim.
    pub claim: String,
    /// The name of the header, in lower case.
    pub header: String,
}

/// A login with OpenID Connect.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Oidc {
    /// The provider.
    pub provider: Provider,
    /// The endpoints that replace the discovered ones.
    #[serde(default, skip_serializing_if = "LoginEndpoints::is_empty")]
    pub endpoints: LoginEndpoints,
    /// Whether UserInfo is never asked, even if the ID token lacks a claim.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skips_user_info: bool,
    /// The ID of the client.
    pub client_id: String,
    /// The secret of the client; `None` for a public client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_secret: Option<Secret<String>>,
    /// The scopes that are requested, with `openid` first.
    pub scopes: Vec<String>,
    /// Further parameters of the authorization request. None of them is one that the flow itself sets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parameters: Vec<(String, String)>,
    /// The path of the redirect URI, without a query.
    pub callback_path: String,
    /// The origin of the redirect URI in lower case, such as `https://auth.example`; `None` for that of each request. Its host is
    /// within the domain of the cookies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub callback_origin: Option<String>,
    /// The path that ends a session, without a query.
    pub logout_path: String,
    /// The URL or path to which browsers go after a logout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_logout: Option<String>,
    /// Its sessions.
    pub session: LoginSession,
    /// The token that the backend gets in `Authorization`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forwards: Option<ForwardedToken>,
    /// Whether an email address is used although the issuer marks it as not verified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_unverified_email: bool,
}

/// The sessions of a login.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LoginSession {
    /// The time after the login at which a session ends.
    #[serde(with = "milliseconds")]
    pub ttl: Duration,
    /// The time without a request after which a session ends.
    #[serde(default, with = "milliseconds::optional", skip_serializing_if = "Option::is_none")]
    pub idle: Option<Duration>,
    /// The domain of the cookies, in lower case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cookie_domain: Option<String>,
    /// The keys of the cookies, of which the first encrypts. Without any, those of `Config::session_keys` are used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<SecretKey>,
    /// Whether a session outlasts its tokens instead of refreshing them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_refreshes: bool,
}

/// The URLs that replace those in a provider's OpenID configuration.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LoginEndpoints {
    /// Replaces `authorization_endpoint`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorization: Option<String>,
    /// Replaces `token_endpoint`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// Replaces `jwks_uri`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<String>,
    /// Replaces `userinfo_endpoint`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_info: Option<String>,
    /// Replaces `end_session_endpoint`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end_session: Option<String>,
}

impl LoginEndpoints {
    /// Returns whether all are discovered.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns whether they suffice for a login, so that none is discovered.
    pub fn is_complete(&self) -> bool {
        self.authorization.is_some() && self.token.is_some() && self.keys.is_some()
    }
}

/// A login whose cookies have a domain. Browsers send them to every Gateway with a host there, so all Gateways remove them.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainLogin {
    /// The domain, in lower case.
    pub domain: String,
    /// Whether this Gateway and others have its policy, and so need the same keys.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
    /// Those keys, of which the first encrypts. The channel adds them, only for the Gateways that have the policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<SecretKey>,
    /// The Services of the Gateways with the policy that this Gateway forwards to, as `namespace/name`. Only they get the cookies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub passes_to: Vec<String>,
}

/// A token of a session.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ForwardedToken {
    /// The ID token.
    Id,
    /// The access token.
    Access,
}

/// Writes `https://login.example`, and ` by auth/login:80` if a backend gets the requests to it.
impl fmt::Display for Provider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.issuer)?;
        self.backend.iter().try_for_each(|backend| write!(f, " by {backend}"))
    }
}

/// Writes `tokens of https://login.example for shop or api in header authorization`, and never a key.
impl fmt::Display for Jwt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let audiences = match &self.audiences {
            Audiences::Any => "for any audience".into(),
            Audiences::Listed(listed) if listed.is_empty() => "without an audience".into(),
            Audiences::Listed(listed) => format!("for {}", listed.join(" or ")),
        };
        let places = Vec::from_iter(self.from.iter().map(ToString::to_string)).join(" or ");
        write!(f, "tokens of {} {audiences} in {places}", self.provider)?;
        if !self.algorithms.is_empty() {
            write!(f, ", signed with {}", self.algorithms.join(" or "))?;
        }
        if !self.types.is_empty() {
            write!(f, ", of the type {}", self.types.join(" or "))?;
        }
        if self.accepts_unverified_email {
            f.write_str(", unverified email accepted")?;
        }
        match &self.keys {
            KeySource::Discovered => Ok(()),
            KeySource::Url(url) => write!(f, ", keys at {url}"),
            KeySource::Given(_) => f.write_str(", keys in a Secret"),
        }
    }
}

/// Writes `claim sub in x-user`.
impl fmt::Display for ClaimHeader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "claim {} in {}", self.claim, self.header)
    }
}
