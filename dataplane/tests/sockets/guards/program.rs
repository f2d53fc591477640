//! Runs the program `postern-dataplane` with a configuration, to see everything that it shows.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use postern_config::{Config, VersionedConfig};
use postern_dataplane::last_good::Journal;
use postern_dataplane_support::TIMEOUT;
use postern_dataplane_support::blocking::Client;
use serde_json::Value;

/// A process that logs at the level `debug`. Dropping this ends it.
pub(crate) struct Program {
    /// The address of its listener `http`.
    pub(crate) http: SocketAddr,
    admin: SocketAddr,
    child: Child,
    folder: PathBuf,
    /// Its operator, which never responds.
    _silent: TcpListener,
}

impl Program {
    /// Starts it. No other test may use the same `name`.
    pub(crate) fn start(name: &str, mut config: Value) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder");
        config["listeners"]["http"]["port"] = 0.into();
        let config: Config = serde_json::from_value(config).expect("a configuration");
        let state = folder.join("state");
        Journal::new(state.clone()).save(&VersionedConfig::new(&config), &BTreeMap::new()).expect("saved");
        let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let unknown = silent.local_addr().expect("an address");
        let output = File::create(folder.join("log")).expect("a file");
        let child = Command::new(env!("CARGO_BIN_EXE_postern-dataplane"))
            .arg(format!("--channel=https://{unknown}"))
            .args(["--ca=missing", "--token=missing", "--bind=127.0.0.1", "--admin=127.0.0.1:0", "--state"])
            .arg(state)
            .env("POSTERN_LOG", "debug")
            .stdout(output.try_clone().expect("a file"))
            .stderr(output)
            .spawn()
            .expect("it starts");
        let mut program = Self { http: unknown, admin: unknown, child, folder, _silent: silent };
        let addresses = |text: &str| -> Vec<SocketAddr> {
            let entries = text.lines().flat_map(serde_json::from_str::<Value>);
            entries.filter_map(|entry| entry["fields"]["address"].as_str()?.parse().ok()).collect()
        };
        let addresses = addresses(&program.log_when(|text| addresses(text).len() >= 2));
        (program.admin, program.http) = (addresses[0], addresses[1]);
        program
    }

    /// Returns its log once that contains `last`, with its metrics and its configuration.
    pub(crate) fn shown(&self, last: &str) -> String {
        let mut shown = self.log_when(|text| text.contains(last));
        for path in ["/metrics", "/debug/config"] {
            let mut client = Client::connect(self.admin);
            client.send(format!("GET {path} HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            let answer = client.answer();
            assert_eq!(answer.status, 200, "{answer:?}");
            shown += &(answer.head + &answer.body);
        }
        shown
    }

    fn log_when(&self, is_complete: impl Fn(&str) -> bool) -> String {
        let began = Instant::now();
        loop {
            let text = fs::read_to_string(self.folder.join("log")).unwrap_or_default();
            if text.ends_with('\n') && is_complete(&text) {
                return text;
            }
            assert!(began.elapsed() < TIMEOUT, "the log is not complete: {text}");
            std::thread::sleep(Duration::from_millis(10));
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
        let _ = fs::remove_dir_all(&self.folder);
    }
}
