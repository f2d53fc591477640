//! One exchange with an endpoint: the request body is sent while the response is received.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Method, StatusCode, header};
use postern_config::Timeouts;

use super::models::ModelResponse;
use super::source::ResponseSource;
use super::transformed::{self, OpenBody};
use super::tunnel;
use super::upload::Upload;
use crate::backend::persistence::Session;
use crate::backend::upstream::Upstream;
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::deadlines::{Deadlines, IdleTimeout};
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, ResponseHeaders};
use crate::codec::is_interim;
use crate::codec::transform::Transforms;
use crate::codec::transform::grpc_messages::Messages;
use crate::filters::PassedFilters;
use crate::http::context::ConnectionContext;
use crate::pipeline::response::{Body, Response};
use crate::settings::Limits;
use crate::telemetry::grpc::{grpc_status, is_grpc, is_grpc_web};
use crate::telemetry::metrics::Active;

/// How the response to the client differs from the endpoint's.
#[derive(Clone, Copy)]
pub(super) struct ResponseOptions<'a> {
    /// The filters that change it.
    pub(super) filters: &'a PassedFilters<'a>,
    /// The client's session, if it needs a token to stay on this endpoint.
    pub(super) session: Option<(&'a Session, SocketAddr)>,
    /// The value of `x-postern-route`.
    pub(super) route: Option<&'a str>,
    /// The client's connection. It decides when the response head is written whether it closes after this
    /// response.
    pub(super) connection: &'a ConnectionContext,
    pub(super) limits: &'a Limits,
    /// The timeouts of the rule, or those of its policies.
    pub(super) timeouts: &'a Timeouts,
    /// The idle timeout of the policies, which replaces those of `limits`.
    pub(super) idle: Option<Duration>,
}

/// How far a response got, including one that broke off.
#[derive(Default)]
pub(super) struct ResponseProgress {
    /// The status that was sent to the client.
    pub(super) status: Option<StatusCode>,
    /// When the response head arrived from the endpoint.
    pub(super) first_byte: Option<tokio::time::Instant>,
    /// Body bytes passed on to the client.
    pub(super) bytes: u64,
    /// Whether the request is a gRPC call.
    pub(super) is_grpc: bool,
    /// Its status, once it is known.
    pub(super) grpc_status: Option<u8>,
    /// Whether the body has ended with a report of the fault that broke it off, so that it must not be aborted.
    pub(super) has_reported_fault: bool,
    /// The response to a gRPC call, if its copying was cancelled.
    pub(super) interrupted: Option<Box<OpenBody>>,
    /// What goes on as a tunnel, after a 101.
    pub(super) switched: Option<Box<tunnel::Switched>>,
    /// What watches the response, if the backend serves models.
    pub(super) of_model: Option<Box<ModelResponse>>,
    /// Counts the request as in progress.
    pub(super) active: Option<Active>,
}

impl ResponseProgress {
    /// Looks for the status of a gRPC call in headers or trailers.
    pub(super) fn read_grpc_status(&mut self, headers: ResponseHeaders<'_>) {
        if self.is_grpc {
            self.grpc_status = grpc_status(headers.map()).or(self.grpc_status);
        }
    }
}

/// Waits for the response head while the request body is sent. Passes interim responses on to the client.
pub(super) async fn receive_head(
    downstream: &mut Downstream,
    upstream: &mut Upstream,
    upload: &mut Upload,
    deadlines: &Deadlines,
) -> Result<(), Fault> {
    loop {
        read_response_head(downstream, upstream, upload, deadlines).await?;
        deadlines.record_activity();
        let head = upstream.head();
        if !is_interim(head.status) {
            return Ok(());
        }
        if downstream.accepts_interim() {
            deadlines.set_awaits_reader(true);
            downstream.interim(&head).await?;
            deadlines.set_awaits_reader(false);
        }
    }
}

/// Passes the response on to the client, whose head has been received. The request cannot be sent again afterwards.
pub(super) async fn respond(
    downstream: &mut Downstream,
    mut upstream: Upstream,
    upload: &mut Upload,
    options: &ResponseOptions<'_>,
    deadlines: &Deadlines,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    let now = tokio::time::Instant::now();
    progress.first_byte = Some(now);
    if progress.is_grpc && !is_grpc(upstream.head().headers.map()) {
        // Any client may claim to make a call, and only a backend makes it one.
        deadlines.set_idle(
            now,
            IdleTimeout::of_request(options.limits, options.timeouts).replaced_by(options.idle),
        );
    }
    if !upload.is_read() && downstream.framing() == Framing::Chunked {
        deadlines.set_duplex();
    }
    upload.answered();
    if upstream.head().status == StatusCode::SWITCHING_PROTOCOLS {
        return Box::pin(tunnel::switch(downstream, upstream, upload, options, deadlines, progress)).await;
    }

    let copied = match progress.of_model.take() {
        None => copy_response(downstream, &mut upstream, upload, options, deadlines, progress).await,
        Some(response) => {
            // Boxed: its future would enlarge that of every request.
            Box::pin(async {
                let mut source = response.watch(&mut upstream, &options.connection.shared.metrics);
                copy_response(downstream, &mut source, upload, options, deadlines, progress).await
            })
            .await
        }
    };
    match &copied {
        Ok(()) if upload.is_sent() => upstream.return_to_pool(options.limits),
        Err(Fault::ClientGone) if downstream.can_cancel() => upstream.cancel(),
        Ok(()) | Err(_) => {}
    }
    copied
}

/// Copies the response to the client, while the rest of the request body is sent.
pub(super) async fn copy_response(
    downstream: &mut Downstream,
    source: &mut impl ResponseSource,
    upload: &mut Upload,
    options: &ResponseOptions<'_>,
    deadlines: &Deadlines,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    let ended = source.is_done();
    let mut transforms = Transforms::default();
    let writer = {
        let head = source.head();
        let writer =
            write_head(downstream, &head, Body::Streamed { is_empty: ended }, options, &mut transforms)?;
        progress.status = Some(head.status);
        if head.headers.length().is_none() && is_subscription(downstream, &head) {
            progress.active.iter_mut().for_each(Active::set_endless);
        }
        if progress.is_grpc {
            progress.read_grpc_status(head.headers);
            if !ended && transforms.is_empty() && is_call(downstream, &head) {
                transforms.push(Messages::default());
            }
        }
        writer
    };
    let mut response = pin!(copy_response_body(source, writer, transforms, options, deadlines, progress));
    while !upload.is_sent() {
        tokio::select! {
            biased;
            // The end of the response ends the exchange.
            response = &mut response => return response,
            sent = upload.send(downstream, deadlines) => sent?,
        }
    }
    response.await
}

/// Returns whether a response is a stream that its client will ask for again. The events that follow a POST are its result, and end.
fn is_subscription(downstream: &Downstream, head: &ResponseHead<'_>) -> bool {
    let is_stream = |value: &[u8]| {
        let media_type = value.split(|byte| *byte == b';').next().unwrap_or_default().trim_ascii();
        media_type.eq_ignore_ascii_case(b"text/event-stream")
            || media_type.eq_ignore_ascii_case(b"multipart/x-mixed-replace")
    };
    downstream.request().method == Method::GET && head.headers.any(&header::CONTENT_TYPE, is_stream)
}

/// Returns whether a response is one of gRPC, which can end with a status.
fn is_call(downstream: &Downstream, head: &ResponseHead<'_>) -> bool {
    downstream.is_grpc_call() && is_grpc(head.headers.map()) && !is_grpc_web(head.headers.map())
}

/// Waits for the next response head while the request body is sent.
async fn read_response_head(
    downstream: &mut Downstream,
    upstream: &mut Upstream,
    upload: &mut Upload,
    deadlines: &Deadlines,
) -> Result<(), Fault> {
    let mut head = pin!(upstream.read_head());
    while !upload.is_sent() {
        tokio::select! {
            biased;
            head = &mut head => return head,
            sent = upload.send(downstream, deadlines) => sent?,
        }
    }
    tokio::select! {
        biased;
        head = &mut head => head,
        () = downstream.closed() => Err(Fault::ClientGone),
    }
}

/// Runs the steps of a response, and writes its head. Leaves what the body has to pass in `transforms`.
pub(super) fn write_head(
    downstream: &mut Downstream,
    head: &ResponseHead<'_>,
    body: Body<'_>,
    options: &ResponseOptions<'_>,
    transforms: &mut Transforms,
) -> Result<BodyWriter, Fault> {
    let closing = options.connection.should_close();
    let ended = matches!(body, Body::Streamed { is_empty: true });
    let mut response = Response::new(head, body);
    response.run(options.filters, options.session);
    std::mem::swap(transforms, &mut response.transforms);
    // A transform may make something of an empty body.
    let ended = ended && transforms.is_empty();
    let headers = response.headers();
    let added = &options.filters.added_headers;
    downstream.respond(&ResponseHead { route: options.route, headers, added, ..*head }, ended, closing)
}

/// Copies the response body to the client. Data is flushed when the endpoint pauses or the buffer is full.
pub(super) async fn copy_response_body(
    source: &mut impl ResponseSource,
    mut writer: BodyWriter,
    transforms: Transforms,
    options: &ResponseOptions<'_>,
    deadlines: &Deadlines,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    if !transforms.is_empty() {
        // Boxed: few responses have transforms, and this future would enlarge that of every request.
        let body = OpenBody { transforms, writer };
        return Box::pin(transformed::copy(source, body, options, deadlines, progress)).await;
    }
    let writer = &mut writer;
    let trailers = loop {
        // Checked before flushing, so that the last chunk and the end of the body leave in one write.
        if writer.is_complete() || source.is_done() {
            break None;
        }
        if writer.is_full() {
            flush_to_client(writer, deadlines).await?;
            deadlines.record_activity();
            source.keep_pace_with(writer);
        }
        let chunk = {
            let mut read = pin!(source.read_body());
            poll_fn(|cx| poll_chunk(read.as_mut(), writer, cx)).await?
        };
        deadlines.record_activity();
        match chunk {
            Some(chunk) => write_chunk(writer, chunk, progress)?,
            None => break source.read_trailers().await?,
        }
    };
    if let Some(trailers) = &trailers {
        progress.read_grpc_status(ResponseHeaders::Map(trailers));
    }
    finish_body(writer, trailers, source, options)?;
    flush_to_client(writer, deadlines).await
}

/// Hands a chunk of the response body to a writer that is not full.
#[inline]
pub(super) fn write_chunk(
    writer: &mut BodyWriter,
    chunk: Bytes,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    progress.bytes += chunk.len() as u64;
    writer.write(chunk).map_err(|_| Fault::Upstream("the body is longer than its Content-Length".into()))
}

/// Ends the response body, with the endpoint's trailers if there are any.
#[inline]
pub(super) fn finish_body(
    writer: &mut BodyWriter,
    trailers: Option<HeaderMap>,
    source: &impl ResponseSource,
    options: &ResponseOptions<'_>,
) -> Result<(), Fault> {
    let finished = match trailers {
        Some(trailers) if options.connection.shared.settings.preserve_header_case => {
            writer.finish_with_case(trailers, source.received_trailers())
        }
        trailers => writer.finish(trailers),
    };
    finished.map_err(|_| Fault::Upstream("the body is shorter than its Content-Length".into()))
}

/// Polls for the next chunk of the endpoint. While there is none, sends what is buffered, and fails if the client leaves.
#[inline]
pub(super) fn poll_chunk(
    read: Pin<&mut impl Future<Output = Result<Option<Bytes>, Fault>>>,
    writer: &mut BodyWriter,
    cx: &mut Context<'_>,
) -> Poll<Result<Option<Bytes>, Fault>> {
    if let Poll::Ready(chunk) = read.poll(cx) {
        return Poll::Ready(chunk);
    }
    match writer.poll_flush(cx) {
        Poll::Ready(Err(_)) => return Poll::Ready(Err(Fault::ClientGone)),
        Poll::Ready(Ok(())) | Poll::Pending => {}
    }
    writer.poll_closed(cx).map(|()| Err(Fault::ClientGone))
}

pub(super) async fn flush_to_client(writer: &mut BodyWriter, deadlines: &Deadlines) -> Result<(), Fault> {
    deadlines.set_awaits_reader(true);
    let flushed = writer.flush(deadlines).await;
    deadlines.set_awaits_reader(false);
    flushed.map_err(|_| Fault::ClientGone)
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;
    use tokio::io::AsyncReadExt as _;
    use tokio::net::{TcpListener, TcpStream};

    use super::*;
    use crate::codec::RequestHeader;
    use crate::codec::arrival::Arrival;
    use crate::codec::http1::downstream::Http1Downstream;
    use crate::net::{Conn, Drainer, Inbound};
    use crate::settings::Settings;
    use crate::state::Shared;

    /// A response in memory.
    struct Stored {
        headers: HeaderMap,
        chunks: std::vec::IntoIter<&'static str>,
    }

    impl ResponseSource for Stored {
        fn head(&self) -> ResponseHead<'_> {
            ResponseHead::new(StatusCode::OK, &self.headers)
        }

        fn is_done(&self) -> bool {
            self.chunks.len() == 0
        }

        async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
            Ok(self.chunks.next().map(Bytes::from))
        }

        async fn read_trailers(&mut self) -> Result<Option<HeaderMap>, Fault> {
            Ok(None)
        }

        fn received_trailers(&self) -> &[u8] {
            &[]
        }
    }

    #[tokio::test]
    async fn response_from_memory_passes_the_steps_and_reaches_the_client() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let local = listener.local_addr().expect("bound");
        let mut peer = TcpStream::connect(local).await.expect("open");
        let (tcp, client) = listener.accept().await.expect("open");
        let inbound = Inbound { port: 80, client, local, is_trusted_proxy: false, tls: None };
        let mut filters = PassedFilters::new(Arrival::of(&inbound));
        filters.login_cookies.push(http::HeaderValue::from_static("session=new"));
        let shared = Shared::start(Settings::default(), None).expect("a thread");
        let connection = std::sync::Arc::new(ConnectionContext::new(shared, inbound, Drainer::new().drain()));
        let mut upload = Upload::new(false, &connection);
        let options = ResponseOptions {
            filters: &filters,
            session: None,
            route: None,
            connection: &connection,
            limits: connection.limits(),
            timeouts: &Timeouts::default(),
            idle: None,
        };
        let request = RequestHeader::build("GET", b"/", None).expect("a valid target");
        let request = Http1Downstream::new(request, Framing::None, BytesMut::new(), Conn::tcp(tcp));
        let mut downstream = Downstream::H1(Box::new(request));
        let headers = HeaderMap::from_iter([(header::CONTENT_LENGTH, 11.into())]);
        let mut source = Stored { headers, chunks: vec!["from ", "memory"].into_iter() };
        let mut progress = ResponseProgress::default();

        copy_response(&mut downstream, &mut source, &mut upload, &options, &Deadlines::new(), &mut progress)
            .await
            .expect("the client takes it");
        drop(downstream);

        let mut received = String::new();
        peer.read_to_string(&mut received).await.expect("a response");
        assert!(received.starts_with("HTTP/1.1 200 OK\r\n"), "{received}");
        assert!(received.contains("\r\nset-cookie: session=new\r\n"), "{received}");
        assert!(received.ends_with("\r\n\r\nfrom memory"), "{received}");
        assert_eq!((progress.status, progress.bytes), (Some(StatusCode::OK), 11));
    }
}
