//! `postern route`: explains how a request, a connection or a datagram is routed.

mod trace;
mod view;

use std::net::IpAddr;

use http::Method;
use postern_explain::route::{self, Claim, ExplainConnection, ExplainRequest, Header, ask, ask_connection};
use postern_input::folder::{Forgotten, forgotten_file};
use postern_input::name::GatewayName;
use postern_input::origin::Origin;
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};

const HELP: &str = "\
No request is sent. The output lists each candidate rule with the reason why it matches or not, and then the filters, backends \
and policy settings of the winner. The exit code is 1 unless the request is forwarded or redirected.

Each AccessPolicy that covers the request is listed with its verdict. Credentials in headers are not checked: use --user or \
--claim. A login answers 302 to a browser that navigates (-H 'accept: text/html'), and 401 to other clients. A check that \
depends on an authorization service, or on an address that you do not give, is assumed to pass.

Each limit of a RateLimitPolicy that counts the request is listed too. The request is assumed to be within it.

Examples:
  postern route -f quickstart.yaml http://cafe.localhost/menu
  postern route -f quickstart.yaml POST http://cafe.localhost/menu -H 'x-beta: please'
  # What AccessPolicies make of a user from one address
  postern route -f manifests/ https://shop.test/admin --user ann --client 10.1.2.3
  # Where a token with these claims gets
  postern route -f manifests/ https://shop.test/api --claim groups=staff --claim plan=gold
  # What the backend gets behind a load balancer that ends TLS
  postern route -f manifests/ http://shop.test/ --proxy 10.0.0.2 -H 'x-forwarded-proto: https' --trace
  # A TLS connection in a cluster
  postern route --cluster --sni db.example.com";

/// Explain how a request, a TCP or TLS connection, or a UDP datagram is routed
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Request method. If you leave it out, it is GET
    #[arg(value_parser = method_or_url)]
    method: Option<String>,
    /// Request URL, such as `https://shop.test:8443/api`. Its port is the port of the listener in the Gateway, not the one that
    /// `postern serve` opens for it
    #[arg(value_parser = method_or_url)]
    url: Option<String>,
    /// Request method, as with curl
    #[arg(short = 'X', long, value_name = "METHOD", value_parser = route::method)]
    request: Option<Method>,
    /// Request header, or one that the authorization service of the listener responds with. Can be repeated
    #[arg(short = 'H', long = "header", value_name = "NAME: VALUE")]
    headers: Vec<Header>,
    /// Explain a TCP connection to this port instead of a request
    #[arg(long, value_name = "PORT", conflicts_with_all = ["method", "request", "headers"])]
    tcp: Option<u16>,
    /// Explain a UDP datagram to this port instead of a request
    #[arg(long, value_name = "PORT", conflicts_with_all = ["method", "request", "headers", "tcp", "sni"])]
    udp: Option<u16>,
    /// Explain a TLS connection with this server name instead of a request. The port is 443 unless you set --tcp
    #[arg(long, value_name = "SERVER_NAME", conflicts_with_all = ["method", "request", "headers"])]
    sni: Option<String>,
    /// IP address of the client, for policies that name networks. Behind a trusted proxy, this is the address that it reports
    #[arg(long, value_name = "ADDRESS")]
    client: Option<IpAddr>,
    /// IP address of the proxy that connects to the Gateway. It names --client in X-Forwarded-For. Without this option, a request
    /// with headers of proxies is assumed to come from one of the Gateway's `trustedProxies`, if it has any
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["tcp", "udp", "sni"])]
    proxy: Option<IpAddr>,
    /// Explain a request over HTTP/2 instead of HTTP/1.1
    #[arg(long, conflicts_with_all = ["tcp", "udp", "sni"])]
    http2: bool,
    /// Explain a request over HTTP/3, or why the listener does not offer it
    #[arg(long, conflicts_with_all = ["tcp", "udp", "sni", "http2"])]
    http3: bool,
    /// Also show each step of the request, the exact head that the backend gets, and what is assumed. json and yaml always have
    /// them
    #[arg(long, conflicts_with_all = ["tcp", "udp", "sni"])]
    trace: bool,
    /// Assume that the request has valid credentials of this user, API key name or certificate principal
    #[arg(long, value_name = "NAME", conflicts_with_all = ["tcp", "udp", "sni"])]
    user: Option<String>,
    /// Assume that the request has a valid token or login with this claim. Can be repeated, and a repeated name is a list. `sub` is
    /// --user, and `iss` and `aud` are the expected ones, unless you set them
    #[arg(long = "claim", value_name = "NAME=VALUE", conflicts_with_all = ["tcp", "udp", "sni"])]
    claims: Vec<Claim>,
    /// Gateway to use, as NAME or NAMESPACE/NAME. Needed if several Gateways have a listener for the port and host
    #[arg(long)]
    gateway: Option<GatewayName>,
    /// Output format
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints how the request is routed. Returns `Findings` unless it is forwarded or redirected.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let request = args.request()?;
    let input = args.origin.load()?;
    let named = args.gateway.as_ref().map(|name| name.find(&input, args.origin.namespace())).transpose()?;
    let explained = match &request {
        Some(request) => ask(&input, named.as_ref(), request)?,
        None => {
            let connection = ExplainConnection::new(args.tcp, args.udp, args.sni.as_deref(), args.client);
            ask_connection(&input, named.as_ref(), &connection)?
        }
    };
    let trace = explained.trace.as_ref().filter(|_| args.trace).map(trace::text).unwrap_or_default();
    postern_output::print(args.output, || &explained, || view::text(&explained) + &trace)?;
    if explained.is_unknown() {
        return Ok(Verdict::Incomplete);
    }
    Ok(Verdict::of(&input, !explained.is_served || input.is_unservable))
}

impl Args {
    /// Returns the HTTP request to explain, or `None` if the user asks about a connection or a datagram.
    ///
    /// The positional arguments are `[METHOD] URL`, so a single one, which clap puts into `method`, is the URL. clap's own
    /// support for an optional first argument works only if no option stands between the two.
    fn request(&self) -> Result<Option<ExplainRequest>, Failure> {
        let usage = |fact| Failure::Usage(Message::new(fact));
        let (method, url) = match (&self.method, &self.url) {
            (Some(method), Some(url)) => (Some(route::method(method).map_err(usage)?), url),
            (Some(url), None) if !url.chars().all(char::is_alphabetic) => (None, url),
            _ if self.tcp.or(self.udp).is_some() || self.sni.is_some() => return Ok(None),
            _ => {
                let hint = "add a URL such as http://cafe.localhost/menu, or use --tcp, --udp or --sni";
                return Err(Failure::Usage(Message::new("the URL of the request is missing").hint(hint)));
            }
        };
        if let (Some(first), Some(second)) = (&method, &self.request)
            && first != second
        {
            return Err(usage(format!("two methods are given, {first} and {second}: remove one")));
        }
        let method = method.or_else(|| self.request.clone()).unwrap_or(Method::GET);
        let request = ExplainRequest::new(method, url, &self.headers).map_err(usage)?;
        let claims = route::payload(&self.claims);
        Ok(Some(ExplainRequest {
            client: self.client,
            proxy: self.proxy,
            is_http2: self.http2,
            is_http3: self.http3,
            user: self.user.clone(),
            claims,
            ..request
        }))
    }
}

/// Parses a method or a URL, and refuses the name of a manifest that lacks its `-f`: `b.yaml` would be a valid HTTP method.
fn method_or_url(text: &str) -> Result<String, &'static str> {
    let standard = ["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"];
    let is_method = standard.iter().any(|method| method.eq_ignore_ascii_case(text));
    if !is_method && forgotten_file(text) >= Forgotten::Path {
        return Err("this is a file or folder, not a method or URL");
    }
    Ok(text.into())
}
