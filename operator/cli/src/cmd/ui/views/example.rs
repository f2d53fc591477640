//! Suggests a request for a rule, to prefill the page's request form. Another rule may still take that request.

use http::{HeaderMap, HeaderName, HeaderValue, Method};
use postern_compare::SampleRequest;
use postern_config::{Config, HeaderMatch, PathMatch, Port, RouteMatch, Scheme, Transport, ValueMatch};
use postern_explain::describe::sample::{self, Sample};

/// Returns a request with the values of a match. Returns `None` if one of them is a regular expression.
pub fn request(config: &Config, port: Port, hostname: &str, wanted: &RouteMatch) -> Option<Sample> {
    let (PathMatch::Exact(path) | PathMatch::PathPrefix(path)) = &wanted.path else { return None };
    let exact = |it: &HeaderMatch| match &it.value {
        ValueMatch::Exact(value) => Some((it.name.clone(), value.to_string())),
        ValueMatch::RegularExpression(_) => None,
    };
    let mut headers = HeaderMap::new();
    for header in &wanted.headers {
        let (name, value) = exact(header)?;
        headers.insert(name.parse::<HeaderName>().ok()?, HeaderValue::from_bytes(value.as_bytes()).ok()?);
    }
    let pairs: Vec<_> = wanted.query.iter().map(exact).collect::<Option<_>>()?;
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(&pairs).finish();
    let request = SampleRequest {
        port,
        host: host(hostname),
        path: path.to_string(),
        query: Some(query).filter(|query| !query.is_empty()),
        method: wanted.method.as_deref().map_or(Some(Method::GET), |method| method.parse().ok())?,
        headers,
    };
    Some(Sample::new(&request, sample::scheme(&[config], port)))
}

/// Returns a sample connection or datagram, with the URL that stands for it in the page's request form.
pub fn connection(config: &Config, port: Port, hostname: &str) -> Sample {
    let url = match (port.transport, sample::scheme(&[config], port)) {
        (Transport::Udp, _) => format!("udp://:{}", port.number),
        (Transport::Tcp, Scheme::Http) => format!("tcp://:{port}"),
        (Transport::Tcp, Scheme::Https) => format!("tls://{}:{port}", host(hostname)),
    };
    Sample { method: Method::GET.to_string(), url, headers: Default::default(), caveat: None }
}

/// Returns a host that a hostname covers.
fn host(hostname: &str) -> String {
    if hostname == "*" { "example.com".into() } else { hostname.replacen('*', "www", 1) }
}
