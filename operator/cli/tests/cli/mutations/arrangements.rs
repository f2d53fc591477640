//! The order of objects, keys and unordered lists, the style of YAML, and the division into files are no changes.

use serde_json::Value;

use super::edits::nodes;
use super::program::{Program, text};
use super::rules::RULES;
use super::samples::SAMPLES;
use super::{Share, Tally};

pub fn check(share: Share) {
    let mut tally = Tally::default();
    for sample in SAMPLES.iter().filter(|sample| !sample.pinned.is_empty() || share.has(&sample.name)) {
        let program = Program::new(&format!("arrangements-{}", share.0), sample);
        // A failover tries backendRefs in their order.
        let has_failover = text(&sample.objects).contains("failover");
        let documents = sample
            .objects
            .iter()
            .rev()
            .map(|object| format!("# Moved.{}\n", block(&reordered(object, has_failover), "\n")));
        for (index, part) in Vec::from_iter(documents).chunks(3).enumerate() {
            program.folder.write(&format!("moved/{}/{index}.yml", index % 2), part.join("---\n"));
        }
        let diff = program.diff("moved");
        tally.require(!diff.has_changes(), &sample.name, &diff.0);
        tally.count("rearranged");
    }
    tally.finish();
}

fn reordered(object: &Value, has_failover: bool) -> Value {
    let mut reordered = object.clone();
    // Inner lists come first, while their pointers still hold.
    for node in nodes(object).iter().rev() {
        if RULES.unordered.iter().any(|end| node.field.ends_with(end))
            && !(has_failover && node.field.ends_with(".backendRefs"))
            && let Some(Value::Array(items)) = reordered.pointer_mut(&node.pointer)
        {
            items.reverse();
        }
    }
    reordered
}

/// Returns a value in block style, with its keys in reverse order. Each line begins with `start`.
fn block(value: &Value, start: &str) -> String {
    let line = |lead: &str, inner: &Value| [start, lead, &block(inner, &format!("{start}  "))].concat();
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            fields.iter().rev().map(|(name, field)| line(&format!("{name:?}:"), field)).collect()
        }
        Value::Array(items) if !items.is_empty() => items.iter().map(|item| line("-", item)).collect(),
        _ => format!(" {value}"),
    }
}
