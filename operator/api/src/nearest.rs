//! Suggestions for misspelled names.

/// The most candidates that are compared. A tenant who can create objects could otherwise make translation slow.
pub const MAX_CANDIDATES: usize = 50;
/// The longest name that is compared. A tenant could otherwise make translation slow with very long names.
pub const MAX_LENGTH: usize = 63;

/// Returns the candidate that `name` was most likely meant to be, or `None` if none is close.
pub fn closest<'a>(name: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let lower = name.to_lowercase();
    let max_distance = |candidate: &str| name.len().max(candidate.len()) / 3;
    candidates
        .filter(|candidate| name.len().max(candidate.len()) <= MAX_LENGTH)
        // The difference in length is a lower bound of the distance, and costs nothing.
        .filter(|candidate| name.len().abs_diff(candidate.len()) <= max_distance(candidate))
        .take(MAX_CANDIDATES)
        .map(|candidate| (strsim::osa_distance(&lower, &candidate.to_lowercase()), candidate))
        .filter(|(distance, candidate)| *distance <= max_distance(candidate))
        .min()
        .map(|(_, candidate)| candidate)
}

/// Returns whether a word equals a name, apart from case and one typo. A name of eight letters or more may have two typos.
pub fn is_typo_of(word: &str, name: &str) -> bool {
    is_within(if name.len() < 8 { 1 } else { 2 }, word, name)
}

/// Returns whether a word equals a name, apart from case and up to `most` wrong, missing, added or swapped letters.
pub fn is_within(most: usize, word: &str, name: &str) -> bool {
    word.len().abs_diff(name.len()) <= most
        && name.len() <= MAX_LENGTH
        && strsim::osa_distance(&word.to_lowercase(), &name.to_lowercase()) <= most
}

/// Returns a question to append to a message, or an empty string if no candidate is close.
pub fn nearest<'a>(name: &str, candidates: impl Iterator<Item = &'a str>) -> String {
    closest(name, candidates).map_or_else(String::new, |candidate| format!("; did you mean `{candidate}`?"))
}
