//! The binary under test and its fixtures.

use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus};
use std::time::{Duration, Instant};

/// Long enough for a loaded machine, short enough to notice.
pub const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the path of the binary.
pub fn program() -> PathBuf {
    std::env::var_os("CARGO_BIN_EXE_postern").expect("cargo runs this test").into()
}

/// Returns a command for the binary whose output does not depend on the environment.
pub fn postern() -> Command {
    let mut command = Command::new(program());
    command.current_dir(fixtures()).env("SOURCE_DATE_EPOCH", "1764374400").env("COLUMNS", "110");
    command.env_remove("CLICOLOR_FORCE").env_remove("POSTERN_LOG").env_remove("RUST_LOG");
    command
}

/// Returns the folder with the manifests of the tests.
pub fn fixtures() -> PathBuf {
    // Tests run in the folder of their package.
    std::env::current_dir().expect("a folder").join("tests/fixtures")
}

/// Returns a fixture with some of its text replaced.
pub fn changed(fixture: &str, replaced: &[(&str, &str)]) -> String {
    let text = std::fs::read_to_string(fixtures().join(fixture)).expect("the fixture is there");
    replaced.iter().fold(text, |text, (old, new)| {
        assert!(text.contains(old), "{fixture} has no `{old}`");
        text.replace(old, new)
    })
}

/// Sends SIGTERM to a child.
pub fn terminate(child: &Child) {
    signal(child, "TERM");
}

/// Sends a signal, named without `SIG`, to a child.
pub(crate) fn signal(child: &Child, name: &str) {
    // The shell has `kill` built in, so no program has to be on the path.
    let sent = Command::new("/bin/sh").args(["-c", &format!("kill -{name} {}", child.id())]).status();
    assert!(sent.is_ok_and(|status| status.success()), "the signal is sent");
}

/// Waits for a process to exit. One that does not is killed, and fails the test.
pub fn wait(child: &mut Child) -> ExitStatus {
    let end = Instant::now() + TIMEOUT;
    loop {
        match child.try_wait().expect("a child can be waited for") {
            Some(status) => return status,
            None if Instant::now() > end => {
                let _ = child.kill();
                panic!("the process does not exit");
            }
            None => std::thread::sleep(Duration::from_millis(10)),
        }
    }
}
