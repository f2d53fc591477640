//! The result of `postern replay` for the objects that the page shows.

use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use postern_explain::replay::Report;
use postern_input::examined::Needs;
use postern_input::replay::{LogOptions, load_against, report};
use postern_input::source::{Files, is_stream};
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use serde::Serialize;

use crate::cmd::replay::advice;
use crate::cmd::ui::model::Model;

/// The pause between two checks of whether the logs have changed.
const INTERVAL: Duration = Duration::from_secs(2);

/// The access logs of `--replay`, which are replayed against each new version of the objects.
pub struct Logs {
    paths: Vec<PathBuf>,
    options: LogOptions,
    /// The manifests under which the logs were written. Without them, the older version that the page shows is used.
    against: Option<Files>,
}

/// What the page shows of a replay.
#[derive(Serialize)]
#[serde(untagged)]
pub enum View {
    /// The output of `postern replay -o json`, with warnings about unread input that may hide differences, and advice on an
    /// option with which more requests could be compared.
    Report { report: Box<Report>, undecided: Vec<Notice>, advice: Option<&'static str> },
    /// Why there is no report.
    Failure { failure: Notice },
}

impl Logs {
    /// Returns `None` without paths. Fails unless each is a file, which can be read again after an edit.
    pub fn new(
        paths: &[PathBuf],
        options: &LogOptions,
        older: &[PathBuf],
        files: &Files,
    ) -> Result<Option<Self>, Failure> {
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
        // Older manifests from a stream cannot be read again here, because loading the page's objects has consumed the stream.
        let is_readable = !files.filename.is_empty() && !older.iter().any(|path| is_stream(path));
        let against = is_readable.then(|| Files::of(older, false, &files.options));
        Ok((!paths.is_empty()).then(|| Self { paths: paths.to_vec(), options: options.clone(), against }))
    }

    /// Calls a function on another thread whenever a log has changed.
    pub fn follow(&self, on_change: impl Fn() + Send + 'static) {
        let paths = self.paths.clone();
        let look = move || {
            Vec::from_iter(
                paths.iter().map(|path| path.metadata().ok().map(|file| (file.len(), file.modified().ok()))),
            )
        };
        let mut last = look();
        thread::spawn(move || {
            loop {
                thread::sleep(INTERVAL);
                if std::mem::replace(&mut last, look()) != last {
                    on_change();
                }
            }
        });
    }

    /// Replays the requests of the logs against the objects that the page shows.
    pub fn view(&self, model: &Model) -> View {
        self.replay(model).unwrap_or_else(|failure| View::Failure { failure })
    }

    fn replay(&self, model: &Model) -> Result<View, Notice> {
        if let Some(why) = model.unexamined(&model.input, Needs::Gateways) {
            return Err(why);
        }
        let load = || match &self.against {
            Some(files) => load_against(&files.filename, &files.options).map_err(Notice::from),
            None => Ok(None),
        };
        let against = model.logged_under.get_or_init(load).as_ref().map_err(Notice::clone)?;
        let old = against.as_ref().or(model.before.as_ref());
        let report = report(&model.input, old, &self.paths, &self.options)?;
        let undecided = model.doubts(old, &Vec::from_iter(&report.gaps(old, &model.input)));
        Ok(View::Report { advice: advice(&report, old.is_some()), report: Box::new(report), undecided })
    }
}
