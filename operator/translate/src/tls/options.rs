//! Reads the options whose values are lists of algorithms, of listeners and of BackendTLSPolicies.

use postern_config::KeyExchangeGroup;

use super::names::{self, Selection};
use crate::refusal::{one_of, quoted};

/// The option with the groups for the key exchange.
pub(crate) const GROUPS: &str = "postern.dev/tls-groups";
/// How many unsupported entries of a list a message names.
const NAMED: usize = 4;

/// Returns the groups in a value of [`GROUPS`], and warns of the rest. Fails with the option and its problem if there are none.
pub(crate) fn groups(
    value: &str,
    warnings: &mut Vec<String>,
) -> Result<Vec<KeyExchangeGroup>, (&'static str, String)> {
    supported(GROUPS, names::groups(value), &one_of(KeyExchangeGroup::ALL), warnings)
}

/// Returns the supported algorithms of a list, and warns of the rest. Fails if there are none.
pub(crate) fn supported<T>(
    option: &'static str,
    Selection { chosen, unsupported }: Selection<'_, T>,
    fix: &str,
    warnings: &mut Vec<String>,
) -> Result<Vec<T>, (&'static str, String)> {
    if chosen.is_empty() {
        return Err((option, format!("selects nothing that Postern supports: use {fix}")));
    }
    if !unsupported.is_empty() {
        let mut names = quoted(unsupported.iter().take(NAMED));
        if unsupported.len() > NAMED {
            names += &format!(" and {} more", unsupported.len() - NAMED);
        }
        warnings.push(format!("`{option}` has entries that are not supported and are left out: {names}"));
    }
    Ok(chosen)
}
