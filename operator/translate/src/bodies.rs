//! Response bodies that users write in a policy or a filter, as text or as a key of a ConfigMap.

use std::sync::Arc;

use postern_api::types::{BodyVariant, ConfigMap, KeyReference};
use postern_config::{Body, ObjectKey};

use crate::inputs::Inputs;
use crate::inputs::last_good::MAX_BODY;
use crate::refusal::{Reason, Refusal, invalid, joined};

/// The most bodies that one response may have, each for another content type.
const MAX_VARIANTS: usize = 8;
/// The longest `contentType`, in bytes.
const MAX_CONTENT_TYPE: usize = 256;

/// The bodies of one response.
#[derive(Debug)]
pub(crate) struct Bodies {
    /// The bodies in the user's order. The reason is `Invalid` for a mistake in the object itself, and `ReferenceUnresolved` for a
    /// ConfigMap key that cannot be used and has no earlier content.
    pub(crate) bodies: Result<Vec<Body>, Refusal>,
    /// Why a body still has the earlier content of its ConfigMap key, which is now unusable. The reason is `ReferenceUnresolved`.
    pub(crate) stale: Option<Refusal>,
}

/// Translates the bodies of an object in `namespace`. `field` is the path of the list, for messages: `errorResponses[0].bodies`.
pub(crate) fn translate(
    inputs: &Inputs<'_>,
    namespace: &str,
    field: &str,
    variants: &[BodyVariant],
) -> Bodies {
    if variants.len() > MAX_VARIANTS {
        let message = format!("`{field}` has {} entries: use at most {MAX_VARIANTS}", variants.len());
        return Bodies { bodies: Err(Reason::Invalid.because(message)), stale: None };
    }
    let mut stale = Vec::new();
    let body = |(index, variant): (usize, &BodyVariant)| {
        let field = format!("{field}[{index}]");
        if !is_media_type(&variant.content_type) {
            return invalid(format!(
                "`{field}.contentType` is `{}`: use a media type such as `text/html; charset=utf-8`",
                variant.content_type
            ));
        }
        let text = match (&variant.text, &variant.config_map_ref) {
            (Some(text), None) if text.len() <= MAX_BODY => text.as_str().into(),
            (Some(_), None) => {
                return invalid(format!("`{field}.text` is longer than {} KiB: shorten it", MAX_BODY / 1024));
            }
            (None, Some(KeyReference { name, key })) => {
                let map = ObjectKey::new(namespace, name.as_str());
                let unresolved =
                    |why: &str| Reason::ReferenceUnresolved.because(format!("`{field}.configMapRef`: {why}"));
                match (of_config_map(inputs, &map, key), inputs.last_good(&map, key)) {
                    // All references to a ConfigMap key share one copy of its content.
                    (Ok(text), Some(same)) if text == &**same => Arc::clone(same),
                    (Ok(text), _) => text.into(),
                    (Err(why), Some(last)) => {
                        stale.push(unresolved(&format!("{why}. Its last content stays in use for now")));
                        Arc::clone(last)
                    }
                    (Err(why), None) => return Err(unresolved(&why)),
                }
            }
            _ => return invalid(format!("`{field}` needs exactly one of `text` and `configMapRef`")),
        };
        Ok(Body { content_type: variant.content_type.clone(), text })
    };
    let bodies = variants.iter().enumerate().map(body).collect();
    Bodies { bodies, stale: joined(&stale) }
}

/// Returns the present content of a ConfigMap key, or why it cannot be used.
fn of_config_map<'a>(inputs: &Inputs<'a>, name: &ObjectKey, key: &str) -> Result<&'a str, String> {
    let problem = match inputs.get::<ConfigMap>(name).map(|data| data.as_ref()?.get(key)) {
        Some(Some(text)) if text.len() <= MAX_BODY => return Ok(text),
        Some(Some(_)) => format!("holds more than {} KiB in `{key}`: shorten it", MAX_BODY / 1024),
        Some(None) => format!("has no key `{key}` in `data`: add it as UTF-8 text"),
        None => inputs.why_missing::<ConfigMap>(name, "does not exist: create it"),
    };
    Err(format!("ConfigMap `{name}` {problem}"))
}

/// Returns whether a text is `TYPE/SUBTYPE` without wildcards, with any parameters, and can be the value of a header.
fn is_media_type(text: &str) -> bool {
    let essence = text.split(';').next().unwrap_or_default().trim_end();
    text.len() <= MAX_CONTENT_TYPE
        && text.bytes().all(|byte| matches!(byte, b' '..=b'~'))
        && essence
            .split_once('/')
            .is_some_and(|(kind, subtype)| is_media_name(kind) && is_media_name(subtype))
}

/// Returns an entry of a list of media types in lower case. Fails with a message that names the fix.
pub(crate) fn media_range(field: &str, text: &str) -> Result<String, String> {
    let is_valid = match text.split_once('/') {
        Some(("*", "*")) => true,
        Some((kind, "*")) => is_media_name(kind),
        Some((kind, subtype)) => {
            is_media_name(kind) && is_media_name(subtype.strip_prefix("*+").unwrap_or(subtype))
        }
        None => false,
    };
    is_valid.then(|| text.to_ascii_lowercase()).ok_or_else(|| {
        format!(
            "`{field}` has `{text}`: use a media type without parameters, such as `application/json`, `text/*` or \
             `application/*+json`"
        )
    })
}

/// Returns whether a text is the name of a media type or subtype (RFC 6838 section 4.2).
fn is_media_name(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"!#$&-^_.+".contains(&byte))
}
