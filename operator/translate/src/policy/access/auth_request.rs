//! Translates a `forwardAuth` that has `authRequest`, whose texts are templates.

use std::collections::BTreeMap;

use http::uri::Authority;
use postern_api::types::{
    AuthCacheSettings, AuthRequestHeader, AuthRequestSettings, ForwardAuthSettings, SignInSettings,
};
use postern_config::access::header_list::Patterns;
use postern_config::{
    AppProtocol, AuthCache, AuthRequest, BackendKey, HttpAuthService, Template, TemplatePart,
};

use super::headers;
use crate::filters::external_auth::names;
use crate::policy::backend::values::{duration, is_visible};

const FIELD: &str = "external.forwardAuth";

/// Translates `authRequest`. Checks it even if the service is not `found`, so that the status names both mistakes.
pub(super) fn translate(
    wanted: &ForwardAuthSettings,
    settings: &AuthRequestSettings,
    response_headers: Vec<String>,
    found: Option<(BackendKey, AppProtocol)>,
) -> Result<Option<AuthRequest>, String> {
    let path = template("path", &wanted.path)?;
    if !wanted.path.starts_with('/') || wanted.path.contains('#') || !is_visible(&wanted.path) {
        return Err(format!(
            "`{FIELD}.path` is `{}`: use a percent-encoded path that begins with `/`, without a fragment",
            wanted.path
        ));
    }
    let request_headers = names(&wanted.allowed_headers, Patterns::Prefixes)
        .map_err(|refusal| format!("`{FIELD}.allowedHeaders` is invalid. {}", refusal.message))?;
    let host = settings.host.as_deref().map(host).transpose()?;
    let method = settings.method.clone();
    if let Some(method) =
        method.as_deref().filter(|it| *it == "CONNECT" || it.parse::<http::Method>().is_err())
    {
        return Err(format!("`{FIELD}.authRequest.method` is `{method}`: use a method such as GET or POST"));
    }
    let (headers, sign_in) =
        (set_headers(&settings.headers)?, wanted.sign_in.as_ref().map(sign_in).transpose()?);
    let cache = settings.cache.as_ref().map(cache).transpose()?.map(Box::new);
    Ok(found.map(|(backend, protocol)| AuthRequest {
        cache,
        backend,
        protocol,
        path,
        host,
        method,
        request_headers,
        headers,
        response_headers,
        sign_in,
        always_sets_cookies: settings.always_set_cookie == Some(true),
    }))
}

fn cache(wanted: &AuthCacheSettings) -> Result<AuthCache, String> {
    let mut lifetimes = Vec::new();
    for (index, entry) in wanted.lifetimes.iter().enumerate() {
        let field = format!("{FIELD}.authRequest.cache.lifetimes[{index}]");
        let time = duration(&format!("{field}.duration"), Some(entry.duration.as_str()))?.unwrap_or_default();
        for statuses in &entry.statuses {
            let range =
                statuses.range().ok_or_else(|| format!("`{field}.statuses` is invalid: use 100 to 599"))?;
            lifetimes.push((range, u64::try_from(time.as_millis()).unwrap_or_default()));
        }
    }
    Ok(AuthCache { key: template("authRequest.cache.key", &wanted.key)?, lifetimes })
}

/// Parses a template. The error does not quote the text, since the value of a header may be a credential.
fn template(field: &str, text: &str) -> Result<Template, String> {
    text.parse().map_err(|why| format!("`{FIELD}.{field}` is not a valid template: {why}"))
}

fn host(text: &str) -> Result<Template, String> {
    let host = template("authRequest.host", text)?;
    let sample = host.sample("1");
    if sample.contains('@') || sample.parse::<Authority>().is_err() {
        return Err(format!("`{FIELD}.authRequest.host` is `{text}`: use a host with an optional port"));
    }
    Ok(host)
}

fn set_headers(wanted: &[AuthRequestHeader]) -> Result<BTreeMap<String, Template>, String> {
    let mut all = BTreeMap::new();
    for (index, AuthRequestHeader { name, value }) in wanted.iter().enumerate() {
        let entry = format!("authRequest.headers[{index}]");
        let field = format!("{FIELD}.{entry}.name");
        let lower = headers::name(&field, name)?;
        if HttpAuthService::is_control_header(&lower) {
            let fix = if lower == "host" { "use `authRequest.host`" } else { "remove the entry" };
            return Err(format!("`{field}` is `{name}`, which the gateway sets itself: {fix}"));
        }
        if all.insert(lower, template(&format!("{entry}.value"), value)?).is_some() {
            return Err(format!("`{field}` repeats `{name}`: remove one of the entries"));
        }
    }
    Ok(all)
}

fn sign_in(SignInSettings { url, redirect_parameter }: &SignInSettings) -> Result<Template, String> {
    if redirect_parameter.is_some() {
        return Err(format!(
            "`{FIELD}.signIn.redirectParameter` is not for `authRequest`: write the parameter into `signIn.url`"
        ));
    }
    let page = template("signIn.url", url)?;
    let begins_with_attribute = matches!(page.parts().first(), Some(TemplatePart::Reference(_)));
    let has_start = ["/", "http://", "https://"].iter().any(|start| url.starts_with(start));
    if !(has_start || begins_with_attribute) || !is_visible(url) {
        return Err(format!(
            "`{FIELD}.signIn.url` is `{url}`: use a percent-encoded http or https URL, or a path that begins with `/`"
        ));
    }
    Ok(page)
}
