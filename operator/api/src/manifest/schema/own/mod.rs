//! The schemas of Postern's own kinds, converted from their CRDs so that files and clusters accept the same.
//!
//! The schemas are read from the files in `crds`, which a test compares with the types. Generating the CRDs here would take most
//! of the time of a short command.

mod class_rules;
mod parameter_rules;
mod rules;

use serde_json::Value;

use super::{Field, Pattern, Schema, Shape, Unique};
use crate::kinds::Kind;
use crate::manifest::yaml;

macro_rules! specs {
    ($($module:ident = $file:literal;)+) => {
        $(pub(super) mod $module {
            const CRD: &str = include_str!(concat!("../../../../../../crds/", $file));

            pub(in crate::manifest::schema) fn spec() -> super::Schema {
                super::spec(CRD).expect("the CRDs can be converted: tested")
            }
        })+
    };
}

specs! {
    access_policy = "accesspolicies.yaml";
    backend_policy = "backendpolicies.yaml";
    http_filter = "httpfilters.yaml";
    parameters = "posternparameters.yaml";
    rate_limit_policy = "ratelimitpolicies.yaml";
    traffic_policy = "trafficpolicies.yaml";
}

/// The OpenAPI keywords that [`convert`] knows. Ignoring another keyword would let files accept what clusters refuse.
const KEYWORDS: [&str; 24] = [
    "additionalProperties",
    "anyOf",
    "default",
    "description",
    "enum",
    "format",
    "items",
    "maxItems",
    "maxLength",
    "maxProperties",
    "maximum",
    "minItems",
    "minLength",
    "minimum",
    "nullable",
    "pattern",
    "properties",
    "required",
    "type",
    "x-kubernetes-int-or-string",
    "x-kubernetes-list-type",
    "x-kubernetes-map-type",
    "x-kubernetes-preserve-unknown-fields",
    "x-kubernetes-validations",
];

/// Returns the schema of `spec`, given the text of a CRD.
fn spec(text: &str) -> Result<Schema, String> {
    let document = yaml::documents(text).next().ok_or("the file is empty")?;
    let crd = document.map_err(|error| error.message)?.to_value();
    let mut schema = convert(&crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"])?;
    if crd["spec"]["names"]["kind"] == Kind::Parameters {
        parameter_rules::check_networks(&mut schema);
    }
    Ok(schema)
}

/// Fails with the reason if files cannot be checked against an OpenAPI schema as a cluster checks objects.
pub fn check_convertible(openapi: &Value) -> Result<(), String> {
    convert(openapi).map(drop)
}

/// Converts an OpenAPI schema. Fails for a keyword, a pattern or a CEL rule that has no counterpart.
///
/// Schemas are built once and live as long as the process, so the names in them are leaked.
fn convert(openapi: &Value) -> Result<Schema, String> {
    let mut keywords = openapi.as_object().into_iter().flat_map(|it| it.keys());
    if let Some(keyword) = keywords.find(|it| !KEYWORDS.contains(&it.as_str())) {
        return Err(format!("the keyword `{keyword}` is not converted"));
    }
    let rules = items(&openapi["x-kubernetes-validations"]).iter().map(|cel| {
        let expression = cel["rule"].as_str().unwrap_or_default();
        rules::counterpart(expression, leaked(&cel["message"]))
            .ok_or_else(|| format!("add a counterpart to manifest/schema/own/rules.rs for `{expression}`"))
    });
    Ok(Schema { shape: shape(openapi)?, rules: rules.collect::<Result<_, _>>()? })
}

fn shape(openapi: &Value) -> Result<Shape, String> {
    let size = |keyword: &str| openapi[keyword].as_u64().and_then(|it| usize::try_from(it).ok());
    let (min, max) = (openapi["minimum"].as_i64(), openapi["maximum"].as_i64());
    let pattern = openapi["pattern"].as_str().map(|text| {
        Pattern::find(text).ok_or_else(|| format!("add `{text}` with a description to pattern.rs"))
    });
    let (pattern, allowed) = (pattern.transpose()?, items(&openapi["enum"]));
    Ok(match (openapi["type"].as_str(), pattern) {
        (Some("object"), _) if openapi["x-kubernetes-preserve-unknown-fields"] == true => Shape::Open,
        (Some("object"), _) => match openapi.get("additionalProperties") {
            Some(values) => Shape::Map { values: Box::new(convert(values)?), max: size("maxProperties") },
            None => Shape::Object(fields(openapi)?),
        },
        (Some("array"), _) => Shape::List {
            items: Box::new(convert(&openapi["items"])?),
            min: size("minItems").unwrap_or(0),
            max: size("maxItems"),
            unique: if openapi["x-kubernetes-list-type"] == "set" { Unique::Item } else { Unique::No },
        },
        (Some("string"), pattern) => Shape::Text {
            min: size("minLength").unwrap_or(0),
            max: size("maxLength"),
            pattern,
            allowed: Vec::from_iter(allowed.iter().map(leaked)).leak(),
        },
        (Some("integer"), _) => Shape::Integer {
            min,
            max,
            int32: openapi["format"] == "int32",
            allowed: Vec::from_iter(allowed.iter().filter_map(Value::as_i64)).leak(),
        },
        (Some("boolean"), _) => Shape::Boolean,
        (None, Some(pattern)) if openapi["x-kubernetes-int-or-string"] == true => {
            Shape::Amount { pattern, min: min.unwrap_or(i64::MIN), max }
        }
        _ => return Err(format!("this type is not converted: {openapi}")),
    })
}

fn fields(openapi: &Value) -> Result<Vec<Field>, String> {
    let properties = openapi["properties"].as_object().into_iter().flatten();
    let field = |(name, schema): (&String, &Value)| {
        Ok(Field {
            name: name.clone().leak(),
            required: items(&openapi["required"]).iter().any(|it| it == name),
            default: schema.get("default").cloned(),
            schema: convert(schema).map_err(|error| format!("{name}: {error}"))?,
        })
    };
    properties.map(field).collect()
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn leaked(text: &Value) -> &'static str {
    text.as_str().unwrap_or_default().to_owned().leak()
}
