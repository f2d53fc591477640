//! Callouts: requests of the gateway's own, which filters and guards send to other services to learn what to do.

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, Method, StatusCode, header};
use postern_config::AppProtocol;
use prost::Message;
use tokio::time::{Instant, timeout};

use crate::backend::upstream::Upstream;
use crate::backend::{
    self, Admitted, Backend, Caller, Choice, Connection, LoginRequest, Outcome, Purpose, Resends,
};
use crate::codec::RequestHeader;
use crate::codec::body::Framing;
use crate::codec::deadlines::Deadlines;
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::codec::http2::grpc;
use crate::telemetry::grpc::grpc_status;
use crate::telemetry::traces::TraceHeaders;
use crate::telemetry::traces::request::RequestTrace;

/// A whole request.
pub(crate) struct Callout {
    /// Method and headers.
    pub(crate) head: RequestHeader,
    pub(crate) host: String,
    pub(crate) path_and_query: String,
    pub(crate) body: Bytes,
    /// The error status that the service is asked to respond with, which is therefore no failure of its endpoint.
    pub(crate) asks_for: Option<StatusCode>,
}

/// The whole response.
#[derive(Clone, Default)]
pub(crate) struct CalloutResponse {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
    pub(crate) trailers: Option<HeaderMap>,
}

/// Why there is no whole response.
pub(crate) struct Unanswered {
    pub(crate) fault: Fault,
    /// The status, if a response has begun.
    pub(crate) status: Option<StatusCode>,
}

/// How far a callout has come, which has to be known after its timeout.
#[derive(Default)]
struct Progress {
    /// The endpoint that is being tried, and whether there is a connection to it.
    last: Option<(SocketAddr, bool)>,
    /// The status, once a response has begun.
    status: Option<StatusCode>,
}

/// The largest body of a response, in bytes.
pub(crate) const MAX_RESPONSE: usize = 256 * 1024;

impl CalloutResponse {
    /// Returns the message of a successful gRPC call, or why there is none.
    pub(crate) fn grpc_message<M: Message + Default>(&self) -> Result<M, String> {
        grpc::decode(self.status, &self.headers, &self.body, self.trailers.as_ref())
            .map_err(|error| error.to_string())
    }

    /// Returns the status of a gRPC call, if it has one.
    pub(crate) fn grpc_status(&self) -> Option<u8> {
        self.trailers.as_ref().and_then(grpc_status).or_else(|| grpc_status(&self.headers))
    }
}

impl Callout {
    /// Returns a unary gRPC call about a request with these headers.
    pub(crate) fn grpc(host: String, path: &str, message: &impl Message, request: &HeaderMap) -> Self {
        let head = grpc_head(request);
        Self { head, host, path_and_query: path.into(), body: grpc::encode(message), asks_for: None }
    }

    /// Sends the request and returns the response. Fails if there is none within `Limits::callout`.
    pub(crate) async fn send(
        self,
        backend: &Arc<Backend>,
        protocol: AppProtocol,
        caller: Caller<'_>,
        trace: &RequestTrace,
    ) -> Result<CalloutResponse, Fault> {
        self.send_within(caller.dialer.limits.callout, backend, protocol, caller, trace).await
    }

    /// Sends the request and returns the response. Fails if there is none within `limit`.
    pub(crate) async fn send_within(
        self,
        limit: Duration,
        backend: &Arc<Backend>,
        protocol: AppProtocol,
        caller: Caller<'_>,
        trace: &RequestTrace,
    ) -> Result<CalloutResponse, Fault> {
        self.attempt(limit, backend, protocol, caller, trace).await.map_err(|unanswered| unanswered.fault)
    }

    /// Does the same, and also returns the status of a response that is not whole.
    pub(crate) async fn attempt(
        &self,
        limit: Duration,
        backend: &Arc<Backend>,
        protocol: AppProtocol,
        caller: Caller<'_>,
        trace: &RequestTrace,
    ) -> Result<CalloutResponse, Unanswered> {
        let began = Instant::now();
        let mut progress = Progress::default();
        let trying = self.try_endpoints(backend, protocol, caller, trace, &mut progress);
        let responded = timeout(limit, trying).await.unwrap_or(Err(Fault::Timeout));
        let backend = backend.current();
        if let Some((address, is_connected)) = progress.last
            && let Some(endpoint) = backend.find(address)
        {
            let outcome = match &responded {
                Ok(response) if Some(response.status) == self.asks_for => Outcome::Success,
                Ok(response) => Outcome::of_response(response.status, response.grpc_status()),
                Err(fault) => Outcome::of_fault(fault, is_connected),
            };
            backend.observe(endpoint, outcome, caller.dialer);
        }
        let response = responded.map_err(|fault| Unanswered { fault, status: progress.status })?;
        caller.dialer.metrics.callout(&backend.name, began.elapsed());
        Ok(response)
    }

    /// Tries another endpoint if one refuses the connection, and a new connection if a kept one was closed. Services that
    /// decide can be asked twice.
    async fn try_endpoints(
        &self,
        backend: &Arc<Backend>,
        protocol: AppProtocol,
        caller: Caller<'_>,
        trace: &RequestTrace,
        progress: &mut Progress,
    ) -> Result<CalloutResponse, Fault> {
        // The request may have waited for its body, or for another service.
        let mut backend = backend.current();
        let mut resends = Resends::new(&backend);
        let login = caller.login_for(&backend, Purpose::Callout, None, &self.head.headers);
        let caller = Caller { login: login.as_ref(), ..caller };
        let mut held = login.as_ref().and_then(LoginRequest::endpoint);
        let mut admission = None;
        loop {
            let (mut endpoint, is_pinned) =
                resends.connects.choose(&backend, held.take()).ok_or(Fault::NoEndpoint)?;
            let is_new = resends.needs_own_connection(protocol);
            if backend.capacity.is_some() || admission.is_some() {
                // No endpoint is blamed for the time in the queue.
                progress.last = None;
                let (connects, previous) = (&mut resends.connects, admission.take());
                let choice =
                    Choice { backend, endpoint, is_pinned, connects, may_wait: caller.may_wait, previous };
                Admitted { backend, endpoint, admission } =
                    Box::pin(caller.admit(choice, protocol, is_new)).await?;
            }
            let caller = Caller { admission: admission.as_deref(), ..caller };
            let path = Some(&*self.path_and_query);
            let (mut span, headers) = trace.client_span(&self.head, path, backend.callee(&endpoint));
            let connecting = backend::connect(&backend, &endpoint, protocol, is_new, caller);
            progress.last = Some((endpoint.address, false));
            let outcome = match connecting.await {
                Ok(connection) => {
                    // A client with a login could aim bad requests at its endpoint.
                    progress.last = (!is_pinned).then_some((endpoint.address, true));
                    self.exchange(connection, headers.as_ref(), caller, progress).await
                }
                Err(error) => Err(error.into()),
            };
            span.answered(outcome.as_ref().map(|response| response.status).map_err(Fault::reason));
            if let Ok(response) = &outcome {
                span.grpc_answered(response.grpc_status());
            }
            span.end(outcome.as_ref().map_err(Fault::reason));
            if let Some(admission) = &mut admission {
                admission.conclude();
            }
            match outcome {
                Err(fault) if resends.take(&fault, endpoint.address, true) => {
                    backend = resends.connects.advance(&backend);
                }
                outcome => return outcome,
            }
        }
    }

    async fn exchange(
        &self,
        connection: Connection,
        trace: Option<&TraceHeaders>,
        caller: Caller<'_>,
        progress: &mut Progress,
    ) -> Result<CalloutResponse, Fault> {
        let framing = Framing::Length(self.body.len() as u64);
        let head = RequestHead::new(&self.head, &self.host, &self.path_and_query, framing, trace);
        let (mut upstream, mut writer) = Upstream::start(connection, &head)?;
        let written = writer.write(self.body.clone()).and_then(|()| writer.finish(None));
        written.map_err(|_| Fault::Upstream("connection closed while the request was being sent".into()))?;
        // The timeout of the whole callout is enough.
        let deadlines = Deadlines::new();
        let mut is_sent = false;
        {
            let mut head = pin!(upstream.read_final_head());
            tokio::select! {
                biased;
                head = &mut head => head?,
                flushed = writer.flush(&deadlines) => {
                    // A service may respond without reading all of the body.
                    is_sent = flushed.is_ok();
                    head.await?;
                }
            }
        }
        progress.status = Some(upstream.head().status);
        let response = read_response(&mut upstream).await?;
        if is_sent {
            upstream.return_to_pool(&caller.dialer.limits);
        }
        Ok(response)
    }
}

/// Returns the method and the headers of a gRPC call about a request with these headers.
pub(crate) fn grpc_head(request: &HeaderMap) -> RequestHeader {
    let mut head = RequestHeader::build(Method::POST, b"/", None).expect("a valid target");
    for (name, value) in [(header::CONTENT_TYPE, "application/grpc"), (header::TE, "trailers")] {
        let _ = head.insert_header(name, value);
    }
    // The service may be behind this gateway itself.
    for value in request.get_all(header::VIA) {
        let _ = head.append_header(header::VIA, value);
    }
    head
}

/// Reads the rest of a response whose head was read. Fails if the body is larger than [`MAX_RESPONSE`].
async fn read_response(upstream: &mut Upstream) -> Result<CalloutResponse, Fault> {
    let (status, headers) = (upstream.head().status, upstream.head().headers.to_map());
    let mut body = BytesMut::new();
    let trailers = loop {
        if upstream.is_done() {
            break None;
        }
        let Some(chunk) = upstream.read_body().await? else {
            break upstream.read_trailers().await?;
        };
        if body.len() + chunk.len() > MAX_RESPONSE {
            return Err(Fault::Upstream(format!("the response has more than {MAX_RESPONSE} bytes")));
        }
        body.extend_from_slice(&chunk);
    };
    Ok(CalloutResponse { status, headers, body: body.freeze(), trailers })
}
