//! Translates the conditions on requests in `exempt` and `authorization`.

use std::collections::BTreeSet;

use postern_api::types::{
    AuthenticationSettings, AuthorizationRuleSettings, AuthorizationSettings, ClaimSettings, HTTP_METHODS,
    PathCondition, PathConditionType, RequestMatch, ValueCondition, ValueConditionType,
};
use postern_config::{
    Authorization, AuthorizationRule, ClaimCondition, HeaderMatch, PathMatch, RouteMatch, ValueMatch,
};

use super::{Draft, each, headers};
use crate::inputs::Inputs;
use crate::refusal::one_of;

/// Returns the valid exemptions. One with a mistake is left out whole, because its other conditions alone would exempt more.
pub(super) fn exemptions(draft: &mut Draft<'_, '_>, wanted: &[RequestMatch]) -> Vec<RouteMatch> {
    let translate = |(index, wanted)| {
        draft.valid(request_match(draft.inputs, &format!("exempt[{index}]"), wanted, "exempt"))
    };
    wanted.iter().enumerate().filter_map(translate).collect()
}

/// Translates conditions on a request. `effect` is a verb for what happens to the requests that match.
pub(in crate::policy) fn request_match(
    inputs: &Inputs<'_>,
    field: &str,
    wanted: &RequestMatch,
    effect: &str,
) -> Result<RouteMatch, String> {
    let RequestMatch { path: wanted_path, method, headers, query_params } = wanted;
    // This is what remains of an entry with a misspelled field once the API server has pruned it.
    if wanted_path.is_none() && method.is_none() && headers.is_empty() && query_params.is_empty() {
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
        // An HTTPRoute ignores the later entry. Here that would exempt more than the policy says.
        if !seen.insert(name.clone()) {
            return Err(format!("`{field}.name` repeats `{name}`: remove one of the two"));
        }
        let value = match wanted.r#type {
            None | Some(ValueConditionType::Exact) => ValueMatch::Exact(wanted.value.clone()),
            Some(ValueConditionType::RegularExpression) => {
                ValueMatch::RegularExpression(regex(inputs, field, &wanted.value)?)
            }
        };
        Ok(HeaderMatch { name, value })
    })
}

fn path(inputs: &Inputs<'_>, field: &str, wanted: &PathCondition) -> Result<PathMatch, String> {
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

/// Translates the rules. `identity` is the `authentication` of the policy.
pub(super) fn authorization(
    draft: &mut Draft<'_, '_>,
    wanted: &AuthorizationSettings,
    identity: Option<&AuthenticationSettings>,
) -> Option<Authorization> {
    // The API server drops a misspelled field, which must not leave a policy that admits everyone.
    if wanted.allow.is_none() && wanted.deny.is_empty() {
        draft.refuse("`authorization` has no rule: add `allow` or `deny`, or remove it".into());
    }
    let is_empty =
        |it: &AuthorizationRuleSettings| it.claims.is_empty() && it.methods.is_empty() && it.paths.is_empty();
    if let Some(index) = wanted.allow.iter().flatten().position(is_empty) {
        draft.refuse(format!(
            "`authorization.allow[{index}]` has no condition: add `claims`, `methods` or `paths`"
        ));
    }
    let mut rules = |field, all: &[AuthorizationRuleSettings]| {
        let rules = each(field, all, |field, wanted| {
            Ok(AuthorizationRule {
                claims: each(&format!("{field}.claims"), &wanted.claims, |at, it| claim(at, it, identity))?,
                methods: each(&format!("{field}.methods"), &wanted.methods, |at, it| method(draft, at, it))?,
                paths: each(&format!("{field}.paths"), &wanted.paths, |at, it| path(draft.inputs, at, it))?,
            })
        });
        draft.valid(rules)
    };
    let allow = wanted.allow.as_deref().map(|all| rules("authorization.allow", all).unwrap_or_default());
    Some(Authorization { allow, deny: rules("authorization.deny", &wanted.deny)? })
}

fn claim(
    field: &str,
    ClaimSettings { name, any_of }: &ClaimSettings,
    identity: Option<&AuthenticationSettings>,
) -> Result<ClaimCondition, String> {
    let has_token =
        identity.is_some_and(|it| it.any_of.iter().any(|it| it.jwt.is_some() || it.oidc.is_some()));
    if identity.is_none() {
        Err(format!("`{field}` needs a verified identity: add `authentication` to this policy"))
    } else if name != "sub" && !has_token {
        Err(format!("`{field}.name` is `{name}`, which no method of `authentication` provides: use `sub`"))
    } else if any_of.is_empty() {
        Err(format!("`{field}.anyOf` is empty: add a value"))
    } else {
        Ok(ClaimCondition { name: name.clone(), any_of: any_of.clone() })
    }
}

/// Accepts extension methods such as those of WebDAV, with a warning: a misspelled method in `deny` denies nothing.
fn method(draft: &mut Draft<'_, '_>, field: &str, method: &str) -> Result<String, String> {
    if method.is_empty() || !method.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'-') {
        return Err(format!("`{field}` is `{method}`: use a method in upper case, such as GET or POST"));
    }
    if !HTTP_METHODS.contains(&method) {
        draft
            .warnings
            .push(format!("`{field}` is `{method}`, which is not a standard method: check its spelling"));
    }
    Ok(method.into())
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
