//! The claims that `--claim` assumes.

use std::str::FromStr;

use serde_json::{Map, Value};

/// A `NAME=VALUE` argument.
#[derive(Clone, Debug)]
pub struct Claim(String, String);

impl FromStr for Claim {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parts = text.split_once('=').filter(|(name, _)| !name.is_empty());
        parts.map(|(name, value)| Self(name.into(), value.into())).ok_or("use the form NAME=VALUE")
    }
}

/// Returns the payload of a token with these claims. A repeated claim becomes a list.
pub fn payload(claims: &[Claim]) -> Map<String, Value> {
    let value = |name: &str| {
        let values = Vec::from_iter(claims.iter().filter(|it| it.0 == name).map(|it| it.1.as_str()));
        if let [only] = values[..] { only.into() } else { values.into() }
    };
    claims.iter().map(|Claim(name, _)| (name.clone(), value(name))).collect()
}
