//! Translates the rules of `authorization`.

use postern_api::types::{
    AccessPolicySpec, AuthenticationSettings, AuthorizationRuleSettings, AuthorizationSettings,
    ClaimMatchType, ClaimSettings, HTTP_METHODS, HeaderSettings,
};
use postern_config::access::header_list::covers;
use postern_config::{Authorization, AuthorizationRule, ClaimComparison, ClaimCondition, HeaderCondition};

use super::{Draft, clients, each, headers, requests};
use crate::policy::variables;
use crate::risks::RiskKind;

/// Translates the `allow` and `deny` rules. `identity` is the `authentication` of the policy.
pub(super) fn translate(
    draft: &mut Draft<'_, '_>,
    wanted: &AuthorizationSettings,
    identity: Option<&AuthenticationSettings>,
) -> Option<Authorization> {
    // The API server drops a misspelled field, which must not leave a policy that admits everyone.
    if wanted.allow.is_none() && wanted.deny.is_empty() {
        draft.refuse("`authorization` has no rule: add `allow` or `deny`, or remove it".into());
    }
    if let Some(index) = wanted.allow.iter().flatten().position(is_empty) {
        draft.refuse(format!(
            "`authorization.allow[{index}]` has no condition: add `claims`, `methods`, `paths`, `headers` or `addresses`"
        ));
    }
    // If another policy authenticates, the claims are checked later, at the rules to which both policies apply.
    let has_only_name = identity.is_some_and(|methods| {
        methods.any_of.iter().all(|method| method.jwt.is_none() && method.oidc.is_none())
    });
    let mut rules = |field, all: &[AuthorizationRuleSettings]| {
        let rules = each(field, all, |field, wanted| rule(draft, field, wanted, has_only_name));
        draft.valid(rules)
    };
    let allow = wanted.allow.as_deref().map(|all| rules("authorization.allow", all).unwrap_or_default());
    Some(Authorization { allow, deny: rules("authorization.deny", &wanted.deny)? })
}

fn is_empty(rule: &AuthorizationRuleSettings) -> bool {
    let AuthorizationRuleSettings { claims, methods, paths, headers, addresses } = rule;
    claims.is_empty() && methods.is_empty() && paths.is_empty() && headers.is_empty() && addresses.is_empty()
}

fn rule(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &AuthorizationRuleSettings,
    has_only_name: bool,
) -> Result<AuthorizationRule, String> {
    let AuthorizationRuleSettings { claims, methods, paths, headers, addresses } = wanted;
    let list = |name: &str| format!("{field}.{name}");
    Ok(AuthorizationRule {
        claims: each(&list("claims"), claims, |field, wanted| claim(draft, field, wanted, has_only_name))?,
        methods: each(&list("methods"), methods, |field, name| method(draft, field, name))?,
        paths: each(&list("paths"), paths, |field, path| requests::path(draft.inputs, field, path))?,
        headers: each(&list("headers"), headers, |field, wanted| header(draft, field, wanted))?,
        addresses: each(&list("addresses"), addresses, |field, text| clients::network(field, text))?,
    })
}

fn claim(
    draft: &mut Draft<'_, '_>,
    field: &str,
    ClaimSettings { name, r#type, any_of }: &ClaimSettings,
    has_only_name: bool,
) -> Result<ClaimCondition, String> {
    let comparison = match r#type {
        None | Some(ClaimMatchType::Exact) => ClaimComparison::Exact,
        Some(ClaimMatchType::Prefix) => ClaimComparison::Prefix,
        Some(ClaimMatchType::Suffix) => ClaimComparison::Suffix,
    };
    if name != "sub" && has_only_name {
        return Err(format!(
            "`{field}.name` is `{name}`, which no method of `authentication` provides: use `sub`"
        ));
    }
    if any_of.is_empty() {
        return Err(format!("`{field}.anyOf` is empty: add a value"));
    }
    if comparison != ClaimComparison::Exact && any_of.iter().any(String::is_empty) {
        return Err(format!("`{field}.anyOf` has an empty value, which would match every claim: remove it"));
    }
    let is_domain = comparison == ClaimComparison::Suffix && name.ends_with("email");
    any_of.iter().try_for_each(|value| variables::check(draft.inputs, field, value))?;
    let lacks_separator =
        |value: &&String| is_domain && !value.starts_with(['.', '*']) && !value.contains('@');
    let mut values = any_of.clone();
    if let Some(value) =
        any_of.iter().find(lacks_separator).filter(|_| field.starts_with("authorization.allow"))
    {
        let fact = format!(
            "`{field}.anyOf` has `{value}`, which admits that domain and those below it, but not `other-{value}`"
        );
        draft.risk(RiskKind::EmailSuffix, field, fact, "begin the suffix with `@`");
        values.retain(|value| !lacks_separator(&value));
        values.extend(
            any_of
                .iter()
                .filter(lacks_separator)
                .flat_map(|domain| [format!("@{domain}"), format!(".{domain}")]),
        );
    }
    Ok(ClaimCondition { name: name.clone(), any_of: values, comparison })
}

fn header(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &HeaderSettings,
) -> Result<HeaderCondition, String> {
    let name = headers::name(&format!("{field}.name"), &wanted.name)?;
    if wanted.any_of.is_empty() {
        return Err(format!("`{field}.anyOf` is empty: add a value"));
    }
    if name.ends_with("-ip") || name.ends_with("forwarded-for") || name == "forwarded" {
        let fact = format!("`{field}.name` is `{name}`, which may be removed or forged");
        draft.risk(RiskKind::AddressHeader, field, fact, "use `addresses`");
    }
    let any_of = each(&format!("{field}.anyOf"), &wanted.any_of, |field, text| {
        requests::value(draft.inputs, field, wanted.r#type, text)
    })?;
    Ok(HeaderCondition { name, any_of })
}

/// Refuses a rule on a header that the policy writes. The client's value is removed, and the policy sets its own only later.
pub(super) fn check_headers(draft: &mut Draft<'_, '_>, spec: &AccessPolicySpec) {
    let mut names =
        spec.rules().flat_map(|rule| &rule.headers).map(|header| header.name.to_ascii_lowercase());
    if let Some(name) = names.find(|name| draft.written.iter().any(|written| covers(written, name))) {
        draft.refuse(format!(
            "the policy writes the header `{name}` only after `authorization` has read it: use a condition on `claims`"
        ));
    }
}

/// Checks an HTTP method. Accepts extension methods such as those of WebDAV, with a warning, since the name may be misspelled.
fn method(draft: &mut Draft<'_, '_>, field: &str, method: &str) -> Result<String, String> {
    if method.is_empty() || !method.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'-') {
        return Err(format!("`{field}` is `{method}`: use a method in upper case, such as GET or POST"));
    }
    if !HTTP_METHODS.contains(&method) {
        let fact = format!("`{field}` is `{method}`, which is not a standard method");
        draft.risk(RiskKind::UnknownMethod, field, fact, "check its spelling");
    }
    Ok(method.into())
}
