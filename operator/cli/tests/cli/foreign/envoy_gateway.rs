//! `postern from-envoy-gateway`: what it writes, and that no guard is lost.

use postern_support::folder::Folder;
use postern_support::run::{changed, fixtures};
use postern_support::transcript::{run, transcript};
use serde_json::{Value, json};

use super::{SHOP, object, outcome};
use crate::cluster::Cluster;

const ON_LEGACY: &str = "targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: legacy}]";
const ON_OLD: &str = "targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: old}]";
const OFFICE: &str = "authorization: {rules: [{action: Allow, principal: {clientCIDRs: [192.0.2.0/24]}}]}";

fn envoy(kind: &str, spec: &str) -> String {
    object(&format!("gateway.envoyproxy.io/{kind}"), spec)
}

fn security(settings: &str) -> String {
    format!("{SHOP}{}", envoy("SecurityPolicy", &format!("{ON_LEGACY}, {settings}")))
}

/// Returns the exit code and the JSON of a conversion.
fn convert(input: &str) -> (i32, Value) {
    let (code, out, err) = outcome("from-envoy-gateway -f - -o json", input);
    (code, serde_json::from_str(&out).unwrap_or_else(|_| panic!("no JSON: {err}")))
}

/// Returns the `spec` of each object of a kind in a result.
fn specs<'a>(result: &'a Value, kind: &str) -> Vec<&'a Value> {
    let objects = result["objects"].as_array().expect("a list").iter();
    objects.filter(|it| it["kind"] == kind).map(|it| &it["spec"]).collect()
}

/// Returns the input as it is after its conversion was applied.
fn applied(input: &str) -> String {
    format!("{input}\n{}", outcome("from-envoy-gateway -f -", input).1)
}

/// Asserts the verdict of the AccessPolicies on requests, each given as a client's address, a request and the verdict.
fn assert_verdicts(name: &str, input: &str, cases: &[(&str, &str, &str)]) {
    let cases = cases.iter().map(|(client, request, verdict)| {
        json!({ "request": request, "gateway": "shop/old", "client": client, "expect": { "verdict": verdict } })
    });
    let file = std::env::temp_dir().join(format!("postern-{name}-{}.json", std::process::id()));
    std::fs::write(&file, Value::from_iter(cases).to_string()).expect("a file can be written");
    let manifests = applied(input);
    let (code, out, err) = outcome(&format!("test -f - {}", file.display()), &manifests);
    std::fs::remove_file(file).expect("it was written");
    assert_eq!(code, 0, "{out}{err}{manifests}");
}

#[test]
fn common_fields_become_objects_that_postern_accepts() {
    let line = "from-envoy-gateway -f envoy-gateway.yaml";
    insta::assert_snapshot!("shop", transcript(line, &run(line, "")));
    let (code, out, err) = outcome("status -f - --quiet", &applied(&changed("envoy-gateway.yaml", &[])));
    assert_eq!((code, out.as_str()), (0, ""), "{err}");
}

#[test]
fn methods_of_authentication_keep_their_secrets_and_headers() {
    let cases = [
        (
            "basicAuth: {users: {name: staff}, forwardUsernameHeader: X-User}",
            json!({ "basic": { "secretRef": { "name": "staff", "key": ".htpasswd" }, "header": "X-User", "forwardCredential": true } }),
        ),
        (
            "apiKeyAuth: {credentialRefs: [{name: keys}], extractFrom: [{headers: [X-Key]}], sanitize: true}",
            json!({ "apiKey": { "secretRefs": [{ "name": "keys" }], "from": [{ "header": "X-Key" }], "forwardCredential": false } }),
        ),
        (
            "jwt: {providers: [{name: a, issuer: 'https://a.test', audiences: [b], remoteJWKS: {uri: 'https://a.test/k'}, \
             extractFrom: {cookies: [c]}}]}",
            json!({ "jwt": { "issuer": "https://a.test", "audiences": ["b"], "keys": { "url": "https://a.test/k" },
                "from": [{ "cookie": "c" }], "forwardCredential": true } }),
        ),
    ];
    for (settings, method) in cases {
        let (code, result) = convert(&security(settings));
        assert_eq!(
            (code, &specs(&result, "AccessPolicy")[0]["authentication"]["anyOf"]),
            (0, &json!([method])),
            "{result:#}"
        );
    }
}

#[test]
fn authorization_service_in_another_namespace_gets_a_grant() {
    let grant = "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: ReferenceGrant, metadata: {name: auth, namespace: auth}, spec: \
        {from: [{group: gateway.envoyproxy.io, kind: SecurityPolicy, namespace: shop}], to: [{group: '', kind: Service}]}}\n\
        ---\n{apiVersion: v1, kind: Service, metadata: {name: auth, namespace: auth}, spec: {ports: [{port: 80}]}}\n";
    let settings = "extAuth: {headersToExtAuth: [cookie], http: {backendRefs: [{name: auth, namespace: auth, port: 80}], path: /check}}";
    let input = security(settings) + grant;
    let (code, result) = convert(&input);
    assert_eq!(
        (code, &specs(&result, "AccessPolicy")[0]["external"]["http"]),
        (0, &json!({ "allowedHeaders": ["cookie"], "path": "/check" }))
    );
    let (code, out, _) = outcome("status -f - --quiet", &applied(&input));
    assert_eq!((code, out.as_str()), (0, ""));
}

#[test]
fn rules_of_authorization_decide_as_before() {
    let rules = "authorization: {rules: [{action: Deny, principal: {clientCIDRs: [192.0.2.66/32]}}, \
        {action: Allow, principal: {clientCIDRs: [192.0.2.0/24]}, operation: {methods: [GET]}}, \
        {action: Deny, principal: {clientCIDRs: [0.0.0.0/0]}}]}";
    let (get, post) = ("GET http://legacy.test/", "POST http://legacy.test/");
    let cases = [
        ("192.0.2.1", get, "admitted"),
        ("192.0.2.1", post, "refused"),
        ("192.0.2.66", get, "refused"),
        ("198.51.100.1", get, "refused"),
    ];
    assert_verdicts("rules", &security(rules), &cases);
    assert_verdicts("default", &security("authorization: {}"), &[("192.0.2.1", get, "refused")]);
}

#[test]
fn rules_combine_networks_with_requests_and_an_earlier_denial_wins() {
    let (get, post) = ("GET http://legacy.test/", "POST http://legacy.test/");
    let mixed = "authorization: {rules: [{action: Deny, principal: {clientCIDRs: [192.0.2.66/32]}, operation: {methods: [POST]}}, \
        {action: Allow, principal: {clientCIDRs: [192.0.2.0/24]}}, {action: Allow, principal: {headers: [{name: a, values: [b]}]}}]}";
    let cases =
        [("192.0.2.66", get, "admitted"), ("192.0.2.66", post, "refused"), ("198.51.100.1", get, "refused")];
    assert_verdicts("mixed", &security(mixed), &cases);
    let nested = "authorization: {rules: [{action: Deny, principal: {clientCIDRs: [192.0.2.0/24]}}, \
        {action: Allow, principal: {clientCIDRs: [192.0.2.1/32, 198.51.100.0/24]}}]}";
    assert_verdicts(
        "nested",
        &security(nested),
        &[("192.0.2.1", get, "refused"), ("198.51.100.1", get, "admitted")],
    );
}

#[test]
fn rules_on_requests_do_not_open_a_tcp_listener() {
    let gateway = "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: db, namespace: shop}, \
        spec: {gatewayClassName: eg, listeners: [{name: db, port: 5432, protocol: TCP}]}}\n";
    let spec = "targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: db}], authorization: {rules: [\
        {action: Allow, principal: {clientCIDRs: [192.0.2.0/24]}}, {action: Allow, principal: {headers: [{name: a, values: [b]}]}}]}";
    let (code, result) = convert(&format!("{SHOP}{}{gateway}", envoy("SecurityPolicy", spec)));
    assert_eq!(
        (code, &specs(&result, "AccessPolicy")[0]["addresses"]["allow"]),
        (1, &json!([])),
        "{result:#}"
    );
}

#[test]
fn shared_login_and_service_that_may_fail_keep_their_settings() {
    let settings = "oidc: {provider: {issuer: 'https://a.test', tokenEndpoint: 'https://a.test/t'}, clientIDRef: {name: a}, \
        clientSecret: {name: a}, cookieDomain: legacy.test, redirectURL: 'https://auth.legacy.test/back'}, \
        extAuth: {grpc: {backendRefs: [{name: a, port: 80}]}, failOpen: true, timeout: 2s}";
    let (code, result) = convert(&security(settings));
    assert_eq!(code, 0, "{result:#}");
    let spec = specs(&result, "AccessPolicy")[0];
    let login = &spec["authentication"]["anyOf"][0]["oidc"];
    assert_eq!(login["clientIDRef"]["name"], "a");
    assert_eq!(login["endpoints"]["token"], "https://a.test/t");
    assert_eq!(login["callbackURL"], "https://auth.legacy.test/back");
    assert_eq!([&spec["external"]["onFailure"], &spec["external"]["timeout"]], ["Allow", "2s"]);
}

#[test]
fn policy_of_a_route_replaces_that_of_its_gateway_unless_it_merges() {
    let above = envoy("SecurityPolicy", &format!("{ON_OLD}, {OFFICE}")).replace("name: it,", "name: office,");
    let partner = OFFICE.replace("192.0.2.0", "198.51.100.0");
    let (legacy, orders) = ("GET http://legacy.test/", "GET http://orders.test/");
    let cases = [
        ("198.51.100.1", legacy, "admitted"),
        ("192.0.2.1", legacy, "refused"),
        ("198.51.100.1", orders, "refused"),
    ];
    assert_verdicts("replaces", &(security(&partner) + &above), &cases);
    let merges = security(&format!("{partner}, mergeType: StrategicMerge")) + &above;
    assert_verdicts("merges", &merges, &[("198.51.100.1", legacy, "refused")]);
}

#[test]
fn provider_without_audiences_keeps_accepting_any_and_gets_a_verdict() {
    let (_, result) = convert(&security(
        "jwt: {providers: [{name: a, issuer: 'https://a.test', remoteJWKS: {uri: 'https://a.test/k'}}]}",
    ));
    assert_eq!(
        specs(&result, "AccessPolicy")[0]["authentication"]["anyOf"][0]["jwt"]["audiences"],
        json!(["*"])
    );
    assert!(result.to_string().contains("jwt.providers[0] without audiences"), "{result:#}");
}

#[test]
fn guard_that_cannot_be_converted_refuses_all_requests() {
    let settings = [
        "newLogin: {}",
        "basicAuth: {users: {name: staff, namespace: other}}",
        "basicAuth: {users: {name: staff}}, apiKeyAuth: {credentialRefs: [{name: keys}], extractFrom: [{headers: [a]}]}",
        "apiKeyAuth: {credentialRefs: [{name: keys}], extractFrom: [{params: [key]}]}",
        "jwt: {providers: [{name: a, remoteJWKS: {uri: 'https://a.test/k'}}]}",
        "jwt: {providers: []}",
        "jwt: {providers: [{name: a, issuer: 'https://a.test', audiences: ['*'], remoteJWKS: {uri: 'https://a.test/k'}}]}",
        "oidc: {provider: {issuer: 'https://a.test'}, clientIDRef: {name: a, namespace: other}, clientSecret: {name: a}}",
        "extAuth: {grpc: {backendRefs: [{name: a, port: 80}]}, contextExtensions: [{name: role, value: admin}]}",
        "extAuth: {http: {path: /check}}",
        "extAuth: {grpc: {backendRefs: [{name: a, port: 80}]}}, \
         authorization: {rules: [{action: Allow, principal: {headers: [{name: a, values: [b]}]}}]}",
        "basicAuth: {users: {name: staff}, forwardUsernameHeader: X-User}, \
         authorization: {rules: [{action: Allow, principal: {headers: [{name: x-user, values: [b]}]}}]}",
        "authorization: {rules: [{action: Allow, principal: {clientCIDRs: 10.0.0.0/8}}]}",
        "authorization: {rules: [{action: Allow, principal: {clientCIDRs: []}}]}",
        "authorization: {defaultAction: Allow, rules: {action: Deny}}",
        "authorization: {defaultAction: Allow, rules: [{action: Deny, cel: 'true'}]}",
        "authorization: {defaultAction: Allow, rules: [{action: Allow, principal: {clientCIDRs: [10.0.0.1/32]}}, \
         {action: Deny, principal: {clientCIDRs: [10.0.0.0/8]}}]}",
        "authorization: {defaultAction: Deny, defaultAction: Allow}",
    ];
    let mut inputs = Vec::from_iter(settings.map(security));
    inputs.extend([
        format!("{SHOP}{}", envoy("EnvoyExtensionPolicy", &format!("{ON_LEGACY}, lua: [{{inline: check}}]"))),
        format!(
            "{SHOP}{}",
            envoy("EnvoyPatchPolicy", "targetRef: {kind: GatewayClass, name: eg}, jsonPatches: [{}]")
        ),
        format!(
            "{SHOP}{}",
            envoy("ClientTrafficPolicy", &format!("{ON_OLD}, tls: {{clientValidation: {{}}}}"))
        ),
        format!("{SHOP}{}", envoy("SecurityPolcy", &format!("{ON_LEGACY}, {OFFICE}"))),
        // The list would see the address of the proxy in front.
        security(OFFICE)
            + &envoy(
                "ClientTrafficPolicy",
                &format!("{ON_OLD}, clientIPDetection: {{customHeader: {{name: a}}}}"),
            ),
    ]);
    for input in inputs {
        let (code, out, _) = outcome("from-envoy-gateway -f -", &input);
        assert!(
            code == 1 && out.contains("requests to its targets: not supported: AccessPolicy shop/it"),
            "{input}{out}"
        );
        assert_verdicts("closed", &input, &[("192.0.2.1", "GET http://legacy.test/", "refused")]);
    }
}

#[test]
fn backend_keeps_its_tls_or_is_not_converted() {
    let route =
        SHOP.replace("{name: orders, port: 80}", "{group: gateway.envoyproxy.io, kind: Backend, name: it}");
    let policy = "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: BackendTLSPolicy, metadata: {name: it, namespace: shop}, spec: \
        {targetRefs: [{group: gateway.envoyproxy.io, kind: Backend, name: it}], validation: {hostname: a.example, wellKnownCACertificates: System}}}\n";
    let with = |spec: &str| convert(&format!("{route}{policy}{}", envoy("Backend", spec)));
    let (code, result) = with("endpoints: [{fqdn: {hostname: b.example, port: 443}}]");
    assert_eq!(
        (code, &specs(&result, "XBackend")[0]["tls"]["validation"]["hostname"]),
        (0, &json!("a.example"))
    );
    for spec in [
        "endpoints: [{ip: {address: 192.0.2.1, port: 443}}]",
        "type: DynamicResolver",
        "endpoints: [{unix: {path: /a}}]",
    ] {
        let (code, result) = with(spec);
        let written = ["XBackend", "Service", "HTTPRoute"].map(|kind| specs(&result, kind).len());
        assert_eq!((code, written), (1, [0; 3]), "{spec}");
    }
}

#[test]
fn tls_settings_become_options_of_the_listeners_that_they_target() {
    let listeners = "{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}}, \
        {name: b, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}}";
    let spec = "targetRef: {kind: Gateway, name: old, sectionName: b}, \
        tls: {minVersion: '1.3', alpnProtocols: [http/1.1], ecdhCurves: [X25519MLKEM768, P-256]}";
    let (_, result) = convert(
        &(SHOP.replace("{name: admin, port: 81, protocol: HTTP}", listeners)
            + &envoy("ClientTrafficPolicy", spec)),
    );
    let listeners = &specs(&result, "Gateway")[0]["listeners"];
    assert_eq!(listeners[1]["tls"]["options"], Value::Null);
    assert_eq!(
        listeners[2]["tls"]["options"],
        json!({
            "postern.dev/tls-min-version": "1.3", "postern.dev/alpn": "http/1.1",
            "postern.dev/tls-groups": "X25519MLKEM768,P-256",
        })
    );
}

#[test]
fn gateway_whose_proxy_settings_are_missing_is_not_accepted() {
    let input = changed(
        "envoy-gateway.yaml",
        &[("name: proxy, namespace: envoy}\nspec:\n  logging", "name: other}\nspec:\n  logging")],
    );
    let (code, out, _) = outcome("status -f - --quiet", &applied(&input));
    assert!(code == 1 && out.contains("Gateway shop/web: Accepted is False (InvalidParameters)"), "{out}");
}

#[test]
fn internal_service_gets_no_settings_of_a_load_balancer() {
    let input = changed(
        "envoy-gateway.yaml",
        &[("type: NodePort", "type: ClusterIP, loadBalancerClass: a.example/b")],
    );
    assert_eq!(specs(&convert(&input).1, "PosternParameters")[0]["service"], json!({ "type": "ClusterIP" }));
}

#[test]
fn policy_with_a_syntax_error_stops_the_conversion() {
    let (code, out, err) = outcome("from-envoy-gateway -f -", &security("basicAuth: {users: ["));
    assert!(code == 3 && out.is_empty() && err.contains("a guard could be lost"), "{code}: {out}{err}");
}

#[test]
fn policy_that_the_user_wrote_is_not_overwritten() {
    let own = object("postern.dev/AccessPolicy", &format!("{ON_OLD}, addresses: {{deny: [10.0.0.0/8]}}"));
    let input = security(OFFICE) + &own;
    for input in [applied(&input), input] {
        assert_eq!(convert(&input).1["objects"][0]["metadata"]["name"], "it-2");
    }
}

#[test]
fn text_of_the_input_cannot_leave_a_comment() {
    let (_, out, _) = outcome("from-envoy-gateway -f -", &security(r#""a\nkind: Secret\u2028b": 1"#));
    assert!(out.contains("a kind: Secret b: not supported") && !out.contains("\nkind: Secret"), "{out}");
}

#[test]
fn input_without_envoy_gateway_is_an_error() {
    let (code, out, err) = outcome("from-envoy-gateway -f shop.yaml", "");
    assert!(code == 3 && out.is_empty() && err.contains("nothing to convert"), "{code}: {err}");
}

#[test]
fn cluster_is_converted_and_a_kind_that_cannot_be_read_is_an_error() {
    let objects = std::fs::read_to_string(fixtures().join("cluster.yaml")).expect("the fixture is there");
    let target = "targetRef: {kind: Gateway, name: web}";
    let manifests = format!(
        "{objects}\n{}{}",
        envoy("SecurityPolicy", &format!("{target}, {OFFICE}")),
        envoy("BackendTrafficPolicy", &format!("{target}, retry: {{}}"))
    );
    let run = |cluster: Cluster| {
        outcome(&format!("from-envoy-gateway --cluster --kubeconfig {}", cluster.kubeconfig.display()), "")
    };
    let (code, out, err) = run(Cluster::start("envoy", &manifests, |_| true));
    assert!(
        code == 0 && out.contains("kind: AccessPolicy") && out.contains("kind: TrafficPolicy"),
        "{out}{err}"
    );
    let (code, out, err) =
        run(Cluster::start("envoy-closed", &manifests, |path| !path.contains("securitypolicies")));
    assert!(
        code == 3 && out.is_empty() && err.contains("you lack permission to list SecurityPolicy"),
        "{out}{err}"
    );
}

#[test]
fn policy_that_only_helm_or_kustomize_can_render_is_an_error() {
    let policy = envoy("SecurityPolicy", &format!("{ON_LEGACY}, {OFFICE}"));
    let files = [("shop.yaml", SHOP), ("chart/Chart.yaml", "name: chart\n")];
    let folder = Folder::with("envoy-unrendered", &files);
    let line = format!("from-envoy-gateway -f {}", folder.0.display());
    assert!(!outcome(&line, "").2.contains("is not converted"));
    folder
        .write("chart/templates/login.yaml", format!("{{{{ if .Values.login }}}}\n{policy}{{{{ end }}}}\n"));
    folder.write("chart/values.yaml", "extraObjects:\n- name: login\n  kind: SecurityPolicy\n");
    let (code, _, err) = outcome(&line, "");
    let names = ["login.yaml` has a policy of Envoy Gateway", "values.yaml` has a policy of Envoy Gateway"];
    assert!(code == 1 && names.iter().all(|it| err.contains(it)), "{code}: {err}");
}

#[test]
fn patterns_of_headers_are_announced_or_close_the_targets() {
    let copying = |entry| {
        convert(&security(&format!(
            "extAuth: {{http: {{backendRefs: [{{name: auth, port: 80}}], headersToBackend: [{entry}]}}}}"
        )))
    };
    let (code, result) = copying("x-id-*");
    assert_eq!(
        specs(&result, "AccessPolicy")[0]["external"]["http"]["allowedResponseHeaders"],
        json!(["x-id-*"])
    );
    assert!(code == 1 && result.to_string().contains("all headers with that prefix"), "{result}");
    assert_eq!(specs(&copying("x-id-.*").1, "AccessPolicy")[0]["addresses"], json!({ "allow": [] }));
    let (code, result) = convert(&security("cors: {allowHeaders: [x-id-*, x-user]}"));
    assert_eq!(
        specs(&result, "HTTPRoute")[0]["rules"][0]["filters"][0]["cors"]["allowHeaders"],
        json!(["x-user"])
    );
    assert!(code == 1 && result.to_string().contains("name each header in full"), "{result}");
}

#[test]
fn grpc_checks_and_the_age_of_connections_are_kept() {
    let checks = envoy(
        "BackendTrafficPolicy",
        &format!("{ON_LEGACY}, healthCheck: {{active: {{type: GRPC, grpc: {{service: a.B}}}}}}"),
    );
    let age = envoy(
        "ClientTrafficPolicy",
        &format!("{ON_OLD}, connection: {{connectionLimit: {{maxConnectionDuration: 5m}}}}"),
    );
    let (_, result) = convert(&format!("{SHOP}{checks}{age}"));
    let active = json!({ "grpc": { "service": "a.B" }, "interval": "3s", "successes": 1 });
    assert_eq!(specs(&result, "BackendPolicy")[0]["health"]["active"], active, "{result:#}");
    assert_eq!(specs(&result, "PosternParameters")[0]["dataPlane"]["connectionAge"], "5m", "{result:#}");
}

#[test]
fn fallback_beside_one_backend_becomes_its_standby_and_never_an_ordinary_backend() {
    let input = |others: &str| {
        let references = format!("[{{group: gateway.envoyproxy.io, kind: Backend, name: it}}, {others}]");
        SHOP.replace("[{name: orders, port: 80}]", &references)
            + &envoy("Backend", "fallback: true, endpoints: [{ip: {address: 192.0.2.1, port: 81}}]")
    };
    let pair = input("{name: orders, port: 80}");
    assert_eq!(specs(&convert(&pair).1, "BackendPolicy").len(), 1, "two routes share it");
    let (_, table, errors) = outcome("table -f -", &applied(&pair));
    assert!(table.contains("shop/orders:80 (standby shop/backend-it:81)"), "{table}{errors}");

    let (code, result) = convert(&input("{name: orders, port: 80}, {name: other, port: 80}"));
    assert!(
        specs(&result, "BackendPolicy").is_empty() && specs(&result, "HTTPRoute").is_empty(),
        "{result:#}"
    );
    assert!(code == 1 && result.to_string().contains("only beside one other backend"), "{result:#}");
}

#[test]
fn fallback_is_not_converted_where_no_standby_works() {
    let standby = envoy("Backend", "fallback: true, endpoints: [{ip: {address: 192.0.2.1, port: 81}}]");
    let pair = |more: &str| {
        format!(
            "[{{group: gateway.envoyproxy.io, kind: Backend, name: it{more}}}, {{name: orders, port: 80{more}}}]"
        )
    };
    let filtered = |spec: &str| {
        let filters = ", filters: [{type: ExtensionRef, extensionRef: {group: gateway.envoyproxy.io, kind: HTTPRouteFilter, name: it}}]";
        SHOP.replace("[{name: orders, port: 80}]", &pair(filters)) + &envoy("HTTPRouteFilter", spec)
    };
    let layer4 = |kind: &str| {
        let head = format!(
            "apiVersion: gateway.networking.k8s.io/v1, kind: {kind}, metadata: {{name: it, namespace: shop}}"
        );
        format!(
            "{SHOP}\n---\n{{{head}, spec: {{parentRefs: [{{name: old}}], rules: [{{backendRefs: {}}}]}}}}\n",
            pair("")
        )
    };
    for (input, is_converted) in [
        (layer4("TCPRoute"), true),
        (layer4("UDPRoute"), false),
        (
            filtered(
                "urlRewrite: {path: {type: ReplaceRegexMatch, replaceRegexMatch: {pattern: a, substitution: b}}}",
            ),
            true,
        ),
        (filtered("credentialInjection: {overwrite: true, credential: {valueRef: {name: key}}}"), false),
    ] {
        let (_, result) = convert(&(input + &standby));
        assert_eq!(specs(&result, "BackendPolicy").len(), usize::from(is_converted), "{result:#}");
        assert_eq!(result.to_string().contains("neither for UDP nor"), !is_converted, "{result:#}");
    }
}

#[test]
fn named_proxies_keep_the_source_of_the_clients_address() {
    for (settings, field, value) in [
        (
            "clientIPDetection: {xForwardedFor: {numTrustedHops: 2}}",
            "clientAddress",
            json!({ "from": "Hops", "hops": 2 }),
        ),
        (
            "clientIPDetection: {customHeader: {name: X-Ip}}",
            "clientAddress",
            json!({ "from": "Header", "header": "X-Ip" }),
        ),
        ("proxyProtocol: {optional: true}", "proxyProtocol", json!({ "optional": true })),
        ("proxyProtocol: {}", "proxyProtocol", json!({ "optional": false })),
    ] {
        let input = format!("{SHOP}{}", envoy("ClientTrafficPolicy", &format!("{ON_OLD}, {settings}")));
        let (code, _, err) = outcome("from-envoy-gateway -f -", &input);
        assert!(code == 1 && err.contains("--trusted-proxies"), "{err}");
        let (code, out, _) = outcome("from-envoy-gateway -f - -o json --trusted-proxies 10.0.0.0/8", &input);
        let result = serde_json::from_str(&out).expect("JSON");
        let expected = json!({ "trustedProxies": ["10.0.0.0/8"], field: value });
        assert_eq!((code, &specs(&result, "PosternParameters")[0]["dataPlane"]), (0, &expected), "{out}");
    }
}

#[test]
fn traffic_settings_of_a_route_replace_those_of_its_gateway() {
    let settings = "retry: {retryOn: {triggers: [reset]}}, compressor: [{type: Gzip}], timeout: {http: {requestTimeout: 5s}}";
    let above =
        envoy("BackendTrafficPolicy", &format!("{ON_OLD}, {settings}")).replace("name: it", "name: all");
    let input = format!(
        "{SHOP}{above}{}",
        envoy("BackendTrafficPolicy", &format!("{ON_LEGACY}, useClientProtocol: true"))
    );
    assert_eq!(convert(&input).0, 0);
    let (_, unseen) = convert(&input.replace("HTTPRoute, name: legacy", "HTTPRoute, name: chart"));
    assert_eq!(specs(&unseen, "TrafficPolicy")[1]["retry"], json!({ "attempts": 0 }));
    for (host, is_inherited) in [("orders", true), ("legacy", false)] {
        let (_, out, err) =
            outcome(&format!("route -f - --gateway shop/old GET http://{host}.test/"), &applied(&input));
        for part in ["resets, timeouts", "gzip", "request 5s"] {
            assert_eq!(out.contains(part), is_inherited, "{part}: {out}{err}");
        }
        assert_ne!(out.contains("the client's version of HTTP"), is_inherited, "{out}");
    }
}

#[test]
fn rule_that_postern_refuses_is_not_supported() {
    let input =
        SHOP.replace("rules: [{", "rules: [{matches: [{path: {type: RegularExpression, value: '('}}], ");
    let (code, _, err) = outcome("from-envoy-gateway -f -", &input);
    assert!(code == 1 && err.contains("HTTPRoute shop/legacy: rules: not supported"), "{err}");
}

#[test]
fn cookie_domain_may_begin_with_a_dot() {
    let login = "oidc: {provider: {issuer: 'https://a.test'}, clientIDRef: {name: a}, clientSecret: {name: a}, \
                 cookieDomain: .legacy.test, redirectURL: 'https://auth.legacy.test:8443/back'}";
    let (code, result) = convert(&security(login));
    let method = &specs(&result, "AccessPolicy")[0]["authentication"]["anyOf"][0]["oidc"];
    assert_eq!((code, &method["session"]["cookieDomain"]), (0, &json!("legacy.test")), "{result:#}");
    assert_eq!(method["callbackURL"], "https://auth.legacy.test:8443/back");
}

#[test]
fn log_format_becomes_a_template() {
    let class = "gatewayclass-controller, parametersRef: {group: gateway.envoyproxy.io, kind: EnvoyProxy, name: it, namespace: shop}";
    for (format, expected, template) in [
        (
            "text: '[%START_TIME%] %REQ(:METHOD)% %DURATION%ms 5%%'",
            0,
            "[${postern_start_time}] ${request_method} ${postern_milliseconds}ms 5%",
        ),
        (
            "json: {agent: '%REQ(USER-AGENT)%', code: '%RESPONSE_CODE%'}",
            0,
            r#"{"agent":"${http_user_agent}","code":${status}}"#,
        ),
        (
            "text: '%START_TIME(%s)% %REQ(COOKIE)% $host %RESPONSE_FLAGS% %('",
            1,
            "- - -host ${postern_reason} %(",
        ),
    ] {
        let proxy = envoy(
            "EnvoyProxy",
            &format!("telemetry: {{accessLog: {{settings: [{{format: {{{format}}}}}]}}}}"),
        );
        let (code, result) = convert(&(SHOP.replace("gatewayclass-controller", class) + &proxy));
        let log = &specs(&result, "PosternParameters")[0]["telemetry"]["accessLog"];
        assert_eq!((code, &log["template"]), (expected, &json!(template)), "{result:#}");
    }
}

#[test]
fn http3_is_kept_unless_it_reaches_other_listeners_or_none() {
    let secure = "protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}";
    let listeners =
        format!("{{name: a, port: 443, {secure}}}, {{name: b, port: 444, {secure}}}, {{name: admin");
    let shop = SHOP.replacen("{name: admin", &listeners, 1);
    let on_one = ON_OLD.replace("old}", "old, sectionName: a}");
    for (spec, expected, is_changed) in [
        (format!("{ON_OLD}, http3: {{}}"), json!({}), false),
        (format!("{ON_OLD}, http3: {{advertisedPort: 8443}}"), json!({ "advertisedPort": 8443 }), true),
        (format!("{ON_OLD}, http3: {{}}, tls: {{alpnProtocols: [http/1.1]}}"), json!({}), true),
        (format!("{on_one}, http3: {{}}"), json!({}), true),
        (format!("{ON_OLD}, http3: {{}}, enableProxyProtocol: true"), json!({}), true),
    ] {
        let (_, result) = convert(&format!("{shop}{}", envoy("ClientTrafficPolicy", &spec)));
        assert_eq!(specs(&result, "PosternParameters")[0]["dataPlane"]["http3"], expected, "{result:#}");
        assert_eq!(result.to_string().contains("HTTP/3"), is_changed, "{result:#}");
    }
}
