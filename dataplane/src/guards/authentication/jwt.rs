//! Authentication by JSON Web Tokens, also beside other methods that read the same header or cookie.
//!
//! Whatever else verifies tokens, such as the filter `Claims`, needs only an [`Authenticator`](super::Authenticator) with this one
//! method. Filters are a layer below, so such a filter is defined in this layer and given to them as an `HttpFilter`.

use std::sync::Arc;

use http::{HeaderMap, HeaderValue};
use postern_config::Jwt;
use postern_config::access::Claims;

use super::source::{Found, Source};
use super::{Accepted, Attempt, Kind, Verified};
use crate::codec::fault::Fault;
use crate::guards::provider::{Checked, Providers, Rejection, Verifier};

/// The challenges of RFC 6750 section 3: for a request without a token, with a bad one, and with one that does not allow enough.
pub(super) const CHALLENGE: &str = "Bearer realm=\"Restricted\"";
pub(super) const INVALID_TOKEN: &str = "Bearer realm=\"Restricted\", error=\"invalid_token\"";
pub(super) static INSUFFICIENT_SCOPE: HeaderValue =
    HeaderValue::from_static("Bearer realm=\"Restricted\", error=\"insufficient_scope\"");

/// The tokens of one method.
pub(super) struct Tokens {
    pub(super) sources: Vec<Source>,
    verifier: Verifier,
}

/// The credential that a request has for a method.
#[derive(Clone, Copy)]
struct Offer<'a> {
    /// The index of the method.
    index: usize,
    method: &'a Accepted,
    /// The index of the source, among those of the method.
    source: usize,
    /// `None` if there are several.
    credential: Option<&'a [u8]>,
}

impl Tokens {
    pub(super) fn new(settings: &Jwt, providers: &Providers) -> Result<Self, String> {
        let sources = settings.from.iter().map(Source::new).collect::<Result<_, _>>()?;
        Ok(Self { sources, verifier: providers.verifier(settings)? })
    }
}

/// Returns whether a request has a token for any of the methods.
pub(super) fn is_offered(methods: &[Accepted], headers: &HeaderMap) -> bool {
    (0..methods.len()).filter_map(|index| Offer::find(methods, index, headers)).any(|it| it.token().is_some())
}

/// Checks the credential for the method with this index, in a policy that accepts tokens. Returns `None` if there is none.
///
/// A header does not say whose token it has, or whether it has a token or an API key. So where tokens are accepted, all later methods
/// that read the same place get a turn. A token for another issuer is refused before its signature is looked at.
pub(super) fn attempt(methods: &[Accepted], index: usize, headers: &HeaderMap) -> Option<Attempt> {
    let first = Offer::find(methods, index, headers)?;
    let later = (index + 1..methods.len()).filter_map(|index| Offer::find(methods, index, headers));
    let offers = [first].into_iter().chain(later.filter(|it| it.place().is_same_place(first.place())));
    if let Some(verified) = offers.clone().find_map(Offer::cached) {
        return Some(Attempt::Verified(verified));
    }
    let turns = if offers.clone().any(|it| it.token().is_some()) { usize::MAX } else { 1 };
    let mut pending = Vec::new();
    for offer in offers.take(turns) {
        match offer.attempt(headers) {
            Attempt::Verified(verified) => return Some(Attempt::Verified(verified.found_at(offer.source))),
            Attempt::Pending(verifying) => pending.push((offer.source, verifying)),
            _ => {}
        }
    }
    if pending.is_empty() {
        return Some(Attempt::Refused);
    }
    Some(Attempt::Pending(Box::pin(async move {
        let mut outcome = Ok(None);
        for (source, verifying) in pending {
            match verifying.await {
                Ok(Some(verified)) => return Ok(Some(verified.found_at(source))),
                Ok(None) => {}
                Err(fault) => outcome = Err(fault),
            }
        }
        outcome
    })))
}

impl<'a> Offer<'a> {
    fn find(methods: &'a [Accepted], index: usize, headers: &'a HeaderMap) -> Option<Self> {
        let method = &methods[index];
        let mut sources = method.sources().iter().enumerate();
        let (source, found) = sources.find_map(|(at, source)| Some((at, source.find(headers)?)))?;
        let credential = if let Found::One(credential) = found { Some(credential) } else { None };
        Some(Self { index, method, source, credential })
    }

    fn place(self) -> &'a Source {
        &self.method.sources()[self.source]
    }

    /// Returns the verifier, if the method is for tokens.
    fn token(self) -> Option<&'a Verifier> {
        if let Kind::Jwt(tokens) = &self.method.kind { Some(&tokens.verifier) } else { None }
    }

    fn cached(self) -> Option<Verified> {
        let claims = self.token()?.cached(self.credential?)?;
        Some(Verified::of_token(claims, self.index).found_at(self.source))
    }

    fn attempt(self, headers: &HeaderMap) -> Attempt {
        let index = self.index;
        let attempt = match &self.method.kind {
            Kind::Basic(users) => users.attempt(headers, index),
            Kind::ApiKey(keys) => keys.attempt(headers, index),
            _ => self.token().zip(self.credential).map(|(verifier, token)| match verifier.check(token) {
                // Only a verifier that waits finds out that it has no keys.
                Checked::Decided(verdict) => {
                    outcome(verdict, index).ok().flatten().map_or(Attempt::Refused, Attempt::Verified)
                }
                Checked::Waiting(verdict) => {
                    Attempt::Pending(Box::pin(async move { outcome(verdict.await, index) }))
                }
            }),
        };
        attempt.unwrap_or(Attempt::Refused)
    }
}

fn outcome(verdict: Result<Arc<Claims>, Rejection>, method: usize) -> Result<Option<Verified>, Fault> {
    match verdict {
        Ok(claims) => Ok(Some(Verified::of_token(claims, method))),
        Err(Rejection::Unavailable) => Err(Fault::ProviderUnavailable),
        Err(Rejection::Invalid(cause)) => {
            tracing::debug!(method, cause, "token is not accepted");
            Ok(None)
        }
    }
}
