//! Requests and responses over HTTP/3 whose bodies are streamed, as those of hyper's clients are.

use std::error::Error;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use futures::future::{BoxFuture, Fuse, FutureExt};
use h3::client::RequestStream;
use http::{Request, Response};
use http_body_util::BodyExt;
use hyper::body::{Body, Frame};

use super::{Code, Http3, StreamError};

/// The body of a response. Reading it also sends the rest of the request, and dropping it cancels both.
pub struct Download {
    stream: RequestStream<h3_quinn::RecvStream, Bytes>,
    has_all_data: bool,
    upload: Fuse<BoxFuture<'static, ()>>,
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
        let (head, body) = request.into_parts();
        let (sending, mut stream) = self.send(Request::from_parts(head, ())).await?.split();
        // An early response may stop the upload. The response shows all other failures.
        let mut upload = Upload { stream: sending, is_whole: false }.send(body).map(drop).boxed().fuse();
        loop {
            let head = tokio::select! {
                biased;
                () = &mut upload => continue,
                head = stream.recv_response() => head?,
            };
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
    async fn send<B>(mut self, mut body: B) -> Result<(), Box<dyn Error + Send + Sync>>
    where
        B: Body<Data = Bytes, Error: Error + Send + Sync> + Send + Unpin + 'static,
    {
        while let Some(frame) = body.frame().await {
            match frame?.into_data() {
                Ok(data) => self.stream.send_data(data).await?,
                Err(other) => self.stream.send_trailers(other.into_trailers().unwrap_or_default()).await?,
            }
        }
        self.stream.finish().await?;
        self.is_whole = true;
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
        let _ = this.upload.poll_unpin(context);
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
