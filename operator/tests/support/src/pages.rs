//! Reads facts from the pages of the manual.

use std::collections::BTreeSet;

/// Returns the metrics in a section of the text of `docs/reference/metrics.md`: `Data plane` or `Operator`.
pub fn metrics(text: &str, section: &str) -> BTreeSet<String> {
    let (_, section) = text.split_once(&format!("\n## {section}\n")).expect("the page has the section");
    let rows = section.lines().take_while(|line| !line.starts_with('#'));
    rows.filter_map(|row| row.strip_prefix("| `")?.split('`').next()).map(ToOwned::to_owned).collect()
}
