//! One export on an open connection, over gRPC or HTTP.

use std::time::Duration;

use bytes::Bytes;
use http::uri::PathAndQuery;
use http::{HeaderMap, Request, header};
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1::SendRequest;
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTracePartialSuccess, ExportTraceServiceResponse,
};
use prost::Message;
use tokio::time::timeout;
use tonic::Code;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic_prost::ProstCodec;

use super::retry;
use super::signal::{ExportRequest, Signal};

/// A connection to a collector.
pub enum Client {
    /// OTLP over gRPC.
    Grpc(Channel),
    /// OTLP over HTTP/1.1.
    Http {
        /// The connection.
        sender: SendRequest<Full<Bytes>>,
        /// The value of `Host`.
        host: String,
    },
}

/// Why records were not taken.
pub enum ExportError {
    /// There was no response, which may be different the next time.
    Temporary(String),
    /// The collector may take them later, and may have said how much later.
    Busy(String, Option<Duration>),
    /// The collector does not want these.
    Refused(String),
}

/// The responses for all signals have the same fields under other names.
type Response = ExportTraceServiceResponse;

/// The records of an export that the collector has refused, and its reason or warning.
pub(super) type PartialSuccess = ExportTracePartialSuccess;

/// The longest response that is read, in bytes.
const MAX_RESPONSE: usize = 64 * 1024;
/// How long the body of a refusal is waited for. Its status counts without it.
const MESSAGE_WAIT: Duration = Duration::from_secs(1);

impl ExportError {
    /// Returns the error for an export that got no response.
    pub fn temporary(error: impl ToString) -> Self {
        Self::Temporary(error.to_string())
    }
}

impl Client {
    /// Sends a message. Returns what the collector has refused of it.
    pub(super) async fn export<R: Signal>(
        &mut self,
        message: ExportRequest,
        headers: HeaderMap,
        also_retried: &[Code],
    ) -> Result<PartialSuccess, ExportError> {
        let response = match self {
            Self::Grpc(channel) => call::<R>(channel.clone(), message, headers, also_retried).await?,
            Self::Http { sender, host } => {
                let request = Request::post(format!("/v1/{}", R::NAME))
                    .header(header::HOST, &*host)
                    .header(header::CONTENT_TYPE, "application/x-protobuf");
                let mut request =
                    request.body(message.encode_to_vec().into()).map_err(ExportError::temporary)?;
                drop(message);
                request.headers_mut().extend(headers);
                post(sender, request).await?
            }
        };
        Ok(response.partial_success.unwrap_or_default())
    }
}

async fn call<R: Signal>(
    channel: Channel,
    message: ExportRequest,
    headers: HeaderMap,
    also_retried: &[Code],
) -> Result<Response, ExportError> {
    let mut client = tonic::client::Grpc::new(channel).max_decoding_message_size(MAX_RESPONSE);
    client.ready().await.map_err(ExportError::temporary)?;
    let mut request = tonic::Request::new(message);
    *request.metadata_mut() = MetadataMap::from_headers(headers);
    let response = client.unary(request, PathAndQuery::from_static(R::METHOD), ProstCodec::default()).await;
    response.map(tonic::Response::into_inner).map_err(|status| retry::of_grpc(&status, also_retried))
}

async fn post(
    sender: &mut SendRequest<Full<Bytes>>,
    request: Request<Full<Bytes>>,
) -> Result<Response, ExportError> {
    sender.ready().await.map_err(ExportError::temporary)?;
    let (head, body) = sender.send_request(request).await.map_err(ExportError::temporary)?.into_parts();
    let body = async {
        Limited::new(body, MAX_RESPONSE).collect().await.map(|it| it.to_bytes()).unwrap_or_default()
    };
    if head.status.is_success() {
        return Ok(Response::decode(body.await).unwrap_or_default());
    }
    Err(retry::of_http(head.status, &head.headers, &timeout(MESSAGE_WAIT, body).await.unwrap_or_default()))
}
