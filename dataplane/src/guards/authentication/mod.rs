//! Finds out who sent a request, by a password, an API key or a client certificate.

mod api_key;
pub(crate) mod basic;
pub(crate) mod hashes;
mod pool;
pub(crate) mod source;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::access::Claims;
use postern_config::{Authentication, Method};

use self::api_key::Keys;
use self::basic::Users;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::sanitize::set_header;
use crate::net::VerifiedCertificate;

/// The methods of one policy.
pub(crate) struct Authenticator {
    methods: Vec<Accepted>,
    challenges: Vec<HeaderValue>,
}

struct Accepted {
    kind: Kind,
    header: Option<HeaderName>,
    /// The names of claims, each with the header in which the backend gets it.
    claim_headers: Vec<(String, HeaderName)>,
    forwards_credential: bool,
}

enum Kind {
    Basic(Users),
    ApiKey(Keys),
    ClientCertificate,
}

/// What the credential of a request proves.
pub(crate) enum Attempt {
    /// It is right.
    Verified(Verified),
    /// It is absent or wrong.
    Refused,
    /// A slow hash decides; `None` means wrong. Dropping the future withdraws the work.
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
    method: usize,
}

impl Verified {
    /// Returns a client that is known by a name alone.
    fn named(subject: Arc<str>, method: usize) -> Self {
        Self { subject, token: None, method }
    }

    /// Returns the client of a token that the method with this index has accepted.
    pub(crate) fn of_token(claims: Arc<Claims>, method: usize) -> Self {
        let subject = Some(claims.subject()).filter(|it| is_subject(it)).unwrap_or_default().into();
        Self { subject, token: Some(claims), method }
    }

    /// Returns its claims. Without a token, the only one is `sub`.
    pub(crate) fn claims(&self) -> Cow<'_, Claims> {
        self.token.as_deref().map_or_else(|| Cow::Owned(Claims::of_subject(&self.subject)), Cow::Borrowed)
    }
}

impl Attempt {
    fn of(subject: Option<Arc<str>>, method: usize) -> Self {
        subject.map_or(Self::Refused, |subject| Self::Verified(Verified::named(subject, method)))
    }
}

impl Authenticator {
    /// Prepares the methods. An error quotes no secret.
    pub(crate) fn new(settings: &[Authentication]) -> Result<Self, String> {
        let (mut methods, mut challenges) = (Vec::new(), Vec::new());
        for method in settings {
            let (kind, challenge) = match &method.method {
                Method::Basic(users) => {
                    (Kind::Basic(Users::new(users)?), Some(basic::challenge(&users.realm)))
                }
                Method::ApiKey(keys) => (Kind::ApiKey(Keys::new(keys)?), Some(api_key::challenge(keys))),
                Method::ClientCertificate => (Kind::ClientCertificate, None),
                Method::Jwt(_) | Method::Oidc(_) => return Err("this method is not supported".into()),
            };
            let challenge = challenge.map(HeaderValue::try_from).transpose();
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
                forwards_credential: method.forwards_credential,
            });
        }
        Ok(Self { methods, challenges })
    }

    /// Checks the credential of the first method for which the request has one.
    pub(crate) fn attempt(
        &self,
        request: &RequestHeader,
        certificate: Option<&VerifiedCertificate>,
    ) -> Attempt {
        let decided = self.methods.iter().enumerate().find_map(|(index, method)| match &method.kind {
            Kind::Basic(users) => users.attempt(&request.headers, index),
            Kind::ApiKey(keys) => keys.attempt(&request.headers, index),
            Kind::ClientCertificate => {
                let principal = certificate?.principal();
                Some(Attempt::of(is_subject(principal).then(|| principal.into()), index))
            }
        });
        decided.unwrap_or(Attempt::Refused)
    }

    /// Adds the `WWW-Authenticate` headers of a 401 response.
    pub(crate) fn challenges(&self, headers: &mut HeaderMap) {
        for challenge in &self.challenges {
            headers.append(header::WWW_AUTHENTICATE, challenge.clone());
        }
    }

    /// Removes the credentials of all methods that do not forward them, whichever method has decided.
    pub(crate) fn remove_credentials(&self, request: &mut RequestHeader) {
        for method in self.methods.iter().filter(|method| !method.forwards_credential) {
            match &method.kind {
                Kind::Basic(_) => basic::SOURCE.remove(request),
                Kind::ApiKey(keys) => keys.sources.iter().for_each(|source| source.remove(request)),
                Kind::ClientCertificate => {}
            }
        }
    }

    /// Writes the subject and the claims into the headers that the method that has accepted them names.
    pub(crate) fn write_identity(&self, verified: &Verified, request: &mut RequestHeader) {
        let Some(method) = self.methods.get(verified.method) else { return };
        if let Some(name) = method.header.as_ref().filter(|_| !verified.subject.is_empty())
            && let Ok(value) = HeaderValue::from_str(&verified.subject)
        {
            set_header(request, name, value);
        }
        for (claim, name) in &method.claim_headers {
            if let Some(Ok(value)) =
                verified.claims().header_text(claim).as_deref().map(HeaderValue::from_str)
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
