//! Settings of a data plane, chosen by the program that embeds it.

mod arguments;
mod bound_ports;
mod challenges;
mod ingress_headers;
mod location;
mod options;
mod workers;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::num::NonZeroU8;
use std::path::PathBuf;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use http::HeaderName;
use ipnet::IpNet;
use postern_config::{Port, Secret};
use rlimit::Resource;

pub use self::arguments::Arguments;
pub use self::bound_ports::BoundPorts;
pub use self::challenges::Challenges;
pub use self::ingress_headers::IngressHeaders;
pub use self::location::Location;
pub use self::options::Options;

/// Settings of a `Plane`. The defaults suit a developer's machine.
#[derive(Debug)]
pub struct Settings {
    /// The number of worker threads.
    pub workers: usize,
    /// The addresses to bind the listener ports to.
    pub binds: Binds,
    /// The peers that may reach those ports.
    pub source_ranges: postern_config::access::SourceRanges,
    /// Adds `x-postern-route`, which names the matched rule, to responses.
    pub route_header: bool,
    /// Lists the hostnames of the routes in the 404 response to a request for another host. Only for development: anyone can read it.
    pub name_hosts: bool,
    /// Lets redirects name the ports that are bound on loopback. See [`BoundPorts::relocate`].
    pub redirect_to_bound_ports: bool,
    /// Lets `Alt-Svc` name the port that is bound instead of the listener port, because no Service maps one to the other.
    pub advertise_bound_ports: bool,
    /// Proxies that are trusted to say who the client is, in `X-Forwarded-*`, `Forwarded` and PROXY protocol headers.
    pub trusted_proxies: Vec<IpNet>,
    /// The listener ports that require the PROXY protocol.
    pub proxy_protocol: ProxyProtocolPorts,
    /// Whether those ports also accept connections without a PROXY protocol header. Only trusted proxies may send one.
    pub proxy_protocol_optional: bool,
    /// Where the client address in logs, traces and authorization requests comes from.
    pub client_address: ClientAddress,
    /// The header that carries a request ID to backends and back to the client; `None` if requests get no ID.
    pub request_id: Option<HeaderName>,
    /// What backends are told about a verified client certificate (RFC 9440).
    pub client_certificate: ForwardedCertificate,
    /// Whether header names keep their case between HTTP/1 clients and HTTP/1 backends.
    pub preserve_header_case: bool,
    /// If requests for served Ingresses get the headers and the error pages of ingress-nginx: its settings.
    pub ingress_headers: Option<IngressHeaders>,
    /// Whether gRPC-Web calls on GRPCRoutes are translated to gRPC.
    pub grpc_web: bool,
    /// Limits on clients and backends.
    pub limits: Limits,
    /// The destination of the access log.
    pub access_log: AccessLogOutput,
    /// How long connections may take to finish when their port leaves the configuration.
    pub drain: Duration,
    /// Where the data plane runs, for backends that have endpoints for each zone.
    pub location: Location,
    /// How external hostnames are resolved.
    pub dns: Dns,
    /// The control groups whose memory limits decide what is refused: usually `own_cgroups()`.
    pub cgroups: Vec<PathBuf>,
    /// Whether other programs may be in those groups. Their memory then lowers the limit, and is no reason to refuse requests.
    pub shares_cgroups: bool,
    /// The ACME challenges that TLS ports respond to, if the program orders certificates.
    pub challenges: Option<Arc<Challenges>>,
    /// The source of the keys for QUIC's stateless resets, if they outlive the process. No other running process may have it.
    pub reset_secret: Option<Secret<Vec<u8>>>,
}

/// The addresses that listener ports are bound to.
#[derive(Clone, Debug)]
pub struct Binds {
    /// The address for ports without an override.
    pub ip: IpAddr,
    /// Added to the ports without an override, because unprivileged users cannot bind ports like 80.
    pub offset: u16,
    /// Addresses for individual listener ports. Port 0 picks a free one.
    pub overrides: BTreeMap<Port, SocketAddr>,
}

/// The destination of the access log.
#[derive(Default)]
pub enum AccessLogOutput {
    /// Nowhere but to the collector that a configuration may name.
    #[default]
    Off,
    /// Standard output.
    Stdout,
    /// Any other writer. It may block, because it has a thread of its own.
    Writer(Box<dyn Write + Send + Sync>),
}

/// The listener ports on which each connection has to begin with a PROXY protocol header. Only trusted proxies can connect
/// there.
///
/// Parsed from `all`, or from a list such as `80,443`.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum ProxyProtocolPorts {
    /// All ports.
    All,
    /// These ports.
    Only(BTreeSet<u16>),
}

/// Where the address of the client comes from when there are proxies in front of the Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub enum ClientAddress {
    /// The peer of the connection, or the address in its PROXY protocol header.
    #[default]
    Connection,
    /// The last address in `X-Forwarded-For` that is not that of a trusted proxy.
    TrustedProxies,
    /// The address in `X-Forwarded-For` that this many proxies in front of the Gateway lead to: 1 is the last one.
    Hops(NonZeroU8),
    /// The only address in this header of a trusted proxy.
    Header(HeaderName),
}

impl ClientAddress {
    /// Returns the header that it names, if any.
    pub(crate) fn header(&self) -> Option<&HeaderName> {
        if let Self::Header(name) = self { Some(name) } else { None }
    }
}

/// The headers of RFC 9440 that backends get for a verified client certificate.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub enum ForwardedCertificate {
    /// No header.
    #[default]
    None,
    /// `Client-Cert`.
    Leaf,
    /// `Client-Cert` and `Client-Cert-Chain`.
    Chain,
}

/// How the hostnames of backends outside of the cluster are resolved.
#[derive(Clone, Debug)]
pub struct Dns {
    /// The folder with the files `resolv.conf` and `hosts`.
    pub folder: PathBuf,
    /// The servers to ask, in this order; those of `resolv.conf` if there are none.
    pub servers: Vec<SocketAddr>,
    /// Whether a hostname may lead to this machine. Do not allow it where others choose the hostnames.
    pub allow_loopback: bool,
    /// The most hostnames that are asked for at the same time. Never 0.
    pub lookups: usize,
}

/// Limits that keep a single client or backend from using up what others need.
#[derive(Clone, Debug)]
pub struct Limits {
    /// Open client connections in total. The default is half of the file descriptors.
    pub connections: usize,
    /// Open client connections per address.
    pub connections_per_client: usize,
    /// Time from the TCP connection to the end of the TLS handshake.
    pub handshake: Duration,
    /// Size of a request head or HTTP/2 header list, in bytes. Larger ones get 431.
    pub head_bytes: u32,
    /// Time from the first to the last byte of a request head. Slower ones get 408.
    pub head_time: Duration,
    /// How long a connection may stay without a request.
    pub keep_alive: Duration,
    /// The same for connections of trusted proxies. A load balancer has to close first, or its requests meet our close.
    pub proxy_keep_alive: Duration,
    /// How long a client may take to send more of a request body, or to take more of a response.
    pub client_idle: Duration,
    /// How long a backend may take to read more of a request, or to send more of a response, unless its rule has timeouts.
    pub backend_idle: Duration,
    /// Bytes of a body that a client has to send or to take within `client_idle` while the gateway waits for it. Upgraded
    /// connections, gRPC calls to HTTP/2 backends, and requests that are answered before they end need a single one.
    pub idle_bytes: u64,
    /// How long an upgraded or forwarded connection, or a gRPC call, may stay without a byte. Timeouts of a rule can extend it.
    pub tunnel_idle: Duration,
    /// Open UDP sessions in total. They have a limit of their own, since source addresses can be forged.
    pub udp_sessions: usize,
    /// How long a UDP session may stay without a datagram.
    pub udp_idle: Duration,
    /// Concurrent HTTP/2 streams per client connection.
    pub streams: u32,
    /// Bytes of request bodies that one client connection may have in memory: half of them for filters, and a quarter each for
    /// retries and mirrors. A single body that a filter needs always fits.
    pub buffered_per_connection: usize,
    /// The same for all connections. `None` stands for 256 MiB, or a quarter of the memory limit of `Settings::cgroups` if that is
    /// less.
    pub buffered_total: Option<usize>,
    /// How long a body that a filter needs may wait for room in those budgets. After that, the request gets 503.
    pub buffer_wait: Duration,
    /// Requests per connection before it is closed, varied by a tenth so that clients do not reconnect all at
    /// once. Makes long-lived clients discover new replicas.
    pub requests: u32,
    /// The age at which a client's HTTP connection takes no more requests, varied by a tenth. Open requests and streams finish.
    /// `None` is no limit.
    pub connection_age: Option<Duration>,
    /// Active health checks that are under way at the same time, for all backends together. Never 0.
    pub health_checks: usize,
    /// Mirrored requests that are under way, for each worker. Those beyond are not sent.
    pub mirrors: usize,
    /// Bytes of memory for all encoders that compress responses. `None` stands for 128 MiB, or an eighth of the memory limit of
    /// `Settings::cgroups` if that is less.
    pub compression_memory: Option<usize>,
    /// Bytes of memory for cached responses. `None` stands for 64 MiB, or an eighth of the memory limit of `Settings::cgroups` if
    /// that is less.
    pub cache_memory: Option<usize>,
    /// How long cache misses wait for the fetch of another request, from its start, before one of them begins another.
    pub cache_wait: Duration,
    /// Time to connect to an endpoint, and after that for the TLS handshake if there is one.
    pub connect: Duration,
    /// How long a service may take to decide on a request for a filter. Without a decision, the request fails.
    pub callout: Duration,
    /// Open connections to endpoints in total. Requests that need another one get 503. The default is half of the
    /// file descriptors.
    pub upstream_connections: usize,
    /// The same per endpoint, not counting idle connections. For HTTP/2, each worker has an equal share.
    pub upstream_connections_per_endpoint: usize,
    /// Idle connections per endpoint and worker.
    pub upstream_idle: usize,
    /// How long an idle connection to an endpoint is kept.
    pub upstream_idle_time: Duration,
    /// Concurrent streams per HTTP/2 connection to an endpoint. The endpoint may allow fewer.
    pub upstream_streams: usize,
}

/// File descriptors reserved for listening sockets, runtimes and logs.
const RESERVED_FILES: u64 = 128;
/// The default limit on connections per endpoint. An address of ours has 28,000 ports for each endpoint, unless told otherwise
/// (`net.ipv4.ip_local_port_range`), and those of closed connections are taken for another minute.
const MAX_PER_ENDPOINT: usize = 20_000;
/// What Linux allows a process unless told otherwise (`fs.nr_open`). Stands for "unlimited".
const MAX_FILES: u64 = 1 << 20;

impl Settings {
    /// Returns whether the forwarding headers of a peer that has sent no PROXY header are trusted.
    pub(crate) fn trusts_peer(&self, peer: IpAddr) -> bool {
        self.trusts(peer) && self.trusts_headers_of(peer)
    }

    /// Returns whether an address is that of a trusted proxy.
    pub(crate) fn trusts(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.trusted_proxies.iter().any(|network| network.contains(&address))
    }

    /// Returns whether an address is that of a proxy whose HTTP headers are trusted.
    pub(crate) fn trusts_headers_of(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.http_proxies().any(|network| network.contains(&address))
    }

    /// Returns the networks of those proxies. `use-proxy-protocol` of ingress-nginx lets all addresses use the PROXY protocol, which
    /// must not make a proxy of each client.
    pub(crate) fn http_proxies(&self) -> impl Iterator<Item = &IpNet> {
        let is_for_protocol = self.ingress_headers.is_some_and(|headers| !headers.uses_forwarded)
            && self.client_address == ClientAddress::Connection
            && (self.proxy_protocol.contains(80) || self.proxy_protocol.contains(443));
        self.trusted_proxies.iter().filter(move |network| !is_for_protocol || network.prefix_len() > 0)
    }
}

impl ProxyProtocolPorts {
    /// Returns whether a port requires the PROXY protocol.
    pub(crate) fn contains(&self, port: u16) -> bool {
        match self {
            Self::All => true,
            Self::Only(ports) => ports.contains(&port),
        }
    }
}

impl Default for ProxyProtocolPorts {
    fn default() -> Self {
        Self::Only(BTreeSet::new())
    }
}

impl FromStr for ProxyProtocolPorts {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "all" {
            return Ok(Self::All);
        }
        let port = |port: &str| port.parse().map_err(|_| format!("`{port}` is neither a port nor `all`"));
        text.split(',').map(port).collect::<Result<_, _>>().map(Self::Only)
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            workers: workers::count(None, None),
            binds: Binds::default(),
            source_ranges: Default::default(),
            route_header: false,
            name_hosts: false,
            redirect_to_bound_ports: false,
            advertise_bound_ports: false,
            trusted_proxies: Vec::new(),
            proxy_protocol: ProxyProtocolPorts::default(),
            proxy_protocol_optional: false,
            client_address: ClientAddress::default(),
            request_id: None,
            client_certificate: ForwardedCertificate::default(),
            preserve_header_case: false,
            ingress_headers: None,
            grpc_web: false,
            limits: Limits::default(),
            access_log: AccessLogOutput::default(),
            drain: Duration::from_secs(30),
            location: Location::default(),
            dns: Dns::default(),
            cgroups: Vec::new(),
            shares_cgroups: false,
            challenges: None,
            reset_secret: None,
        }
    }
}

impl Default for Dns {
    fn default() -> Self {
        Self {
            folder: "/etc".into(),
            servers: Vec::new(),
            allow_loopback: true,
            // Each takes a socket for each family.
            lookups: 32,
        }
    }
}

impl Default for Limits {
    fn default() -> Self {
        let files = Resource::NOFILE.get_hard().unwrap_or(1024).min(MAX_FILES);
        let connections =
            usize::try_from(files.saturating_sub(RESERVED_FILES) / 2).unwrap_or(usize::MAX).max(16);
        Self {
            connections,
            connections_per_client: connections,
            handshake: Duration::from_secs(10),
            head_bytes: 64 * 1024,
            head_time: Duration::from_secs(10),
            keep_alive: Duration::from_secs(60),
            // Google's load balancers keep idle connections for a fixed 600 s.
            proxy_keep_alive: Duration::from_secs(620),
            client_idle: Duration::from_secs(60),
            backend_idle: Duration::from_secs(60),
            // Less than a packet a minute is no slow network.
            idle_bytes: 1200,
            tunnel_idle: Duration::from_secs(3600),
            // Each takes a local port. The rest is for our own DNS queries.
            udp_sessions: (connections / 4).min(local_ports() / 4 * 3),
            udp_idle: Duration::from_secs(60),
            streams: 100,
            buffered_per_connection: 32 * 1024 * 1024,
            buffered_total: None,
            buffer_wait: Duration::from_secs(10),
            requests: 10_000,
            connection_age: None,
            health_checks: 512,
            // One backend can have 128 of them.
            mirrors: 170,
            compression_memory: None,
            cache_memory: None,
            cache_wait: Duration::from_secs(10),
            connect: Duration::from_secs(5),
            callout: Duration::from_secs(10),
            upstream_connections: connections,
            upstream_connections_per_endpoint: share_of_endpoint(connections),
            upstream_idle: 256,
            upstream_idle_time: Duration::from_secs(60),
            upstream_streams: 100,
        }
    }
}

/// Returns how many of all `connections` to endpoints one of them may have. It leaves a quarter to the others, however slow it is.
fn share_of_endpoint(connections: usize) -> usize {
    (connections - connections / 4).min(MAX_PER_ENDPOINT)
}

/// Returns how many local ports the kernel chooses from.
fn local_ports() -> usize {
    /// The range that IANA suggests, and that other systems than Linux use.
    const DYNAMIC_PORTS: usize = 16_384;
    let range = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range").unwrap_or_default();
    match range.split_whitespace().map(str::parse::<usize>).collect::<Vec<_>>()[..] {
        [Ok(first), Ok(last)] if first < last => last - first + 1,
        _ => DYNAMIC_PORTS,
    }
}

/// Raises the soft limit on open files to the hard one. It is often 1024, for the sake of programs that use
/// select(2).
pub(crate) fn raise_file_limit() {
    if let Err(error) = postern_common::raise_file_limit() {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
}

impl Default for Binds {
    fn default() -> Self {
        Self { ip: Ipv4Addr::LOCALHOST.into(), offset: 8000, overrides: BTreeMap::new() }
    }
}

impl Binds {
    /// Returns the address for a listener port; `None` if the offset leads beyond 65535.
    pub fn address(&self, port: Port) -> Option<SocketAddr> {
        match self.overrides.get(&port) {
            Some(address) => Some(*address),
            None => Some(SocketAddr::new(self.ip, port.number.checked_add(self.offset)?)),
        }
    }
}

impl fmt::Debug for AccessLogOutput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Off => "Off",
            Self::Stdout => "Stdout",
            Self::Writer(_) => "Writer",
        })
    }
}
