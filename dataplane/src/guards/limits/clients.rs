//! Chooses whose word a limit takes for the identity of a client.

use postern_config::access::limits::identifying;

use super::policy::Attached;
use crate::guards::authentication::Verified;
use crate::guards::{Chain, Policy};

/// The AccessPolicies of a request, and the identities that they have verified so far.
#[derive(Clone, Copy)]
pub(crate) struct Clients<'a> {
    pub(crate) chain: &'a Chain,
    /// All identities but the last one, from the highest policy down.
    pub(crate) earlier: &'a [Principal<'a>],
    pub(crate) latest: Option<&'a Principal<'a>>,
}

/// A client with the AccessPolicy that has authenticated it.
type Principal<'a> = (&'a Policy, Verified);

impl<'a> Clients<'a> {
    /// Returns those of a request whose credentials are not checked yet.
    pub(crate) fn unknown(chain: &'a Chain) -> Self {
        Self { chain, earlier: &[], latest: None }
    }

    /// Returns the identity for the limits of an attachment.
    pub(super) fn principal(self, attached: &Attached) -> Option<&'a Principal<'a>> {
        let enforced = self.earlier.iter().chain(self.latest).filter(|(it, _)| !it.settings.audits);
        let is_above_routes =
            |name: &str| self.chain.policies.iter().take(self.chain.of_listener).any(|it| &*it.name == name);
        let named = enforced.map(|it| (&*it.0.name, it));
        identifying(&attached.policy.name, attached.is_of_listener, named, is_above_routes)
    }
}
