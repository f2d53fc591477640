//! Translates the `errorResponses` of a TrafficPolicy, and follows their references.

use http::uri::PathAndQuery;
use postern_api::types::{
    ErrorOrigin, ErrorPageService, ErrorRedirect, ErrorResponseRule, ObjectReference, StatusCodes,
};
use postern_config::{ErrorAction, ErrorResponse, ErrorSource, HeaderValue, StatusRange};

use super::bounded;
use crate::bodies::{self, Bodies};
use crate::filters::own::headers;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::policy::backend;
use crate::policy::backend::values::{is_http_url, is_visible};
use crate::refusal::{Reason, Refusal};

/// The most bytes in all bodies of one policy. It is per policy, not per Gateway, so no policy takes room from another.
const MAX_POLICY_BODIES: usize = 512 * 1024;

/// Translates the `errorResponses` of a policy in `namespace`. Fails if an entry is invalid.
///
/// An entry whose reference cannot be followed is left out, and `unresolved` gets the reason. If all entries are left out, the
/// result is `None`, so that the error responses of an inherited policy apply.
pub(super) fn translate(
    inputs: &Inputs<'_>,
    namespace: &str,
    rules: &[ErrorResponseRule],
    unresolved: &mut Vec<Refusal>,
) -> Result<Option<Vec<ErrorResponse>>, String> {
    let (mut responses, mut size) = (Vec::new(), 0);
    for (index, rule) in bounded("errorResponses", rules)?.iter().enumerate() {
        let field = format!("errorResponses[{index}]");
        let statuses = statuses(&field, &rule.statuses)?;
        let mut status_code = rule.status_code.map(|code| status_with_body(&field, code)).transpose()?;
        let action = match (rule.bodies.as_slice(), &rule.backend_ref, &rule.redirect) {
            ([_, ..], None, None) => {
                let Bodies { bodies, stale } =
                    bodies::translate(inputs, namespace, &format!("{field}.bodies"), &rule.bodies);
                unresolved.extend(stale);
                size += bodies.iter().flatten().map(|body| body.text.len()).sum::<usize>();
                bodies.map(ErrorAction::Bodies)
            }
            ([], Some(wanted), None) if status_code.is_some() && wanted.use_status == Some(true) => {
                return Err(format!(
                    "`{field}` has both `statusCode` and `backendRef.useStatus`: remove one of them"
                ));
            }
            ([], Some(wanted), None) => service(inputs, namespace, &field, wanted),
            ([], None, Some(_)) if status_code.is_some() => {
                return Err(format!("`{field}.statusCode` is not for redirects: use `redirect.statusCode`"));
            }
            ([], None, Some(wanted)) => {
                status_code = Some(redirect_status(&field, wanted)?);
                Ok(ErrorAction::Redirect(location(&field, wanted)?))
            }
            _ => return Err(format!("`{field}` needs exactly one of `bodies`, `backendRef` and `redirect`")),
        };
        if size > MAX_POLICY_BODIES {
            return Err(format!(
                "Its bodies have more than {} KiB in all: shorten them, or serve the pages with `backendRef`",
                MAX_POLICY_BODIES / 1024
            ));
        }
        match action {
            Ok(action) => responses.push(ErrorResponse { statuses, from: source(rule), action, status_code }),
            Err(Refusal { reason: Reason::Invalid, message }) => return Err(message),
            Err(Refusal { reason, message }) => {
                unresolved.push(reason.because(format!("`{field}` is ignored. {message}")));
            }
        }
    }
    Ok((rules.is_empty() || !responses.is_empty()).then_some(responses))
}

fn source(rule: &ErrorResponseRule) -> ErrorSource {
    match rule.from {
        None | Some(ErrorOrigin::Gateway) => ErrorSource::Gateway,
        Some(ErrorOrigin::Backend) => ErrorSource::Backend,
        Some(ErrorOrigin::Any) => ErrorSource::Any,
    }
}

fn statuses(field: &str, wanted: &[StatusCodes]) -> Result<Vec<StatusRange>, String> {
    const FIX: &str = "use status codes from 400 to 599, such as 404 or 500-599";
    let field = format!("{field}.statuses");
    if wanted.is_empty() {
        return Err(format!("`{field}` is empty: {FIX}"));
    }
    let range = |codes: &StatusCodes| {
        codes.range().filter(|range| range.first >= 400).ok_or_else(|| match codes {
            StatusCodes::Number(code) => format!("`{field}` has `{code}`: {FIX}"),
            StatusCodes::Text(text) => format!("`{field}` has `{text}`: {FIX}"),
        })
    };
    bounded(&field, wanted)?.iter().map(range).collect()
}

fn status_with_body(field: &str, code: u16) -> Result<u16, String> {
    if !(200..600).contains(&code) || [204, 205, 304].contains(&code) {
        return Err(format!(
            "`{field}.statusCode` is {code}: use a status code from 200 to 599 that allows a body"
        ));
    }
    Ok(code)
}

fn service(
    inputs: &Inputs<'_>,
    namespace: &str,
    field: &str,
    wanted: &ErrorPageService,
) -> Result<ErrorAction, Refusal> {
    let path = wanted.path.as_deref().unwrap_or("/");
    if !path.starts_with('/') || !is_visible(path) || !path.parse::<PathAndQuery>().is_ok_and(|it| it == path)
    {
        return Err(Reason::Invalid.because(format!(
            "`{field}.backendRef.path` is `{path}`: use a percent-encoded path that begins with `/`"
        )));
    }
    let headers = service_headers(&format!("{field}.backendRef.headers"), wanted)?;
    let reference = ObjectReference {
        group: Kind::Service.group().into(),
        kind: Kind::Service.into(),
        name: wanted.name.clone(),
        namespace: wanted.namespace.clone(),
        port: Some(wanted.port),
    };
    let from = Referrer { kind: Kind::TrafficPolicy, namespace };
    let (backend, protocol) = backend::resolve(inputs, from, &reference)?;
    Ok(ErrorAction::Service {
        backend,
        protocol,
        path: path.into(),
        headers,
        use_status: wanted.use_status.unwrap_or(false),
        transparent: wanted.transparent.unwrap_or(false),
    })
}

fn service_headers(field: &str, wanted: &ErrorPageService) -> Result<Vec<HeaderValue>, Refusal> {
    let wanted = bounded(field, &wanted.headers).map_err(|message| Reason::Invalid.because(message))?;
    let all = wanted.iter().enumerate().map(|(index, header)| {
        let name = headers::name(&format!("{field}[{index}].name"), &header.name)?;
        match http::HeaderValue::from_bytes(header.value.as_bytes()) {
            Ok(_) => Ok(HeaderValue { name, value: header.value.clone() }),
            Err(_) => Err(Reason::Invalid.because(format!(
                "`{field}[{index}].value` has a line break or another control character: remove it"
            ))),
        }
    });
    all.collect()
}

fn redirect_status(field: &str, wanted: &ErrorRedirect) -> Result<u16, String> {
    match wanted.status_code.unwrap_or(302) {
        code @ (301..=303 | 307 | 308) => Ok(code),
        code => Err(format!("`{field}.redirect.statusCode` is {code}: use 301, 302, 303, 307 or 308")),
    }
}

fn location(field: &str, ErrorRedirect { location, .. }: &ErrorRedirect) -> Result<String, String> {
    if !is_visible(location) || !(location.starts_with('/') || is_http_url(location)) {
        return Err(format!(
            "`{field}.redirect.location` is `{location}`: use a percent-encoded http or https URL, or a path that begins with `/`"
        ));
    }
    Ok(location.clone())
}
