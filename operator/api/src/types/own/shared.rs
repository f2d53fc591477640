//! The parts that several of Postern's own kinds have.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{rules, values};

/// Selects targets of one kind by their labels, in the policy's own namespace. Without `matchLabels` and `matchExpressions`, it
/// selects all objects of that kind.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TargetSelector {
    /// The API group of the targets. Default: the group that has `kind`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::group")]
    pub group: Option<String>,
    /// The kind of the targets.
    #[schemars(schema_with = "values::kind")]
    pub kind: String,
    /// Labels that a target must have. Default: any labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::labels")]
    pub match_labels: Option<BTreeMap<String, String>>,
    /// Conditions on the labels of a target, all of which must hold. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub match_expressions: Vec<LabelRequirement>,
}

/// A condition on a label.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::LABEL_VALUES]))]
pub struct LabelRequirement {
    /// The name of the label.
    #[schemars(schema_with = "values::label_key")]
    pub key: String,
    /// How the label is compared with `values`.
    pub operator: LabelOperator,
    /// The values for `In` and `NotIn`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::label_values")]
    pub values: Vec<String>,
}

impl LabelRequirement {
    /// Returns whether the requirement has values exactly if its operator needs them. Otherwise its selector selects nothing.
    pub fn is_valid(&self) -> bool {
        matches!(self.operator, LabelOperator::In | LabelOperator::NotIn) != self.values.is_empty()
    }
}

/// How a label is compared.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LabelOperator {
    /// It has one of the values
    In,
    /// It is absent, or has none of the values
    NotIn,
    /// It is present
    Exists,
    /// It is absent
    DoesNotExist,
}

/// One key of a ConfigMap or a Secret in the same namespace.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyReference {
    /// The name of the object.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// The key in its data.
    #[schemars(schema_with = "values::data_key")]
    pub key: String,
}

/// A header with its value.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NamedValue {
    /// The name of the header.
    #[schemars(schema_with = "values::header_name")]
    pub name: String,
    /// The value of the header.
    #[schemars(schema_with = "values::header_text")]
    pub value: String,
}

/// A response body in one format. It has either `text` or `configMapRef`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_SOURCE]))]
pub struct BodyVariant {
    /// The media type, such as `text/html`, which is compared with the `Accept` header of the request.
    #[schemars(schema_with = "values::media_type")]
    pub content_type: String,
    /// The body, of at most 64 KiB. Exactly one of `text` and `configMapRef` must be set. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::body")]
    pub text: Option<String>,
    /// The key of a ConfigMap in the same namespace that holds the body, of at most 64 KiB. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<KeyReference>,
}

/// A status code such as `404`, or an inclusive range such as `500-599`.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(untagged)]
pub enum StatusCodes {
    /// One status code.
    Number(i64),
    /// One status code or a range.
    Text(String),
}

impl StatusCodes {
    /// Returns the range; `None` unless it is ascending and within 100 to 599.
    pub fn range(&self) -> Option<postern_config::StatusRange> {
        match self {
            Self::Number(code) => code.to_string().parse().ok(),
            Self::Text(text) => text.parse().ok(),
        }
    }
}
