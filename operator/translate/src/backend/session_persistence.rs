//! Translates session persistence (GEP-1619).

use postern_api::durations;
use postern_api::types::{
    CookieConfig, CookieLifetimeType, HeaderConfig, SessionPersistence, SessionPersistenceType, UnknownFields,
};
use postern_config::{self as config, Digest, SessionToken};

use crate::filters::is_framing;
use crate::refusal::{Reason, Refusal};

/// Translates the session persistence of a rule or a policy. `owner` names it, and through that a cookie without a name.
pub(crate) fn translate(
    wanted: &SessionPersistence,
    owner: &str,
) -> Result<config::SessionPersistence, Refusal> {
    known("sessionPersistence", &wanted.unknown)?;
    let absolute_timeout = match &wanted.absolute_timeout {
        Some(text) => Some(durations::parse(text).filter(|timeout| !timeout.is_zero()).ok_or_else(|| {
            let hint = "use a duration such as 30m or 8h, or remove it";
            unsupported(format!("`sessionPersistence.absoluteTimeout` cannot be `{text}`: {hint}"))
        })?),
        None => None,
    };
    let token = match &wanted.kind {
        None | Some(SessionPersistenceType::Cookie) => {
            let token = cookie(&wanted.cookie.clone().unwrap_or_default(), owner)?;
            if matches!(token, SessionToken::Cookie { permanent: true, .. }) && absolute_timeout.is_none() {
                let message = "a permanent cookie needs `sessionPersistence.absoluteTimeout`: add it";
                return Err(unsupported(message.into()));
            }
            token
        }
        Some(SessionPersistenceType::Header) => header(wanted.header.as_ref())?,
        Some(SessionPersistenceType::Unknown(kind)) => {
            let message = format!("the type `{kind}` of `sessionPersistence` is not supported");
            return Err(unsupported(format!("{message}: use Cookie or Header")));
        }
    };
    Ok(config::SessionPersistence { token, absolute_timeout })
}

fn cookie(wanted: &CookieConfig, owner: &str) -> Result<SessionToken, Refusal> {
    known("sessionPersistence.cookie", &wanted.unknown)?;
    let name = match &wanted.name {
        // RFC 6265 section 4.1.1: "cookie-name = token", as the names of headers are.
        Some(name) if http::HeaderName::from_bytes(name.as_bytes()).is_err() => {
            let message = format!("`{name}` is not a valid cookie name: use letters, digits and `-`");
            return Err(unsupported(message));
        }
        Some(name) => name.clone(),
        None => format!("postern-{}", &String::from(Digest::of(owner.as_bytes()))[..8]),
    };
    let path = wanted.path.clone().unwrap_or_else(|| "/".into());
    // With anything else, browsers would read another path, or another attribute.
    if !path.starts_with('/') || path.bytes().any(|byte| !(b' '..=b'~').contains(&byte) || byte == b';') {
        let message =
            format!("`{path}` is not a valid cookie path: it must start with `/` and must not contain `;`");
        return Err(unsupported(message));
    }
    let permanent = match &wanted.lifetime_type {
        None | Some(CookieLifetimeType::Session) => false,
        Some(CookieLifetimeType::Permanent) => true,
        Some(CookieLifetimeType::Unknown(kind)) => {
            let message = format!("the lifetimeType `{kind}` of a cookie is not supported");
            return Err(unsupported(format!("{message}: use Session or Permanent")));
        }
    };
    Ok(SessionToken::Cookie { name, path, permanent })
}

fn header(wanted: Option<&HeaderConfig>) -> Result<SessionToken, Refusal> {
    let wanted = wanted.ok_or_else(|| {
        unsupported("`sessionPersistence` of type Header needs `header.name`: add it".into())
    })?;
    known("sessionPersistence.header", &wanted.unknown)?;
    let name = wanted.name.to_ascii_lowercase();
    let is_taken = is_framing(&name) || ["cookie", "set-cookie"].contains(&name.as_str());
    if is_taken || http::HeaderName::from_bytes(name.as_bytes()).is_err() {
        let message = format!(
            "the header `{}` cannot be used for session persistence: use a custom header such as x-session",
            wanted.name
        );
        return Err(unsupported(message));
    }
    Ok(SessionToken::Header { name })
}

fn known(place: &str, fields: &UnknownFields) -> Result<(), Refusal> {
    match fields.keys().next() {
        Some(field) => Err(unsupported(format!("the field `{field}` of `{place}` is not known: remove it"))),
        None => Ok(()),
    }
}

fn unsupported(message: String) -> Refusal {
    Reason::UnsupportedValue.because(message)
}
