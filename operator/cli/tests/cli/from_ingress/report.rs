//! The objects, the verdicts and the summary.

use serde_json::{Value, json};

use super::{PREFIX, SERVICE, WITH_HTTPS, assert_has, convert, ingress, printed};

/// Returns the output with `-o json`.
fn result(flags: &str, ingresses: &[Value]) -> Value {
    let printed = convert(&format!("{flags} -o json"), ingresses);
    serde_json::from_str(&printed.out).unwrap_or_else(|error| panic!("{error}: {printed:?}"))
}

fn of_kind<'a>(result: &'a Value, kind: &str) -> Vec<&'a Value> {
    result["objects"].as_array().expect("a list").iter().filter(|it| it["kind"] == kind).collect()
}

/// Returns `NAMESPACE/NAME` of the objects of a kind.
fn names(result: &Value, kind: &str) -> Vec<String> {
    let part = |object: &Value, field: &str| object["metadata"][field].as_str().expect(field).to_owned();
    of_kind(result, kind).iter().map(|it| format!("{}/{}", part(it, "namespace"), part(it, "name"))).collect()
}

/// Returns an Ingress of class `nginx` and one of class `internal`.
fn two_classes() -> [Value; 2] {
    let mut internal = ingress("admin", &[]);
    internal["spec"]["ingressClassName"] = "internal".into();
    [ingress("app", &[]), internal]
}

fn unsupported() -> Value {
    ingress("app", &[("configuration-snippet", "access_by_lua_file x;")])
}

#[test]
fn names_that_ingress_nginx_ignores_are_not_needed_unless_they_look_like_a_guard() {
    let plain = convert(WITH_HTTPS, &[ingress("app", &[])]);
    for name in
        ["hsts", "add-base-url", "session-cookie-hash", "ssl-protocols", "proxy-buffers", "set-real-ip-from"]
    {
        let printed = convert(WITH_HTTPS, &[ingress("app", &[(name, "true")])]);
        assert_eq!((printed.code, &printed.out), (Some(0), &plain.out), "{name}");
        assert_has(&printed.err, &[&format!("{PREFIX}{name}: not needed")]);
    }
    let misspelled = convert(WITH_HTTPS, &[ingress("app", &[("auth-ulr", "http://login.shop.svc/")])]);
    assert_has(&misspelled.err, &["auth-ulr: not supported", "did you mean `auth-url`?"]);
    assert!(misspelled.code == Some(1) && !misspelled.out.contains("backendRefs"), "{misspelled:?}");
}

#[test]
fn namespaces_share_one_gateway_on_request() {
    let mut blog = ingress("blog", &[]);
    blog["metadata"]["namespace"] = "blog".into();
    let both = [ingress("app", &[]), blog];
    assert_eq!(names(&result("", &both), "Gateway"), ["blog/nginx", "shop/nginx"]);
    let attached = result("--gateway edge/public", &both);
    assert_eq!(names(&attached, "Gateway"), [""; 0]);
    assert_eq!(names(&attached, "ListenerSet"), ["blog/public", "shop/public"]);

    let flags = "--gateway edge/public --create-gateway";
    assert_eq!(names(&result(flags, &both), "Gateway"), ["edge/public"]);
    let manifests = convert(flags, &both).out + SERVICE + &SERVICE.replace("shop", "blog");
    for (host, backend) in [("app.test", "shop/web:80"), ("blog.test", "blog/web:80")] {
        let route = printed(&format!("route -f - --gateway edge/public http://{host}/"), &manifests);
        assert_has(&route.out, &[backend]);
    }
}

#[test]
fn default_retries_are_converted_or_reported() {
    for (flags, is_converted) in
        [("--gateway edge/public --create-gateway", true), ("--gateway edge/public", false)]
    {
        let printed = convert(flags, &[ingress("app", &[])]);
        assert_eq!(printed.out.contains("retry:"), is_converted, "{printed:?}");
        assert_eq!(printed.err.contains("default retries: changed"), !is_converted, "{printed:?}");
    }
}

#[test]
fn ingresses_of_other_classes_are_not_left_out_in_silence() {
    let printed = convert("", &two_classes());
    assert_has(&printed.err, &["warning: skipped 1 Ingress of class `internal`", "--class internal"]);
    assert!(printed.out.contains("app.test") && !printed.out.contains("admin.test"), "{printed:?}");
    assert_eq!(result("", &two_classes())["summary"]["skipped"], json!({ "internal": 1 }));
}

#[test]
fn each_of_several_classes_gets_a_gateway_of_its_own() {
    let result = result("--class nginx --class internal", &two_classes());
    assert_eq!(names(&result, "Gateway"), ["shop/nginx", "shop/internal"]);
    let parent =
        |route: &Value| json!([route["spec"]["hostnames"][0], route["spec"]["parentRefs"][0]["name"]]);
    let parents = Vec::from_iter(of_kind(&result, "HTTPRoute").into_iter().map(parent));
    assert_eq!(json!(parents), json!([["app.test", "nginx"], ["admin.test", "internal"]]));
    assert_eq!(result["summary"]["skipped"], json!({}));
}

#[test]
fn rule_that_responds_with_500_has_a_comment_and_a_warning_of_lint() {
    let manifests = convert("", &[unsupported()]).out;
    assert_has(&manifests, &["# Rule 0 (/) responds with 500.", "`access_by_lua_file x`"]);
    let lint = printed("lint -f -", &manifests);
    assert_has(
        &lint.err,
        &["warning: ", "HTTPRoute shop/app.app.test: spec.rules[0]: it has no backendRefs"],
    );
    assert_eq!((lint.code, lint.out.as_str()), (Some(0), "no findings, but see the warnings\n"));
    assert_has(&printed("lint -f - -o github", &manifests).out, &["::warning ", "its requests get 500"]);
    assert_eq!(printed("lint -f - -o json", &manifests).out.trim(), "[]");
}

#[test]
fn lint_does_not_warn_of_rules_whose_filters_respond() {
    let ingresses = [
        ingress("moved", &[("permanent-redirect", "https://new.test/")]),
        ingress("closed", &[("configuration-snippet", "return 403;")]),
        ingress("api", &[("enable-cors", "true")]),
    ];
    for flags in ["", "--portable"] {
        let lint = printed("lint -f -", &(convert(flags, &ingresses).out + SERVICE));
        assert_eq!((lint.out.as_str(), lint.err.as_str()), ("nothing found\n", ""), "{flags}");
    }
}

#[test]
fn annotations_of_cert_manager_and_external_dns_are_copied_to_where_they_are_read() {
    let (issuer, target, ttl) = (
        "cert-manager.io/cluster-issuer",
        "external-dns.alpha.kubernetes.io/target",
        "external-dns.alpha.kubernetes.io/ttl",
    );
    let mut app = ingress("app", &[(issuer, "acme"), (target, "edge.test"), (ttl, "60")]);
    app["spec"]["tls"] = json!([{ "hosts": ["app.test"], "secretName": "app" }]);
    let result = result("", &[app]);
    let annotations = |kind: &str| of_kind(&result, kind)[0]["metadata"]["annotations"].clone();
    assert_eq!(annotations("Gateway"), json!({ issuer: "acme", target: "edge.test" }));
    assert_eq!(annotations("HTTPRoute"), json!({ ttl: "60" }));
    assert_eq!([&result["summary"]["whole"], &result["summary"]["kept"]], [1, 3]);
}

#[test]
fn upstream_vhost_that_is_the_requested_host_is_not_needed() {
    let printed = convert(WITH_HTTPS, &[ingress("app", &[("upstream-vhost", "$host")])]);
    assert_has(&printed.err, &["upstream-vhost: not needed"]);
    assert_eq!((printed.code, printed.out), (Some(0), convert(WITH_HTTPS, &[ingress("app", &[])]).out));
}

#[test]
fn unknown_field_does_not_convert_an_ingress_without_its_login() {
    let app = ingress("app", &[("auth-url", "http://login.shop.svc/")]).to_string();
    let input = format!("{}\n---\n{}\n", app.replace("annotations", "annotation"), ingress("blog", &[]));
    let printed = printed("from-ingress -f -", &input);
    assert_has(&printed.err, &["unknown field `annotation`"]);
    assert!(printed.out.contains("blog.test") && !printed.out.contains("app.test"), "{printed:?}");
    assert_eq!(printed.code, Some(1));
}

#[test]
fn invalid_input_is_not_blamed_on_the_class() {
    let old = ingress("app", &[]).to_string().replace("k8s.io/v1", "k8s.io/v1beta1");
    for input in ["apiVersion: networking.k8s.io/v1\nkind: Ingress\nspec: [\n", old.as_str()] {
        let printed = printed("from-ingress -f -", input);
        assert_has(&printed.err, &["hint: correct the errors above"]);
        assert!(printed.code == Some(3) && !printed.err.contains("--class"), "{printed:?}");
    }
}

#[test]
fn report_of_many_ingresses_has_only_their_holes_and_a_summary() {
    let whole = (0..84).map(|number| ingress(&format!("app-{number}"), &[("proxy-body-size", "8m")]));
    let printed = convert(WITH_HTTPS, &Vec::from_iter(whole.chain([unsupported()])));
    let own = printed.err.lines().filter(|line| !line.starts_with("all Ingresses"));
    let [hole, summary] = Vec::from_iter(own)[..] else { panic!("{}", printed.err) };
    assert_has(hole, &["shop/app: ", "configuration-snippet: not supported"]);
    assert_has(summary, &["whole: 84 of 85", "responds with 500: 1", "84 kept", "1 not supported"]);
}

#[test]
fn json_has_the_objects_the_verdicts_and_the_summary() {
    let ingresses = [ingress("blog", &[("proxy-body-size", "8m"), ("ssl-ciphers", "HIGH")]), unsupported()];
    let printed = convert("-o json", &ingresses);
    assert_eq!((printed.code, printed.err.as_str()), (Some(1), ""));
    let result = result(WITH_HTTPS, &ingresses);
    assert_eq!(names(&result, "HTTPRoute"), ["shop/app.app.test", "shop/blog.blog.test"]);
    let subject = format!("{PREFIX}proxy-body-size");
    let kept = json!({ "ingress": "shop/blog", "subject": subject, "verdict": "kept", "message": "" });
    assert_eq!(result["verdicts"][1], kept);
    assert_eq!([0, 2].map(|index| &result["verdicts"][index]["verdict"]), ["unsupported", "changed"]);
    let summary = json!({
        "ingresses": 2, "whole": 0, "failing": 1, "kept": 1, "unneeded": 0, "changed": 1, "unsupported": 1, "skipped": {},
    });
    assert_eq!(result["summary"], summary);
}

#[test]
fn portable_output_without_defaults_has_only_standard_objects() {
    let mut app = ingress("app", &[("rewrite-target", "/$2")]);
    app["spec"]["tls"] = json!([{ "hosts": ["app.test"], "secretName": "app" }]);
    app["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/v1(/|$)(.*)".into();
    let ingresses = [app, ingress("api", &[("enable-cors", "true")])];
    assert_has(&convert("", &ingresses).out, &["kind: TrafficPolicy", "kind: HTTPFilter"]);
    let portable = convert("--portable --no-defaults", &ingresses).out;
    assert_has(&portable, &["ReplacePrefixMatch", "RequestRedirect", "type: CORS"]);
    assert!(!portable.contains("postern.dev"), "{portable}");
}

#[test]
fn output_for_one_namespace_has_the_tls_of_its_backends_in_others() {
    let app = ingress("app", &[("auth-url", "https://sso.login.svc/check")]);
    assert_has(&convert("-n shop", &[app]).out, &["kind: BackendPolicy", "name: sso-443"]);
}

#[test]
fn differences_that_can_break_a_whole_application_have_a_verdict_in_each_mode() {
    let app = [ingress("app", &[])];
    for flags in ["", "--live", "--ingress-drop-in"] {
        let report = convert(flags, &app).err;
        assert_has(&report, &["all Ingresses: X-Accel-Redirect: changed"]);
        assert_eq!(report.contains("all Ingresses: server names: changed"), flags.is_empty(), "{report}");
    }
    assert_eq!(result("", &app)["general"][0]["subject"], "server names");
}

#[test]
fn default_timeouts_that_the_switch_does_not_apply_have_a_verdict() {
    let report = convert("--ingress-drop-in", &[ingress("app", &[])]).err;
    assert_has(
        &report,
        &["all Ingresses: idle streams: changed: without `proxy-read-timeout` or `proxy-send-timeout`"],
    );
}
