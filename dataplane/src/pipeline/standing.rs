//! Decides which checks of a policy apply to a request.

use http::Method;
use postern_config::access::Denied;

use super::{Effects, Passage, Pipeline};
use crate::codec::RequestHeader;
use crate::codec::target::routed;
use crate::guards::{Chain, Policy};

/// Which checks of a policy a request has to pass, besides `addresses`.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Standing {
    /// None.
    Exempt,
    /// All but `authentication` and `external`.
    Trusted,
    /// All.
    Ordinary,
}

impl Passage<'_> {
    /// Returns whether a policy exempts the request with this head.
    #[inline]
    pub(crate) fn is_exempt(&self, policy: &Policy, head: &RequestHeader) -> bool {
        let is_challenge = || {
            matches!(head.method, Method::GET | Method::HEAD)
                && self.matched.is_some_and(|matched| matched.action.solves_challenges)
        };
        policy.settings.exempts_solvers && is_challenge()
            || !policy.settings.exempt.is_empty()
                && routed(head, &self.rewrites, |request| policy.checks.is_exempt(request))
    }
}

impl<E: Effects> Pipeline<'_, '_, E> {
    pub(super) fn is_exempt(&self, policy: &Policy) -> bool {
        self.passage.is_exempt(policy, self.effects.head())
    }

    /// Returns the standing with the policy at `index`. A client is not spared authentication if rules would refuse it for the lack
    /// of an identity: it would have no way to log in.
    #[inline]
    pub(super) fn standing(&self, chain: &Chain, index: usize) -> Standing {
        let policy = &*chain.policies[index];
        let spared = if self.is_exempt(policy) {
            Standing::Exempt
        } else if !policy.settings.trusted_addresses.is_empty()
            && self.passage.filters.arrival.own_address().is_some_and(|address| policy.checks.trusts(address))
        {
            Standing::Trusted
        } else {
            return Standing::Ordinary;
        };
        if policy.authenticator.is_none() || policy.fault.is_some() {
            return spared;
        }
        let is_needed = self.needs_identity(policy)
            || chain.policies.iter().zip(&chain.identity_from).any(|(heir, source)| {
                *source == Some(index) && !heir.settings.audits && self.needs_identity(heir)
            });
        if is_needed { Standing::Ordinary } else { spared }
    }

    /// Returns whether the rules of a policy refuse the request without an identity, and may admit it with one.
    fn needs_identity(&self, policy: &Policy) -> bool {
        let address = self.effects.known(self.passage.filters.arrival.client.ip);
        policy.settings.claim_conditions().next().is_some()
            && !self.is_exempt(policy)
            && matches!(
                policy.authorize(self.effects.head(), &self.passage.rewrites, None, address),
                Err(Denied::NotAllowed | Denied::UnknownClaim(_))
            )
    }
}
