//! Checks the names of the headers that an AccessPolicy reads and writes.

use postern_config::access::header_list::{self, Patterns, X_FORWARDED};
use postern_config::access::spelling::folded;
use postern_config::{Authentication, CredentialSource, HttpAuthService, Method};

use super::Draft;

/// The headers that data planes write or base decisions on, besides [`X_FORWARDED`]. Written headers are removed from the
/// client's request before any check, so a route's policy that wrote `Origin` would defeat the CSRF check of its Gateway.
const RESERVED: [&str; 5] = ["forwarded", "origin", "sec-fetch-site", "via", "x-forwarded-client-cert"];

const FOR_CREDENTIALS: [&str; 2] = ["authorization", "cookie"];

fn reserved() -> impl Iterator<Item = &'static str> {
    RESERVED.into_iter().chain(X_FORWARDED)
}

/// Returns the name of one header in lower case.
pub(super) fn name(field: &str, name: &str) -> Result<String, String> {
    Patterns::Refused.check(name).map_err(|error| format!("in `{field}`, {error}"))?;
    token(field, name)
}

/// Returns a text in lower case, if it has only the characters of a header's name.
pub(super) fn token(field: &str, name: &str) -> Result<String, String> {
    let refuse = |_| format!("`{field}` is `{name}`, which is not a valid name: use letters, digits and `-`");
    http::HeaderName::try_from(name).map(|name| name.as_str().into()).map_err(refuse)
}

/// Returns the name of a header in lower case, if a policy may remove that header from requests.
pub(super) fn removable(field: &str, wanted: &str) -> Result<String, String> {
    let name = name(field, wanted)?;
    let spelling = folded(&name);
    if HttpAuthService::is_control_header(&name) || reserved().any(|it| it == spelling.as_str()) {
        return Err(format!(
            "`{field}` is `{wanted}`, which an AccessPolicy cannot use: choose another header"
        ));
    }
    Ok(name)
}

/// Returns a header name or prefix in lower case, if an authorization service may replace all headers that it stands for.
pub(super) fn replaceable(field: &str, wanted: &str) -> Result<String, String> {
    Patterns::Prefixes.check(wanted).map_err(|error| format!("in `{field}`, {error}"))?;
    if header_list::prefix(wanted).is_none() {
        return removable(field, wanted);
    }
    let entry = token(field, wanted)?;
    let mut spared = FOR_CREDENTIALS.into_iter().chain(reserved()).chain(HttpAuthService::CONTROL_HEADERS);
    match spared.find(|name| header_list::covers(&entry, name)) {
        Some(name) => Err(format!(
            "`{field}` is `{wanted}`, which includes `{name}`: use a longer prefix, or full names"
        )),
        None => Ok(entry),
    }
}

/// Returns whether a name in lower case is one of the standard headers for credentials.
pub(super) fn is_for_credentials(name: &str) -> bool {
    FOR_CREDENTIALS.contains(&name)
}

/// Refuses a policy that writes a header from which it reads credentials. The header would be removed before it is read.
pub(super) fn check_credentials(draft: &mut Draft<'_, '_>, methods: &[Authentication]) {
    for method in methods {
        let (from, credentials) = match &method.method {
            Method::ApiKey(keys) => (&keys.from, "API keys"),
            Method::Jwt(jwt) => (&jwt.from, "tokens"),
            Method::Basic(_)
            | Method::ClientCertificate
            | Method::ClientCertificateOf(_)
            | Method::Oidc(_) => continue,
        };
        if let Some(name) = written_source(draft, from) {
            draft.refuse(format!(
                "the policy writes the header `{name}`, from which it also reads {credentials}: use two different headers"
            ));
        }
    }
}

/// Returns a header that carries credentials, and that the policy also sets.
pub(super) fn written_source<'s>(draft: &Draft<'_, '_>, from: &'s [CredentialSource]) -> Option<&'s String> {
    from.iter().find_map(|source| match source {
        CredentialSource::Header { name, .. } => {
            draft.written.iter().any(|written| header_list::covers(written, name)).then_some(name)
        }
        CredentialSource::Cookie(_) => None,
    })
}
