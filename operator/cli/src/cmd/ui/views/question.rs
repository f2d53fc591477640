//! The page's request form: reads what the user has typed as `postern route` reads its arguments, and explains the routing.

use std::collections::BTreeSet;
use std::net::IpAddr;

use postern_config::{ObjectKey, Port};
use postern_explain::route::{
    self, CandidateView, Claim, ExplainConnection, ExplainRequest, Explained, Header,
};
use postern_input::Input;
use postern_input::name::GatewayName;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use serde::{Deserialize, Serialize};

use crate::cmd::ui::model::Model;

/// The most headers, and the most claims, of a request.
const MAX_LINES: usize = 200;
/// The most candidate rules that the page gets for a keystroke. A listener can have thousands.
const MAX_CANDIDATES: usize = 200;

/// The fields of the page's request form. An empty field counts as unset.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Question {
    method: String,
    /// An HTTP URL, or `tcp://:PORT`, `udp://:PORT` or `tls://NAME[:PORT]`.
    url: String,
    /// The request headers, one `NAME: VALUE` on each line.
    headers: String,
    client: String,
    proxy: String,
    /// The HTTP version: `2` for HTTP/2, `3` for HTTP/3.
    version: String,
    user: String,
    /// The claims of a token, one `NAME=VALUE` on each line.
    claims: String,
    gateway: String,
}

/// How a request is routed by the current objects, and by the older version if there is one.
#[derive(Serialize)]
pub struct Answers {
    now: Answer,
    #[serde(skip_serializing_if = "Option::is_none")]
    before: Option<Answer>,
}

#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
enum Answer {
    Explained {
        /// What `postern route -o json` prints, with only the most relevant candidates if there are too many.
        explained: Box<Explained>,
        shortlist: Shortlist,
    },
    Failed {
        error: Notice,
    },
}

/// Which candidate rules are sent to the page, out of all that were considered for a request.
#[derive(Serialize)]
struct Shortlist {
    /// The number of candidate rules before the list was shortened.
    total: usize,
    /// For each rule that is sent, most relevant first: its index in the shortened list, and its index in the full list.
    places: Vec<(usize, usize)>,
}

impl Shortlist {
    /// Keeps the candidates that match, then those for the request's host, and then others, in their order of precedence.
    fn cut(candidates: &mut Vec<CandidateView>) -> Self {
        let total = candidates.len();
        let mut by_relevance = Vec::from_iter(0..total);
        by_relevance
            .sort_by_key(|it| (candidates[*it].outcome == "mismatch", candidates[*it].is_for_other_hosts));
        by_relevance.truncate(MAX_CANDIDATES);
        let kept = Vec::from_iter(BTreeSet::from_iter(by_relevance.iter().copied()));
        let numbered = std::mem::take(candidates).into_iter().enumerate();
        candidates.extend(numbered.filter(|(index, _)| kept.binary_search(index).is_ok()).map(|(_, it)| it));
        let places =
            by_relevance.into_iter().map(|index| (kept.partition_point(|other| *other < index), index));
        Self { total, places: places.collect() }
    }
}

impl Question {
    /// Explains how the request is routed by the current objects, and by the older version if there is one.
    pub fn answer(&self, model: &Model) -> Answers {
        let answer = |input: &Input| match self.explain(input, model) {
            Ok(mut explained) => Answer::Explained {
                shortlist: Shortlist::cut(&mut explained.candidates),
                explained: Box::new(explained),
            },
            Err(failure) => Answer::Failed { error: failure.into() },
        };
        Answers { now: answer(&model.input), before: model.before.as_ref().map(answer) }
    }

    fn explain(&self, input: &Input, model: &Model) -> Result<Explained, Failure> {
        let usage = |fact: String| Failure::Usage(Message::new(fact));
        let name = given(&self.gateway).map(str::parse::<GatewayName>).transpose();
        let name = name.map_err(|why| usage(format!("Gateway: {why}")))?;
        let gateway = name.map(|name| name.find(input, model.namespace.as_deref())).transpose()?;
        let client = address(&self.client).map_err(usage)?;
        if let Some(connection) = connection(self.url.trim(), client).map_err(usage)? {
            let (gateway, port) = listener_port(model, gateway, connection.port);
            return Ok(route::ask_connection(
                input,
                gateway.as_ref(),
                &ExplainConnection { port, ..connection },
            )?);
        }
        let mut request = self.request(client).map_err(usage)?;
        let (gateway, port) = listener_port(model, gateway, request.port.into());
        request.port = port.number;
        let mut explained = route::ask(input, gateway.as_ref(), &request)?;
        if let (Some(bound), Some(url)) =
            (gateway.and_then(|gateway| model.bound.get(&gateway)), &mut explained.location)
            && let Some(local) = bound.relocate(url, &request.authority, request.port)
        {
            *url = local;
        }
        Ok(explained)
    }

    fn request(&self, client: Option<IpAddr>) -> Result<ExplainRequest, String> {
        let method = route::method(given(&self.method).unwrap_or("GET"))?;
        let headers: Vec<Header> = lines("header", &self.headers)?;
        let claims: Vec<Claim> = lines("claim", &self.claims)?;
        let request = ExplainRequest::new(method, self.url.trim(), &headers)?;
        let user = given(&self.user).map(Into::into);
        Ok(ExplainRequest {
            client,
            proxy: address(&self.proxy)?,
            is_http2: self.version == "2",
            is_http3: self.version == "3",
            user,
            claims: route::payload(&claims),
            ..request
        })
    }
}

/// Maps a port on which `serve` listens, such as 8080, to the Gateway and the listener port behind it, such as 80. Returns
/// `gateway` and `port` unchanged if a listener itself has that port number, or if nothing is bound there.
fn listener_port(model: &Model, gateway: Option<ObjectKey>, port: Port) -> (Option<ObjectKey>, Port) {
    let candidates =
        || model.bound.iter().filter(|(key, _)| gateway.as_ref().is_none_or(|named| named == *key));
    let is_own = candidates().any(|(_, bound)| bound.0.contains_key(&port));
    let found = candidates().find_map(|(key, bound)| Some((Some(key.clone()), bound.listener_at(port)?)));
    found.filter(|_| !is_own).unwrap_or((gateway, port))
}

fn address(field: &str) -> Result<Option<IpAddr>, String> {
    given(field).map(|text| text.parse().map_err(|_| format!("`{text}` is not an IP address"))).transpose()
}

fn given(field: &str) -> Option<&str> {
    Some(field.trim()).filter(|text| !text.is_empty())
}

/// Parses each line that is not empty. Fails with the number of the first invalid one.
fn lines<T: std::str::FromStr<Err: std::fmt::Display>>(noun: &str, text: &str) -> Result<Vec<T>, String> {
    if text.lines().count() > MAX_LINES {
        return Err(format!("there are more than {MAX_LINES} {noun}s: remove some"));
    }
    let numbered = text.lines().zip(1..).filter_map(|(line, number)| Some((given(line)?, number)));
    numbered.map(|(line, number)| line.parse().map_err(|why| format!("{noun} {number}: {why}"))).collect()
}

/// Returns the connection or datagram that a URL stands for, or `None` if it has another scheme.
fn connection(url: &str, client: Option<IpAddr>) -> Result<Option<ExplainConnection>, String> {
    let Some((scheme @ ("tcp" | "udp" | "tls"), rest)) = url.split_once("://") else { return Ok(None) };
    let rest = rest.trim_end_matches('/');
    let (name, port) = rest.rsplit_once(':').map_or((rest, None), |(name, port)| (name, Some(port)));
    let number = |port: &str| port.parse::<u16>().map_err(|_| format!("`{port}` is not a port"));
    Ok(Some(match (scheme, port.map(number).transpose()?) {
        ("tls", port) => ExplainConnection::new(port, None, Some(name), client),
        (_, None) => return Err(format!("`{url}` has no port: use {scheme}://:PORT")),
        ("udp", port) => ExplainConnection::new(None, port, None, client),
        (_, port) => ExplainConnection::new(port, None, None, client),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_stand_for_connections_and_datagrams() {
        let parse =
            |url| connection(url, None).map(|it| it.map(|it| format!("{} {}", it.port, it.server_name)));
        for (url, expected) in [
            ("tcp://:5432", "5432 "),
            ("tcp://db.example:5432/", "5432 "),
            ("udp://:53", "53/udp "),
            ("tls://DB.example", "443 db.example"),
            ("tls://db.example:8443", "8443 db.example"),
        ] {
            assert_eq!(parse(url), Ok(Some(expected.into())), "{url}");
        }
        assert_eq!(parse("http://a/tcp://"), Ok(None));
        assert_eq!(parse("tcp://db"), Err("`tcp://db` has no port: use tcp://:PORT".into()));
        assert_eq!(parse("udp://:99999"), Err("`99999` is not a port".into()));
    }

    #[test]
    fn an_invalid_line_is_named_and_their_number_is_limited() {
        let headers = |text: &str| lines::<Header>("header", text).map(|all| all.len());
        assert_eq!(headers("a: b\n\n c: d \n"), Ok(2));
        assert_eq!(headers("a: b\n\nc"), Err("header 3: use the form 'NAME: VALUE'".into()));
        assert!(headers(&"a: b\n".repeat(MAX_LINES + 1)).is_err());
    }
}
