//! `status`, `lint` and `check` report what other implementations would apply to the objects that Postern serves.

use postern_support::run::fixtures;

use super::{SHOP, object, outcome};
use crate::cluster::Cluster;

const SECURITY: &str = "gateway.envoyproxy.io/SecurityPolicy";
const ON_ORDERS: &str = "targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: orders}]";
const COMMANDS: [&str; 4] = ["status", "status --quiet", "lint", "check"];

fn login(targets: &str) -> String {
    object(SECURITY, &format!("{targets}, basicAuth: {{users: {{name: staff}}}}"))
}

fn assert_fails(input: &str, text: &str) {
    for command in COMMANDS {
        let (code, out, _) = outcome(&format!("{command} -f -"), input);
        assert!(
            code == 1 && out.contains(text),
            "{command} exits with {code}, and lacks `{text}`:\n{out}\n{input}"
        );
    }
}

fn assert_passes(input: &str) {
    for command in COMMANDS {
        let (code, out, err) = outcome(&format!("{command} -f -"), input);
        assert!(
            code == 0 && !out.contains("Postern serves"),
            "{command} exits with {code}:\n{out}{err}\n{input}"
        );
    }
}

#[test]
fn guard_of_any_vendor_on_a_served_object_fails_every_command() {
    let closed = "equests are refused, because Postern cannot apply";
    let cases = [
        (login(ON_ORDERS), closed),
        (login("targetRef: {kind: Gateway, name: web, sectionName: http}"), closed),
        (login("targetSelectors: [{kind: HTTPRoute, matchLabels: {login: staff}}]"), closed),
        (
            login("targetSelectors: [{kind: HTTPRoute, matchExpressions: [{key: login, operator: Exists}]}]"),
            closed,
        ),
        (
            login("targetSelectors: [{kind: HTTPRoute, namespaces: {from: All}}]").replace("shop", "infra"),
            "Postern serves HTTPRoute shop/orders without this policy",
        ),
        (object("gateway.kgateway.dev/TrafficPolicy", &format!("{ON_ORDERS}, extAuth: {{}}")), closed),
        (object("kuadrant.io/AuthPolicy", "targetRef: {kind: HTTPRoute, name: orders}, rules: {}"), closed),
        (
            object(
                "gateway.nginx.org/ClientSettingsPolicy",
                "targetRef: {kind: Gateway, name: web}, body: {}",
            ),
            closed,
        ),
        (
            object(
                "security.istio.io/AuthorizationPolicy",
                "selector: {matchLabels: {istio.io/gateway-name: web}}",
            ),
            closed,
        ),
        (
            object(
                "networking.gke.io/GCPBackendPolicy",
                "targetRef: {kind: Service, name: orders}, default: {iap: {}}",
            ),
            closed,
        ),
        (object("unknown.example/Firewall", &format!("{ON_ORDERS}, level: 3")), closed),
    ];
    for (policy, text) in cases {
        assert_fails(&format!("{SHOP}{policy}"), text);
    }
}

#[test]
fn guard_on_the_other_gateway_of_a_served_route_is_reported() {
    let text = "cannot apply SecurityPolicy `shop/it` of `gateway.envoyproxy.io`";
    assert_fails(&format!("{SHOP}{}", login("targetRef: {kind: Gateway, name: old}")), text);
    let cilium =
        SHOP.replace("gateway.envoyproxy.io/gatewayclass-controller", "io.cilium/gateway-controller");
    let spec =
        "endpointSelector: {matchExpressions: [{key: 'reserved:ingress', operator: Exists}]}, ingress: []";
    let policy = object("cilium.io/CiliumClusterwideNetworkPolicy", spec);
    assert_fails(&format!("{cilium}{policy}"), "without this policy of `cilium.io` on Gateway shop/old");
    assert_passes(&format!("{SHOP}{policy}"));
}

#[test]
fn policy_that_postern_does_not_bypass_is_no_finding() {
    let policies = [
        login("targetRef: {kind: HTTPRoute, name: legacy}"),
        login("targetRef: {kind: Gateway, name: old, sectionName: admin}"),
        login("targetRef: {group: networking.istio.io, kind: Gateway, name: web}"),
        login("targetSelectors: [{kind: HTTPRoute, matchLabels: {login: none}}]"),
        login("targetSelectors: [{kind: HTTPRoute}]").replace("shop", "infra"),
        object("kuadrant.io/DNSPolicy", "targetRef: {kind: Gateway, name: web}, providerRefs: []"),
        object(
            "security.istio.io/AuthorizationPolicy",
            "targetRefs: [{kind: Service, name: orders}], rules: []",
        ),
        object("flagger.app/Canary", "targetRef: {kind: Service, name: orders}, analysis: {}"),
    ];
    for policy in policies {
        assert_passes(&format!("{SHOP}{policy}"));
    }
}

#[test]
fn policy_that_is_replaced_or_ignored_is_no_finding() {
    let annotated = |text: String, annotation: &str| {
        text.replace("name: it,", &format!("name: it, annotations: {{{annotation}}},"))
    };
    assert_passes(&format!("{SHOP}{}", annotated(login(ON_ORDERS), "postern.dev/ignore-foreign: 'true'")));
    let own = object("postern.dev/AccessPolicy", &format!("{ON_ORDERS}, addresses: {{allow: [10.0.0.0/8]}}"));
    let own = annotated(own, "postern.dev/replaces: SecurityPolicy/it");
    assert_passes(&format!("{SHOP}{}{own}", login(ON_ORDERS)));
    let elsewhere = own.replace("namespace: shop", "namespace: other");
    assert_fails(&format!("{SHOP}{}{elsewhere}", login(ON_ORDERS)), "SecurityPolicy `shop/it`");
}

#[test]
fn policy_that_guards_nothing_fails_only_lint() {
    let policy = object("gateway.envoyproxy.io/BackendTrafficPolicy", &format!("{ON_ORDERS}, retry: {{}}"));
    for (command, expected) in [("status", 0), ("check", 0), ("lint", 1)] {
        let (code, out, _) = outcome(&format!("{command} -f -"), &format!("{SHOP}{policy}"));
        assert!(code == expected && out.contains("BackendTrafficPolicy shop/it"), "{command}: {code}\n{out}");
    }
}

#[test]
fn status_reports_a_guard_in_every_format_and_only_for_the_selected_objects() {
    let elsewhere =
        login("targetSelectors: [{kind: HTTPRoute, namespaces: {from: All}}]").replace("shop", "infra");
    let input = format!("{SHOP}{elsewhere}");
    let (code, out, err) = outcome("status -f - -o json", &input);
    assert!(code == 1 && err.contains("error: SecurityPolicy infra/it: Postern serves"), "{code}: {err}");
    serde_json::from_str::<serde_json::Value>(&out).expect("the output is only JSON");
    assert_eq!(outcome("status -f - httproute/orders", &input).0, 1);
    assert_eq!(outcome("status -f - gateway/web", &input).0, 0);
}

#[test]
fn annotation_of_another_implementation_is_reported() {
    let plugins = "annotations: {konghq.com/plugins: key-auth}";
    let on_route = SHOP.replace("labels: {login: staff}", plugins);
    assert_fails(&on_route, "cannot apply the annotation `konghq.com/plugins` of Kong");
    let on_service = |annotations: &str| {
        SHOP.replace(
            "namespace: shop}\nspec: {ports",
            &format!("namespace: shop, {annotations}}}\nspec: {{ports"),
        )
    };
    assert_fails(&on_service(plugins), "Service `shop/orders`");
    assert_passes(&on_service("annotations: {traefik.ingress.kubernetes.io/service.serversscheme: h2c}"));
    assert_passes(&on_route.replace("key-auth", "key-auth, postern.dev/ignore-foreign: 'true'"));
}

#[test]
fn advice_for_a_foreign_filter_is_to_replace_it() {
    let filter = "{filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: login}}], backendRefs";
    let input = SHOP.replacen("{backendRefs", filter, 1);
    assert_fails(&input, "of Postern that does the same");
    for command in COMMANDS {
        assert!(!outcome(&format!("{command} -f -"), &input).1.contains("remove it"), "{command}");
    }
}

#[test]
fn guard_in_a_cluster_is_reported_and_so_is_a_kind_that_cannot_be_read() {
    let objects = std::fs::read_to_string(fixtures().join("cluster.yaml")).expect("the fixture is there");
    let manifests = format!("{objects}\n{}", login("targetRef: {kind: Gateway, name: web}"));
    let open = Cluster::start("foreign", &manifests, |_| true);
    let closed = Cluster::start("foreign-closed", &manifests, |path| !path.contains("securitypolicies"));
    for command in ["status", "lint", "check"] {
        let run = |cluster: &Cluster| {
            outcome(&format!("{command} --cluster --kubeconfig {}", cluster.kubeconfig.display()), "")
        };
        let (code, out, _) = run(&open);
        assert!(code == 1 && out.contains("cannot apply SecurityPolicy `shop/it`"), "{command}:\n{out}");
        let (_, out, err) = run(&closed);
        let text = "you lack permission to list SecurityPolicy.gateway.envoyproxy.io objects";
        assert!(format!("{out}{err}").contains(text), "{command}:\n{out}{err}");
    }
}

#[test]
fn guard_of_an_adopted_class_is_reported() {
    let cilium =
        SHOP.replace("gateway.envoyproxy.io/gatewayclass-controller", "io.cilium/gateway-controller");
    let spec = "endpointSelector: {matchLabels: {'reserved:ingress': ''}}, ingress: []";
    let input = cilium + &object("cilium.io/CiliumClusterwideNetworkPolicy", spec);
    let (code, out, _) = outcome("status -f - --adopt-class eg", &input);
    assert!(
        code == 1 && out.contains("Postern serves Gateway shop/old without this policy"),
        "{code}: {out}"
    );
}

#[test]
fn guard_of_istio_for_a_namespace_or_for_the_pods_of_a_gateway_is_reported() {
    let istio = SHOP.replace("gateway.envoyproxy.io/gatewayclass-controller", "istio.io/gateway-controller");
    let policy = object("security.istio.io/AuthorizationPolicy", "rules: []");
    assert_fails(&format!("{istio}{policy}"), "cannot apply AuthorizationPolicy `shop/it`");
    assert_fails(&format!("{istio}{}", policy.replace("shop", "istio-system")), "on Gateway shop/old");
    assert_passes(&format!("{istio}{}", policy.replace("shop", "other")));
    assert_passes(&format!("{SHOP}{policy}"));
    let selector = "workloadSelector: {labels: {gateway.networking.k8s.io/gateway-name: web}}";
    let filter = object("networking.istio.io/EnvoyFilter", selector);
    assert_fails(&format!("{SHOP}{filter}"), "cannot apply EnvoyFilter `shop/it`");
}

#[test]
fn settings_for_clients_are_a_guard_only_if_they_can_refuse_one() {
    for (settings, is_guard) in [
        ("clientIPDetection: {xForwardedFor: {numTrustedHops: 1}}", false),
        ("clientIPDetection: {customHeader: {name: x-client, failClosed: true}}", true),
        ("tls: {minVersion: '1.2', alpnProtocols: [h2]}", false),
        ("tls: {minVersion: '1.3'}", true),
        ("tls: {clientValidation: {}}", true),
    ] {
        let spec = format!("targetRef: {{kind: Gateway, name: web}}, {settings}");
        let input = format!("{SHOP}{}", object("gateway.envoyproxy.io/ClientTrafficPolicy", &spec));
        let (code, out, _) = outcome("status -f -", &input);
        let text = if is_guard { "cannot apply ClientTrafficPolicy" } else { "Postern serves" };
        assert!(code == i32::from(is_guard) && out.contains(text), "{settings}: {code}\n{out}");
    }
}

#[test]
fn guard_that_was_converted_closes_nothing_while_it_still_exists() {
    let on = |kind: &str, name: &str| {
        format!("targetRefs: [{{group: gateway.networking.k8s.io, kind: {kind}, name: {name}}}]")
    };
    let (on_old, on_legacy) = (on("Gateway", "old"), on("HTTPRoute", "legacy"));
    for policy in [
        login(&on_old),
        object(SECURITY, &format!("{on_legacy}, authorization: {{defaultAction: Allow}}")),
        object(
            "gateway.envoyproxy.io/EnvoyExtensionPolicy",
            &format!("{on_legacy}, lua: [{{type: Inline, inline: a}}]"),
        ),
        object(
            "gateway.envoyproxy.io/BackendTrafficPolicy",
            &format!("{on_legacy}, faultInjection: {{delay: {{fixedDelay: 1s}}}}"),
        ),
    ] {
        let input = format!("{SHOP}{policy}");
        let applied = format!("{input}\n{}", outcome("from-envoy-gateway -f -", &input).1);
        let (_, out, _) = outcome("status -f -", &applied);
        assert!(out.contains("legacy") && !out.contains("Postern cannot apply"), "{out}{applied}");
    }
}
