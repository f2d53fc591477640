//! Replaces the values of a response that cannot be decoded, and logs their objects.

use std::borrow::Cow;

use postern_config::ObjectKey;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use super::check::{Place, is_reserved};
use super::split;
use crate::client::target::{Target, Verb};

/// The name of the unknown field that marks a replaced value, and the spec that contained it. Statuses quote this name.
const MARKER: &str = "(cannot be decoded)";
/// The replacements for timestamps that are out of range. They keep the order of times, and a deleted object stays deleted.
const EARLIEST: &str = "0001-01-02T00:00:00Z";
const LATEST: &str = "9999-01-01T00:00:00Z";
/// The depth from which a value is replaced as a whole, since each level costs a pass over it. No timestamp is nested deeper.
const MAX_SEARCH_DEPTH: usize = 12;

/// Returns a decodable form of a page, an event or an object; `None` if it is decodable as it is, or is no JSON.
pub fn repaired(body: &[u8], target: &Target) -> Option<Vec<u8>> {
    if str::from_utf8(body).is_ok_and(|text| Place::default().accepts(text)) {
        return None;
    }
    // The API server also replaces invalid UTF-8, in all strings but those in `fieldsV1`.
    let text = String::from_utf8_lossy(body);
    serde_json::from_str::<IgnoredAny>(&text).ok()?;
    let mut fields = split::fields(&text)?;
    let (name, value) = match target.verb {
        Verb::Get | Verb::Write => return Some(object(&text, target)?.into_owned().into()),
        Verb::Watch => ("object", object(fields.get("object")?, target)?),
        Verb::List => {
            let items = split::items(fields.get("items")?)?;
            let items: Vec<_> = items.into_iter().map(|item| object(item, target)).collect::<Option<_>>()?;
            ("items", format!("[{}]", items.join(",")).into())
        }
    };
    fields.insert(name.into(), &value);
    let fields = Vec::from_iter(fields.into_iter().map(|(name, value)| format!("{}:{value}", json!(name))));
    Some(format!("{{{}}}", fields.join(",")).into())
}

fn object<'a>(raw: &'a str, target: &Target) -> Option<Cow<'a, str>> {
    if Place::default().accepts(raw) {
        return Some(raw.into());
    }
    let (mut object, mut is_invalid) = (json!({}), false);
    for (name, field) in split::fields(raw)? {
        if is_reserved(&name) {
            continue;
        }
        let mut is_lost = false;
        let mut field = value(field, Place::default().field(&name), &mut is_lost);
        // Mark the spec too: a patch in it may have any shape, so a marker inside the patch would go unnoticed.
        if let Some(spec) = field.as_object_mut().filter(|_| is_lost && name == "spec") {
            spec.insert(MARKER.into(), true.into());
            is_invalid = true;
        }
        object[name] = field;
    }
    let text = |field: &str| object["metadata"][field].as_str().unwrap_or_default();
    let (resource, key) = (&target.resource, ObjectKey::new(text("namespace"), text("name")));
    if is_invalid {
        tracing::warn!(resource, object = %key, "cannot decode the spec, so the object is invalid: look for deep nesting or a huge number");
    } else {
        tracing::warn!(resource, object = %key, "ignoring a value that cannot be decoded, such as a time in `managedFields`");
    }
    Some(object.to_string().into())
}

/// Decodes a JSON value, and replaces the parts that cannot be decoded. Sets `is_lost` if it replaces anything but a timestamp or
/// `fieldsV1`.
fn value(json: &str, place: Place<'_>, is_lost: &mut bool) -> Value {
    if place.accepts(json)
        && let Ok(value) = serde_json::from_str(json)
    {
        return value;
    }
    if place.has_time() {
        return if json.starts_with("\"-") { EARLIEST } else { LATEST }.into();
    }
    if place.parent == "managedFields" && place.name == "fieldsV1" {
        return json!({});
    }
    if place.depth < MAX_SEARCH_DEPTH {
        if let Some(items) = split::items(json) {
            return items.iter().map(|item| value(item, place.item(), is_lost)).collect();
        }
        if let Some(fields) = split::fields(json) {
            let decode = |(name, field): (String, &str)| {
                if is_reserved(&name) {
                    *is_lost = true;
                    return (MARKER.to_owned(), true.into());
                }
                let field = value(field, place.field(&name), is_lost);
                (name, field)
            };
            return fields.into_iter().map(decode).collect();
        }
    }
    *is_lost = true;
    // Replace the value with a mapping that every Rust type rejects, as a wrong shape or an unknown field, so that the object
    // fails closed. `null` could be read as "no restriction".
    json!({ MARKER: true })
}
