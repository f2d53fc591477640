//! The steps that a request has passed in the data plane's pipeline, and what was assumed on the way.

use postern_dataplane::dry_run::{Assumption, BackendRequest, ClientSide, Explanation, StepTrace};
use serde::Serialize;

/// The way of a request through the pipeline.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Trace {
    /// The address, scheme and port of the client, as the pipeline has determined them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<ClientSide>,
    /// The steps that the request has reached, in order.
    pub steps: Vec<StepTrace>,
    /// What was assumed because no request is really sent, such as `the credentials are valid`.
    pub assumptions: Vec<&'static str>,
    /// Whether some headers of the request are assumed to have been set by the listener's authorization service, and not by the
    /// client.
    #[serde(skip)]
    pub has_service_headers: bool,
    /// The `reason` in the access log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<&'static str>,
    /// What a gRPC client gets in place of the status, in a response with 200.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grpc_status: Option<u8>,
    /// The request head that the first reachable backend gets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend_request: Option<BackendRequest>,
}

impl Trace {
    /// Takes the trace out of an explanation.
    pub(super) fn new(
        Explanation { client, steps, assumptions, reply, backend_request, .. }: Explanation,
    ) -> Self {
        let has_service_headers = assumptions.contains(&Assumption::ServiceSetsHeaders);
        let assumptions = assumptions.into_iter().map(assumption).collect();
        let reason = reply.as_ref().and_then(|reply| reply.reason);
        let grpc_status = reply.and_then(|reply| reply.grpc_status);
        Self { client, steps, assumptions, has_service_headers, reason, grpc_status, backend_request }
    }
}

fn assumption(assumption: Assumption) -> &'static str {
    match assumption {
        Assumption::AddressIsAdmitted => "the client's address, shown as 0.0.0.0, is admitted",
        Assumption::ProxyIsTrusted => "the request comes from a trusted proxy",
        Assumption::CertificateIsValid => "the client presents a valid certificate",
        Assumption::CredentialsAreValid => "the credentials are valid",
        Assumption::LoginSucceeds => "the identity provider does its part of the login",
        Assumption::ServiceAllows => "authorization services allow the request and add no header",
        Assumption::ServiceSetsHeaders => {
            "the listener's service allows the request, and responds with the given headers"
        }
        Assumption::WithinLimits => "the request is within its limits",
        Assumption::ErrorPageIsServed => "the service for error pages responds, and keeps the status",
        Assumption::NotTraced => "the request gets no headers for tracing",
    }
}
