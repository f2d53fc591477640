//! `postern man`: man pages, generated from the command line's definition.

use std::fs;
use std::path::PathBuf;

use clap_mangen::Man;

use crate::input::source;
use crate::output;
use crate::output::failure::{Failure, Message, Verdict};

const HELP: &str = "\
Examples:
  postern man | man -l -
  postern man ~/.local/share/man/man1";

/// Print the man page, or write one page per command to a folder
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    /// Folder for the pages postern.1, postern-serve.1 and so on. Without it, postern.1 is printed
    folder: Option<PathBuf>,
}

/// Prints `postern.1`, or writes the pages of all commands.
pub fn run(args: &Args, command: clap::Command) -> Result<Verdict, Failure> {
    match &args.folder {
        None => {
            let mut page = Vec::new();
            Man::new(command).render(&mut page).map_err(Failure::Output)?;
            output::stdout(&String::from_utf8_lossy(&page))?;
        }
        Some(folder) => {
            let written = fs::create_dir_all(folder).and_then(|()| clap_mangen::generate_to(command, folder));
            written.map_err(|error| {
                let reason = source::io_message(&error);
                Failure::Failed(Message::new(format!("cannot write to `{}`: {reason}", folder.display())))
            })?;
        }
    }
    Ok(Verdict::Success)
}
