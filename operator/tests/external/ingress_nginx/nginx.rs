//! Runs Debian's nginx on sockets in a folder of its own.

use std::fs;
use std::io::Read;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use postern_config::Scheme;

use super::answer::{Answer, Request};
use postern_support::client::exchange;

/// Long enough for a loaded machine, short enough to notice.
const TIMEOUT: Duration = Duration::from_secs(20);

/// A running nginx, which ends on drop.
pub struct Nginx {
    process: Child,
    folder: PathBuf,
}

/// Fails if there is no nginx: nothing would be compared.
pub fn check() {
    let version = Command::new("nginx").arg("-v").output();
    assert!(version.is_ok(), "this test compares with nginx, which is not in PATH: apt-get install nginx");
}

impl Nginx {
    /// Starts it with the text of some servers, in which `FOLDER` is the one for their sockets. Fails with what it says of a
    /// configuration that it does not take.
    pub fn start(servers: &str) -> Result<Self, String> {
        let folder = std::env::temp_dir().join(format!("postern-ingress-nginx-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder can be made");
        let text = include_str!("nginx.conf").replace("SERVERS", servers);
        let file = folder.join("nginx.conf");
        fs::write(&file, text.replace("FOLDER", &folder.to_string_lossy())).expect("writable");
        let mut command = Command::new("nginx");
        command.arg("-p").arg(&folder).arg("-c").arg(file).args(["-e", "stderr"]).stderr(Stdio::piped());
        let mut nginx = Self { process: command.spawn().expect("nginx was found"), folder };
        nginx.wait()?;
        Ok(nginx)
    }

    /// Waits until all sockets are open. Fails with what nginx says if it exits.
    fn wait(&mut self) -> Result<(), String> {
        let end = Instant::now() + TIMEOUT;
        while !["backend", "http", "https"].iter().all(|name| self.connect(name).is_ok()) {
            if self.process.try_wait().expect("a child can be waited for").is_some() {
                let mut said = String::new();
                let mut output = self.process.stderr.take().expect("it is piped");
                output.read_to_string(&mut said).expect("nginx writes text");
                return Err(said);
            }
            assert!(Instant::now() < end, "nginx does not open its sockets");
            std::thread::sleep(Duration::from_millis(1));
        }
        Ok(())
    }

    fn connect(&self, name: &str) -> std::io::Result<UnixStream> {
        UnixStream::connect(self.folder.join(name))
    }

    /// Sends a request to the servers of a scheme. Returns the answer, and the path of the location that has given it.
    pub fn ask(&self, scheme: Scheme, request: &Request) -> (Answer, String) {
        let stream = self.connect(scheme.as_str()).expect("nginx runs");
        stream.set_read_timeout(Some(TIMEOUT)).expect("no timeout of zero");
        let response = exchange(stream, &request.host, &request.target(), &[]);
        let response = response.unwrap_or_else(|error| panic!("{request}: {error}"));
        let answer = match response.status {
            200 => {
                let (service, target) = response.body.split_once(' ').expect("a backend answers like this");
                Answer::backend(service, target)
            }
            300..400 => Answer::redirect(request, response.status, response.header("location")),
            status => Answer::Status(status),
        };
        (answer, response.header("x-location").into())
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
        let _ = fs::remove_dir_all(&self.folder);
    }
}
