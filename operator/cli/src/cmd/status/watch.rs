//! `postern status --watch`: prints the status again whenever it changes.

use std::time::Instant;

use postern_input::live::access::Connection;
use postern_input::repository::Purpose;
use postern_input::{Input, live};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use postern_standalone::poller::Trigger;
use postern_standalone::sources::{self, LoadedFiles};
use postern_translate::Statuses;

use super::{Args, select};
use crate::foreign;

/// Runs until the process is stopped. Fails if the objects cannot be read the first time, or if the output is closed.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let mut printer = Printer { args, printed: None, warning: None };
    if let Some(connection) = args.origin.connect()? {
        return follow_cluster(&connection, &mut printer);
    }
    let mut changes =
        sources::follow(args.origin.files().clone(), Purpose::Analysis, Trigger::default(), |files| {
            Ok(files.load()?.remove(0))
        });
    while let Some(files) = changes.blocking_recv() {
        let LoadedFiles { loaded, lines, .. } = files?;
        lines.iter().for_each(Notice::print);
        printer.show(postern_input::translate(loaded, &args.origin.files().options), None)?;
    }
    Ok(Verdict::Success)
}

fn follow_cluster(connection: &Connection, printer: &mut Printer<'_>) -> Result<Verdict, Failure> {
    let namespace = printer.args.origin.namespace().unwrap_or(&connection.namespace);
    let mut began = Instant::now();
    printer.show(live::load(connection, Some(namespace))?, Some(connection))?;
    loop {
        std::thread::sleep(live::pause_after(began.elapsed()));
        began = Instant::now();
        match connection.runtime.block_on(live::read_again(connection, namespace)) {
            Ok(input) => printer.show(input, Some(connection))?,
            Err(Failure::Unreadable(message)) => printer.warn(Some(&message)),
            Err(failure) => return Err(failure),
        }
    }
}

/// Prints the status only if it differs from what was printed last.
struct Printer<'a> {
    args: &'a Args,
    /// The text that was printed last, with the statuses if the output is JSON or YAML, which shows more of them than the text.
    printed: Option<(String, Option<Statuses>)>,
    warning: Option<Notice>,
}

impl Printer<'_> {
    fn show(&mut self, mut input: Input, connection: Option<&Connection>) -> Result<(), Failure> {
        let args = self.args;
        input.mark_shadowed();
        let report = foreign::load(connection, &input, args.origin.namespace());
        let mut foreign = if self.printed.is_none() { report.warn() } else { report.findings };
        // An object that is missing may be created later.
        let missing = select::narrow(&mut input, &args.objects, &args.origin).err();
        let unlisted =
            input.is_incomplete.then(|| Message::new("the API server failed to list some objects"));
        let warning = unlisted.or(missing);
        self.warn(warning.as_ref());
        let statuses = (args.output != Format::Text).then(|| input.translation.statuses.clone());
        foreign.retain(|finding| args.shows(&input, finding));
        let mut text = args.text(&input, &args.problems(&input), &foreign);
        // Without `no problems`, the last problem would remain the last output after it is fixed.
        if args.quiet && text.is_empty() && !input.has_errors && warning.is_none() {
            text = "no problems\n".into();
        }
        let current = (text, statuses);
        if self.printed.as_ref() == Some(&current) {
            return Ok(());
        }
        match args.output {
            Format::Text if self.printed.is_some() => postern_output::stdout("\n")?,
            Format::Yaml => postern_output::stdout("---\n")?,
            Format::Text | Format::Json => {}
        }
        args.print(&input, &foreign, || current.0.clone())?;
        self.printed = Some(current);
        Ok(())
    }

    fn warn(&mut self, message: Option<&Message>) {
        let warning = message.map(|message| Notice::warning(format!("{}; still watching", message.fact())));
        warning.iter().filter(|_| warning != self.warning).for_each(Notice::print);
        self.warning = warning;
    }
}
