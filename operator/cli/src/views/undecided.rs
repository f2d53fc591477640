//! Says that a command's result is undecided because some input was not read or applied, and how to fix that.

use postern_explain::gaps::Gap;
use postern_output::escape::escape_line;
use postern_output::notice::Notice;
use postern_output::{Format, WARN, paint};

/// The most unread or unapplied parts of the input that are listed.
const SHOWN: usize = 10;

/// Returns a warning for each of the first unread or unapplied parts of the input, and one for the rest.
pub fn notices(gaps: &[&Gap]) -> Vec<Notice> {
    lines(gaps).map(|line| Notice::warning(format!("undecided: {line}"))).collect()
}

/// Returns the messages of [`notices`] as lines for standard output.
pub fn text(gaps: &[&Gap]) -> String {
    lines(gaps).map(|line| format!("{}: {}\n", paint(WARN, "undecided"), escape_line(&line))).collect()
}

/// Warns of unread or unapplied input on standard error, if the output is JSON or YAML and so cannot say it.
pub fn warn(format: Format, gaps: &[&Gap]) {
    if format != Format::Text {
        notices(gaps).iter().for_each(Notice::print);
    }
}

fn lines(gaps: &[&Gap]) -> impl Iterator<Item = String> {
    let rest = (gaps.len() > SHOWN).then(|| format!("and {} more", gaps.len() - SHOWN));
    gaps.iter().take(SHOWN).map(ToString::to_string).chain(rest)
}
