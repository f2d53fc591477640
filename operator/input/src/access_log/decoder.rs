//! Reads the lines of a Gateway's access log in whichever format it writes them.

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use postern_config::Config;
use postern_config::monitoring::DEFAULT_UPSTREAM;
use postern_explain::logs::{self, FormatError, Line, Logged, Parser, Proxy, Text};

use super::Record;
use super::inference::Inference;

/// Reads the access log of one Gateway configuration. Without a configuration, it reads the default log formats.
#[derive(Default)]
pub struct Decoder {
    parser: Parser,
    inference: Inference,
    /// Why lines in the Gateway's custom log format cannot be parsed.
    pub failure: Option<FormatError>,
}

impl Decoder {
    /// Prepares to read the log of a configuration.
    pub fn new(config: &Arc<Config>) -> Self {
        let template = config.access_log.values().next().and_then(|log| log.template.as_ref());
        match Parser::new(template.map(|template| template.request.as_str())) {
            Ok(parser) => Self { parser, inference: Inference::new(Arc::clone(config)), failure: None },
            Err(failure) => Self { failure: Some(failure), ..Self::default() },
        }
    }

    /// Reads a line. Returns `None` for one that is about no request: the same log has messages of the data plane, and lines about
    /// connections.
    pub fn read(&mut self, line: &[u8]) -> Option<Record> {
        if let Ok(record) = serde_json::from_slice(line) {
            return Some(record);
        }
        let Line::Request(logged) = self.parser.parse(line) else { return None };
        let mut record = convert(&logged);
        let is_default = logged.backend.value().is_some_and(|backend| backend == DEFAULT_UPSTREAM);
        let is_unrouted = logged.route == Logged::Absent || (is_default && logged.status == Some(404));
        if !is_unrouted && (record.route.is_none() || record.rule.is_none()) {
            let backend = logged.backend.value().filter(|_| !is_default && logged.proxy != Proxy::Postern);
            let inferred = self.inference.of(&logged, backend.map(|backend| &**backend));
            if let [host] = &inferred.hosts[..] {
                record.host.clone_from(host);
            }
            record.inferred = Some(inferred);
        }
        Some(record)
    }
}

/// Converts a line of a custom format to the fields of the default format. The query and the user are left out.
fn convert(logged: &logs::Record<'_>) -> Record {
    let text = |value: Option<&Text<'_>>| value.map(|value| value.replace(char::is_control, "\u{fffd}"));
    let end = logged.time.map(|start| start.saturating_add(logged.duration.unwrap_or_default()));
    let end = end.and_then(|end| Timestamp::from_millisecond(end.as_millis().try_into().ok()?).ok());
    let headers = logged.headers.iter().filter_map(|(name, value)| {
        Some((format!("http.request.header.{name}"), serde_json::Value::from(value.as_deref()?)))
    });
    Record {
        time: format!("{:.3}", end.unwrap_or_else(Timestamp::now)),
        method: text(logged.method.as_ref()).unwrap_or_default(),
        scheme: logged.https.map_or("", |is_https| if is_https { "https" } else { "http" }).into(),
        host: text(logged.host.as_ref()).unwrap_or_default(),
        port: logged.port.unwrap_or_default(),
        path: text(Some(&logged.path)).unwrap_or_default(),
        status: logged.status,
        reason: text(logged.reason.as_ref()),
        client: logged.client.map(|client| client.to_string()),
        listener: text(logged.listener.as_ref()),
        route: logged.route.value().and_then(|route| route.parse().ok()),
        rule: logged.rule,
        backend: text(logged.canary.value().or(logged.backend.value()))
            .filter(|name| name != DEFAULT_UPSTREAM),
        endpoint: text(logged.endpoint.value()),
        cache: logged.is_cached.then(|| "hit".into()),
        duration: logged.duration.as_ref().map(Duration::as_secs_f64),
        first_byte: logged.first_byte.as_ref().map(Duration::as_secs_f64),
        others: headers.collect(),
        ..Record::default()
    }
}
