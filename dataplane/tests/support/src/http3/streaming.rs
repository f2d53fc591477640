//! Requests and responses over HTTP/3 whose bodies are streamed, as those of hyper's clients are.

use std::error::Error;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use futures::future::{BoxFuture, Fuse, FutureExt};
use h3::client::RequestStream;
use http::header::EXPECT;
use http::{Request, Response, StatusCode};
use http_body_util::BodyExt;
use hyper::body::{Body, Frame};

use super::{Code, Http3, StreamError};

/// The body of a response. Reading it also sends the rest of the request, and dropping it cancels both.
pub struct Download {
    stream: RequestStream<h3_quinn::RecvStream, Bytes>,
    has_all_data: bool,
    upload: Fuse<BoxFuture<'static, Result<(), StreamError>>>,
    _connection: Http3,
}

/// Resets a request unless all of it was sent. quinn would end it as if it were whole.
struct Upload {
    stream: RequestStream<h3_quinn::SendStream<Bytes>, Bytes>,
    is_whole: bool,
}

impl Http3 {
    /// Sends a request, and returns the final response as soon as its head has arrived.
    pub async fn exchange<B>(&self, request: Request<B>) -> Result<Response<Download>, StreamError>
    where
        B: Body<Data = Bytes, Error: Error + Send + Sync> + Send + Unpin + 'static,
    {
        let mut may_upload = !request.headers().contains_key(EXPECT);
        let (head, body) = request.into_parts();
        let (sending, mut stream) = self.send(Request::from_parts(head, ())).await?.split();
        let mut upload = Upload { stream: sending, is_whole: false }.send(body).boxed().fuse();
        loop {
            let head = tokio::select! {
                biased;
                sent = &mut upload, if may_upload => {
                    sent?;
                    continue;
                }
                head = stream.recv_response() => head?,
            };
            may_upload |= head.status() == StatusCode::CONTINUE;
            if !head.status().is_informational() {
                return Ok(head.map(|()| Download {
                    stream,
                    has_all_data: false,
                    upload,
                    _connection: self.clone(),
                }));
            }
        }
    }
}

impl Upload {
    /// Fails only if the body does. An early response may stop the stream, and the response shows all other failures.
    async fn send<B>(mut self, mut body: B) -> Result<(), StreamError>
    where
        B: Body<Data = Bytes, Error: Error + Send + Sync> + Send + Unpin + 'static,
    {
        while let Some(frame) = body.frame().await {
            let sent = match frame.map_err(|error| StreamError::Undefined(Box::new(error)))?.into_data() {
                Ok(data) => self.stream.send_data(data).await,
                Err(other) => self.stream.send_trailers(other.into_trailers().unwrap_or_default()).await,
            };
            if sent.is_err() {
                return Ok(());
            }
        }
        self.is_whole = self.stream.finish().await.is_ok();
        Ok(())
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        if !self.is_whole {
            self.stream.stop_stream(Code::H3_REQUEST_CANCELLED);
        }
    }
}

impl Body for Download {
    type Data = Bytes;
    type Error = StreamError;

    fn poll_frame(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, StreamError>>> {
        let this = self.get_mut();
        if let Poll::Ready(sent) = this.upload.poll_unpin(context) {
            sent?;
        }
        if !this.has_all_data {
            if let Some(mut data) = ready!(this.stream.poll_recv_data(context))? {
                return Poll::Ready(Some(Ok(Frame::data(data.copy_to_bytes(data.remaining())))));
            }
            this.has_all_data = true;
        }
        let trailers = ready!(this.stream.poll_recv_trailers(context))?;
        Poll::Ready(trailers.map(Frame::trailers).map(Ok))
    }
}
