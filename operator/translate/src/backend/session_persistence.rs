//! Translates session persistence (GEP-1619).

use postern_api::durations;
use postern_api::types::{
    CookieConfig, CookieLifetimeType, HeaderConfig, SessionPersistence, SessionPersistenceType,
};
use postern_config::{self as config, Digest, SessionToken};

use crate::filters::is_framing;
use crate::refusal::{Refusal, known, unsupported};

/// Translates the session persistence of a rule or a policy. The default cookie name is derived from `owner`, which names either.
pub(crate) fn translate(
    wanted: &SessionPersistence,
    owner: &str,
) -> Result<config::SessionPersistence, Refusal> {
    known("`sessionPersistence`", &wanted.unknown)?;
    let timeout = |text| match durations::parse(text).filter(|timeout| !timeout.is_zero()) {
        Some(timeout) => Ok(timeout),
        None => unsupported(format!(
            "`sessionPersistence.absoluteTimeout` cannot be `{text}`: use a duration such as 30m or 8h, or remove it"
        )),
    };
    let absolute_timeout = wanted.absolute_timeout.as_deref().map(timeout).transpose()?;
    let token = match &wanted.kind {
        None | Some(SessionPersistenceType::Cookie) => {
            let token = cookie(&wanted.cookie.clone().unwrap_or_default(), owner)?;
            if matches!(token, SessionToken::Cookie { permanent: true, .. }) && absolute_timeout.is_none() {
                return unsupported("a permanent cookie needs `sessionPersistence.absoluteTimeout`: add it");
            }
            token
        }
        Some(SessionPersistenceType::Header) => header(wanted.header.as_ref())?,
        Some(SessionPersistenceType::Unknown(kind)) => {
            let message = format!("the type `{kind}` of `sessionPersistence` is not supported");
            return unsupported(format!("{message}: use Cookie or Header"));
        }
    };
    Ok(config::SessionPersistence { token, absolute_timeout })
}

fn cookie(wanted: &CookieConfig, owner: &str) -> Result<SessionToken, Refusal> {
    known("`sessionPersistence.cookie`", &wanted.unknown)?;
    let name = match &wanted.name {
        // RFC 6265 section 4.1.1: "cookie-name = token", as the names of headers are.
        Some(name) if http::HeaderName::from_bytes(name.as_bytes()).is_err() => {
            return unsupported(format!("`{name}` is not a valid cookie name: use letters, digits and `-`"));
        }
        Some(name) => name.clone(),
        None => format!("postern-{}", &String::from(Digest::of(owner.as_bytes()))[..8]),
    };
    let path = wanted.path.clone().unwrap_or_else(|| "/".into());
    // With `;` or unprintable characters, browsers would read a different path, or another cookie attribute.
    if !path.starts_with('/') || path.bytes().any(|byte| !(b' '..=b'~').contains(&byte) || byte == b';') {
        return unsupported(format!(
            "`{path}` is not a valid cookie path: it must start with `/` and must not contain `;`"
        ));
    }
    let permanent = match &wanted.lifetime_type {
        None | Some(CookieLifetimeType::Session) => false,
        Some(CookieLifetimeType::Permanent) => true,
        Some(CookieLifetimeType::Unknown(kind)) => {
            let message = format!("the lifetimeType `{kind}` of a cookie is not supported");
            return unsupported(format!("{message}: use Session or Permanent"));
        }
    };
    Ok(SessionToken::Cookie { name, path, permanent })
}

fn header(wanted: Option<&HeaderConfig>) -> Result<SessionToken, Refusal> {
    let Some(wanted) = wanted else {
        return unsupported("`sessionPersistence` of type Header needs `header.name`: add it");
    };
    known("`sessionPersistence.header`", &wanted.unknown)?;
    let name = wanted.name.to_ascii_lowercase();
    let is_taken = is_framing(&name) || ["cookie", "set-cookie"].contains(&name.as_str());
    if is_taken || http::HeaderName::from_bytes(name.as_bytes()).is_err() {
        return unsupported(format!(
            "the header `{}` cannot be used for session persistence: use a custom header such as x-session",
            wanted.name
        ));
    }
    Ok(SessionToken::Header { name })
}
