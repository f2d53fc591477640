//! The clients of both tenants. Each request has a task, which enters what it sees in the journal.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::error::Error;
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Response};
use http_body_util::BodyExt;
use hyper::client::conn::{http1, http2};
use hyper_util::rt::TokioIo;
use postern_dataplane_support::client::{Io, tls_over};
use postern_dataplane_support::{Http3, any_certificate, report};
use socket2::SockRef;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinHandle;

use super::body::{self, Body, Feed};
use super::handler::Fallible;
use super::identity::{Browser, bearer};
use super::journal::{Head, Outcome, Request, Shared};
use super::pod::stop;
use super::rest::{Executor, spawn};
use super::{BODY_SHARE, quic};
use crate::steps::{Kind, Order, Route, Via};

pub struct Clients {
    journal: Shared,
    shared: Option<Multiplexed>,
    /// The socket for HTTP/3, if the history has that.
    endpoint: Option<quinn::Endpoint>,
    tasks: BTreeMap<usize, JoinHandle<()>>,
    stalled: Stalled,
}

/// The connection that both tenants share.
#[derive(Clone)]
enum Multiplexed {
    Http2(http2::SendRequest<Body>),
    Http3(Box<Http3>),
}

/// The uploads that have a byte left, by the ID of their request.
type Stalled = Rc<RefCell<BTreeMap<usize, Feed>>>;

/// The client of one request. It enters the outcome when it is dropped.
struct Client {
    id: usize,
    outcome: Outcome,
    journal: Shared,
    stalled: Stalled,
}

impl Clients {
    pub fn new(journal: &Shared, has_http3: bool) -> Self {
        let endpoint = has_http3.then(quic::endpoint);
        Self {
            journal: Rc::clone(journal),
            shared: None,
            endpoint,
            tasks: BTreeMap::new(),
            stalled: Rc::default(),
        }
    }

    /// Begins to send a request, and returns its ID.
    pub async fn open(&mut self, gateway: SocketAddr, order: Order) -> usize {
        if order.via == Via::Http2 && self.shared.is_none() {
            self.shared = Some(self.connect_shared(gateway).await.expect("a connection"));
        }
        let mut journal = self.journal.borrow_mut();
        let (id, began) = (journal.requests.len(), journal.now());
        report(format!("  request {id} is sent"));
        let browser = (order.route == Route::One && !order.is_forbidden).then_some(&mut journal.browser);
        let entry = Request {
            id,
            order,
            began,
            session: browser.as_ref().and_then(|browser| browser.logged_in),
            is_stalled: order.stalls,
            is_cut: false,
            head: None,
            received: 0,
            end: None,
        };
        let request = self.message(&entry, browser);
        journal.requests.push(entry);
        let (journal, stalled) = (Rc::clone(&self.journal), Rc::clone(&self.stalled));
        let client = Client { id, outcome: Outcome::Cancelled, journal, stalled };
        let shared = self.shared.clone().filter(|_| order.via == Via::Http2);
        let has_tls = self.endpoint.is_some();
        let task = spawn(async move {
            let ended = match shared {
                Some(Multiplexed::Http3(shared)) => client.receive(shared.exchange(request).await).await,
                Some(Multiplexed::Http2(mut shared)) => {
                    client.receive(shared.send_request(request).await).await
                }
                None => client.over_http1(gateway, has_tls, order, request).await,
            };
            client.end(&ended);
        });
        // The handle of a task keeps some of its memory.
        self.tasks.retain(|_, task| !task.is_finished());
        self.tasks.insert(id, task);
        id
    }

    async fn connect_shared(&self, gateway: SocketAddr) -> Fallible<Multiplexed> {
        if let Some(endpoint) = &self.endpoint {
            return Ok(Multiplexed::Http3(Box::new(quic::connect(endpoint, gateway).await?)));
        }
        let (sender, connection) =
            http2::handshake(Executor, TokioIo::new(connect(gateway, 1, true).await?)).await?;
        spawn(connection);
        Ok(Multiplexed::Http2(sender))
    }

    fn message(&self, entry: &Request, browser: Option<&mut Browser>) -> http::Request<Body> {
        let Request { id, order, .. } = *entry;
        let mut head = http::Request::builder()
            .header("x-id", id)
            .header("accept-encoding", "zstd, gzip")
            .header("authorization", bearer(order.is_forbidden))
            .header("x-role", if order.is_forbidden { "guest" } else { "staff" });
        let mut target = format!("{}?{}", entry.path(), entry.mark());
        if order.shared.is_some() {
            // Every service gets this header.
            (target, head) = (entry.path(), head.header("via", format!("1.1 {}", entry.mark())));
        }
        if let Some(browser) = browser {
            if let Some(cookies) = browser.cookies() {
                head = head.header("cookie", cookies);
            }
            if let Some(query) = browser.callback.take_if(|_| order.kind == Kind::Callback) {
                target = format!("{target}&{query}");
            }
        }
        if matches!(order.kind, Kind::Navigation | Kind::Callback) {
            head = head.header("sec-fetch-mode", "navigate");
        }
        let host = if order.kind == Kind::Exempt { "open.shop.test" } else { "shop.test" };
        head = match order.via {
            Via::Http2 if self.endpoint.is_some() => head.uri(format!("https://{host}{target}")),
            Via::Http2 => head.uri(format!("http://{host}{target}")),
            Via::Http1 | Via::WebSocket => head.uri(target).header("host", host),
        };
        if order.via == Via::WebSocket {
            head = head.header("connection", "upgrade").header("upgrade", "websocket");
        }
        let (feed, body) = body::channel();
        if order.upload > 0 {
            head = if order.is_chunked { head } else { head.header("content-length", order.upload) }
                .method("POST");
            feed.fill(order.upload - usize::from(order.stalls));
        }
        if order.stalls {
            self.stalled.borrow_mut().insert(id, feed);
        }
        head.body(body).expect("a valid request")
    }

    /// Sends the rest of an upload, if it has stalled.
    pub fn resume(&self, id: usize) {
        if let Some(feed) = self.stalled.borrow_mut().remove(&id) {
            self.journal.borrow_mut().requests[id].is_stalled = false;
            feed.fill(1);
        }
    }

    pub async fn cancel(&mut self, id: usize) {
        stop(self.tasks.remove(&id)).await;
    }

    /// Lets the shared connection close with its last stream. The next request makes another.
    pub fn retire_connection(&mut self) {
        self.shared = None;
    }
}

impl Client {
    async fn over_http1(
        &self,
        gateway: SocketAddr,
        has_tls: bool,
        order: Order,
        request: http::Request<Body>,
    ) -> Fallible<()> {
        // Budgets tell clients apart by their address. A FIN behind a large upload would never leave the client's socket.
        let host = if order.route == Route::Quiet { 2 } else { 1 };
        let resets = order.reply.is_some() || order.is_chunked || order.upload > BODY_SHARE / 32;
        let tcp = connect(gateway, host, resets).await?;
        let stream: Box<dyn Io> = match has_tls {
            true => Box::new(tls_over(tcp, &any_certificate::client(&[]), "shop.test").await?),
            false => Box::new(tcp),
        };
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        let driving = async {
            let _ = connection.with_upgrades().await;
            std::future::pending().await
        };
        tokio::select! {
            biased;
            ended = async { self.receive(sender.send_request(request).await).await } => ended,
            never = driving => never,
        }
    }

    async fn receive<B>(&self, response: Result<Response<B>, B::Error>) -> Fallible<()>
    where
        B: hyper::body::Body<Data = Bytes, Error: Error + Send + Sync + 'static> + Unpin,
    {
        let mut response = response?;
        let (status, headers) = (response.status().as_u16(), response.headers());
        let cache = headers.get("cache-status").map(|value| format!(" with {value:?}"));
        report(format!("  request {} gets {status}{}", self.id, cache.unwrap_or_default()));
        let call = headers.get("x-call").and_then(|value| value.to_str().ok()?.parse().ok());
        let head = Head { status, call, is_compressed: headers.contains_key("content-encoding") };
        self.enter(head, headers);
        let count = |bytes| self.journal.borrow_mut().requests[self.id].received += bytes;
        if status == 101 {
            count(TokioIo::new(hyper::upgrade::on(response).await?).read_to_end(&mut Vec::new()).await?);
            return Ok(());
        }
        while let Some(frame) = response.frame().await {
            count(frame?.data_ref().map_or(0, Bytes::len));
        }
        Ok(())
    }

    fn enter(&self, head: Head, headers: &HeaderMap) {
        let journal = &mut *self.journal.borrow_mut();
        let request = &mut journal.requests[self.id];
        request.head = Some(head);
        journal.browser.receive(headers);
        if request.order.kind == Kind::Callback && head.status == 302 {
            journal.browser.logged_in = Some(request.began);
        }
    }

    fn end(mut self, ended: &Fallible<()>) {
        self.outcome = if ended.is_ok() { Outcome::Complete } else { Outcome::Broken };
        if let Err(error) = ended {
            report(format!("  request {} fails with {error:?}", self.id));
        }
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        report(format!("  request {} is {:?}", self.id, self.outcome));
        let mut journal = self.journal.borrow_mut();
        journal.requests[self.id].end = Some((self.outcome, journal.now()));
        if let Some(feed) = self.stalled.borrow_mut().remove(&self.id) {
            feed.break_off();
        }
    }
}

/// Connects from `127.0.0.HOST`. `resets` says whether the connection ends with RST instead of FIN.
async fn connect(gateway: SocketAddr, host: u8, resets: bool) -> Fallible<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.set_nodelay(true)?;
    SockRef::from(&socket).set_linger(resets.then_some(Duration::ZERO))?;
    if host != 1 {
        socket.bind(([127, 0, 0, host], 0).into())?;
    }
    Ok(socket.connect(gateway).await?)
}
