//! Model servers in the commands: `modelRouting`, the algorithm `Prefix`, and InferencePools with their pickers.

use postern_dataplane_support::blocking::Backend;
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::run;

const MODELS: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{headers: [{name: X-Gateway-Model-Name, value: llama}]}, {path: {value: /health}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: llama, namespace: ai}
spec:
  selector: {matchLabels: {app: llama}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: epp, port: {number: 9002}}
---
apiVersion: v1
kind: Service
metadata: {name: epp, namespace: ai}
spec: {ports: [{port: 9002}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: models, namespace: ai}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  modelRouting: {paths: [/v1, /v2]}
";
const PICKER: &str = "  endpointPickerRef: {name: epp, port: {number: 9002}}\n";

/// Returns a folder with the manifests as `old.yaml`, and as `new.yaml` after a replacement.
fn folder(name: &str, from: &str, to: &str) -> Folder {
    assert!(MODELS.contains(from), "{from}");
    Folder::with(&format!("models-{name}"), &[("old.yaml", MODELS), ("new.yaml", &MODELS.replace(from, to))])
}

/// Runs a command in which `@` stands for the folder, and returns all that it prints.
fn printed(line: &str, folder: &Folder) -> String {
    let output = run(&line.replace('@', &folder.0.display().to_string()), "");
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into()
}

#[test]
fn route_takes_the_header_for_the_model_only_under_the_paths() {
    let folder = folder("route", PICKER, "");
    let route = |path: &str| {
        printed(
            &format!("route http://ai.test{path} -H 'X-Gateway-Model-Name: llama' -f @/old.yaml"),
            &folder,
        )
    };
    let text = route("/v1/completions");
    for part in [
        "stands for the body's model under /v1, /v2",
        "picker: ai/epp:9002, unverified TLS",
        "loadBalancing: Prefix",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let text = route("/v3");
    assert!(
        text.contains("no route of listener http matches") && text.contains("is removed elsewhere"),
        "{text}"
    );
}

#[test]
fn lint_reports_a_model_that_clients_can_claim_and_an_unverified_picker() {
    let folder = folder("lint", "modelRouting: {paths: [/v1, /v2]}", "compression: {}");
    let [with, without] = ["old", "new"].map(|name| printed(&format!("lint -f @/{name}.yaml"), &folder));
    assert!(without.contains("which nothing sets on listener http"), "{without}");
    assert!(
        !with.contains("which nothing sets") && with.contains("the picker's certificate is not verified"),
        "{with}"
    );
}

#[test]
fn lint_reports_a_guard_that_reads_a_claimed_model() {
    let guard = "---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: small, namespace: ai}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authorization: {allow: [{headers: [{name: X-Gateway-Model-Name, anyOf: [small]}]}]}
";
    let folder = folder("guard", "modelRouting: {paths: [/v1, /v2]}", "compression: {}");
    folder.write("guard.yaml", guard);
    let count = |name| {
        printed(&format!("lint -f @/{name}.yaml -f @/guard.yaml"), &folder)
            .matches("which nothing sets")
            .count()
    };
    assert_eq!(["old", "new"].map(count), [0, 2]);
}

#[test]
fn picker_without_endpoints_refuses_only_if_it_fails_closed() {
    let slice = "
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: epp, namespace: ai, labels: {kubernetes.io/service-name: epp}}
addressType: IPv4
endpoints: []
";
    let folder = folder("closed", "{number: 9002}}", "{number: 9002}, failureMode: FailOpen}");
    folder.write("slice.yaml", slice);
    let both = |command: &str| {
        ["old", "new"].map(|name| printed(&format!("{command} -f @/{name}.yaml -f @/slice.yaml"), &folder))
    };
    let [closed, open] = both("route http://ai.test/health");
    assert!(closed.contains("its picker fails") && !open.contains("its picker fails"), "{closed}{open}");
    let [closed, open] = both("check");
    assert!(
        closed.contains("requests get 503") && open.contains("balanced without this picker"),
        "{closed}{open}"
    );
}

#[test]
fn status_of_a_pool_has_parents() {
    let text = printed("status -o json -f @/old.yaml", &folder("status", PICKER, ""));
    let pool =
        text.split("\"kind\": \"InferencePool\"").find(|part| part.contains("its picker is unverified"));
    assert!(pool.is_some_and(|pool| pool.contains("\"parentRef\"")), "{text}");
}

#[test]
fn diff_shows_a_lost_path_another_selector_and_another_picker() {
    for (from, to, part) in [
        ("[/v1, /v2]", "[/v1]", "modelRouting"),
        ("{app: llama}", "{app: other}", "another destination"),
        ("{number: 9002}}", "{number: 9002}, failureMode: FailOpen}", "the Gateway picks"),
    ] {
        let text = printed("diff @/old.yaml @/new.yaml", &folder("diff", from, to));
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn repeated_backend_flag_gives_a_pool_several_servers() {
    let servers = ["a", "b"].map(|name| {
        Backend::start(move |mut peer| {
            peer.request().expect("a request");
            peer.send(format!("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\n{name}"));
        })
    });
    let [a, b] =
        servers.each_ref().map(|server| format!("InferencePool/ai/llama=http://{}", server.address()));
    let folder = folder("serve", PICKER, "");
    let arguments = ["-f", "new.yaml", "--backend", &a, "--backend", &b, "--bind", "80=127.0.0.1:0"];
    let mut server = Server::start_in(&folder.0, arguments);
    let web = server.listener("ai/web http");
    for name in ["a", "b"] {
        assert!((0..64).any(|_| get(web, "ai.test", "/health", &[]).body == name), "{name}");
    }
}

#[test]
fn pool_gets_an_echo_backend_that_no_echo_has_to_pick() {
    let folder = folder("dev", PICKER, "");
    let mut server = Server::start_in(&folder.0, ["-f", "old.yaml", "--dev", "--bind", "80=127.0.0.1:0"]);
    let web = server.listener("ai/web http");
    assert!(get(web, "ai.test", "/health", &[]).backend().starts_with("inferencepool-llama-"));
}
