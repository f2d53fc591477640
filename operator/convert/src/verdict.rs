//! What a conversion reports about each setting of its input.

/// What the conversion does with a part of the input.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Verdict {
    /// The part is converted, and requests get the same responses.
    Kept,
    /// The part is left out, and requests get the same responses. The text says why.
    Unneeded(String),
    /// Some requests are handled differently. The text says how.
    Changed(String),
    /// The part cannot be converted, and the affected paths of an Ingress respond with 500. The text says what to do.
    Unsupported(String),
}

impl Verdict {
    /// Returns whether requests get the same responses as before.
    pub fn is_same(&self) -> bool {
        matches!(self, Self::Kept | Self::Unneeded(_))
    }

    /// Returns the verdict's rank, so that an annotation that applies to several paths gets the worst of their verdicts.
    pub fn severity(&self) -> u8 {
        match self {
            Self::Kept => 0,
            Self::Unneeded(_) => 1,
            Self::Changed(_) => 2,
            Self::Unsupported(_) => 3,
        }
    }
}
