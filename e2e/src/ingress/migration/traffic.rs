//! The requests that the example has to serve or to refuse, and clients that keep sending them.

use std::cell::{Cell, RefCell};
use std::net::Ipv4Addr;
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use http::header::{CONNECTION, COOKIE, LOCATION};
use http::{Request, Response};
use http_body_util::Full;
use tokio::time::sleep;

use super::client::{Client, Connection, OFFICE, STRANGER};
use super::login::{self, USER};
use crate::cluster::Error;

/// In the URL of each request that no backend may get.
pub const FORBIDDEN: &str = "forbidden";
/// The limit for bodies in the Ingress `api`.
const LIMIT: usize = 16 * 1024;
/// The header that follows from the ConfigMap.
const HSTS: &str = "max-age=86400; includeSubDomains";
/// How many requests a connection has. Some connections are open while the hosts move, and others are opened.
const REQUESTS: usize = 30;
/// The pause of each client before a request, and that before a login.
const PAUSE: Duration = Duration::from_millis(100);
const LOGIN_PAUSE: Duration = Duration::from_millis(500);

/// A request, and the response that ingress-nginx gives.
pub struct Case {
    pub what: &'static str,
    from: Ipv4Addr,
    url: &'static str,
    cookies: String,
    body: usize,
    status: u16,
    /// What the body or the header `Location` has.
    parts: &'static [&'static str],
}

/// Returns all cases. `session` has the cookies of a browser that has logged in.
pub fn cases(session: &str) -> [Case; 10] {
    const ADMIN: &str = "https://admin.example.com/forbidden";
    const SIGN_IN: &[&str] = &["https://login.example.com/oauth2/start?rd=https://admin.example.com"];
    let case = |what, url, status, parts: &'static [&'static str]| Case {
        what,
        from: OFFICE,
        url,
        cookies: String::new(),
        body: 0,
        status,
        parts,
    };
    let with_session = |case| Case { cookies: session.into(), ..case };
    let api: &[&str] = &["\"pod\": \"api-", "\"path\": \"/v2/orders?page=2\""];
    let orders = "https://shop.example.com/api/orders?page=2";
    let upload = "https://shop.example.com/api/forbidden";
    [
        Case {
            from: STRANGER,
            body: LIMIT + 1,
            ..case(
                "the shop is open, with a higher limit",
                "https://shop.example.com/cart",
                200,
                &["\"pod\": \"web-"],
            )
        },
        case(
            "HTTP is redirected",
            "http://shop.example.com/forbidden",
            308,
            &["https://shop.example.com/forbidden"],
        ),
        case("a path is rewritten", orders, 200, api),
        Case { body: LIMIT, ..case("a body at the limit is served", orders, 200, api) },
        Case { body: LIMIT + 1, ..case("a larger body is refused", upload, 413, &[]) },
        with_session(case(
            "a session is admitted",
            "https://admin.example.com/",
            200,
            &["\"pod\": \"admin-", USER],
        )),
        case("a client without a session is sent to the login", ADMIN, 302, SIGN_IN),
        Case {
            cookies: "_oauth2_proxy=made-up".into(),
            ..case("so is an invalid session", ADMIN, 302, SIGN_IN)
        },
        Case {
            from: STRANGER,
            ..with_session(case("a session from another address is refused", ADMIN, 403, &[]))
        },
        Case { from: STRANGER, ..case("so is that address without a session", ADMIN, 403, &[]) },
    ]
}

impl Case {
    /// Sends the request on a new connection.
    ///
    /// Fails unless it gets the right response.
    pub async fn check(&self, client: &Client) -> Result<(), Error> {
        let mut connection = client.connect(self.from, &self.url.parse()?, false).await?;
        self.judge(&self.send(&mut connection).await?)
    }

    async fn send(&self, connection: &mut Connection) -> Result<Response<String>, Error> {
        let mut request = Request::builder().method(if self.body > 0 { "POST" } else { "GET" }).uri(self.url);
        if !self.cookies.is_empty() {
            request = request.header(COOKIE, &self.cookies);
        }
        connection.send(request.body(Full::new(Bytes::from(vec![b'a'; self.body])))?).await
    }

    fn judge(&self, response: &Response<String>) -> Result<(), Error> {
        let header = |name: &str| response.headers().get(name).and_then(|it| it.to_str().ok());
        let (status, text) = (response.status(), header(LOCATION.as_str()).unwrap_or(response.body()));
        if status != self.status || !self.parts.iter().all(|part| text.contains(part)) {
            return Err(format!("status {status} with {text:.200}").into());
        }
        match header("strict-transport-security") {
            found if self.is_secure() && found != Some(HSTS) => Err(format!("HSTS is {found:?}").into()),
            _ => Ok(()),
        }
    }

    fn is_secure(&self) -> bool {
        self.url.starts_with("https:")
    }
}

/// What became of the requests so far.
#[derive(Default)]
pub struct Traffic {
    /// What is being done to the cluster, to name it with each failure.
    pub step: Cell<&'static str>,
    pub is_ending: Cell<bool>,
    pub sent: Cell<usize>,
    /// How many of the requests have to be refused or redirected.
    pub forbidden: Cell<usize>,
    pub logins: Cell<usize>,
    /// The requests and logins without the right response.
    pub lost: RefCell<Vec<String>>,
    /// The requests that were served, and must not be.
    pub admitted: RefCell<Vec<String>>,
}

impl Traffic {
    /// Sends each case over HTTP/1.1 and HTTP/2, and logs in again and again, until `is_ending` is set.
    pub async fn run(&self, client: &Client, cases: &[Case]) {
        let secure = cases.iter().filter(|case| case.is_secure()).map(|case| (case, true));
        let all = cases.iter().map(|case| (case, false)).chain(secure);
        let requests = all.map(|(case, is_http2)| async move {
            while !self.is_ending.get() {
                if let Err(error) = self.use_connection(client, case, is_http2).await {
                    self.lose(&format!("{} (HTTP/2: {is_http2})", case.what), &error);
                    sleep(PAUSE).await;
                }
            }
        });
        let logins = async {
            while !self.is_ending.get() {
                self.logins.update(|count| count + 1);
                if let Err(error) = login::log_in(client).await {
                    self.lose("a login", &error);
                }
                sleep(LOGIN_PAUSE).await;
            }
        };
        tokio::join!(join_all(requests), logins);
    }

    async fn use_connection(&self, client: &Client, case: &Case, is_http2: bool) -> Result<(), Error> {
        let mut connection = client.connect(case.from, &case.url.parse()?, is_http2).await?;
        let is_forbidden = case.url.contains(FORBIDDEN);
        for _ in 0..REQUESTS {
            sleep(PAUSE).await;
            self.sent.update(|count| count + 1);
            self.forbidden.update(|count| count + usize::from(is_forbidden));
            let response = case.send(&mut connection).await?;
            if is_forbidden && response.status().is_success() {
                self.admitted.borrow_mut().push(format!("{}: {}", self.step.get(), case.what));
            } else {
                case.judge(&response)?;
            }
            if response.headers().get(CONNECTION).is_some_and(|it| it == "close") {
                break;
            }
        }
        Ok(())
    }

    fn lose(&self, what: &str, error: &Error) {
        self.lost.borrow_mut().push(format!("{}: {what}: {error:?}", self.step.get()));
    }
}
