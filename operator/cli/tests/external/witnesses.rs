//! The requests that findings name get the answers that they say, from `serve`. Needs curl.

use std::fs;
use std::net::SocketAddr;
use std::process::Command;

use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::Server;
use postern_support::transcript::run;

/// A server for manifests with one port.
struct Served {
    address: SocketAddr,
    _running: (Server, Folder),
}

impl Served {
    fn new(name: &str, manifests: &str) -> Self {
        let folder = Folder::with_shop(&format!("witness-{name}"));
        fs::write(folder.file(), manifests).expect("a file");
        let mut server =
            Server::start_in(&folder.0, ["-f", "shop.yaml", "--dev", "--bind", "80=127.0.0.1:0"]);
        Self { address: server.listener("http"), _running: (server, folder) }
    }

    /// Runs a line of curl as it was printed. Returns the rule that has answered, if any, and the backend or else the status.
    fn ask(&self, curl: &str) -> (Option<String>, String) {
        let line = format!("{curl} -si --noproxy '*' --connect-to ::{}", self.address);
        let output = Command::new("sh").args(["-c", &line]).output().expect("a shell");
        let response = String::from_utf8_lossy(&output.stdout);
        let after = |mark: &str, end: char| Some(response.split_once(mark)?.1.split_once(end)?.0.to_owned());
        let answer = after("\"backend\": \"", '"').or_else(|| after("HTTP/1.1 ", ' '));
        (after("x-postern-route: ", '\r'), answer.expect(&line))
    }
}

fn stdout(line: &str, input: &str) -> String {
    String::from_utf8(run(line, input).stdout).expect("text")
}

#[test]
fn witnesses_of_diff_get_both_answers() {
    let edits = [
        ("weight: 90", "weight: 0"),
        ("{type: PathPrefix, value: /v1}", "{type: PathPrefix, value: /v2}"),
        ("{name: x-version, value: v2}", "{name: x-version, type: RegularExpression, value: 'v[3-9]+'}"),
        ("value: /old", "value: /older"),
    ];
    let new = changed("shop.yaml", &edits);
    let servers = [Served::new("old", &changed("shop.yaml", &[])), Served::new("new", &new)];
    let mut asked = 0;
    for change in stdout("diff shop.yaml -", &new).split("\n\n") {
        for curl in change.lines().filter(|line| line.starts_with("  curl ")) {
            for (sign, server) in ["- ", "+ "].into_iter().zip(&servers) {
                let said = change.lines().find_map(|line| line.strip_prefix(sign)).expect("an answer");
                let (rule, answer) = server.ask(curl);
                assert_eq!(rule.as_deref(), said.split_once(": ").map(|(rule, _)| rule), "{change}");
                assert!(said.contains(&answer), "{answer} for {change}");
            }
            asked += 1;
        }
    }
    assert!(asked >= 7, "{asked}");
}

#[test]
fn witness_of_lint_is_taken_by_whichever_route_has_the_first_name() {
    let findings = stdout("lint -f lint.yaml", "");
    let curls: Vec<&str> = findings.split('`').filter(|part| part.starts_with("curl ")).collect();
    let [curl] = curls[..] else { panic!("{findings}") };
    for (name, winner) in [("{name: app,", "shop/app rule 3"), ("{name: last,", "shop/beta rule 0")] {
        let server = Served::new("lint", &changed("lint.yaml", &[("{name: app,", name)]));
        assert_eq!(server.ask(curl).0.as_deref(), Some(winner));
    }
}
