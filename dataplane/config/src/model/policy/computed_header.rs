//! Headers whose values are computed from the request, as HTTPFilters and TrafficPolicies set them.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{RequestAttribute, StatusRange, Template};

/// A change of one header. It has exactly one of `from` and `value`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ComputedHeader {
    /// The name, in lower case.
    pub name: String,
    /// The attribute that is the value. The header is removed if the request lacks it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<RequestAttribute>,
    /// The template of the value. The header is removed if the result is empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<Template>,
    /// Whether the value is added to those that are there. Nothing is removed then, and no empty value is added.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub append: bool,
    /// The status codes of the responses that are changed; all if it is empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub statuses: Vec<StatusRange>,
    /// The condition without which the header stays as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when: Option<AttributeCondition>,
}

/// A condition on an attribute of the request. A missing attribute is empty.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AttributeCondition {
    /// The attribute.
    pub attribute: RequestAttribute,
    /// The expression that has to match all of its value.
    pub pattern: String,
}

/// Writes `x-real-ip from client.address`, or `vary: Origin (appended) for 200-299 if url.scheme matches https`.
impl fmt::Display for ComputedHeader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, from, value, append, statuses, when } = self;
        match (from, value.as_ref().filter(|it| !it.parts().is_empty())) {
            (Some(from), _) => write!(f, "{name} from {from}")?,
            (None, Some(value)) => write!(f, "{name}: {value}")?,
            (None, None) => write!(f, "{name} {}", if *append { "empty" } else { "removed" })?,
        }
        f.write_str(if *append { " (appended)" } else { "" })?;
        if !statuses.is_empty() {
            write!(f, " for {}", Vec::from_iter(statuses.iter().map(ToString::to_string)).join(" "))?;
        }
        when.iter().try_for_each(|it| write!(f, " if {} matches {}", it.attribute, it.pattern))
    }
}
