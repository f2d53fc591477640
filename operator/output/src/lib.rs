//! Output conventions: results on standard output, everything else on standard error, color only on
//! terminals.

pub mod columns;
pub mod escape;
pub mod failure;
mod labels;
pub mod notice;
pub mod plugin;
pub mod progress;
pub mod queue;
mod remarks;
mod results;
mod style;

pub use self::labels::{as_error, as_warning};
pub use self::remarks::{hint, stderr};
pub use self::results::{Format, print, stdout};
pub use self::style::{BAD, DIM, GOOD, TITLE, WARN, paint};
