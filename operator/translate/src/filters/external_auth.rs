//! Translates ExternalAuth.

use std::collections::BTreeSet;

use postern_api::types::{
    ExternalAuthFilter, ExternalAuthProtocol, GrpcAuthConfig, HttpAuthConfig, HttpFilter,
};
use postern_config::access::header_list::Patterns;
use postern_config::routing::path;
use postern_config::{AppProtocol, AuthService, ExternalAuth, GrpcAuthService, HttpAuthService};

use super::{Context, check_patterns, known, path_text, unsupported};
use crate::refusal::Refusal;

/// The largest `forwardBody.maxSize`. A data plane holds that much in memory for each request that waits for a decision.
pub(crate) const MAX_BODY: u32 = 4 * 1024 * 1024;

/// Translates the filter. Fails if the authorization service cannot be used: without its decision, no request may pass.
pub(super) fn translate(wanted: &ExternalAuthFilter, context: &Context<'_>) -> Result<ExternalAuth, Refusal> {
    known(&wanted.unknown)?;
    let service = match (&wanted.protocol, &wanted.http, &wanted.grpc) {
        (ExternalAuthProtocol::Http, settings, None) => {
            AuthService::Http(settings.as_ref().map_or_else(|| Ok(HttpAuthService::default()), http)?)
        }
        (ExternalAuthProtocol::Grpc, None, settings) => {
            AuthService::Grpc(settings.as_ref().map_or_else(|| Ok(GrpcAuthService::default()), grpc)?)
        }
        (ExternalAuthProtocol::Unknown(other), ..) => {
            return unsupported(format!(
                "the protocol `{other}` of an ExternalAuth is not supported: use HTTP or GRPC"
            ));
        }
        (protocol, ..) => {
            return unsupported(format!(
                "an ExternalAuth filter with protocol {protocol} has settings for the other protocol: remove them"
            ));
        }
    };
    let (backend, app_protocol) = (context.backend)(&wanted.backend_ref)?;
    // gRPC needs HTTP/2, whatever the `appProtocol` of the Service port says.
    let protocol = if let AuthService::Grpc(_) = service { AppProtocol::H2c } else { app_protocol };
    Ok(ExternalAuth {
        backend,
        protocol,
        service,
        max_body: max_body(wanted)?,
        sends_prefix: false,
        of_backend_ref: false,
    })
}

/// Returns whether an ExternalAuth filter has no `allowedResponseHeaders`, so that the backend gets none of those headers.
pub(crate) fn lacks_response_headers(filters: &[HttpFilter]) -> bool {
    filters
        .iter()
        .filter_map(|filter| filter.external_auth.as_ref())
        .any(|auth| auth.lists_no_response_headers())
}

/// Returns the warning for [`lacks_response_headers`]. `place` says where the filters are, as in "rule 1".
pub(crate) fn response_headers_warning(place: &str) -> String {
    format!(
        "an ExternalAuth filter in {place} has no `allowedResponseHeaders`, so no headers are copied from the authorization \
         response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
    )
}

fn http(settings: &HttpAuthConfig) -> Result<HttpAuthService, Refusal> {
    known(&settings.unknown)?;
    let path_prefix = path_prefix(settings.path.as_deref())?;
    let listed = &settings.allowed_response_headers;
    // HTTPAuthConfig.allowedResponseHeaders: "In order to prevent request smuggling, configuration MUST be rejected if any of the
    // following control headers are listed". Objects that were stored before Gateway API's admission policy can have them.
    if let Some(name) = listed.iter().find(|name| HttpAuthService::is_control_header(name)) {
        let name = name.to_ascii_lowercase();
        return unsupported(format!(
            "the header `{name}` cannot be copied from the authorization response to the request: remove it from \
             `allowedResponseHeaders`"
        ));
    }
    Ok(HttpAuthService {
        path_prefix,
        request_headers: names(&settings.allowed_headers, Patterns::Refused)?,
        response_headers: names(listed, Patterns::Refused)?,
    })
}

fn grpc(settings: &GrpcAuthConfig) -> Result<GrpcAuthService, Refusal> {
    known(&settings.unknown)?;
    Ok(GrpcAuthService { request_headers: names(&settings.allowed_headers, Patterns::Refused)? })
}

/// Returns the prefix for the paths of authorization requests: empty, or a path without a trailing slash.
pub(crate) fn path_prefix(wanted: Option<&str>) -> Result<String, Refusal> {
    Ok(path::normalize(&path_text(wanted.unwrap_or_default())?).trim_end_matches('/').to_owned())
}

/// Returns the names of headers in lower case, each once.
pub(crate) fn names(wanted: &[String], patterns: Patterns) -> Result<Vec<String>, Refusal> {
    check_patterns(wanted, patterns)?;
    let names: BTreeSet<String> = wanted.iter().map(|name| name.to_ascii_lowercase()).collect();
    match names.iter().find(|name| http::HeaderName::from_bytes(name.as_bytes()).is_err()) {
        Some(name) => {
            unsupported(format!("`{name}` is not a valid header name: use letters, digits and `-`"))
        }
        None => Ok(names.into_iter().collect()),
    }
}

fn max_body(wanted: &ExternalAuthFilter) -> Result<Option<u32>, Refusal> {
    let Some(settings) = &wanted.forward_body else { return Ok(None) };
    known(&settings.unknown)?;
    match settings.max_size.unwrap_or_default() {
        0 => Ok(None),
        size @ ..=MAX_BODY => Ok(Some(size)),
        size => unsupported(format!(
            "a request body of {size} bytes is too large to forward to an authorization service: set `forwardBody.maxSize` \
             to {MAX_BODY} or less"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_control_header_is_rejected_in_any_spelling() {
        let listing = |name: &str| {
            http(&HttpAuthConfig { allowed_response_headers: vec![name.into()], ..HttpAuthConfig::default() })
        };
        let names = "Content-Length Transfer-Encoding TE Connection Keep-Alive Upgrade Proxy-Connection Trailer HTTP2-Settings \
                     Expect Host Authority :authority Proxy-Authenticate Proxy-Authorization Transfer_Encoding";
        for name in names.split(' ') {
            let refusal = listing(name).expect_err(name);
            assert!(
                refusal.message.contains("remove it from `allowedResponseHeaders`"),
                "{name}: {refusal:?}"
            );
        }
        assert!(listing("Authorization").is_ok());
    }
}
