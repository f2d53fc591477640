//! Translates SetHeaders and the computed headers of TrafficPolicies, and checks the names of the headers that they set.

use std::collections::BTreeSet;

use postern_api::types::{ComputedHeaderSettings, HeaderCondition, SetHeadersSettings, StatusCodes};
use postern_config::access::header_list::Patterns;
use postern_config::access::spelling;
use postern_config::routing::check_regex;
use postern_config::{
    AttributeCondition, ComputedHeader, HttpAuthService, RequestAttribute, SetHeaders, StatusRange, Template,
};

use super::{entries, invalid, text};
use crate::refusal::Refusal;

/// The longest template of a header's value, in bytes. A Content-Security-Policy can be longer than other texts.
const MAX_VALUE: usize = 16 << 10;

/// The path of the only list of headers in which an entry can replace `Host`.
const REQUEST: &str = "setHeaders.request";

pub(super) fn translate(wanted: &SetHeadersSettings) -> Result<SetHeaders, Refusal> {
    if wanted.request.is_empty() && wanted.response.is_empty() {
        return invalid("`setHeaders` has no header: add one to `request` or `response`");
    }
    if let Some(index) = wanted.request.iter().position(|it| !it.statuses.is_empty()) {
        return invalid(format!("`setHeaders.request[{index}].statuses` is only for responses: remove it"));
    }
    Ok(SetHeaders {
        request: computed_headers(REQUEST, &wanted.request)?,
        response: computed_headers("setHeaders.response", &wanted.response)?,
    })
}

/// Translates the list of computed headers at `field`. Entries apply in order, so a name may be repeated, except to copy two
/// request attributes into one header.
pub(crate) fn computed_headers(
    field: &str,
    wanted: &[ComputedHeaderSettings],
) -> Result<Vec<ComputedHeader>, Refusal> {
    let mut copied = BTreeSet::new();
    entries(field, wanted, |field, wanted| {
        let header = computed_header(field, wanted)?;
        let ComputedHeader { name, from, append, statuses, when, .. } = &header;
        if from.is_some() && !append && statuses.is_empty() && when.is_none() && !copied.insert(name.clone())
        {
            return invalid(format!("`{field}.name` repeats the header `{name}`: remove one of the two"));
        }
        Ok(header)
    })
}

fn computed_header(field: &str, wanted: &ComputedHeaderSettings) -> Result<ComputedHeader, Refusal> {
    let is_host =
        field.starts_with(REQUEST) && wanted.name.eq_ignore_ascii_case("host") && wanted.append != Some(true);
    let name = if is_host { "host".into() } else { name(&format!("{field}.name"), &wanted.name)? };
    let (from, value) = match (&wanted.from, &wanted.value) {
        (Some(from), None) => (Some(attribute(&format!("{field}.from"), from)?), None),
        (None, Some(value)) => (None, Some(template(&format!("{field}.value"), value)?)),
        _ => return invalid(format!("`{field}` needs exactly one of `from` and `value`")),
    };
    Ok(ComputedHeader {
        name,
        from,
        value,
        append: wanted.append.unwrap_or(false),
        statuses: entries(&format!("{field}.statuses"), &wanted.statuses, status_range)?,
        when: wanted.when.as_ref().map(|it| condition(&format!("{field}.when"), it)).transpose()?,
    })
}

fn attribute(field: &str, wanted: &str) -> Result<RequestAttribute, Refusal> {
    text(field, wanted)?.parse::<RequestAttribute>().or_else(|error| invalid(format!("`{field}`: {error}")))
}

fn template(field: &str, wanted: &str) -> Result<Template, Refusal> {
    if wanted.len() > MAX_VALUE {
        return invalid(format!("`{field}` is longer than {MAX_VALUE} bytes: shorten it"));
    }
    wanted.parse::<Template>().or_else(|problem| invalid(format!("`{field}` cannot be used: {problem}")))
}

fn status_range(field: &str, wanted: &StatusCodes) -> Result<StatusRange, Refusal> {
    match wanted.range() {
        Some(range) => Ok(range),
        None => invalid(format!(
            "`{field}` is invalid: use a status code such as 404, or a range such as 200-299"
        )),
    }
}

fn condition(field: &str, wanted: &HeaderCondition) -> Result<AttributeCondition, Refusal> {
    let attribute = attribute(&format!("{field}.attribute"), &wanted.attribute)?;
    Ok(AttributeCondition { attribute, pattern: pattern(&format!("{field}.pattern"), &wanted.pattern)? })
}

/// Returns a regular expression for a request attribute, if data planes can compile it.
pub(crate) fn pattern(field: &str, wanted: &str) -> Result<String, Refusal> {
    match check_regex(text(field, wanted)?) {
        Ok(()) => Ok(wanted.into()),
        Err(problem) => invalid(format!("`{field}` cannot be used: {problem}")),
    }
}

/// Returns the name of a header in lower case, if a filter or a policy may set it.
pub(crate) fn name(field: &str, name: &str) -> Result<String, Refusal> {
    let Ok(parsed) = http::HeaderName::try_from(text(field, name)?) else {
        return invalid(format!(
            "`{field}` is `{name}`, which is not a header name: use letters, digits and `-`"
        ));
    };
    Patterns::Refused.check(name).or_else(|error| invalid(format!("in `{field}`, {error}")))?;
    // Backends read `content_length` as `content-length`, so data planes replace all spellings of a name.
    let folded = spelling::folded(parsed.as_str());
    // Headers that frame a message or are for one hop cannot be set. The list of such headers also has `authority`, but data
    // planes treat that one as an ordinary header.
    if HttpAuthService::CONTROL_HEADERS.contains(&folded.as_str()) && folded != "authority" {
        let fix = if folded == "host" { "use a URLRewrite filter" } else { "use another header" };
        return invalid(format!("`{field}` is `{name}`, which cannot be set here: {fix}"));
    }
    Ok(parsed.as_str().into())
}
