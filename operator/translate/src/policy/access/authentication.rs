//! Translates the `authentication` of an AccessPolicy.

use std::collections::BTreeSet;

use postern_api::types::{
    ApiKeySettings, AuthenticationMethod, AuthenticationSettings, BasicSettings, ClaimHeaderSettings,
    ClientCertificateSettings, CredentialLocation,
};
use postern_config::access::spelling::folded;
use postern_config::routing::check_regex;
use postern_config::{
    ApiKeys, Authentication, BasicUsers, CertificateRules, ClaimHeader, CredentialSource, Method, ObjectKey,
    Secret,
};

use super::{Draft, each, headers, jwt, oidc, secrets};
use crate::tls::authorities;

/// Returns the authentication methods. An invalid method is left out, and its error is recorded in `draft`.
pub(super) fn translate(draft: &mut Draft<'_, '_>, wanted: &AuthenticationSettings) -> Vec<Authentication> {
    if wanted.any_of.is_empty() {
        draft.refuse("`authentication.anyOf` is empty: add a method, or remove `authentication`".into());
    }
    if wanted.any_of.iter().filter(|it| it.basic.is_some()).count() > 1 {
        let message =
            "only the first `basic` in `authentication.anyOf` is used: put all users into one htpasswd file";
        draft.warnings.push(message.into());
    }
    if let Some((index, _)) = wanted.any_of.iter().enumerate().filter(|(_, it)| it.oidc.is_some()).nth(1) {
        draft.refuse(format!(
            "`authentication.anyOf[{index}].oidc` is a second login, but a browser can be sent to only one provider: remove it"
        ));
    }
    let mut issuers = BTreeSet::new();
    for (index, method) in wanted.any_of.iter().enumerate() {
        if let Some(jwt) = method.jwt.as_ref().filter(|it| !issuers.insert(&it.issuer)) {
            draft.warnings.push(format!(
                "`authentication.anyOf[{index}].jwt` repeats the issuer `{}`, and the first method that finds a token of it \
                 decides: merge their `audiences`",
                jwt.issuer
            ));
        }
    }
    let translate = |(index, wanted)| method(draft, &format!("authentication.anyOf[{index}]"), wanted);
    wanted.any_of.iter().enumerate().filter_map(translate).collect()
}

fn method(draft: &mut Draft<'_, '_>, field: &str, wanted: &AuthenticationMethod) -> Option<Authentication> {
    let AuthenticationMethod { basic, api_key, client_certificate, jwt, oidc } = wanted;
    // The headers that carry the user's identity are recorded before the method is checked. Even if it is invalid, they are then
    // removed from the requests that are exempt from authentication.
    let [user, client, principal] = [
        ("basic", basic.as_ref().and_then(|it| it.header.as_deref())),
        ("apiKey", api_key.as_ref().and_then(|it| it.header.as_deref())),
        ("clientCertificate", client_certificate.as_ref().and_then(|it| it.header.as_deref())),
    ]
    .map(|(kind, name)| draft.valid(identity_header(&format!("{field}.{kind}.header"), name?)));
    draft.written.extend([&user, &client, &principal].into_iter().flatten().cloned());
    let [of_token, of_login] = [
        ("jwt", jwt.as_ref().map(|it| &it.claims_to_headers)),
        ("oidc", oidc.as_ref().map(|it| &it.claims_to_headers)),
    ]
    .map(|(kind, all)| {
        all.map_or_else(Vec::new, |all| claim_headers(draft, &format!("{field}.{kind}"), all))
    });
    let (method, header, claim_headers, forwards) = match (basic, api_key, client_certificate, jwt, oidc) {
        (Some(it), None, None, None, None) => {
            (users(draft, &format!("{field}.basic"), it)?, user, Vec::new(), it.forward_credential)
        }
        (None, Some(it), None, None, None) => {
            (keys(draft, &format!("{field}.apiKey"), it)?, client, Vec::new(), it.forward_credential)
        }
        (None, None, Some(it), None, None) => {
            let method = it.secret_ref.as_ref().map_or(Method::ClientCertificate, |secret| {
                let namespace = secret.namespace.as_deref().unwrap_or(draft.namespace);
                Method::ClientCertificateOf(authorities::key_of_secret(&ObjectKey::new(
                    namespace,
                    &*secret.name,
                )))
            });
            (method, principal, Vec::new(), None)
        }
        (None, None, None, Some(it), None) => {
            let tokens = jwt::translate(draft, &format!("{field}.jwt"), it)?;
            (Method::Jwt(tokens.into()), None, of_token, it.forward_credential)
        }
        (None, None, None, None, Some(it)) => {
            (Method::Oidc(oidc::translate(draft, &format!("{field}.oidc"), it)?.into()), None, of_login, None)
        }
        _ => {
            draft.refuse(format!(
                "`{field}` needs exactly one of `basic`, `apiKey`, `clientCertificate`, `jwt` and `oidc`"
            ));
            return None;
        }
    };
    let certificate = client_certificate.as_ref().and_then(|wanted| certificate_rules(draft, field, wanted));
    Some(Authentication {
        method,
        header,
        claim_headers,
        forwards_credential: forwards == Some(true),
        certificate,
    })
}

/// Returns the additional settings of a `clientCertificate` method, if it has any.
fn certificate_rules(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &ClientCertificateSettings,
) -> Option<CertificateRules> {
    let ClientCertificateSettings { subject_pattern, refusal_status, refusal_redirect, .. } = wanted.clone();
    if let Some(Err(problem)) = subject_pattern.as_deref().map(check_regex) {
        draft.refuse(format!("`{field}.clientCertificate.subjectPattern` cannot be used: {problem}"));
    }
    if refusal_status.is_some_and(|status| !(400..500).contains(&status)) {
        draft.refuse(format!("`{field}.clientCertificate.refusalStatus` is invalid: use 400 to 499"));
    }
    let is_url = |url: &str| {
        url.parse::<http::Uri>().is_ok_and(|url| matches!(url.scheme_str(), Some("http" | "https")))
    };
    if !refusal_redirect.as_deref().is_none_or(is_url) {
        draft.refuse(format!(
            "`{field}.clientCertificate.refusalRedirect` is invalid: use an `http://` or `https://` URL"
        ));
    }
    Some(CertificateRules { subject_pattern, refusal_status, refusal_redirect })
        .filter(|rules| *rules != CertificateRules::default())
}

/// Returns the valid entries of `claimsToHeaders` of the method in `field`, and records their headers as set by the policy.
pub(super) fn claim_headers(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: &[ClaimHeaderSettings],
) -> Vec<ClaimHeader> {
    let mut seen = BTreeSet::new();
    let translate = |(index, ClaimHeaderSettings { claim, header }): (usize, &ClaimHeaderSettings)| {
        let field = format!("{field}.claimsToHeaders[{index}].header");
        let name = draft.valid(identity_header(&field, header))?;
        if !seen.insert(folded(&name)) {
            draft.refuse(format!("`{field}` repeats `{header}`: give each claim its own header"));
        }
        draft.written.insert(name.clone());
        Some(ClaimHeader { claim: claim.clone(), header: name })
    };
    wanted.iter().enumerate().filter_map(translate).collect()
}

fn identity_header(field: &str, wanted: &str) -> Result<String, String> {
    let name = headers::removable(field, wanted)?;
    if headers::is_for_credentials(&name) {
        return Err(format!("`{field}` is `{wanted}`, which carries credentials: choose another header"));
    }
    Ok(name)
}

fn users(draft: &mut Draft<'_, '_>, field: &str, wanted: &BasicSettings) -> Option<Method> {
    let realm = wanted.realm.as_deref().unwrap_or("Restricted");
    if realm.is_empty() || !is_printable(realm) || realm.contains(['"', '\\']) {
        draft.refuse(format!(
            "`{field}.realm` is `{realm}`: use printable ASCII characters other than `\"` and `\\`"
        ));
    }
    let users = secrets::users(draft, &format!("{field}.secretRef"), &wanted.secret_ref)?;
    Some(Method::Basic(BasicUsers { realm: realm.into(), users: Secret::new(users) }))
}

fn keys(draft: &mut Draft<'_, '_>, field: &str, wanted: &ApiKeySettings) -> Option<Method> {
    if wanted.secret_refs.is_empty() {
        draft.refuse(format!("`{field}.secretRefs` is empty: add a Secret"));
    }
    let names = secrets::keys(draft, &format!("{field}.secretRefs"), &wanted.secret_refs);
    let mut from = draft.valid(each(&format!("{field}.from"), &wanted.from, source))?;
    if from.is_empty() {
        from.push(CredentialSource::Header { name: "x-api-key".into(), prefix: String::new() });
    }
    Some(Method::ApiKey(ApiKeys { from, names: Secret::new(names) }))
}

/// Translates the header or cookie in which requests carry a credential.
pub(super) fn source(field: &str, wanted: &CredentialLocation) -> Result<CredentialSource, String> {
    match (&wanted.header, &wanted.prefix, &wanted.cookie) {
        (Some(name), prefix, None) => {
            let name = headers::removable(&format!("{field}.header"), name)?;
            let prefix = prefix.clone().unwrap_or_default();
            if name == "cookie" {
                return Err(format!("`{field}.header` is `Cookie`: name the cookie in `cookie` instead"));
            }
            if !is_printable(&prefix) || prefix.starts_with(' ') {
                return Err(format!(
                    "`{field}.prefix` is `{prefix}`: use printable ASCII that does not begin with a space"
                ));
            }
            Ok(CredentialSource::Header { name, prefix })
        }
        // The name of a cookie has the characters of a header's name, but its case matters.
        (None, None, Some(name)) => {
            headers::token(&format!("{field}.cookie"), name).map(|_| CredentialSource::Cookie(name.clone()))
        }
        (None, Some(_), Some(_)) => Err(format!("`{field}.prefix` is only for a `header`: remove it")),
        _ => Err(format!("`{field}` needs exactly one of `header` and `cookie`")),
    }
}

fn is_printable(text: &str) -> bool {
    text.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic())
}
