//! Translates HTTPFilters, once for all rules and listeners that name them with `ExtensionRef`.

pub(crate) mod backend;
pub mod credential;
pub(crate) mod headers;
mod reference;
mod response;

use postern_api::kinds::{Kind, parse};
use postern_api::types::{
    ClaimsSettings, OwnFilterSpec, OwnFilterType, RegexRedirectSettings, RegexRewriteSettings,
};
use postern_config::routing::{InvalidRewrite, Redirector, Rewriter};
use postern_config::{ClaimsFilter, Filter, ObjectKey, RegexRedirect, RegexRewrite, with_secrets_exposed};
use serde_json::Value;

use self::backend::BackendFilter;
pub(crate) use self::reference::{Extensions, check_fields, check_order, extensions, named};
use crate::inputs::{Inputs, Memo};
use crate::refusal::{Reason, Refusal, invalid};

/// The most entries of each list in a filter.
const MAX_ENTRIES: usize = 64;
/// The longest pattern, template, header name, header value or other text in a filter, in bytes.
const MAX_TEXT: usize = 4096;

/// The translated HTTPFilters, by name.
pub(crate) type OwnFilters = Memo<ObjectKey, TranslatedFilter>;

/// Translates the settings of a Claims filter. It is passed in, because the AccessPolicy module that does so imports this one.
pub(crate) type TranslateClaims = fn(&Inputs<'_>, &str, &ClaimsSettings) -> Result<ClaimsFilter, Refusal>;

/// A translated HTTPFilter.
#[derive(Debug)]
pub(crate) struct TranslatedFilter {
    /// The filter as data planes get it, or why it cannot be used. The reason is `ReferenceUnresolved` if that is because of a
    /// Secret, a ConfigMap or a backend.
    pub(crate) filter: Result<Option<Filter>, Refusal>,
    /// The translation of a filter of the type Backend, for which `filter` holds `None`.
    pub(crate) backend: Option<BackendFilter>,
    /// Why the filter still has the earlier content of a ConfigMap key, which is now unusable.
    pub(crate) stale: Option<Refusal>,
    /// The bytes that the filter adds to a route or a listener in the configuration that is sent to data planes.
    size: usize,
}

impl TranslatedFilter {
    pub(crate) fn new(
        inputs: &Inputs<'_>,
        key: &ObjectKey,
        spec: &OwnFilterSpec,
        claims: TranslateClaims,
    ) -> Self {
        let (mut stale, mut backend) = (None, None);
        let mut sized = || {
            let filter = translate(inputs, key, spec, &mut stale, &mut backend, claims)?;
            let size = with_secrets_exposed(|| serde_json::to_vec(&filter)).0.map_or(0, |bytes| bytes.len());
            Ok::<_, Refusal>((filter, size))
        };
        let result = check(inputs, key, spec).and_then(|()| match spec.r#type {
            // These types refer to no other object, so the result depends only on the spec.
            OwnFilterType::RegexRedirect | OwnFilterType::RegexRewrite | OwnFilterType::SetHeaders => {
                inputs.once(spec, sized)
            }
            _ => sized(),
        });
        let size = result.as_ref().map_or(0, |(_, size)| *size);
        Self { size, filter: result.map(|(filter, _)| filter), backend, stale }
    }
}

/// Fails with the reason if translation would refuse an HTTPFilter or a policy's computed headers. The conversion of Ingresses
/// checks this, so that it reports a setting as supported only if requests get it.
pub fn check_settings(kind: Kind, spec: &Value) -> Result<(), String> {
    let checked = match kind {
        Kind::OwnFilter => parse(spec).ok().map(|filter| check_alone(&filter)),
        _ => (parse::<Vec<_>>(&spec["responseHeaders"]["computed"]).ok())
            .map(|entries| headers::computed_headers("responseHeaders.computed", &entries).map(drop)),
    };
    checked.unwrap_or(Ok(())).map_err(|refusal| format!("its {kind} would be refused: {}", refusal.message))
}

/// Fails if a filter would be refused for its own settings, whatever other objects there are.
fn check_alone(spec: &OwnFilterSpec) -> Result<(), Refusal> {
    spec.regex_rewrite.as_ref().map(rewrite).transpose()?;
    spec.regex_redirect.as_ref().map(redirect).transpose()?;
    spec.set_headers.as_deref().map(headers::translate).transpose()?;
    spec.response_rewrite.as_ref().map(response::rewrite).transpose().map(drop)
}

/// Refuses a filter with unknown fields, with the settings of another type, or beyond the quota of regular expressions.
fn check(inputs: &Inputs<'_>, key: &ObjectKey, spec: &OwnFilterSpec) -> Result<(), Refusal> {
    if let Some(field) = spec.unknown.keys().next() {
        return invalid(format!("the field `{field}` is not known: remove it"));
    }
    let present = [
        (OwnFilterType::RegexRewrite, spec.regex_rewrite.is_some()),
        (OwnFilterType::RegexRedirect, spec.regex_redirect.is_some()),
        (OwnFilterType::DirectResponse, spec.direct_response.is_some()),
        (OwnFilterType::SetHeaders, spec.set_headers.is_some()),
        (OwnFilterType::ResponseRewrite, spec.response_rewrite.is_some()),
        (OwnFilterType::Credential, spec.credential.is_some()),
        (OwnFilterType::Claims, spec.claims.is_some()),
        (OwnFilterType::Backend, spec.backend.is_some()),
    ];
    if let Some((other, _)) =
        present.into_iter().find(|(kind, is_present)| *is_present && *kind != spec.r#type)
    {
        return invalid(format!(
            "`{}` cannot be set for type {:?}: move it to an HTTPFilter of its own",
            field(other),
            spec.r#type
        ));
    }
    inputs.admit(Kind::OwnFilter, key, 0).map_err(|refusal| {
        refusal.reason.because(format!(
            "namespace `{}` has more than {} regular expressions in its HTTPFilters, and only the oldest are served: remove \
             some, or ask the Postern administrator to raise the chart value `quotas.expressions`",
            key.namespace, inputs.settings.quotas.expressions
        ))
    })
}

fn translate(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    spec: &OwnFilterSpec,
    stale: &mut Option<Refusal>,
    backend: &mut Option<BackendFilter>,
    claims: TranslateClaims,
) -> Result<Option<Filter>, Refusal> {
    let (kind, namespace) = (spec.r#type, key.namespace.as_str());
    let missing = || Reason::Invalid.because(format!("the type {kind:?} needs `{}`: add it", field(kind)));
    Ok(Some(match kind {
        OwnFilterType::Backend => {
            *backend = Some(BackendFilter::new(inputs, key, spec.backend.as_ref().ok_or_else(missing)?)?);
            return Ok(None);
        }
        OwnFilterType::RegexRewrite => {
            Filter::RegexRewrite(rewrite(spec.regex_rewrite.as_ref().ok_or_else(missing)?)?)
        }
        OwnFilterType::RegexRedirect => {
            Filter::RegexRedirect(redirect(spec.regex_redirect.as_ref().ok_or_else(missing)?)?)
        }
        OwnFilterType::DirectResponse => {
            let wanted = spec.direct_response.as_ref().ok_or_else(missing)?;
            Filter::DirectResponse(response::direct(inputs, namespace, wanted, stale)?)
        }
        OwnFilterType::SetHeaders => {
            Filter::SetHeaders(headers::translate(spec.set_headers.as_deref().ok_or_else(missing)?)?.into())
        }
        OwnFilterType::ResponseRewrite => {
            Filter::ResponseRewrite(response::rewrite(spec.response_rewrite.as_ref().ok_or_else(missing)?)?)
        }
        OwnFilterType::Credential => {
            let wanted = spec.credential.as_ref().ok_or_else(missing)?;
            Filter::Credential(credential::translate(inputs, namespace, wanted)?)
        }
        OwnFilterType::Claims => {
            Filter::Claims(claims(inputs, namespace, spec.claims.as_ref().ok_or_else(missing)?)?.into())
        }
    }))
}

/// Returns the name of the HTTPFilter field that has the settings of a filter type.
fn field(kind: OwnFilterType) -> &'static str {
    match kind {
        OwnFilterType::RegexRewrite => "regexRewrite",
        OwnFilterType::RegexRedirect => "regexRedirect",
        OwnFilterType::DirectResponse => "directResponse",
        OwnFilterType::SetHeaders => "setHeaders",
        OwnFilterType::ResponseRewrite => "responseRewrite",
        OwnFilterType::Credential => "credential",
        OwnFilterType::Claims => "claims",
        OwnFilterType::Backend => "backend",
    }
}

fn rewrite(wanted: &RegexRewriteSettings) -> Result<RegexRewrite, Refusal> {
    let rewrite = RegexRewrite {
        pattern: text("regexRewrite.pattern", &wanted.pattern)?.into(),
        substitution: text("regexRewrite.substitution", &wanted.substitution)?.into(),
    };
    Rewriter::check(&rewrite).map_err(|error| unusable("regexRewrite", &error))?;
    Ok(rewrite)
}

fn redirect(wanted: &RegexRedirectSettings) -> Result<RegexRedirect, Refusal> {
    let status_code = wanted.status_code.unwrap_or(302);
    if !matches!(status_code, 301 | 302 | 303 | 307 | 308) {
        return invalid(format!(
            "`regexRedirect.statusCode` is {status_code}: use 301, 302, 303, 307 or 308"
        ));
    }
    let redirect = RegexRedirect {
        pattern: text("regexRedirect.pattern", &wanted.pattern)?.into(),
        location: text("regexRedirect.location", &wanted.location)?.into(),
        status_code,
        keep_query: wanted.keep_query.unwrap_or(true),
        template: wanted.template.unwrap_or(false),
        trim_slash: wanted.trim_slash.unwrap_or(false),
    };
    Redirector::check(&redirect).map_err(|error| unusable("regexRedirect", &error))?;
    Ok(redirect)
}

fn unusable(settings: &str, InvalidRewrite { field, problem }: &InvalidRewrite) -> Refusal {
    Reason::Invalid.because(format!("`{settings}.{field}` cannot be used: {problem}"))
}

/// Returns the text of a field, unless it is too long.
fn text<'a>(field: &str, text: &'a str) -> Result<&'a str, Refusal> {
    if text.len() > MAX_TEXT {
        return invalid(format!("`{field}` is longer than {MAX_TEXT} bytes: shorten it"));
    }
    Ok(text)
}

/// Translates the entries of a list, unless there are too many. `translate` gets the path of each: `setHeaders.request[0]`.
fn entries<E, T>(
    field: &str,
    entries: &[E],
    mut translate: impl FnMut(&str, &E) -> Result<T, Refusal>,
) -> Result<Vec<T>, Refusal> {
    if entries.len() > MAX_ENTRIES {
        return invalid(format!("`{field}` has {} entries: use at most {MAX_ENTRIES}", entries.len()));
    }
    entries.iter().enumerate().map(|(index, entry)| translate(&format!("{field}[{index}]"), entry)).collect()
}
