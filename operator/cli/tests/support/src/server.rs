//! Runs `postern serve` as a child process.

use std::ffi::OsStr;
use std::io::{BufRead, BufReader, Read};
use std::net::SocketAddr;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use crate::run::{TIMEOUT, postern, signal, terminate, wait};

/// A running `postern serve`, killed on drop.
pub struct Server {
    child: Child,
    out: Receiver<String>,
    err: Receiver<String>,
    /// Everything received on standard error so far.
    pub said: String,
}

impl Server {
    /// Starts `postern serve` in a folder with these arguments.
    pub fn start_in<S: AsRef<OsStr>>(folder: &Path, arguments: impl IntoIterator<Item = S>) -> Self {
        let mut command = postern();
        command.current_dir(folder).arg("serve").args(arguments);
        Self::start(command)
    }

    /// Starts any command that runs until it is stopped.
    pub fn start(mut command: Command) -> Self {
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the binary starts");
        let out = lines(child.stdout.take().expect("piped"));
        let err = lines(child.stderr.take().expect("piped"));
        Self { child, out, err, said: String::new() }
    }

    /// Returns the next line of standard output.
    pub fn line(&mut self) -> String {
        match self.out.recv_timeout(TIMEOUT) {
            Ok(line) => line,
            Err(error) => {
                self.said.extend(self.err.try_iter().map(|line| line + "\n"));
                panic!("no line ({error}); standard error:\n{}", self.said)
            }
        }
    }

    /// Returns the next line of standard output, or `None` if the process has exited.
    pub fn line_unless_exited(&mut self) -> Option<String> {
        let line = self.out.recv_timeout(TIMEOUT);
        assert_ne!(line, Err(RecvTimeoutError::Timeout));
        line.ok()
    }

    /// Reads the next listener line, which must name this listener, such as `shop/web http`, and returns its
    /// address.
    pub fn listener(&mut self, name: &str) -> SocketAddr {
        self.listener_with_http3(name).0
    }

    /// Returns the same, and the address of HTTP/3 if that is offered. Another test may have the number of the TCP port for UDP.
    pub fn listener_with_http3(&mut self, name: &str) -> (SocketAddr, Option<SocketAddr>) {
        let line = self.line();
        assert!(line.contains(name), "expected {name} in `{line}`");
        let url = line.split_whitespace().next().expect("a line has words");
        let (_, address) = url.split_once("://").expect("a URL");
        let tcp: SocketAddr = address.parse().expect("an address");
        let udp = line.split_once(", HTTP/3").map(|(_, rest)| match rest.strip_prefix(" on port ") {
            Some(port) => SocketAddr::new(tcp.ip(), port.trim_end_matches(')').parse().expect("a port")),
            None => tcp,
        });
        (tcp, udp)
    }

    /// Returns the address that `--admin` has got.
    pub fn admin(&mut self) -> SocketAddr {
        self.says("admin: http://");
        let (_, rest) = self.said.split_once("admin: http://").expect("said");
        rest.lines().next().and_then(|line| line.parse().ok()).expect("an address")
    }

    /// Waits until standard error contains `text`.
    pub fn says(&mut self, text: &str) {
        let end = Instant::now() + TIMEOUT;
        while !self.said.contains(text) {
            let left = end.saturating_duration_since(Instant::now());
            match self.err.recv_timeout(left) {
                Ok(line) => self.said += &(line + "\n"),
                Err(error) => panic!("`{text}` was not said ({error}); standard error:\n{}", self.said),
            }
        }
    }

    /// Returns all that is left on both outputs once the process has exited.
    pub fn rest(&mut self) -> String {
        self.said.extend(self.err.iter().map(|line| line + "\n"));
        self.out.iter().collect::<String>() + &self.said
    }

    /// Stops the process during `edit`, so that it sees several writes as one change however slow the machine is.
    pub fn paused(&self, edit: impl FnOnce()) {
        signal(&self.child, "STOP");
        edit();
        signal(&self.child, "CONT");
    }

    /// Runs `during` while the process has a soft limit, which is written as for `prlimit`: `nofile=3`.
    pub fn limited(&mut self, limit: &str, during: impl FnOnce(&mut Self)) {
        let (resource, _) = limit.split_once('=').expect("a name and a value");
        let prlimit = |id: u32, arguments: &str| {
            let output = Command::new("prlimit").args(format!("--pid {id} {arguments}").split(' ')).output();
            let output = output.expect("util-linux is installed");
            assert!(output.status.success(), "{output:?}");
            String::from_utf8_lossy(&output.stdout).trim().to_owned()
        };
        let before = prlimit(self.child.id(), &format!("--{resource} --output SOFT --noheadings"));
        prlimit(self.child.id(), &format!("--{limit}:"));
        during(self);
        prlimit(self.child.id(), &format!("--{resource}={before}:"));
    }

    /// Sends SIGTERM.
    pub fn terminate(&self) {
        terminate(&self.child);
    }

    /// Waits for the process to exit.
    pub fn wait(&mut self) -> ExitStatus {
        wait(&mut self.child)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn lines(from: impl Read + Send + 'static) -> Receiver<String> {
    let (sender, receiver) = channel();
    std::thread::spawn(move || {
        for line in BufReader::new(from).lines().map_while(Result::ok) {
            if sender.send(line).is_err() {
                return;
            }
        }
    });
    receiver
}

/// Polls until the value is as wanted: changes take some milliseconds to arrive.
pub fn eventually<T: std::fmt::Debug>(
    what: &str,
    mut ask: impl FnMut() -> T,
    wanted: impl Fn(&T) -> bool,
) -> T {
    let end = Instant::now() + TIMEOUT;
    loop {
        let answer = ask();
        if wanted(&answer) {
            return answer;
        }
        assert!(Instant::now() < end, "{what}: {answer:?}");
        std::thread::sleep(Duration::from_millis(10));
    }
}
