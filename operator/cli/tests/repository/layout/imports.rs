//! Reads from a crate's sources which of its top-level modules import which.

use std::collections::{BTreeMap, BTreeSet};

/// The name under which the items of `lib.rs` or `main.rs` count.
const ROOT: &str = "lib";

/// Each top-level module with those that it imports.
pub type Imports = BTreeMap<String, BTreeSet<String>>;

/// Returns the imports of a crate, from its sources with their paths below `src`. A folder is one module.
///
/// A name that the root re-exports counts as the module that defines it, so that a re-export hides no import.
pub fn imports(sources: &[(String, String)]) -> Imports {
    let has_library = sources.iter().any(|(path, _)| path == "lib.rs");
    let root_file = if has_library { "lib.rs" } else { "main.rs" };
    let root = sources.iter().find(|(path, _)| path == root_file).map(|(_, text)| code(text));
    let others = || sources.iter().filter(|(path, _)| path != "lib.rs" && path != "main.rs");
    let modules: BTreeSet<&str> = others().map(|(path, _)| first_word(path)).collect();
    let root = Root::new(&root.expect("a crate has a root"), &modules);

    let mut imports = Imports::from([(ROOT.to_owned(), root.imports.clone())]);
    for (path, text) in others() {
        let (module, code) = (first_word(path), code(text));
        let depth = path.trim_end_matches("/mod.rs").split('/').count();
        // In an inline module, such as `tests`, the first `super` is the file itself.
        let (outer, inline) = code.split_at(code.find("mod tests {").unwrap_or(code.len()));
        let names = [
            names_after(&code, "crate::"),
            names_after(outer, &"super::".repeat(depth)),
            names_after(inline, &"super::".repeat(depth + 1)),
        ];
        let used = names.concat().into_iter().filter_map(|name| root.module_of(name));
        imports.entry(module.to_owned()).or_default().extend(used.filter(|used| used != module));
    }
    imports
}

/// Returns the modules that are in an import cycle or import one, with their imports among each other.
pub fn cyclic(mut imports: Imports) -> Imports {
    while let Some(leaf) = imports.iter().find(|(_, used)| used.is_empty()).map(|(name, _)| name.clone()) {
        imports.remove(&leaf);
        imports.values_mut().for_each(|used| _ = used.remove(&leaf));
    }
    imports
}

/// The names in the root of a crate.
struct Root {
    /// The module of each name that is a module or is imported; `None` for those of other crates.
    origins: BTreeMap<String, Option<String>>,
    /// The module that the root re-exports with `*`.
    glob: Option<String>,
    /// The words of the root's own items.
    words: BTreeSet<String>,
    /// The modules that those items use.
    imports: BTreeSet<String>,
}

impl Root {
    fn new(code: &str, modules: &BTreeSet<&str>) -> Self {
        let mut origins: BTreeMap<_, _> =
            modules.iter().map(|it| (it.to_string(), Some(it.to_string()))).collect();
        let (mut glob, mut own) = (None, BTreeSet::new());
        for statement in code.split_inclusive(';') {
            let mut words =
                words(statement).skip_while(|word| !["use", "mod", "fn", "struct"].contains(word));
            match words.next() {
                Some("use") => {
                    let mut words = words.skip_while(|word| ["crate", "self"].contains(word));
                    let origin = words.next().filter(|it| modules.contains(it)).map(str::to_owned);
                    for name in words.filter(|name| !modules.contains(name)) {
                        origins.insert(name.to_owned(), origin.clone());
                    }
                    glob = origin.filter(|_| statement.contains('*')).or(glob);
                }
                Some("mod") if !statement.contains('{') => {}
                _ => own.extend(self::words(statement).map(str::to_owned)),
            }
        }
        let is_used = |name: &str| {
            own.contains(name) && (!modules.contains(name) || code.contains(&format!("{name}::")))
        };
        let imports =
            origins.iter().filter(|(name, _)| is_used(name)).filter_map(|(_, it)| it.clone()).collect();
        Self { origins, glob, words: own, imports }
    }

    fn module_of(&self, name: &str) -> Option<String> {
        match self.origins.get(name) {
            Some(origin) => origin.clone(),
            None if self.words.contains(name) => Some(ROOT.to_owned()),
            None => self.glob.clone(),
        }
    }
}

/// Returns a source without its comment lines.
fn code(text: &str) -> String {
    text.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n")
}

fn is_separator(character: char) -> bool {
    !character.is_alphanumeric() && character != '_'
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(is_separator).filter(|word| !word.is_empty())
}

fn first_word(text: &str) -> &str {
    text.trim_start().split(is_separator).next().unwrap_or_default()
}

/// Returns the name that follows each `prefix`, or the first name of each item where a group follows.
fn names_after<'a>(code: &'a str, prefix: &str) -> Vec<&'a str> {
    let paths = code.split(prefix).skip(1);
    paths
        .flat_map(|path| path.strip_prefix('{').map_or_else(|| vec![path], items))
        .map(first_word)
        .filter(|name| !name.is_empty())
        .collect()
}

/// Returns the items of a group of imports, up to the brace that ends it.
fn items(group: &str) -> Vec<&str> {
    let (mut items, mut start, mut depth) = (Vec::new(), 0, 0);
    for (at, character) in group.char_indices() {
        match character {
            '{' => depth += 1,
            '}' if depth > 0 => depth -= 1,
            '}' | ',' if depth == 0 => {
                items.push(&group[start..at]);
                start = at + 1;
                if character == '}' {
                    break;
                }
            }
            _ => {}
        }
    }
    items
}

#[test]
fn cycles_are_found_through_groups_super_and_the_root() {
    let has_cycle = |root: &str, low: &str| {
        let sources = [("lib.rs", root), ("high/mod.rs", "use crate::low::Leaf;"), ("low/leaf.rs", low)];
        !cyclic(imports(&sources.map(|(path, text)| (path.to_owned(), text.to_owned())))).is_empty()
    };
    assert!(!has_cycle("mod high; mod low; pub use high::Top;", "// crate::high\nuse super::high;"));
    assert!(!has_cycle("pub use high::Top; pub struct Shared;", "use crate::Shared;"));
    assert!(has_cycle("", "use crate::{low::{a, b}, high::Top};"));
    assert!(has_cycle("", "use super::super::high::Top;"));
    assert!(has_cycle("pub use high::{Other, Top};", "fn leaf(top: crate::Top) {}"));
    assert!(has_cycle("pub use high::*;", "use crate::Top;"));
    assert!(has_cycle("use high::Top; pub struct Shared(Top);", "use crate::Shared;"));
}
