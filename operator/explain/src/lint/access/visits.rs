//! Sends the requests of a login through the pipelines of the Gateways that serve their hosts.

use std::collections::BTreeSet;
use std::sync::Arc;

use http::{HeaderValue, Method, header};
use postern_config::routing::RouteTable;
use postern_config::{Config, Hostname, Listener, ObjectKey, RouteRule, Scheme};
use postern_dataplane::dry_run::{Explanation, Verdict};

use crate::input::Input;
use crate::route::ExplainRequest;

/// The redirects after which browsers give up (Fetch Standard, "HTTP-redirect fetch").
const REDIRECTS_OF_BROWSERS: usize = 20;

/// Who sends a request.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Visitor {
    /// A browser without a session.
    Browser,
    /// A browser that has valid credentials for every check.
    User,
    /// A data plane that fetches a document of a provider.
    DataPlane,
}

/// A Gateway that the requests of a login can be sent to.
pub(super) struct Site<'i> {
    input: &'i Input,
    pub gateway: &'i ObjectKey,
    pub config: &'i Config,
    table: Arc<RouteTable<()>>,
    /// The exact hostnames of the Gateway's listeners and routes. A wildcard does not tell whether a host resolves to it.
    named: BTreeSet<&'i str>,
}

/// The last request of a chain of redirects, with what the pipeline did with it.
pub(super) struct Landing {
    pub request: ExplainRequest,
    pub run: Explanation,
    /// Whether filters redirect the request without end.
    pub is_endless: bool,
}

impl<'i> Site<'i> {
    /// Returns the Gateways of an input.
    pub(super) fn all(input: &'i Input) -> Vec<Self> {
        Vec::from_iter(input.translation.plans.iter().map(|(gateway, plan)| {
            let config: &Config = &plan.config;
            let attachments = config.routes.values().flat_map(|route| &route.attachments);
            let of_listeners = config.listeners.values().flat_map(|listener| &listener.hostname);
            let hostnames = attachments.flat_map(|attachment| &attachment.hostnames).chain(of_listeners);
            let named = BTreeSet::from_iter(hostnames.filter_map(|hostname| match hostname {
                Hostname::Exact(name) => Some(name.as_str()),
                Hostname::Wildcard(_) => None,
            }));
            Self { input, gateway, config, table: input.tables.of(gateway, config), named }
        }))
    }

    /// Returns whether a listener or a route has exactly this hostname.
    pub(super) fn names(&self, host: &str) -> bool {
        self.named.contains(host)
    }

    /// Returns the listener that gets a host on a port, with its name.
    pub(super) fn listener(&self, port: u16, host: &str) -> Option<(&'i str, &'i Listener)> {
        let name = self.table.port(port)?.listener(host)?.name();
        self.config.listeners.get_key_value(&**name).map(|(name, listener)| (name.as_str(), &**listener))
    }

    /// Returns the rule that has taken a request.
    pub(super) fn rule(&self, run: &Explanation) -> Option<&'i RouteRule> {
        let (route, index) = run.rule.as_ref()?;
        self.config.routes.get(route)?.rules.iter().find(|rule| rule.index == *index)
    }

    /// Runs one request. Returns `None` if no HTTP listener gets it.
    ///
    /// If the Gateway lacks the URL's port, a proxy in front is assumed to lead to `usual_port`, and to end TLS if necessary.
    pub(super) fn ask(&self, url: &str, visitor: Visitor, usual_port: Option<u16>) -> Option<Landing> {
        let mut request = ExplainRequest::new(Method::GET, url, &[]).ok()?;
        if self.table.port(request.port).is_none() {
            request.port = usual_port?;
        }
        let (_, listener) = self.listener(request.port, &request.host)?;
        if listener.protocol.is_layer4() {
            return None;
        }
        if request.scheme == Scheme::Https && scheme(listener) == Scheme::Http {
            request.headers.insert("x-forwarded-proto", HeaderValue::from_static("https"));
        }
        request.scheme = scheme(listener);
        if visitor != Visitor::DataPlane {
            request.headers.insert(header::ACCEPT, HeaderValue::from_static("text/html"));
        }
        request.user = (visitor == Visitor::User).then(|| "user".into());
        let run = self.input.tables.explainer(self.input, self.gateway).ok()?.request(&request.question());
        Some(Landing { request, run, is_endless: false })
    }

    /// Runs a request and follows the redirects of filters. Returns `None` if they lead to a host that the Gateway does not name.
    pub(super) fn follow(&self, url: &str, visitor: Visitor, usual_port: Option<u16>) -> Option<Landing> {
        let mut landing = self.ask(url, visitor, usual_port)?;
        for _ in 0..REDIRECTS_OF_BROWSERS {
            let redirect = landing.run.reply.as_ref().filter(|reply| (300..400).contains(&reply.status));
            let Some(location) = redirect.and_then(|reply| reply.location.as_ref()) else {
                return Some(landing);
            };
            let next = self.ask(&resolve(&landing.request.url, location), visitor, usual_port)?;
            if next.request.host != landing.request.host && !self.names(&next.request.host) {
                return None;
            }
            landing = next;
        }
        Some(Landing { is_endless: true, ..landing })
    }
}

impl Landing {
    /// Returns what an AccessPolicy decided; `None` if it does not cover the request.
    pub(super) fn verdict(&self, policy: &str) -> Option<Verdict> {
        self.run.judgments.iter().find(|judgment| judgment.policy == policy).map(|judgment| judgment.verdict)
    }

    /// Returns the reason in the access log, if the Gateway refuses the request.
    pub(super) fn reason(&self) -> Option<&'static str> {
        self.run.reply.as_ref()?.reason
    }
}

/// Returns the scheme that a listener speaks.
pub(super) fn scheme(listener: &Listener) -> Scheme {
    if listener.protocol.begins_with_tls() { Scheme::Https } else { Scheme::Http }
}

/// Returns the URL that a `location`, which is a URL or an absolute path, stands for on the page `base`.
pub(super) fn resolve(base: &str, location: &str) -> String {
    let kept = if location.starts_with("//") { 1 } else { 3 };
    match location.starts_with('/') {
        true => Vec::from_iter(base.split('/').take(kept)).join("/") + location,
        false => location.into(),
    }
}

/// Returns the host of a URL, or an empty text if that is invalid.
pub(super) fn host_of(url: &str) -> String {
    ExplainRequest::new(Method::GET, url, &[]).map(|request| request.host).unwrap_or_default()
}
