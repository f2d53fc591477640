//! The explanation of a request or a connection, as data.

use std::collections::BTreeMap;

use postern_config::routing::{Condition, Mismatch, Verdict};
use postern_config::{Config, Hostname, Transport};
use serde::Serialize;

use super::cache::CacheView;
use super::connection::ExplainConnection;
use super::guards::Judged;
use super::request::ExplainRequest;
use super::trace::Trace;
use super::unattached::Unattached;
use crate::describe::policy::Setting;
use crate::describe::policy::limits::CoveringLimit;
use crate::describe::{self, Answer, Forwarded, ListenerFacts, Share};

/// The explanation of one request or connection.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Explained {
    /// The request or connection that is explained.
    #[serde(flatten)]
    pub asked: Asked,
    /// The Gateway that has the port, as `namespace/name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gateway: Option<String>,
    /// The listener for the host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub listener: Option<ListenerView>,
    /// The routes for the host that their Gateway does not serve.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unattached: Vec<Unattached>,
    /// The matches of the request's listener, in order of precedence.
    pub candidates: Vec<CandidateView>,
    /// The first candidate that matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub winner: Option<Winner>,
    /// The decisions of AccessPolicies; `None` if the request does not get as far as them.
    #[serde(skip_serializing_if = "has_no_policies")]
    pub access: Option<Judged>,
    /// The limits of RateLimitPolicies that count the request, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<CoveringLimit>,
    /// The filters of the winning rule.
    pub filters: Vec<String>,
    /// What the rule's filters change in the request that the backend sees.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forwarded: Option<Forwarded>,
    /// The target of a redirect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The backendRefs of the rule.
    pub backends: Vec<Share>,
    /// The timeouts that the rule sets or disables.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub timeouts: Vec<String>,
    /// How often and when a request that failed is sent again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<String>,
    /// The settings that TrafficPolicies have for the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<Setting>,
    /// How the request uses the cache, with the first backendRef that can be reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cache: Option<CacheView>,
    /// The rule's own `timeouts` and `retry`, in the form of settings.
    #[serde(skip)]
    pub own_settings: Vec<Setting>,
    /// The values that the Gateway gives the response headers that a TrafficPolicy names. A header without values is removed.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub response_headers: BTreeMap<String, Vec<String>>,
    /// The error response that `answer` takes the place of.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replaced: Option<Replaced>,
    /// The response that Postern sends itself; absent if the request is forwarded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Answer>,
    /// Why there is no HTTP response at all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
    /// Whether the request is forwarded or redirected.
    pub is_served: bool,
    /// The way of a request through the pipeline; absent for a connection.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<Trace>,
}

/// An error response that a TrafficPolicy replaces.
#[derive(Serialize)]
pub struct Replaced {
    /// The status of the error.
    pub status: u16,
    /// The TrafficPolicy that replaces the error response.
    pub policy: String,
    /// What the client gets instead.
    pub with: String,
}

/// What is explained.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Asked {
    /// An HTTP request.
    Request(RequestView),
    /// A connection or a datagram.
    Connection(ExplainConnection),
}

/// The request that is explained.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestView {
    /// The method.
    pub method: String,
    /// The URL as given, without user information.
    pub url: String,
    /// The host that it is routed by.
    pub host: String,
    /// The listener port.
    pub port: u16,
    /// The normalized path.
    pub path: String,
}

/// The listener that is reached.
#[derive(Serialize)]
pub struct ListenerView {
    /// The name of the listener.
    pub name: String,
    /// The settings of the listener.
    #[serde(flatten)]
    pub facts: ListenerFacts,
}

/// A match or a TCP, TLS or UDP route, and whether it matched.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CandidateView {
    /// The name of the match, as in `shop/app rule 0 match 1`.
    pub name: String,
    /// The hostname; `*` for all hosts.
    pub hostname: String,
    /// The conditions of the match.
    pub conditions: String,
    /// The result for the match: `matched`, `outranked` or `mismatch`.
    pub outcome: &'static str,
    /// Why the candidate has not won.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// Whether the mismatch is in the hostname.
    #[serde(skip)]
    pub is_for_other_hosts: bool,
}

/// The candidate that takes the request or connection.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Winner {
    /// The name of the winning match, as in [`CandidateView`].
    pub name: String,
    /// The winner's advantage over the next candidate that matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub beats_the_next_on: Option<String>,
    /// The origin of the winning rule, if the drop-in mode for ingress-nginx has generated it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub generated_for: Option<String>,
}

impl Default for Asked {
    fn default() -> Self {
        Self::Request(RequestView::default())
    }
}

impl Asked {
    /// Returns the view of a request.
    pub(super) fn request(request: &ExplainRequest) -> Self {
        Self::Request(RequestView {
            method: request.method.to_string(),
            url: request.url.clone(),
            host: request.host.clone(),
            port: request.port,
            path: request.path.clone(),
        })
    }

    /// Returns `request`, `connection` or `datagram`.
    pub fn noun(&self) -> &'static str {
        match self {
            Self::Request(_) => "request",
            Self::Connection(ExplainConnection { port, .. }) => match port.transport {
                Transport::Tcp => "connection",
                Transport::Udp => "datagram",
            },
        }
    }
}

impl ListenerView {
    /// Describes a listener of a configuration.
    pub(super) fn new(config: &Config, name: &str) -> Option<Self> {
        Some(Self {
            name: name.into(),
            facts: ListenerFacts::new(config.listeners.get(name)?, &config.http3_offers()),
        })
    }
}

impl CandidateView {
    /// Describes a match, and whether the request fulfills it.
    pub(super) fn new(
        name: String,
        hostname: Option<&Hostname>,
        conditions: String,
        verdict: &Verdict,
    ) -> Self {
        let (outcome, because) = match verdict {
            Verdict::Matched => ("matched", None),
            Verdict::Outranked(advantage) => ("outranked", Some(advantage.to_string())),
            Verdict::Mismatch(mismatch) => ("mismatch", Some(mismatch.to_string())),
        };
        let is_for_other_hosts = matches!(
            verdict,
            Verdict::Mismatch(Mismatch { condition: Condition::Hostname | Condition::ServerName, .. })
        );
        let hostname = describe::hostname(hostname);
        Self { name, hostname, conditions, outcome, because, is_for_other_hosts }
    }
}

impl Explained {
    /// Adds the routes for the host that are not attached. If no rule matches and one of these routes has a Gateway that cannot
    /// be read, the explanation says only that, since the route may well serve the request there.
    pub(super) fn with(self, unattached: Vec<Unattached>) -> Self {
        let explained = Self { unattached, ..self };
        if !explained.is_unknown() {
            return explained;
        }
        let Self { asked, unattached, .. } = explained;
        Self { asked, unattached, ..Self::default() }
            .refuse("the Gateway for this host cannot be read".into())
    }

    /// Returns whether the response depends on a Gateway that cannot be read.
    pub fn is_unknown(&self) -> bool {
        self.winner.is_none() && self.unattached.iter().any(|route| route.is_unknown)
    }

    /// Ends the explanation: the client gets no HTTP response.
    pub fn refuse(self, because: String) -> Self {
        Self { refused: Some(because), ..self }
    }
}

fn has_no_policies(access: &Option<Judged>) -> bool {
    access.as_ref().is_none_or(Judged::is_empty)
}
