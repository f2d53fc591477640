//! Merges several logs in the order of time. Rate limits can be replayed only in that order, across replicas and rotated files.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use postern_explain::logs::{Line, Parser, Reader};
use postern_explain::replay::{Place, counted};
use postern_output::failure::{Failure, Message};
use postern_output::progress;

use crate::Input;
use crate::file::io_message;
use crate::source::refuse_url;

/// The most files that are open at once.
const MAX_OPEN: usize = 64;

type Visit<'v> = &'v mut dyn FnMut(&Line<'_>, Place<'_>);

/// The logs of the command line.
pub struct Logs<'p> {
    paths: &'p [PathBuf],
    parser: Parser,
    /// The total size of the logs; `None` if one is a stream.
    size: Option<u64>,
    bytes_read: AtomicU64,
    lines_read: AtomicU64,
}

/// A log that is being read.
struct Open<'r> {
    name: String,
    reader: Reader<'r>,
    /// The next request of the log, with the time at which it ended and its line number.
    waiting: Option<(Duration, u64, Line<'static>)>,
}

impl<'p> Logs<'p> {
    pub(super) fn new(paths: &'p [PathBuf], parser: Parser) -> Result<Self, Failure> {
        let mut size = Some(0u64);
        for path in paths {
            refuse_url(path)?;
            let failed = |error| Failure::Unreadable(Message::new(unreadable(path, &error)));
            let metadata = (path != Path::new("-")).then(|| path.metadata()).transpose().map_err(failed)?;
            if metadata.as_ref().is_some_and(|metadata| metadata.is_dir()) {
                let message = Message::new(format!("`{}` is a folder, not a log", path.display()));
                return Err(Failure::Unreadable(
                    message.hint("name the files in it, or put -f before manifests"),
                ));
            }
            let file = metadata.filter(|metadata| metadata.is_file());
            if file.is_some() {
                File::open(path).map_err(failed)?;
            }
            size = size.zip(file).map(|(size, file)| size.saturating_add(file.len()));
        }
        Ok(Self { paths, parser, size, bytes_read: AtomicU64::new(0), lines_read: AtomicU64::new(0) })
    }

    /// Adds the formats of the manifests under which the logs were written, such as `log-format-upstream`.
    pub fn written_under(mut self, old: Option<&Input>) -> Self {
        let plans = old.into_iter().flat_map(|old| old.translation.plans.values());
        let templates =
            plans.flat_map(|plan| plan.config.access_log.values()).filter_map(|log| log.template.as_ref());
        for format in BTreeSet::from_iter(templates.map(|template| template.request.as_str())) {
            // A format without the request's path is refused. That error is ignored, since such lines are later reported
            // as unreadable.
            _ = self.parser.add_format(format);
        }
        self
    }

    /// Does what [`Self::read`] does, with progress on a terminal.
    pub fn read_with_progress(&self, visit: Visit<'_>) -> Vec<String> {
        let state = || {
            let percent = self.size.and_then(|size| (self.bytes_read.load(Relaxed) * 100).checked_div(size));
            let percent = percent.map_or(String::new(), |percent| format!(" ({} %)", percent.min(100)));
            format!("replayed {}{percent}", counted(self.lines_read.load(Relaxed), "line"))
        };
        progress::following(&state, || self.read(visit))
    }

    /// Visits every line. Returns a message for each log that cannot be read to its end.
    pub fn read(&self, visit: Visit<'_>) -> Vec<String> {
        let mut failures = Vec::new();
        for paths in self.paths.chunks(MAX_OPEN) {
            let mut logs = Vec::new();
            for path in paths {
                match open(path) {
                    Ok(file) => {
                        let reader = Reader::new(file, &self.parser);
                        logs.push(Open { name: path.display().to_string(), reader, waiting: None });
                    }
                    Err(error) => failures.push(unreadable(path, &error)),
                }
            }
            logs.iter_mut().for_each(|log| self.advance(log, Duration::ZERO, visit));
            while let Some((_, first)) =
                logs.iter().zip(0usize..).filter_map(|(log, index)| Some((log.end()?, index))).min()
            {
                if let Some((_, number, line)) = logs[first].waiting.take() {
                    visit(&line, Place { file: &logs[first].name, line: number });
                }
                let until = logs.iter().filter_map(Open::end).min().unwrap_or(Duration::MAX);
                self.advance(&mut logs[first], until, visit);
            }
            failures.extend(logs.iter().filter_map(|log| {
                Some(format!("cannot read `{}` to its end: {}", log.name, io_message(log.reader.failure()?)))
            }));
        }
        failures
    }

    /// Visits the lines of a log until it meets a request that ended after `until`. That request is kept in `log.waiting`.
    fn advance(&self, log: &mut Open<'_>, until: Duration, visit: Visit<'_>) {
        while log.waiting.is_none() {
            let before = log.reader.bytes_read();
            let Some((number, line)) = log.reader.next_line() else { return };
            match (end(&line), line) {
                (Some(end), Line::Request(record)) if end > until => {
                    log.waiting = Some((end, number, Line::Request(record.into_owned())));
                }
                (_, line) => visit(&line, Place { file: &log.name, line: number }),
            }
            self.bytes_read.fetch_add(log.reader.bytes_read() - before, Relaxed);
            self.lines_read.fetch_add(1, Relaxed);
        }
    }
}

impl Open<'_> {
    fn end(&self) -> Option<Duration> {
        self.waiting.as_ref().map(|(end, ..)| *end)
    }
}

/// Returns when a request has ended. That is the order of the lines in a log.
fn end(line: &Line<'_>) -> Option<Duration> {
    let Line::Request(record) = line else { return None };
    Some(record.time?.saturating_add(record.duration.unwrap_or_default()))
}

fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    Ok(if path == Path::new("-") { Box::new(io::stdin()) } else { Box::new(File::open(path)?) })
}

fn unreadable(path: &Path, error: &io::Error) -> String {
    format!("cannot read `{}`: {}", path.display(), io_message(error))
}
