//! The level of a data plane's log, which its configuration may change while it runs.

use postern_common::log_variable;
use postern_config::{Config, LogLevel};
use tracing_subscriber::filter::{EnvFilter, LevelFilter};
use tracing_subscriber::{Registry, reload};

/// Replaces the filter of a log that is already written.
pub type LogHandle = reload::Handle<EnvFilter, Registry>;

/// Returns what to log with this configuration. Where it names no level, the environment decides, and the default is `info`.
pub fn log_filter(config: &Config) -> EnvFilter {
    let level = config.log_level.values().next().map(|level| match **level {
        LogLevel::Error => "error",
        LogLevel::Warn => "warn",
        LogLevel::Info => "info",
        LogLevel::Debug => "debug",
    });

    let filter =
        level.map_or_else(|| postern_common::log_filter(log_variable(), LevelFilter::INFO), EnvFilter::new);
    without_packet_warnings(filter)
}

/// Silences quinn, except for debugging. It warns of each illegal packet, so any client could fill the log.
pub fn without_packet_warnings(filter: EnvFilter) -> EnvFilter {
    let is_usual = matches!(filter.max_level_hint(), Some(LevelFilter::WARN | LevelFilter::INFO));
    match "quinn_proto=off".parse() {
        Ok(quiet) if is_usual => filter.add_directive(quiet),
        _ => filter,
    }
}
