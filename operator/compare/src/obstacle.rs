//! Why an analysis of routing tables cannot examine some requests.

/// Why an analysis of routing tables could not examine some requests.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Obstacle {
    /// The automaton of the regular expressions would be too large.
    #[error("their combined regular expressions are too large")]
    LargeExpressions,
    /// The requests depend on a regular expression for the header `Host`.
    #[error("they depend on a regular expression for the header Host")]
    HostExpression,
    /// Some conditions only hold for text that is not UTF-8, or not printable.
    #[error("some of their regular expressions match text that cannot be shown")]
    UnreadableText,
    /// The matches have too many conditions, or there are too many matches.
    #[error("their matches have too many conditions")]
    ManyConditions,
}
