//! Reads the `spec` of an object of Envoy Gateway, and records whether each field that is read is supported.
//!
//! A field that nothing reads, or whose value has an unexpected type, is reported as unsupported. So no field is lost silently.

use std::collections::BTreeMap;

use postern_api::kinds::Kind;
use postern_api::manifest::Foreign;
use postern_config::access::header_list::{self, Patterns};
use serde_json::{Map, Value};

use crate::Verdict;
use crate::json::items;

/// What the conversion reports about a field of Envoy Gateway, whatever the field's value is.
#[derive(Clone, Copy)]
pub enum Fixed {
    /// The field is left out without an effect on requests. The text gives the reason.
    Unneeded(&'static str),
    /// The field is left out, and the text describes the effect.
    Changed(&'static str),
    /// The field cannot be converted, and the text says what the user can do.
    Unsupported(&'static str),
}

/// A reader for the `spec` of one Envoy Gateway object. A path is written as in `jwt.providers[0].issuer`.
pub struct Fields<'a> {
    /// The Envoy Gateway object whose `spec` is read.
    pub source: &'a Foreign,
    verdicts: BTreeMap<String, Verdict>,
    /// The reported differences and problems that concern no single field, each with its subject.
    remarks: Vec<(String, Verdict)>,
}

impl<'a> Fields<'a> {
    /// Starts to read an object.
    pub fn new(source: &'a Foreign) -> Self {
        let flaws = source.flaw.iter().map(|flaw| ("the text".into(), Verdict::Unsupported(flaw.clone())));
        Self { source, verdicts: BTreeMap::new(), remarks: flaws.collect() }
    }

    /// Returns a field's value without marking the field as supported. The value is null if the field is not set.
    pub fn peek(&self, path: &str) -> &'a Value {
        let pointer = format!("/spec/{}", path.replace(['.', '['], "/").replace(']', ""));
        self.source.value.pointer(&pointer).unwrap_or(&Value::Null)
    }

    /// Returns whether a field is set.
    pub fn has(&self, path: &str) -> bool {
        !self.peek(path).is_null()
    }

    /// Records whether a field and everything in it is supported, if the field is set.
    pub fn judge(&mut self, path: &str, verdict: Verdict) {
        if self.has(path) {
            self.verdicts.insert(path.into(), verdict);
        }
    }

    /// Records whether the object as a whole is supported, instead of reporting on single fields.
    pub fn judge_all(&mut self, verdict: Verdict) {
        self.verdicts.insert(String::new(), verdict);
    }

    /// Records that requests are handled differently because of a field.
    pub fn changed(&mut self, path: &str, effect: impl Into<String>) {
        self.judge(path, Verdict::Changed(effect.into()));
    }

    /// Records that a field cannot be converted.
    pub fn unsupported(&mut self, path: &str, fix: impl Into<String>) {
        self.judge(path, Verdict::Unsupported(fix.into()));
    }

    /// Records a difference from Envoy Gateway's behavior that concerns no single field.
    pub fn note_change(&mut self, subject: &str, effect: impl Into<String>) {
        self.remark(subject, Verdict::Changed(effect.into()));
    }

    /// Records that something other than a single field cannot be converted.
    pub fn note_hole(&mut self, subject: &str, fix: impl Into<String>) {
        self.remark(subject, Verdict::Unsupported(fix.into()));
    }

    /// Records a difference or a problem that concerns no single field.
    pub fn remark(&mut self, subject: &str, verdict: Verdict) {
        let remark = (subject.into(), verdict);
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    /// Records the result that `table` lists, such as unsupported, for each field below `prefix` that has no result yet.
    pub fn fixed(&mut self, prefix: &str, table: &[(&str, Fixed)]) {
        for (name, fixed) in table {
            let path = format!("{prefix}{name}");
            let verdict = match *fixed {
                Fixed::Unneeded(text) => Verdict::Unneeded(text.into()),
                Fixed::Changed(text) => Verdict::Changed(text.into()),
                Fixed::Unsupported(text) => Verdict::Unsupported(text.into()),
            };
            if !self.verdicts.contains_key(&path) {
                self.judge(&path, verdict);
            }
        }
    }

    /// Marks a field as supported, and returns its value of any type. The Postern field that gets the value is validated later.
    pub fn take(&mut self, path: &str) -> Value {
        self.judge(path, Verdict::Kept);
        self.peek(path).clone()
    }

    /// Returns a string, and marks its field as supported.
    pub fn text(&mut self, path: &str) -> Option<&'a str> {
        self.peek(path).as_str().inspect(|_| self.judge(path, Verdict::Kept))
    }

    /// Returns a boolean, or false if it is not set, and marks its field as supported.
    pub fn flag(&mut self, path: &str) -> bool {
        self.peek(path).as_bool().inspect(|_| self.judge(path, Verdict::Kept)).unwrap_or_default()
    }

    /// Returns whether a field has this value, and marks it as supported if so.
    pub fn accept(&mut self, path: &str, value: impl Into<Value>) -> bool {
        let is_equal = *self.peek(path) == value.into();
        if is_equal {
            self.judge(path, Verdict::Kept);
        }
        is_equal
    }

    /// Returns the paths of the items of a list.
    pub fn list(&mut self, path: &str) -> Vec<String> {
        self.accept(path, Value::Array(Vec::new()));
        (0..items(self.peek(path)).len()).map(|index| format!("{path}[{index}]")).collect()
    }

    /// Returns a list of strings, and marks its items as supported.
    pub fn texts(&mut self, path: &str) -> Vec<&'a str> {
        self.list(path).iter().filter_map(|item| self.text(item)).collect()
    }

    /// Copies fields below `prefix` to other paths in `into`, and marks them as supported.
    pub fn copy(&mut self, prefix: &str, into: &mut Value, pairs: &[(&str, &str)]) {
        for (from, to) in pairs {
            set(into, to, self.take(&format!("{prefix}{from}")));
        }
    }

    /// Reports patterns in a list of header names that was copied to the output. Envoy Gateway treats each entry as a full name.
    pub fn header_patterns(&mut self, path: &str) {
        let mut entries = self.peek(path).as_array().into_iter().flatten().filter_map(Value::as_str);
        if let Err(error) = entries.clone().try_for_each(|entry| Patterns::Prefixes.check(entry)) {
            self.unsupported(path, error.to_string());
        } else if let Some(entry) = entries.find(|entry| header_list::prefix(entry).is_some()) {
            self.changed(
                path,
                format!(
                    "`{entry}` stands for all headers with that prefix, and not for one header of that name"
                ),
            );
        }
    }

    /// Returns the name in a reference to a core object of the same namespace, and marks the reference as supported.
    pub fn local(&mut self, path: &str, kind: Kind) -> Value {
        self.accept(&format!("{path}.group"), "");
        self.accept(&format!("{path}.kind"), kind);
        let (namespace, own) = (format!("{path}.namespace"), self.source.key.namespace.as_str());
        if !self.accept(&namespace, own) {
            self.unsupported(
                &namespace,
                format!("Postern reads the {kind} only in namespace {own}: copy it there"),
            );
        }
        self.take(&format!("{path}.name"))
    }

    /// Returns whether there is an unsupported field below `path`, or anywhere if `path` is empty.
    pub fn has_hole(&self, path: &str) -> bool {
        let is_hole = |(subject, verdict): &(String, Verdict)| {
            subject.starts_with(path) && matches!(verdict, Verdict::Unsupported(_))
        };
        self.report().iter().any(is_hole)
    }

    /// Returns whether each field is kept, unneeded, changed or unsupported. A field whose parts are all kept has one entry.
    pub fn report(&self) -> Vec<(String, Verdict)> {
        let mut report = self.below("", &self.source.value["spec"]);
        report.extend(self.remarks.iter().cloned());
        report
    }

    fn below(&self, path: &str, value: &Value) -> Vec<(String, Verdict)> {
        let subject = if path.is_empty() { "spec" } else { path };
        if let Some(verdict) = self.verdicts.get(path) {
            return vec![(subject.into(), verdict.clone())];
        }
        let is_entered = |mark: char| {
            let prefix = format!("{path}{mark}");
            self.verdicts.range(prefix.clone()..).next().is_some_and(|(next, _)| next.starts_with(&prefix))
        };
        let parts: Vec<_> = match value {
            Value::Null => Vec::new(),
            Value::Object(fields) if path.is_empty() || is_entered('.') => {
                // Quote a key with a dot, so that it is not mistaken for the path of a nested field.
                let name = |name: &String| {
                    if name.contains(['.', '[']) || name.is_empty() {
                        format!("{name:?}")
                    } else {
                        name.clone()
                    }
                };
                let dot = if path.is_empty() { "" } else { "." };
                fields
                    .iter()
                    .flat_map(|(key, value)| self.below(&format!("{path}{dot}{}", name(key)), value))
                    .collect()
            }
            Value::Array(list) if is_entered('[') => list
                .iter()
                .enumerate()
                .flat_map(|(index, item)| self.below(&format!("{path}[{index}]"), item))
                .collect(),
            _ => {
                let fix = "Postern has no equivalent of this field or value".into();
                return vec![(subject.into(), Verdict::Unsupported(fix))];
            }
        };
        if path.is_empty() || parts.is_empty() || parts.iter().any(|(_, verdict)| *verdict != Verdict::Kept) {
            parts
        } else {
            vec![(path.into(), Verdict::Kept)]
        }
    }
}

/// Sets the field at a dotted path, and creates the objects above it. A null value sets nothing.
pub fn set(object: &mut Value, path: &str, value: impl Into<Value>) {
    let value = value.into();
    if value.is_null() {
        return;
    }
    let mut place = object;
    for name in path.split('.') {
        if !place.is_object() {
            *place = Value::Object(Map::new());
        }
        place = &mut place[name];
    }
    *place = value;
}

/// Returns a list, or null if it is empty.
pub fn nonempty<T: Into<Value>>(list: Vec<T>) -> Value {
    if list.is_empty() { Value::Null } else { list.into() }
}

/// Returns the whole seconds of a duration such as `1h30m`, rounded up.
pub fn seconds(duration: &Value) -> Option<u64> {
    let mut rest = duration.as_str().filter(|text| !text.is_empty())?;
    let mut milliseconds = 0_u64;
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(|it: char| !it.is_ascii_digit())?);
        let units = [("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000)];
        let (after, unit) = units.iter().find_map(|(name, unit)| Some((after.strip_prefix(name)?, *unit)))?;
        milliseconds = milliseconds.checked_add(number.parse::<u64>().ok()?.checked_mul(unit)?)?;
        rest = after;
    }
    Some(milliseconds.div_ceil(1000))
}
