//! Shows on a terminal that a long step is still running.

use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// The time until the progress line appears, and between its updates.
const INTERVAL: Duration = Duration::from_secs(1);
/// Returns to the start of the line, and erases it.
const ERASE: &str = "\r\x1b[K";

/// Runs a step, which must print nothing. If it takes long, a line on the terminal names it and counts the seconds.
pub fn during<T>(step: &str, work: impl FnOnce() -> T) -> T {
    following(&|| step.into(), work)
}

/// Works like [`during`], with a function whose text says how far the step has got.
pub fn following<T>(step: &(dyn Fn() -> String + Sync), work: impl FnOnce() -> T) -> T {
    if io::stderr().is_terminal() { show(io::stderr(), INTERVAL, step, work) } else { work() }
}

fn show<T>(
    mut terminal: impl Write + Send,
    interval: Duration,
    step: &(dyn Fn() -> String + Sync),
    work: impl FnOnce() -> T,
) -> T {
    let began = Instant::now();
    thread::scope(|scope| {
        let (_running, ended) = channel::<()>();
        scope.spawn(move || {
            let mut is_shown = false;
            while ended.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                is_shown |= write!(terminal, "{ERASE}{}: {} s", step(), began.elapsed().as_secs()).is_ok();
            }
            if is_shown {
                let _ = write!(terminal, "{ERASE}");
            }
        });
        work()
    })
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    #[test]
    fn a_long_step_has_a_line_until_it_ends_and_a_short_one_has_none() {
        let (mut screen, terminal) = io::pipe().expect("a pipe can be made");
        let mut first = [0; 11];
        show(terminal, Duration::from_millis(1), &|| "reading".into(), || screen.read_exact(&mut first))
            .expect("readable");
        assert_eq!(&first, b"\r\x1b[Kreading");
        assert!(io::read_to_string(screen).expect("readable").ends_with(&format!(" s{ERASE}")));
        let mut written = Vec::new();
        show(&mut written, Duration::from_secs(60), &|| "reading".into(), || ());
        assert!(written.is_empty());
    }
}
