//! What is printed and written, also for logs that are damaged or hostile.

use std::fs;

use postern_support::folder::Folder;
use postern_support::run::postern;

use super::{TO_API, TO_NEXT, expect, guarded, line, route, shop};

fn folder(name: &str, log: &str) -> Folder {
    Folder::with(&format!("replay-{name}"), &[("new.yaml", &shop(&[route("a", "", TO_API)])), ("log", log)])
}

#[test]
fn queries_clients_and_control_characters_stay_out() {
    let hostile = line("/\\x1B[31m\\x0A\u{202e}").replace("shop-api", "\\x1B[2J");
    let folder = folder("private", &[line("/b?token=secret"), hostile].concat());
    for format in ["text", "json"] {
        let seen = expect(
            &folder,
            &format!("replay log -f new.yaml FORMAT -o {format}"),
            1,
            &["/%1B[31m%0A%E2%80%AE", "%1B[2J"],
        );
        assert!(!["secret", "203.0.113", "\x1b", "u001b"].iter().any(|part| seen.contains(part)), "{seen}");
    }
    expect(
        &folder,
        "replay log -f new.yaml FORMAT --show-queries --show-clients",
        1,
        &["/b?token=secret from 203.0.113.9"],
    );
}

#[test]
fn overlong_line_and_cut_archive_are_reported_and_the_rest_is_read() {
    let folder = folder("damaged", &[line("/a"), line(&"/a".repeat(200_000)), line("/a")].concat());
    expect(&folder, "replay log -f new.yaml FORMAT", 3, &["first log:2: the line is longer", "2 same"]);
    // The header of gzip, and that of a stored block of 4,096 bytes.
    folder.write(
        "cut.gz",
        [&b"\x1f\x8b\x08\0\0\0\0\0\0\x03\x01\x00\x10\xff\xef"[..], line("/a").as_bytes()].concat(),
    );
    let parts = ["cannot read `cut.gz` to its end", "3 same"];
    expect(&folder, "replay cut.gz log -f new.yaml FORMAT --write-verdicts all", 3, &parts);
    let verdicts = fs::read_to_string(folder.0.join("all")).expect("it is written");
    assert_eq!(verdicts, "cut.gz:1 same\nlog:1 same\nlog:2 unreadable\nlog:3 same\n");
    folder.write("log", line("/a"));
    expect(
        &folder,
        "replay cut.gz log -f new.yaml FORMAT",
        3,
        &["undecided: cannot read `cut.gz` to its end"],
    );
}

#[test]
fn one_line_in_a_hundred_may_be_unreadable() {
    for (readable, code, part) in
        [(99, 0, "1 unreadable"), (98, 3, "undecided: more than 1 % of the lines are unreadable")]
    {
        let folder = folder("dirty", &(line("/a").repeat(readable) + "garbage\n"));
        expect(&folder, "replay log -f new.yaml FORMAT", code, &[part]);
    }
}

#[test]
fn mistakes_name_their_fix() {
    let folder = folder("mistakes", &line("/a"));
    expect(
        &folder,
        "replay log -f new.yaml",
        3,
        &["no line could be decided", "describe yours with --log-format"],
    );
    expect(&folder, "replay gone -f new.yaml", 3, &["cannot read `gone`"]);
    expect(&folder, "replay - -f -", 2, &["only once"]);
    expect(&folder, "replay log -f new.yaml --log-format $status", 2, &["error: --log-format"]);
    expect(&folder, "replay log -f new.yaml --write-tests log", 2, &["`log` exists"]);
    expect(&folder, "diff new.yaml new.yaml --log-scheme http", 2, &["--traffic"]);
}

#[test]
fn paths_of_a_scanner_do_not_each_get_a_group() {
    let folder = folder("scanner", &String::from_iter((0..1500).map(|number| line(&format!("/{number}")))));
    let parts = ["different\n  500 requests under / went", "and 981 more", "1,500 different"];
    expect(&folder, "replay log -f new.yaml FORMAT", 1, &parts);
}

#[test]
fn written_tests_pass_until_a_rule_changes() {
    let routes = [
        route("a", "", TO_API),
        route("b", "queryParams: [{name: v, value: '2'}]", TO_API),
        route("c", "", "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]"),
        route("idle", "", TO_API),
    ];
    let folder = folder("tests", &["/a/1", "/a/2", "/b?token=secret&v=2", "/c"].map(line).concat());
    folder.write("new.yaml", shop(&routes));
    expect(&folder, "replay log -f new.yaml FORMAT --write-tests tests.yaml", 1, &["wrote 3 tests"]);
    let written = fs::read_to_string(folder.0.join("tests.yaml")).expect("it is written");
    assert!(
        !written.contains("secret") && written.matches("# The log has another").count() == 1,
        "{written}"
    );
    expect(&folder, "test -f new.yaml tests.yaml", 0, &["3 of 4 rules tested"]);
    folder.write("new.yaml", shop(&routes).replacen(TO_API, TO_NEXT, 1));
    expect(&folder, "test -f new.yaml tests.yaml", 1, &["2 of 3 tests passed"]);
}

#[test]
fn diff_lists_the_changes_with_the_most_traffic_first() {
    let folder = folder("diff", &["/b", "/c", "/c/1", "/d", "/d", "/d", "/e"].map(line).concat());
    folder.write("old.yaml", shop(&["a", "b", "c", "d"].map(|name| route(name, "", TO_API))));
    let limited = guarded("d", "TrafficPolicy", "requestBody: {max: 1Ki}");
    folder.write("new.yaml", shop(&[route("a", "", TO_NEXT), route("b", "", TO_NEXT), limited]));
    let seen = expect(&folder, "diff old.yaml new.yaml --traffic log FORMAT", 1, &[]);
    let parts = [
        "test/c",
        "affects 2 logged",
        "test/b",
        "affects 1 logged",
        "test/a",
        "affects 0",
        "requestBody",
        "affects 3",
    ];
    let places = parts.map(|part| seen.find(part));
    assert!(places[0].is_some() && places.is_sorted(), "{seen}");
}

#[test]
fn rules_without_traffic_are_those_that_users_wrote() {
    let files = [
        ("old.yaml", include_str!("../../../../../docs/ingresses.yaml")),
        ("log", include_str!("../../../../../docs/ingresses.log")),
    ];
    let unused = "rules without traffic
  login/ingress:oauth2-proxy:login.example.com rule 0 (path /oauth2 of Ingress login/oauth2-proxy) at Gateway default/ingress
  shop/ingress:admin:admin.example.com rule 0 (path / of Ingress shop/admin) at Gateway default/ingress\n\n";
    let command = "replay log -f old.yaml --against old.yaml --ingress-drop-in";
    expect(&Folder::with("replay-generated", &files), command, 0, &[unused]);
}

#[test]
fn checks_of_the_readme_find_the_edit_and_pass_without_it() {
    let readme = include_str!("../../../../../README.md").lines();
    let commands = readme.filter_map(|line| line.strip_prefix("$ target/debug/postern "));
    let checks = Vec::from_iter(commands.filter(|command| command.contains("docs/change/")));
    assert_eq!(checks.len(), 3);
    for check in checks {
        for (file, code) in [("new.yaml", 1), ("old.yaml", 0)] {
            let line = check.trim_end_matches(" 2>/dev/null").replace("new.yaml", file);
            let output = postern().current_dir("../..").args(line.split(' ')).output().expect("it runs");
            assert_eq!(output.status.code(), Some(code), "{line}: {output:?}");
        }
    }
}
