//! Identity providers: requests to them, their OpenID configurations and key sets, and the verification of their tokens.
//!
//! [`Providers`] belongs to the compiler, and hands out [`Verifier`]s. All that name the same provider and keys share one
//! [`Provider`], whose documents a task keeps current for as long as any of them exists. So a new configuration loses no keys.

mod arbiters;
mod cache;
mod client;
mod direct;
pub(crate) mod discovery;
mod issuer;
mod keys;
mod refresh;
pub(crate) mod token;
mod verifier;

use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;

use postern_common::lock;
use postern_config::access::ProviderUrl;
use postern_config::{self as config, Audiences, Jwt, KeySource, LoginEndpoints, Oidc};
use tokio::runtime::Handle;

pub(crate) use self::arbiters::{Arbiters, Elected, Question};
use self::cache::TokenCache;
pub(crate) use self::cache::object_size;
pub(crate) use self::client::Client;
pub(crate) use self::discovery::Configuration;
pub(crate) use self::issuer::Issuer;
use self::keys::Keys;
use self::refresh::Documents;
use self::token::Rules;
pub(crate) use self::verifier::{Checked, Rejection, Verifier};
use crate::backend::resolver::Lookup;
use crate::backend::{Backend, Dialer};
use crate::net::AbortOnDrop;

/// What requests to providers need of the running data plane.
pub(crate) trait Host: Send + Sync {
    /// Returns the limits and the metrics of connections.
    fn dialer(&self) -> &Dialer;

    /// Returns the backend of this name in the current configuration.
    fn backend(&self, name: &str) -> Option<Arc<Backend>>;

    /// Returns the resolver of external hostnames.
    fn lookup(&self) -> &Lookup;
}

/// The providers of a data plane. Those of the default belong to none, and cannot be reached.
#[derive(Clone, Default)]
pub(crate) struct Providers(Arc<Registry>);

#[derive(Default)]
struct Registry {
    host: Option<Weak<dyn Host>>,
    known: Mutex<Vec<Weak<Provider>>>,
    cache: OnceLock<Arc<TokenCache>>,
    arbiters: Arc<Arbiters>,
}

/// An identity provider whose keys are fetched.
pub(crate) struct Provider {
    /// Sends requests to it.
    pub(crate) client: Arc<Client>,
    places: Places,
    documents: Arc<Documents>,
    task: OnceLock<AbortOnDrop>,
}

/// Where the documents of a provider are.
#[derive(Clone, PartialEq)]
enum Places {
    /// Only its keys are needed, and are at this URL.
    Keys(ProviderUrl),
    /// The other endpoints are discovered, unless these are complete.
    Endpoints(LoginEndpoints),
}

/// The tolerance for the times in ID tokens.
pub(super) const ID_TOKEN_CLOCK_SKEW: Duration = Duration::from_secs(60);

impl Providers {
    pub(crate) fn new(host: Weak<dyn Host>) -> Self {
        Self(Arc::new(Registry { host: Some(host), ..Registry::default() }))
    }

    /// Returns the verifier for the settings of a `jwt` method. An error quotes no key.
    pub(crate) fn verifier(&self, settings: &Jwt) -> Result<Verifier, String> {
        let Jwt { provider, audiences, algorithms, clock_skew, .. } = settings;
        let keys = match &settings.keys {
            KeySource::Given(json) => verifier::Source::Given(Arc::new(Keys::given(json.expose())?)),
            KeySource::Url(url) => {
                let url = ProviderUrl::parse(url).map_err(|error| format!("keys.url: {error}"))?;
                verifier::Source::Fetched(self.provider(provider, Places::Keys(url))?)
            }
            KeySource::Discovered => verifier::Source::Fetched(
                self.provider(provider, Places::Endpoints(LoginEndpoints::default()))?,
            ),
        };
        let mut rules = Rules::new(&provider.issuer, audiences.clone(), algorithms, *clock_skew)?;
        rules.types.clone_from(&settings.types);
        Ok(Verifier::new(rules, keys, self.cache()))
    }

    /// Returns the provider of a login, and the verifier of its ID tokens. The caller checks `nonce`, `azp`, and that there is
    /// a `sub`.
    pub(crate) fn for_login(&self, settings: &Oidc) -> Result<(Arc<Provider>, Verifier), String> {
        let provider = self.provider(&settings.provider, Places::Endpoints(settings.endpoints.clone()))?;
        let audiences = Audiences::Listed(vec![settings.client_id.clone()]);
        let rules = Rules::new(&settings.provider.issuer, audiences, &[], ID_TOKEN_CLOCK_SKEW)?;
        let keys = verifier::Source::Fetched(Arc::clone(&provider));
        Ok((provider, Verifier::new(rules, keys, self.cache())))
    }

    /// Returns those that elect the data plane for each refresh of a session.
    pub(crate) fn arbiters(&self) -> Arc<Arbiters> {
        Arc::clone(&self.0.arbiters)
    }

    /// Starts to fetch the documents of new providers. The configuration with their backends has to be in force.
    pub(crate) fn start(&self, runtime: &Handle) {
        let mut known = lock(&self.0.known);
        known.retain(|it| it.strong_count() > 0);
        for provider in known.iter().filter_map(Weak::upgrade) {
            provider.task.get_or_init(|| {
                let (client, documents) = (Arc::clone(&provider.client), Arc::clone(&provider.documents));
                let following = refresh::follow(client, provider.places.clone(), documents);
                AbortOnDrop(runtime.spawn(following).abort_handle())
            });
        }
    }

    fn provider(&self, settings: &config::Provider, places: Places) -> Result<Arc<Provider>, String> {
        if matches!(&places, Places::Endpoints(given) if !given.is_complete()) {
            discovery::url(&settings.issuer)?;
        }
        let mut known = lock(&self.0.known);
        let is_same = |it: &Arc<Provider>| it.client.settings == *settings && it.places == places;
        if let Some(provider) = known.iter().filter_map(Weak::upgrade).find(is_same) {
            return Ok(provider);
        }
        let client = Arc::new(Client::new(settings, self.0.host.clone())?);
        let provider =
            Arc::new(Provider { client, places, documents: Arc::default(), task: OnceLock::new() });
        known.push(Arc::downgrade(&provider));
        Ok(provider)
    }

    fn cache(&self) -> Arc<TokenCache> {
        Arc::clone(self.0.cache.get_or_init(Arc::default))
    }
}

impl Provider {
    /// Returns its OpenID configuration, and waits only for the first attempt to fetch that. `None` if none could be fetched in the
    /// last 24 hours; the cause is in the log.
    pub(crate) async fn configuration(&self) -> Option<Arc<Configuration>> {
        self.documents.first().await?.configuration.clone()
    }
}

/// Returns a number that nothing else in this process gets.
fn unique_id() -> u64 {
    static NEXT: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0);
    NEXT.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
}
