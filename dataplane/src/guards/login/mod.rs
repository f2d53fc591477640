//! The method `oidc`: logs browsers in with OpenID Connect, and keeps their sessions in cookies.
//!
//! No data plane stores a session, so any of them can take any step of a login.

mod cookies;
mod flow;
mod pages;
mod refresh;
mod refresh_election;
pub(crate) mod seal;
mod session;
#[cfg(test)]
mod tests;
mod tokens;
mod user_info;
mod visit;

use std::sync::{Arc, OnceLock};

use http::{HeaderValue, StatusCode};
use postern_config::access::Claims;
use postern_config::{Config, ForwardedToken, LoginEndpoints, Oidc, lingering};
use tokio::sync::Semaphore;

use self::cookies::Cookies;
pub(crate) use self::cookies::Jar;
pub(super) use self::cookies::owner;
pub(crate) use self::pages::reply;
use self::refresh::Refreshes;
use self::seal::Sealer;
pub(crate) use self::session::Session;
use self::tokens::{Failure, MAX_HINT, MAX_REDEMPTIONS};
pub(crate) use self::user_info::{Completeness, Doubt};
pub(crate) use self::visit::Visit;
use self::visit::now;
use super::provider::{Arbiters, Provider, Providers, Verifier};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::net::LogLimits;

/// The login of one policy.
pub(crate) struct Login {
    /// The name of the policy.
    name: Box<str>,
    /// See [`cookies::id`].
    id: String,
    /// See [`Sealer::binding`].
    binding: [u8; 32],
    /// See [`provider_digest`].
    provider_digest: u64,
    settings: Oidc,
    provider: Arc<Provider>,
    verifier: Verifier,
    opened: OnceLock<session::Opened>,
    refreshes: Arc<Refreshes>,
    arbiters: Arc<Arbiters>,
    /// For the codes of callbacks. Anyone can send one, so they must not hold up refreshes or other logins.
    redemptions: Semaphore,
    log_limits: LogLimits,
}

/// A request that a login answers itself.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(crate) enum OwnPath {
    Callback,
    Logout,
}

/// What the session of a request proves.
pub(crate) struct Admitted {
    pub(crate) claims: Arc<Claims>,
    /// The value of `Authorization` for the backend.
    pub(crate) bearer: Option<HeaderValue>,
    pub(crate) completeness: Completeness,
}

/// The keys of a cookie.
#[derive(Clone, Copy)]
enum Keys {
    /// Those in the policy, or else those of the Gateway.
    Own,
    /// Those that all Gateways of a policy with a domain have, unless there are keys in the policy.
    Shared,
}

impl Login {
    /// Fails if the provider cannot be discovered with these settings.
    pub(super) fn new(policy: &str, settings: &Oidc, providers: &Providers) -> Result<Self, String> {
        let (provider, verifier) = providers.for_login(settings)?;
        Ok(Self {
            name: policy.into(),
            id: cookies::id(policy, settings),
            binding: binding(policy, settings),
            provider_digest: provider_digest(settings),
            settings: settings.clone(),
            provider,
            verifier,
            opened: OnceLock::new(),
            refreshes: Arc::new(Refreshes::new()),
            arbiters: providers.arbiters().wanted(),
            redemptions: Semaphore::new(MAX_REDEMPTIONS),
            log_limits: LogLimits::new(),
        })
    }

    /// Returns whether it answers a request for this path and query. It leaves the callback of another login to that one.
    pub(crate) fn own_path(&self, target: &str) -> Option<OwnPath> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        if path == self.settings.callback_path {
            return flow::starter(query).is_none_or(|id| id == self.id).then_some(OwnPath::Callback);
        }
        (path == self.settings.logout_path).then_some(OwnPath::Logout)
    }

    /// Answers a request for one of its paths. Cookies are added to `out`, also if it fails.
    pub(crate) async fn answer(
        &self,
        path: OwnPath,
        visit: &Visit,
        query: &str,
        out: &mut Vec<HeaderValue>,
    ) -> Result<LocalReply, Fault> {
        match path {
            OwnPath::Callback => self.finish(visit, query, out).await,
            OwnPath::Logout => self.log_out(visit, out).await,
        }
    }

    /// Returns what the session of a request proves, if it has one. Fails if its tokens have expired and the provider does not
    /// answer, unless it can log in again. Cookies that have to change are added to `out`.
    ///
    /// A session that is refused keeps its cookies: another data plane may just have refreshed it, and set new ones.
    pub(crate) async fn resume(
        self: &Arc<Self>,
        visit: &Visit,
        out: &mut Vec<HeaderValue>,
    ) -> Result<Option<Admitted>, Fault> {
        let Some(presented) = self.current(visit) else { return Ok(None) };
        let mut session = Arc::clone(&presented.session);
        if !self.settings.session.never_refreshes {
            session = match self.refreshed(session, &visit.config).await {
                Ok(Some(session)) => session,
                // Some providers answer with 500 for one session, while a new login would work.
                Err(fault) if !visit.navigates => return Err(fault),
                _ => return Ok(None),
            };
        }
        // Shortly before a refresh, the old tokens could overwrite the new ones. That refresh uses the current key anyway.
        let may_rewrite =
            || session.refresh_token.is_none() || now() < session.issued.midpoint(session.expires);
        if !Arc::ptr_eq(&session, &presented.session) || (presented.is_outdated && may_rewrite()) {
            self.store(&session, presented.keys, visit, out)?;
        }
        self.touch(&presented, visit, out)?;
        let token = self.settings.forwards.and_then(|forwarded| match forwarded {
            ForwardedToken::Id => session.id_token.as_deref(),
            ForwardedToken::Access => session.access_token.as_deref(),
        });
        let mut bearer =
            token.and_then(|it| HeaderValue::try_from(["Bearer ", it].concat().into_bytes()).ok());
        bearer.iter_mut().for_each(|it| it.set_sensitive(true));
        let completeness =
            Completeness((!self.settings.skips_user_info).then(|| Arc::clone(&session.user_info)));
        Ok(Some(Admitted { claims: Arc::clone(&session.claims), bearer, completeness }))
    }

    /// Ends the session here, and at the provider if that has an endpoint for it (OpenID Connect RP-Initiated Logout 1.0).
    async fn log_out(&self, visit: &Visit, out: &mut Vec<HeaderValue>) -> Result<LocalReply, Fault> {
        self.forget(visit, out);
        let after = self.settings.after_logout.as_deref();
        let after = after.map(|it| if it.starts_with('/') { visit.url(it) } else { it.to_owned() });
        let configuration = self.configuration().await.map_err(|it| self.fault(&it))?;
        let Some(endpoint) = &configuration.end_session_endpoint else {
            let page = || Ok(pages::page(StatusCode::OK, "You are logged out.\n".into()));
            return after.as_deref().map_or_else(page, pages::redirect);
        };
        let presented = self.open(visit);
        let hint = presented.as_ref().and_then(|it| it.session.id_token.as_deref());
        let pairs = [
            ("client_id", Some(&*self.settings.client_id)),
            ("id_token_hint", hint.filter(|it| it.len() <= MAX_HINT)),
            ("post_logout_redirect_uri", after.as_deref()),
            // Amazon Cognito announces the endpoint, but knows that parameter only by this name.
            (
                "logout_uri",
                after
                    .as_deref()
                    .filter(|_| self.settings.provider.issuer.starts_with("https://cognito-idp.")),
            ),
        ];
        let pairs = pairs.into_iter().filter_map(|(name, value)| Some((name, value?)));
        pages::redirect(&pages::with_query(endpoint, pairs))
    }

    fn sealer<'a>(&'a self, visit: &'a Visit, keys: Keys) -> Sealer<'a> {
        let keys = match (keys, self.settings.session.keys.as_slice()) {
            (Keys::Own, []) => &visit.keys.secrets[..],
            (Keys::Own, given) => given,
            (Keys::Shared, []) => visit
                .config
                .domain_logins
                .get(&*self.name)
                .map(|login| login.keys.as_slice())
                .unwrap_or_default(),
            (Keys::Shared, _) => &[],
        };
        Sealer { keys, binding: &self.binding }
    }

    /// Opens a value with whichever keys have sealed it.
    fn unseal(&self, visit: &Visit, purpose: &str, sealed: &[u8]) -> Option<(Keys, seal::Opened)> {
        [Keys::Own, Keys::Shared]
            .into_iter()
            .find_map(|keys| Some((keys, self.sealer(visit, keys).open(purpose, sealed)?)))
    }

    /// Returns the keys for a cookie that all Gateways of the policy have to open.
    fn widest_keys(&self, visit: &Visit) -> Keys {
        let has_shared = !self.sealer(visit, Keys::Shared).keys.is_empty();
        if has_shared && self.is_shared(&visit.config) { Keys::Shared } else { Keys::Own }
    }

    /// Returns whether other Gateways use its sessions.
    fn is_shared(&self, config: &Config) -> bool {
        config.domain_logins.get(&*self.name).is_some_and(|login| login.is_shared)
    }

    /// On a host outside the domain, cookies are for that host. The browser would drop others, and be sent to log in without end.
    fn domain(&self, visit: &Visit) -> Option<&str> {
        self.settings.session.cookie_domain.as_deref().filter(|domain| visit.is_within(domain))
    }

    fn session_cookies<'a>(&'a self, visit: &'a Visit) -> Cookies<'a> {
        visit.jar.of(&self.id, visit.is_https, self.domain(visit))
    }

    fn log(&self, failure: &Failure, is_refresh: bool) {
        let policy = &*self.name;
        match failure {
            Failure::Unavailable(cause) | Failure::Busy(cause, _)
                if self.log_limits.permits("unavailable") =>
            {
                tracing::warn!(policy, cause, "request to the identity provider failed");
            }
            // That is how providers end sessions.
            Failure::Refused(cause) if is_refresh && self.log_limits.permits("refresh") => {
                tracing::info!(policy, cause, "session was not refreshed");
            }
            Failure::Refused(cause) if !is_refresh && self.log_limits.permits("login") => {
                tracing::warn!(policy, cause, "login failed");
            }
            _ => {}
        }
    }

    /// Logs why the provider is not available, and returns the fault for that.
    fn fault(&self, failure: &Failure) -> Fault {
        self.log(failure, false);
        Fault::ProviderUnavailable
    }
}

/// Returns the digest of the settings that decide what a session holds and proves. A change of them ends all sessions, and so would
/// a change of this function.
fn binding(policy: &str, settings: &Oidc) -> [u8; 32] {
    let forwards = match settings.forwards {
        None => "",
        Some(ForwardedToken::Id) => "id",
        Some(ForwardedToken::Access) => "access",
    };
    let scopes = settings.scopes.join(" ");
    // Sessions stay valid while their policy lingers.
    let policy = lingering::original(policy);
    let fixed = [policy, &settings.provider.issuer, &settings.client_id, &scopes, forwards];
    let parameters = settings.parameters.iter().flat_map(|(name, value)| [&**name, &**value]);
    seal::digest(fixed.into_iter().chain(parameters).chain(settings.session.cookie_domain.as_deref()))
}

/// Returns the digest of the settings that decide who can speak for the issuer. A change ends the sessions that hold it.
fn provider_digest(settings: &Oidc) -> u64 {
    let LoginEndpoints { authorization, token, keys, user_info, end_session: _ } = &settings.endpoints;
    let backend = settings.provider.backend.as_ref().map(ToString::to_string);
    // Bundles of CAs are renewed without an edit of the policy.
    let trust = settings.provider.authorities.as_ref().map(|_| "private".to_owned());
    let parts = [&backend, &trust, authorization, token, keys, user_info];
    seal::short_digest(parts.map(|part| part.as_deref().unwrap_or_default()))
}
