//! Translates ExternalAuth.

use std::collections::BTreeSet;

use postern_api::types::{ExternalAuthFilter, ExternalAuthProtocol, GrpcAuthConfig, HttpAuthConfig};
use postern_config::routing::path;
use postern_config::{AppProtocol, AuthService, ExternalAuth, GrpcAuthService, HttpAuthService};

use super::{Context, is_framing, known, path_text, unsupported};
use crate::refusal::Refusal;

/// The largest `forwardBody.maxSize`. A data plane holds that much in memory for each request that waits for a decision.
const MAX_BODY: u32 = 4 * 1024 * 1024;

/// Fails if the backend cannot be used: without a decision, no request may pass.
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
                "an ExternalAuth of protocol {protocol} has settings of the other protocol: remove them"
            ));
        }
    };
    let (backend, app_protocol) = (context.backend)(&wanted.backend_ref)?;
    // gRPC needs HTTP/2, whatever the Service says.
    let protocol = if let AuthService::Grpc(_) = service { AppProtocol::H2c } else { app_protocol };
    Ok(ExternalAuth { backend, protocol, service, max_body: max_body(wanted)? })
}

fn http(settings: &HttpAuthConfig) -> Result<HttpAuthService, Refusal> {
    known(&settings.unknown)?;
    let prefix = path_text(settings.path.as_deref().unwrap_or_default())?;
    let response_headers = names(&settings.allowed_response_headers)?;
    if let Some(name) = response_headers.iter().find(|name| is_framing(name)) {
        return unsupported(format!(
            "the backend cannot get the header `{name}` of an authorization service: remove it from `allowedResponseHeaders`"
        ));
    }
    Ok(HttpAuthService {
        path_prefix: path::normalize(&prefix).trim_end_matches('/').to_owned(),
        request_headers: names(&settings.allowed_headers)?,
        response_headers,
    })
}

fn grpc(settings: &GrpcAuthConfig) -> Result<GrpcAuthService, Refusal> {
    known(&settings.unknown)?;
    Ok(GrpcAuthService { request_headers: names(&settings.allowed_headers)? })
}

fn names(wanted: &[String]) -> Result<Vec<String>, Refusal> {
    let names: BTreeSet<String> = wanted.iter().map(|name| name.to_ascii_lowercase()).collect();
    match names.iter().find(|name| http::HeaderName::from_bytes(name.as_bytes()).is_err()) {
        Some(name) => {
            unsupported(format!("`{name}` cannot be the name of a header: use letters, digits and `-`"))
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
            "an authorization service cannot get bodies of {size} bytes: set `forwardBody.maxSize` to {MAX_BODY} at most"
        )),
    }
}
