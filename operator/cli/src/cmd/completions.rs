//! `postern completions`: shell completions, generated from the command line's definition.

use clap_complete::Shell;
use postern_output::failure::{Failure, Verdict};

const HELP: &str = "\
Examples:
  mkdir -p ~/.local/share/bash-completion/completions
  postern completions bash > ~/.local/share/bash-completion/completions/postern
  mkdir -p ~/.config/fish/completions
  postern completions fish > ~/.config/fish/completions/postern.fish";

/// Print a shell completion script
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    /// Shell to generate the script for
    shell: Shell,
}

/// Prints the completion script.
pub fn run(args: &Args, mut command: clap::Command) -> Result<Verdict, Failure> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut command, "postern", &mut script);
    postern_output::stdout(&String::from_utf8_lossy(&script))?;
    Ok(Verdict::Success)
}
