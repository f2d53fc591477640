//! Runs the examples of the guides and compares their output. `UPDATE=1` rewrites it.

use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::sync::mpsc;
use std::time::Duration;
use std::{fs, thread};

use postern_support::folder::Folder;
use postern_support::server::Server;

const ROUTING: &str = "../../docs/guides/routing.md";

#[test]
fn examples_of_changes_print_the_documented_output() {
    check("../../docs/guides/changes.md");
}

#[test]
fn examples_of_explain_print_the_documented_output() {
    check("../../docs/guides/explain.md");
}

#[test]
fn examples_of_the_migration_print_the_documented_output() {
    check("../../docs/guides/ingress-nginx.md");
}

#[test]
fn examples_of_routing_print_the_documented_output() {
    let served = Routing::serve("routing-guide", "");
    check_with(ROUTING, &|command| served.output(command));
}

#[test]
fn mirror_of_the_routing_guide_gets_a_copy() {
    let mirror = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let backend = format!("--backend default/web-v2=http://{}", mirror.local_addr().expect("it is bound"));
    let served = Routing::serve("routing-mirror", &backend);
    let (sender, copies) = mpsc::channel();
    thread::spawn(move || {
        let (stream, _) = mirror.accept().expect("the gateway connects");
        sender.send(BufReader::new(stream).lines().next().and_then(Result::ok))
    });
    served.output("curl -sk https://search.localhost:8443/tea");
    assert_eq!(copies.recv_timeout(Duration::from_secs(45)), Ok(Some("GET /tea HTTP/1.1".to_owned())));
}

/// `postern serve` with all manifests of the guide to routing.
struct Routing {
    /// Each port as the guide writes it, and as it is here.
    ports: [(&'static str, String); 2],
    _running: (Server, Folder),
}

impl Routing {
    fn serve(name: &str, options: &str) -> Self {
        let page = fs::read_to_string(ROUTING).expect("the page can be read");
        let blocks = Vec::from_iter(page.split("```").filter_map(|block| block.strip_prefix("yaml\n")));
        let folder = Folder::with(name, &[("routes.yaml", &blocks.join("---\n"))]);
        let arguments =
            format!("-f routes.yaml --dev --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0 {options}");
        let mut server = Server::start_in(&folder.0, arguments.split_whitespace());
        let ports = [(":8080/", "edge http"), (":8443/", "edge https")]
            .map(|(written, listener)| (written, format!(":{}/", server.listener(listener).port())));
        Self { ports, _running: (server, folder) }
    }

    fn output(&self, command: &str) -> String {
        let command =
            self.ports.iter().fold(command.to_owned(), |text, (written, bound)| text.replace(written, bound));
        let printed = output(&format!("export no_proxy='*'; {command}")).replace('\r', "");
        self.ports.iter().fold(printed, |text, (written, bound)| text.replace(bound, written))
    }
}

fn check(page: &str) {
    check_with(page, &output);
}

fn check_with(page: &str, output: &dyn Fn(&str) -> String) {
    let text = fs::read_to_string(page).expect("the page can be read");
    assert!(text.contains("```console\n$ "), "{page} has no examples");
    let made = with_output(&text, output);
    if std::env::var_os("UPDATE").is_some() {
        fs::write(page, made).expect("the page can be written");
    } else {
        assert_eq!(text, made, "{page} is outdated: run this with UPDATE=1");
    }
}

/// Returns the page with what the commands in its `console` blocks print.
fn with_output(page: &str, output: &dyn Fn(&str) -> String) -> String {
    let mut made = String::new();
    let mut is_console = false;
    for line in page.lines() {
        let command = line.strip_prefix("$ ").filter(|_| is_console);
        if line.starts_with("```") {
            is_console = line == "```console";
        } else if is_console && command.is_none() {
            continue;
        }
        made += &format!("{line}\n{}", command.map(output).unwrap_or_default());
    }
    made
}

/// Returns what a command prints at the root of the repository, on both outputs.
fn output(command: &str) -> String {
    let folder = Path::new(env!("CARGO_BIN_EXE_postern")).parent().expect("a file is in a folder").to_owned();
    let others = std::env::var_os("PATH").unwrap_or_default();
    let path = std::env::join_paths(std::iter::once(folder).chain(std::env::split_paths(&others)));
    let script = format!("{{ {command}; }} 2>&1");
    let mut bash = Command::new("bash");
    bash.current_dir("../..").args(["-c", &script]).env("PATH", path.expect("the path is one"));
    String::from_utf8(bash.output().expect("bash is there").stdout).expect("UTF-8")
}
