//! Reads facts from the pages of the manual.

use std::collections::BTreeSet;
use std::fs;

/// Returns the metrics in a section of the text of `docs/reference/metrics.md`: `Data plane` or `Operator`.
pub fn metrics(text: &str, section: &str) -> BTreeSet<String> {
    let (_, section) = text.split_once(&format!("\n## {section}\n")).expect("the page has the section");
    let rows = section.lines().take_while(|line| !line.starts_with('#'));
    rows.filter_map(|row| row.strip_prefix("| `")?.split('`').next()).map(ToOwned::to_owned).collect()
}

/// Returns the YAML below a heading of the page at this path. Panics if there is none.
pub fn recipe_of(page: &str, heading: &str) -> String {
    let page = fs::read_to_string(page).expect("the page exists");
    let (_, section) = page.split_once(&format!("# {heading}\n")).expect("the page has the recipe");
    let (_, yaml) = section.split_once("```yaml\n").expect("the recipe has YAML");
    yaml.split_once("```").expect("the block ends").0.to_owned()
}
