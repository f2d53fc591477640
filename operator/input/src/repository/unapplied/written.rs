//! Finds the objects that would be deployed differently, if a folder was read as it is written, ignoring its kustomizations.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_explain::gaps::{Gap, Reach};
use postern_translate::kinds::Kind;
use postern_translate::manifest::{Origin, object_name};
use serde_json::json;

use super::digest;
use super::used::{self, Used};
use crate::options::Options;
use crate::repository::Reading;

const ROOT: &str = "add --root DIR or --render";

/// Reports that kustomizations were not followed to their end, because they deploy too many files.
pub fn too_much() -> Gap {
    Gap::new(Reach::Changes, "the kustomizations deploy too much to be examined", ROOT)
}

/// Reports each object that differs between reading the files as `written` and as `deployed` by their kustomizations. If all
/// objects of a namespace merely move to another one, they are reported only if `breaks` says that this causes problems.
pub fn gaps(written: &Reading, deployed: &Reading, breaks: bool, options: &Options) -> Vec<Gap> {
    let used = Used::new(&written.loaded, options);
    let mut copies: BTreeMap<(Kind, &Origin, &str), Vec<&ObjectKey>> = BTreeMap::new();
    for ((kind, key), origin) in &deployed.loaded.origins {
        copies.entry((*kind, origin, &key.name)).or_default().push(key);
    }
    let (mut moves, mut sources) = (BTreeMap::new(), BTreeMap::new());
    let mut gaps = deployed.gaps.clone();
    for (name @ (kind, key), origin) in
        written.loaded.origins.iter().filter(|((kind, key), _)| used.has(*kind, &key.name))
    {
        let copies = copies.get(&(*kind, origin, &*key.name)).map_or(&[][..], Vec::as_slice);
        let namespaces = BTreeSet::from_iter(copies.iter().map(|copy| &copy.namespace));
        let object = json!(written.loaded.objects.get(*kind, key));
        let specs = Vec::from_iter(
            copies.iter().map(|copy| json!(deployed.loaded.objects.get(*kind, copy))["spec"].clone()),
        );
        let is_alike = !copies.is_empty()
            && *moves.entry(&key.namespace).or_insert_with(|| namespaces.clone()) == namespaces
            && namespaces.iter().all(|to| *sources.entry(*to).or_insert(&key.namespace) == &key.namespace)
            && specs.iter().all(|spec| *spec == object["spec"])
            && (!breaks || copies == [key]);
        if !is_alike {
            let fact = format!(
                "{kind} {} at {origin} is read as it is written, not as it is deployed",
                object_name(key)
            );
            let mut gap =
                Gap { digest: Some(digest((name, copies, specs))), ..Gap::new(Reach::Changes, fact, ROOT) };
            used::add_to(&mut gap, name, &written.loaded.objects);
            gaps.push(gap);
        }
    }
    for moved in moves.iter().filter(|(from, to)| to.iter().any(|to| to != *from)) {
        let gap = Gap::new(Reach::Details, "the namespaces of kustomizations are not applied", ROOT);
        gaps.push(Gap { digest: Some(digest(moved)), ..gap });
    }
    gaps
}
