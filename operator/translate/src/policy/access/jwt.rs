//! Translates the settings of JSON Web Tokens, for the method `jwt` and for HTTPFilters of the type Claims.

use std::time::Duration;

use postern_api::types::{ClaimsSettings, JwtSettings, SignatureAlgorithm};
use postern_config::access::ProviderUrl;
use postern_config::{Audiences, ClaimsFilter, CredentialSource, Jwt, KeySource};

use super::provider::check_url;
use super::{Draft, authentication, each, headers, provider, secrets};
use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::policy::backend::values::duration;
use crate::refusal::{Reason, Refusal, joined};

const DEFAULT_CLOCK_SKEW: Duration = Duration::from_secs(60);

/// Translates an HTTPFilter in `namespace`. Fails with the reason `Invalid`, or else with `ReferenceUnresolved`.
pub(crate) fn claims_filter(
    inputs: &Inputs<'_>,
    namespace: &str,
    wanted: &ClaimsSettings,
) -> Result<ClaimsFilter, Refusal> {
    const FIELD: &str = "claims.jwt";
    let mut draft = Draft::new(inputs, Kind::OwnFilter, namespace);
    let claim_headers = authentication::claim_headers(&mut draft, FIELD, &wanted.jwt.claims_to_headers);
    let jwt = translate(&mut draft, FIELD, &wanted.jwt);
    if let Some(name) = jwt.as_ref().and_then(|it| headers::written_source(&draft, &it.from)) {
        draft.refuse(format!("the filter writes the header `{name}`, from which it also reads tokens: use two different headers"));
    }
    match (joined(&draft.invalid), jwt) {
        (Some(refusal), _) => Err(refusal),
        (None, None) => Err(Reason::ReferenceUnresolved
            .because(joined(&draft.unresolved).map(|it| it.message).unwrap_or_default())),
        (None, Some(jwt)) => Ok(ClaimsFilter {
            jwt,
            claim_headers,
            forwards_credential: wanted.jwt.forward_credential == Some(true),
            is_optional: wanted.optional == Some(true),
        }),
    }
}

/// Returns the settings that decide which tokens are accepted. After an error, returns `None` and records the error in `draft`.
pub(super) fn translate(draft: &mut Draft<'_, '_>, field: &str, wanted: &JwtSettings) -> Option<Jwt> {
    if wanted.issuer.is_empty() {
        draft.refuse(format!("`{field}.issuer` is empty: use the value of the claim `iss`"));
    }
    let provider = provider::translate(draft, field, &wanted.issuer, wanted.provider.as_ref());
    let keys = keys(draft, field, wanted);
    let has_secret = wanted.keys.as_ref().is_some_and(|it| it.secret_ref.is_some());
    let algorithms = draft.valid(each(&format!("{field}.algorithms"), &wanted.algorithms, |at, name| {
        use SignatureAlgorithm::{HS256, HS384, HS512};
        match matches!(name, HS256 | HS384 | HS512) && !has_secret {
            true => Err(format!(
                "`{at}` is {name:?}, whose key must stay secret: put the key set into `keys.secretRef`, or remove the algorithm"
            )),
            false => Ok(format!("{name:?}")),
        }
    }));
    let types =
        draft.valid(each(&format!("{field}.types"), &wanted.types, |field, name| token_type(field, name)));
    let clock_skew = draft.valid(duration(&format!("{field}.clockSkew"), wanted.clock_skew.as_deref()));
    let mut from = draft.valid(each(&format!("{field}.from"), &wanted.from, authentication::source))?;
    if from.is_empty() {
        from.push(CredentialSource::Header { name: "authorization".into(), prefix: "Bearer ".into() });
    }
    Some(Jwt {
        provider: provider?,
        audiences: if wanted.accepts_any_audience() {
            Audiences::Any
        } else {
            Audiences::Listed(wanted.audiences.clone())
        },
        algorithms: algorithms?,
        types: types?,
        keys: keys?,
        accepts_unverified_email: wanted.accept_unverified_email == Some(true),
        from,
        clock_skew: clock_skew?.unwrap_or(DEFAULT_CLOCK_SKEW),
    })
}

/// Returns the short form of a media type (RFC 7515, section 4.1.9).
fn token_type(field: &str, name: &str) -> Result<String, String> {
    let lower = name.to_ascii_lowercase();
    let short = lower.strip_prefix("application/").unwrap_or(&lower);
    if short.is_empty() || !short.bytes().all(|byte| byte.is_ascii_graphic() && !b"*,".contains(&byte)) {
        return Err(format!("`{field}` is `{name}`: use one type in full, such as at+jwt"));
    }
    Ok(short.into())
}

fn keys(draft: &mut Draft<'_, '_>, field: &str, wanted: &JwtSettings) -> Option<KeySource> {
    let way = wanted.provider.as_ref();
    let Some(keys) = &wanted.keys else {
        let field = format!("{field}.issuer");
        let checked = check_url(draft, &field, &wanted.issuer, ProviderUrl::of_configuration, way);
        let explained =
            checked.map_err(|why| format!("{why}. Without `keys`, the keys are discovered at this URL"));
        return draft.valid(explained).map(|()| KeySource::Discovered);
    };
    match (&keys.url, &keys.secret_ref) {
        (Some(url), None) => {
            draft.valid(check_url(draft, &format!("{field}.keys.url"), url, ProviderUrl::parse, way))?;
            Some(KeySource::Url(url.clone()))
        }
        (None, Some(secret)) => {
            secrets::key_set(draft, &format!("{field}.keys.secretRef"), secret).map(KeySource::Given)
        }
        _ => {
            draft.refuse(format!("`{field}.keys` needs exactly one of `url` and `secretRef`"));
            None
        }
    }
}
