//! At which Gateway, port and scheme a logged request has arrived.

use postern_support::folder::Folder;

use super::{TO_API, expect, line, object, route, shop};

#[test]
fn route_that_leaves_a_gateway_is_not_the_same() {
    let inner = object(
        "Gateway",
        "inner",
        "gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]",
    );
    let folder = Folder::with("replay-gateways", &[("log", &line("/a"))]);
    for (file, parents) in [("web.yaml", "web"), ("inner.yaml", "inner"), ("both.yaml", "web}, {name: inner")]
    {
        folder.write(file, shop(&[inner.clone(), route("a", "", TO_API).replace("web", parents)]));
    }
    for (options, code, part) in [
        ("inner.yaml", 3, "lacks the Gateway"),
        ("inner.yaml --against web.yaml", 3, "lacks the Gateway"),
        ("inner.yaml --against both.yaml", 3, "lacks the Gateway"),
        ("inner.yaml --against both.yaml --gateway shop/web", 1, "would get 404"),
        ("web.yaml --gateway shop/web", 0, "1 same"),
        ("web.yaml --against web.yaml", 0, "1 same"),
        ("both.yaml", 0, "1 same"),
    ] {
        let seen = expect(&folder, &format!("replay log FORMAT -f {options}"), code, &[part]);
        assert!(!seen.contains("without traffic"), "{seen}");
    }
}

#[test]
fn port_of_envoy_gateway_names_the_listener() {
    let entry = r#"{":authority":"shop.test","method":"GET","x-envoy-origin-path":"/a","response_code":302,"upstream_host":null,
"route_name":"httproute/shop/a/rule/0/match/0/shop_test","downstream_local_address":"10.0.0.9:PORT"}"#;
    let log = ["10080", "10081", "8080"].map(|port| entry.replace('\n', "").replace("PORT", port)).join("\n");
    let folder = Folder::with("replay-envoy", &[("new.yaml", &redirecting()), ("log", &log)]);
    expect(
        &folder,
        "replay log -f new.yaml --against new.yaml",
        1,
        &["1 same, 2 different", "shop.test:81/a", "shop.test:8080/a"],
    );
}

#[test]
fn trusted_proxy_may_have_ended_tls() {
    let parameters = object("PosternParameters", "proxied", "dataPlane: {trustedProxies: [10.0.0.0/8]}");
    let reference = "infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: proxied}}, listeners";
    let folder = Folder::with("replay-proxied", &[("new.yaml", &redirecting()), ("log", &line("/a"))]);
    expect(&folder, "replay log -f new.yaml FORMAT", 1, &["would get 302"]);
    folder.write("new.yaml", [redirecting().replace("listeners", reference), parameters].concat());
    expect(&folder, "replay log -f new.yaml FORMAT", 3, &["lacks the header x-forwarded-proto"]);
}

#[test]
fn redirect_is_the_same_only_with_a_known_target() {
    let log = line("/a").replace("200", "302").replace("10.1.0.7:8080", "-");
    let other = redirecting().replace("scheme: https", "hostname: other.test");
    let folder =
        Folder::with("replay-target", &[("new.yaml", &redirecting()), ("old.yaml", &other), ("log", &log)]);
    expect(&folder, "replay log -f new.yaml FORMAT", 3, &["lacks the redirect target", "--against"]);
    expect(&folder, "replay log -f new.yaml --against new.yaml FORMAT", 0, &["1 same"]);
    expect(&folder, "replay log -f new.yaml --against old.yaml FORMAT", 1, &["with another location"]);
}

fn redirecting() -> String {
    shop(&[route("a", "", "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]")])
}
