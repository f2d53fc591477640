//! Removes an object, a field or an item, or gives a field another value.

use postern_translate_support::pairs;
use serde_json::{Value, json};

use super::fields::FIELDS;
use super::rules::RULES;
use super::samples::Sample;

/// A value within an object.
pub struct Node<'v> {
    /// As in `HTTPRoute.spec.rules.matches`.
    pub field: String,
    /// Its JSON pointer.
    pub pointer: String,
    pub value: &'v Value,
}

/// Returns an object and all values within it, each before those that it contains.
pub fn nodes(object: &Value) -> Vec<Node<'_>> {
    let kind = object["kind"].as_str().expect("a kind");
    let (mut all, mut open) =
        (Vec::new(), vec![Node { field: kind.into(), pointer: String::new(), value: object }]);
    while let Some(node) = open.pop() {
        for (name, value) in node.value.as_object().into_iter().flatten() {
            let pointer = format!("{}/{}", node.pointer, name.replace('~', "~0").replace('/', "~1"));
            open.push(Node { field: format!("{}.{name}", node.field), pointer, value });
        }
        for (index, value) in node.value.as_array().into_iter().flatten().enumerate() {
            open.push(Node {
                field: node.field.clone(),
                pointer: format!("{}/{index}", node.pointer),
                value,
            });
        }
        all.push(node);
    }
    all
}

/// One edit of a sample.
pub struct Edit {
    /// As in `remove HTTPRoute open/spec/rules/0`.
    pub name: String,
    pub field: String,
    /// The index of the object.
    pub object: usize,
    pointer: String,
    removes: bool,
}

/// One way to make an edit.
pub struct Mutant {
    /// `None` if the whole object is removed.
    pub object: Option<Value>,
    /// The new value, for messages.
    pub value: String,
}

pub fn all(sample: &Sample) -> Vec<Edit> {
    let mut edits = Vec::new();
    for (index, object) in sample.objects[..sample.edited].iter().enumerate() {
        let [kind, name] =
            [&object["kind"], &object["metadata"]["name"]].map(|text| text.as_str().unwrap_or_default());
        for Node { field, pointer, value } in nodes(object) {
            // Without its mock provider, `serve` would contact the issuer.
            let could_leave = !sample.probes.is_empty() && pointer.contains("/provider");
            if could_leave || ["/apiVersion", "/kind", "/metadata"].contains(&&*pointer) {
                continue;
            }
            let is_scalar = !value.is_object() && !value.is_array();
            for removes in [true].into_iter().chain(is_scalar.then_some(false)) {
                let mut edit = Edit {
                    name: String::new(),
                    field: field.clone(),
                    object: index,
                    pointer: pointer.clone(),
                    removes,
                };
                let path = pointer.replace("nginx.ingress.kubernetes.io~1", "");
                edit.name = format!("{} {kind} {name}{path}", edit.verb());
                edits.push(edit);
            }
        }
    }
    edits
}

impl Edit {
    pub fn verb(&self) -> &'static str {
        if self.removes { "remove" } else { "change" }
    }

    /// Returns the ways to make it, of which some may be invalid.
    pub fn mutants(&self, sample: &Sample) -> Vec<Mutant> {
        let mut object = sample.objects[self.object].clone();
        let Some((parent, last)) = self.pointer.rsplit_once('/') else {
            return vec![Mutant { object: None, value: String::new() }];
        };
        if self.removes {
            match object.pointer_mut(parent) {
                Some(Value::Array(items)) => _ = items.remove(last.parse().expect("an index")),
                Some(Value::Object(fields)) => _ = fields.remove(&last.replace("~1", "/").replace("~0", "~")),
                _ => unreachable!("only lists and objects contain values"),
            }
            return vec![Mutant { object: Some(object), value: String::new() }];
        }
        let values = other_values(&self.field, object.pointer(&self.pointer).expect("it exists"));
        let mutants = values.into_iter().map(|value| {
            let shown = format!(" to {:.40}", value.to_string());
            *object.pointer_mut(&self.pointer).expect("it exists") = value;
            pairs::fill(&mut object);
            Mutant { object: Some(object.clone()), value: shown }
        });
        mutants.collect()
    }
}

/// Returns replacements for a value. Those that are likely to admit more come first.
fn other_values(field: &str, old: &Value) -> Vec<Value> {
    let mut values =
        Vec::from_iter(RULES.opposites.iter().filter(|pair| pair.contains(old)).flatten().cloned());
    values.extend(FIELDS.get(field).into_iter().flatten().cloned());
    if let Some(number) = old.as_i64() {
        values.extend([json!(number.saturating_add(1)), json!(number - 1)]);
    }
    if let Some(text) = old.as_str() {
        if text.starts_with("-----BEGIN") {
            return vec!["@certificate other.test".into()];
        }
        if let Some(place) = text.find(|char: char| char.is_ascii_digit()) {
            let digit = (text.as_bytes()[place] - b'0' + 1) % 10;
            values.push(format!("{}{digit}{}", &text[..place], &text[place + 1..]).into());
        }
        values.push(format!("{text}x").into());
    }
    values.retain(|value| value != old);
    values
}
