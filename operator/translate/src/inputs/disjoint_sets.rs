//! Groups elements into sets, given which of them are connected.

/// A union-find structure: the parent of each element.
pub(crate) struct DisjointSets(Vec<usize>);

impl DisjointSets {
    /// Returns a set for each of the elements `0..count`.
    pub(crate) fn new(count: usize) -> Self {
        Self((0..count).collect())
    }

    /// Returns the least element of an element's set.
    pub(crate) fn root(&mut self, mut element: usize) -> usize {
        while self.0[element] != element {
            self.0[element] = self.0[self.0[element]];
            element = self.0[element];
        }
        element
    }

    /// Merges the sets that contain any of these elements.
    pub(crate) fn join(&mut self, mut elements: impl Iterator<Item = usize>) {
        let Some(first) = elements.next() else { return };
        for element in elements {
            let (one, other) = (self.root(first), self.root(element));
            self.0[one.max(other)] = one.min(other);
        }
    }
}
