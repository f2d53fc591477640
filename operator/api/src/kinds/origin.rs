//! The place of an object in a file.

use std::fmt;

/// A line in a source, such as a file.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Origin {
    /// The name of the source, such as a file name.
    pub source: String,
    /// The line, from 1.
    pub line: usize,
    /// How many lines further each item of `spec.rules` begins, if an object begins here.
    pub rules: Box<[usize]>,
}

impl Origin {
    /// Returns a line that has no rules.
    pub fn new(source: impl Into<String>, line: usize) -> Self {
        Self { source: source.into(), line, rules: Box::default() }
    }

    /// Returns the line of a rule, or that of its object if the rule's own is unknown.
    pub fn of_rule(&self, index: usize) -> Self {
        Self::new(&self.source, self.line + self.rules.get(index).unwrap_or(&0))
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.source, self.line)
    }
}
