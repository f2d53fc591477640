//! `postern man`: man pages, generated from the command line's definition.

use std::path::PathBuf;
use std::{fs, io};

use clap::Command;
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};
use postern_input::file::io_message;
use postern_output::failure::{Failure, Message, Verdict};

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
pub fn run(args: &Args, program: Command) -> Result<Verdict, Failure> {
    let footer = format!("{} {}", program.get_name(), program.get_version().unwrap_or_default());
    let mut program = program.disable_help_subcommand(true);
    program.build();
    let manual = |command: &Command| Man::new(command.clone()).source(&footer);
    let Some(folder) = &args.folder else {
        let page = render(&manual(&program), &program).map_err(Failure::Output)?;
        return postern_output::stdout(&String::from_utf8_lossy(&page)).map(|()| Verdict::Success);
    };
    let write = |command: &Command| {
        let manual = manual(command);
        fs::write(folder.join(manual.get_filename()), render(&manual, command)?)
    };
    let mut commands = std::iter::once(&program).chain(program.get_subcommands());
    fs::create_dir_all(folder).and_then(|()| commands.try_for_each(write)).map_err(|error| {
        let reason = io_message(&error);
        Failure::Failed(Message::new(format!("cannot write to `{}`: {reason}", folder.display())))
    })?;
    Ok(Verdict::Success)
}

/// Returns the text that `--help` prints after the options of a command.
pub fn notes(command: &Command) -> String {
    command.get_after_long_help().or(command.get_after_help()).map(ToString::to_string).unwrap_or_default()
}

/// Renders a page. The text after the options of `--help` continues the description, and its examples get their usual section.
fn render(manual: &Man, command: &Command) -> io::Result<Vec<u8>> {
    let help = notes(command);
    let (notes, examples) = help.split_once("Examples:\n").unwrap_or((&help, ""));
    let mut page = Vec::new();
    manual.render_title(&mut page)?;
    manual.render_name_section(&mut page)?;
    manual.render_synopsis_section(&mut page)?;
    manual.render_description_section(&mut page)?;
    paragraphs(&mut Roff::new(), notes).to_writer(&mut page)?;
    manual.render_options_section(&mut page)?;
    if command.has_subcommands() {
        manual.render_subcommands_section(&mut page)?;
    }
    paragraphs(Roff::new().control("SH", ["EXAMPLES"]), examples).to_writer(&mut page)?;
    Ok(page)
}

/// Adds paragraphs. An indented one is code, which keeps its lines.
fn paragraphs<'a>(roff: &'a mut Roff, text: &str) -> &'a Roff {
    for paragraph in text.split("\n\n").filter(|it| !it.is_empty()) {
        roff.control("PP", []);
        if paragraph.starts_with(' ') {
            roff.control("nf", []);
        }
        for line in paragraph.lines() {
            roff.text([roman(line)]);
        }
        roff.control("fi", []);
    }
    roff
}
