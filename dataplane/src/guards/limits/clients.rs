//! Chooses whose word a limit takes for the identity of a client.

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

    /// Returns the identity for the limits of an attachment: that of the lowest enforced policy in their own namespace, which for
    /// the limits of a listener must not be one of a route. Otherwise the highest decides, or a tenant could choose the counter in
    /// a limit of the Gateway's owner.
    pub(super) fn principal(self, attached: &Attached) -> Option<&'a Principal<'a>> {
        let mut enforced = self.earlier.iter().chain(self.latest).filter(|(it, _)| !it.settings.audits);
        let highest = enforced.next()?;
        let of_listener = || self.chain.policies.iter().take(self.chain.of_listener);
        let is_below =
            |policy: &Policy| attached.is_of_listener && of_listener().all(|it| it.name != policy.name);
        Some(enforced.rfind(|(it, _)| attached.is_in_namespace_of(it) && !is_below(it)).unwrap_or(highest))
    }
}
