//! `postern init`: writes manifests to start from, for the user's own applications or for the example of the documentation.

mod add;
mod apps;

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use postern_explain::describe::sample::quoted;
use postern_input::file::io_message;
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::plugin::program;

use self::apps::{App, PINNING};

/// The names and texts of the manifests and of their tests.
const FILES: [(&str, &str); 2] = [
    ("quickstart.yaml", include_str!("../../../../../docs/quickstart.yaml")),
    ("quickstart.tests.yaml", include_str!("../../../../../docs/quickstart.tests.yaml")),
];

const HELP: &str = "\
The files are quickstart.yaml and quickstart.tests.yaml, or with --host postern.yaml and postern.tests.yaml. If one of them \
exists with other content, nothing is written and the exit code is 1, unless you pass --add.

Examples:
  postern init
  postern init my-gateway
  # Put two applications behind HTTPS
  postern init --host shop.example.com=http://127.0.0.1:3000 --host wiki.example.com=http://wiki:8080
  # Add a third one later
  postern init --add --host blog.example.com=http://127.0.0.1:4000";

/// Write manifests and tests to start from: an example, or your own applications behind HTTPS
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    /// Folder to write to, which is created if needed. The default is the current folder
    folder: Option<PathBuf>,
    /// Serve this host over HTTPS, and send its requests to the application at this http://, https:// or h2c:// URL. Can be repeated
    #[arg(long, value_name = "HOST=URL")]
    host: Vec<App>,
    /// Add the hosts to postern.yaml and its tests if that file exists. Your edits and comments stay
    #[arg(long, requires = "host")]
    add: bool,
}

/// Writes the files that are missing, and prints the next commands. Fails without writing if a file exists with other content.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let folder = args.folder.clone().unwrap_or_default();
    let (files, content) = if args.host.is_empty() {
        (FILES.map(|(name, text)| (folder.join(name), text.to_owned())), "the example")
    } else {
        let [manifests, tests] =
            apps::texts(&args.host).map_err(|fact| Failure::Usage(Message::new(fact)))?;
        (
            [(folder.join("postern.yaml"), manifests), (folder.join("postern.tests.yaml"), tests)],
            "the file for these hosts",
        )
    };
    let cannot = |path: &Path, error: io::Error| {
        let fact = format!("cannot write `{}`: {}", path.display(), io_message(&error));
        Failure::Failed(Message::new(fact).hint(another_folder()))
    };
    fs::create_dir_all(&folder).map_err(|error| cannot(&folder, error))?;
    let exists = |path: &Path| path.symlink_metadata().is_ok();
    let [(manifests, _), (tests, _)] = &files;
    if args.add && exists(manifests) {
        let report = add::add(&args.host, manifests, tests).map_err(Failure::Failed)?;
        postern_output::print(Format::Text, || (), || report + &about_tls(&args.host))?;
        return Ok(Verdict::Success);
    }
    if let Some((path, _)) = files.iter().find(|(path, text)| exists(path) && !has_text(path, text)) {
        let fact = format!("`{}` exists and differs from {content}, so nothing was written", path.display());
        let can_add = !args.host.is_empty() && exists(manifests);
        let hint = if can_add { "add the hosts to it with --add, or " } else { "" };
        return Err(Failure::Failed(Message::new(fact).hint(format!("{hint}{}", another_folder()))));
    }
    let mut report = String::new();
    for (path, text) in &files {
        if exists(path) {
            report += &format!("{} is already there\n", path.display());
        } else {
            create(path, text).map_err(|error| cannot(path, error))?;
            report += &format!("wrote {}\n", path.display());
        }
    }
    let [manifests, tests] = files.map(|(path, _)| quoted(&path.to_string_lossy()));
    report += &match args.host.first() {
        Some(app) => steps_for(app, &args.host, &manifests, &tests) + &about_tls(&args.host),
        None => next_steps(&manifests, &tests),
    };
    postern_output::print(Format::Text, || (), || report)?;
    Ok(Verdict::Success)
}

fn about_tls(apps: &[App]) -> String {
    if !apps.iter().any(App::has_tls) {
        return String::new();
    }
    format!("If an application's certificate is self-signed, replace its BackendTLSPolicy with\n{PINNING}.\n")
}

fn another_folder() -> String {
    format!("choose another folder: `{} init FOLDER`", program())
}

/// Returns whether a file has exactly this text. Its size is compared first, so that a pipe or a huge file is not read.
fn has_text(path: &Path, text: &str) -> bool {
    fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() == text.len() as u64)
        && fs::read(path).is_ok_and(|found| found == text.as_bytes())
}

/// Creates a file that does not exist. An incomplete one is removed, since the next run would refuse to replace it.
fn create(path: &Path, text: &str) -> io::Result<()> {
    File::create_new(path)?.write_all(text.as_bytes()).inspect_err(|_| drop(fs::remove_file(path)))
}

fn next_steps(manifests: &str, tests: &str) -> String {
    let postern = program();
    format!(
        "
Serve the example:
  {postern} serve -f {manifests} --dev
Then, in another terminal, send a request, see how it is routed, and run the tests:
  curl http://cafe.localhost:8080/menu
  {postern} route -f {manifests} http://cafe.localhost/menu
  {postern} test -f {manifests} {tests}
"
    )
}

fn steps_for(first: &App, apps: &[App], manifests: &str, tests: &str) -> String {
    let (postern, host) = (program(), first.sample_host());
    let options = apps.iter().map(App::secret).flat_map(|secret| {
        [("tls.crt", "fullchain.pem"), ("tls.key", "privkey.pem")]
            .map(|(key, file)| format!("--secret default/{secret}:{key}={secret}/{file}"))
    });
    let secrets = Vec::from_iter(options).join(" \\\n    ");
    format!(
        "
Run the tests, and try it on this machine with self-signed certificates:
  {postern} test -f {manifests} {tests} --assume-secrets
  {postern} serve -f {manifests} --dev
  curl -k --resolve {host}:8443:127.0.0.1 https://{host}:8443/
Serve it on ports 80 and 443, with certificates from Let's Encrypt if you accept its terms:
  {postern} serve -f {manifests} --production --state state --acme letsencrypt --acme-accept-terms
Or with your own certificate for each host:
  {postern} serve -f {manifests} --production \\
    {secrets}
"
    )
}
