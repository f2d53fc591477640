//! Adds tips to clap's errors for the mistakes that new users make: commands of other tools, and files without `-f`.

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, Error};
use postern_input::folder::{Forgotten, forgotten_file};
use postern_output::plugin::program;

/// Words that other tools use, each with the command that does the job here and what it does.
const SYNONYMS: &[(&[&str], &str, &str)] = &[
    (&["get", "describe", "list", "ls", "show"], "status", "see the objects and their conditions"),
    (&["convert", "migrate", "import"], "from-ingress", "convert Ingresses"),
    (&["explain", "match", "trace"], "route", "see how a request is routed"),
    (&["validate", "verify"], "status", "validate manifests"),
    (&["analyze", "diagnose", "doctor"], "check", "diagnose an installation"),
    (&["run", "start", "up", "dev"], "serve", "serve manifests on this machine"),
    (&["new", "create", "example"], "init", "write an example"),
    (&["logs", "log", "tail"], "watch-request", "see the requests of a Gateway"),
    (&["routes"], "table", "list the routing tables"),
];

/// Adds a tip to the error of a command line, if there is one to give. `words` are the arguments after the program's name.
pub fn add(mut error: Error, program: &Command, words: &[String]) -> Error {
    let Some((name, arguments)) = words.split_first() else { return error };
    let tip = match program.find_subcommand(name) {
        Some(command) => for_arguments(&error, command, arguments),
        None if error.kind() == ErrorKind::InvalidSubcommand => for_command(name),
        None => None,
    };
    if let Some(tip) = tip {
        // clap suggests commands by similar spelling, such as `test` for `get`.
        error.remove(ContextKind::SuggestedSubcommand);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    error
}

fn for_command(name: &str) -> Option<String> {
    match name {
        "install" | "uninstall" | "upgrade" => {
            Some(format!("use Helm to {name} Postern: see guides/install.md in Postern's documentation"))
        }
        "apply" | "delete" => Some(format!("use `kubectl {name}` to change the objects of a cluster")),
        _ => {
            let (_, command, purpose) = SYNONYMS.iter().find(|(words, ..)| words.contains(&name))?;
            Some(format!("to {purpose}, use `{} {command}`", program()))
        }
    }
}

fn for_arguments(error: &Error, command: &Command, arguments: &[String]) -> Option<String> {
    let is_input_missing = error.kind() == ErrorKind::MissingRequiredArgument
        && error.get(ContextKind::InvalidArg).is_some_and(|names| names.to_string().contains("--filename"));
    let is_about_files = match (command.get_name(), error.kind()) {
        // `diff` and `test` also take files as positional arguments.
        ("diff", kind) => kind == ErrorKind::ArgumentConflict && has_filename(arguments),
        ("test", _) if is_input_missing => {
            return Some(format!("put -f before the manifests: `{} test -f MANIFESTS TESTS`", program()));
        }
        ("test", _) => false,
        (_, kind) => {
            let is_stray = matches!(kind, ErrorKind::UnknownArgument | ErrorKind::ValueValidation);
            is_input_missing || is_stray && command.get_arguments().any(|it| it.get_id() == "filename")
        }
    };
    match stray_file(command, arguments).filter(|_| is_about_files) {
        Some(file) => Some(format!(
            "put -f before each file or folder: `-f {}`. A folder stands for all manifests in it",
            file.escape_debug()
        )),
        None => is_input_missing.then(|| format!("`{} init` writes example manifests to try", program())),
    }
}

fn has_filename(arguments: &[String]) -> bool {
    arguments.iter().any(|word| word.starts_with("-f") || word.starts_with("--filename"))
}

/// Returns the first argument that looks like manifests and is not the value of an option.
fn stray_file<'a>(command: &Command, arguments: &'a [String]) -> Option<&'a str> {
    let takes_next = |word: &str| {
        command.get_arguments().filter(|option| option.get_action().takes_values()).any(|option| {
            option.get_long().is_some_and(|long| word.strip_prefix("--") == Some(long))
                || option.get_short().is_some_and(|short| word == format!("-{short}"))
        })
    };
    let mut words = arguments.iter().map(String::as_str);
    while let Some(word) = words.next() {
        if takes_next(word) {
            words.next();
        } else if forgotten_file(word) != Forgotten::No {
            return Some(word);
        }
    }
    None
}
