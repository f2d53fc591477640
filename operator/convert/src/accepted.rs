//! Caches which objects that were generated from Ingresses are valid. The objects of most Ingresses differ only in names and
//! hosts, and validating each would take more time than converting it.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use postern_config::Provenance;
use serde_json::Value;

/// The capacity of the cache of validated values, in bytes. A full cache is cleared.
const CAPACITY: usize = 1 << 20;
/// The most distinct object names and hostnames that a cache key replaces by numbers. Further names stay in the key as text.
const NAMES: usize = 64;

/// A cache of the JSON values that have passed a validation: their keys (`Outline`s) and the keys' total size. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Accepted(Arc<Mutex<(BTreeSet<Vec<u8>>, usize)>>);

/// A validation whose successes are cached. The cache ignores object names and route hostnames that are ordinary DNS names, so
/// the validation's result must not depend on them.
pub struct Check<'a> {
    /// The cache of the values that have passed validation before.
    pub accepted: &'a Accepted,
    /// The name of the validation. It is part of the cache key, so that different validations share no results.
    pub name: &'a str,
    /// Whether the validation accepts any name that was generated for an object of an Ingress, even one that is no DNS name. The
    /// cache then ignores those names too.
    pub exempts_converted: bool,
}

/// A cache key: a value with a number for each plain name. Equal names get equal numbers, since lists may have to be unique.
struct Outline<'a> {
    text: Vec<u8>,
    names: Vec<&'a str>,
    exempts_converted: bool,
}

impl Check<'_> {
    /// Returns the result of `run`, or `Ok` without calling it if a value that differs only in its names has passed before.
    pub fn once<E>(&self, value: &Value, run: impl FnOnce() -> Result<(), E>) -> Result<(), E> {
        self.once_for_fields([("", value)], run)
    }

    /// Like `once`, but for several values, each with the name of its field.
    pub(crate) fn once_for_fields<'v, E>(
        &self,
        fields: impl IntoIterator<Item = (&'v str, &'v Value)>,
        run: impl FnOnce() -> Result<(), E>,
    ) -> Result<(), E> {
        let mut outline = Outline {
            text: Vec::with_capacity(2048),
            names: Vec::new(),
            exempts_converted: self.exempts_converted,
        };
        outline.word(b'c', self.name);
        for (name, value) in fields {
            outline.word(b'k', name);
            outline.add(value, "", name);
        }
        let accepted = || self.accepted.0.lock().unwrap_or_else(PoisonError::into_inner);
        if accepted().0.contains(&outline.text) {
            return Ok(());
        }
        run()?;
        let (all, size) = &mut *accepted();
        if *size > CAPACITY {
            (*all, *size) = Default::default();
        }
        *size += outline.text.capacity();
        all.insert(outline.text);
        Ok(())
    }
}

impl<'a> Outline<'a> {
    /// Adds the value of `field`, or one of its items. `parent` is the field that contains `field`.
    fn add(&mut self, value: &'a Value, parent: &str, field: &str) {
        match value {
            Value::Object(fields) => {
                self.text.push(b'{');
                for (name, inner) in fields {
                    self.word(b'k', name);
                    self.add(inner, field, name);
                }
                self.text.push(b'}');
            }
            Value::Array(items) => {
                self.text.push(b'[');
                items.iter().for_each(|item| self.add(item, parent, field));
                self.text.push(b']');
            }
            Value::String(text) => match self.class(text, parent, field) {
                Some(class) => self.name(class, text),
                None => self.word(b's', text),
            },
            other => self.word(b'v', &other.to_string()),
        }
    }

    /// Returns a byte that stands for the type of name that `text` is, such as `h` for a hostname. Returns `None` if `text` is no
    /// name that the cache key may replace by a number.
    fn class(&self, text: &str, parent: &str, field: &str) -> Option<u8> {
        match (parent, field) {
            (
                "backendRef" | "backendRefs" | "extensionRef" | "metadata" | "parentRefs" | "targetRefs",
                "name" | "namespace",
            ) => {
                let is_exempt =
                    field == "name" && self.exempts_converted && Provenance::of(text).is_converted();
                if is_exempt { Some(b'e') } else { is_label(text).then_some(b'l') }
            }
            ("spec", "hostnames") => (text.len() <= 253 && text.split('.').all(is_label)).then_some(b'h'),
            _ => None,
        }
    }

    fn name(&mut self, class: u8, text: &'a str) {
        let place = self.names.iter().position(|name| *name == text).unwrap_or(self.names.len());
        if place == NAMES {
            return self.word(b's', text);
        }
        if place == self.names.len() {
            self.names.push(text);
        }
        self.text.extend_from_slice(&[class, place as u8]);
    }

    fn word(&mut self, class: u8, text: &str) {
        self.text.push(class);
        self.text.extend_from_slice(text.as_bytes());
        // This byte never occurs in UTF-8, so it can end a word.
        self.text.push(0xff);
    }
}

/// Returns whether a text is a label of RFC 1035, which is the strictest form of names in Kubernetes.
pub(crate) fn is_label(text: &str) -> bool {
    let bytes = text.as_bytes();
    bytes.len() <= 63
        && bytes.first().is_some_and(u8::is_ascii_lowercase)
        && bytes.last() != Some(&b'-')
        && bytes.iter().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}
