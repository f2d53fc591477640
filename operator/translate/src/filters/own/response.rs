//! Translates HTTPFilters of the types DirectResponse and ResponseRewrite.

use postern_api::types::{
    BodyRewriteSettings, DirectResponseSettings, ResponseRewriteSettings, TextReplacement,
};
use postern_config::{BodyRewrite, DirectResponse, HeaderValue, Replacement, ResponseRewrite};

use super::{entries, headers, invalid, text};
use crate::bodies;
use crate::inputs::Inputs;
use crate::refusal::Refusal;

/// The most texts that a ResponseRewrite may replace in a body. Each text needs a search of its own.
const MAX_BODY_TEXTS: usize = 32;
/// The longest text that is replaced in a body, in bytes, as in nginx. A streamed response buffers less than this.
const MAX_BODY_TEXT: usize = 255;

/// Translates a DirectResponse. Sets `stale` if a ConfigMap key is unusable and its earlier content is served.
pub(super) fn direct(
    inputs: &Inputs<'_>,
    namespace: &str,
    wanted: &DirectResponseSettings,
    stale: &mut Option<Refusal>,
) -> Result<DirectResponse, Refusal> {
    let (status_code, has_body) = (wanted.status_code.unwrap_or(200), !wanted.bodies.is_empty());
    if !(200..600).contains(&status_code) {
        return invalid(format!("`directResponse.statusCode` is {status_code}: use 200 to 599"));
    }
    if has_body && matches!(status_code, 204 | 205 | 304) {
        return invalid(format!(
            "a response with status {status_code} cannot have a body: remove `directResponse.bodies`"
        ));
    }
    let headers = entries("directResponse.headers", &wanted.headers, |field, header| {
        let name = headers::name(&format!("{field}.name"), &header.name)?;
        let value = text(&format!("{field}.value"), &header.value)?.trim_ascii();
        if has_body && name == "content-type" {
            return invalid(format!(
                "`{field}` sets Content-Type: remove it, and use `contentType` in `bodies`"
            ));
        }
        if http::HeaderValue::from_bytes(value.as_bytes()).is_err() {
            return invalid(format!("`{field}.value` has control characters: remove them"));
        }
        Ok(HeaderValue { name, value: value.into() })
    })?;
    let translated = bodies::translate(inputs, namespace, "directResponse.bodies", &wanted.bodies);
    *stale = translated.stale;
    Ok(DirectResponse { status_code, headers, bodies: translated.bodies? })
}

pub(super) fn rewrite(wanted: &ResponseRewriteSettings) -> Result<ResponseRewrite, Refusal> {
    let ResponseRewriteSettings { location, cookie_domain, cookie_path, body } = wanted;
    if location.is_empty() && cookie_domain.is_empty() && cookie_path.is_empty() && body.is_none() {
        return invalid(
            "`responseRewrite` has no entry: add one to `location`, `cookieDomain`, `cookiePath` or `body`",
        );
    }
    Ok(ResponseRewrite {
        location: entries("responseRewrite.location", location, |field, it| prefix(field, it, ""))?,
        cookie_domain: entries("responseRewrite.cookieDomain", cookie_domain, domain)?,
        cookie_path: entries("responseRewrite.cookiePath", cookie_path, |field, it| prefix(field, it, ";"))?,
        body: body.as_ref().map(body_rewrite).transpose()?.map(Box::new),
    })
}

fn body_rewrite(wanted: &BodyRewriteSettings) -> Result<BodyRewrite, Refusal> {
    let (field, count) = ("responseRewrite.body.replace", wanted.replace.len());
    if !(1..=MAX_BODY_TEXTS).contains(&count) {
        return invalid(format!("`{field}` has {count} entries: use 1 to {MAX_BODY_TEXTS}"));
    }
    let replace = entries(field, &wanted.replace, |field, entry| {
        if !(1..=MAX_BODY_TEXT).contains(&entry.from.len()) {
            return invalid(format!(
                "`{field}.from` has {} bytes: use 1 to {MAX_BODY_TEXT}",
                entry.from.len()
            ));
        }
        Ok(Replacement { from: entry.from.clone(), to: text(&format!("{field}.to"), &entry.to)?.into() })
    })?;
    let types = match &wanted.types {
        Some(types) => entries("responseRewrite.body.types", types, |field, name| {
            bodies::media_range(field, name).or_else(invalid)
        })?,
        None => vec!["text/html".into()],
    };
    Ok(BodyRewrite {
        replace,
        types,
        once: wanted.once == Some(true),
        keep_validators: wanted.keep_validators == Some(true),
    })
}

/// Translates the replacement of a prefix. `to` must not be empty, or the rest of a path could become a URL.
fn prefix(field: &str, wanted: &TextReplacement, forbidden: &str) -> Result<Replacement, Refusal> {
    Ok(Replacement {
        from: visible(&format!("{field}.from"), &wanted.from, forbidden)?,
        to: visible(&format!("{field}.to"), &wanted.to, forbidden)?,
    })
}

/// Translates the replacement of a domain. A leading dot has no meaning in cookies (RFC 6265 section 5.2.3).
fn domain(field: &str, wanted: &TextReplacement) -> Result<Replacement, Refusal> {
    let [from, to] = [&wanted.from, &wanted.to].map(|domain| domain.strip_prefix('.').unwrap_or(domain));
    Ok(Replacement {
        from: visible(&format!("{field}.from"), from, ";")?,
        to: if to.is_empty() { String::new() } else { visible(&format!("{field}.to"), to, ";")? },
    })
}

/// Returns a text that is not empty, and has only visible ASCII characters that are not `forbidden`.
fn visible(field: &str, value: &str, forbidden: &str) -> Result<String, Refusal> {
    if text(field, value)?.is_empty() {
        return invalid(format!("`{field}` is empty: give it a value"));
    }
    match value.chars().find(|it| !it.is_ascii_graphic() || forbidden.contains(*it)) {
        Some(character) => invalid(format!("`{field}` contains {character:?}: remove or encode it")),
        None => Ok(value.into()),
    }
}
