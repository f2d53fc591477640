//! What a conversion from ingress-nginx or Envoy Gateway reports about each setting.

/// What a conversion does with one setting of ingress-nginx or Envoy Gateway, such as an annotation or a field.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Verdict {
    /// The setting has an equivalent in Postern, and requests get the same responses.
    Kept,
    /// The setting is left out, and requests get the same responses. The text says why.
    Unneeded(String),
    /// Some requests are handled differently than by the original proxy. The text says how.
    Changed(String),
    /// The setting has no equivalent, and the affected paths of an Ingress respond with 500. The text says what to do.
    Unsupported(String),
}

impl Verdict {
    /// Returns whether requests get the same responses as before.
    pub fn is_same(&self) -> bool {
        matches!(self, Self::Kept | Self::Unneeded(_))
    }

    /// Returns how severe the result is, so that an annotation that applies to several paths gets the worst of their results.
    pub fn severity(&self) -> u8 {
        match self {
            Self::Kept => 0,
            Self::Unneeded(_) => 1,
            Self::Changed(_) => 2,
            Self::Unsupported(_) => 3,
        }
    }
}
