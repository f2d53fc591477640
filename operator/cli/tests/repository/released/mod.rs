//! What a release has promised keeps working: its names still exist, and what its users stored still loads.
//!
//! The folder of the last release has its names. The folder of each release has a sample of what it was the first to
//! accept or store. Never edit a sample. The keys in them protect nothing.

mod state;
mod stored;
mod surface;

use std::path::{Path, PathBuf};
use std::process::Output;

use postern_support::run::postern;
use postern_support::transcript::finish;

/// The folder of all records, from the root of the repository.
const RECORDS: &str = "operator/cli/tests/repository/released";
/// The first release with `postern test` files and PosternParameters.
const FIRST_RELEASE: &str = "0.1.0";
/// The first release with policies and filters of our own. It kept the version number, so its commit tells it apart.
const WITH_POLICIES: &str = "0.1.0+31e01bb";
/// The first release with `serve --state`, the cache and HTTP/3.
const WITH_STATE: &str = "0.2.0";
/// The flags with which commands read its policies.yaml from standard input.
const DROP_IN: &str = "--ingress-drop-in --ingress-gateway shop/web -f -";
/// The first release with `input.state`, cookies and saved configurations that later releases have to read.
const WITH_INPUT: &str = "0.3.0";
/// The flags for the Ingress in its policies.yaml, with the keys of a class that are new in it.
const CLASS: &str = "--ingress-drop-in --ingress-class \
                     nginx,gateway=shop/web,default-certificate=shop/missing,version=v1.12,class-annotation=blog";
/// The last release, which is the first with policies for a class and with model servers.
const LAST_RELEASE: &str = "0.4.0";

/// Returns the path of a file of a release, from the folder in which tests run.
fn record(release: &str, file: &str) -> PathBuf {
    Path::new(crate::files::ROOT).join(RECORDS).join(release).join(file)
}

/// Runs a command line among the files of a release, with `input` on standard input.
fn run(release: &str, line: &str, input: &str) -> Output {
    let mut command = postern();
    command.current_dir(record(release, "")).args(line.split_whitespace());
    finish(command, input)
}

/// Returns the text of a file of a release, with a new certificate and its key in place of `@certificate` and `@key`.
fn sample(release: &str, file: &str) -> String {
    let pair = rcgen::generate_simple_self_signed(["store.test".to_owned()]).expect("a certificate");
    std::fs::read_to_string(record(release, file))
        .expect("the record exists")
        .replace("@certificate", &pair.cert.pem().escape_default().to_string())
        .replace("@key", &pair.signing_key.serialize_pem().escape_default().to_string())
}
