//! Looks up values in the source code, because most constants are private to their modules.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::value::{Value, evaluate, first_expression, item};
use crate::files::{files, read};

/// The folders with the code of the programs.
const FOLDERS: &[&str] = &[
    "dataplane/common/src",
    "dataplane/config/src",
    "dataplane/src",
    "operator/api/src",
    "operator/controller/src",
    "operator/compare/src",
    "operator/convert/src",
    "operator/explain/src",
    "operator/input/src",
    "operator/output/src",
    "operator/standalone/src",
    "operator/cli/src",
    "operator/translate/src",
];
/// The name by which placeholders refer to the values of the chart.
const CHART: &str = "chart";

/// The code of the programs by file, without comments and unit tests.
pub struct Sources(BTreeMap<PathBuf, String>);

impl Sources {
    /// Reads all files.
    pub fn read() -> Self {
        let code = |path: &Path| {
            let text = read(path);
            let lines = text.lines().take_while(|line| *line != "mod tests {");
            lines.filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n")
        };
        let paths = FOLDERS.iter().flat_map(|folder| files(folder, "rs"));
        let paths = paths.filter(|path| !path.to_string_lossy().contains("tests"));
        Self(paths.map(|path| (path.clone(), code(&path))).collect())
    }

    /// Returns all files with their code.
    pub fn all(&self) -> impl Iterator<Item = (&Path, &str)> {
        self.0.iter().map(|(path, code)| (path.as_path(), code.as_str()))
    }

    /// Returns the code of the only file whose path ends with `end`.
    pub fn code(&self, end: &str) -> Result<&str, String> {
        let found: Vec<_> = self.all().filter(|(path, _)| path.ends_with(end)).collect();
        match found[..] {
            [(_, code)] => Ok(code),
            _ => {
                Err(format!("the paths of {} source files end with {end}, but exactly one must", found.len()))
            }
        }
    }

    /// Returns the formatted value of a placeholder, which has the form `FILE NAME[#INDEX] [bytes]`.
    ///
    /// `FILE` is the end of a path. `NAME` is a constant, an initialized field or a called function, and `INDEX` selects an
    /// argument or an item of an array. With `chart` as the file, `NAME` is the path of a chart value.
    pub fn value(&self, placeholder: &str) -> Result<String, String> {
        let (file, name, is_bytes) = match placeholder.split(' ').collect::<Vec<_>>()[..] {
            [file, name] => (file, name, false),
            [file, name, "bytes"] => (file, name, true),
            _ => return Err("write FILE NAME, or FILE NAME bytes".into()),
        };
        let mut values = if file == CHART { chart_value(name) } else { values(self.code(file)?, name) };
        values.dedup();
        match &values[..] {
            [value] => Ok(value.show(is_bytes)),
            [] => Err("the name does not exist, or value.rs cannot evaluate its expression".into()),
            _ => Err(format!("the name has several values: {values:?}")),
        }
    }
}

fn chart_value(path: &str) -> Vec<Value> {
    let all: serde_json::Value = serde_saphyr::from_str(&read("charts/postern/values.yaml")).expect("YAML");
    let value = path.split('.').fold(&all, |value, name| &value[name]);
    Vec::from_iter(value.as_u64().map(Value::Number).or_else(|| Some(Value::Text(value.as_str()?.into()))))
}

/// Returns each value that the code gives to a name, or passes to it.
fn values(code: &str, name: &str) -> Vec<Value> {
    let (name, index) = match name.split_once('#') {
        Some((name, index)) => (name, Some(index.parse().expect("an index is a number"))),
        None => (name, None),
    };
    let value = |(at, _): (usize, &str)| {
        let (before, after) = (&code[..at], &code[at + name.len()..]);
        if before.ends_with(|char: char| char.is_alphanumeric() || char == '_') {
            return None;
        }
        let rest = match after.strip_prefix(": ") {
            Some(rest) if before.ends_with("const ") => rest.split_once('=')?.1,
            Some(rest) => rest,
            None => Some(after).filter(|it| it.starts_with('(') && index.is_some())?,
        };
        let expression = first_expression(rest);
        evaluate(index.map_or(Some(expression), |index| item(expression, index))?)
    };
    code.match_indices(name).filter_map(value).collect()
}

#[test]
fn placeholder_needs_exactly_one_value() {
    let code = "const MAX: usize = 2 << 10; const OLD_MAX: u8 = 1; const ODD: u8 = f(); \
                struct A { size: u8, age: u8 } A { size: 3, age: 1 }; A { size: 3, age: 2 }; wait(4, 5);";
    let sources = Sources([("a/mod.rs".into(), code.into()), ("b/mod.rs".into(), String::new())].into());
    let found =
        ["a/mod.rs MAX bytes", "a/mod.rs size", "a/mod.rs wait#1"].map(|it| sources.value(it).expect(it));
    assert_eq!(found, ["2 KiB", "3", "5"]);
    for wrong in ["mod.rs MAX", "a/mod.rs GONE", "a/mod.rs ODD", "a/mod.rs age", "a/mod.rs MAX apples"] {
        assert!(sources.value(wrong).is_err(), "{wrong}");
    }
}
