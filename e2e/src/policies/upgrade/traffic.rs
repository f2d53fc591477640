//! The requests that both releases have to serve or to refuse, and clients that keep sending them.

use std::cell::{Cell, RefCell};
use std::net::SocketAddr;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::join_all;
use postern_dataplane_support::provider::KEY;
use tokio::time::sleep;

use crate::cluster::Error;
use crate::policies::provider::{claims, cookies, log_in};
use crate::report::Report;
use crate::request::get;

/// The pause of each client before a request.
const PAUSE: Duration = Duration::from_millis(50);
/// The issuer in `fixture.yaml`, and the host that needs a login.
const ISSUER: &str = "main";
const LOGIN_HOST: &str = "session.test";

/// A request, and the status of its response.
pub struct Case {
    host: &'static str,
    header: Option<(&'static str, String)>,
    status: u16,
}

impl Case {
    /// Returns a request that each guard admits, and those that it refuses. The session begins now.
    pub async fn all(gateway: SocketAddr) -> Result<Vec<Self>, Error> {
        let case = |host, header, status| Self { host, header, status };
        let bearer = |token: String| Some(("Authorization", format!("Bearer {token}")));
        let basic = |pair: &str| Some(("Authorization", format!("Basic {}", BASE64_STANDARD.encode(pair))));
        Ok(vec![
            case("key.test", Some(("X-API-Key", "key-of-acme".to_owned())), 200),
            case("key.test", None, 401),
            case("token.test", bearer(KEY.sign(&claims(ISSUER, ""))), 200),
            case("token.test", bearer(KEY.forge(&claims(ISSUER, ""))), 401),
            Self::new_session(gateway).await?,
            case(LOGIN_HOST, None, 401),
            case("ingress.test", None, 200),
            case("password.test", basic("ann:tulip"), 200),
            case("password.test", None, 401),
            case("office.test", None, 403),
        ])
    }

    /// Returns the requests that the policies of `newer.yaml` stop, and one that they let pass.
    pub fn of_newer_policies() -> [Self; 3] {
        [
            Self { host: "cached.test", header: None, status: 200 },
            Self { host: "cached.test", header: Some(("Content-Length", "2048".to_owned())), status: 413 },
            // The backend has no TLS, so only a request in cleartext would succeed.
            Self { host: "encrypted.test", header: None, status: 502 },
        ]
    }

    /// Logs in, and returns a request with the cookies of that login, which it never renews.
    pub async fn new_session(gateway: SocketAddr) -> Result<Self, Error> {
        let response = log_in(gateway, LOGIN_HOST).await?;
        if response.status != 302 {
            return Err(format!("a login ends with the status {}", response.status).into());
        }
        Ok(Self { host: LOGIN_HOST, header: Some(("Cookie", cookies(&response))), status: 200 })
    }

    /// Sends the request once. Fails for another status, and if it is served without the rate limit of the Gateway.
    pub async fn send(&self, gateway: SocketAddr) -> Result<(), Error> {
        let Self { host, header, status } = self;
        let headers = Vec::from_iter(header.iter().map(|(name, value)| (*name, value.as_str())));
        let response = get(gateway, host, "/", &headers).await.map_err(|error| format!("{host}: {error}"))?;
        if response.status != *status {
            return Err(format!("{host} responds with {} instead of {status}", response.status).into());
        }
        if *status == 200 && response.header("RateLimit-Policy").is_none() {
            return Err(format!("{host} responds without a rate limit").into());
        }
        Ok(())
    }
}

/// What became of the requests so far.
#[derive(Default)]
pub struct Traffic {
    /// What is being done to the cluster, to name it with each failure.
    pub step: Cell<&'static str>,
    pub is_ending: Cell<bool>,
    pub sent: Cell<usize>,
    failures: RefCell<Vec<String>>,
}

impl Traffic {
    /// Repeats each case, and new logins, until `is_ending` is set.
    pub async fn run(&self, gateway: SocketAddr, cases: &[Case]) {
        // During a rollout, the three requests of a login reach pods of both releases.
        let logins = self.repeat(async || Case::new_session(gateway).await?.send(gateway).await);
        tokio::join!(self.repeat_each(gateway, cases), logins);
    }

    /// Does the same without logins.
    pub async fn repeat_each(&self, gateway: SocketAddr, cases: &[Case]) {
        join_all(cases.iter().map(|case| self.repeat(async move || case.send(gateway).await))).await;
    }

    async fn repeat(&self, send: impl AsyncFn() -> Result<(), Error>) {
        while !self.is_ending.get() {
            if let Err(error) = send().await {
                self.failures.borrow_mut().push(format!("{}: {error}", self.step.get()));
            }
            self.sent.update(|count| count + 1);
            sleep(PAUSE).await;
        }
    }

    /// Checks that each request has got its response at the first attempt.
    pub fn check(&self, report: &mut Report) {
        let failures = self.failures.borrow();
        report.check(
            format!(
                "none of {} requests is lost or admitted wrongly, and the first session stays valid",
                self.sent.get()
            ),
            failures.is_empty(),
            format!("{} have failed, such as {:?}", failures.len(), &failures[..failures.len().min(10)]),
        );
    }
}
