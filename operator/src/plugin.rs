//! The program as a plugin of kubectl, which runs `kubectl-postern` for `kubectl postern`.

use std::path::Path;

use clap::Command;

/// Returns whether the program was called by the name of the plugin.
pub fn is_called() -> bool {
    let name = std::env::args_os().next().unwrap_or_default();
    Path::new(&name).file_stem().is_some_and(|name| name == "kubectl-postern")
}

/// Names the program as its users do, and lets commands read a cluster without an option that says so.
pub fn adapt(command: Command) -> Command {
    command.bin_name("kubectl postern").mut_subcommands(|command| {
        let can_read_a_cluster = command.get_groups().any(|group| group.get_id() == "origin");
        if !can_read_a_cluster {
            return command;
        }
        command
            .mut_arg("filename", |filename| filename.required(false))
            .mut_group("origin", |origin| origin.required(false))
    })
}
