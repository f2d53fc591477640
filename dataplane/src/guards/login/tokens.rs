//! Gets tokens from the provider, checks them, and makes a session of them.

use std::sync::Arc;
use std::time::Duration;

use http::{HeaderValue, StatusCode};
use jiff::Timestamp;
use postern_common::otlp::retry_after;
use postern_config::access::Claims;
use postern_config::{Config, ForwardedToken};
use serde_json::{Map, Value};

use super::flow::Proof;
use super::session::MAX_WEIGHT;
use super::user_info::UserInfo;
use super::visit::now;
use super::{Login, Session, seal};
use crate::guards::provider::{Configuration, ID_TOKEN_CLOCK_SKEW, Issuer, Rejection, object_size};

/// The longest ID token that is the hint of a logout, in bytes. Servers limit the length of URLs.
pub(super) const MAX_HINT: usize = 4096;

/// The most codes that one login exchanges for tokens at the same time.
pub(super) const MAX_REDEMPTIONS: usize = 256;

/// The claims that are about an ID token and not about its user. Sessions do not keep them.
pub(super) const OF_THE_TOKEN: [&str; 11] =
    ["at_hash", "c_hash", "exp", "iat", "jti", "nbf", "nonce", "rt_hash", "s_hash", "session_state", "typ"];

/// Why there are no tokens. The cause is for the log, and quotes no token.
#[derive(Clone)]
pub(super) enum Failure {
    /// The provider has refused, or its tokens are not acceptable.
    Refused(String),
    /// It gave no answer that can be understood, so another attempt may succeed.
    Unavailable(String),
    /// The same, and its `Retry-After` asks to wait this long before that attempt.
    Busy(String, Duration),
}

/// A successful response of the token endpoint (RFC 6749 section 5.1).
struct Tokens {
    fields: Value,
    /// The claims of its ID token, which is verified.
    claims: Option<Map<String, Value>>,
    /// In bytes.
    size: usize,
}

/// Returns the `error` of a provider if it is safe to show: anyone can write that of a callback.
pub(super) fn error_code(error: &str) -> &str {
    let is_code =
        (1..=40).contains(&error.len()) && error.bytes().all(|it| it.is_ascii_lowercase() || it == b'_');
    if is_code { error } else { "an error" }
}

fn refused<T>(cause: &str) -> Result<T, Failure> {
    Err(Failure::Refused(cause.into()))
}

/// Fails unless the claims of an ID token meet `acr_values` and `max_age` among the parameters of the authorization request. The user
/// can delete those from the URL (OpenID Connect Core 1.0 section 3.1.3.7).
fn check_authentication(parameters: &[(String, String)], claims: &Map<String, Value>) -> Result<(), Failure> {
    for (name, value) in parameters {
        match name.as_str() {
            "acr_values" if !has_acr(claims, value) => {
                return refused("the ID token has no acr that is one of acr_values");
            }
            "max_age" if !is_recent(claims, value) => {
                return refused("the ID token has no auth_time that is within max_age");
            }
            _ => {}
        }
    }
    Ok(())
}

fn has_acr(claims: &Map<String, Value>, acr_values: &str) -> bool {
    // IdentityServer takes these hints in the same parameter, and does not return them in `acr`.
    let is_hint = |value: &str| value.starts_with("idp:") || value.starts_with("tenant:");
    let mut wanted = acr_values.split_ascii_whitespace().filter(|it| !is_hint(it)).peekable();
    let acr = claims.get("acr").and_then(Value::as_str);
    wanted.peek().is_none() || wanted.any(|it| Some(it) == acr)
}

fn is_recent(claims: &Map<String, Value>, max_age: &str) -> bool {
    let (Some(time), Ok(max_age)) = (claims.get("auth_time").and_then(Value::as_f64), max_age.parse::<u64>())
    else {
        return false;
    };
    now() as f64 / 1000.0 - time <= max_age as f64 + ID_TOKEN_CLOCK_SKEW.as_secs_f64()
}

impl Login {
    /// Returns the OpenID configuration. Fails if it cannot be fetched.
    pub(super) async fn configuration(&self) -> Result<Arc<Configuration>, Failure> {
        let missing = || Failure::Unavailable("its OpenID configuration could not be fetched".into());
        self.provider.configuration().await.ok_or_else(missing)
    }

    /// Returns the URL at which users log in. Fails if there is none, or if their login could not be completed.
    pub(super) async fn authorization_endpoint(&self) -> Result<String, Failure> {
        let configuration = self.configuration().await?;
        let endpoint =
            configuration.token_endpoint.as_ref().and(configuration.authorization_endpoint.clone());
        let cause = "its OpenID configuration lacks authorization_endpoint or token_endpoint, or has one that is not an https URL";
        endpoint.ok_or_else(|| Failure::Unavailable(cause.into()))
    }

    /// Returns the session for the code of a callback. `issuer` is the parameter `iss` of that.
    pub(super) async fn redeem(
        &self,
        code: &str,
        issuer: Option<&str>,
        proof: &Proof,
        redirect_uri: &str,
        config: &Config,
    ) -> Result<Session, Failure> {
        // RFC 9207 section 2.4: the code of another provider must not be sent to this one.
        let is_required = self.configuration().await?.names_issuer_in_response;
        if issuer.map_or(is_required, |name| !Issuer(&self.settings.provider.issuer).is_called(name)) {
            return refused("the parameter iss of the callback is missing or names another issuer");
        }
        let grant = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri),
            ("code_verifier", &proof.verifier()),
        ];
        let busy = |_| Failure::Unavailable("too many logins are being completed".into());
        let _permit = self.redemptions.try_acquire().map_err(busy)?;
        let tokens = self.ask(&grant).await?;
        let Some(claims) = &tokens.claims else { return refused("the response has no ID token") };
        if claims.get("nonce").is_none_or(|it| *it != proof.nonce()) {
            return refused("the ID token does not have the nonce of this login");
        }
        check_authentication(&self.settings.parameters, claims)?;
        let id = seal::random().map_err(|_| Failure::Unavailable("no random numbers".into()))?;
        let empty = Session {
            id: u64::from_be_bytes(id),
            began: now(),
            issued: 0,
            expires: 0,
            claims: Arc::new(Claims::of_token(Map::new())),
            refresh_token: None,
            id_token: None,
            access_token: None,
            needs_mark: true,
            provider: self.provider_digest,
            user_info: Arc::new(UserInfo::Unasked),
            weight: 0,
        };
        self.with_tokens(empty, tokens, config).await
    }

    /// Returns the session with new tokens (OpenID Connect Core 1.0 section 12).
    pub(super) async fn refresh(&self, session: &Session, config: &Config) -> Result<Session, Failure> {
        let token = session.refresh_token.as_deref().unwrap_or_default();
        let tokens = self.ask(&[("grant_type", "refresh_token"), ("refresh_token", token)]).await?;
        match &tokens.claims {
            Some(claims) if claims.get("sub") != session.claims.get("sub") => {
                refused("the new ID token has another subject")
            }
            None if self.settings.forwards == Some(ForwardedToken::Id) => {
                refused("the response has no new ID token to forward")
            }
            _ => self.with_tokens(session.clone(), tokens, config).await,
        }
    }

    /// Asks the token endpoint, and checks the ID token as OpenID Connect Core 1.0 section 3.1.3.7 says, except for its nonce.
    async fn ask(&self, grant: &[(&str, &str)]) -> Result<Tokens, Failure> {
        let (fields, size) = self.post(grant).await?;
        let Some(token) = fields["id_token"].as_str().filter(|it| !it.is_empty()) else {
            return Ok(Tokens { fields, claims: None, size });
        };
        let claims = self.verifier.verify(token.as_bytes()).await.map_err(|rejection| match rejection {
            Rejection::Invalid(cause) => Failure::Refused(format!("the ID token is not accepted: {cause}")),
            Rejection::Unavailable => Failure::Unavailable("its keys could not be fetched".into()),
        })?;
        if claims.get("azp").is_some_and(|it| *it != self.settings.client_id) {
            return refused("the ID token was issued to another client");
        }
        if claims.get("sub").and_then(Value::as_str).is_none_or(str::is_empty) {
            return refused("the ID token has no subject");
        }
        Ok(Tokens { fields, claims: Some(claims), size })
    }

    /// Returns the fields of a successful response of the token endpoint, and its size in bytes.
    async fn post(&self, grant: &[(&str, &str)]) -> Result<(Value, usize), Failure> {
        let configuration = self.configuration().await?;
        let supports = |method: &str| configuration.token_endpoint_auth_methods.iter().any(|it| it == method);
        let (id, mut form, mut basic) = (&*self.settings.client_id, grant.to_vec(), None);
        match self.settings.client_secret.as_ref().map(|it| it.expose().as_str()) {
            Some(secret) if supports("client_secret_post") && !supports("client_secret_basic") => {
                form.extend([("client_id", id), ("client_secret", secret)]);
            }
            Some(secret) => basic = Some((id, secret)),
            None => form.push(("client_id", id)),
        }
        let endpoint = configuration.token_endpoint.as_deref().unwrap_or_default();
        let response =
            self.provider.client.post(endpoint, &form, basic).await.map_err(Failure::Unavailable)?;
        let fields: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        let status = response.status.as_u16();
        // Providers differ in the error for a token that is used up. `error_description` is not logged, since it may quote one.
        match fields["error"].as_str().map(error_code) {
            None if response.status == StatusCode::OK && fields["access_token"].is_string() => {
                Ok((fields, response.body.len()))
            }
            Some(error)
                if matches!(status, 200 | 400 | 401 | 403)
                    && !matches!(error, "server_error" | "temporarily_unavailable") =>
            {
                refused(&format!("the token endpoint answered with {error}"))
            }
            _ => {
                let cause = format!("the token endpoint answered with {status} and no tokens");
                Err(match retry_after(&response.headers, Timestamp::now()) {
                    Some(wait) => Failure::Busy(cause, wait),
                    None => Failure::Unavailable(cause),
                })
            }
        }
    }

    /// Puts tokens into a session. What a refresh does not replace stays.
    async fn with_tokens(
        &self,
        mut session: Session,
        tokens: Tokens,
        config: &Config,
    ) -> Result<Session, Failure> {
        let text = |name: &str| tokens.fields[name].as_str().filter(|it| !it.is_empty()).map(str::to_owned);
        let forwards = self.settings.forwards;
        let lifetime = tokens.lifetime().unwrap_or(session.expires.saturating_sub(session.issued));
        // Later than the tokens before, whatever the clock of the data plane that got those said.
        session.issued = now().max(session.issued.saturating_add(1));
        session.expires = session.issued.saturating_add(lifetime);
        session.refresh_token = text("refresh_token")
            .or(session.refresh_token)
            .filter(|_| !self.settings.session.never_refreshes);
        session.access_token = text("access_token").filter(|_| forwards == Some(ForwardedToken::Access));
        if forwards == Some(ForwardedToken::Access)
            && session.access_token.as_ref().is_none_or(|it| HeaderValue::from_bytes(it.as_bytes()).is_err())
        {
            return refused("the access token is not valid in a header");
        }
        let has_id_token = tokens.claims.is_some();
        let mut claims = match tokens.claims {
            Some(claims) => {
                let is_kept =
                    |token: &String| forwards == Some(ForwardedToken::Id) || token.len() <= MAX_HINT;
                session.id_token = text("id_token").filter(is_kept);
                claims
            }
            None => session.user_info.removed_from(&session.claims),
        };
        claims.retain(|name, _| !OF_THE_TOKEN.contains(&name.as_str()));
        let kept: usize =
            [&session.refresh_token, &session.id_token].into_iter().flatten().map(String::len).sum();
        session.weight = 2 * tokens.size.max(kept) + object_size(&claims);
        if session.weight > MAX_WEIGHT {
            return refused("the claims of the ID token are too large");
        }
        let before = std::mem::replace(&mut session.claims, Arc::new(Claims::of_token(claims)));
        self.complete(&mut session, &before, has_id_token, &text("access_token").unwrap_or_default(), config)
            .await?;
        Ok(session)
    }
}

impl Tokens {
    /// Returns the milliseconds until the first token expires, if the response says that. They are at least a second, or the browser
    /// would come back from the callback only to log in again.
    fn lifetime(&self) -> Option<u64> {
        // Some providers send the number as a string, and some send 0 for a token that does not expire.
        let stated = &self.fields["expires_in"];
        let of_access = stated.as_f64().or_else(|| stated.as_str()?.parse().ok()).filter(|it| *it > 0.0);
        let of_id = self.claims.as_ref().and_then(|claims| {
            let time = |name| claims.get(name).and_then(Value::as_f64);
            let (expires, now) = (time("exp")?, now() as f64 / 1000.0);
            // By the provider's own clock, as far as ours may differ from that.
            Some(expires - time("iat").unwrap_or(now).max(now - 60.0))
        });
        let seconds = [of_access, of_id].into_iter().flatten().reduce(f64::min)?;
        Some((seconds.max(1.0) * 1000.0) as u64)
    }
}
