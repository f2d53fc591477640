//! Translates the conditions on requests that exemptions, rules and rate limits share.

use std::collections::BTreeSet;

use postern_api::types::{
    ExemptionSettings, HTTP_METHODS, PathCondition, PathConditionType, RequestMatch, ValueCondition,
    ValueConditionType,
};
use postern_config::{Exemption, HeaderMatch, Hostname, PathMatch, RouteMatch, ValueMatch};

use super::{Draft, each, headers};
use crate::inputs::Inputs;
use crate::policy::variables;
use crate::refusal::one_of;

/// Returns the valid exemptions. An invalid one is dropped entirely, because its other conditions alone would exempt more.
pub(super) fn exemptions(draft: &mut Draft<'_, '_>, wanted: &[ExemptionSettings]) -> Vec<Exemption> {
    let translate =
        |(index, wanted)| draft.valid(exemption(draft.inputs, &format!("exempt[{index}]"), wanted));
    wanted.iter().enumerate().filter_map(translate).collect()
}

fn exemption(inputs: &Inputs<'_>, field: &str, wanted: &ExemptionSettings) -> Result<Exemption, String> {
    let ExemptionSettings { hostnames, path, method, headers, query_params } = wanted.clone();
    let request = RequestMatch { path, method, headers, query_params };
    let hostnames = each(&format!("{field}.hostnames"), &hostnames, |field, name| {
        name.parse::<Hostname>().map_err(|error| format!("in `{field}`, {error}"))
    })?;
    if !hostnames.is_empty() && !has_condition(&request) {
        return Ok(Exemption { hostnames, request: RouteMatch::default() });
    }
    Ok(Exemption { hostnames, request: request_match(inputs, field, &request, "exempt")? })
}

fn has_condition(RequestMatch { path, method, headers, query_params }: &RequestMatch) -> bool {
    path.is_some() || method.is_some() || !headers.is_empty() || !query_params.is_empty()
}

/// Translates conditions on a request. `effect` is a verb for what happens to the requests that match.
pub(in crate::policy) fn request_match(
    inputs: &Inputs<'_>,
    field: &str,
    wanted: &RequestMatch,
    effect: &str,
) -> Result<RouteMatch, String> {
    let RequestMatch { path: wanted_path, method, headers, query_params } = wanted;
    // An entry without conditions is what remains once the API server has pruned a misspelled field.
    if !has_condition(wanted) {
        return Err(format!(
            "`{field}` has no condition, so it would {effect} all requests: add one, such as `path`"
        ));
    }
    if let Some(method) = method.as_deref().filter(|method| !HTTP_METHODS.contains(method)) {
        return Err(format!("`{field}.method` is `{method}`: use {}", one_of(HTTP_METHODS)));
    }
    let path = wanted_path.as_ref().map(|it| path(inputs, &format!("{field}.path"), it)).transpose()?;
    Ok(RouteMatch {
        path: path.unwrap_or_default(),
        method: method.clone(),
        headers: values(inputs, &format!("{field}.headers"), headers, headers::name)?,
        query: values(inputs, &format!("{field}.queryParams"), query_params, |_, name| Ok(name.into()))?,
    })
}

fn values(
    inputs: &Inputs<'_>,
    field: &str,
    wanted: &[ValueCondition],
    name: fn(&str, &str) -> Result<String, String>,
) -> Result<Vec<HeaderMatch>, String> {
    let mut seen = BTreeSet::new();
    each(field, wanted, |field, wanted| {
        let name = name(&format!("{field}.name"), &wanted.name)?;
        // An HTTPRoute ignores a second condition on the same header. A policy must not, because it would then match more
        // requests than it says, and an exemption would admit them.
        if !seen.insert(name.clone()) {
            return Err(format!("`{field}.name` repeats `{name}`: remove one of the two"));
        }
        Ok(HeaderMatch { name, value: value(inputs, field, wanted.r#type, &wanted.value)? })
    })
}

/// Translates a condition on the value of a header or a query parameter.
pub(super) fn value(
    inputs: &Inputs<'_>,
    field: &str,
    kind: Option<ValueConditionType>,
    text: &str,
) -> Result<ValueMatch, String> {
    match kind {
        None | Some(ValueConditionType::Exact) => {
            variables::check(inputs, field, text).map(|()| ValueMatch::Exact(text.into()))
        }
        Some(ValueConditionType::RegularExpression) => {
            regex(inputs, field, text).map(ValueMatch::RegularExpression)
        }
    }
}

/// Translates a condition on the path.
pub(super) fn path(inputs: &Inputs<'_>, field: &str, wanted: &PathCondition) -> Result<PathMatch, String> {
    let value = wanted.value.as_str();
    let literal = || match path_mistake(value) {
        Some(fix) => Err(format!("`{field}.value` is `{value}`: {fix}")),
        None => Ok(value.to_owned()),
    };
    match wanted.r#type {
        None | Some(PathConditionType::PathPrefix) => literal().map(PathMatch::PathPrefix),
        Some(PathConditionType::Exact) => literal().map(PathMatch::Exact),
        Some(PathConditionType::RegularExpression) => {
            regex(inputs, field, value).map(PathMatch::RegularExpression)
        }
    }
}

/// Returns the fix for a path that the CRD of HTTPRoute refuses, or that has an encoded dot segment.
pub(super) fn path_mistake(path: &str) -> Option<&'static str> {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"-/._~!$&'()*+,;=:@%".contains(&byte);
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let plain = path.to_ascii_lowercase().replace("%2e", ".");
    if !path.starts_with('/') {
        Some("use a path that begins with `/`")
    } else if !path.bytes().all(is_legal) || !path.split('%').skip(1).all(is_escape) {
        Some("use a path without a query, and percent-encode special characters")
    } else if plain.contains("//")
        || plain.contains("%2f")
        || plain.split('/').any(|it| it == "." || it == "..")
    {
        Some("use a path without `//`, `%2F` and the segments `.` and `..`")
    } else {
        None
    }
}

fn regex(inputs: &Inputs<'_>, field: &str, pattern: &str) -> Result<String, String> {
    let refuse = |why| format!("the regular expression `{pattern}` in `{field}` cannot be used: {why}");
    inputs.check_regex(pattern).map(|()| pattern.into()).map_err(refuse)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn literal_paths_are_those_of_routes() {
        for path in ["/", "/a/", "/a.b/..c", "/%C3%A4", "/.well-known/a;b=c"] {
            assert_eq!(path_mistake(path), None, "{path}");
        }
        for path in "a /a?b /a#b /\u{e4} /a% /a%4 /a%zz /a//b /a%2Fb /a/. /a/../b /a/%2E%2e /a\\b".split(' ')
        {
            assert!(path_mistake(path).is_some(), "{path}");
        }
    }
}
