//! Adds conditions to the statuses of earlier stages, and examines only the statuses that have changed.

use std::sync::Arc;

use postern_config::SharedMap;

/// The statuses of one kind of object, before and after a stage adds its conditions.
#[derive(Debug)]
pub(super) struct Marked<K: Ord, S> {
    /// The statuses as the earlier stages made them.
    plain: SharedMap<K, Arc<S>>,
    marked: SharedMap<K, Arc<S>>,
}

impl<K: Ord, S> Default for Marked<K, S> {
    fn default() -> Self {
        Self { plain: SharedMap::default(), marked: SharedMap::default() }
    }
}

impl<K: Clone + Ord, S: PartialEq> Marked<K, S> {
    /// Replaces `statuses` with versions that have the added conditions. `mark` adds them. It is called for the statuses that
    /// have changed or are `outdated`, and returns `None` for a status that needs none.
    pub(super) fn refresh(
        &mut self,
        statuses: &mut SharedMap<K, Arc<S>>,
        outdated: impl Iterator<Item = K>,
        mark: impl Fn(&K, &S) -> Option<S>,
    ) {
        let before = std::mem::replace(&mut self.plain, statuses.clone());
        for key in before.changed_keys(&self.plain).cloned().chain(outdated) {
            let status =
                self.plain.get(&key).map(|plain| mark(&key, plain).map_or_else(|| plain.clone(), Arc::new));
            self.marked.set(&key, status);
        }
        *statuses = self.marked.clone();
    }
}
