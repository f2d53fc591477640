//! An ordered map whose clones share what they have in common, so that a change costs what it changes.

use std::fmt;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use imbl::OrdMap;
use imbl::ordmap::{DiffItem, Iter};
use imbl::shared_ptr::DefaultSharedPtr;
use serde::{Deserialize, Serialize};

/// An ordered map. A clone takes constant time, and a change copies only the nodes on the way to its entry.
#[derive(Serialize, Deserialize)]
#[serde(transparent)]
#[serde(bound(serialize = "K: Serialize + Ord + Clone, V: Serialize + Clone"))]
#[serde(bound(deserialize = "K: Deserialize<'de> + Ord + Clone, V: Deserialize<'de> + Clone"))]
pub struct SharedMap<K, V>(OrdMap<K, V>);

/// An entry that was added, changed or removed.
#[derive(Debug, Eq, PartialEq)]
pub struct Change<'a, K, V> {
    /// The key.
    pub key: &'a K,
    /// The value before; `None` if the entry was added.
    pub old: Option<&'a V>,
    /// The value afterwards; `None` if the entry was removed.
    pub new: Option<&'a V>,
}

impl<'a, K, V> Change<'a, K, V> {
    /// Returns the value before and the value afterwards, as far as they exist.
    pub fn values(&self) -> impl Iterator<Item = &'a V> + use<'a, K, V> {
        self.old.into_iter().chain(self.new)
    }

    /// Returns whether the entry was added or removed, or a part of its value has changed.
    pub fn differs_in<T: PartialEq>(&self, part: impl Fn(&'a V) -> T) -> bool {
        self.old.map(&part) != self.new.map(&part)
    }
}

impl<K, V> SharedMap<K, V> {
    /// Returns whether there is no entry.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether both are clones of each other, and so equal. That they are not says nothing.
    pub fn is_identical(&self, other: &Self) -> bool {
        self.0.ptr_eq(&other.0)
    }
}

impl<K: Ord, V: PartialEq> SharedMap<K, V> {
    /// Returns the entries that are different in `newer`, in the order of their keys. Skips the nodes that both share.
    pub fn changes<'a>(&'a self, newer: &'a Self) -> impl Iterator<Item = Change<'a, K, V>> {
        self.0.diff(&newer.0).map(|item| match item {
            DiffItem::Add(key, new) => Change { key, old: None, new: Some(new) },
            DiffItem::Update { old: (_, old), new: (key, new) } => {
                Change { key, old: Some(old), new: Some(new) }
            }
            DiffItem::Remove(key, old) => Change { key, old: Some(old), new: None },
        })
    }

    /// Returns the keys of the [changes](Self::changes).
    pub fn changed_keys<'a>(&'a self, newer: &'a Self) -> impl Iterator<Item = &'a K> {
        self.changes(newer).map(|change| change.key)
    }
}

impl<K: Clone + Ord, V: Clone + PartialEq> SharedMap<K, V> {
    /// Sets an entry, or removes it. Copies no node if it is as wanted already.
    pub fn set(&mut self, key: &K, value: Option<V>) {
        match value {
            value if self.0.get(key) == value.as_ref() => {}
            Some(value) => _ = self.0.insert(key.clone(), value),
            None => _ = self.0.remove(key),
        }
    }

    /// Changes all entries, which then share no node with clones.
    pub fn for_each_mut(&mut self, mut change: impl FnMut(&K, &mut V)) {
        self.0.iter_mut().for_each(|(key, value)| change(key, value));
    }

    /// Removes the entries that are not wanted.
    pub fn retain(&mut self, mut is_wanted: impl FnMut(&K, &V) -> bool) {
        for (key, _) in self.0.clone().iter().filter(|(key, value)| !is_wanted(key, value)) {
            self.0.remove(key);
        }
    }
}

impl<K: Clone + Ord, V> SharedMap<K, Arc<V>> {
    /// Returns the same entries as changes of `base`, whose nodes it shares where both point to the same values.
    pub fn rebased(&self, base: &Self) -> Self {
        if base.is_empty() {
            return self.clone();
        }
        let (mut rebased, mut old) = (base.clone(), base.0.iter().peekable());
        for (key, value) in &self.0 {
            while let Some((gone, _)) = old.next_if(|(other, _)| *other < key) {
                rebased.0.remove(gone);
            }
            if !old.next_if(|(other, _)| *other == key).is_some_and(|(_, before)| Arc::ptr_eq(before, value))
            {
                rebased.0.insert(key.clone(), Arc::clone(value));
            }
        }
        old.for_each(|(gone, _)| _ = rebased.0.remove(gone));
        rebased
    }
}

impl<K, V> Clone for SharedMap<K, V> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        Self(OrdMap::new())
    }
}

impl<K: Ord + fmt::Debug, V: fmt::Debug> fmt::Debug for SharedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<K: Ord, V: PartialEq> PartialEq for SharedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<K: Ord, V: Eq> Eq for SharedMap<K, V> {}

impl<K, V> Deref for SharedMap<K, V> {
    type Target = OrdMap<K, V>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<K, V> DerefMut for SharedMap<K, V> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl<K: Clone + Ord, V: Clone> Extend<(K, V)> for SharedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        self.0.extend(entries);
    }
}

impl<K: Clone + Ord, V: Clone> FromIterator<(K, V)> for SharedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        Self(entries.into_iter().collect())
    }
}

impl<K: Clone + Ord, V: Clone, const N: usize> From<[(K, V); N]> for SharedMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        entries.into_iter().collect()
    }
}

impl<'a, K: Ord, V> IntoIterator for &'a SharedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V, DefaultSharedPtr>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}
