//! The result of `postern replay` for a model.

use std::path::PathBuf;

use postern_explain::replay::Report;
use serde::Serialize;

use crate::cmd::ui::model::Model;
use crate::input::Input;
use crate::input::replay::{LogOptions, load_against, report};
use crate::input::source::{Files, is_stream};
use crate::output::failure::{Failure, Message};
use crate::output::notice::Notice;
use crate::output::undecided;

/// The access logs that each model is compared with.
pub struct Logs {
    paths: Vec<PathBuf>,
    options: LogOptions,
    /// The manifests under which they were written. Without them, the older version of the model is used.
    against: Option<Input>,
}

/// What the page shows of a replay.
#[derive(Serialize)]
#[serde(untagged)]
pub enum View {
    /// The output of `postern replay -o json`, and what may hide differences.
    Report {
        report: Box<Report>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        undecided: Vec<Notice>,
    },
    /// Why there is none.
    Failure { failure: Notice },
}

impl Logs {
    /// Returns `None` without paths. Fails unless each is a file, which can be read again after an edit.
    pub fn new(paths: &[PathBuf], options: &LogOptions) -> Result<Option<Self>, Failure> {
        for path in paths {
            if path.as_os_str() == "-" || (path.exists() && !path.is_file()) {
                let message =
                    Message::new(format!("--replay needs a file, and `{}` is none", path.display()));
                return Err(Failure::Usage(
                    message.hint("save the log in a file: it is read again after each edit"),
                ));
            }
        }
        options.open(paths)?;
        Ok((!paths.is_empty()).then(|| Self {
            paths: paths.to_vec(),
            options: options.clone(),
            against: None,
        }))
    }

    /// Reads the older version of `files` as `postern replay` does: with its Ingresses, and with the objects that it refers to.
    pub fn written_under(self, older: &[PathBuf], files: &Files) -> Self {
        // The model has consumed a stream, and reports what cannot be read.
        let is_readable = !files.filename.is_empty() && !older.iter().any(|path| is_stream(path));
        let against = is_readable.then(|| load_against(older, &files.options).ok().flatten()).flatten();
        Self { against, ..self }
    }

    /// Reads the logs, and decides their requests.
    pub fn view(&self, model: &Model) -> View {
        let old = self.against.as_ref().or(model.before.as_ref());
        match report(&model.input, old, &self.paths, &self.options) {
            Ok(report) => {
                let undecided = undecided::notices(&Vec::from_iter(&report.gaps(old, &model.input)));
                View::Report { report: Box::new(report), undecided }
            }
            Err(failure) => View::Failure { failure: failure.into() },
        }
    }
}
