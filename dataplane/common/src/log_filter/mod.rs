//! Builds the log filter from a variable such as `RUST_LOG`, in which the module paths of earlier releases keep working.

mod moved;

pub use moved::MOVED_MODULES;
use tracing_subscriber::filter::{EnvFilter, LevelFilter};

/// Returns the variable that sets the log level of the operator and the data plane: `POSTERN_LOG`, or `RUST_LOG` if that is unset or
/// empty. The chart sets `RUST_LOG`, so a `POSTERN_LOG` that a user adds has to take precedence.
pub fn log_variable() -> &'static str {
    if std::env::var("POSTERN_LOG").is_ok_and(|text| !text.is_empty()) { "POSTERN_LOG" } else { "RUST_LOG" }
}

/// Returns the filter that the environment variable `variable` describes, or one for the level `default` if it is unset or empty.
///
/// A directive that names a module by its path in an earlier release applies to that module under its present path. Invalid
/// directives are reported on standard error and skipped.
pub fn log_filter(variable: &str, default: LevelFilter) -> EnvFilter {
    parse(&std::env::var(variable).unwrap_or_default(), default, MOVED_MODULES)
}

fn parse(text: &str, default: LevelFilter, moved: &[(&str, &str)]) -> EnvFilter {
    let builder = EnvFilter::builder().with_default_directive(default.into());
    // Each directive as its target, and what follows it: `[span]=level`.
    let directives: Vec<(&str, &str)> = text
        .split(',')
        .map(str::trim)
        .filter(|directive| !directive.is_empty() && builder.parse(directive).is_ok())
        .map(|directive| directive.split_at(directive.find(['[', '=']).unwrap_or(directive.len())))
        .collect();
    let is_released = |target: &str| moved.iter().any(|(old, _)| old.starts_with(target));
    // A directive that names no released module was written for the present paths, and decides.
    let is_decided =
        |new: &str| directives.iter().any(|(target, _)| new.starts_with(target) && !is_released(target));
    let undecided = || moved.iter().filter(|(_, new)| !is_decided(new));
    // As in `EnvFilter`, a target is a prefix of the text, and the longest one decides.
    let directive_for = |old: &str| {
        directives.iter().filter(|(target, _)| old.starts_with(target)).max_by_key(|(target, _)| target.len())
    };
    let needs_directive = |old: &str, new: &str| directive_for(old).is_some_and(|it| !new.starts_with(it.0));
    let added: Vec<&str> =
        undecided().filter(|(old, new)| needs_directive(old, new)).map(|it| it.1).collect();
    let global =
        directives.iter().rfind(|(word, rest)| rest.is_empty() && word.parse::<LevelFilter>().is_ok());
    let global = format!("={}", global.map_or("off", |(level, _)| level));

    let mut text = text.to_owned();
    // An added directive also selects the modules that have moved below its target, so each of those gets its own.
    for (old, new) in undecided().filter(|(_, new)| added.iter().any(|target| new.starts_with(target))) {
        text += &format!(",{new}{}", directive_for(old).map_or(&*global, |(_, rest)| rest));
    }
    builder.parse_lossy(text)
}

#[cfg(test)]
mod tests {
    use tracing::Level;
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    const MOVED: &[(&str, &str)] = &[
        ("app::cluster::watch", "core::watch"),
        ("app::cluster::push", "core::channel"),
        ("core::channel::tls", "core::channel::tls"),
        ("app::cluster::discover", "core::watch::discover"),
    ];

    /// Returns whether `core::watch` and `core::channel` log at the level debug.
    fn debugs(text: &str) -> (bool, bool) {
        let subscriber = tracing_subscriber::registry().with(parse(text, LevelFilter::INFO, MOVED));
        tracing::subscriber::with_default(subscriber, || {
            let watch = tracing::enabled!(target: "core::watch", Level::DEBUG);
            (watch, tracing::enabled!(target: "core::channel", Level::DEBUG))
        })
    }

    #[test]
    fn released_targets_select_the_modules_that_have_moved() {
        for (text, expected) in [
            ("", (false, false)),
            ("debug", (true, true)),
            ("info,app::cluster::watch=debug", (true, false)),
            ("app::cluster::watch", (true, false)),
            ("app::cluster=debug", (true, true)),
            ("app::cluster::push=warn,app=debug", (true, false)),
            ("debug,app::cluster::watch=off", (false, true)),
            ("app::cluster=debug,core::watch=warn", (false, true)),
            ("app::cluster=debug,app::cluster::watch=loud", (true, true)),
            ("core::channel=debug", (false, true)),
            ("core=warn,app::cluster::watch=debug", (true, false)),
        ] {
            assert_eq!(debugs(text), expected, "{text}");
        }
    }

    #[test]
    fn module_that_has_moved_below_another_keeps_its_own_level() {
        for (text, expected) in [
            ("info,app::cluster::watch=off", true),
            ("app::cluster=info,app::cluster::watch=off", true),
            ("warn,app::cluster::watch=debug", false),
            ("app::cluster::watch=debug", false),
        ] {
            let subscriber = tracing_subscriber::registry().with(parse(text, LevelFilter::INFO, MOVED));
            let informs = || tracing::enabled!(target: "core::watch::discover", Level::INFO);
            assert_eq!(tracing::subscriber::with_default(subscriber, informs), expected, "{text}");
        }
    }
}
