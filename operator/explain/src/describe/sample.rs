//! Shows sample requests: as a URL with method and headers, and as a command to send them with.

use std::collections::BTreeMap;

use http::{HeaderName, HeaderValue};
use postern_compare::SampleRequest;
use postern_config::{Config, Hostname, ModelRouting, Port, Scheme};
use serde::Serialize;

/// An example request, as it is shown in text and JSON output.
#[derive(Clone, Debug, Serialize)]
pub struct Sample {
    /// The method.
    pub method: String,
    /// The URL, with the listener's port.
    pub url: String,
    /// The headers other than `Host`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub headers: BTreeMap<String, String>,
    /// What happens to the request instead, if it does not reach the rule that it is an example of.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
}

impl Sample {
    /// Shows a request to a port that speaks the scheme.
    pub fn new(request: &SampleRequest, scheme: Scheme) -> Self {
        let SampleRequest { method, headers, .. } = request;
        let header = |(name, value): (&HeaderName, &HeaderValue)| {
            (name.to_string(), String::from_utf8_lossy(value.as_bytes()).into_owned())
        };
        Self {
            method: method.to_string(),
            url: request.url(scheme),
            headers: headers.iter().map(header).collect(),
            caveat: None,
        }
    }

    /// Returns the command that sends the request, for a POSIX shell.
    pub fn curl(&self) -> String {
        let mut words = vec!["curl".to_owned()];
        match self.method.as_str() {
            "GET" => {}
            "HEAD" => words.push("-I".into()),
            method => words.extend(["-X".into(), quoted(method)]),
        }
        for (name, value) in &self.headers {
            // With a colon and no value, curl would leave the header out.
            let line = if value.is_empty() { format!("{name};") } else { format!("{name}: {value}") };
            words.extend(["-H".into(), quoted(&line)]);
        }
        // Without `-g`, curl takes brackets and braces for patterns.
        words.extend(self.url.contains(['[', ']', '{', '}']).then(|| String::from("-g")));
        words.push(quoted(&self.url));
        words.join(" ")
    }

    /// Like [`Self::curl`], under a path of `modelRouting`: the header with the model stands for a body that names it.
    pub(crate) fn curl_with_model(&self) -> String {
        let Some((_, model)) = self.headers.iter().find(|(name, _)| *name == ModelRouting::HEADER) else {
            return self.curl();
        };
        // With a body, curl would send a POST.
        let method = if self.method == "GET" { " -X GET" } else { "" };
        format!(
            "{}{method} --json {}",
            self.curl(),
            quoted(&serde_json::json!({ "model": model }).to_string())
        )
    }
}

/// Returns the scheme of a port in the first configuration that has it.
pub fn scheme(configs: &[&Config], port: Port) -> Scheme {
    let mut listeners = configs.iter().flat_map(|config| config.listeners.values());
    let first = listeners.find(|listener| listener.port == port);
    if first.is_some_and(|listener| listener.protocol.begins_with_tls()) {
        Scheme::Https
    } else {
        Scheme::Http
    }
}

/// Returns a host that a hostname covers.
pub(crate) fn host(hostname: &Hostname) -> String {
    match hostname {
        Hostname::Exact(name) => name.clone(),
        Hostname::Wildcard(suffix) => format!("other{suffix}"),
    }
}

/// Quotes a word for a POSIX shell, if it needs that.
pub fn quoted(word: &str) -> String {
    if word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~/:=,@%+".contains(&byte)) {
        word.into()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}
