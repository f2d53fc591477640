//! Builds a kustomization with the user's own Kustomize.

use std::io::{self, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use super::source::{InputFile, io_message, read_limited};
use crate::output::failure::Message;

/// The programs that are tried, in order, each with its command.
const BUILDERS: [[&str; 2]; 2] = [["kustomize", "build"], ["kubectl", "kustomize"]];
/// How much of an error message of the program is kept.
const MESSAGE_BYTES: u64 = 8 << 10;

/// Returns the objects that the kustomization in a folder builds. Fails with the message of the program, or if none is installed.
pub fn build(folder: &Path) -> Result<InputFile, Message> {
    let shown = folder.display();
    // Kustomize would download anything else.
    if !folder.is_dir() {
        let fact = format!("cannot build `{shown}`: there is no such folder");
        return Err(Message::new(fact).hint("-k takes a local folder with a kustomization.yaml"));
    }
    for [program, verb] in BUILDERS {
        let mut command = Command::new(program);
        // The dot keeps a name from being taken for an option or a repository.
        command.arg(verb).arg(Path::new(".").join(folder));
        let text = match command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn() {
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            started => started.and_then(finish),
        };
        let path = format!("{shown} (built)").into();
        return text.map(|text| InputFile { path, text: Ok(text) }).map_err(|error| {
            let hint = format!(
                "for options such as --enable-helm, run it yourself and pipe its output to `-f -`. `-f {shown}` needs no build"
            );
            Message::new(format!("`{program} {verb} {shown}` failed: {}", io_message(&error))).hint(hint)
        });
    }
    let fact = format!("cannot build `{shown}`: neither kustomize nor kubectl is installed");
    Err(Message::new(fact)
        .hint(format!("install one of them, or read the folder without its patches: `-f {shown}`")))
}

/// Returns the output of a program, or what it says about its failure.
fn finish(mut child: Child) -> io::Result<String> {
    let (stdout, mut stderr) = (child.stdout.take().expect("piped"), child.stderr.take().expect("piped"));
    let said = std::thread::spawn(move || {
        let mut said = Vec::new();
        let _ = (&mut stderr).take(MESSAGE_BYTES).read_to_end(&mut said);
        let _ = io::copy(&mut stderr, &mut io::sink());
        said
    });
    let text = read_limited(stdout);
    if text.is_err() {
        let _ = child.kill();
    }
    let (status, text) = (child.wait()?, text?);
    if status.success() {
        return Ok(text);
    }
    let said = said.join().unwrap_or_default();
    let said = Vec::from_iter(String::from_utf8_lossy(&said).split_whitespace().map(String::from)).join(" ");
    Err(io::Error::other(if said.is_empty() { status.to_string() } else { said }))
}
