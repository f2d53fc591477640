//! The read-only commands as users see them: exit code, standard output, standard error.

use std::process::Stdio;

use postern_support::folder::Folder;
use postern_support::run::{fixtures, postern};
use postern_support::transcript::{finish, run, transcript};

/// Runs a command line and compares it with a snapshot.
fn check(name: &str, line: &str) {
    check_input(name, line, "");
}

fn check_input(name: &str, line: &str, input: &str) {
    insta::assert_snapshot!(name, transcript(line, &run(line, input)));
}

#[test]
fn status_prints_conditions_of_every_object() {
    check("status", "status -f shop.yaml");
    check("status-json", "status -f shop.yaml -o json");
    check("status-yaml", "status -f shop.yaml -o yaml");
    check("status-of-two-gateways", "status -f edge.yaml");
}

#[test]
fn listener_sets_are_shown_with_their_gateway() {
    check("status-of-listener-sets", "status -f teams.yaml");
    check("table-of-listener-sets", "table -f teams.yaml");
    check("route-to-a-listener-set", "route -f teams.yaml GET http://shop.example.com/");
}

#[test]
fn connections_are_shown_and_explained_like_requests() {
    check("status-layer4", "status -f layer4.yaml");
    check("table-layer4", "table -f layer4.yaml");
    check("table-layer4-yaml", "table -f layer4.yaml -o yaml");
    check("route-tcp", "route -f layer4.yaml --tcp 5432");
    check("route-sni", "route -f layer4.yaml --sni A.db.example");
    check("route-sni-json", "route -f layer4.yaml --sni a.db.example -o json");
    check("route-sni-without-a-route", "route -f layer4.yaml --sni c.db.example");
    check("route-sni-without-a-listener", "route -f layer4.yaml --sni c.example");
    check("route-tcp-to-http", "route -f layer4.yaml --tcp 80");
    check("route-udp", "route -f layer4.yaml --udp 53");
    check("route-udp-json", "route -f layer4.yaml --udp 53 -o json");
    check("route-udp-refused", "route -f layer4.yaml --udp 80");
    check("route-http-to-tcp", "route -f layer4.yaml GET http://x.example:5432/");
    check("usage-route-nothing", "route -f layer4.yaml");
    check("usage-route-both", "route -f layer4.yaml GET http://x.example/ --tcp 80");
}

#[test]
fn table_and_route_name_the_tls_options_of_a_listener() {
    let gateway = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: data, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: db, port: 443, protocol: TLS, tls: {mode: Passthrough, options: {postern.dev/starttls: postgresql}}}]
";
    for line in ["table -f -", "table -f - -o json", "route -f - --sni db.example"] {
        let text = transcript(line, &run(line, gateway));
        assert!(text.contains("STARTTLS postgresql"), "{text}");
    }
}

#[test]
fn route_names_the_proxy_protocol_of_a_backend() {
    let data = std::fs::read_to_string(fixtures().join("layer4.yaml")).expect("the fixture is there");
    let ports = "ports: [{port: 5432, appProtocol: postern.dev/proxy-v2}]";
    let proxied = data.replace("ports: [{port: 5432}]}", &format!("{ports}}}"));
    check_input("route-proxy-protocol", "route -f - --tcp 5432", &proxied);
}

#[test]
fn route_applies_the_filters_of_rules_and_backend_refs_in_their_order() {
    let manifests = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /moved}}]
    filters:
    - {type: CORS, cors: {allowOrigins: ['https://a.example']}}
    - {type: RequestRedirect, requestRedirect: {hostname: b.example}}
  - matches: [{path: {value: /api}}]
    filters: [{type: URLRewrite, urlRewrite: {hostname: app.internal}}]
    backendRefs:
    - {name: app, port: 80}
    - name: app
      port: 80
      filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /v2}}}]
";
    check_input("route-backend-ref-rewrite", "route -f - GET http://x.example/api/users", manifests);
    let preflight = "-H Origin:https://a.example -H Access-Control-Request-Method:PUT";
    let line = format!("route -f - OPTIONS http://x.example/moved {preflight}");
    check_input("route-preflight-before-redirect", &line, manifests);
}

#[test]
fn status_filters_by_namespace() {
    check("status-namespace", "status -f shop.yaml -f edge.yaml -n edge");
    check("status-other-namespace", "status -f shop.yaml -n nowhere");
    check("status-all-namespaces-is-the-default", "status -f shop.yaml -n shop -A");
}

#[test]
fn invalid_object_is_reported_and_left_out() {
    check("status-invalid", "status -f invalid.yaml");
    check("table-invalid", "table -f invalid.yaml");
}

#[test]
fn unreadable_input_exits_with_3() {
    check("missing-file", "status -f no-such-file.yaml");
    check("empty-folder", "status -f ../support");
    check("not-yaml", "status -f broken.yaml");
}

#[test]
fn unreadable_files_in_a_folder_are_reported_and_the_rest_is_read() {
    let folder = Folder::with_shop("cli");
    folder.add_unreadable_files();
    let line = format!("status -f {}", folder.0.display());
    let seen = transcript(&line, &run(&line, "")).replace(&*folder.0.to_string_lossy(), "FOLDER");
    insta::assert_snapshot!("unreadable-files-in-a-folder", seen);
}

#[test]
fn standard_input_is_read_once() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    check_input("stdin", "table -f -", &shop);
    check_input("stdin-twice", "table -f - -f -", &shop);
}

#[test]
fn status_output_is_valid_input() {
    let printed = run("status -f shop.yaml -o json", "").stdout;
    let mut list: serde_json::Value = serde_json::from_slice(&printed).expect("JSON");
    for name in ["blue", "green"] {
        let service = serde_json::json!({
            "apiVersion": "v1", "kind": "Service", "metadata": { "name": name, "namespace": "shop" },
            "spec": { "ports": [{ "port": 8080 }] },
        });
        list["items"].as_array_mut().expect("items").push(service);
    }
    let again = run("status -f - -o json", &list.to_string());
    assert!(again.stdout == printed, "{}", transcript("status -f - -o json", &again));
}

#[test]
fn status_lists_parent_refs_that_no_controller_answers() {
    check("status-stray", "status -f stray.yaml");
}

#[test]
fn status_keeps_foreign_parents_and_last_transition_times() {
    check("status-shared", "status -f stray.yaml -o yaml");
}

#[test]
fn gateways_of_another_controller_are_left_to_it() {
    check("two-controllers-status", "status -f two-controllers.yaml");
    check("two-controllers-table", "table -f two-controllers.yaml");
    check("two-controllers-route", "route -f two-controllers.yaml GET http://app.test/");
    check(
        "two-controllers-named",
        "route -f two-controllers.yaml GET http://app.test/ --gateway edge/theirs",
    );
}

#[test]
fn table_lists_matches_in_order_of_precedence() {
    check("table", "table -f shop.yaml");
    check("table-of-a-gateway", "table -f edge.yaml edge/west");
    check("table-of-an-unknown-gateway", "table -f edge.yaml edge/north");
    check("table-yaml", "table -f shop.yaml -o yaml");
}

#[test]
fn route_explains_the_winning_rule() {
    check("route-exact", "route -f shop.yaml GET http://app.shop.test/api/health -H 'x-version: v2'");
    check("route-header", "route -f shop.yaml get http://app.shop.test/api/users -H 'X-Version: v2'");
    check("route-rewrite", "route -f shop.yaml GET http://app.shop.test/v1/users");
    check("route-redirect", "route -f shop.yaml GET http://app.shop.test/old");
    check("route-canary", "route -f shop.yaml GET http://app.shop.test/canary");
    check("route-user-information", "route -f shop.yaml GET http://user:secret@app.shop.test/api/health");
    check("route-json", "route -f shop.yaml GET http://app.shop.test/canary -o json");
}

#[test]
fn route_says_that_a_request_is_too_long_for_its_rule() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    let shop = shop.replace("x-version, value: v2", "x-version, type: RegularExpression, value: v2.*");
    let line = format!("route -f - GET http://app.shop.test/api/users -H 'x-version: {}'", "v2".repeat(5000));
    let said = transcript("route", &run(&line, &shop));
    assert!(said.contains("431") && said.contains("the request is too long for the rules"), "{said}");
}

#[test]
fn route_names_the_authorization_service() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    let auth = "{protocol: HTTP, backendRef: {name: green, port: 8080}, http: {}}";
    let filter = format!("    - {{type: ExternalAuth, externalAuth: {auth}}}\n    - type: URLRewrite");
    let guarded = shop.replace("    - type: URLRewrite", &filter);
    check_input("route-external-auth", "route -f - GET http://app.shop.test/v1/users", &guarded);
}

#[test]
fn filters_of_a_listener_are_named() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    let with_filter = |backend: &str| {
        let auth = format!("{{protocol: HTTP, backendRef: {{name: {backend}, port: 8080}}, http: {{}}}}");
        let filters = format!("filters: {{requests: [{{type: ExternalAuth, externalAuth: {auth}}}]}}");
        shop.replacen("    protocol: HTTP\n", &format!("    protocol: HTTP\n    {filters}\n"), 1)
    };
    let (valid, invalid) = (with_filter("green"), with_filter("nobody"));
    check_input("route-listener-filter", "route -f - GET http://app.shop.test/v1/users", &valid);
    check_input("table-listener-filter", "table -f -", &valid);
    check_input("route-500-listener-filter", "route -f - GET http://app.shop.test/v1/users", &invalid);
}

#[test]
fn route_explains_session_persistence() {
    check("route-session-persistence", "route -f sessions.yaml GET http://shop.test/cart");
    check("table-session-persistence", "table -f sessions.yaml");
}

#[test]
fn route_explains_error_responses() {
    check("route-400-ambiguous-path", "route -f shop.yaml GET http://app.shop.test/api/..%2fbroken");
    check("route-404-path", "route -f shop.yaml GET http://app.shop.test/apis");
    check("route-404-host", "route -f shop.yaml GET http://other.example/");
    check("route-500-invalid-reference", "route -f shop.yaml GET http://app.shop.test/broken");
    check("route-500-weights", "route -f edge.yaml GET http://a.east.test/off --gateway edge/east");
    check("route-500-no-backends", "route -f edge.yaml GET http://a.east.test/nowhere --gateway edge/east");
    check("route-503", "route -f edge.yaml GET http://a.east.test/waiting --gateway edge/east");
    check("route-no-port", "route -f shop.yaml GET http://app.shop.test:8080/");
    check("route-no-certificate", "route -f edge.yaml GET https://secure.east.test/ready");
    check("route-no-tls", "route -f shop.yaml GET https://app.shop.test:80/");
}

#[test]
fn route_selects_https_listeners_by_server_name() {
    let mut manifests = std::fs::read_to_string(fixtures().join("edge.yaml")).expect("the fixture is there");
    for name in ["east", "other"] {
        let made = rcgen::generate_simple_self_signed(vec!["*.east.test".to_owned()]).expect("a certificate");
        let secret = serde_json::json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "namespace": "edge" },
            "type": "kubernetes.io/tls",
            "stringData": { "tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem() },
        });
        manifests += &format!("---\n{secret}\n");
    }
    let check = |name, line| check_input(name, line, &manifests);
    check("route-tls", "route -f - GET https://secure.east.test/ready");
    check("route-tls-421", "route -f - GET https://secure.east.test/ready -H 'Host: other.east.test'");
    check("route-tls-404", "route -f - GET https://secure.east.test/ready -H 'Host: nobody.test'");
    check("route-tls-unknown-name", "route -f - GET https://nobody.test/ --gateway edge/east");
    check("route-tls-address", "route -f - GET https://127.0.0.1/ready -H 'Host: secure.east.test'");
}

#[test]
fn route_matches_the_header_host_with_the_host_of_the_url() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    let hosted = shop.replace("{name: x-version, value: v2}", "{name: Host, value: app.shop.test}");
    check_input("route-header-host", "route -f - GET http://app.shop.test/api/x", &hosted);
}

#[test]
fn route_lists_ready_endpoints() {
    check("route-endpoints", "route -f edge.yaml GET http://a.east.test/ready --gateway edge/east");
}

#[test]
fn backend_tls_policies_are_in_the_status_the_table_and_the_explanation() {
    check("status-backend-tls", "status -f tls.yaml");
    check("table-backend-tls", "table -f tls.yaml");
    check("route-backend-tls", "route -f tls.yaml GET http://cafe.test/menu");
    check("route-backend-tls-invalid", "route -f tls.yaml GET http://cafe.test/orders");
}

#[test]
fn pods_of_x_backends_are_in_the_status_the_table_and_the_explanation() {
    check("status-pods", "status -f pods.yaml");
    check("table-pods", "table -f pods.yaml");
    check("route-pods", "route -f pods.yaml GET http://shop.test/cart");
    check("route-pods-unknown", "route -f pods.yaml GET http://shop.test/orders");
}

#[test]
fn route_needs_a_gateway_only_when_ambiguous() {
    check("route-several-gateways", "route -f edge.yaml GET http://a.east.test/ready");
    check("route-the-only-gateway-with-the-host", "route -f edge.yaml GET http://north.test/ready");
}

#[test]
fn usage_errors_exit_with_2() {
    check("usage-no-command", "");
    check("usage-no-file", "status");
    check("usage-format", "status -f shop.yaml -o xml");
    check("usage-url", "route -f shop.yaml GET app.shop.test/api");
    check("usage-url-port", "route -f shop.yaml GET http://app.shop.test:99999/");
    check("usage-url-scheme", "route -f shop.yaml GET ftp://app.shop.test/");
    check("usage-header", "route -f shop.yaml GET http://app.shop.test/ -H x-version");
    check("usage-backend", "serve -f shop.yaml --backend shop/blue=https://127.0.0.1:1");
    check("usage-backend-port", "serve -f shop.yaml --backend shop/blue=http://127.0.0.1:99999");
    check("usage-bind", "serve -f shop.yaml --bind http=8080");
}

#[test]
fn chosen_gateway_that_is_invalid_is_not_called_missing() {
    let gateway = "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: g}, spec: {listeners: 7}}";
    let said = transcript("table", &run("table -f - default/g", gateway));
    assert!(said.contains("Gateway `default/g` is invalid: correct the error at"), "{said}");
}

#[test]
fn help_exits_with_0() {
    check("help", "--help");
    check("help-serve", "serve --help");
    check("help-route", "route --help");
}

#[test]
fn short_help_of_serve_fits_a_screen() {
    let help = String::from_utf8(run("serve -h", "").stdout).expect("it is UTF-8");
    assert!(
        help.lines().count() <= 40 && help.contains("--dev") && help.contains("--help has all"),
        "{help}"
    );
}

#[test]
fn completions_and_man_pages_cover_all_commands() {
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let output = run(&format!("completions {shell}"), "");
        let script = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success() && script.contains("postern") && script.contains("route"), "{shell}");
    }
    let page = run("man", "");
    assert!(page.status.success() && String::from_utf8_lossy(&page.stdout).starts_with(".ie"), "{page:?}");
    let folder = std::env::temp_dir().join(format!("postern-man-{}", std::process::id()));
    let written = run(&format!("man {}", folder.display()), "");
    assert!(written.status.success() && folder.join("postern-route.1").exists(), "{written:?}");
    std::fs::remove_dir_all(&folder).expect("the pages can be removed");
}

#[test]
fn closed_pipe_exits_with_0() {
    let mut command = postern();
    command.args(["completions", "zsh"]).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the binary starts");
    drop(child.stdout.take());
    let output = child.wait_with_output().expect("the binary ends");
    assert_eq!((output.status.code(), output.stderr), (Some(0), Vec::new()));
}

#[test]
fn color_follows_no_color_and_clicolor_force() {
    let is_colored = |setting: &str| {
        let output = postern().args(["status", "-f", "shop.yaml"]).env(setting, "1").output();
        output.expect("the binary runs").stdout.contains(&0x1b)
    };
    assert!(!is_colored("NO_COLOR"), "NO_COLOR is honoured");
    assert!(is_colored("CLICOLOR_FORCE"), "CLICOLOR_FORCE is honoured");
}

#[test]
fn control_characters_of_manifests_do_not_reach_the_terminal() {
    let shop = std::fs::read_to_string(fixtures().join("shop.yaml")).expect("the fixture is there");
    let expression = r#"{type: RegularExpression, value: "/a\ec\nforged"}"#;
    let shop = shop.replace("{type: Exact, value: /api/health}", expression);
    let mut command = postern();
    command.args(["table", "-f", "-"]).env("CLICOLOR_FORCE", "1");
    let seen = String::from_utf8(finish(command, &shop).stdout).expect("UTF-8");
    assert!(seen.contains(r"RegularExpression /a\u{1b}c\nforged"), "{seen}");
}
