//! A data plane in a process of its own, for what holds for a whole process: limits on open files, and memory.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::SocketAddr;
use std::process::{Child as Process, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use postern_dataplane::Plane;

use super::{Origin, within};

/// The environment variable that tells the child where the backend is.
const ORIGIN: &str = "POSTERN_TEST_ORIGIN";

/// An ignored test of this program, which runs in a process of its own until this is stopped.
pub struct Child {
    /// Where it listens, in the order of [`serve`].
    pub addresses: Vec<SocketAddr>,
    process: Process,
    /// Kept open: the child would fail to write to it otherwise.
    _output: BufReader<ChildStdout>,
}

impl Child {
    /// Runs a test that ends with [`serve`], with the limits that a shell command sets. `test` is its full name, with its modules.
    /// Panics if there is no such test.
    pub async fn start(test: &str, ulimit: &str, origin: &Origin) -> Self {
        let run = format!("{ulimit} && exec \"$0\" --exact {test} --ignored --nocapture");
        let mut process = Command::new("/bin/sh")
            .args(["-c", &run])
            .arg(std::env::current_exe().expect("a name"))
            .env(ORIGIN, origin.address.to_string())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("a shell");
        let mut output = BufReader::new(process.stdout.take().expect("piped"));
        let test = test.to_owned();
        let read = tokio::task::spawn_blocking(move || {
            let mut line = String::new();
            while output.read_line(&mut line).expect("text") > 0 {
                if let Some((_, addresses)) = line.split_once("listening on ") {
                    let addresses = addresses.split_whitespace().map(|it| it.parse().expect("an address"));
                    return (addresses.collect(), output);
                }
                line.clear();
            }
            panic!("the child does not say where it listens: is {test} the full name of an ignored test?")
        });
        let (addresses, output) = within("the child", read).await.expect("no panic");
        Self { addresses, process, _output: output }
    }

    /// Returns the bytes of memory that the child has in use for itself, rather than for files.
    pub fn memory(&self) -> u64 {
        memory_of(self.id()).expect("Linux and a child that runs")
    }

    /// Returns the number of files and sockets that the child has open.
    pub fn open_files(&self) -> usize {
        std::fs::read_dir(format!("/proc/{}/fd", self.id())).expect("Linux and a child that runs").count()
    }

    /// Returns the identifier of the process.
    pub fn id(&self) -> u32 {
        self.process.id()
    }

    /// Ends the input of the child, and waits for it to exit.
    pub async fn stop(mut self) {
        drop(self.process.stdin.take());
        let ended = tokio::task::spawn_blocking(move || self.process.wait());
        assert!(within("the child to exit", ended).await.expect("no panic").expect("a child").success());
    }
}

/// Returns the bytes of memory that a process has in use for itself; `None` if it has ended.
pub fn memory_of(process: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let size = status.lines().find_map(|line| line.strip_prefix("RssAnon:")?.strip_suffix("kB"))?;
    Some(size.trim().parse::<u64>().ok()? * 1024)
}

/// Returns the address of the backend, in the child.
pub fn origin() -> SocketAddr {
    std::env::var(ORIGIN).expect("run by another test").parse().expect("an address")
}

/// Says where the child listens, and serves until its input ends.
pub async fn serve(plane: impl Into<Arc<Plane>>, addresses: &[SocketAddr]) {
    let addresses: Vec<_> = addresses.iter().map(ToString::to_string).collect();
    writeln!(std::io::stdout(), "listening on {}", addresses.join(" ")).expect("a reader");
    let ended = tokio::task::spawn_blocking(|| std::io::stdin().read(&mut [0; 1]));
    let _ = ended.await;
    let plane: Arc<Plane> = plane.into();
    Arc::into_inner(plane).expect("no other owner").drain(Duration::from_secs(1)).await;
}
