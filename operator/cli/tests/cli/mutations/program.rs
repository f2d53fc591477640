//! Runs `postern` on versions of a sample.

use std::process::{Command, Output};

use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, words};
use serde_json::Value;

use super::samples::Sample;

pub const OLD: &str = "old.yaml";
pub const NEW: &str = "new.yaml";

/// A folder with the sample in [`OLD`], and the options that it needs.
pub struct Program {
    pub folder: Folder,
    options: &'static str,
}

/// The output of `diff --markdown`.
pub struct Diff(pub String);

impl Diff {
    pub fn has_changes(&self) -> bool {
        self.warns() || self.0.contains("## Changes")
    }

    pub fn warns(&self) -> bool {
        self.0.contains("## Protection may be lost")
    }
}

impl Program {
    pub fn new(name: &str, sample: &Sample) -> Self {
        let options = if sample.has("Ingress") {
            " --ingress-drop-in --ingress-config-map edge/controller"
        } else {
            ""
        };
        Self { folder: Folder::with(name, &[(OLD, &text(&sample.objects))]), options }
    }

    pub fn write(&self, file: &str, objects: &[Value]) {
        self.folder.write(file, text(objects));
    }

    pub fn command(&self, line: &str) -> Command {
        let mut command = postern();
        command.current_dir(&self.folder.0).args(words(&format!("{line}{}", self.options)));
        command
    }

    pub fn diff(&self, new: &str) -> Diff {
        Diff(String::from_utf8_lossy(&self.run(&format!("diff {OLD} {new} --markdown"), "").stdout).into())
    }

    pub fn json(&self, line: &str, input: &str) -> Value {
        let output = self.run(&format!("{line} -o json"), input);
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{line}: {output:?}"))
    }

    fn run(&self, line: &str, input: &str) -> Output {
        let output = finish(self.command(line), input);
        assert!(matches!(output.status.code(), Some(0 | 1 | 3)), "{line}: {output:?}");
        output
    }
}

pub fn text(objects: &[Value]) -> String {
    objects.iter().flat_map(|object| ["---\n".into(), object.to_string(), "\n".into()]).collect()
}
