//! A guard of another implementation closes exactly what it is meant to protect.

use postern_api::manifest::{self, Placed, Placement, Source};
use postern_config::{Filter, RuleAction};
use postern_translate::snapshot::Snapshot;
use postern_translate::{Translator, translate};
use postern_translate_support::render;

/// `web` is Postern's Gateway, and `old` another's. `orders` and `db` have both as parents.
const SHOP: &str = "
{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: postern},
  spec: {controllerName: postern.dev/gateway-controller}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web, namespace: shop}, spec: {gatewayClassName: postern,
  allowedListeners: {namespaces: {from: Same}}, listeners: [{name: http, port: 80, protocol: HTTP}, {name: tcp, port: 5432, protocol: TCP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: ListenerSet, metadata: {name: more, namespace: shop},
  spec: {parentRef: {name: web}, listeners: [{name: extra, port: 81, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: old, namespace: infra}, spec: {gatewayClassName: eg,
  listeners: [{name: shop, port: 80, protocol: HTTP, hostname: orders.test}, {name: wiki, port: 80, protocol: HTTP, hostname: wiki.test}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: orders, namespace: shop, labels: {login: staff}},
  spec: {parentRefs: [{name: web}, {name: old, namespace: infra}], hostnames: [orders.test], rules: [
    {name: admin, matches: [{path: {value: /admin}}], backendRefs: [{name: admin, port: 80}]}, {backendRefs: [{name: app, port: 80}]}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: blog, namespace: shop},
  spec: {parentRefs: [{name: web}], hostnames: [blog.test], rules: [{backendRefs: [{name: app, port: 80}]}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: TCPRoute, metadata: {name: db, namespace: shop},
  spec: {parentRefs: [{name: web}, {name: old, namespace: infra}], rules: [{backendRefs: [{name: app, port: 80}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: app, namespace: shop}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: admin, namespace: shop}, spec: {ports: [{name: web, port: 80}, {name: other, port: 81}]}}
";
const INGRESS: &str = "---
{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: own}, spec: {controller: postern.dev/ingress-controller,
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: wiki, namespace: shop}, spec: {ingressClassName: own,
  rules: [{host: wiki.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}}
";
const IGNORE: &str = "postern.dev/ignore-foreign: 'true'";
const LOGIN: &str = "basicAuth: {users: {name: staff}}";
const ADDRESSES: &str = "authorization: {defaultAction: Deny}";
const ORDERS: &str = "orders/0 orders/1";

fn policy(kind: &str, namespace: &str, spec: &str) -> String {
    let (group, kind) = kind.split_once('/').expect("a group and a kind");
    format!(
        "---\n{{apiVersion: {group}/v1, kind: {kind}, metadata: {{name: it, namespace: {namespace}}}, spec: {{{spec}}}}}\n"
    )
}

fn security(namespace: &str, target: &str, settings: &str) -> String {
    policy(
        "gateway.envoyproxy.io/SecurityPolicy",
        namespace,
        &format!("targetRefs: [{{{target}}}], {settings}"),
    )
}

fn annotated(text: &str, name: &str, annotations: &str) -> String {
    let metadata = format!("metadata: {{name: {name},");
    assert!(text.contains(&metadata), "{name}");
    text.replace(&metadata, &format!("{metadata} annotations: {{{annotations}}},"))
}

fn snapshot(text: &str) -> Snapshot {
    let source = Source { name: "all.yaml".into(), text: text.into() }.into();
    let loaded = manifest::load(&[Placed {
        source,
        placement: Placement { reads_ingresses: true, ..Placement::default() },
    }]);
    assert!(loaded.errors.is_empty(), "{:#?}", loaded.errors);
    let mut snapshot = Snapshot { objects: loaded.objects, ..Snapshot::default() };
    snapshot.settings.hosts.ingresses = true;
    snapshot
}

/// Returns the listeners, rules and TCPRoutes that forward nothing.
fn closed(snapshot: &Snapshot) -> String {
    let translation = translate(snapshot);
    let config = &translation.plans.values().next().expect("the Gateway").config;
    let mut closed = Vec::new();
    for name in ["http", "tcp", "shop/more/extra"] {
        if config.listeners.get(name).is_none_or(|it| matches!(it.filters.first(), Some(Filter::Fail(_)))) {
            closed.push(name.to_owned());
        }
    }
    for (name, route) in &config.routes {
        let forwards = |action: &RuleAction| matches!(action, RuleAction::Forward { backends, .. } if !backends.is_empty());
        let failing = route.rules.iter().filter(|rule| !forwards(&rule.action));
        closed.extend(failing.map(|rule| format!("{}/{}", name.key.name, rule.index)));
    }
    let refusing = config.layer4_routes.iter().filter(|(_, route)| route.backends.is_empty());
    closed.extend(refusing.map(|(name, _)| name.key.name.clone()));
    closed.join(" ")
}

/// Returns manifests, each with what they close.
fn cases() -> Vec<(String, &'static str)> {
    let with = |policy: String| format!("{SHOP}{policy}");
    let on_orders = security("shop", "kind: HTTPRoute, name: orders", LOGIN);
    let selector = format!(
        "targetSelectors: [{{kind: HTTPRoute, matchLabels: {{login: staff}}, namespaces: {{from: All}}}}], {LOGIN}"
    );
    let selecting = |namespace| policy("gateway.envoyproxy.io/SecurityPolicy", namespace, &selector);
    let own = |namespace| {
        let spec = "targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: orders}], addresses: {allow: [10.0.0.0/8]}";
        let own = policy("postern.dev/AccessPolicy", namespace, spec).replace("/v1,", "/v1alpha1,");
        annotated(&own, "it", "postern.dev/replaces: SecurityPolicy/it")
    };
    let iap = |port| {
        let spec =
            format!("targetRef: {{kind: Service, name: admin, sectionName: {port}}}, default: {{iap: {{}}}}");
        policy("networking.gke.io/GCPBackendPolicy", "shop", &spec)
    };
    let of_tokens =
        |principal: &str| format!("jwt: {{}}, authorization: {{rules: [{{principal: {{{principal}}}}}]}}");
    let istio = |spec: &str| policy("security.istio.io/AuthorizationPolicy", "shop", spec);
    let (plugins, ingress) = ("konghq.com/plugins: key-auth", format!("{SHOP}{INGRESS}"));
    vec![
        (SHOP.into(), ""),
        (with(on_orders.clone()), ORDERS),
        (with(annotated(&on_orders, "it", IGNORE)), ""),
        (with(on_orders.clone() + &own("other")), ORDERS),
        (with(on_orders + &own("shop")), ""),
        (with(security("shop", "kind: HTTPRoute, name: orders, sectionName: admin", LOGIN)), "orders/0"),
        (with(security("shop", "kind: HTTPRoute, name: orders, sectionName: amdin", LOGIN)), ORDERS),
        (with(security("shop", "kind: HTTPRoute, name: orders", "cors: {allowOrigins: ['*']}")), ""),
        (with(security("other", "kind: HTTPRoute, name: orders, namespace: shop", LOGIN)), ""),
        (with(security("other", "kind: Gateway, name: web, namespace: shop", LOGIN)), ""),
        (with(selecting("other")), ""),
        (with(selecting("shop")), ORDERS),
        (with(selecting("shop")).replacen("{login: staff}", "{login: none}", 1), ""),
        (with(security("shop", "kind: TCPRoute, name: db", ADDRESSES)), "db"),
        (with(security("shop", "kind: Gateway, name: web", LOGIN)), "http shop/more/extra"),
        (with(security("shop", "kind: Gateway, name: web", ADDRESSES)), "http tcp shop/more/extra"),
        (
            with(security("shop", "kind: Gateway, name: web", &of_tokens("jwt: {scopes: [a]}"))),
            "http shop/more/extra",
        ),
        (
            with(security("shop", "kind: Gateway, name: web", &of_tokens("clientCIDRs: [10.0.0.0/8]"))),
            "http tcp shop/more/extra",
        ),
        (
            with(policy(
                "kuadrant.io/AuthPolicy",
                "shop",
                "targetRef: {kind: Gateway, name: web}, rules: {}",
            )),
            "http shop/more/extra",
        ),
        (with(security("shop", "kind: Gateway, name: web, sectionName: http", ADDRESSES)), "http"),
        (with(security("shop", "kind: Gateway, name: web, sectionName: tcp", LOGIN)), "tcp"),
        (with(security("shop", "kind: ListenerSet, name: more", LOGIN)), "shop/more/extra"),
        (with(security("infra", "kind: Gateway, name: old", LOGIN)), ORDERS),
        (with(security("infra", "kind: Gateway, name: old", ADDRESSES)), "orders/0 orders/1 db"),
        (with(security("infra", "kind: Gateway, name: old, sectionName: shop", LOGIN)), ORDERS),
        (with(security("infra", "kind: Gateway, name: old, sectionName: wiki", LOGIN)), ""),
        (with(iap("web")), "orders/0"),
        (with(iap("other")), ""),
        (with(istio("targetRefs: [{kind: Gateway, name: web, sectionName: http}]")), "http"),
        (with(istio("targetRefs: [{kind: Gateway, name: web}], action: AUDIT, rules: []")), ""),
        (with(istio("targetRefs: [{kind: Service, name: app}], rules: []")), ""),
        (annotated(SHOP, "orders", plugins), ORDERS),
        (annotated(SHOP, "orders", &format!("{plugins}, {IGNORE}")), ""),
        (annotated(SHOP, "admin", plugins), "orders/0"),
        (annotated(SHOP, "admin", "konghq.com/protocol: http, konghq.com/upstream-policy: sticky"), ""),
        (annotated(SHOP, "orders", "konghq.com/strip-path: 'true'"), ""),
        (annotated(&ingress, "wiki", "traefik.ingress.kubernetes.io/router.priority: '1'"), ""),
        (annotated(&ingress, "wiki", "haproxy.org/auth-type: basic-auth"), "ingress:wiki:wiki.test/0"),
        (annotated(&ingress, "wiki", &format!("haproxy.org/auth-type: basic-auth, {IGNORE}")), ""),
    ]
}

#[test]
fn guard_closes_exactly_its_targets_and_a_status_names_the_way_out() {
    for (text, expected) in cases() {
        let snapshot = snapshot(&text);
        assert_eq!(closed(&snapshot), expected, "{text}");
        let statuses = render::yaml(&translate(&snapshot));
        for part in ["ForeignGuard", "postern.dev/ignore-foreign"] {
            assert_eq!(statuses.contains(part), !expected.is_empty(), "{part} in {statuses}");
        }
    }
}

#[test]
fn cached_translation_follows_guards_labels_and_replacements() {
    let mut translator = Translator::default();
    let mut last = translator.translate(&snapshot(SHOP));
    for (text, _) in cases().iter().chain(cases().iter().rev()) {
        let snapshot = snapshot(text);
        if translator.is_affected(&snapshot) {
            last = translator.translate(&snapshot);
        }
        assert_eq!(render::yaml(&last), render::yaml(&translate(&snapshot)), "{text}");
    }
}
