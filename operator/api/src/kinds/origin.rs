//! The file and line of an object.

use std::fmt;

/// A line in a source, such as a file.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Origin {
    /// The name of the source, such as a file name.
    pub source: String,
    /// The line, from 1.
    pub line: usize,
    /// If an object begins at `line`: how many lines further down each item of its `spec.rules` begins.
    pub rules: Box<[usize]>,
}

impl Origin {
    /// Returns the position of a line in a source, without positions for the rules of a route.
    pub fn new(source: impl Into<String>, line: usize) -> Self {
        Self { source: source.into(), line, rules: Box::default() }
    }

    /// Returns the line of the route rule at `index`, or the first line of the route if the rule's line is unknown.
    pub fn of_rule(&self, index: usize) -> Self {
        Self::new(&self.source, self.line + self.rules.get(index).unwrap_or(&0))
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.source, self.line)
    }
}
