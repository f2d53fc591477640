//! Exit codes and error messages of all commands.

use std::fmt::Display;
use std::io;
use std::path::Path;
use std::process::ExitCode;

use postern_explain::{GatewayError, Input};

/// The outcome of a command that ran to its end.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Verdict {
    /// No problems found: exit code 0.
    Success,
    /// The input has problems: exit code 1.
    Findings,
    /// Some input could not be read, and the rest was used: exit code 3.
    Incomplete,
}

impl Verdict {
    /// Returns the outcome of a command. Incomplete input takes precedence over findings.
    pub fn of(input: &Input, has_findings: bool) -> Self {
        if input.is_incomplete { Self::Incomplete } else { Self::findings(has_findings) }
    }

    /// Returns `Findings` if the command has found any problem, and otherwise `Success`.
    pub fn findings(any: bool) -> Self {
        if any { Self::Findings } else { Self::Success }
    }
}

impl From<Verdict> for ExitCode {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Success => Self::SUCCESS,
            Verdict::Findings => Self::from(1),
            Verdict::Incomplete => Self::from(3),
        }
    }
}

/// The reason why a command could not run to its end.
#[derive(Debug)]
pub enum Failure {
    /// An operation failed, for example because an address is in use: exit code 1.
    Failed(Message),
    /// The arguments are invalid: exit code 2.
    Usage(Message),
    /// Input cannot be read: exit code 3.
    Unreadable(Message),
    /// Standard output cannot be written to: exit code 1, or 0 if its reader closed the pipe.
    Output(io::Error),
}

/// An error message: the fact, then what to do about it.
#[derive(Debug)]
pub struct Message {
    fact: String,
    hint: Option<String>,
}

impl Message {
    /// Creates a message from a fact, without a full stop.
    pub fn new(fact: impl Display) -> Self {
        Self { fact: fact.to_string(), hint: None }
    }

    /// Returns the fact, without the hint.
    pub fn fact(&self) -> &str {
        &self.fact
    }

    /// Adds a hint on what to do.
    pub fn hint(self, hint: impl Display) -> Self {
        Self { hint: Some(hint.to_string()), ..self }
    }
}

impl Failure {
    /// Returns the fact and the hint.
    pub fn into_parts(self) -> (String, Option<String>) {
        match self {
            Self::Failed(message) | Self::Usage(message) | Self::Unreadable(message) => {
                (message.fact, message.hint)
            }
            Self::Output(error) => (format!("cannot write to standard output: {error}"), None),
        }
    }

    /// Prints the error and returns the exit code.
    pub fn report(self) -> ExitCode {
        let code = match &self {
            Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => return ExitCode::SUCCESS,
            Self::Failed(_) | Self::Output(_) => 1,
            Self::Usage(_) => 2,
            Self::Unreadable(_) => 3,
        };
        let (fact, hint) = self.into_parts();
        crate::stderr(&crate::as_error(fact));
        if let Some(hint) = hint {
            crate::hint(&hint);
        }
        ExitCode::from(code)
    }
}

impl From<GatewayError> for Failure {
    fn from(error: GatewayError) -> Self {
        let message = Message::new(&error);
        match error {
            GatewayError::Missing { name, hint, .. } => {
                Self::Usage(message.hint(stray_path_hint(&name).unwrap_or(hint)))
            }
            GatewayError::Choice { hint, .. } => Self::Usage(message.hint(hint)),
            GatewayError::Pipeline(..) => Self::Failed(message),
        }
    }
}

/// Returns a hint if a name that matches no object is that of a file or folder.
pub fn stray_path_hint(text: &str) -> Option<String> {
    Path::new(text).exists().then(|| format!("to read manifests from `{text}`, put -f before it"))
}
