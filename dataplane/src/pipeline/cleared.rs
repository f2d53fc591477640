//! What the policies that have admitted a request make of its head, for later checks and for the backend.

use http::{HeaderMap, HeaderValue, header};

use crate::codec::RequestHeader;
use crate::codec::sanitize::{remove_header, set_header};
use crate::codec::target::Rewrites;
use crate::guards::authentication::Verified;
use crate::guards::limits::Clients;
use crate::guards::{Chain, Policy};

/// The results of the checks so far.
pub(super) struct Cleared<'c> {
    pub(super) chain: &'c Chain,
    earlier: Vec<(&'c Policy, Verified)>,
    /// The latest identity is kept apart, so that a single one needs no allocation.
    latest: Option<(&'c Policy, Verified)>,
    /// The enforced policies that have checked no credentials, because they trust the client's address or their service.
    pub(super) trusting: Vec<&'c Policy>,
    /// The request as authorization services have left it.
    pub(super) changed: Option<Box<View>>,
}

/// A copy of a request, which services can change.
#[derive(Clone)]
pub(super) struct View {
    pub(super) head: RequestHeader,
    pub(super) rewrites: Rewrites,
    /// How many identities were known when it was last written.
    identities: usize,
}

impl<'c> Cleared<'c> {
    #[inline]
    pub(super) fn new(chain: &'c Chain) -> Self {
        Self { chain, earlier: Vec::new(), latest: None, trusting: Vec::new(), changed: None }
    }

    /// Adds the client that a policy has authenticated.
    #[inline]
    pub(super) fn add(&mut self, policy: &'c Policy, client: Verified) {
        self.earlier.extend(self.latest.replace((policy, client)));
    }

    pub(super) fn clients(&self) -> Clients<'_> {
        Clients { chain: self.chain, earlier: &self.earlier, latest: self.latest.as_ref() }
    }

    /// Returns a text for each identity so far and for `own`, which differs if any claim does.
    #[cold]
    pub(super) fn describe_clients(&self, own: Option<(&Policy, &Verified)>) -> Vec<String> {
        let describe =
            |(policy, client): (&Policy, &Verified)| format!("{} {:?}", policy.name, client.claims());
        self.all().map(describe).chain(own.map(describe)).collect()
    }

    /// Returns the identity that the policy at `index` inherits, with the policy that has verified it.
    pub(super) fn inherited(&self, index: usize) -> Option<(&Policy, &Verified)> {
        let source = &*self.chain.policies[self.chain.identity_from[index]?];
        self.all().find(|(policy, _)| std::ptr::eq(*policy, source))
    }

    /// Returns the request for the rules or the service of the next policy, with the identity that this has verified itself.
    pub(super) fn view(
        &self,
        sent: &RequestHeader,
        rewrites: &Rewrites,
        own: Option<(&Policy, &Verified)>,
    ) -> Box<View> {
        let unchanged = || Box::new(View { head: sent.clone(), rewrites: rewrites.clone(), identities: 0 });
        let mut view = self.changed.clone().unwrap_or_else(unchanged);
        // The policy may belong to a tenant, who must not learn the passwords and keys of the Gateway's users.
        let enforced = self.all().map(|(policy, _)| policy).filter(|policy| !policy.settings.audits);
        for policy in enforced.chain(self.trusting.iter().copied()) {
            if let Some(methods) = &policy.authenticator {
                remove_of_client(&mut view.head, &sent.headers, |head| {
                    methods.remove_credentials(head, None)
                });
            }
        }
        // An audit must not change what another policy decides.
        for (index, identity) in self.all().enumerate().filter(|(_, (policy, _))| !policy.settings.audits) {
            write_identity(&mut view.head, identity, index < view.identities);
        }
        if let Some(identity) = own {
            write_identity(&mut view.head, identity, false);
        }
        view.identities = self.all().count() + usize::from(own.is_some());
        view
    }

    /// Takes over the changes of services, removes the client's credentials, and writes whom they stand for.
    #[inline]
    pub(super) fn apply(&mut self, head: &mut RequestHeader, rewrites: &mut Rewrites) {
        let mut shown = 0;
        if let Some(mut view) = self.changed.take() {
            if self.latest.is_some() || !self.trusting.is_empty() || self.chain.writes_authorization {
                remove_of_client(&mut view.head, &head.headers, |head| self.remove_credentials(head));
            }
            (*head, *rewrites, shown) = (view.head, view.rewrites, view.identities);
        } else {
            self.remove_credentials(head);
        }
        for (index, identity) in self.all().enumerate() {
            write_identity(head, identity, index < shown);
        }
    }

    fn all(&self) -> impl Iterator<Item = (&Policy, &Verified)> {
        self.earlier.iter().chain(&self.latest).map(|(policy, client)| (*policy, client))
    }

    fn remove_credentials(&self, head: &mut RequestHeader) {
        self.trusting.iter().for_each(|policy| policy.remove_unchecked(head));
        let mut is_unchecked = self.chain.writes_authorization;
        for (policy, client) in self.all().filter(|(policy, _)| !policy.settings.audits) {
            let Some(methods) = &policy.authenticator else { continue };
            methods.remove_credentials(head, Some(client));
            is_unchecked = is_unchecked && !methods.forwards_authorization(client);
        }
        if is_unchecked {
            remove_header(head, &header::AUTHORIZATION);
        }
    }
}

/// Writes a verified identity. A service that it `was_shown` to may have exchanged its token, but cannot change its name or claims.
fn write_identity(head: &mut RequestHeader, (policy, client): (&Policy, &Verified), was_shown: bool) {
    if let Some(bearer) = &client.bearer
        && !(was_shown && head.headers.contains_key(header::AUTHORIZATION))
    {
        set_header(head, &header::AUTHORIZATION, HeaderValue::clone(bearer));
    }
    if let Some(methods) = &policy.authenticator {
        methods.write_identity(client, head);
    }
}

/// Lets `remove` take only the lines that the client has `sent`. A changed `Cookie` may still have a credential among the others.
fn remove_of_client(head: &mut RequestHeader, sent: &HeaderMap, remove: impl FnOnce(&mut RequestHeader)) {
    let is_same = |name: &header::HeaderName| head.headers.get_all(name) == sent.get_all(name);
    let mut written = Vec::new();
    for name in head.headers.keys().filter(|name| **name != header::COOKIE && !is_same(name)) {
        let of_client = foldhash::HashSet::from_iter(sent.get_all(name).iter().map(HeaderValue::as_bytes));
        let lines = head.headers.get_all(name).iter().filter(|line| !of_client.contains(line.as_bytes()));
        written.extend(lines.map(|line| (name.clone(), line.clone())));
    }
    remove(head);
    for (name, line) in written {
        if !head.headers.get_all(&name).iter().any(|kept| *kept == line) {
            // Appending fails only for invalid names.
            let _ = head.append_header(name, line);
        }
    }
}
