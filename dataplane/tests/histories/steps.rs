//! The steps of a history. Each is valid in any state, so that any of them can be dropped.

use std::sync::Arc;

use postern_config::{
    AccessPolicy, AppProtocol, BackendKey, BackendLimits, BackendTls, ConnectionSettings, Fallback, Health,
    LoadBalancing, RateLimitPolicy, TrafficPolicy,
};
use serde::Deserialize;

/// One step. A number chooses among the noisy tenant's requests to which the step can apply, oldest first and wrapping around.
#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Step {
    /// Has an effect only as the first step.
    Start(Parameters),
    Service(Service, Box<ServiceEdit>),
    Route(Route, RouteEdit),
    Pod(Service, usize, PodEvent),
    Open(Order),
    /// A pod responds to a request that it holds, or ends its stream.
    Release(usize, Reply),
    /// A client leaves.
    Cancel(usize),
    /// A client sends the rest of its stalled upload.
    Resume(usize),
    /// The listener moves to another port, and the old port drains.
    Drain,
    /// Lets short timeouts expire. No invariant relies on that.
    Pause,
    /// The browser opens a page of [`Route::One`], and sends the callback if it is led to the provider.
    LogIn,
    /// Lets the tokens of its session expire.
    Expire,
}

/// The settings of the data plane that vary.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Parameters {
    pub has_two_workers: bool,
    /// Whether a drain aborts open requests at once, instead of never.
    pub drain_aborts: bool,
    /// `dataPlane.connectionAge` in milliseconds.
    pub connection_age: Option<u64>,
    /// Whether the listener has TLS, and the connection of [`Via::Http2`] speaks HTTP/3 instead.
    pub has_http3: bool,
}

/// A Service. All but `Quiet` belong to the noisy tenant.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Service {
    A,
    B,
    /// Authorizes requests, and counts them for rate limits.
    Guard,
    Quiet,
    /// The identity provider, which also serves ACME challenges. It has one pod and no BackendPolicy.
    Provider,
}

/// A route. `One`, `Two` and `Solver` belong to the noisy tenant.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Route {
    #[default]
    One,
    Two,
    Quiet,
    /// Has no policies, and finds out which endpoints get traffic after healing.
    Probe,
    /// The route of an ACME solver.
    Solver,
}

/// Replaces one setting of a Service's BackendPolicy.
#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ServiceEdit {
    Limits(Option<BackendLimits>),
    Connection(Option<ConnectionSettings>),
    LoadBalancing(Option<LoadBalancing>),
    Health(Option<Health>),
    Fallback(Option<Fallback>),
    Protocol(AppProtocol),
    Tls(Option<BackendTls>),
}

/// Replaces the Service of a route, or one of its policies.
#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RouteEdit {
    Switch(Service),
    Traffic(Option<Arc<TrafficPolicy>>),
    Access(Option<Arc<AccessPolicy>>),
    RateLimit(Option<Arc<RateLimitPolicy>>),
}

#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum PodEvent {
    /// It becomes an endpoint.
    Add,
    /// It becomes an endpoint before it listens.
    AddRefusing,
    /// It stops being an endpoint, and keeps running.
    Remove,
    /// It stops listening, and keeps its connections.
    Refuse,
    /// It stops listening, and resets its connections.
    Crash,
    /// It accepts requests and health checks, and responds to none.
    Freeze,
    Heal,
}

/// What a client sends.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Order {
    pub route: Route,
    pub via: Via,
    pub kind: Kind,
    /// The size of its body in bytes. With a body, it is a POST.
    pub upload: usize,
    pub is_chunked: bool,
    /// Whether the last byte of the body waits for [`Step::Resume`].
    pub stalls: bool,
    /// Whether authorization services and rules refuse it. It has no session, and a token of another type.
    pub is_forbidden: bool,
    /// How pods respond without being told.
    pub reply: Option<Reply>,
    /// With this, it has the same URL as the other such requests of its route.
    pub shared: Option<Lifetime>,
}

/// How long the responses for a shared URL may be reused. None of these changes within a history.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Lifetime {
    Fresh,
    /// While it is revalidated in the background.
    Stale,
    /// In place of an error.
    IfError,
    Private,
}

/// What an AccessPolicy can take a request for.
#[derive(Clone, Copy, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Kind {
    #[default]
    Plain,
    /// It is for the host that all exemptions name.
    Exempt,
    /// It is for `own` below the path of its route, which can belong to an authorization service.
    Own,
    /// The two requests of [`Step::LogIn`].
    Navigation,
    Callback,
}

#[derive(Clone, Copy, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Via {
    /// A connection of its own.
    #[default]
    Http1,
    /// The connection that both tenants share, as they would behind a load balancer.
    Http2,
    WebSocket,
}

/// What a pod does with a request. Once a stream has begun, everything but `Break` ends it properly.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub enum Reply {
    Ok,
    NotFound,
    Unavailable,
    /// Begins a response without a length, or accepts a WebSocket.
    Stream,
    /// Resets the stream, or closes the HTTP/1 connection.
    Break,
}

impl Step {
    /// Returns whether the quiet tenant would have this step if it were alone.
    pub fn concerns_quiet_tenant(&self) -> bool {
        match self {
            Self::Start(_) | Self::Drain => true,
            Self::Service(service, _) | Self::Pod(service, ..) => *service == Service::Quiet,
            Self::Route(route, _) | Self::Open(Order { route, .. }) => *route == Route::Quiet,
            Self::Release(..)
            | Self::Cancel(_)
            | Self::Resume(_)
            | Self::Pause
            | Self::LogIn
            | Self::Expire => false,
        }
    }
}

impl Lifetime {
    /// Returns the `Cache-Control` of a response that is a minute old.
    pub fn directives(self) -> &'static str {
        match self {
            Self::Fresh => "public, max-age=86400",
            Self::Stale => "public, max-age=1, stale-while-revalidate=86400",
            Self::IfError => "public, max-age=1, stale-if-error=86400",
            Self::Private => "private, max-age=86400",
        }
    }
}

impl Service {
    pub const ALL: [Self; 5] = [Self::A, Self::B, Self::Guard, Self::Quiet, Self::Provider];
    const NAMES: [&str; 5] = ["a", "b", "guard", "quiet", "provider"];

    pub fn key(self) -> BackendKey {
        let tenant = if self == Self::Quiet { "quiet" } else { "noisy" };
        format!("{tenant}/{}:80", Self::NAMES[self as usize]).parse().expect("a backend")
    }

    pub fn of(key: &BackendKey) -> Self {
        Self::ALL[Self::NAMES.iter().position(|name| key.object.name == *name).expect("a known Service")]
    }
}

impl Route {
    pub const ALL: [Self; 5] = [Self::One, Self::Two, Self::Quiet, Self::Probe, Self::Solver];

    /// Returns `NAMESPACE/NAME`, which is also its path and the name of its policies.
    pub fn name(self) -> &'static str {
        ["noisy/one", "noisy/two", "quiet/web", "noisy/probe", "noisy/solver"][self as usize]
    }
}
