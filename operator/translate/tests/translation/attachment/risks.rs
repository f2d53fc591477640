//! Which valid input gets a warning, which does not, and that warnings follow changes.

use postern_config::{RouteKind, RouteName, RuleAction};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Infrastructure, Snapshot};
use postern_translate::{Translator, translate, warning_of};
use postern_translate_support::access_policies::required;
use postern_translate_support::given;
use serde_json::{Value, json};

use super::{add, config, gateway, key, line, policy, resource, route};

fn guard(name: &str, target: &str, spec: Value) -> Value {
    let mut policy = policy(name, &[target], spec);
    policy["kind"] = "AccessPolicy".into();
    policy
}

fn office(name: &str, target: &str) -> Value {
    guard(name, target, json!({ "addresses": { "allow": ["192.0.2.0/24"] } }))
}

fn tokens(issuer: &str) -> Value {
    let jwt = json!({ "issuer": issuer, "claimsToHeaders": [{ "claim": "sub", "header": "X-User" }] });
    json!({ "authentication": { "anyOf": [{ "jwt": jwt }] } })
}

fn rule(path: &str, service: &str) -> Value {
    json!({ "matches": [{ "path": { "value": path } }], "backendRefs": [{ "name": service, "port": 80 }] })
}

/// Returns a value with one more field in the object at `pointer`.
fn with(mut value: Value, pointer: &str, field: &str, content: Value) -> Value {
    value.pointer_mut(pointer).expect("an object")[field] = content;
    value
}

fn hosted(name: &str, host: &str, rules: &[Value]) -> Value {
    with(with(route(name), "/spec", "rules", json!(rules)), "/spec", "hostnames", json!([host]))
}

fn admin() -> Value {
    with(rule("/admin", "app"), "", "name", json!("admin"))
}

/// Returns a Gateway whose route `app` has the rule `admin`, with these objects added or exchanged.
fn world(objects: &[Value]) -> Snapshot {
    let mut snapshot = given::snapshot("");
    let services =
        ["app", "canary"].map(|name| resource("v1", "Service", name, json!({ "ports": [{ "port": 80 }] })));
    for object in [gateway("web"), hosted("app", "a.test", &[admin()])].iter().chain(&services).chain(objects)
    {
        add(&mut snapshot, object.clone());
    }
    snapshot
}

/// Asserts that a status warns with this text, or that there is no risk if the text is empty.
#[track_caller]
fn assert_warns(snapshot: &Snapshot, text: &str) {
    let translation = translate(snapshot);
    let conditions = Vec::from_iter(translation.statuses.conditions().flat_map(|of| of.conditions));
    assert!(
        conditions.iter().all(|said| said.kind != "Accepted" || said.reason == "Accepted"),
        "{conditions:?}"
    );
    let warnings = String::from_iter(conditions.into_iter().filter_map(warning_of));
    let has_risks = translation.risks.iter().next().is_some();
    assert!(warnings.contains(text) && has_risks != text.is_empty(), "wanted `{text}`, got `{warnings}`");
}

#[test]
fn open_rule_is_a_risk_where_it_undermines_a_protected_one() {
    let copy = |field, value| with(rule("/admin/", "canary"), "/matches/0", field, value);
    let marker = json!([{ "name": "canary", "value": "yes" }]);
    let sibling = |rule| hosted("app", "a.test", &[admin(), rule]);
    let path = json!({ "type": "ReplacePrefixMatch", "replacePrefixMatch": "/" });
    let rewrite = json!([{ "type": "URLRewrite", "urlRewrite": { "path": path } }]);
    let other_host = hosted("other", "b.test", &[rule("/", "app")]);
    for (mut objects, text) in [
        (vec![sibling(copy("headers", marker.clone()))], "rule 1 takes requests of rule 0"),
        (
            vec![sibling(copy("queryParams", marker.clone())), office("all", "Gateway/web")],
            "without AccessPolicy `shop/p`",
        ),
        (vec![hosted("a-first", "a.test", &[rule("/admin", "canary")])], "takes requests"),
        (vec![hosted("z-last", "a.test", &[rule("/admin", "canary")])], ""),
        (vec![hosted("other", "b.test", &[copy("headers", marker)])], ""),
        (vec![sibling(copy("method", json!("GET")))], ""),
        (vec![sibling(rule("/public", "app"))], ""),
        (vec![sibling(with(rule("/public", "app"), "", "filters", rewrite))], "reaches Service `shop/app`"),
        (vec![hosted("other", "a.test", &[rule("/", "app")])], ""),
        (vec![hosted("other", "*.test", &[rule("/", "app")])], "reaches Service"),
        (vec![hosted("other", "a.test", &[rule("/admin/users", "app")])], "reaches Service"),
        (vec![other_host.clone(), office("own", "HTTPRoute/other")], ""),
        (
            vec![other_host.clone(), with(office("own", "HTTPRoute/other"), "/spec", "mode", json!("Audit"))],
            "reaches Service",
        ),
        (
            vec![with(other_host, "/spec", "parentRefs", json!([{ "name": "second" }])), gateway("second")],
            "reaches Service",
        ),
    ] {
        objects.push(office("p", "HTTPRoute/app/admin"));
        assert_warns(&world(&objects), text);
    }
}

#[test]
fn written_header_is_removed_only_on_the_way_to_the_backend_that_trusts_it() {
    let mut snapshot = world(&[guard("p", "HTTPRoute/app", tokens("https://login.test"))]);
    let mut translator = Translator::default();
    for (service, expected) in [("app", vec!["x-user"]), ("canary", vec![]), ("app", vec!["x-user"])] {
        add(&mut snapshot, hosted("other", "a.test", &[rule("/", service)]));
        let translation = translate(&snapshot);
        let removals =
            config(&translation, "web").identity_headers.values().flat_map(|entries| entries.iter());
        assert_eq!(Vec::from_iter(removals.flat_map(|entry| &entry.names)), expected);
        assert_eq!(translator.translate(&snapshot), translation);
        assert_warns(&snapshot, "");
    }
}

/// Returns the headers that the rules of a route remove.
fn removed_by(translator: &mut Translator, snapshot: &Snapshot, route: &str) -> Vec<String> {
    let translation = translator.translate(snapshot);
    assert_eq!(translation, translate(snapshot));
    let removals =
        config(&translation, "web").identity_headers.iter().filter(|(name, _)| name.key.name == route);
    removals.flat_map(|(_, entries)| entries.iter()).flat_map(|entry| entry.names.clone()).collect()
}

#[test]
fn written_header_stays_removed_while_its_guard_is_broken() {
    let http = json!({ "allowedResponseHeaders": ["X-Group", "Content-Type"] });
    let asks = |service| {
        let settings =
            json!({ "protocol": "HTTP", "backendRef": { "name": service, "port": 80 }, "http": http });
        json!({ "type": "ExternalAuth", "externalAuth": settings })
    };
    let missing = json!({ "type": "ExtensionRef", "extensionRef": { "group": "postern.dev", "kind": "HTTPFilter", "name": "gone" } });
    let open = hosted("other", "b.test", &[rule("/", "app")]);
    let jwt = json!({
        "issuer": "https://login.test", "keys": { "secretRef": { "name": "gone" } },
        "claimsToHeaders": [{ "claim": "plan", "header": "X-Plan" }],
    });
    let claims = resource(
        "postern.dev/v1alpha1",
        "HTTPFilter",
        "plan",
        json!({ "type": "Claims", "claims": { "jwt": jwt } }),
    );
    let mut snapshot = world(&[open, claims, guard("p", "HTTPRoute/app", tokens("https://login.test"))]);
    let mut translator = Translator::default();
    for (filter, service, expected) in [
        (asks("canary"), "app", &["x-group", "x-user"][..]),
        (asks("gone"), "app", &["x-group", "x-user"]),
        (with(missing.clone(), "/extensionRef", "name", json!("plan")), "app", &["x-plan", "x-user"]),
        (missing.clone(), "app", &["x-user"]),
        (missing.clone(), "canary", &[]),
        (missing, "app", &["x-user"]),
    ] {
        add(
            &mut snapshot,
            hosted("app", "a.test", &[with(rule("/", service), "", "filters", json!([filter]))]),
        );
        assert_eq!(removed_by(&mut translator, &snapshot, "other"), expected, "{filter} {service}");
    }
}

#[test]
fn written_header_is_removed_for_mirrors_but_not_from_credentials_or_for_another_tenant() {
    let mut snapshot = world(&[guard("p", "HTTPRoute/app", tokens("https://login.test"))]);
    let mut translator = Translator::default();
    let mirror = json!([{ "type": "RequestMirror", "requestMirror": { "backendRef": { "name": "app", "port": 80 } } }]);
    add(&mut snapshot, hosted("other", "b.test", &[with(rule("/", "canary"), "", "filters", mirror)]));
    assert_eq!(removed_by(&mut translator, &snapshot, "other"), ["x-user"]);
    for (header, expected) in [("X-Token", &["x-user"][..]), ("X-User", &[])] {
        let jwt = json!({ "issuer": "https://login.test", "from": [{ "header": header }] });
        add(
            &mut snapshot,
            guard("own", "HTTPRoute/other", json!({ "authentication": { "anyOf": [{ "jwt": jwt }] } })),
        );
        assert_eq!(removed_by(&mut translator, &snapshot, "other"), expected, "{header}");
    }

    let of_tenant = |object| with(object, "/metadata", "namespace", json!("tenant"));
    let borrowing =
        hosted("app", "c.test", &[with(rule("/", "app"), "/backendRefs/0", "namespace", json!("shop"))]);
    let grant = json!({
        "from": [{ "group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "tenant" }],
        "to": [{ "group": "", "kind": "Service" }],
    });
    let snapshot = world(&[
        resource("gateway.networking.k8s.io/v1beta1", "ReferenceGrant", "tenant", grant),
        of_tenant(gateway("web")),
        of_tenant(borrowing),
        of_tenant(hosted(
            "open",
            "d.test",
            &[with(rule("/", "app"), "/backendRefs/0", "namespace", json!("shop"))],
        )),
        of_tenant(guard("p", "HTTPRoute/app", tokens("https://login.test"))),
    ]);
    let plans = translate(&snapshot).plans;
    assert_eq!(Vec::from_iter(plans.values().map(|plan| plan.config.identity_headers.len())), [0, 1]);
}

#[test]
fn guard_of_one_backend_does_not_vouch_for_another() {
    let service = json!({ "protocol": "HTTP", "backendRef": { "name": "canary", "port": 80 }, "http": {} });
    let guarded = json!({ "name": "app", "port": 80, "filters": [{ "type": "ExternalAuth", "externalAuth": service }] });
    let open = json!({ "name": "app", "port": 80 });
    for (second, text) in [(&guarded, ""), (&open, "reaches Service `shop/app`")] {
        let protected = with(admin(), "", "backendRefs", json!([guarded]));
        let split = with(admin(), "", "backendRefs", json!([guarded, second]));
        assert_warns(
            &world(&[hosted("app", "a.test", &[protected]), hosted("other", "b.test", &[split])]),
            text,
        );
    }
}

/// Returns the message of a condition which says that the policy is not accepted.
fn refusal(snapshot: &Snapshot) -> String {
    let translation = translate(snapshot);
    let conditions = translation.statuses.conditions().flat_map(|of| of.conditions);
    conditions
        .filter(|said| said.kind == "Accepted" && said.reason == "Invalid")
        .map(|said| &*said.message)
        .collect()
}

#[test]
fn match_on_a_written_header_is_a_risk_unless_the_listener_removes_it() {
    let matching = with(admin(), "/matches/0", "headers", json!([{ "name": "X-User", "value": "ada" }]));
    let app = hosted("app", "a.test", &[matching]);
    for (target, text) in [("HTTPRoute/app", "matches the header `x-user`"), ("Gateway/web", "")] {
        assert_warns(&world(&[app.clone(), guard("p", target, tokens("https://login.test"))]), text);
    }
}

#[test]
fn public_issuer_is_a_risk_unless_every_rule_chooses_accounts() {
    let claim = |name| json!({ "claims": [{ "name": name, "anyOf": ["a"] }] });
    for (rules, text) in [
        (json!({ "deny": [claim("sub")] }), "anyone can get"),
        (json!({ "allow": [claim("ref")] }), "anyone can get"),
        (json!({ "allow": [claim("repository"), { "methods": ["GET"] }] }), "anyone can get"),
        (json!({ "allow": [claim("repository")] }), ""),
    ] {
        let spec = with(tokens("https://token.actions.githubusercontent.com/"), "", "authorization", rules);
        assert_warns(&world(&[guard("p", "Gateway/web", spec)]), text);
    }
}

#[test]
fn policy_without_a_check_only_serves_to_replace_another() {
    let empty = guard("p", "HTTPRoute/app", json!({}));
    let default = with(office("all", "Gateway/web"), "/spec", "replaceable", json!(true));
    assert_warns(&world(&[empty.clone(), default, hosted("other", "b.test", &[admin()])]), "");
    assert!(refusal(&world(&[empty.clone(), office("all", "Gateway/web")])).contains("has no check"));
    let requiring = hosted("app", "a.test", &[with(admin(), "", "filters", json!([required("p")]))]);
    let (translation, name) =
        (translate(&world(&[empty, requiring])), RouteName { key: key("app"), kind: RouteKind::Http });
    assert!(matches!(config(&translation, "web").routes[&name].rules[0].action, RuleAction::Fail(_)));
    let said = line(&translation.statuses.routes[&name].parents[0].conditions, "ResolvedRefs");
    assert!(said.starts_with("False/") && said.contains("has no check"), "{said}");
}

fn with_parameters() -> Value {
    let reference =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "own" } });
    with(gateway("web"), "/spec", "infrastructure", reference)
}

fn pod_targets(attributes: &str) -> Value {
    let name = |end| format!("service.beta.kubernetes.io/aws-load-balancer-{end}");
    json!({ "service": { "annotations": { name("nlb-target-type"): "ip", name("target-group-attributes"): attributes } } })
}

#[test]
fn address_list_is_invalid_where_a_default_hides_clients_and_changes_no_service() {
    let mut snapshot = world(&[with_parameters()]);
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    let mut translator = Translator::default();
    let node_port = |data_plane| json!({ "service": { "type": "NodePort" }, "dataPlane": data_plane });
    let external = json!({ "service": { "type": "ClusterIP", "externalIPs": ["192.0.2.5"] } });
    for (spec, traffic_policy, text) in [
        (json!({}), Some("Local"), ""),
        (json!({ "service": { "type": "NodePort" } }), None, "addresses of nodes"),
        (json!({ "service": { "type": "NodePort", "externalTrafficPolicy": "Local" } }), Some("Local"), ""),
        (
            json!({ "service": { "type": "NodePort", "externalTrafficPolicy": "Cluster" } }),
            Some("Cluster"),
            "",
        ),
        (node_port(json!({ "trustedProxies": ["198.51.100.0/24"] })), None, "addresses of nodes"),
        (
            node_port(
                json!({ "trustedProxies": ["10.0.0.0/8"], "clientAddress": { "from": "TrustedProxies" } }),
            ),
            None,
            "",
        ),
        (external.clone(), None, "addresses of nodes"),
        (with(external.clone(), "/service", "externalTrafficPolicy", json!("Local")), Some("Local"), ""),
        (pod_targets(""), Some("Local"), "of its load balancer"),
        (pod_targets("preserve_client_ip.enabled=true"), Some("Local"), ""),
        (
            json!({ "dataPlane": { "trustedProxies": ["0.0.0.0/0"] } }),
            Some("Local"),
            "of its trusted proxies",
        ),
    ] {
        add(&mut snapshot, resource("postern.dev/v1alpha1", "PosternParameters", "own", spec.clone()));
        snapshot.objects.remove(Kind::AccessPolicy, &key("p"));
        let before = translator.translate(&snapshot);
        add(&mut snapshot, office("p", "HTTPRoute/app"));
        let after = translator.translate(&snapshot);
        assert_eq!(after, translate(&snapshot));

        let workload = &after.plans[&key("web")].workload;
        assert_eq!(*workload, before.plans[&key("web")].workload);
        let service = workload.as_ref().and_then(|workload| workload.service.as_ref()?.spec.as_ref());
        assert_eq!(service.expect("a Service").external_traffic_policy.as_deref(), traffic_policy, "{spec}");
        let said = refusal(&snapshot);
        assert!(said.contains(text) && said.is_empty() == text.is_empty(), "{spec}: {said}");
        let served = config(&after, "web");
        let is_hidden = served.hidden_clients.values().any(|hidden| hidden.affect(&served.listeners["http"]));
        assert_eq!(is_hidden, !text.is_empty(), "{spec}");
    }
}

#[test]
fn decision_by_address_is_a_risk_where_parameters_ask_to_hide_clients() {
    let limits =
        json!({ "limits": [{ "name": "each", "key": ["client.address"], "requests": 1, "per": "1s" }] });
    let policies = [
        office("p", "HTTPRoute/app"),
        guard(
            "p",
            "Gateway/web/http",
            with(tokens("https://login.test"), "", "trustedAddresses", json!(["10.0.0.0/8"])),
        ),
        with(policy("p", &["Gateway/web"], limits), "", "kind", json!("RateLimitPolicy")),
    ];
    let via_nodes = |spec| with(spec, "", "service", json!({ "externalTrafficPolicy": "Cluster" }));
    let proxied =
        |field: &str, value| json!({ "dataPlane": { "trustedProxies": ["10.0.0.0/8"], field: value } });
    let internal = |spec| with(spec, "", "service", json!({ "type": "ClusterIP" }));
    let mut translator = Translator::default();
    for policy in policies {
        let mut snapshot = world(&[with_parameters(), policy]);
        snapshot.settings.infrastructure = Some(Infrastructure::default());
        for (spec, text) in [
            (json!({}), ""),
            (via_nodes(json!({})), "addresses of nodes"),
            (json!({ "service": { "type": "ClusterIP" } }), ""),
            (pod_targets("preserve_client_ip.enabled=false"), "of its load balancer"),
            (via_nodes(proxied("proxyProtocol", json!({}))), ""),
            (via_nodes(proxied("proxyProtocol", json!({ "ports": [443] }))), "addresses of nodes"),
            (via_nodes(proxied("clientAddress", json!({ "from": "TrustedProxies" }))), ""),
            (via_nodes(proxied("requestId", json!({}))), "addresses of nodes"),
            (internal(proxied("clientAddress", json!({ "from": "Connection" }))), ""),
            (internal(proxied("proxyProtocol", json!({}))), ""),
            (
                internal(proxied("proxyProtocol", json!({ "ports": [443] }))),
                "addresses of its trusted proxies",
            ),
            (
                internal(with(
                    proxied("clientAddress", json!({ "from": "TrustedProxies" })),
                    "/dataPlane",
                    "ingressHeaders",
                    json!({ "trustOnlyForIngresses": true }),
                )),
                "on hosts that routes can serve",
            ),
            (via_nodes(proxied("connectionsPerClient", json!(10))), "`dataPlane.connectionsPerClient`"),
        ] {
            add(&mut snapshot, resource("postern.dev/v1alpha1", "PosternParameters", "own", spec));
            assert_warns(&snapshot, text);
            assert_eq!(translator.translate(&snapshot), translate(&snapshot));
        }
    }
}

/// More routes share a backend here than one route is compared with.
#[test]
fn risks_after_each_change_equal_those_of_a_fresh_translation() {
    let redirect =
        json!({ "filters": [{ "type": "RequestRedirect", "requestRedirect": { "scheme": "https" } }] });
    let rules = [admin(), admin(), rule("/", "app"), rule("/", "app"), rule("/admin", "canary"), redirect];
    let mut most = 0;
    for (seed, names) in [(1, 2), (2, 4), (3, 48)] {
        let (mut random, mut translator) = (fastrand::Rng::with_seed(seed), Translator::default());
        let mut snapshot = world(&[gateway("second")]);
        for step in 0..300 {
            let name = format!("r{}", random.usize(..names));
            let target =
                if random.u8(..16) == 0 { "Gateway/web".into() } else { format!("HTTPRoute/{name}") };
            match random.u8(..12) {
                0 => snapshot.objects.remove(Kind::HttpRoute, &key(&name)),
                1 => snapshot.objects.remove(Kind::AccessPolicy, &key(&name)),
                2 => add(&mut snapshot, with(office(&name, &target), "/spec", "mode", json!("Audit"))),
                3 | 4 => add(&mut snapshot, office(&name, &target)),
                5 | 6 => add(&mut snapshot, guard(&name, &target, tokens("https://login.test"))),
                _ => {
                    let parents = [
                        json!({ "name": "web" }),
                        json!({ "name": "web", "port": 80 }),
                        json!({ "name": "second" }),
                    ];
                    let host = if random.bool() { "a.test" } else { "*.test" };
                    let route = hosted(&name, host, &[rules[random.usize(..rules.len())].clone()]);
                    add(&mut snapshot, with(route, "/spec", "parentRefs", json!([random.choice(parents)])));
                }
            }
            let fresh = translate(&snapshot);
            most = most.max(fresh.risks.iter().count());
            assert!(translator.translate(&snapshot) == fresh, "seed {seed}, step {step}");
        }
    }
    assert!(most > 10, "only {most} risks were generated");
}

#[test]
fn policy_that_covers_acme_challenges_warns_before_and_during_a_renewal() {
    let listeners = json!([
        { "name": "http", "port": 80, "protocol": "HTTP" },
        { "name": "https", "port": 443, "protocol": "HTTPS", "tls": { "certificateRefs": [{ "name": "pending" }] } },
    ]);
    let secure = with(gateway("web"), "/spec", "listeners", listeners);
    let token =
        with(rule("/.well-known/acme-challenge/a", "canary"), "/matches/0/path", "type", json!("Exact"));
    for (object, text) in [
        (secure, "also covers ACME challenges"),
        (hosted("solver", "a.test", &[token]), "covers this solver"),
    ] {
        let if_declined = if object["kind"] == "Gateway" { "" } else { text };
        let (mut snapshot, mut translator) = (world(&[object]), Translator::default());
        for (field, value, expected) in [
            ("mode", json!("Enforce"), text),
            ("exemptACMESolvers", json!(true), ""),
            ("exemptACMESolvers", json!(false), if_declined),
            ("exempt", json!([{ "path": { "value": "/.well-known" } }]), ""),
            ("exempt", json!([{ "hostnames": ["b.test"] }]), text),
            ("mode", json!("Audit"), ""),
        ] {
            add(&mut snapshot, with(office("office", "Gateway/web"), "/spec", field, value));
            assert_warns(&snapshot, expected);
            assert_eq!(translator.translate(&snapshot), translate(&snapshot));
        }
    }
}

#[test]
fn rules_on_claims_need_a_policy_above_that_verifies_them() {
    let rules =
        json!({ "authorization": { "deny": [{ "claims": [{ "name": "groups", "anyOf": ["guests"] }] }] } });
    let (mut snapshot, mut translator) =
        (world(&[guard("team", "HTTPRoute/app", rules)]), Translator::default());
    let (login, text) = (tokens("https://login.test"), "no policy above this one verifies");
    for (above, expected) in [
        (json!({ "csrf": {} }), text),
        (login.clone(), ""),
        (json!({ "authentication": { "anyOf": [{ "clientCertificate": {} }] } }), text),
        (with(login.clone(), "", "replaceable", json!(true)), ""),
        (with(login, "", "mode", json!("Audit")), text),
    ] {
        add(&mut snapshot, guard("login", "Gateway/web", above));
        assert_warns(&snapshot, expected);
        assert_eq!(translator.translate(&snapshot), translate(&snapshot));
    }
}
