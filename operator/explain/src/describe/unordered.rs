//! Sorts the lists whose order has no meaning, so that reordering them is no change.

use serde::Serialize;
use serde_json::Value;

/// The names of the lists in configurations and parameters whose order has no meaning. The order of any other list counts.
const UNORDERED: [&str; 16] = [
    "addresses",
    "allow",
    "allowOrigins",
    "anyOf",
    "audiences",
    "csrf",
    "deny",
    "exempt",
    "exemptAddresses",
    "hostnames",
    "loadBalancerSourceRanges",
    "methods",
    "paths",
    "ports",
    "trustedAddresses",
    "trustedProxies",
];

/// Serializes a value for a comparison. Secrets are redacted.
pub(crate) fn comparable(part: &impl Serialize) -> Value {
    let mut value = serde_json::to_value(part).unwrap_or_default();
    sort(&mut value, false);
    value
}

fn sort(value: &mut Value, is_unordered: bool) {
    match value {
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(name, field)| sort(field, UNORDERED.contains(&name.as_str())));
        }
        Value::Array(items) => {
            items.iter_mut().for_each(|item| sort(item, false));
            if is_unordered {
                items.sort_by_cached_key(|item| (item.as_i64(), item.to_string()));
            }
        }
        _ => {}
    }
}
