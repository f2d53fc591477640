//! The `postern` program, which dispatches to its subcommands.

mod arguments;
mod cmd;
mod foreign;
mod views;

use std::process::ExitCode;

use clap::CommandFactory;
use postern_output::failure::{Failure, Verdict};

use self::arguments::{Cli, Command};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    // For the clients of Kubernetes and ACME, which may be behind proxies. Fails only if a provider is installed already.
    let _ =
        postern_common::without_post_quantum(rustls::crypto::aws_lc_rs::default_provider()).install_default();
    let command = match arguments::parse() {
        Ok(command) => command,
        Err(error) => return usage(&error),
    };
    let code = match run(command) {
        Ok(verdict) => verdict.into(),
        Err(failure) => failure.report(),
    };
    if code != ExitCode::SUCCESS {
        postern_output::queue::await_reader();
    }
    postern_output::queue::flush();
    code
}

fn run(command: Command) -> Result<Verdict, Failure> {
    match command {
        Command::Init(args) => cmd::init::run(&args),
        Command::Serve(args) => cmd::serve::run(args),
        Command::Status(args) => cmd::status::run(&args),
        Command::Route(args) => cmd::route::run(&args),
        Command::Table(args) => cmd::table::run(&args),
        Command::Policy(args) => cmd::policy::run(&args),
        Command::Lint(args) => cmd::lint::run(&args),
        Command::Test(args) => cmd::test::run(&args),
        Command::Diff(args) => cmd::diff::run(&args),
        Command::Replay(args) => cmd::replay::run(&args),
        Command::Ui(args) => cmd::ui::run(&args),
        Command::FromIngress(args) => cmd::from_ingress::run(&args),
        Command::FromEnvoyGateway(args) => cmd::from_envoy_gateway::run(&args),
        Command::Check(args) => cmd::check::run(&args),
        Command::WatchRequest(args) => cmd::watch_request::run(&args),
        Command::Operator(settings) => cmd::operator::run(settings),
        Command::Completions(args) => cmd::completions::run(&args, Cli::command()),
        Command::Man(args) => cmd::man::run(&args, Cli::command()),
        Command::Version => {
            postern_output::stdout(&Cli::command().render_version()).map(|()| Verdict::Success)
        }
    }
}

/// Prints clap's message and returns the exit code: 0 for help and version, which go to standard output.
fn usage(error: &clap::Error) -> ExitCode {
    // A failure to print cannot be reported anywhere.
    let _ = error.print();
    ExitCode::from(if error.use_stderr() { 2 } else { 0 })
}
