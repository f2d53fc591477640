//! Finds out who sent a request, by a password, an API key, a token or a client certificate.

mod alternative;
mod api_key;
pub(crate) mod basic;
mod certificate;
pub(crate) mod claims_filter;
pub(crate) mod hashes;
mod jwt;
mod pool;
pub(crate) mod source;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::access::Claims;
use postern_config::{Authentication, Method};

use self::api_key::Keys;
use self::basic::Users;
use self::certificate::Certificates;
use self::jwt::Tokens;
use self::source::Source;
use super::login::Completeness;
use super::provider::Providers;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::set_header;
use crate::tls::Vouched;

/// The methods of one policy.
pub(crate) struct Authenticator {
    methods: Vec<Accepted>,
    challenges: Vec<HeaderValue>,
    /// Whether any of them is `jwt`.
    accepts_tokens: bool,
}

struct Accepted {
    kind: Kind,
    header: Option<HeaderName>,
    /// The names of claims, each with the header in which the backend gets it.
    claim_headers: Vec<(String, HeaderName)>,
    accepts_unverified_email: bool,
    forwards_credential: bool,
}

enum Kind {
    Basic(Users),
    ApiKey(Keys),
    Jwt(Tokens),
    /// The [`Login`](super::login::Login) of the policy checks its sessions.
    Login,
    ClientCertificate(Certificates),
}

/// What the credential of a request proves.
pub(crate) enum Attempt {
    /// It is right.
    Verified(Verified),
    /// It is absent or wrong.
    Refused,
    /// A slow hash decides, or keys that are being fetched; `None` means wrong. Dropping the future withdraws the work.
    Pending(BoxFuture<'static, Result<Option<Verified>, Fault>>),
}

/// A client that has proved who it is.
#[derive(Clone, Debug)]
pub(crate) struct Verified {
    /// The name of the user or of the key, or the principal of the certificate. It is valid as the value of a header.
    /// For a token it is the claim `sub`, and empty if that is absent or not valid there.
    pub(crate) subject: Arc<str>,
    /// The claims of its token.
    token: Option<Arc<Claims>>,
    /// The index of the method that has accepted it.
    pub(super) method: usize,
    /// The index of the source of that method which had the credential. Only a policy that accepts tokens needs it.
    source: Option<usize>,
    /// The value of `Authorization` that a session forwards.
    pub(crate) bearer: Option<Box<HeaderValue>>,
    pub(crate) completeness: Completeness,
}

impl Verified {
    /// Returns a client that is known by a name alone.
    fn named(subject: Arc<str>, method: usize) -> Self {
        Self {
            subject,
            token: None,
            method,
            source: None,
            bearer: None,
            completeness: Completeness::default(),
        }
    }

    /// Returns the client of a token that the method with this index has accepted.
    pub(crate) fn of_token(claims: Arc<Claims>, method: usize) -> Self {
        let subject = Some(claims.subject()).filter(|it| is_subject(it)).unwrap_or_default().into();
        Self {
            subject,
            token: Some(claims),
            method,
            source: None,
            bearer: None,
            completeness: Completeness::default(),
        }
    }

    /// Returns the client of a login's session.
    pub(crate) fn of_session(claims: Arc<Claims>, bearer: Option<HeaderValue>, method: usize) -> Self {
        Self { bearer: bearer.map(Box::new), ..Self::of_token(claims, method) }
    }

    fn found_at(self, source: usize) -> Self {
        Self { source: Some(source), ..self }
    }

    /// Returns the claims of its token, with the one of its policy's `methods` that has accepted it; `None` without a token.
    pub(crate) fn token<'a>(
        &'a self,
        methods: &'a [Authentication],
    ) -> Option<(&'a Claims, &'a Authentication)> {
        Some((self.token.as_deref()?, methods.get(self.method)?))
    }

    /// Returns its claims. Without a token, the only one is `sub`.
    pub(crate) fn claims(&self) -> Cow<'_, Claims> {
        self.token.as_deref().map_or_else(|| Cow::Owned(Claims::of_subject(&self.subject)), Cow::Borrowed)
    }
}

impl Accepted {
    /// Returns the places in a request's headers that it reads.
    fn sources(&self) -> &[Source] {
        match &self.kind {
            Kind::Basic(_) => std::slice::from_ref(&basic::SOURCE),
            Kind::ApiKey(keys) => &keys.sources,
            Kind::Jwt(tokens) => &tokens.sources,
            Kind::Login | Kind::ClientCertificate(_) => &[],
        }
    }

    fn is_jwt(&self) -> bool {
        matches!(self.kind, Kind::Jwt(_))
    }
}

impl Attempt {
    fn of(subject: Option<Arc<str>>, method: usize) -> Self {
        subject.map_or(Self::Refused, |subject| Self::Verified(Verified::named(subject, method)))
    }
}

impl Authenticator {
    /// Prepares the methods. An error quotes no secret.
    pub(crate) fn new(settings: &[Authentication], providers: &Providers) -> Result<Self, String> {
        let (mut methods, mut challenges) = (Vec::new(), Vec::new());
        for method in settings {
            let (kind, challenge) = match &method.method {
                Method::Basic(users) => {
                    (Kind::Basic(Users::new(users)?), Some(basic::challenge(&users.realm)))
                }
                Method::ApiKey(keys) => (Kind::ApiKey(Keys::new(keys)?), Some(api_key::challenge(keys))),
                Method::ClientCertificate | Method::ClientCertificateOf(_) => {
                    (Kind::ClientCertificate(Certificates::new(method)?), None)
                }
                Method::Jwt(jwt) => (Kind::Jwt(Tokens::new(jwt, providers)?), Some(jwt::CHALLENGE.into())),
                Method::Oidc(_) if methods.iter().any(|it: &Accepted| matches!(it.kind, Kind::Login)) => {
                    return Err("only one method may be oidc".into());
                }
                Method::Oidc(_) => (Kind::Login, None),
            };
            let challenge = challenge.map(String::into_bytes).map(HeaderValue::try_from).transpose();
            let challenge = challenge.map_err(|_| "the realm must be printable ASCII")?;
            challenges.extend(challenge.filter(|it| !challenges.contains(it)));
            let header = method.header.as_deref().map(header_name).transpose()?;
            let claim_headers = method.claim_headers.iter();
            let claim_headers =
                claim_headers.map(|it| header_name(&it.header).map(|name| (it.claim.clone(), name)));
            let claim_headers = claim_headers.collect::<Result<_, _>>()?;
            methods.push(Accepted {
                kind,
                header,
                claim_headers,
                accepts_unverified_email: method.accepts_unverified_email(),
                forwards_credential: method.forwards_credential,
            });
        }
        if challenges.is_empty() && methods.iter().any(|it| matches!(it.kind, Kind::Login)) {
            // RFC 9110 section 15.5.2 requires one, although no scheme stands for a login.
            challenges.push(HeaderValue::from_static("OpenIDConnect realm=\"Restricted\""));
        }
        Ok(Self { accepts_tokens: methods.iter().any(Accepted::is_jwt), methods, challenges })
    }

    /// Checks the credential of the first method for which the request has one.
    pub(crate) fn attempt(&self, request: &RequestHeader, certificate: Option<Vouched<'_>>) -> Attempt {
        self.attempt_among(0..usize::MAX, request, certificate).unwrap_or(Attempt::Refused)
    }

    /// Does the same for the methods with these indices. Returns `None` if the request has a credential for none of them.
    pub(crate) fn attempt_among(
        &self,
        indices: Range<usize>,
        request: &RequestHeader,
        certificate: Option<Vouched<'_>>,
    ) -> Option<Attempt> {
        let mut methods = self.methods.iter().enumerate().take(indices.end).skip(indices.start);
        methods.find_map(|(index, method)| match &method.kind {
            Kind::Login => None,
            Kind::Basic(users) if !self.accepts_tokens => users.attempt(&request.headers, index),
            Kind::ApiKey(keys) if !self.accepts_tokens => keys.attempt(&request.headers, index),
            Kind::Basic(_) | Kind::ApiKey(_) | Kind::Jwt(_) => {
                jwt::attempt(&self.methods, index, &request.headers)
            }
            Kind::ClientCertificate(method) => {
                let principal = certificate.filter(|client| method.accepts(client))?.certificate.principal();
                Some(Attempt::of(is_subject(principal).then(|| principal.into()), index))
            }
        })
    }

    /// Returns the client that the method with this index would find if the request's credential were valid and had these claims.
    pub(crate) fn assume(&self, index: usize, claims: Claims, request: &HeaderMap) -> Verified {
        let method = &self.methods[index];
        let source = method.sources().iter().position(|source| source.find(request).is_some());
        let client = match method.is_jwt() {
            true => Verified::of_token(claims.into(), index),
            false => Verified::named(claims.subject().into(), index),
        };
        Verified { source: source.filter(|_| self.accepts_tokens), ..client }
    }

    /// Returns the 401 response to a request.
    pub(crate) fn challenge(&self, request: &HeaderMap) -> LocalReply {
        let mut reply = LocalReply::fault(&Fault::Unauthenticated, request);
        self.challenges(request, &mut reply.headers);
        for method in &self.methods {
            if let Kind::ClientCertificate(certificates) = &method.kind {
                certificates.adjust(&mut reply);
            }
        }
        reply
    }

    /// Adds the `WWW-Authenticate` headers of the 401 response to a request.
    pub(crate) fn challenges(&self, request: &HeaderMap, headers: &mut HeaderMap) {
        for challenge in &self.challenges {
            let challenge = match challenge == jwt::CHALLENGE && jwt::is_offered(&self.methods, request) {
                true => HeaderValue::from_static(jwt::INVALID_TOKEN),
                false => challenge.clone(),
            };
            headers.append(header::WWW_AUTHENTICATE, challenge);
        }
    }

    /// Returns the `WWW-Authenticate` header of a 403 response to a client, if that has sent a token.
    pub(crate) fn forbidden_challenge(&self, verified: &Verified) -> Option<&'static HeaderValue> {
        self.methods.get(verified.method)?.is_jwt().then_some(&jwt::INSUFFICIENT_SCOPE)
    }

    /// Removes the credentials of all methods that do not forward them, whichever method has decided.
    ///
    /// Once the client is `verified`, a token is forwarded only if it is the one that was accepted, since a backend may believe it.
    /// That one stays even if a method that forwards nothing reads the same place.
    pub(crate) fn remove_credentials(&self, request: &mut RequestHeader, verified: Option<&Verified>) {
        let kept = verified.and_then(|it| {
            let (source, method) = (it.source?, self.methods.get(it.method)?);
            method.sources().get(source).filter(|_| method.forwards_credential)
        });
        let removes =
            |method: &&Accepted| !method.forwards_credential || method.is_jwt() && verified.is_some();
        for source in self.methods.iter().filter(removes).flat_map(Accepted::sources) {
            if !kept.is_some_and(|it| it.is_same_place(source)) {
                source.remove(request);
            }
        }
    }

    /// Removes the credentials of all methods, also of those that forward them: a backend may believe that they were checked.
    pub(crate) fn remove_unchecked(&self, request: &mut RequestHeader) {
        self.methods.iter().flat_map(Accepted::sources).for_each(|source| source.remove(request));
    }

    /// Returns whether a client has been verified by its `Authorization` header, and the backend is to get that.
    pub(crate) fn forwards_authorization(&self, verified: &Verified) -> bool {
        let Some(method) = self.methods.get(verified.method).filter(|it| it.forwards_credential) else {
            return false;
        };
        let source = match method.sources() {
            [only] => Some(only),
            several => verified.source.and_then(|index| several.get(index)),
        };
        source.is_some_and(|it| it.header() == header::AUTHORIZATION)
    }

    /// Writes the subject and the claims into the headers that the method that has accepted them names.
    pub(crate) fn write_identity(&self, verified: &Verified, request: &mut RequestHeader) {
        let Some(method) = self.methods.get(verified.method) else { return };
        if let Some(name) = method.header.as_ref().filter(|_| !verified.subject.is_empty())
            && let Ok(value) = HeaderValue::from_bytes(verified.subject.as_bytes())
        {
            set_header(request, name, value);
        }
        for (claim, name) in &method.claim_headers {
            let claims = verified.claims();
            if (method.accepts_unverified_email || !claims.is_unverified_email(claim))
                && let Some(text) = claims.header_text(claim)
                && let Ok(value) = HeaderValue::from_bytes(text.as_bytes())
            {
                set_header(request, name, value);
            }
        }
    }
}

fn header_name(name: &str) -> Result<HeaderName, String> {
    HeaderName::try_from(name).map_err(|_| format!("{name:?} is not a valid header name"))
}

/// Returns whether a backend would read exactly this name from a header.
fn is_subject(name: &str) -> bool {
    !name.is_empty() && name.trim_ascii() == name && !name.bytes().any(|byte| byte.is_ascii_control())
}
