//! One compiled AccessPolicy.

use std::net::IpAddr;
use std::sync::Arc;

use postern_config::access::{Checks, Denied, HeaderList};
use postern_config::{AccessPolicy, AppProtocol, BackendKey, ExternalCheck, Method};

use super::authentication::{Authenticator, Verified};
use super::login::Login;
use super::provider::Providers;
use crate::backend::BackendIndex;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::sanitize::remove_header;
use crate::codec::target::{Rewrites, routed};
use crate::filters::{Filters, next_edition};
use crate::net::LogLimit;

/// The checks of a policy.
#[derive(Default)]
pub(crate) struct Policy {
    pub(crate) name: Arc<str>,
    pub(crate) settings: Arc<AccessPolicy>,
    pub(crate) checks: Checks,
    /// Whether [`Policy::authorize`] can fail.
    pub(crate) may_forbid: bool,
    pub(crate) authenticator: Option<Arc<Authenticator>>,
    /// The method `oidc`, with its index among the methods.
    pub(crate) login: Option<(usize, Arc<Login>)>,
    pub(crate) external: Option<Arc<Filters>>,
    /// Its service, if that owns a path prefix and the policy is enforced.
    pub(crate) own_service: Option<OwnService>,
    /// The headers that its service replaces.
    pub(crate) replaced_headers: HeaderList,
    /// Changes with each edit if it identifies clients, since it then decides which headers are in a cache key. Otherwise 0.
    pub(crate) edition: u64,
    /// Why it cannot be honored.
    pub(crate) fault: Option<String>,
    log_limit: LogLimit,
}

/// An authorization service that has pages of its own, such as that for signing in.
#[derive(Clone, Copy)]
pub(crate) struct OwnService {
    pub(crate) backend: BackendIndex,
    pub(crate) protocol: AppProtocol,
}

impl Policy {
    /// Compiles a policy, which refuses everything if that fails. Keeps the authenticator of its `previous` version if the
    /// methods are the same, since a large password file takes time to compile, and a login knows its refreshes.
    pub(super) fn compile(
        name: &str,
        settings: &Arc<AccessPolicy>,
        previous: Option<&Self>,
        providers: &Providers,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Self {
        let methods = &settings.authentication;
        let kept = previous.filter(|it| it.settings.authentication == *methods);
        let authenticator = match kept.and_then(|it| it.authenticator.clone()) {
            None if !methods.is_empty() => {
                Authenticator::new(methods, providers).map(|it| Some(Arc::new(it)))
            }
            kept => Ok(kept),
        };
        let login = match (kept.and_then(|it| it.login.clone()), settings.login()) {
            (None, Some(oidc)) => {
                let index = methods.iter().take_while(|it| !matches!(it.method, Method::Oidc(_))).count();
                Login::new(name, oidc, providers).map(|it| Some((index, Arc::new(it))))
            }
            (kept, _) => Ok(kept),
        };
        let checks = Checks::new(settings);
        let fault = settings.fault.as_ref().map(|it| &it.message);
        let fault = fault.or(checks.as_ref().err()).or(authenticator.as_ref().err());
        let fault = fault.or(login.as_ref().err()).cloned();
        let external = settings.external.clone().map(|mut check| {
            // Reading a body fails for one that is too large, and an audit must not refuse a request.
            if let (ExternalCheck::Service(service), true) = (&mut check, settings.audits) {
                service.max_body = None;
            }
            Arc::new(Filters::of_policy(&check, settings, backend(check.backend())))
        });
        Self {
            name: name.into(),
            edition: if methods.is_empty() && external.is_none() { 0 } else { next_edition() },
            settings: Arc::clone(settings),
            checks: checks.unwrap_or_default(),
            may_forbid: settings.authorization.is_some()
                || methods.iter().any(|method| !method.claim_headers.is_empty()),
            authenticator: authenticator.unwrap_or_default(),
            login: login.unwrap_or_default(),
            external,
            own_service: (settings.external.as_ref())
                .filter(|_| settings.external_prefix.is_some() && !settings.audits)
                .map(|check| OwnService { backend: backend(check.backend()), protocol: check.protocol() }),
            replaced_headers: HeaderList::new(
                settings.external.iter().flat_map(ExternalCheck::response_headers),
            ),
            fault,
            log_limit: LogLimit::default(),
        }
    }

    /// Returns a policy that refuses everything, in place of one that is missing or not in force.
    pub(super) fn unmet(name: &str, cause: String) -> Self {
        Self { name: name.into(), fault: Some(cause), ..Self::default() }
    }

    /// Compiles a policy that has a fault and no check. It refuses all requests that are not exempt.
    pub(super) fn closed(name: &str, settings: AccessPolicy) -> Self {
        Self {
            name: name.into(),
            checks: Checks::new(&settings).unwrap_or_default(),
            fault: settings.fault.as_ref().map(|fault| fault.message.clone()),
            settings: Arc::new(settings),
            ..Self::default()
        }
    }

    /// Returns whether a request may have to wait for it.
    pub(super) fn may_wait(&self) -> bool {
        self.external.is_some()
            || self
                .settings
                .authentication
                .iter()
                .any(|it| matches!(it.method, Method::Basic(_)) || it.method.provider().is_some())
    }

    /// Returns its login, if a client that it has authenticated has a session of that.
    pub(crate) fn login_of(&self, client: &Verified) -> Option<&Login> {
        self.login.as_ref().filter(|(index, _)| *index == client.method).map(|(_, login)| &**login)
    }

    /// Decides whether a client may send a request. `client` comes with the policy that has authenticated it.
    pub(crate) fn authorize(
        &self,
        head: &RequestHeader,
        rewrites: &Rewrites,
        client: Option<(&Self, &Verified)>,
        address: Option<IpAddr>,
    ) -> Result<(), Denied> {
        let rules = self.settings.authorization.as_ref();
        if let Some((source, client)) = client
            && let Some((claims, method)) = client.token(&source.settings.authentication)
        {
            method.check_claims(claims, rules, client.completeness.of_user_info())?;
        }
        if rules.is_none() {
            return Ok(());
        }
        let claims = client.map(|(_, client)| client.claims());
        routed(head, rewrites, |request| self.checks.authorize(request, claims.as_deref(), address))
    }

    /// Removes from the request of a trusted client what a backend could take for checked by this policy.
    pub(crate) fn remove_unchecked(&self, request: &mut RequestHeader) {
        if let Some(methods) = &self.authenticator {
            methods.remove_unchecked(request);
        }
        let copied = self.settings.external.iter().flat_map(ExternalCheck::response_headers);
        // The other headers of the service are among the written ones, which every request loses.
        for name in copied.filter(|name| !self.settings.written_headers.contains(name)) {
            if let Ok(name) = name.parse() {
                remove_header(request, &name);
            }
        }
    }

    /// Applies all that can be checked of a connection or a datagram.
    pub(crate) fn screen_connection(&self, client: IpAddr) -> Result<(), Fault> {
        self.screen(client)?;
        if self.checks.admits_connection(client) { Ok(()) } else { Err(Fault::AddressDenied) }
    }

    /// Applies what needs no more than the address of the client.
    pub(crate) fn screen(&self, client: IpAddr) -> Result<(), Fault> {
        if let Some(cause) = &self.fault {
            if self.log_limit.permits() {
                tracing::warn!(policy = &*self.name, cause, "AccessPolicy cannot be applied");
            }
            return Err(Fault::InvalidPolicy);
        }
        if self.checks.admits_address(client) { Ok(()) } else { Err(Fault::AddressDenied) }
    }
}
