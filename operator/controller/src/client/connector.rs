//! Connections to the API server, directly or through a proxy. The kernel closes those whose peer is gone.
//!
//! kube's own builder has no way to set options of sockets, so this assembles the same layers over another connector.

use std::time::Duration;

use futures::FutureExt;
use http::{Request, Response, Uri};
use hyper::body::Incoming;
use hyper::rt::{Read, Write};
use hyper_util::client::legacy::Client as HttpClient;
use hyper_util::client::legacy::connect::proxy::{SocksV5, Tunnel};
use hyper_util::client::legacy::connect::{Connection, HttpConnector};
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use kube::Config;
use kube::client::{Body, ConfigExt};
use tokio::time::timeout;
use tower::util::BoxService;
use tower::{BoxError, Service, ServiceBuilder, ServiceExt, service_fn};

/// Time limit for connecting, with the handshakes of the proxy and of TLS.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Idle time before the first keepalive probe, and the interval of further ones.
const KEEPALIVE_IDLE: Duration = Duration::from_secs(10);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(5);
/// Number of unanswered probes that close a connection, where there is no `TCP_USER_TIMEOUT`.
const KEEPALIVE_PROBES: u32 = 2;
/// Time after which a connection is closed whose peer acknowledges neither data nor probes.
#[cfg(target_os = "linux")]
const USER_TIMEOUT: Duration = Duration::from_secs(20);
/// Time that an unused connection is kept. A load balancer may answer probes and yet forward nothing, and each pooled connection
/// through it would then cost a request its whole deadline. This is longer than the interval of discovery, which reuses them.
const POOL_IDLE_TIMEOUT: Duration = Duration::from_secs(25);
/// The most bytes that a connection buffers, which also limits the head of a response. Each watch has a connection, and keeps the
/// buffer that its busiest moment needed.
const MAX_READ_BUFFER: usize = 64 * 1024;

/// Sends requests to the API server, with the credentials of a kube `Config`.
pub type Transport = BoxService<Request<Body>, Response<Incoming>, BoxError>;

/// Creates the transport to the API server that a kube `Config` describes.
///
/// Fails if the credentials, the certificates or the proxy's URL are not usable.
pub fn transport(config: &Config) -> Result<Transport, BoxError> {
    let Some(proxy) = proxy(config)? else { return over(tcp(), config) };
    match proxy.uri().scheme_str() {
        Some("socks5") => {
            let mut socks = SocksV5::new(proxy.uri().clone(), tcp());
            if let Some((user, password)) = proxy.raw_auth() {
                socks = socks.with_auth(user.into(), password.into());
            }
            over(socks, config)
        }
        Some("https") => over(tunnel(&proxy, config.rustls_https_connector_with_connector(tcp())?), config),
        _ => over(tunnel(&proxy, tcp()), config),
    }
}

fn proxy(config: &Config) -> Result<Option<Intercept>, BoxError> {
    let Some(url) = &config.proxy_url else { return Ok(None) };
    if !matches!(url.scheme_str(), Some("http" | "https" | "socks5")) {
        // The URL may have a password, so the message leaves it out.
        return Err("the URL of the proxy has to begin with http://, https:// or socks5://".into());
    }
    Ok(Matcher::builder().all(url.to_string()).build_strict()?.intercept(&config.cluster_url))
}

fn tunnel<C>(proxy: &Intercept, connector: C) -> Tunnel<C> {
    let tunnel = Tunnel::new(proxy.uri().clone(), connector);
    match proxy.basic_auth() {
        Some(credentials) => tunnel.with_auth(credentials.clone()),
        None => tunnel,
    }
}

fn tcp() -> HttpConnector {
    let mut connector = HttpConnector::new();
    connector.enforce_http(false);
    connector.set_keepalive(Some(KEEPALIVE_IDLE));
    connector.set_keepalive_interval(Some(KEEPALIVE_INTERVAL));
    connector.set_keepalive_retries(Some(KEEPALIVE_PROBES));
    #[cfg(target_os = "linux")]
    connector.set_tcp_user_timeout(Some(USER_TIMEOUT));
    connector
}

/// Adds TLS, the pool, the server's address and the credentials to a connector.
fn over<C>(connector: C, config: &Config) -> Result<Transport, BoxError>
where
    C: Service<Uri> + Clone + Send + Sync + 'static,
    C::Response: Connection + Read + Write + Send + Unpin + 'static,
    C::Future: Send + 'static,
    C::Error: std::error::Error + Send + Sync + 'static,
{
    let tls = config.rustls_https_connector_with_connector(connector)?;
    let limited = service_fn(move |server: Uri| {
        let connecting = timeout(CONNECT_TIMEOUT, tls.clone().oneshot(server));
        connecting
            .map(|it| it.unwrap_or_else(|_| Err(format!("no connection within {CONNECT_TIMEOUT:?}").into())))
            .boxed()
    });
    let pool: HttpClient<_, Body> = HttpClient::builder(TokioExecutor::new())
        .pool_timer(TokioTimer::new())
        .pool_idle_timeout(POOL_IDLE_TIMEOUT)
        .http1_max_buf_size(MAX_READ_BUFFER)
        .build(limited);
    let service = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .option_layer(config.auth_layer()?)
        .layer(config.extra_headers_layer()?)
        .map_err(BoxError::from)
        .service(pool);
    Ok(BoxService::new(service))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};

    use super::*;

    async fn listen() -> (TcpListener, String) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address").to_string();
        (listener, address)
    }

    fn config(server: &str, proxy: &str) -> Config {
        let authority = rcgen::generate_simple_self_signed(["api.test".to_owned()]).expect("a certificate");
        let mut config = Config::new(format!("http://{server}").parse().expect("a URL"));
        config.root_cert = Some(vec![authority.cert.der().to_vec()]);
        config.proxy_url = Some(proxy.parse().expect("a URL"));
        config.auth_info.token = Some("secret".to_owned().into());
        config
    }

    /// Sends a request in the background, and returns the connection that it leads to.
    async fn connection_to(listener: &TcpListener, config: &Config) -> TcpStream {
        let request = Request::get("/version").body(Body::empty()).expect("a request");
        tokio::spawn(transport(config).expect("a transport").oneshot(request));
        let accepted = timeout(Duration::from_secs(30), listener.accept()).await;
        accepted.expect("the client connects here").expect("a connection").0
    }

    async fn head(stream: &mut TcpStream) -> String {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(stream.read_u8().await.expect("a whole head").into());
        }
        head
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn sockets_have_keepalive_and_a_user_timeout() {
        let (_listener, address) = listen().await;
        let stream = tcp().oneshot(format!("https://{address}").parse::<Uri>().expect("a URL")).await;
        let stream = stream.expect("a connection").into_inner();
        let socket = socket2::SockRef::from(&stream);
        assert!(socket.keepalive().expect("the option can be read"));
        assert_eq!(socket.tcp_user_timeout().expect("the option can be read"), Some(USER_TIMEOUT));
    }

    #[tokio::test]
    async fn http_proxy_gets_its_credentials_and_the_server_gets_the_token() {
        let ((proxy, address), (_server, server)) = (listen().await, listen().await);
        let config = config(&server, &format!("http://user:p%40ss@{address}"));
        let mut stream = connection_to(&proxy, &config).await;
        let connect = head(&mut stream).await;
        assert!(connect.starts_with(&format!("CONNECT {server} ")), "{connect}");
        assert!(connect.contains("Basic dXNlcjpwQHNz"), "{connect}");
        stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await.expect("the client reads");
        let request = head(&mut stream).await;
        assert!(request.starts_with("GET /version ") && request.contains("Bearer secret"), "{request}");
    }

    #[tokio::test]
    async fn proxy_is_greeted_in_the_protocol_of_its_scheme() {
        // The first byte is the version of SOCKS, or the type of a TLS handshake record.
        for (scheme, first_byte) in [("socks5", 5), ("https", 22)] {
            let ((proxy, address), (_server, server)) = (listen().await, listen().await);
            let mut stream = connection_to(&proxy, &config(&server, &format!("{scheme}://{address}"))).await;
            assert_eq!(stream.read_u8().await.expect("a greeting"), first_byte);
        }
    }

    #[test]
    fn proxy_of_an_unknown_scheme_is_refused_without_its_password() {
        let error = proxy(&config("api.test", "ftp://user:password@proxy.test")).expect_err("it is refused");
        assert!(!error.to_string().contains("password"), "{error}");
    }
}
