//! The settings that PosternParameters decide, as flags and environment variables.
//!
//! Translation turns parameters into these variables. A pod gets them in its environment, and `postern serve` passes them to
//! [`Options::from_variables`], so that parameters mean the same in both.

use std::num::NonZeroU8;
use std::time::Duration;

use clap::{CommandFactory, FromArgMatches, value_parser};
use http::HeaderName;
use ipnet::IpNet;
use postern_config::{Timeouts, parameters};

use super::{
    AccessLogOutput, ClientAddress, ForwardedCertificate, IngressHeaders, ProxyProtocolPorts, Settings,
    workers,
};

/// Changes to the default settings.
#[derive(Clone, Debug, clap::Parser)]
pub struct Options {
    /// Number of worker threads (default: derived from the CPU request or limit; without either, one per core and at most 8)
    #[arg(long, env = "POSTERN_WORKERS", value_name = "N")]
    workers: Option<usize>,
    /// The pod's CPU request in whole cores, rounded up. It sets the default number of workers
    #[arg(long, env = "POSTERN_CPU_REQUEST", value_name = "CORES")]
    cpu_request: Option<usize>,
    /// The pod's CPU limit in whole cores, rounded up. It caps the default number of workers, as the cgroup's limit does
    #[arg(long, env = "POSTERN_CPU_LIMIT", value_name = "CORES")]
    cpu_limit: Option<usize>,
    /// Seconds that open connections may take to finish when their port closes or the data plane stops (default: 60)
    #[arg(long, env = "POSTERN_DRAIN", value_name = "SECONDS")]
    drain: Option<u64>,
    /// Maximum number of client connections (default: about half of the limit on open files)
    #[arg(long, env = "POSTERN_CONNECTIONS", value_name = "N")]
    connections: Option<usize>,
    /// Maximum number of connections per client address (default: no separate limit)
    #[arg(long, env = "POSTERN_CONNECTIONS_PER_CLIENT", value_name = "N")]
    connections_per_client: Option<usize>,
    /// Comma-separated CIDR ranges of the proxies that are trusted to report the client's address
    #[arg(long, env = "POSTERN_TRUSTED_PROXIES", value_name = "NETWORK", value_delimiter = ',')]
    trusted_proxies: Vec<IpNet>,
    /// Listener ports that require the PROXY protocol: `all`, or a comma-separated list. Only trusted proxies may send the header
    #[arg(long, env = "POSTERN_PROXY_PROTOCOL", value_name = "PORTS", requires = "trusted_proxies")]
    proxy_protocol: Option<ProxyProtocolPorts>,
    /// Also accept connections without a PROXY protocol header on the ports of --proxy-protocol
    #[arg(long, env = "POSTERN_PROXY_PROTOCOL_OPTIONAL", requires = "proxy_protocol")]
    proxy_protocol_optional: bool,
    /// Disable the access log on standard output
    #[arg(long, env = "POSTERN_NO_ACCESS_LOG")]
    no_access_log: bool,
    /// Source of the client's address: `connection` (the default), `trusted-proxies` (the last address in X-Forwarded-For that is
    /// not a trusted proxy), `header:NAME` (that header of a trusted proxy), or the number of proxies in front of the Gateway
    #[arg(long, env = "POSTERN_CLIENT_ADDRESS", value_name = "SOURCE", value_parser = client_address,
        requires_if("trusted-proxies", "trusted_proxies"))]
    client_address: Option<ClientAddress>,
    /// Give each request an ID in this header
    #[arg(long, env = "POSTERN_REQUEST_ID", value_name = "HEADER", value_parser = request_id_header)]
    request_id: Option<HeaderName>,
    /// Which part of a verified client certificate is forwarded to backends: `none` (the default), `leaf` or `chain`
    #[arg(long, env = "POSTERN_FORWARD_CLIENT_CERTIFICATE", value_name = "PART", value_parser = certificate)]
    forward_client_certificate: Option<ForwardedCertificate>,
    /// Keep the case of header names between HTTP/1 clients and HTTP/1 backends
    #[arg(long, env = "POSTERN_PRESERVE_HEADER_CASE")]
    preserve_header_case: bool,
    /// Give Ingresses the headers of ingress-nginx: `on`, or a list of `forwarded`, `no-id`, `own-proxies`, `underscores`,
    /// `invalid` and `http-port=PORT`
    #[arg(long, env = "POSTERN_INGRESS_HEADERS", value_name = "LIST")]
    ingress_headers: Option<IngressHeaders>,
    /// Translate gRPC-Web calls on GRPCRoutes to gRPC
    #[arg(long, env = "POSTERN_GRPC_WEB")]
    grpc_web: bool,
    /// Maximum number of concurrent streams per HTTP/2 or HTTP/3 client connection (default: 100)
    #[arg(long, env = "POSTERN_STREAMS_PER_CONNECTION", value_name = "N",
        value_parser = value_parser!(u32).range(parameters::STREAMS_PER_CONNECTION))]
    streams_per_connection: Option<u32>,
    /// Maximum size of the request line and headers. Larger requests get 431 (default: 65536)
    #[arg(long, env = "POSTERN_MAX_HEAD_BYTES", value_name = "BYTES",
        value_parser = value_parser!(u32).range(parameters::HEAD_BYTES))]
    max_head_bytes: Option<u32>,
    /// Maximum bytes of request bodies that are buffered in memory for one client connection (default: 32 MiB)
    #[arg(long, env = "POSTERN_BUFFERED_BODIES_PER_CONNECTION", value_name = "BYTES")]
    buffered_bodies_per_connection: Option<usize>,
    /// Maximum bytes of request bodies that are buffered in memory for all connections together (default: 256 MiB, or a quarter
    /// of the memory limit if that is less)
    #[arg(long, env = "POSTERN_BUFFERED_BODIES_TOTAL", value_name = "BYTES")]
    buffered_bodies_total: Option<usize>,
    /// Maximum bytes of memory for compressing responses (default: 128 MiB, or an eighth of the memory limit if that is less)
    #[arg(long, env = "POSTERN_COMPRESSION_MEMORY", value_name = "BYTES")]
    compression_memory: Option<usize>,
    /// Maximum bytes of memory for cached responses (default: 64 MiB, or an eighth of the memory limit if that is less)
    #[arg(long, env = "POSTERN_CACHE_MEMORY", value_name = "BYTES")]
    cache_memory: Option<usize>,
    /// Maximum number of active health checks that run at the same time (default: 512)
    #[arg(long, env = "POSTERN_CONCURRENT_HEALTH_CHECKS", value_name = "N",
        value_parser = value_parser!(u32).range(parameters::HEALTH_CHECKS))]
    concurrent_health_checks: Option<u32>,
    /// Maximum number of open connections to all backends together (default: half of the limit on open files)
    #[arg(long, env = "POSTERN_BACKEND_CONNECTIONS", value_name = "N",
        value_parser = value_parser!(u32).range(parameters::BACKEND_CONNECTIONS))]
    backend_connections: Option<u32>,
    /// Maximum number of external hostnames that are resolved at the same time (default: 32)
    #[arg(long, env = "POSTERN_CONCURRENT_LOOKUPS", value_name = "N",
        value_parser = value_parser!(u32).range(parameters::LOOKUPS))]
    concurrent_lookups: Option<u32>,
    /// Maximum number of mirrored requests in progress for each worker (default: 170)
    #[arg(long, env = "POSTERN_MIRRORS_PER_WORKER", value_name = "N",
        value_parser = value_parser!(u32).range(parameters::MIRRORS))]
    mirrors_per_worker: Option<u32>,
    /// Age at which an HTTP client connection is closed once its open requests have finished; 0s means no limit (default: 0s)
    #[arg(long, env = "POSTERN_CONNECTION_AGE", value_name = "DURATION", value_parser = timeout_or_none)]
    connection_age: Option<Duration>,
    /// How long a client connection may stay idle between requests. A value also applies to trusted proxies (default: 60s, and 620s for trusted proxies)
    #[arg(long, env = "POSTERN_KEEP_ALIVE_TIMEOUT", value_name = "DURATION", value_parser = timeout)]
    keep_alive_timeout: Option<Duration>,
    /// How long a client may pause while it sends a request or reads a response (default: 60s)
    #[arg(long, env = "POSTERN_CLIENT_IDLE_TIMEOUT", value_name = "DURATION", value_parser = timeout)]
    client_idle_timeout: Option<Duration>,
    /// How long a backend may send nothing if the rule sets no timeouts; 0s means no limit (default: 60s)
    #[arg(long, env = "POSTERN_BACKEND_IDLE_TIMEOUT", value_name = "DURATION", value_parser = timeout_or_none)]
    backend_idle_timeout: Option<Duration>,
    /// How long WebSockets, TCP and TLS connections and gRPC calls may stay idle; 0s means no limit (default: 1h)
    #[arg(long, env = "POSTERN_TUNNEL_IDLE_TIMEOUT", value_name = "DURATION", value_parser = timeout_or_none)]
    tunnel_idle_timeout: Option<Duration>,
    /// Timeout for connecting to a backend endpoint (default: 5s)
    #[arg(long, env = "POSTERN_CONNECT_TIMEOUT", value_name = "DURATION", value_parser = timeout)]
    connect_timeout: Option<Duration>,
    /// Timeout for the response of an external authorization service (default: 10s)
    #[arg(long, env = "POSTERN_CALLOUT_TIMEOUT", value_name = "DURATION", value_parser = timeout)]
    callout_timeout: Option<Duration>,
    /// How long a UDP session may stay idle (default: 60s)
    #[arg(long, env = "POSTERN_UDP_SESSION_TIMEOUT", value_name = "DURATION", value_parser = timeout)]
    udp_session_timeout: Option<Duration>,
}

impl Options {
    /// Reads these variables, and none of the environment of this process.
    ///
    /// Fails with a message if a name is unknown or a value is invalid.
    pub fn from_variables(variables: &[(&str, String)]) -> Result<Self, String> {
        let command = Self::command();
        let mut flags = vec![String::new()];
        for (name, value) in variables {
            let argument = command.get_arguments().find(|it| it.get_env().is_some_and(|env| env == *name));
            let argument = argument.ok_or_else(|| format!("{name} is no setting of this data plane"))?;
            let flag = argument.get_long().unwrap_or_default();
            match argument.get_action().takes_values() {
                true => flags.push(format!("--{flag}={value}")),
                false => flags.extend((value == "true").then(|| format!("--{flag}"))),
            }
        }
        let matches = command.mut_args(|argument| argument.env(None)).try_get_matches_from(flags);
        matches.and_then(|matches| Self::from_arg_matches(&matches)).map_err(|error| error.to_string())
    }

    /// Changes `settings` by the options that are set.
    pub fn apply(self, settings: &mut Settings) {
        let by_cpu = || workers::count(self.cpu_request, self.cpu_limit);
        settings.workers = self.workers.unwrap_or_else(by_cpu).max(1);
        set(&mut settings.drain, self.drain.map(Duration::from_secs));
        if self.no_access_log {
            settings.access_log = AccessLogOutput::Off;
        }
        settings.trusted_proxies.extend(self.trusted_proxies);
        set(&mut settings.proxy_protocol, self.proxy_protocol);
        settings.proxy_protocol_optional |= self.proxy_protocol_optional;
        set(&mut settings.client_address, self.client_address);
        set(&mut settings.request_id, self.request_id.map(Some));
        set(&mut settings.client_certificate, self.forward_client_certificate);
        settings.preserve_header_case |= self.preserve_header_case;
        set(&mut settings.ingress_headers, self.ingress_headers.map(Some));
        settings.grpc_web |= self.grpc_web;
        set(&mut settings.dns.lookups, count(self.concurrent_lookups));

        let limits = &mut settings.limits;
        set(&mut limits.connections, self.connections);
        set(&mut limits.connections_per_client, self.connections_per_client.or(self.connections));
        set(&mut limits.streams, self.streams_per_connection);
        set(&mut limits.head_bytes, self.max_head_bytes);
        set(&mut limits.buffered_per_connection, self.buffered_bodies_per_connection);
        set(&mut limits.buffered_total, self.buffered_bodies_total.map(Some));
        set(&mut limits.compression_memory, self.compression_memory.map(Some));
        set(&mut limits.cache_memory, self.cache_memory.map(Some));
        set(&mut limits.health_checks, count(self.concurrent_health_checks));
        set(&mut limits.mirrors, count(self.mirrors_per_worker));
        if let Some(connections) = count(self.backend_connections) {
            limits.upstream_connections = connections;
            limits.upstream_connections_per_endpoint = super::share_of_endpoint(connections);
        }
        set(
            &mut limits.connection_age,
            self.connection_age.map(|age| (age != Timeouts::UNLIMITED).then_some(age)),
        );
        set(&mut limits.keep_alive, self.keep_alive_timeout);
        // Idle connections count against a limit on connections, which the longer default of proxies could use up.
        if self.keep_alive_timeout.is_some() || self.connections.or(self.connections_per_client).is_some() {
            limits.proxy_keep_alive = limits.keep_alive;
        }
        set(&mut limits.client_idle, self.client_idle_timeout);
        set(&mut limits.backend_idle, self.backend_idle_timeout);
        set(&mut limits.tunnel_idle, self.tunnel_idle_timeout);
        set(&mut limits.connect, self.connect_timeout);
        set(&mut limits.callout, self.callout_timeout);
        set(&mut limits.udp_idle, self.udp_session_timeout);
    }
}

fn set<T>(setting: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *setting = value;
    }
}

fn count(value: Option<u32>) -> Option<usize> {
    value?.try_into().ok()
}

fn timeout_or_none(text: &str) -> Result<Duration, &'static str> {
    let time = postern_config::durations::parse(text).ok_or("use a duration such as 500ms, 10s or 1m30s")?;
    Ok(if time.is_zero() { Timeouts::UNLIMITED } else { time })
}

fn timeout(text: &str) -> Result<Duration, &'static str> {
    Some(timeout_or_none(text)?)
        .filter(|time| *time != Timeouts::UNLIMITED)
        .ok_or("it must be longer than 0s")
}

fn client_address(text: &str) -> Result<ClientAddress, &'static str> {
    if let Some(name) = text.strip_prefix("header:") {
        return name
            .parse()
            .map(ClientAddress::Header)
            .map_err(|_| "name a header, as in `header:cf-connecting-ip`");
    }
    match text {
        "connection" => Ok(ClientAddress::Connection),
        "trusted-proxies" => Ok(ClientAddress::TrustedProxies),
        hops => (hops.parse::<NonZeroU8>().map(ClientAddress::Hops)).map_err(
            |_| "use `connection`, `trusted-proxies`, `header:NAME`, or a number of hops from 1 to 255",
        ),
    }
}

fn request_id_header(text: &str) -> Result<HeaderName, &'static str> {
    let name = HeaderName::try_from(text).map_err(|_| "use a header name, such as x-request-id")?;
    if !parameters::can_carry_request_id(text) {
        return Err("this header already has another meaning: use a name such as x-request-id");
    }
    Ok(name)
}

fn certificate(text: &str) -> Result<ForwardedCertificate, &'static str> {
    match text {
        "none" => Ok(ForwardedCertificate::None),
        "leaf" => Ok(ForwardedCertificate::Leaf),
        "chain" => Ok(ForwardedCertificate::Chain),
        _ => Err("use `none`, `leaf` or `chain`"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings(variables: &[(&str, &str)]) -> Result<Settings, String> {
        let variables: Vec<_> = variables.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        let mut settings = Settings::default();
        Options::from_variables(&variables)?.apply(&mut settings);
        Ok(settings)
    }

    #[test]
    fn keep_alive_of_proxies_is_longer_unless_it_is_set_or_connections_are_limited() {
        let seconds = |variables: &[(&str, &str)]| {
            let limits = settings(variables).expect("valid").limits;
            (limits.keep_alive.as_secs(), limits.proxy_keep_alive.as_secs())
        };
        assert_eq!(seconds(&[]), (60, 620));
        assert_eq!(seconds(&[("POSTERN_KEEP_ALIVE_TIMEOUT", "1m15s")]), (75, 75));
        assert_eq!(seconds(&[("POSTERN_CONNECTIONS", "100")]), (60, 60));
    }

    #[test]
    fn connection_age_of_zero_is_no_limit() {
        let age = |text| settings(&[("POSTERN_CONNECTION_AGE", text)]).expect("valid").limits.connection_age;
        assert_eq!((age("5m"), age("0s")), (Some(Duration::from_secs(300)), None));
    }

    #[test]
    fn number_of_workers_wins_over_cpu() {
        let workers = |variables: &[(&str, &str)]| settings(variables).expect("valid").workers;
        assert_eq!(workers(&[("POSTERN_CPU_LIMIT", "1")]), 1);
        assert_eq!(workers(&[("POSTERN_CPU_LIMIT", "1"), ("POSTERN_WORKERS", "12")]), 12);
    }

    #[test]
    fn invalid_values_are_refused_with_the_fix() {
        for (name, value, fix) in [
            ("POSTERN_CONNECT_TIMEOUT", "5", "such as 500ms"),
            ("POSTERN_CLIENT_IDLE_TIMEOUT", "0s", "longer than 0s"),
            ("POSTERN_STREAMS_PER_CONNECTION", "0", "1..=10000"),
            ("POSTERN_CONCURRENT_HEALTH_CHECKS", "0", "1..=65536"),
            ("POSTERN_MAX_HEAD_BYTES", "2000000", "1024..=1048576"),
            ("POSTERN_CLIENT_ADDRESS", "header:", "name a header"),
            ("POSTERN_CLIENT_ADDRESS", "0", "from 1 to 255"),
            ("POSTERN_CLIENT_ADDRESS", "trusted-proxies", "--trusted-proxies"),
            ("POSTERN_PROXY_PROTOCOL_OPTIONAL", "true", "--proxy-protocol"),
            ("POSTERN_REQUEST_ID", "Content-Length", "another meaning"),
            ("POSTERN_UNKNOWN", "1", "no setting"),
        ] {
            let error = settings(&[(name, value)]).expect_err(name);
            assert!(error.contains(fix), "{name}={value}: {error}");
        }
    }
}
