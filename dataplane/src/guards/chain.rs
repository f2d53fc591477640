//! The policies that are in force for one rule on one listener.

use std::net::IpAddr;
use std::sync::Arc;

use postern_config::access::HeaderList;
use postern_config::{Config, Guards, Listener, PolicyLevel, PolicyName, SharedMap};

use super::Policy;
use crate::codec::fault::Fault;
use crate::telemetry::metrics::Metrics;

/// The policies that have to admit a request or a connection, in the order in which they are checked.
#[derive(Default)]
pub(crate) struct Chain {
    pub(crate) policies: Box<[Arc<Policy>]>,
    /// How many of them are those of the listener. They come first.
    pub(crate) of_listener: usize,
    /// The headers that the policies of the listener write, also those that are replaced.
    pub(crate) written_by_listener: HeaderList,
    /// The further ones that the policies of the route and the rule write.
    pub(crate) written_by_rule: HeaderList,
    /// For each policy, the written headers of which its service and its rules do not get the client's values.
    pub(crate) hidden: Box<[HeaderList]>,
    /// For each policy, the index of the earlier one whose identity its rules read.
    pub(crate) identity_from: Box<[Option<usize>]>,
    /// Whether a request may have to wait for a service or for the hash of a password.
    pub(crate) may_wait: bool,
    /// Whether a policy checks more than the address of the client.
    pub(crate) reads_requests: bool,
    /// Whether a login passes a token in `Authorization`, so that backends believe that header. Other methods may have to read the
    /// client's header first, so it is not among the written ones.
    pub(crate) writes_authorization: bool,
}

/// The policy that the access log names: the one that has refused, or else the first one that would have.
#[derive(Default)]
pub(crate) struct Refusal(Option<Arc<str>>);

impl Chain {
    pub(super) fn new(
        config: &Config,
        compiled: &SharedMap<PolicyName, Arc<Policy>>,
        listener: Option<&Listener>,
        rule: &Guards,
        matched: &[String],
    ) -> Self {
        let none = Guards::default();
        let (covering, listener) = match listener {
            Some(listener) => (config.guards_of_rule(listener, rule, matched), &listener.guards),
            None => (config.guards(&none, rule), &none),
        };
        let unmet = |it: postern_config::Unmet<'_>| Arc::new(Policy::unmet(it.policy(), it.to_string()));
        let find =
            |name| compiled.get(name).cloned().unwrap_or_else(|| unmet(postern_config::Unmet::Missing(name)));
        let order = Vec::from_iter(covering.iter().flatten().map(|guard| guard.name.as_str()));
        let (policies, identity_from): (Box<[_]>, Box<[_]>) = match covering {
            Ok(mut guards) => {
                guards.retain(|guard| guard.replaced_by.is_none());
                let sources = guards
                    .iter()
                    .map(|heir| guards.iter().position(|guard| Some(guard.name) == heir.identity_from));
                let policies = guards.iter().map(|guard| match guard.obstacle {
                    Some(obstacle) => Arc::new(Policy::closed(guard.name, guard.policy.closed_by(obstacle))),
                    None => find(guard.name),
                });
                (policies.collect(), sources.collect())
            }
            Err(cause) => (Box::from([unmet(cause)]), Box::from([None])),
        };
        let written = |guards: &Guards| {
            let covering = guards.levels.iter().flatten().filter_map(|name| compiled.get(name));
            Vec::from_iter(covering.flat_map(|policy| &policy.settings.written_headers))
        };
        let by_listener = written(listener);
        let levels = || listener.levels.iter().chain(&rule.levels);
        let is_of_listener = |name: &str| listener.levels.iter().flatten().any(|it| it == name);
        Self {
            of_listener: policies.iter().take_while(|it| is_of_listener(&it.name)).count(),
            may_wait: policies.iter().any(|it| it.may_wait()),
            reads_requests: policies.iter().any(|it| !it.settings.checks_only_addresses()),
            identity_from,
            writes_authorization: policies.iter().any(|it| {
                !it.settings.audits && it.settings.login().is_some_and(|login| login.forwards.is_some())
            }),
            hidden: policies.iter().map(|policy| hidden_from(policy, &order, levels(), compiled)).collect(),
            policies,
            written_by_rule: HeaderList::new(
                written(rule).into_iter().filter(|entry| !by_listener.contains(entry)),
            ),
            written_by_listener: HeaderList::new(by_listener),
        }
    }

    /// Checks the client of a connection. Exemptions are conditions on requests, and do not count.
    pub(crate) fn screen(
        &self,
        client: IpAddr,
        metrics: &Metrics,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        for policy in &self.policies {
            if let Err(fault) = policy.screen_connection(client)
                && refusal.record(policy, fault.reason(), metrics)
            {
                return Err(fault);
            }
        }
        Ok(())
    }

    /// Returns whether a policy refuses the connections of a client. Counts nothing.
    pub(crate) fn refuses(&self, client: IpAddr) -> bool {
        self.policies.iter().any(|it| !it.settings.audits && it.screen_connection(client).is_err())
    }
}

/// Returns the headers that the service and the rules of a policy may take for verified: its own, those of the services before it,
/// and those that enforced policies at its own or a higher level write. `order` has the names in the order of the checks.
fn hidden_from<'c>(
    policy: &Policy,
    order: &[&str],
    levels: impl Iterator<Item = &'c PolicyLevel>,
    compiled: &SharedMap<PolicyName, Arc<Policy>>,
) -> HeaderList {
    if policy.external.is_none() && !policy.checks.has_header_rules() {
        return HeaderList::default();
    }
    let mut writers = vec![&policy.settings];
    let earlier =
        foldhash::HashSet::from_iter(order.iter().copied().take_while(|name| **name != *policy.name));
    for level in levels {
        for (name, other) in level.iter().filter_map(|name| Some((name, &compiled.get(name)?.settings))) {
            // An invalid policy does not say whether it has a service.
            let asks_earlier =
                earlier.contains(name.as_str()) && (other.external.is_some() || other.fault.is_some());
            writers.extend((asks_earlier || !other.audits).then_some(other));
        }
        if level.iter().any(|name| **name == *policy.name) {
            break;
        }
    }
    HeaderList::new(writers.into_iter().flat_map(|writer| &writer.written_headers))
}

impl Refusal {
    /// Counts that a check of a policy has failed. Returns whether the policy is enforced.
    pub(crate) fn record(&mut self, policy: &Policy, reason: &'static str, metrics: &Metrics) -> bool {
        let audits = policy.settings.audits;
        metrics.access_refused(&policy.name, reason, audits);
        tracing::debug!(policy = &*policy.name, reason, audits, "check of an AccessPolicy failed");
        self.name(&policy.name, audits);
        !audits
    }

    /// Counts a request that a policy passes because its service is down, as one that an audit would have refused.
    pub(crate) fn record_outage(&mut self, policy: &Policy, metrics: &Metrics) {
        metrics.access_refused(&policy.name, "auth_skipped", true);
        self.name(&policy.name, true);
    }

    /// Names a policy that refuses the request, or would if it did not only audit.
    pub(super) fn name(&mut self, policy: &Arc<str>, audits: bool) {
        if !audits || self.0.is_none() {
            self.0 = Some(Arc::clone(policy));
        }
    }

    /// Returns the name of the policy.
    pub(crate) fn policy(&self) -> Option<&str> {
        self.0.as_deref()
    }
}
