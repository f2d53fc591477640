//! The `postern` program: one subcommand a line.

mod cmd;
mod describe;
mod input;
mod output;
mod plugin;
mod settings;
mod standalone;
mod status;

use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use output::failure::{Failure, Verdict};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Kubernetes Gateway API: run Gateways in a cluster, serve manifests without one, and explain how requests
/// are routed
#[derive(Parser)]
#[command(name = "postern", version, after_help = EXIT_CODES, max_term_width = 110)]
#[command(propagate_version = true, disable_help_subcommand = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

const EXIT_CODES: &str = "Exit codes: 0 success, 1 problems found, 2 usage error, 3 unreadable input";

#[derive(Subcommand)]
enum Command {
    Operator(settings::Settings),
    Serve(cmd::serve::Args),
    Lint(cmd::lint::Args),
    Test(cmd::test::Args),
    Diff(cmd::diff::Args),
    FromIngress(cmd::from_ingress::Args),
    Status(cmd::status::Args),
    Table(cmd::table::Args),
    Route(cmd::route::Args),
    Check(cmd::check::Args),
    WatchRequest(cmd::watch_request::Args),
    Completions(cmd::completions::Args),
    Man(cmd::man::Args),
}

fn main() -> ExitCode {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let cli = match parse() {
        Ok(cli) => cli,
        Err(error) => return usage(&error),
    };
    match run(cli.command) {
        Ok(verdict) => verdict.into(),
        Err(failure) => failure.report(),
    }
}

fn parse() -> Result<Cli, clap::Error> {
    let mut command = Cli::command();
    if plugin::is_called() {
        command = plugin::adapt(command);
    }
    let mut matches = command.try_get_matches()?;
    Cli::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut Cli::command()))
}

fn run(command: Command) -> Result<Verdict, Failure> {
    match command {
        Command::Operator(settings) => cmd::operator::run(settings),
        Command::Serve(args) => cmd::serve::run(args),
        Command::Lint(args) => cmd::lint::run(&args),
        Command::Test(args) => cmd::test::run(&args),
        Command::Diff(args) => cmd::diff::run(&args),
        Command::FromIngress(args) => cmd::from_ingress::run(&args),
        Command::Status(args) => cmd::status::run(&args),
        Command::Table(args) => cmd::table::run(&args),
        Command::Route(args) => cmd::route::run(&args),
        Command::Check(args) => cmd::check::run(&args),
        Command::WatchRequest(args) => cmd::watch_request::run(&args),
        Command::Completions(args) => cmd::completions::run(&args, Cli::command()),
        Command::Man(args) => cmd::man::run(&args, Cli::command()),
    }
}

/// Prints clap's message and returns the exit code: 0 for help and version, which go to standard output.
fn usage(error: &clap::Error) -> ExitCode {
    // A failure to print cannot be reported anywhere.
    let _ = error.print();
    ExitCode::from(if error.use_stderr() { 2 } else { 0 })
}
