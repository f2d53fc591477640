//! Canaries: Ingresses that get some of the requests for the paths of others.

use http::HeaderName;
use postern_config::routing::check_regex;
use serde_json::{Value, json};

use super::annotations::Annotations;

/// Which requests a canary gets.
#[derive(Debug, Default)]
pub(super) struct Canary {
    /// Header matches in the order of precedence, each with whether the canary gets the matching requests.
    pub(super) conditions: Vec<(Value, bool)>,
    /// The canary's weight for the requests that no header or cookie condition matches.
    pub(super) weight: u32,
    /// The weight of the main Ingress.
    pub(super) rest: u32,
}

impl Canary {
    /// Reads the annotations of a canary. The error has the invalid annotation and the fix.
    pub(super) fn read(annotations: &Annotations<'_>) -> Result<Self, (&'static str, String)> {
        let mut conditions = Vec::new();
        if let Some(name) = annotations.get("canary-by-header") {
            if HeaderName::from_bytes(name.as_bytes()).is_err() {
                return Err(("canary-by-header", "use a valid header name".into()));
            }
            let header = |kind: &str, value: String| json!({ "type": kind, "name": name, "value": value });
            let value = annotations.get("canary-by-header-value");
            match (value, annotations.get("canary-by-header-pattern")) {
                (Some(value), _) => conditions.push((header("Exact", value.into()), true)),
                (None, Some(pattern)) => {
                    // The pattern may match anywhere in the value.
                    let expression = format!(".*(?:{pattern}).*");
                    check_regex(&expression).map_err(|why| {
                        ("canary-by-header-pattern", format!("change the regular expression: {why}"))
                    })?;
                    conditions.push((header("RegularExpression", expression), true));
                }
                (None, None) => conditions.extend(
                    [("always", true), ("never", false)]
                        .map(|(value, is_canary)| (header("Exact", value.into()), is_canary)),
                ),
            }
        }
        if let Some(name) = annotations.get("canary-by-cookie") {
            if !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte)) {
                return Err((
                    "canary-by-cookie",
                    "use a cookie name made of letters, digits, `-` and `_`".into(),
                ));
            }
            conditions.extend([("always", true), ("never", false)].map(|(value, is_canary)| {
                let expression = format!("(?:.*; *)?{name}={value}(?: *;.*)?");
                let header = json!({ "type": "RegularExpression", "name": "Cookie", "value": expression });
                (header, is_canary)
            }));
        }
        let number = |name| annotations.get(name).and_then(|text| text.parse::<u32>().ok());
        // As in ingress-nginx, the total is at least 100.
        let total = number("canary-weight-total").unwrap_or(100).clamp(100, 1_000_000);
        let weight = number("canary-weight").unwrap_or(0).min(total);
        Ok(Self { conditions, weight, rest: total - weight })
    }
}
