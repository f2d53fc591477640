//! Finds assumed credentials that no request can have together: a Claims filter refuses whatever it finds and cannot verify.

use postern_config::{CredentialSource, Jwt, Method};

use super::question::Unaccepted;

/// The credentials that have been assumed so far.
#[derive(Default)]
pub(super) struct Conflicts {
    /// The tokens of the Claims filters that the request has passed.
    filters: Vec<Jwt>,
    /// The methods of the enforced policies that have accepted it.
    pub(super) accepted: Vec<Method>,
}

impl Conflicts {
    /// Fails if an earlier filter would have refused the credential for a method.
    pub(super) fn check(&self, method: &Method) -> Result<(), Unaccepted> {
        let refusing = self.filters.iter().find(|filter| refuses(filter, method));
        refusing.map_or(Ok(()), |filter| Err(Unaccepted::Conflict(filter.provider.issuer.clone())))
    }

    /// Records the method of a filter. Returns whether the request can have its token besides the earlier credentials.
    pub(super) fn add_filter(&mut self, method: &Method) -> bool {
        let Method::Jwt(filter) = method else { return true };
        let fits =
            self.check(method).is_ok() && !self.accepted.iter().any(|earlier| refuses(filter, earlier));
        self.filters.push(Jwt::clone(filter));
        fits
    }
}

/// Returns whether a filter finds the credential for a method wherever it is sent, and cannot verify it.
fn refuses(filter: &Jwt, method: &Method) -> bool {
    let places = match method {
        Method::ApiKey(keys) => &keys.from,
        Method::Jwt(jwt) if jwt.provider.issuer != filter.provider.issuer => &jwt.from,
        _ => return false,
    };
    places.iter().all(|place| filter.from.iter().any(|read| includes(read, place)))
}

fn includes(read: &CredentialSource, place: &CredentialSource) -> bool {
    match (read, place) {
        (
            CredentialSource::Header { name, prefix },
            CredentialSource::Header { name: other, prefix: longer },
        ) => {
            name == other
                && longer.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
        }
        _ => read == place,
    }
}
