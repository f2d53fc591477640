//! A team that may read only its own namespace, and has a route on the platform's Gateway.

use postern_support::transcript::{run, transcript};

use crate::cluster::Cluster;

const SHARED: &str = r#"
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: admin, namespace: shop, generation: 1}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: shared, namespace: edge}]
  hostnames: [admin.test]
  rules:
  - matches: [{path: {type: PathPrefix, value: /}}]
    backendRefs: [{group: "", kind: Service, name: blue, port: 8080, weight: 1}]
status:
  parents:
  - controllerName: postern.dev/gateway-controller
    parentRef: {group: gateway.networking.k8s.io, kind: Gateway, name: shared, namespace: edge}
    conditions:
    - {type: Accepted, status: "True", reason: Accepted, message: Attached, observedGeneration: 1}
    - {type: postern.dev/AccessPolicyAffected, status: "False", reason: InvalidPolicy, message: The login is broken, observedGeneration: 1}
"#;

fn says(name: &str, permits: fn(&str) -> bool, line: &str) -> String {
    let usual =
        std::fs::read_to_string(postern_support::run::fixtures().join("cluster.yaml")).expect("the fixture");
    let cluster = Cluster::start(name, &(usual + SHARED), permits);
    transcript(line, &run(&format!("{line} --cluster --kubeconfig {}", cluster.kubeconfig.display()), ""))
}

#[test]
fn unreadable_gateway_is_named_once_and_never_called_missing() {
    for (line, code, expected) in [
        ("status httproute/admin", 1, "(InvalidPolicy): The login is broken"),
        ("check", 1, "The login is broken"),
        ("route https://admin.test/", 3, "answer: unknown, the Gateway for this host cannot be read"),
        ("route http://app.shop.test/", 0, "winner: shop/app"),
    ] {
        let text = says("teams-unreadable", |path| path.contains("/namespaces/shop/"), line);
        assert!(text.contains(expected) && text.contains(&format!("exit code: {code}\n")), "{text}");
        assert_eq!(text.matches("only in namespace shop").count(), 1, "{text}");
        assert!(
            text.contains("Gateway edge/shared cannot be read")
                && !text.contains("`edge/shared` in a parentRef"),
            "{text}"
        );
    }
}

#[test]
fn missing_gateway_is_still_called_missing() {
    let text = says("teams-missing", |_| true, "status httproute/admin");
    assert!(
        text.contains("`edge/shared` in a parentRef does not exist") && !text.contains("The login is broken"),
        "{text}"
    );
}

#[test]
fn lint_fails_for_a_missing_service_only_if_the_team_can_read_services() {
    let text = says("teams-lint", |path| path.contains("/namespaces/shop/"), "lint");
    assert!(text.contains("\nHTTPRoute shop/cart: status:") && text.contains("exit code: 1\n"), "{text}");
    let text = says(
        "teams-lint-unread",
        |path| path.contains("/namespaces/shop/") && !path.contains("/services"),
        "lint",
    );
    assert!(!text.contains("`shop/cart` does not exist"), "{text}");
}

#[test]
fn team_is_told_of_a_policy_of_the_class_that_it_cannot_read() {
    const WARNING: &str = "AccessPolicy platform/company of the GatewayClass applies too, and cannot be read";
    let objects = std::fs::read_to_string("tests/cli/teams/class_cluster.yaml").expect("the fixture");
    let says = |permits: fn(&str) -> bool, line: &str, input: &str| {
        let cluster = Cluster::start("teams-class", &objects, permits);
        transcript(
            line,
            &run(&format!("{line} --cluster --kubeconfig {}", cluster.kubeconfig.display()), input),
        )
    };
    let proof = "[{every: {class: internal}, expect: {protection: login}}]";
    for (line, input, of_admin) in [
        ("route http://shop.test/", "", "401"),
        ("policy", "", "platform/company"),
        ("status", "", "shop/web"),
        ("test -", proof, "proven"),
    ] {
        let text = says(|path| path.contains("/namespaces/shop/"), line, input);
        assert!(text.contains(WARNING) && !text.contains("proven"), "{text}");
        let text = says(|_| true, line, input);
        assert!(text.contains(of_admin) && !text.contains("cannot be read"), "{text}");
    }
    let text = says(|path| path.contains("/namespaces/shop/"), "status gateway/web -o json", "");
    assert!(text.contains("AccessPolicy `platform/company` applies"), "{text}");
}
