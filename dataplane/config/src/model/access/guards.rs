//! The policies that protect a listener or a rule, and the one function that says which of them are in force.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{AccessPolicy, order};
use crate::{Config, PolicyLevel, PolicyName};

/// The AccessPolicies that a listener, a rule or a route of layer 4 names.
#[derive(Clone, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Guards {
    /// The policies that target it or an object around it, from the highest level to the lowest. No level is empty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub levels: Vec<PolicyLevel>,
    /// The policies that its `ExtensionRef` filters require. Each has to be enforced at some level, or requests get 500.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub required: Vec<PolicyName>,
    /// The policies of `levels` that are there only because they name a section that does not exist. They replace no other policy,
    /// or renaming a rule would lift a login from the other rules.
    /// The lists of blocked clients that all Ingresses get are here too.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub widened: Vec<PolicyName>,
    /// The policies of `levels` that name this TCP, TLS or UDP listener itself, and have checks that need HTTP.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub needing_http: Vec<PolicyName>,
}

impl Guards {
    /// Returns whether it names no policy.
    pub fn is_empty(&self) -> bool {
        self.levels.is_empty() && self.required.is_empty()
    }
}

/// A policy that covers a request.
#[derive(Clone, Copy, Debug)]
pub struct Guard<'c> {
    /// Its name.
    pub name: &'c PolicyName,
    /// Its checks.
    pub policy: &'c Arc<AccessPolicy>,
    /// The lower policy that takes its place. A replaced policy checks nothing, but its `written_headers` are still removed.
    pub replaced_by: Option<&'c PolicyName>,
    /// The earlier policy whose identity its rules read, if it `inherits_identity`.
    pub identity_from: Option<&'c PolicyName>,
    /// Why its checks cannot run here. Only [`Config::guards_of_rule`] knows the listener, and sets this.
    pub obstacle: Option<Obstacle<'c>>,
}

/// Why the checks of a policy cannot run.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Obstacle<'c> {
    /// The policy refuses by address, and the listener sees only nodes or proxies.
    #[error("the policy decides by the client's address, which the listener does not see")]
    HiddenClients,
    /// The policy names a TCP, TLS or UDP listener, and has checks that need HTTP.
    #[error("the policy has checks for HTTP requests, and names a listener that carries none")]
    NoRequests,
    /// A rule of the policy would read the client's value, or none, of a header that looks verified.
    #[error("a rule reads the header `{header}` before AccessPolicy {writer} has verified and written it")]
    UnwrittenHeader {
        /// The policy that comes later, or that this one replaces.
        writer: &'c PolicyName,
        /// The name of the header, in lower case.
        header: &'c str,
    },
}

/// Why all requests of a rule get 500.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Unmet<'c> {
    /// The configuration lacks this policy, which a level names.
    #[error("AccessPolicy {0} is missing from the configuration")]
    Missing(&'c PolicyName),
    /// This policy is required, but does not cover the rule, only audits, or is replaced.
    #[error("AccessPolicy {0} is required, and is not enforced here")]
    NotInForce(&'c PolicyName),
    /// This policy has rules on claims, which neither it nor an earlier one can verify.
    #[error("AccessPolicy {0} has rules on claims, and no policy above it verifies them here")]
    NoIdentity(&'c PolicyName),
    /// The rule matches a header that a policy of its own writes. That happens after the match, so clients would choose the rule.
    #[error(
        "the rule matches the header `{header}`, which AccessPolicy {policy} writes only after the match: remove the \
         condition, or write the header with a Claims filter of the listener"
    )]
    MatchesWritten {
        /// The policy.
        policy: &'c PolicyName,
        /// The name of the header, in lower case.
        header: &'c str,
    },
}

impl<'c> Unmet<'c> {
    /// Returns the name of the policy.
    pub fn policy(self) -> &'c PolicyName {
        let (Self::Missing(name)
        | Self::NotInForce(name)
        | Self::NoIdentity(name)
        | Self::MatchesWritten { policy: name, .. }) = self;
        name
    }
}

impl Config {
    /// Returns whether an enforced AccessPolicy or RateLimitPolicy of the GatewayClass covers a listener.
    pub fn has_class_guard(&self, listener: &str) -> bool {
        let highest = self.listeners.get(listener).and_then(|it| it.guards.levels.first());
        let mut access = highest.into_iter().flatten().filter_map(|name| self.access_policies.get(name));
        let attached = self.listener_limits.get(listener).into_iter().flat_map(|all| all.iter());
        let mut limits = attached.filter_map(|it| self.rate_limit_policies.get(&it.policy));
        access.any(|it| it.is_of_class && !it.audits) || limits.any(|it| it.is_of_class && !it.audits)
    }

    /// Returns the policies that cover the requests of a rule on a listener, each once, in the order in which they are checked.
    ///
    /// `rule` is empty for a request that matches no rule. A policy at several levels is replaced only if it is replaced at the
    /// lowest of them. Within a level, a policy follows those whose identity or headers it reads. One that inherits an identity
    /// replaces none. Fails if a policy is missing, if a required one is not in force, or if an enforced one has no identity to
    /// inherit.
    pub fn guards<'c>(&'c self, listener: &'c Guards, rule: &'c Guards) -> Result<Vec<Guard<'c>>, Unmet<'c>> {
        let mut guards: Vec<Guard<'c>> = Vec::new();
        let levels =
            [listener, rule].into_iter().flat_map(|it| it.levels.iter().map(|level| (level, &it.widened)));
        for (level, widened) in levels {
            let found =
                |name| self.access_policies.get(name).map(|it| (name, it)).ok_or(Unmet::Missing(name));
            let policies = order::of_level(level.iter().map(found).collect::<Result<_, _>>()?);
            if let Some((lower, _)) = policies
                .iter()
                .find(|(name, policy)| !policy.audits && !policy.inherits_identity && !widened.contains(name))
            {
                for higher in guards.iter_mut().filter(|it| it.policy.is_replaceable) {
                    higher.replaced_by.get_or_insert(lower);
                }
            }
            for (name, policy) in policies {
                match guards.iter_mut().find(|it| it.name == name) {
                    Some(known) => known.replaced_by = None,
                    None => guards.push(Guard {
                        name,
                        policy,
                        replaced_by: None,
                        identity_from: None,
                        obstacle: None,
                    }),
                }
            }
        }
        link_identities(&mut guards)?;
        let is_enforced =
            |name| guards.iter().any(|it| it.name == name && it.replaced_by.is_none() && !it.policy.audits);
        match listener.required.iter().chain(&rule.required).find(|name| !is_enforced(*name)) {
            Some(name) => Err(Unmet::NotInForce(name)),
            None => Ok(guards),
        }
    }
}

/// Gives each policy that inherits an identity the nearest earlier one that can verify its claims.
fn link_identities<'c>(guards: &mut [Guard<'c>]) -> Result<(), Unmet<'c>> {
    let mut rest = guards;
    while let Some((heir, earlier)) = rest.split_last_mut() {
        let policy = heir.policy;
        if policy.inherits_identity && policy.fault.is_none() && heir.replaced_by.is_none() {
            let source = earlier
                .iter()
                .rfind(|guard| guard.replaced_by.is_none() && identifies_for(guard.policy, policy));
            heir.identity_from = source.map(|guard| guard.name);
            if source.is_none() && !policy.audits {
                return Err(Unmet::NoIdentity(heir.name));
            }
        }
        rest = earlier;
    }
    Ok(())
}

/// A `source` with a fault counts, since it may be the login, and its own fault is the one to report.
fn identifies_for(source: &AccessPolicy, heir: &AccessPolicy) -> bool {
    let needs_token = heir.claim_conditions().any(|claim| claim.name != "sub");
    let has_method =
        source.authentication.iter().any(|accepted| !needs_token || accepted.method.provider().is_some());
    (heir.audits || !source.audits) && (has_method || source.fault.is_some() && !source.inherits_identity)
}
