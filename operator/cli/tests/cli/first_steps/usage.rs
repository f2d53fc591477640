//! Spellings that users know from other tools work, or get a tip.

use std::net::TcpListener;

use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, run, transcript};

use super::{is_same, says};

#[test]
fn help_and_version_are_commands() {
    is_same("help", "--help");
    is_same("help route", "route --help");
    is_same("version", "--version");
}

#[test]
fn commands_of_other_tools_lead_to_ours() {
    for (line, tip) in [
        ("install", "use Helm to install Postern: see guides/install.md in Postern's documentation"),
        ("get gateways", "use `postern status`"),
        ("convert", "use `postern from-ingress`"),
        ("explain", "use `postern route`"),
        ("apply -f shop.yaml", "use `kubectl apply`"),
    ] {
        let seen = says(line, 2, tip);
        assert!(!seen.contains("similar"), "{seen}");
    }
    says("stauts", 2, "'status'");
}

#[test]
fn file_without_its_option_gets_a_tip() {
    for command in ["serve", "status", "table", "lint", "check", "from-ingress", "route"] {
        for (arguments, stray) in [
            ("shop.yaml", "shop.yaml"),
            ("platforms", "platforms"),
            ("-f shop.yaml edge.yaml", "edge.yaml"),
            ("-f shop.yaml platforms/eks.yaml platforms/gke.yaml", "platforms/eks.yaml"),
        ] {
            says(&format!("{command} {arguments}"), 2, &format!("`-f {stray}`"));
        }
        says(&format!("{command} -f shop.yaml platforms"), 2, "put -f before");
    }
    says("route -f shop.yaml edge.yaml GET http://app.shop.test/", 2, "`-f edge.yaml`");
    says("route -f shop.yaml edge.yaml http://app.shop.test/", 2, "`-f edge.yaml`");
    says("test shop.yaml requests.yaml", 2, "test -f MANIFESTS TESTS");
    says("test -f shop.yaml edge.yaml requests.yaml", 3, "`-f edge.yaml`");
    says("diff -f shop.yaml edge.yaml", 2, "`-f edge.yaml`");
    says("status", 2, "`postern init`");
    says("lint missing.yaml", 2, "`-f missing.yaml`");
    says("route -f shop.yaml app.shop.test/menu.json", 2, "has no scheme");
    // The value of an option is no stray file.
    assert!(!says("lint -f shop.yaml -n platforms --unknown", 2, "--unknown").contains("put -f"));
}

#[test]
fn url_is_not_fetched_and_not_repeated() {
    let server = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!("http://user:secret@{}/shop.yaml", server.local_addr().expect("bound"));
    for command in ["status -f", "serve -f", "from-ingress -f", "diff shop.yaml", "test -f shop.yaml"] {
        let seen = says(&format!("{command} {url}"), 3, "curl -fsSL URL | postern status -f -");
        assert!(!seen.contains("secret") && !seen.contains("git"), "{seen}");
    }
    server.set_nonblocking(true).expect("a socket");
    assert!(server.accept().is_err(), "there was a connection");
}

#[test]
fn diff_takes_its_versions_from_options() {
    is_same("diff -f shop.yaml -f lint.yaml", "diff shop.yaml lint.yaml");
    says("diff -f shop.yaml", 2, "-f OLD -f NEW");
    says("diff -f shop.yaml -f lint.yaml -f edge.yaml", 2, "exactly two");
}

#[test]
fn route_takes_a_request_as_curl_does() {
    let url = "http://app.shop.test/api/health";
    is_same(&format!("route -f shop.yaml {url}"), &format!("route -f shop.yaml GET {url}"));
    for line in [format!("-X post {url}"), format!("{url} --request POST"), format!("POST -o text {url}")] {
        is_same(&format!("route -f shop.yaml {line}"), &format!("route -f shop.yaml POST {url}"));
    }
    says(&format!("route -f shop.yaml -X PUT POST {url}"), 2, "two methods");
    says("route -f shop.yaml GET", 2, "the URL of the request is missing");
    says("route -f shop.yaml app.shop.test/api", 2, "has no scheme");
}

#[test]
fn route_explains_the_port_that_serve_opens() {
    says(
        "route -f shop.yaml http://app.shop.test:8080/",
        1,
        "adds 8000 to each port, so use the listener's own port here: 80",
    );
    says("route -f layer4.yaml --udp 8053", 1, "own port here: 53");
    assert!(!says("route -f layer4.yaml --tcp 8081", 1, "connection refused").contains("8000"));
}

#[test]
fn all_namespaces_is_accepted_wherever_a_namespace_is() {
    for line in [
        "status -f shop.yaml",
        "table -f shop.yaml",
        "lint -f lint.yaml",
        "check -f shop.yaml",
        "route -f shop.yaml http://app.shop.test/",
        "test -f shop.yaml requests.yaml",
        "diff shop.yaml lint.yaml",
        "from-ingress -f ../../../translate/tests/ingress/paths.in.yaml",
    ] {
        is_same(&format!("{line} -A"), line);
        says(&format!("{line} -A -n shop"), 2, "cannot be used with");
    }
}

#[test]
fn gateway_is_named_with_or_without_its_namespace() {
    for name in ["-n edge west", "west", "-n edge edge/west"] {
        is_same(&format!("table -f edge.yaml -f shop.yaml {name}"), "table -f edge.yaml edge/west");
    }
    let route = "route -f edge.yaml http://a.east.test/ready";
    is_same(&format!("{route} -n edge --gateway west"), &format!("{route} --gateway edge/west"));
    says("table -f edge.yaml -n shop edge/west", 2, "is not in namespace `shop`");
    says("table -f edge.yaml north", 2, "no Gateway `north` in the input");
    says("table -f two-controllers.yaml theirs", 2, "belongs to another controller");
    let other = "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web, namespace: other}, \
                 spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}";
    let seen = transcript("", &run("table -f shop.yaml -f - web", other));
    assert!(
        seen.contains("exit code: 2") && seen.contains("choose one of `other/web`, `shop/web`"),
        "{seen}"
    );
}

#[test]
fn tests_in_the_help_pass_with_the_example() {
    let help = String::from_utf8(run("test --help", "").stdout).expect("UTF-8");
    let tests =
        help.split("\n\n").find(|part| part.starts_with("  - request:")).expect("the help shows tests");
    let seen = transcript("", &run("test -f ../../../../docs/quickstart.yaml -", tests));
    assert!(seen.contains("2 of 2 tests passed"), "{seen}");
}

#[test]
fn operator_takes_its_log_level_from_postern_log_and_then_from_rust_log() {
    // The invalid directive is reported when the variable is read. Without a kubeconfig, the operator then exits.
    for (postern_log, rust_log, reported) in
        [("new=loud", "old=loud", "new=loud"), ("", "old=loud", "old=loud")]
    {
        let mut command = postern();
        command.env_clear().env("KUBECONFIG", "no-such-file").args(["operator", "--image=a"]);
        command.env("POSTERN_LOG", postern_log).env("RUST_LOG", rust_log);
        let seen = transcript("", &finish(command, ""));
        assert!(seen.contains(reported) && seen.matches("=loud").count() == 1, "{seen}");
    }
}

#[test]
fn man_pages_have_a_section_of_examples_and_name_the_program_in_their_footer() {
    let folder = Folder::with_shop("man-sections");
    says(&format!("man {}", folder.0.display()), 0, "");
    let page = std::fs::read_to_string(folder.0.join("postern-test.1")).expect("the page was written");
    let sections = Vec::from_iter(page.lines().filter_map(|line| line.strip_prefix(".SH ")));
    assert_eq!(
        sections,
        ["NAME", "SYNOPSIS", "DESCRIPTION", "OPTIONS", "\"OPTIONS FOR REPOSITORIES\"", "EXAMPLES"]
    );
    let title = page.lines().find(|line| line.starts_with(".TH ")).expect("the page has a title");
    assert!(title.contains(concat!("\"postern ", env!("CARGO_PKG_VERSION"), "\"")), "{title}");
    assert!(page.contains(".SH EXAMPLES\n.PP\n.nf\n  postern test "), "{page}");
    let program = std::fs::read(folder.0.join("postern.1")).expect("the page was written");
    assert_eq!(run("man", "").stdout, program);
}
