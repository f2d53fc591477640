//! Translates the `external` of an AccessPolicy, and follows its reference.

use std::time::Duration;

use http::uri::PathAndQuery;
use postern_api::types::{
    AccessPolicySpec, ExternalAuthorization, ExternalFailure, ForwardAuthSettings, LargerBody,
    ServiceReference, SignInSettings, UrlPart,
};
use postern_config::access::header_list::Patterns;
use postern_config::{
    AdmissionCache, AppProtocol, AuthService, BackendKey, ExternalAuth, ExternalCheck, ForwardAuth,
    GrpcAuthService, HttpAuthService, ObjectKey, SignIn,
};

use super::{Draft, auth_request, headers, requests};
use crate::filters::external_auth::{MAX_BODY, names, path_prefix};
use crate::inputs::grants::Referrer;
use crate::policy::backend;
use crate::policy::backend::values::{is_http_url, positive_duration};
use crate::refusal::Refusal;
use crate::risks::RiskKind;

/// The longest time for which an authorization service's decision to allow a request is cached.
const LONGEST_ADMISSION: Duration = Duration::from_secs(3600);

/// Returns the external check. After an error, returns `None` and records the error in `draft`.
pub(super) fn translate(draft: &mut Draft<'_, '_>, wanted: &ExternalAuthorization) -> Option<ExternalCheck> {
    let ExternalAuthorization { backend_ref, forward_auth, http, grpc, forward_body, .. } = wanted;
    let forwarded =
        forward_auth.as_ref().map(|it| (it, copied(draft, "forwardAuth", &it.allowed_response_headers)));
    let http = http.as_ref().map(|it| (it, copied(draft, "http", &it.allowed_response_headers)));
    // The administrator has named the firewall, so asking it needs no ReferenceGrant. No annotation but ModSecurity's becomes an
    // `http` check, so an Ingress cannot use this exception for `auth-url`.
    let is_firewall = |namespace: &&str| {
        http.is_some() && draft.inputs.is_firewall(&ObjectKey::new(*namespace, backend_ref.name.as_str()))
    };
    let namespace = backend_ref.namespace.as_deref().filter(is_firewall).unwrap_or(draft.namespace);
    let found = resolve(draft, namespace, "external.backendRef", backend_ref);
    let max_body = forward_body.as_ref().map(|body| body.max_size).filter(|size| *size > 0);
    if max_body > Some(MAX_BODY) {
        draft.refuse(format!("`external.forwardBody.maxSize` is too large: set it to {MAX_BODY} or less"));
    }
    if grpc.is_some() && wanted.on_failure == Some(ExternalFailure::Allow) {
        let fact = "while the `grpc` service is down, clients can send the headers that it would set";
        draft.risk(
            RiskKind::OptionalGrpcService,
            "external.onFailure",
            fact.into(),
            "do not let backends trust them",
        );
    }
    let sends_prefix =
        forward_body.as_ref().is_some_and(|body| body.on_larger == Some(LargerBody::SendPrefix));
    let service = match (forwarded, http, grpc) {
        (Some(_), None, None) if forward_body.is_some() => {
            Err("`external.forwardBody` is not for `forwardAuth`, which asks with a GET: remove it".into())
        }
        (Some((wanted, copied)), None, None) => {
            return match &wanted.auth_request {
                Some(settings) => draft
                    .valid(auth_request::translate(wanted, settings, copied, found))?
                    .map(ExternalCheck::AuthRequest),
                None => draft.valid(forward(wanted, copied, found))?.map(ExternalCheck::ForwardAuth),
            };
        }
        (None, Some((wanted, response_headers)), None) => {
            within("http.path", path_prefix(wanted.path.as_deref())).and_then(|path_prefix| {
                let request_headers =
                    within("http.allowedHeaders", names(&wanted.allowed_headers, Patterns::Prefixes))?;
                Ok(AuthService::Http(HttpAuthService { path_prefix, request_headers, response_headers }))
            })
        }
        (None, None, Some(wanted)) => {
            within("grpc.allowedHeaders", names(&wanted.allowed_headers, Patterns::Prefixes))
                .map(|request_headers| AuthService::Grpc(GrpcAuthService { request_headers }))
        }
        _ => Err("`external` needs exactly one of `forwardAuth`, `http` and `grpc`".into()),
    };
    let (service, (backend, protocol)) = (draft.valid(service)?, found?);
    // gRPC needs HTTP/2, whatever the `appProtocol` of the Service port says.
    let protocol = if let AuthService::Grpc(_) = service { AppProtocol::H2c } else { protocol };
    Some(ExternalCheck::Service(ExternalAuth {
        backend,
        protocol,
        service,
        max_body,
        sends_prefix,
        of_backend_ref: false,
    }))
}

/// Returns whether the authorization service is an alternative to `authentication`. Refuses the combinations that would skip
/// another check.
pub(super) fn is_alternative(draft: &mut Draft<'_, '_>, spec: &AccessPolicySpec) -> bool {
    let Some(service) = spec.external.as_ref().filter(|service| service.alternative == Some(true)) else {
        return false;
    };
    let has_credentials = spec
        .authentication
        .as_ref()
        .is_some_and(|methods| methods.any_of.iter().all(|method| method.oidc.is_none()));
    if !has_credentials || spec.authorization.is_some() || service.on_failure == Some(ExternalFailure::Allow)
    {
        let message = "`external.alternative` needs `authentication`, and cannot be combined with `oidc`, `authorization` or \
                       `onFailure: Allow`: remove it";
        draft.refuse(message.into());
    }
    true
}

/// Returns the settings of the cache for the authorization service's decisions to allow requests, if there is one.
pub(super) fn cache(service: &ExternalAuthorization) -> Result<Option<AdmissionCache>, String> {
    let Some(wanted) = &service.cache else { return Ok(None) };
    if service.forward_auth.as_ref().is_some_and(|settings| settings.auth_request.is_some()) {
        return Err("`external.cache` is not for `authRequest`: use `authRequest.cache`".into());
    }
    let ttl = positive_duration("external.cache.ttl", Some(wanted.ttl.as_str()))?
        .filter(|ttl| *ttl <= LONGEST_ADMISSION)
        .ok_or_else(|| format!("`external.cache.ttl` is `{}`: use at most 1h", wanted.ttl))?;
    Ok(Some(AdmissionCache {
        ttl,
        ignores_path: wanted.ignore.contains(&UrlPart::Path),
        ignores_query: wanted.ignore.contains(&UrlPart::Query),
    }))
}

/// Returns the path prefix of the authorization service's own pages, without a trailing slash.
pub(super) fn own_prefix(draft: &mut Draft<'_, '_>, wanted: &ExternalAuthorization) -> Option<String> {
    let prefix = wanted.forward_auth.as_ref()?.own_path_prefix.as_deref()?;
    let is_too_wide = prefix == "/" || prefix.contains('*');
    let mistake = requests::path_mistake(prefix).or(is_too_wide.then_some("use a prefix such as /oauth2"));
    draft.valid(match mistake {
        Some(fix) => Err(format!("`external.forwardAuth.ownPathPrefix` is `{prefix}`: {fix}")),
        None => Ok(prefix.trim_end_matches('/').into()),
    })
}

/// Names the field of `external` that a refusal is about.
fn within<T>(field: &str, result: Result<T, Refusal>) -> Result<T, String> {
    result.map_err(|refusal| format!("`external.{field}` is invalid. {}", refusal.message))
}

/// Returns the valid names in `allowedResponseHeaders`, and records them as headers that the policy sets.
fn copied(draft: &mut Draft<'_, '_>, kind: &str, wanted: &[String]) -> Vec<String> {
    let field = |index| format!("external.{kind}.allowedResponseHeaders[{index}]");
    let valid = |(index, name): (usize, &String)| draft.valid(headers::replaceable(&field(index), name));
    let mut names = Vec::from_iter(wanted.iter().enumerate().filter_map(valid));
    names.sort();
    names.dedup();
    // The authorization service has to see the client's credentials. Its response then replaces them.
    draft.written.extend(names.iter().filter(|name| !headers::is_for_credentials(name)).cloned());
    names
}

/// Follows the reference to a Service in `field`, if ReferenceGrants allow that for a policy in `namespace`.
pub(super) fn resolve(
    draft: &mut Draft<'_, '_>,
    namespace: &str,
    field: &str,
    wanted: &ServiceReference,
) -> Option<(BackendKey, AppProtocol)> {
    let from = Referrer { kind: draft.kind, namespace };
    let found = backend::resolve(draft.inputs, from, &wanted.into());
    let record = |Refusal { reason, message }| {
        let message = format!("`{field}` cannot be used. {message}");
        match reason.is_of_a_reference() {
            true => draft.unresolved.push(reason.because(message)),
            false => draft.refuse(message),
        }
    };
    found.map_err(record).ok()
}

/// Translates `forwardAuth`. Checks it even if the service is not `found`, so that the status names both mistakes.
fn forward(
    wanted: &ForwardAuthSettings,
    response_headers: Vec<String>,
    found: Option<(BackendKey, AppProtocol)>,
) -> Result<Option<ForwardAuth>, String> {
    let path = wanted.path.clone();
    if !is_path(&path) {
        return Err(format!(
            "`external.forwardAuth.path` is `{path}`: use a percent-encoded path that begins with one `/`, without a fragment"
        ));
    }
    let request_headers =
        within("forwardAuth.allowedHeaders", names(&wanted.allowed_headers, Patterns::Prefixes))?;
    let sign_in = wanted.sign_in.as_ref().map(sign_in).transpose()?;
    Ok(found.map(|(backend, protocol)| ForwardAuth {
        backend,
        protocol,
        path,
        request_headers,
        response_headers,
        sign_in,
    }))
}

fn sign_in(SignInSettings { url, redirect_parameter }: &SignInSettings) -> Result<SignIn, String> {
    check_page("external.forwardAuth.signIn.url", url)?;
    let parameter = redirect_parameter.as_deref().unwrap_or("rd");
    if parameter.is_empty()
        || !parameter.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
    {
        return Err(format!(
            "`external.forwardAuth.signIn.redirectParameter` is `{parameter}`: use letters, digits, `-`, `.` and `_`"
        ));
    }
    Ok(SignIn { url: url.clone(), parameter: parameter.into() })
}

/// Checks the URL or the path of a page that browsers are sent to.
pub(super) fn check_page(field: &str, url: &str) -> Result<(), String> {
    if is_path(url) || is_http_url(url) && is_plain(url) {
        return Ok(());
    }
    Err(format!(
        "`{field}` is `{url}`: use a percent-encoded http or https URL, or a path that begins with one `/`, without a fragment"
    ))
}

/// Returns whether a text is a path with an optional query. Browsers read what follows two slashes as a host.
fn is_path(text: &str) -> bool {
    text.starts_with('/') && !text.starts_with("//") && is_plain(text) && text.parse::<PathAndQuery>().is_ok()
}

/// Returns whether a text has only visible ASCII characters, no fragment and no backslash.
fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_graphic() && !matches!(byte, b'#' | b'\\'))
}
