//! The program as a plugin of kubectl, which runs `kubectl-postern` for `kubectl postern`.

use std::path::Path;

use clap::Command;
use clap::builder::StyledStr;

/// Returns whether the program was called by the name of the plugin.
pub fn is_called() -> bool {
    let name = std::env::args_os().next().unwrap_or_default();
    Path::new(&name).file_stem().is_some_and(|name| name == "kubectl-postern")
}

/// Returns how users call this program, for commands that they are told to run.
pub fn program() -> &'static str {
    if is_called() { "kubectl postern" } else { "postern" }
}

/// Adapts the command line to running as a kubectl plugin: the help says `kubectl postern`, and `--cluster` is not required.
pub fn adapt(command: Command) -> Command {
    adapt_examples(command).bin_name("kubectl postern").mut_subcommands(|command| {
        let command = adapt_examples(command);
        let can_read_a_cluster = command.get_groups().any(|group| group.get_id() == "origin");
        if !can_read_a_cluster {
            return command;
        }
        command.mut_group("origin", |origin| origin.required(false))
    })
}

/// Rewrites the examples in the help to `kubectl postern`: users of only the plugin have no program named `postern`.
fn adapt_examples(command: Command) -> Command {
    let adapted = |help: &StyledStr| {
        help.to_string()
            .replace("  postern ", "  kubectl postern ")
            .replace("| postern ", "| kubectl postern ")
    };
    let short = command.get_after_help().map(adapted).unwrap_or_default();
    match command.get_after_long_help().map(adapted) {
        Some(long) => command.after_help(short).after_long_help(long),
        None => command.after_help(short),
    }
}
