//! Builds the log filter from a variable such as `RUST_LOG`.

use tracing_subscriber::filter::{EnvFilter, LevelFilter};

/// Returns the variable that sets the log level of the operator and the data plane: `POSTERN_LOG`, or `RUST_LOG` if that is unset or
/// empty. The chart sets `RUST_LOG`, so a `POSTERN_LOG` that a user adds has to take precedence.
pub fn log_variable() -> &'static str {
    if std::env::var("POSTERN_LOG").is_ok_and(|text| !text.is_empty()) { "POSTERN_LOG" } else { "RUST_LOG" }
}

/// Returns the filter that the environment variable `variable` describes, or one for the level `default` if it is unset or empty.
///
/// Invalid directives are reported on standard error and skipped.
pub fn log_filter(variable: &str, default: LevelFilter) -> EnvFilter {
    EnvFilter::builder().with_default_directive(default.into()).with_env_var(variable).from_env_lossy()
}
