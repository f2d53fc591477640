//! The results of one test. What would fail a check of Postern is only a remark on another implementation.

use std::fmt::{Debug, Display};
use std::fs;
use std::path::PathBuf;

use serde::Serialize;

use super::table::Row;
use crate::cluster::Error;
use crate::report::{Report, print_line};

/// The results so far.
pub struct Results<'a> {
    /// For checks that only Postern is put to.
    pub report: &'a mut Report,
    is_judged: bool,
    file: Option<PathBuf>,
    record: Record,
}

/// The content of the file.
#[derive(Default, Serialize)]
struct Record {
    rows: Vec<Row>,
    remarks: Vec<String>,
    /// Why the test did not reach its end.
    failure: Option<String>,
}

impl<'a> Results<'a> {
    /// Begins a test. The file is written now and with each row, so that it is true whenever a deadline ends this program.
    ///
    /// Fails if the file cannot be written.
    pub fn begin(report: &'a mut Report, is_judged: bool, file: Option<PathBuf>) -> Result<Self, Error> {
        let record = Record { failure: Some("it was stopped before its end".into()), ..Record::default() };
        let results = Self { report, is_judged, file, record };
        results.save()?;
        Ok(results)
    }

    /// Compares two values. A difference is recorded, and fails the suite if the implementation is judged.
    pub fn equal<T: Debug + PartialEq>(&mut self, what: impl Display, found: T, expected: T) {
        if found != expected {
            self.remark(format!("{what}: expected {expected:?}, found {found:?}"));
        }
        if self.is_judged {
            self.report.equal(what, found, expected);
        }
    }

    /// Prints and records something that the figures do not show.
    pub fn remark(&mut self, text: String) {
        print_line(format_args!("        {text}"));
        self.record.remarks.push(text);
    }

    /// Prints and records a row.
    pub fn add(&mut self, row: Row) -> Result<(), Error> {
        print_line(&row);
        self.record.rows.push(row);
        self.save()
    }

    /// Records how the test ended. Its error is returned only if the implementation is judged.
    pub fn finish(mut self, outcome: Result<(), Error>) -> Result<(), Error> {
        self.record.failure = outcome.as_ref().err().map(ToString::to_string);
        self.save()?;
        match outcome {
            Err(error) if !self.is_judged => {
                print_line(format_args!("        the test ends early: {error}"));
                Ok(())
            }
            other => other,
        }
    }

    fn save(&self) -> Result<(), Error> {
        let Some(file) = &self.file else { return Ok(()) };
        let written = fs::write(file, serde_json::to_vec_pretty(&self.record)?);
        written.map_err(|error| format!("cannot write {}: {error}", file.display()).into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_judged_implementation_fails() {
        for is_judged in [true, false] {
            let mut report = Report::default();
            report.equal("a check before the test", 1, 1);
            let mut results =
                Results::begin(&mut report, is_judged, None).expect("there is no file to write");
            results.equal("lost requests", 3, 0);
            assert_eq!(results.record.remarks, ["lost requests: expected 0, found 3"]);
            assert_eq!(results.finish(Err("no response".into())).is_err(), is_judged);
            assert_eq!(report.has_passed(), !is_judged);
        }
    }
}
