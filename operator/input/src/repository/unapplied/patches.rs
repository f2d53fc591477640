//! Reads which objects and fields the patches and replacements of a kustomization can change.

use postern_convert::json::{items, text};
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

/// The keys that lead to a field. Without any, it is the whole object.
pub(super) type FieldPath = Vec<String>;

/// A change of objects that Kustomize would make.
#[derive(Hash)]
pub(super) struct Patch {
    /// The selector of the patch, of which `group`, `kind` and `name` are evaluated.
    pub target: Value,
    /// The fields that the patch writes.
    pub paths: Vec<FieldPath>,
    /// The values that the patch writes.
    pub content: Value,
}

impl Patch {
    /// Returns a patch that can change anything.
    pub fn of_all(content: Value) -> Self {
        Self { target: Value::Null, paths: vec![Vec::new()], content }
    }

    /// Reads the operations of a JSON patch, or the objects of a strategic merge patch. `entry` is the item of the kustomization
    /// that names the patch, and has its `target` and `options`.
    pub fn read(entry: &Value, documents: Vec<Value>) -> Vec<Self> {
        let read = |document: Value| {
            let own = || json!({ "kind": document["kind"], "name": document["metadata"]["name"] });
            let mut target = entry.get("target").cloned().unwrap_or_else(own);
            let mut paths = Vec::new();
            if document.get("op").is_some() {
                paths.extend(
                    ["path", "from"].iter().filter_map(|field| document[*field].as_str()).map(pointer),
                );
            } else {
                leaves(&document, Vec::new(), &mut paths);
                let identity = ["apiVersion", "kind", "metadata/name", "metadata/namespace"];
                paths.retain(|path| entry.get("options").is_some() || !identity.contains(&&*path.join("/")));
            }
            if entry["options"]["allowKindChange"] == true || document["path"] == "/kind" {
                target = Value::Null;
            }
            Self { target, paths, content: json!([document, entry["options"]]) }
        };
        if documents.is_empty() {
            return vec![Self { target: entry["target"].clone(), ..Self::of_all(Value::Null) }];
        }
        documents.into_iter().map(read).collect()
    }

    /// Describes an entry of a kustomization's `replacements` as one patch for each of its `targets`.
    pub fn of_replacement(replacement: &Value) -> Vec<Self> {
        let of_target = |target: &Value| {
            let split = |path: &Value| {
                text(path).splitn(3, '.').map(|key| key.trim_matches(['[', ']']).replace('\\', "")).collect()
            };
            let mut paths = Vec::from_iter(items(&target["fieldPaths"]).iter().map(split));
            if paths.is_empty() {
                paths.push(Vec::new());
            }
            Self { target: target["select"].clone(), paths, content: replacement.clone() }
        };
        items(&replacement["targets"]).iter().map(of_target).collect()
    }

    /// Returns patches that set `labels` or `annotations` of all objects.
    pub fn of_metadata(field: &str, pairs: &Value) -> Vec<Self> {
        let of_pair = |(key, value): (&String, &Value)| Self {
            paths: vec![vec!["metadata".into(), field.into(), key.clone()]],
            ..Self::of_all(value.clone())
        };
        pairs.as_object().into_iter().flatten().map(of_pair).collect()
    }

    pub fn may_select_kind(&self, kind: &str) -> bool {
        may_match(&self.target["kind"], kind)
            && Kind::find(kind).is_none_or(|kind| may_match(&self.target["group"], kind.group()))
    }

    pub fn may_select(&self, kind: &str, name: &str) -> bool {
        self.may_select_kind(kind) && may_match(&self.target["name"], name)
    }

    /// Returns whether the patch can write one of these fields of `spec`.
    pub fn writes(&self, fields: &[&str]) -> bool {
        self.paths.iter().any(|path| {
            path.first().is_none_or(|top| top == "spec" || top == "$patch")
                && path.get(1).is_none_or(|field| fields.contains(&field.as_str()))
        })
    }
}

/// Returns whether a regular expression may match a whole name. Only forms such as `web|api-.*` are evaluated, and any other
/// pattern is assumed to match.
fn may_match(pattern: &Value, name: &str) -> bool {
    let pattern = text(pattern);
    let inner = pattern.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(pattern);
    inner.split('|').any(|choice| {
        let literal = choice.strip_suffix(".*").unwrap_or(choice);
        let is_plain = literal.chars().all(|letter| letter.is_ascii_alphanumeric() || "-.".contains(letter));
        let fits = if literal == choice { name.len() == literal.len() } else { name.len() >= literal.len() };
        literal.is_empty()
            || !is_plain
            || fits && literal.bytes().zip(name.bytes()).all(|(own, other)| own == other || own == b'.')
    })
}

fn pointer(text: &str) -> FieldPath {
    text.split('/').skip(1).map(|key| key.replace("~1", "/").replace("~0", "~")).collect()
}

/// Adds the paths of the fields that a value sets to `paths`. A path has at most three keys, as in `metadata.labels.app`.
fn leaves(value: &Value, path: FieldPath, paths: &mut Vec<FieldPath>) {
    let Some(fields) = value.as_object().filter(|fields| path.len() < 3 && !fields.is_empty()) else {
        return paths.push(path);
    };
    for (key, field) in fields {
        leaves(field, path.iter().chain([key]).cloned().collect(), paths);
    }
}
