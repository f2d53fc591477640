//! The namespaces that changed last. A reader of the cluster's state may have skipped earlier states, and learns here where
//! anything changed since the one that was read last.

use std::collections::VecDeque;

/// The latest changes of objects that translation may depend on. Most changes of statuses are not among them.
#[derive(Clone, Debug, Default)]
pub struct RecentChanges {
    /// How many changes there have been.
    count: u64,
    /// The namespaces, each with the number of its last change, in ascending order.
    namespaces: VecDeque<(String, u64)>,
}

/// Maximum number of remembered namespaces. The list only decides how soon the next translation may start, and among so many
/// namespaces one is likely to have CPU time left, so further ones would make no difference.
const MAX_NAMESPACES: usize = 100;

impl RecentChanges {
    /// Adds a change in a namespace. Objects without a namespace share an empty one.
    pub fn add(&mut self, changed: &str) {
        self.count += 1;
        self.namespaces.retain(|(namespace, _)| namespace != changed);
        if self.namespaces.len() == MAX_NAMESPACES {
            self.namespaces.pop_front();
        }
        self.namespaces.push_back((changed.into(), self.count));
    }

    /// Returns the namespaces with changes that an earlier state does not have.
    pub fn since(&self, earlier: &Self) -> impl Iterator<Item = &String> {
        let known = earlier.count;
        let latest = self.namespaces.iter().rev().take_while(move |(_, change)| *change > known);
        latest.map(|(namespace, _)| namespace)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changed<'a>(recent: &'a RecentChanges, earlier: &'a RecentChanges) -> Vec<&'a String> {
        recent.since(earlier).collect()
    }

    #[test]
    fn namespaces_of_skipped_states_are_known() {
        let mut recent = RecentChanges::default();
        recent.add("a");
        recent.add("b");
        let earlier = recent.clone();
        assert_eq!(changed(&recent, &RecentChanges::default()), ["b", "a"]);
        assert!(changed(&recent, &earlier).is_empty());
        recent.add("");
        recent.add("a");
        assert_eq!(changed(&recent, &earlier), ["a", ""]);
    }

    #[test]
    fn remembered_namespaces_are_bounded() {
        let mut recent = RecentChanges::default();
        (0..1_000).for_each(|number| recent.add(&number.to_string()));
        let all = changed(&recent, &RecentChanges::default()).len();
        assert_eq!(all, MAX_NAMESPACES);
    }
}
