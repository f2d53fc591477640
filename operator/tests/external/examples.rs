//! Runs the examples of the guides and compares their output. `UPDATE=1` rewrites it.

use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn examples_of_changes_print_the_documented_output() {
    check("../docs/guides/changes.md");
}

#[test]
fn examples_of_explain_print_the_documented_output() {
    check("../docs/guides/explain.md");
}

#[test]
fn examples_of_the_migration_print_the_documented_output() {
    check("../docs/guides/ingress-nginx.md");
}

fn check(page: &str) {
    let text = fs::read_to_string(page).expect("the page can be read");
    assert!(text.contains("```console\n$ "), "{page} has no examples");
    let made = with_output(&text);
    if std::env::var_os("UPDATE").is_some() {
        fs::write(page, made).expect("the page can be written");
    } else {
        assert_eq!(text, made, "{page} is outdated: run this with UPDATE=1");
    }
}

/// Returns the page with what the commands in its `console` blocks print.
fn with_output(page: &str) -> String {
    let mut made = String::new();
    let mut is_console = false;
    for line in page.lines() {
        let command = line.strip_prefix("$ ").filter(|_| is_console);
        if line.starts_with("```") {
            is_console = line == "```console";
        } else if is_console && command.is_none() {
            continue;
        }
        made += &format!("{line}\n{}", command.map(output).unwrap_or_default());
    }
    made
}

/// Returns what a command prints at the root of the repository, on both outputs.
fn output(command: &str) -> String {
    let folder = Path::new(env!("CARGO_BIN_EXE_postern")).parent().expect("a file is in a folder").to_owned();
    let others = std::env::var_os("PATH").unwrap_or_default();
    let path = std::env::join_paths(std::iter::once(folder).chain(std::env::split_paths(&others)));
    let script = format!("{{ {command}; }} 2>&1");
    let mut bash = Command::new("bash");
    bash.current_dir("..").args(["-c", &script]).env("PATH", path.expect("the path is one"));
    String::from_utf8(bash.output().expect("bash is there").stdout).expect("UTF-8")
}
