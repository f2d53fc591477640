//! Reads facts from the pages of the manual.

use std::collections::BTreeSet;

/// Returns the metrics in the section "Metrics" of a page's text.
pub fn metrics(text: &str) -> BTreeSet<String> {
    let (_, section) = text.split_once("\n## Metrics").expect("the page has the section");
    let rows = section.split("\n## ").next().into_iter().flat_map(str::lines);
    let names = rows.filter_map(|row| row.strip_prefix("| `")?.split(" |").next());
    names
        .flat_map(|cell| cell.split('`').step_by(2).map(ToOwned::to_owned))
        .filter(|it| !it.is_empty())
        .collect()
}
