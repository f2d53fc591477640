//! The commands of `postern`, and the parsing of its command line.

#[cfg(test)]
mod reference;
mod tips;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use postern_input::operator_flags;
use postern_output::plugin;

use crate::cmd;

const HELP: &str = "\
Exit codes: 0 success, 1 problems found, 2 usage error, 3 unreadable input or nothing to examine

Examples:
  # Write an example to the current folder, and serve it on this machine
  postern init
  postern serve -f quickstart.yaml --dev
  # Diagnose the installation in the cluster of your kubeconfig
  postern check --cluster
  # Show the options and examples of a command
  postern help route";

/// Postern implements the Kubernetes Gateway API. It runs Gateways in a cluster or from local files, and explains how requests are
/// routed
#[derive(Parser)]
#[command(name = "postern", version, propagate_version = true, after_help = HELP, max_term_width = 110)]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
}

/// The commands, in the order in which a new user needs them.
#[derive(Subcommand)]
pub enum Command {
    Init(cmd::init::Args),
    Serve(cmd::serve::Args),
    Status(cmd::status::Args),
    Route(cmd::route::Args),
    Table(cmd::table::Args),
    Policy(cmd::policy::Args),
    Lint(cmd::lint::Args),
    Test(cmd::test::Args),
    Diff(cmd::diff::Args),
    Replay(cmd::replay::Args),
    Ui(cmd::ui::Args),
    FromIngress(cmd::from_ingress::Args),
    FromEnvoyGateway(cmd::from_envoy_gateway::Args),
    Check(cmd::check::Args),
    WatchRequest(cmd::watch_request::Args),
    Operator(operator_flags::Settings),
    Completions(cmd::completions::Args),
    Man(cmd::man::Args),
    /// Print the version
    #[command(after_help = "Examples:\n  postern version")]
    Version,
}

/// Parses the command line of this process. Requests for help or for the version are errors, as they are for clap.
pub fn parse() -> Result<Command, clap::Error> {
    let mut command = Cli::command();
    if plugin::is_called() {
        command = plugin::adapt(command);
    }
    let mut matches = command.try_get_matches_from_mut(std::env::args_os()).map_err(|error| {
        let words = std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned());
        tips::add(error, &command, &Vec::from_iter(words))
    })?;
    let cli = Cli::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command))?;
    Ok(cli.command)
}

#[cfg(test)]
mod tests {
    use clap::error::ErrorKind;
    use postern_support::transcript::words;

    use super::*;

    /// Returns the calls of `program` in the examples of a command's help, without pipes and redirections.
    fn examples(command: &clap::Command, program: &str) -> Vec<Vec<String>> {
        let help = cmd::man::notes(command);
        let (_, section) = help.split_once("Examples:\n").unwrap_or_default();
        let calls =
            section.lines().flat_map(|line| line.split(" > ").next().unwrap_or_default().split(" | "));
        calls.map(words).filter(|words| words.first().is_some_and(|first| first == program)).collect()
    }

    /// Gives each `--secret` a file that exists, because its parser reads it.
    fn with_real_secrets(words: &[String]) -> Vec<String> {
        let replace = |(index, word): (usize, &String)| match word.split_once('=') {
            Some((entry, file)) if !file.is_empty() && words[index - 1] == "--secret" => {
                format!("{entry}=/dev/null")
            }
            _ => word.clone(),
        };
        words.iter().enumerate().map(replace).collect()
    }

    #[test]
    fn every_command_has_examples_that_parse() {
        for program in [Cli::command(), postern_dataplane::Arguments::command()] {
            for command in std::iter::once(&program).chain(program.get_subcommands()) {
                let (name, examples) = (command.get_name(), examples(command, program.get_name()));
                let calls_it = |words: &Vec<String>| words.iter().take(2).any(|word| word == name);
                assert!(examples.iter().any(calls_it), "the help of `{name}` has no example");
                for words in examples {
                    let error = program.clone().try_get_matches_from(with_real_secrets(&words)).err();
                    let error = error.filter(|error| error.kind() != ErrorKind::DisplayHelp);
                    assert!(error.is_none(), "{}: {}", words.join(" "), error.expect("there is one"));
                }
            }
        }
    }
}
