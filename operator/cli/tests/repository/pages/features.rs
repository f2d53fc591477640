//! The lists of features: `docs/reference/conformance.md` has the names that a GatewayClass publishes, and the README a summary.

use postern_support::run::postern;
use postern_support::transcript::finish;

use super::check_made_part;
use crate::files::read;

/// `UPDATE=1` rewrites the table.
#[test]
fn conformance_page_lists_what_the_gateway_class_publishes() {
    let rows =
        published().into_iter().map(|(kind, names)| format!("| {kind} | `{}` |\n", names.join("`, `")));
    let table = "| kind | feature names |\n|---|---|\n".to_owned() + &rows.collect::<String>();
    check_made_part("docs/reference/conformance.md", 2, &table);
}

/// The README's table is written by hand, because a GatewayClass has no names for Ingress, gRPC-Web and many other features.
#[test]
fn readme_lists_every_published_kind_and_has_no_empty_cell() {
    let readme = read("README.md");
    let (_, section) = readme.split_once("\n## Supported features\n").expect("the README has the section");
    let table = section.split("\n\n").find(|block| block.starts_with('|')).expect("the section has a table");
    for row in table.lines() {
        assert!(row.trim_matches('|').split('|').all(|cell| !cell.trim().is_empty()), "empty cell in {row}");
    }
    let words: Vec<&str> = table.split(|char: char| !char.is_alphanumeric()).collect();
    for (kind, _) in published() {
        assert!(words.contains(&kind.as_str()), "add {kind} to the README's table of features");
    }
}

/// Returns each kind that `postern status` publishes for a GatewayClass, with its own name and those of its features.
fn published() -> Vec<(String, Vec<String>)> {
    let class = "{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: postern}, \
                 spec: {controllerName: postern.dev/gateway-controller}}";
    let mut command = postern();
    command.args(["status", "-o", "yaml", "-f", "-"]);
    let output = String::from_utf8(finish(command, class).stdout).expect("the output is UTF-8");
    let mut kinds: Vec<(String, Vec<String>)> = Vec::new();
    for name in output.lines().filter_map(|line| line.trim().strip_prefix("- name: ")) {
        // Names are sorted, and that of a kind comes before its features.
        match kinds.last_mut().filter(|(kind, _)| name.starts_with(kind.as_str())) {
            Some((_, names)) => names.push(name.to_owned()),
            None => kinds.push((name.to_owned(), vec![name.to_owned()])),
        }
    }
    assert!(kinds.len() > 2, "the GatewayClass publishes no features: {output}");
    kinds
}
