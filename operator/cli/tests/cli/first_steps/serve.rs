//! `postern serve` says why the first request of a new user fails.

use postern_support::client::get;
use postern_support::run::fixtures;
use postern_support::server::Server;

const EXAMPLE: &str = "../../../../docs/quickstart.yaml";

fn serve(arguments: &[&str]) -> Server {
    let ports = ["--bind", "80=127.0.0.1:0", "--bind", "443=127.0.0.1:0"];
    Server::start_in(&fixtures(), arguments.iter().chain(&ports))
}

#[test]
fn only_dev_names_the_hosts_in_the_response_for_another_host() {
    const PLAIN: &str = "no route for this request\n";
    let mut server = serve(&["-f", EXAMPLE, "--dev"]);
    let web = server.listener("cafe/web http");
    let response = get(web, &web.to_string(), "/", &[]);
    assert_eq!(response.status, 404);
    assert!(
        response.body.starts_with(PLAIN) && response.body.ends_with("\n  cafe.localhost\n"),
        "{response:?}"
    );
    assert_eq!(get(web, "cafe.localhost", "/nothing", &[]).body, PLAIN, "the host is not the reason");
    let mut server = serve(&["-f", EXAMPLE]);
    assert_eq!(get(server.listener("cafe/web http"), "127.0.0.1", "/", &[]).body, PLAIN);
}

#[test]
fn backends_without_endpoints_are_named_with_the_options_that_help() {
    let mut server = serve(&["-f", EXAMPLE, "--backend", "cafe/menu-v1=http://127.0.0.1:1"]);
    server.says("get 503: cafe/menu-v2, cafe/orders\n");
    server.says("add --dev for echo backends, or --backend cafe/menu-v2=http://127.0.0.1:PORT");
    let mut server = serve(&["-f", EXAMPLE, "--dev", "--admin", "127.0.0.1:0"]);
    server.says("admin: http://");
    assert!(!server.said.contains("warning"), "{}", server.said);
}

#[test]
fn missing_certificates_are_named_with_the_option_that_helps() {
    let mut server = serve(&["-f", "edge.yaml"]);
    server.says("not in the files: edge/east, edge/other\n  hint: add --dev");
    assert!(!server.said.contains("503"), "all Services have EndpointSlices: {}", server.said);
}
