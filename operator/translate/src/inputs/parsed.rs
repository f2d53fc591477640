//! Caches of parse results. An object is parsed once for all its referrers until it changes, and a regular expression once for
//! all routes that have it. Thousands of listeners may share one certificate.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_config::routing::check_regex;

use super::Input;
use crate::kinds::ObjectRef;

type Shared = Arc<dyn Any + Send + Sync>;

/// Each parsed object with its parse result, by kind and name.
type Results = BTreeMap<ObjectRef, (Shared, Shared)>;

/// Maximum size in bytes of all regular expressions whose check results are cached.
const MAX_EXPRESSIONS: usize = 4 << 20;

/// The most results that `Parsed::once` caches, each under the settings that it was computed from.
const MAX_RECENT: usize = 32;

/// The caches of parse results, for all kinds.
#[derive(Debug, Default)]
pub(crate) struct Parsed {
    objects: RefCell<Results>,
    expressions: RefCell<Expressions>,
    /// The cache of `once`: pairs of an input and the result that was computed from it, the most recently used first.
    recent: RefCell<Vec<Box<dyn Any + Send>>>,
}

/// Regular expressions that have been checked, each with the result.
#[derive(Debug, Default)]
struct Expressions {
    all: BTreeMap<String, Result<(), String>>,
    size: usize,
}

impl Parsed {
    /// Returns the cached result of `parse` for an object. All callers must use the same `parse` for one kind.
    pub(super) fn get<K: Input + Send + Sync, V: Send + Sync + 'static>(
        &self,
        key: &ObjectKey,
        object: &Arc<K>,
        parse: impl FnOnce(&K) -> V,
    ) -> Arc<V> {
        let name = (K::KIND, key.clone());
        if let Some((from, result)) = self.objects.borrow().get(&name)
            && std::ptr::addr_eq(Arc::as_ptr(from), Arc::as_ptr(object))
            && let Ok(result) = result.clone().downcast()
        {
            return result;
        }
        let result = Arc::new(parse(object));
        self.objects.borrow_mut().insert(name, (object.clone(), result.clone()));
        result
    }

    /// Returns the result of `make`, which is not called if a result for equal settings is still cached.
    pub(super) fn once<S: Any + Clone + PartialEq + Send, V: Any + Clone + Send>(
        &self,
        settings: &S,
        make: impl FnOnce() -> V,
    ) -> V {
        let mut recent = self.recent.take();
        let found = recent.iter().enumerate().find_map(|(place, entry)| {
            let (known, result) = entry.downcast_ref::<(S, V)>()?;
            (known == settings).then(|| (place, result.clone()))
        });
        let (place, result) = found.unwrap_or_else(|| {
            let result = make();
            recent.truncate(MAX_RECENT - 1);
            recent.push(Box::new((settings.clone(), result.clone())));
            (recent.len() - 1, result)
        });
        recent[..=place].rotate_right(1);
        self.recent.replace(recent);
        result
    }

    /// Returns why a regular expression cannot be used, as a message for its author.
    pub(super) fn check_regex(&self, pattern: &str) -> Result<(), String> {
        let mut known = self.expressions.borrow_mut();
        if let Some(result) = known.all.get(pattern) {
            return result.clone();
        }
        if known.size + pattern.len() > MAX_EXPRESSIONS {
            *known = Expressions::default();
        }
        let result = check_regex(pattern);
        known.size += pattern.len();
        known.all.insert(pattern.into(), result.clone());
        result
    }

    /// Drops the results of the objects that only this cache still holds.
    pub(super) fn without_removed(mut self) -> Self {
        self.objects.get_mut().retain(|_, (from, _)| Arc::strong_count(from) > 1);
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expressions_are_judged_once_and_kept_within_bounds() {
        let parsed = Parsed::default();
        for _ in 0..2 {
            assert_eq!(parsed.check_regex("/a.*"), Ok(()));
            assert!(parsed.check_regex("(").is_err());
        }
        assert_eq!(parsed.expressions.borrow().all.len(), 2);
        let long = "x".repeat(MAX_EXPRESSIONS / 64);
        (0..100).for_each(|number| _ = parsed.check_regex(&format!("{number}{long}")));
        assert!(parsed.expressions.borrow().size <= MAX_EXPRESSIONS);
    }
}
