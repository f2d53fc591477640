//! Finds the format of a line. Each line is detected separately, so one file can hold the logs of several programs.

use postern_config::monitoring::REQUEST_LINE;

use super::escapes::find;
use super::template::{FormatError, Template};
use super::values::split_timestamp;
use super::{Line, MAX_LINE, Proxy, Unreadable, keyed, pairs};

/// The default log format of nginx, which others extend.
const COMBINED: &str = r#"$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent""#;
/// The default log format of Envoy. Variables with unknown names are skipped.
const ENVOY: &str = concat!(
    r#"[$postern_start_time] "$request" $status $postern_reason $postern_request_bytes $bytes_sent $postern_milliseconds "#,
    r#"$service_time "$forwarded_for" "$http_user_agent" "$req_id" "$host" "$upstream_addr""#,
);
/// The default log format of Istio, which adds details and the connection to that of Envoy.
const ISTIO: &str = concat!(
    r#"[$postern_start_time] "$request" $status $flags $postern_reason $termination "$transport_failure" "#,
    r#"$postern_request_bytes $bytes_sent $postern_milliseconds $service_time "$forwarded_for" "$http_user_agent" "#,
    r#""$req_id" "$host" "$upstream_addr" $proxy_upstream_name $source $server_port $remote_addr $ssl_server_name $route"#,
);

/// Reads lines of access logs.
#[derive(Debug)]
pub struct Parser {
    custom: Vec<Template>,
    known: [Template; 6],
}

impl Parser {
    /// Returns a parser that tries a format of nginx before the known ones. Fails if that format has no path.
    pub fn new(format: Option<&str>) -> Result<Self, FormatError> {
        Ok(Self { custom: Vec::from_iter(format.map(Template::custom).transpose()?), ..Self::default() })
    }

    /// Adds a format to try before the known ones. Fails if it has no path.
    pub fn add_format(&mut self, format: &str) -> Result<(), FormatError> {
        if format != REQUEST_LINE {
            self.custom.push(Template::custom(format)?);
        }
        Ok(())
    }

    /// Reads a line as the proxy wrote it.
    pub fn parse<'a>(&'a self, line: &'a [u8]) -> Line<'a> {
        if line.len() > MAX_LINE {
            return Line::Unreadable(Unreadable::TooLong);
        }
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        match self.custom.iter().find_map(|custom| custom.read(line.trim_ascii_start())) {
            Some(request @ Line::Request(_)) => request,
            custom => self.detect(line).or(custom).unwrap_or(Line::Unreadable(Unreadable::Format)),
        }
    }

    fn detect<'a>(&'a self, line: &'a [u8]) -> Option<Line<'a>> {
        let line = split_timestamp(line).map_or(line, |(_, rest)| rest).trim_ascii();
        if line.starts_with(b"{") {
            return keyed::read(line, &pairs::of_json(line)?);
        }
        // The proxy's own messages quote requests, and so could be mistaken for access log lines.
        if is_message(line) || is_listener(line) {
            return Some(Line::Other);
        }
        let read = pairs::of_logfmt(line).and_then(|pairs| keyed::read(line, &pairs));
        read.or_else(|| is_connection(line).then_some(Line::Other))
            .or_else(|| self.known.iter().find_map(|template| template.read(line)))
    }
}

impl Default for Parser {
    fn default() -> Self {
        let extended = |proxy, more: &str| Template::new(proxy, &format!("{COMBINED}{more}"));
        let known = [
            Template::new(Proxy::IngressNginx, REQUEST_LINE),
            extended(Proxy::Nginx, ""),
            // The format `main` in the configuration of nginx's packages and images.
            extended(Proxy::Nginx, r#" "$http_x_forwarded_for""#),
            extended(
                Proxy::Traefik,
                r#" $count "$postern_route" "$upstream_addr" ${postern_milliseconds}ms"#,
            ),
            Template::new(Proxy::Envoy, ENVOY),
            Template::new(Proxy::Envoy, ISTIO),
        ];
        Self { custom: Vec::new(), known }
    }
}

/// Returns whether a line starts like those that the proxies write about themselves. `0` stands for any digit.
fn is_message(line: &[u8]) -> bool {
    const STARTS: [&[&str]; 6] = [
        // The messages of ingress-nginx.
        &[
            "I0000 ",
            "W0000 ",
            "E0000 ",
            "F0000 ",
            "-----",
            "NGINX Ingress",
            "Release:",
            "Build:",
            "Repository:",
        ],
        // The messages of nginx and of its container image.
        &["0000/00/00 00:00:00 [", "nginx: ", "nginx version:", "/docker-entrypoint.sh", "00-listen-on-"],
        // The messages of Envoy, and of Istio's agent.
        &["[0000-00-00 00:00:00.000][", "0000-00-00T00:00:00.000000Z\t"],
        // The messages of Traefik and Postern, after the time or in color.
        &[
            "DBG ",
            "INF ",
            "WRN ",
            "ERR ",
            "DEBUG ",
            "INFO ",
            "WARN ",
            "ERROR ",
            "\x1b[90m0000-",
            "\x1b[2m0000-",
        ],
        // The further lines of Traefik's greeting.
        &[
            "Version check ",
            "You will not be",
            "Traefik checks ",
            "Stats collection ",
            "Help us ",
            "More details",
            "\x1b[0m",
        ],
        // The messages of kubectl.
        &["Defaulted container ", "Found 0"],
    ];
    let fits = |(wanted, byte): (u8, &u8)| wanted == *byte || (wanted == b'0' && byte.is_ascii_digit());
    let starts = |start: &str| start.len() <= line.len() && start.bytes().zip(line).all(fits);
    // Most requests start with an IPv4 address, and no message does.
    if matches!(line, [_, b'.', ..] | [_, _, b'.', ..] | [_, _, _, b'.', ..]) {
        return false;
    }
    line.is_empty() || STARTS.into_iter().flatten().copied().any(starts)
}

/// Returns whether `serve` has printed a line for a listener: `http://127.0.0.1:8080  cafe/web http  *  (2 routes)`.
fn is_listener(line: &[u8]) -> bool {
    line.ends_with(b")")
        && ["http://", "https://", "tls://", "tcp://", "udp://"]
            .iter()
            .any(|scheme| line.starts_with(scheme.as_bytes()))
        && find(line, b" route", false).is_some()
}

/// Returns whether a line is that of ingress-nginx or Envoy for a TCP connection or a UDP session.
fn is_connection(line: &[u8]) -> bool {
    let follows_time =
        |mark: &str| find(line, mark.as_bytes(), false).is_some_and(|place| !line[..place].contains(&b'"'));
    line.starts_with(b"[") && ["] TCP ", "] UDP ", r#"] "- - -" 0 "#].into_iter().any(follows_time)
}
