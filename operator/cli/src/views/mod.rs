//! Renders the results that several commands print.

pub mod conversion;
pub mod policies;
pub mod undecided;
