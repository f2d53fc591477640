//! Tells which files belong to different clusters, in a repository that is read without `--root`.

use std::collections::BTreeSet;
use std::path::Path;

use postern_translate::kinds::Kind;
use postern_translate::manifest::Duplicate;

/// The files that define the same Gateway as another file. Each such file is taken to belong to a different cluster.
#[derive(Clone, Default)]
pub struct Clusters(BTreeSet<String>);

impl Clusters {
    /// Finds the files that define the same Gateway, from the objects that are defined more than once.
    pub fn new(duplicates: &[Duplicate]) -> Self {
        let gateways = duplicates.iter().filter(|it| it.kind == Kind::Gateway);
        Self(gateways.flat_map(|it| [it.kept.source.clone(), it.replaced.source.clone()]).collect())
    }

    /// Returns whether the input has the files of several clusters.
    pub(crate) fn are_mixed(&self) -> bool {
        !self.0.is_empty()
    }

    /// Returns whether two files belong to different clusters, so that their routes never share a Gateway. A file belongs to the
    /// cluster whose Gateway definition is nearest in the folder tree.
    pub(crate) fn are_apart(&self, one: &str, other: &str) -> bool {
        self.are_mixed() && self.closest(one).is_disjoint(&self.closest(other))
    }

    fn closest(&self, file: &str) -> BTreeSet<&String> {
        let folder = Path::new(file).parent().unwrap_or(Path::new(""));
        let closeness = |it: &str| folder.iter().zip(Path::new(it)).take_while(|(a, b)| a == b).count();
        let best = self.0.iter().map(|it| closeness(it)).max();
        self.0.iter().filter(|it| Some(closeness(it)) == best).collect()
    }
}
