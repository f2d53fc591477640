//! Reads access logs and the manifests that they were written under, for `replay`, `diff --traffic` and `ui`.

mod merge;

use std::path::{Path, PathBuf};

use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use postern_config::{Hostname, ObjectKey, Scheme};
use postern_explain::logs::Parser;
use postern_explain::replay::{Given, Replay, Report, Shown};
use postern_output::failure::{Failure, Message};
use postern_translate::kinds::Kind;
use postern_translate::manifest::DEFAULT_NAMESPACE;

pub use self::merge::Logs;
use super::Input;
use super::options::Options;
use super::source::Files;

const HEADING: &str = "Options for access logs";

/// How logs are read.
#[derive(clap::Args, Clone, Debug, Default)]
pub struct LogOptions {
    /// Format of nginx to try before the known formats, as in `$host "$request" $status $upstream_addr`
    #[arg(long, value_name = "FORMAT", help_heading = HEADING)]
    log_format: Option<String>,
    /// Host of the requests whose line has none
    #[arg(long, value_name = "HOST", value_parser = host, help_heading = HEADING)]
    log_host: Option<String>,
    /// Scheme of the requests whose line has none
    #[arg(long, value_name = "SCHEME", help_heading = HEADING)]
    #[arg(value_parser = PossibleValuesParser::new(["http", "https"]).map(|name| scheme(&name)))]
    log_scheme: Option<Scheme>,
    /// Listener port of all requests. The default is the logged port if a listener has it, and otherwise 80 or 443
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..), help_heading = HEADING)]
    log_port: Option<u16>,
}

impl LogOptions {
    /// Returns the host, the scheme and the port that the options give for logged requests.
    pub fn given(&self) -> Given {
        Given { host: self.log_host.clone(), scheme: self.log_scheme, port: self.log_port }
    }

    /// Prepares to read logs. Fails if the format is invalid, or a file is missing.
    pub fn open<'p>(&self, paths: &'p [PathBuf]) -> Result<Logs<'p>, Failure> {
        let invalid = |error| Failure::Usage(Message::new(format!("--log-format: {error}")));
        Logs::new(paths, Parser::new(self.log_format.as_deref()).map_err(invalid)?)
    }
}

fn scheme(name: &str) -> Scheme {
    if name == "https" { Scheme::Https } else { Scheme::Http }
}

fn host(text: &str) -> Result<String, &'static str> {
    match text.to_ascii_lowercase().parse::<Hostname>() {
        Ok(Hostname::Exact(host)) => Ok(host),
        _ => Err("use one hostname, without a scheme or a port"),
    }
}

/// Fails if several arguments name standard input.
pub fn check_stdin<'p>(paths: impl Iterator<Item = &'p PathBuf>) -> Result<(), Failure> {
    match paths.filter(|path| *path == Path::new("-")).count() {
        0 | 1 => Ok(()),
        _ => Err(Failure::Usage(Message::new("`-` can be given only once"))),
    }
}

/// Loads the manifests of `--against`, under which the logs were written, if there are any. They served real traffic, so the
/// Secrets and Services that they refer to are assumed to exist.
pub fn load_against(paths: &[PathBuf], options: &Options) -> Result<Option<Input>, Failure> {
    if paths.is_empty() {
        return Ok(None);
    }
    let mut files = Files::of(paths, false, options);
    files.options.assume.extend([Kind::Secret, Kind::Service].map(|kind| (kind, ObjectKey::new("*", "*"))));
    files.options.ingresses = options.ingresses.or_drop_in();
    let (loaded, unread) = super::read(&files, DEFAULT_NAMESPACE)?;
    if loaded.objects.ingresses.is_empty() {
        files.options.ingresses = options.ingresses.clone();
    }
    let input = unread.add_to(super::translate(loaded, &files.options));
    if input.translation.plans.values().all(|plan| plan.config.routes.is_empty()) {
        let hint = "include the Gateways or Ingresses, and add `--adopt-class CLASS` for the class of another controller";
        return Err(Failure::Unreadable(
            Message::new("--against has no route that Postern can read").hint(hint),
        ));
    }
    Ok(Some(input))
}

/// Replays logs without printing anything. The report has no queries or client addresses.
pub fn report(
    input: &Input,
    against: Option<&Input>,
    logs: &[PathBuf],
    options: &LogOptions,
) -> Result<Report, Failure> {
    let mut replay = Replay::new(input, against, options.given(), Shown::default())?;
    let incomplete =
        options.open(logs)?.written_under(against).read(&mut |line, place| _ = replay.add(line, place));
    Ok(Report { incomplete, ..replay.finish(None) })
}
