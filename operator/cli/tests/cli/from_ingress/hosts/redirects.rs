//! With the switch, `X-Accel-Redirect` is followed within an Ingress, and is an error anywhere else.

use postern_dataplane_support::blocking::{Backend, Client};
use postern_support::client::{get, post};
use serde_json::{Value, json};

use super::super::ingress;
use super::{DROP_IN, Running, Site};

/// ada:password
const ADA: &str = "authorization: Basic YWRhOnBhc3N3b3Jk";

/// Redirects the paths that begin with `/download` to what their `x-to` names, and responds to all others with their request line.
fn application() -> Backend {
    Backend::start(|mut peer| {
        while let Some(request) = peer.request() {
            let (headers, body) = match request.header("x-to").first() {
                Some(target) if request.line().contains(" /download") => {
                    let cookie = if request.body.is_empty() { "" } else { "Set-Cookie: seen=1\r\n" };
                    let kept =
                        format!("{cookie}Content-Disposition: attachment\r\nCache-Control: max-age=60");
                    (
                        format!(
                            "X-Accel-Redirect: {target}\r\n{kept}\r\nContent-Type: text/html\r\nX-App: 1"
                        ),
                        "stub",
                    )
                }
                _ => ("Content-Type: application/pdf\r\nCache-Control: max-age=60".into(), request.line()),
            };
            let length = body.len();
            let body = if request.line().starts_with("HEAD") { "" } else { body };
            peer.send(format!("HTTP/1.1 200 OK\r\n{headers}\r\nContent-Length: {length}\r\n\r\n{body}"));
        }
    })
}

/// Returns an Ingress with these paths of `app.test`.
fn with_paths(name: &str, paths: &[&str], annotations: &[(&str, &str)]) -> Value {
    let mut ingress = ingress("app", annotations);
    ingress["metadata"]["name"] = name.into();
    let all = &mut ingress["spec"]["rules"][0]["http"]["paths"];
    let backend = all[0]["backend"].take();
    *all =
        paths.iter().map(|path| json!({ "path": path, "pathType": "Prefix", "backend": backend })).collect();
    ingress
}

fn serve(name: &str, settings: &str, objects: &[Value]) -> (Running, Backend) {
    let (mut site, backend) = (Site::new(settings, ""), application());
    site.endpoint(backend.address());
    let users = json!({ "auth": "ada:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=" });
    site.object(["v1", "Secret", "users", "stringData"], &users);
    site.route("route.test");
    objects.iter().for_each(|object| site.add(object));
    (site.serve(name, DROP_IN), backend)
}

#[test]
fn redirect_is_a_get_for_another_path_of_the_ingress_with_the_headers_of_the_download() {
    let annotations = [("auth-type", "basic"), ("auth-secret", "users"), ("limit-connections", "1")];
    let (running, backend) = serve("accel", "", &[with_paths("app", &["/download", "/files"], &annotations)]);
    let mut client = Client::connect(running.http);
    let head = format!("Host: app.test\r\n{ADA}\r\nx-to: /files/a b.pdf?sig=1\r\n");
    client.send(format!("POST /download?id=1 HTTP/1.1\r\n{head}Content-Length: 2\r\n\r\n{{}}"));
    let answer = client.answer();
    assert_eq!((answer.status, answer.body.as_str()), (200, "GET /files/a%20b.pdf?sig=1 HTTP/1.1"));
    let headers = ["Content-Type", "Content-Disposition", "Set-Cookie", "X-App", "X-Accel-Redirect"];
    assert_eq!(
        headers.map(|name| answer.headers(name).concat()),
        ["application/pdf", "attachment", "seen=1", "", ""]
    );
    let received = backend.received();
    assert_eq!((&*received[0].body, received[1].header("Content-Length").len()), (&b"{}"[..], 0));
    for name in ["X-Request-ID", "X-Forwarded-For"] {
        assert_eq!(received[0].header(name), received[1].header(name), "{name}");
    }
    client.send(format!("HEAD /download HTTP/1.1\r\n{head}\r\n"));
    assert_eq!(client.answer_to("HEAD").status, 200);
    assert_eq!(backend.received()[3].line(), "HEAD /files/a%20b.pdf?sig=1 HTTP/1.1");
}

#[test]
fn redirect_that_leaves_the_ingress_or_does_not_end_gets_502() {
    let objects =
        [with_paths("app", &["/download", "/files"], &[]), with_paths("admin", &["/files/admin"], &[])];
    let (mut running, backend) = serve("accel-outside", "", &objects);
    let targets = [
        "/files/admin",
        "/files/%61dmin",
        "/none",
        "/files/a/../b",
        "/files/%2e%2e",
        "@named",
        "http://app.test/files",
    ];
    for target in targets {
        let response = post(running.http, "app.test", "/download", &[&format!("x-to: {target}")], "{}");
        assert_eq!((response.status, response.header("content-disposition")), (502, ""), "{target}");
    }
    assert_eq!(backend.received().len(), targets.len());
    running.server.says("it names no path of the same Ingress");
    assert_eq!(get(running.http, "app.test", "/download", &["x-to: /download"]).status, 502);
    assert_eq!(backend.received().len(), targets.len() + 11);
    let of_route = get(running.http, "route.test", "/download", &["x-to: /files"]);
    assert_eq!((of_route.header("x-accel-redirect"), of_route.body.as_str()), ("/files", "stub"));
}

#[test]
fn redirect_passes_the_guards_of_its_target() {
    let app =
        with_paths("app", &["/download", "/files"], &[("auth-type", "basic"), ("auth-secret", "users")]);
    let (running, _backend) = serve("accel-guarded", "no-auth-locations: /download", &[app]);
    let refused = get(running.http, "app.test", "/download", &["x-to: /files"]);
    assert_eq!((refused.status, refused.header("cache-control")), (401, ""));
    assert_eq!(
        get(running.http, "app.test", "/download", &["x-to: /files", ADA]).body,
        "GET /files HTTP/1.1"
    );
}

#[test]
fn each_limit_counts_a_redirected_request_once() {
    let target = json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "edge" });
    let files = json!([{ "path": { "type": "PathPrefix", "value": "/files" } }]);
    let limits = json!([
        { "name": "all", "requests": 3, "per": "1h" },
        { "name": "files", "match": files, "requests": 1, "per": "1h" },
    ]);
    let policy = json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "RateLimitPolicy",
        "metadata": { "name": "limits", "namespace": "shop" }, "spec": { "targetRefs": [target], "limits": limits } });
    let (running, _backend) = serve("accel-limited", "", &[ingress("app", &[]), policy]);
    let statuses = ["/files", "/files", "/other", "/other"]
        .map(|to| get(running.http, "app.test", "/download", &[&format!("x-to: {to}")]).status);
    assert_eq!(statuses, [200, 429, 200, 429]);
}

#[test]
fn cache_of_the_gateway_keeps_no_response_that_redirects() {
    let target = json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "edge" });
    let cache = json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "TrafficPolicy",
        "metadata": { "name": "cache", "namespace": "shop" }, "spec": { "targetRefs": [target], "cache": {} } });
    let (running, _backend) = serve("accel-cached", "", &[ingress("app", &[]), cache]);
    for file in ["/a", "/b"] {
        let response = get(running.http, "app.test", "/download", &[&format!("x-to: {file}")]);
        assert_eq!(response.body, format!("GET {file} HTTP/1.1"));
    }
}
