//! Finds the model and the prompt in the JSON body of a request to a model server, without building a tree.
//!
//! It knows the members of OpenAI's chat, completions, responses and embeddings, and of Anthropic's messages. Errors quote nothing of
//! the body, since they reach logs.

use std::fmt;

use http::HeaderValue;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

/// The members of a body that matter for routing and balancing, each as it is written there.
#[derive(Debug, Default)]
pub(crate) struct ModelRequest<'a> {
    model: Option<&'a str>,
    /// Whether some server could take another member for the model.
    is_ambiguous: bool,
    cache_salt: Option<&'a str>,
    /// In the order of [`PROMPT`].
    prompt: [&'a str; PROMPT.len()],
}

/// The largest body that is read for its model, or for a picker, in bytes. Anthropic's API has the same limit.
pub(crate) const MAX_MODEL_BODY: usize = 32 * 1024 * 1024;
/// The longest name of a model, in bytes.
const MAX_MODEL_NAME: usize = 256;
/// The members that make up a prompt, in the order in which chat templates render them.
const PROMPT: [&str; 6] = ["tools", "system", "instructions", "messages", "prompt", "input"];

impl<'a> ModelRequest<'a> {
    /// Scans a whole body. Fails unless it is one JSON object in UTF-8.
    pub(crate) fn scan(body: &'a [u8]) -> Result<Self, &'static str> {
        let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body);
        serde_json::from_slice(body).map_err(|_| "the request body is not a JSON object")
    }

    /// Returns the model. Fails unless every server would read the same name, and a header can carry it unchanged.
    pub(crate) fn model(&self) -> Result<HeaderValue, &'static str> {
        if self.is_ambiguous {
            return Err("the request body has the member `model` twice, or in another spelling");
        }
        let written = self.model.ok_or("the request body has no member `model`")?;
        let is_plain = |name: &String| {
            (1..=MAX_MODEL_NAME).contains(&name.len())
                && name.trim() == name
                && !name.contains(char::is_control)
        };
        let name = serde_json::from_str(written).ok().filter(is_plain);
        name.and_then(|name| HeaderValue::from_bytes(name.as_bytes()).ok())
            .ok_or("the member `model` of the request body is not the name of a model")
    }

    /// Returns what a server keeps separate caches for: the model, and vLLM's salt.
    pub(crate) fn scope(&self) -> [&'a str; 2] {
        [self.model, self.cache_salt].map(Option::unwrap_or_default)
    }

    /// Returns the parts of the prompt. Those that the body lacks are empty.
    pub(crate) fn prompt(&self) -> &[&'a str] {
        &self.prompt
    }

    fn add(&mut self, name: &str, value: &'a str) {
        // Servers in Go ignore the case of names, and those in C end them at a zero byte.
        if name.split('\0').next().is_some_and(|name| name.eq_ignore_ascii_case("model")) {
            self.is_ambiguous |= self.model.replace(value).is_some() || name != "model";
        } else if name == "cache_salt" {
            self.cache_salt = Some(value);
        } else if let Some(place) = PROMPT.iter().position(|part| *part == name) {
            self.prompt[place] = value;
        }
    }
}

impl<'a> Deserialize<'a> for ModelRequest<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

impl<'a> Visitor<'a> for ModelRequest<'a> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<M: MapAccess<'a>>(mut self, mut members: M) -> Result<Self, M::Error> {
        while let Some((name, value)) = members.next_entry::<String, &RawValue>()? {
            self.add(&name, value.get());
        }
        Ok(self)
    }
}
