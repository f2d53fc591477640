//! Which requests are the same, different or undecided.

use postern_support::folder::Folder;
use postern_support::transcript::{run, transcript};

use super::hits::OF_POSTERN;
use super::{TO_API, TO_NEXT, expect, guarded, line, object, route, shop};
use crate::access::cluster::serving;

const LIMIT: &str = "limits: [{name: each, key: [client.address], requests: 1, per: 10s, burst: 1}]";

#[test]
fn finds_the_three_mistakes_of_a_migration() {
    let line = "replay replay/access.txt -f replay/routes.yaml --assume Secret/shop/tls --against replay/ingresses.yaml";
    let seen = transcript(line, &run(line, ""));
    for part in [
        "exit code: 1",
        "3 requests under /apiv2 went to shop/api:80, and would get 404\n    GET https://shop.example.com/apiv2/orders/7 ",
        "2 requests under /pay went to shop-payments-80, and would get 500",
        "(RefNotPermitted)",
        "1 request under /api/search went to search/search:80, and would go to catalogue/catalogue:80",
        "catalogue/catalogue rule 1: beats the next candidate on older route",
        "rules without traffic\n  search/search rule 0 at Gateway shop/web\n\n",
        "2 same, 6 different, 0 undecided, 0 unreadable (ingress-nginx, 1 other line)",
    ] {
        assert!(seen.contains(part), "expected `{part}`:\n{seen}");
    }
    let without_hosts = line.replace(" --against replay/ingresses.yaml", "");
    let seen = transcript(line, &run(&without_hosts, ""));
    assert!(seen.contains("0 same, 6 different, 2 undecided") && seen.contains("lacks the host"), "{seen}");
}

#[test]
fn unlogged_field_is_named_and_never_counts_as_same() {
    let external = "external: {backendRef: {name: next, port: 80}, forwardAuth: {path: /auth}}";
    let cors = format!("{TO_API}, filters: [{{type: CORS, cors: {{allowOrigins: ['*']}}}}]");
    let routes = [
        route("beta", "headers: [{name: X-Beta, value: a}]", TO_API),
        route("split", "", "backendRefs: [{name: api, port: 80}, {name: next, port: 80}]"),
        route("cors", "", &cors),
        guarded("asked", "AccessPolicy", external),
        guarded("office", "AccessPolicy", "addresses: {allow: [10.0.0.0/8]}"),
        guarded("form", "AccessPolicy", "csrf: {}"),
        guarded("upload", "TrafficPolicy", "requestBody: {max: 1Ki}"),
        guarded("keyed", "RateLimitPolicy", &LIMIT.replace("client.address", "http.request.header.x-key")),
    ];
    let cases = [
        (line("/beta"), "header x-beta"),
        (line("/split"), "weights"),
        (line("/cors").replace("GET", "OPTIONS"), "header origin"),
        (line("/asked"), "verdict of the authorization service"),
        (line("/office").replace("203.0.113.9", "-"), "client address"),
        (line("/form").replace("GET", "POST"), "header sec-fetch-site"),
        (line("/upload").replace("GET /upload 0", "POST /upload -"), "body size"),
        (line("/keyed"), "header x-key"),
        (line("/cors").replace(" http ", " - "), "scheme"),
    ];
    let log: String = cases.iter().map(|(line, _)| line.as_str()).collect();
    let folder = Folder::with("replay-unlogged", &[("new.yaml", &shop(&routes)), ("log", &log)]);
    let seen = expect(&folder, "replay log -f new.yaml FORMAT", 3, &["0 same, 0 different, 9 undecided"]);
    cases
        .iter()
        .for_each(|(_, field)| assert!(seen.contains(&format!("lacks the {field}\n")), "{field}:\n{seen}"));
    // Whatever the service says, this request does not reach its backend.
    folder.write("log", line("/asked").replace("shop-api", "shop-next"));
    expect(
        &folder,
        "replay log -f new.yaml FORMAT",
        1,
        &["went to shop/next:80, and would go to shop/api:80"],
    );
}

#[test]
fn lists_what_new_limits_refuse_by_the_times_of_all_logs() {
    let routes = [
        guarded("office", "AccessPolicy", "addresses: {allow: [10.0.0.0/8]}"),
        guarded("upload", "TrafficPolicy", "requestBody: {max: 1Ki}"),
        route("slow", "", &format!("{TO_API}, timeouts: {{request: 1s}}")),
        guarded("rate", "RateLimitPolicy", LIMIT),
    ];
    let at = |second: &str| line("/rate").replace("00.000", &format!("{second}.000"));
    let first = [
        line("/office"),
        line("/office").replace("203.0.113.9", "10.0.0.1"),
        line("/upload").replace(" 0 ", " 1025 "),
        line("/upload").replace(" 0 ", " 1024 "),
        line("/slow").replace("0.004", "1.001"),
        line("/slow").replace("0.004", "0.999"),
        at("00"),
        at("21"),
    ];
    let second = [at("09"), at("09").replace(".9 ", ".8 "), at("11")];
    let (first, second) = (first.concat(), second.concat());
    let folder =
        Folder::with("replay-limits", &[("new.yaml", &shop(&routes)), ("a", &first), ("b", &second)]);
    let parts = [
        "1 request by the address list of AccessPolicy shop/office",
        "1 request by the body limit of shop/upload rule 0",
        "1 request by the timeout of shop/slow rule 0",
        "1 request by the rate limit of RateLimitPolicy shop/rate",
        "/rate  b:1",
        "7 same, 4 different, 0 undecided",
    ];
    expect(&folder, "replay a b -f new.yaml FORMAT", 1, &parts);
    folder.write("joined", [first, second].concat());
    expect(&folder, "replay joined -f new.yaml FORMAT", 1, &["3 undecided", "lacks the order of arrival"]);
}

#[test]
fn old_manifests_decide_splits_and_rewrites() {
    let split = route("split", "", "backendRefs: [{name: api, port: 80, weight: 9}, {name: next, port: 80}]");
    let rewrite =
        "filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /b}}}]";
    let old = shop(&[split.clone(), route("a", "", TO_API)]);
    let new =
        shop(&[split.replace("weight: 9", "weight: 1"), route("a", "", &format!("{TO_API}, {rewrite}"))]);
    let log = ["/split", "/a"].map(line).concat();
    let folder = Folder::with("replay-against", &[("old.yaml", &old), ("new.yaml", &new), ("log", &log)]);
    expect(&folder, "replay log -f old.yaml --against old.yaml FORMAT", 0, &["2 same"]);
    let parts = ["would go to shop/api:80 with another path", "lacks the weights"];
    expect(&folder, "replay log -f new.yaml --against old.yaml FORMAT", 1, &parts);
}

#[test]
fn lost_refusal_is_different_and_an_outage_is_not() {
    let refused = |status: &str| line("/a").replace("200", status).replace("10.1.0.7:8080", "-");
    let log = ["401", "503"].map(refused).concat();
    let folder =
        Folder::with("replay-lost", &[("new.yaml", &shop(&[route("a", "", TO_NEXT)])), ("log", &log)]);
    let parts = ["got 401, and would go to shop/next:80", "got 503, and the log lacks the cause"];
    expect(&folder, "replay log -f new.yaml FORMAT", 1, &parts);
}

#[test]
fn status_alone_does_not_show_who_responded() {
    let log = r#"203.0.113.9 - - [05/Mar/2026:10:00:00 -0130] "GET /a HTTP/1.1" 404 5 "-" "app""#;
    let folder =
        Folder::with("replay-status", &[("new.yaml", &shop(&[route("b", "", TO_API)])), ("log", log)]);
    let command = "replay log -f new.yaml --log-host shop.test --log-scheme http";
    expect(&folder, command, 3, &["lacks the backend", "to the log_format of nginx"]);
    expect(&folder, &format!("{command} --against new.yaml"), 0, &["1 same"]);
    expect(&folder, &format!("{command} --log-port 81"), 1, &["would fail to connect"]);
}

#[test]
fn unchanged_ingresses_have_no_differences() {
    let ingress = |name: &str, port: u16, annotations: &str| {
        let path = format!(
            "{{path: /{name}, pathType: Prefix, backend: {{service: {{name: {name}, port: {{number: {port}}}}}}}}}"
        );
        let spec =
            format!("ingressClassName: nginx, rules: [{{host: shop.test, http: {{paths: [{path}]}}}}]");
        object("Ingress", &format!("{name}, annotations: {{{annotations}}}"), &spec)
    };
    let basic =
        "nginx.ingress.kubernetes.io/auth-type: basic, nginx.ingress.kubernetes.io/auth-secret: users";
    let manifests = [
        ingress("alias", 80, ""),
        object("Service", "alias", "type: ExternalName, externalName: pay.example.test"),
        ingress("target", 8080, ""),
        object("Service", "target", "ports: [{port: 80, targetPort: 8080}]"),
        ingress("api", 80, basic),
        object("Service", "api", "ports: [{port: 80}]"),
    ];
    let log = [
        line("/alias").replace("api", "alias"),
        line("/target").replace("api-80", "target-8080"),
        line("/api"),
    ];
    let folder =
        Folder::with("replay-ingresses", &[("old.yaml", &manifests.concat()), ("log", &log.concat())]);
    let command = "replay log -f old.yaml --against old.yaml --ingress-drop-in --assume-secrets FORMAT";
    expect(&folder, command, 0, &["3 same, 0 different, 0 undecided"]);
}

#[test]
fn tokens_and_logins_of_a_cluster_are_undecided() {
    let accepts = |method: &str| format!("authentication: {{anyOf: [{{{method}}}]}}");
    let jwt = accepts("jwt: {issuer: 'https://login.test', audiences: [shop]}");
    let oidc =
        accepts("oidc: {issuer: 'https://login.test', clientID: shop, clientSecretRef: {name: login}}");
    let staff = format!("{jwt}, authorization: {{allow: [{{claims: [{{name: groups, anyOf: [staff]}}]}}]}}");
    let routes = [
        route("a", "", TO_API),
        guarded("jwt", "AccessPolicy", &jwt),
        guarded("oidc", "AccessPolicy", &oidc),
        guarded("staff", "AccessPolicy", &staff),
    ];
    let slice = "---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [{addresses: [10.1.0.7]}],
  ports: [{port: 8080}], metadata: {name: api, namespace: shop, labels: {kubernetes.io/service-name: api}}}
";
    let (_cluster, options) = serving("replay", &[shop(&routes), slice.into()].concat(), |_| true);
    let folder =
        Folder::with("replay-cluster", &[("log", &["/a", "/jwt", "/oidc", "/staff"].map(line).concat())]);
    let seen =
        expect(&folder, &format!("replay log {options} FORMAT"), 3, &["1 same, 0 different, 3 undecided"]);
    assert_eq!(seen.matches("lacks the credentials").count(), 3, "{seen}");
}

#[test]
fn dropped_fields_are_not_taken_for_a_response_of_the_gateway() {
    let log = "http.request.method=GET url.scheme=http server.address=shop.test url.path=/a network.protocol.version=1.1 \
        http.response.status_code=200 http.request.body.size=0 duration=0.004";
    let folder =
        Folder::with("replay-dropped", &[("new.yaml", &shop(&[route("a", "", TO_API)])), ("log", log)]);
    expect(&folder, "replay log -f new.yaml", 3, &["lacks the backend"]);
}

#[test]
fn body_can_be_too_large_for_an_authorization_service() {
    let service = "backendRef: {name: next, port: 80}, http: {}, forwardBody: {maxSize: 100}";
    let filter = format!("filters: [{{type: ExternalAuth, externalAuth: {{protocol: HTTP, {service}}}}}]");
    let external = format!("external: {{{service}}}");
    let routes = [
        route("filter", "", &format!("{TO_API}, {filter}")),
        guarded("policy", "AccessPolicy", &external),
        guarded("prefix", "AccessPolicy", &external.replace("100", "100, onLarger: SendPrefix")),
    ];
    let log = ["/filter", "/policy", "/prefix"].map(line).concat().replace("GET", "POST");
    let log = [" 100 ", " 101 "].map(|size| log.replace(" 0 ", size)).concat();
    let folder = Folder::with("replay-forwarded-body", &[("new.yaml", &shop(&routes)), ("log", &log)]);
    let parts = ["body limit of shop/filter", "body limit of shop/policy", "2 different, 4 undecided"];
    expect(&folder, "replay log -f new.yaml FORMAT", 1, &parts);
}

#[test]
fn faulty_client_or_outage_is_no_difference() {
    let failed = |(status, reason): (u16, &str)| {
        let line = OF_POSTERN.replace('\n', "").replace(":200,", &format!(":{status},"));
        line.replace(r#""cache":"hit""#, &format!(r#""reason":"{reason}""#)) + "\n"
    };
    let accidents = [
        (414, "head_too_large"),
        (501, "coding_not_served"),
        (505, "version_not_served"),
        (508, "loop"),
        (200, "no_endpoint"),
    ];
    let log = accidents.map(failed).concat();
    let folder =
        Folder::with("replay-accidents", &[("new.yaml", &shop(&[route("a", "", TO_API)])), ("log", &log)]);
    expect(
        &folder,
        "replay log -f new.yaml",
        3,
        &["0 different, 5 undecided", "lacks the cause of the failure"],
    );
    // These depend on the configuration.
    folder.write("log", [(500, "rule_not_served"), (200, "forbidden")].map(failed).concat());
    expect(&folder, "replay log -f new.yaml", 1, &["2 different, 0 undecided"]);
}

#[test]
fn limit_of_each_replica_counts_each_file_by_itself() {
    let new = shop(&[guarded("rate", "RateLimitPolicy", &format!("scope: Replica, {LIMIT}"))]);
    let once = line("/rate");
    let folder = Folder::with("replay-replicas", &[("new.yaml", &new), ("a", &once), ("b", &once)]);
    expect(&folder, "replay a b -f new.yaml FORMAT", 0, &["2 same, 0 different, 0 undecided"]);
    folder.write("b", once.repeat(2));
    expect(&folder, "replay a b -f new.yaml FORMAT", 1, &["2 same, 1 different", "b:2"]);
}

#[test]
fn header_that_a_filter_writes_counts_as_unlogged() {
    let log = "http.request.method=GET url.scheme=http server.address=shop.test url.path=/a http.response.status_code=200 \
        backend=shop/api:80 endpoint=10.1.0.7:8080 http.request.header.x-tier=gold";
    let sets = "filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-Tier, value: gold}]}}]";
    let old = shop(&[route("a", "", &format!("{sets}, {TO_API}"))]);
    let new = shop(&[route("a", "headers: [{name: x-tier, value: gold}]", TO_API)]);
    let folder = Folder::with("replay-written", &[("old.yaml", &old), ("new.yaml", &new), ("log", log)]);
    expect(&folder, "replay log -f new.yaml --against new.yaml", 0, &["1 same"]);
    expect(&folder, "replay log -f new.yaml --against old.yaml", 3, &["lacks the header x-tier"]);
}

#[test]
fn invalid_object_among_the_old_manifests_fails_the_command() {
    let new = shop(&[route("a", "", TO_API)]);
    let old = [new.clone(), route("b", "", "backendRef: []")].concat();
    let folder =
        Folder::with("replay-old-typo", &[("old.yaml", &old), ("new.yaml", &new), ("log", &line("/a"))]);
    expect(&folder, "replay log -f new.yaml --against old.yaml FORMAT", 1, &["backendRef", "1 same"]);
}

#[test]
fn fragment_is_refused_and_not_printed() {
    let (new, log) = (shop(&[route("a", "", TO_API)]), line("/a#token=SECRET"));
    let folder = Folder::with("replay-fragment", &[("new.yaml", &new), ("log", &log)]);
    let seen = expect(&folder, "replay log -f new.yaml FORMAT", 1, &["400"]);
    assert!(!seen.contains("SECRET"), "{seen}");
}
