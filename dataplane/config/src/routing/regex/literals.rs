//! Finds the literal text without which an expression cannot match, so that most of many expressions need not run.
//!
//! Literals are compared as trigrams: hashes of three adjacent bytes in lower case. A text may have the trigrams of an expression and
//! not match it, but never the other way round.

use regex_syntax::hir::{Class, Hir, HirKind};

use crate::routing::budget::Budget;

/// The hash of three bytes.
pub(super) type Trigram = u16;

/// What every text has that an expression matches.
#[derive(Debug, Default)]
pub(super) struct Required {
    /// All of these. They are sorted by hash, which mixes those that many expressions share with those that tell them apart.
    pub(super) trigrams: Vec<Trigram>,
    /// And at least one branch of each of these alternations.
    alternations: Vec<Vec<Required>>,
}

/// The trigrams of a text, a bit for each.
pub(super) struct TrigramSet(Box<[u64]>);

/// Returns the trigrams of a text.
pub(super) fn trigrams(text: &[u8]) -> impl Iterator<Item = Trigram> {
    text.windows(3).map(|bytes| {
        let lower = |at: usize| bytes[at].to_ascii_lowercase();
        // Multiplicative hashing: the high bits of the product depend on all three bytes.
        (u32::from_le_bytes([lower(0), lower(1), lower(2), 0]).wrapping_mul(0x9E37_79B1) >> 16) as Trigram
    })
}

impl Required {
    pub(super) fn new(expression: &Hir) -> Self {
        let (mut required, mut literal) = (Self::default(), Vec::new());
        required.add(expression, &mut literal);
        required.end(&mut literal);
        required.trigrams.sort_unstable();
        required.trigrams.dedup();
        required.trigrams.shrink_to_fit();
        required
    }

    /// Adds the next part of an expression. `literal` has the bytes that come directly before it in every match.
    fn add(&mut self, part: &Hir, literal: &mut Vec<u8>) {
        match part.kind() {
            HirKind::Empty | HirKind::Look(_) => {}
            HirKind::Literal(bytes) => literal.extend_from_slice(&bytes.0),
            HirKind::Class(class) => match letter(class) {
                Some(letter) => literal.push(letter),
                None => self.end(literal),
            },
            HirKind::Capture(capture) => self.add(&capture.sub, literal),
            HirKind::Concat(parts) => parts.iter().for_each(|part| self.add(part, literal)),
            HirKind::Repetition(repetition) => {
                if repetition.min > 0 {
                    self.add(&repetition.sub, literal);
                }
                self.end(literal);
            }
            HirKind::Alternation(branches) => {
                self.end(literal);
                let branches: Vec<_> = branches.iter().map(Self::new).collect();
                if branches.iter().all(|it| !it.trigrams.is_empty() || !it.alternations.is_empty()) {
                    self.alternations.push(branches);
                }
            }
        }
    }

    fn end(&mut self, literal: &mut Vec<u8>) {
        self.trigrams.extend(trigrams(literal));
        literal.clear();
    }

    /// Returns whether a text with these trigrams may match.
    pub(super) fn is_in(&self, text: &TrigramSet, budget: &mut Budget) -> bool {
        let missing = self.trigrams.iter().position(|trigram| !text.contains(*trigram));
        budget.spend(4 + missing.unwrap_or(self.trigrams.len()));
        missing.is_none() && self.alternations.iter().all(|it| it.iter().any(|it| it.is_in(text, budget)))
    }
}

/// Returns the letter of a class that has one ASCII letter in both cases, as `(?i)` makes them.
fn letter(class: &Class) -> Option<u8> {
    let bytes = match class {
        Class::Bytes(bytes) => bytes,
        Class::Unicode(unicode) => &unicode.to_byte_class()?,
    };
    let [upper, lower] = bytes.ranges() else { return None };
    let is_letter =
        upper.len() == 1 && lower.len() == 1 && upper.start().eq_ignore_ascii_case(&lower.start());
    is_letter.then(|| lower.start())
}

impl TrigramSet {
    pub(super) fn new(text: &[u8], budget: &mut Budget) -> Self {
        let mut words = vec![0; (usize::from(Trigram::MAX) + 1) / 64].into_boxed_slice();
        budget.spend(words.len() / 4 + text.len());
        for trigram in trigrams(text) {
            words[usize::from(trigram / 64)] |= 1 << (trigram % 64);
        }
        Self(words)
    }

    fn contains(&self, trigram: Trigram) -> bool {
        self.0[usize::from(trigram / 64)] & (1 << (trigram % 64)) != 0
    }
}
