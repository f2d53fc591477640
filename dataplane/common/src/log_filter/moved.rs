//! The log targets of earlier releases, and the modules that write their lines today.

/// Pairs of a released log target and its present module. A module that was split has several pairs.
///
/// When you move or rename a module that logs, update the pairs that lead to it. A test checks that each present module exists.
pub const MOVED_MODULES: &[(&str, &str)] = &[];
