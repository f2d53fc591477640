//! Writes the files of `--write-tests` and `--write-verdicts`. An existing file is never overwritten: if the user forgets the
//! option's value, the next argument is taken for it, and that may be an access log.

use std::fmt;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use postern_explain::describe::first_few;
use postern_explain::logs::Line;
use postern_explain::replay::{Place, Tests, Verdict, counted};
use postern_input::file::io_message;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;

/// A file that reports its first error when it is closed.
pub struct NewFile<'p> {
    path: &'p Path,
    writer: io::Result<BufWriter<File>>,
}

/// Fails if the file exists, so that the user learns this before a long replay instead of after it.
pub fn check_new(path: &Path) -> Result<(), Failure> {
    let message =
        Message::new(format!("`{}` exists", path.display())).hint("remove it, or choose another name");
    if path.exists() { Err(Failure::Usage(message)) } else { Ok(()) }
}

impl<'p> NewFile<'p> {
    /// Fails if the file exists or cannot be created.
    pub fn create(path: &'p Path) -> Result<Self, Failure> {
        let file = File::create_new(path).map_err(|error| failed(path, &error))?;
        Ok(Self { path, writer: Ok(BufWriter::new(file)) })
    }

    /// Writes whether a logged request is the same, different, undecided or unreadable. Skips lines that are not about requests.
    pub fn add_verdict(&mut self, place: Place<'_>, line: &Line<'_>, verdict: Option<Verdict>) {
        let word = match verdict {
            Some(Verdict::Same) => "same",
            Some(Verdict::Different) => "different",
            Some(Verdict::Undecided) => "undecided",
            None if *line == Line::Other => return,
            None => "unreadable",
        };
        self.write(format_args!("{place} {word}\n"));
    }

    fn write(&mut self, text: fmt::Arguments<'_>) {
        if let Some(error) = self.writer.as_mut().ok().and_then(|writer| writer.write_fmt(text).err()) {
            self.writer = Err(error);
        }
    }

    /// Fails if anything could not be written.
    pub fn close(self) -> Result<(), Failure> {
        self.writer.and_then(|mut writer| writer.flush()).map_err(|error| failed(self.path, &error))
    }
}

/// Writes a file for `postern test`, unless there is no test.
pub fn write_tests(path: &Path, Tests { tests, untested }: &Tests) -> Result<(), Failure> {
    if !untested.is_empty() {
        Notice::warning(format!(
            "no test for {}: the request needs --show-queries, or is too long",
            first_few(untested)
        ))
        .print();
    }
    if tests.is_empty() {
        Notice::warning(format!("`{}` is not written: there is no test", path.display())).print();
        return Ok(());
    }
    let mut file = NewFile::create(path)?;
    for test in tests {
        let comment = match test.verdict {
            Verdict::Same => "",
            Verdict::Different => "# The log has another outcome.\n",
            Verdict::Undecided => "# The log does not confirm this outcome.\n",
        };
        let yaml =
            serde_saphyr::to_string(&vec![test]).map_err(|error| failed(path, &io::Error::other(error)))?;
        file.write(format_args!("{comment}{yaml}"));
    }
    file.close()?;
    postern_output::stderr(&format!("wrote {} to {}", counted(tests.len() as u64, "test"), path.display()));
    Ok(())
}

fn failed(path: &Path, error: &io::Error) -> Failure {
    Failure::Failed(Message::new(format!("cannot write `{}`: {}", path.display(), io_message(error))))
}
