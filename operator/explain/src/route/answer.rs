//! Explains a response that the data plane generates itself, such as a 404 or a refusal, and names the objects that cause it.

use http::header::CONTENT_LENGTH;
use postern_config::routing::PortTable;
use postern_config::{RouteRule, TrafficField};
use postern_dataplane::dry_run::{Reply, Step};

use super::request::ExplainRequest;
use super::view::Explained;
use crate::describe::policy::{Policies, size};
use crate::describe::{self, Answer, FILTER_RESPONDS, REDIRECTED};

/// The point in the pipeline that a request has reached.
pub struct Reached<'a, 'p> {
    pub request: &'a ExplainRequest,
    pub policies: &'a Policies<'p>,
    pub port: &'a PortTable<()>,
    pub rule: Option<&'a RouteRule>,
    pub step: Step,
}

/// Describes a response from its own content alone.
pub fn plain(reply: &Reply, step: Step) -> Answer {
    let because = match reply.reason {
        Some(_) => reply.message.as_str(),
        None if reply.location.is_some() && (300..400).contains(&reply.status) => REDIRECTED,
        None if step == Step::MaxForwards => "Max-Forwards lets the request go no further",
        None => FILTER_RESPONDS,
    };
    Answer::new(reply.status, because)
}

impl Reached<'_, '_> {
    /// Describes a response. `explained` has the decisions of AccessPolicies, the limits, the backends and the settings.
    pub fn answer(&self, reply: &Reply, explained: &Explained) -> Answer {
        let refusal = explained.access.as_ref().and_then(|access| access.answer());
        let answer =
            refusal.or_else(|| self.cause(reply, explained)).unwrap_or_else(|| plain(reply, self.step));
        Answer { status: Some(reply.status), ..answer }
    }

    /// Returns a more detailed cause of an error response than the message that the client gets, if one is known.
    fn cause(&self, reply: &Reply, explained: &Explained) -> Option<Answer> {
        let ExplainRequest { host, server_name, port, headers, .. } = self.request;
        let listener = self.port.listener(host).map(|listener| &**listener.name());
        let with_reason = |because: &str| {
            Some(Answer { reason: reply.reason.map(Into::into), ..Answer::new(reply.status, because) })
        };
        let because = match (reply.reason?, self.step) {
            ("no_route", _) => match listener {
                Some(listener) => format!("no route of listener {listener} matches"),
                None => format!("no listener on port {port} is for host {host}"),
            },
            ("misdirected", _) => {
                let other = self.port.listener(server_name)?.name();
                format!(
                    "host {host} is for listener {}, and server name {server_name} led to listener {other}",
                    listener?
                )
            }
            ("head_too_large", Step::Routing) => {
                format!("the request is too long for the rules of listener {}", listener?)
            }
            ("malformed_request", Step::Routing) => {
                "a backend could interpret the path as a path of another rule".into()
            }
            ("body_too_large", Step::BodyLimit) => {
                let (name, policy) = self.policies.decider(&explained.settings, TrafficField::RequestBody)?;
                let length = headers.get(CONTENT_LENGTH)?.to_str().ok()?;
                let limit = size(policy.request_body?);
                format!("the body of {length} bytes is larger than the {limit} of TrafficPolicy {name}")
            }
            ("invalid_policy", _) => {
                let policy = explained.limits.last()?.policy();
                return with_reason(&format!("a limit of RateLimitPolicy {policy} is invalid"));
            }
            ("unauthenticated", _) => {
                return with_reason(
                    "a Claims filter needs a token of its issuer and audience: set --claim or --user to assume one",
                );
            }
            ("listener_not_served", _) => {
                return describe::listener_answer(self.policies.config.listeners.get(listener?)?);
            }
            ("rule_not_served" | "no_endpoint", _) => {
                let first = explained.backends.iter().find(|share| share.weight > 0);
                return describe::failure(self.rule?).or_else(|| first?.answer.clone());
            }
            _ => return None,
        };
        Some(Answer::new(reply.status, because))
    }
}
