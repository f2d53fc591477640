//! Selects and renders the requests of the access log.

use std::ops::RangeInclusive;
use std::str::FromStr;

use postern_config::CREDENTIAL_HEADERS;
use postern_explain::describe::first_few;
use postern_input::access_log::Record;
use postern_output::{BAD, DIM, GOOD, TITLE, paint};

use super::decision::Decision;

/// Formats a request, and below it the given `headers` and the outcome.
pub fn text(record: &Record, headers: &[Header], decision: Option<&Decision>) -> String {
    let Record { time, method, scheme, host, port, path, status, client, duration, .. } = record;
    let is_default = matches!((scheme.as_str(), port), ("http", 80) | ("https", 443) | (_, 0));
    let port = if is_default { String::new() } else { format!(":{port}") };
    let status = match status {
        None => paint(DIM, "status not logged"),
        Some(0) => paint(BAD, "no response"),
        Some(status) => paint(if *status < 500 { GOOD } else { BAD }, status),
    };
    let reason = record.reason.iter().map(|reason| format!(" {reason}")).collect::<String>();
    let separator = if scheme.is_empty() { "" } else { "://" };
    let request = paint(TITLE, format!("{method} {scheme}{separator}{host}{port}{path}"));
    let duration = duration.map(|seconds| format!(" in {}", milliseconds(seconds))).unwrap_or_default();
    let client = client.as_ref().map(|client| format!(" for {client}")).unwrap_or_default();
    let mut text = format!("{} {request} {status}{reason}{duration}{client}\n", paint(DIM, time));
    text.extend(headers.iter().filter_map(|Header { name, .. }| {
        Some(format!("    {name}: {}\n", record.header(name)?.escape_debug()))
    }));
    text += &match decision {
        Some(decision) => format!("    {decision}\n"),
        None => rule_text(record),
    };
    text + &backend_text(record)
}

/// Names the rule of a request that cannot be explained: the cluster lacks the rule, or the log line does not name it.
fn rule_text(record: &Record) -> String {
    if let Some(inferred) = &record.inferred {
        let rules = Vec::from_iter(inferred.rules.iter().map(|(route, rule)| format!("{route} rule {rule}")));
        return match &rules[..] {
            [] => "    the rule is not logged\n".into(),
            [rule] => format!("    {rule} (inferred)\n"),
            _ => format!("    one of {} (inferred)\n", first_few(&rules)),
        };
    }
    match (&record.route, record.rule) {
        (Some(route), Some(rule)) => format!("    {route} rule {rule}\n"),
        _ => "    no rule\n".into(),
    }
}

fn backend_text(record: &Record) -> String {
    let Some(backend) = &record.backend else { return String::new() };
    let endpoint = record.endpoint.iter().map(|endpoint| format!(" at {endpoint}"));
    let tries = (record.tries > 1).then(|| format!(", {} tries", record.tries));
    let connect = record.connect.map(|it| format!(", connected in {}", milliseconds(it)));
    let first_byte = record.first_byte.map(|it| format!(", first byte after {}", milliseconds(it)));
    let trace = record.trace_id.iter().map(|id| format!(", trace {id}"));
    let cache = record.cache_use().map(|text| format!(", {text}"));
    let parts: String =
        endpoint.chain(cache).chain(tries).chain(connect).chain(first_byte).chain(trace).collect();
    format!("    {backend}{parts}\n")
}

fn milliseconds(seconds: f64) -> String {
    format!("{:.1} ms", seconds * 1000.0)
}

/// The requests to show.
#[derive(clap::Args)]
pub struct Filter {
    /// Show only requests for this host
    #[arg(long)]
    host: Option<String>,
    /// Show only requests whose path starts with this prefix
    #[arg(long, value_name = "PREFIX")]
    path: Option<String>,
    /// Show only requests with this method
    #[arg(long)]
    method: Option<String>,
    /// Show only requests with this header, and show its value. Can be repeated. The header must be listed in
    /// `telemetry.accessLog.requestHeaders` of the Gateway's PosternParameters
    #[arg(long = "header", short = 'H', value_name = "NAME[: VALUE]")]
    pub headers: Vec<Header>,
    /// Show only responses with this status code, such as 503, or in this class, such as 5xx
    #[arg(long, value_name = "CODE")]
    status: Option<Statuses>,
}

impl Filter {
    /// Returns whether a request is to be shown.
    pub fn wants(&self, record: &Record) -> bool {
        self.host.as_ref().is_none_or(|host| record.may_be_for(host))
            && self.method.as_ref().is_none_or(|method| method.eq_ignore_ascii_case(&record.method))
            && self.path.as_ref().is_none_or(|prefix| record.path.starts_with(prefix.as_str()))
            && self.headers.iter().all(|header| header.is_in(record))
            && self.status.as_ref().is_none_or(|statuses| statuses.0.contains(&record.status.unwrap_or(0)))
    }
}

/// A header that requests have to have.
#[derive(Clone, Debug)]
pub struct Header {
    /// The name, in lower case.
    pub name: String,
    /// The required value; `None` accepts any.
    value: Option<String>,
}

impl Header {
    fn is_in(&self, record: &Record) -> bool {
        record
            .header(&self.name)
            .is_some_and(|found| self.value.as_ref().is_none_or(|wanted| wanted == found))
    }
}

impl FromStr for Header {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, value) =
            text.split_once(':').map_or((text, None), |(name, value)| (name, Some(value.trim().into())));
        let name = name
            .parse::<http::HeaderName>()
            .map_err(|_| "use a name such as x-tenant, or `x-tenant: blue`")?;
        if CREDENTIAL_HEADERS.contains(&name.as_str()) {
            return Err("cookies and authorization headers are never shown");
        }
        Ok(Self { name: name.to_string(), value })
    }
}

/// A range of HTTP status codes, written as `503` or `5xx`.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Statuses(RangeInclusive<u16>);

impl FromStr for Statuses {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (first, last) = match text.strip_suffix("xx") {
            Some(class) => (format!("{class}00"), format!("{class}99")),
            None => (text.to_owned(), text.to_owned()),
        };
        let code = |text: String| text.parse::<u16>().ok().filter(|code| (100..600).contains(code));
        let codes = code(first).zip(code(last));
        codes.map(|(first, last)| Self(first..=last)).ok_or("use a code such as 503, or a class such as 5xx")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statuses_are_codes_or_classes() {
        let parse = |text: &str| text.parse::<Statuses>().map(|statuses| statuses.0);
        assert_eq!((parse("404"), parse("5xx")), (Ok(404..=404), Ok(500..=599)));
        for text in ["", "xx", "9xx", "50x", "99", "-1"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
