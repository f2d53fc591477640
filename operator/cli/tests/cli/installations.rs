//! `--cluster` with installations that are not the default one: other settings of the operator, and older bundles.

use postern_support::run::changed;
use postern_support::transcript::run;

use crate::cluster::Cluster;

const DEFAULT: &str = "postern.dev/gateway-controller";
/// As long as the default, so that tables have the same columns.
const OTHER: &str = "example.com/gateway-controller";
const CONTAINER: &str = "{name: operator, ";
const INGRESS: &str = "
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: old, namespace: shop, generation: 1}
spec:
  ingressClassName: postern
  tls: [{hosts: [old.shop.test], secretName: old}]
  rules:
  - host: old.shop.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: blue, port: {number: 8080}}}}]}
";

/// Returns the objects of the cluster, whose operator has a controller name and further arguments.
fn installed(controller: &str, arguments: &str) -> String {
    let container = format!("{CONTAINER}args: [operator, --controller-name={controller}, {arguments}], ");
    changed("cluster.yaml", &[(DEFAULT, controller), (CONTAINER, &container)])
}

/// Returns standard output and standard error of a command.
fn ask(cluster: &Cluster, line: &str) -> (String, String) {
    let output = run(&format!("{line} --cluster --kubeconfig {}", cluster.kubeconfig.display()), "");
    (String::from_utf8_lossy(&output.stdout).into(), String::from_utf8_lossy(&output.stderr).into())
}

#[test]
fn another_controller_name_changes_no_answer() {
    let usual = Cluster::start("name-usual", &installed(DEFAULT, ""), |_| true);
    let other = Cluster::start("name-other", &installed(OTHER, "--flag-of-a-newer-release=1"), |_| true);
    for line in ["route GET http://app.shop.test/", "status", "status -o json", "check"] {
        let (stdout, stderr) = ask(&other, line);
        assert_eq!((stdout.replace(OTHER, DEFAULT), stderr), ask(&usual, line), "{line}");
    }
}

#[test]
fn who_may_not_list_deployments_has_the_name_from_the_class_or_from_a_flag() {
    let permits: fn(&str) -> bool = |path| !path.contains("deployments");
    let is_served = |(stdout, _): (String, String)| stdout.starts_with("Gateway shop/web");
    let cluster = Cluster::start("name-flag", &installed(OTHER, ""), permits);
    assert!(!is_served(ask(&cluster, "table shop/web")));
    assert!(is_served(ask(&cluster, &format!("table shop/web --controller-name {OTHER}"))));

    let class = "kind: GatewayClass\nmetadata: {name: postern";
    let labelled = installed(OTHER, "")
        .replace(class, &format!("{class}, labels: {{app.kubernetes.io/part-of: postern}}"));
    assert!(is_served(ask(&Cluster::start("name-class", &labelled, permits), "table shop/web")));
}

#[test]
fn second_installation_is_named_and_a_deployment_without_a_class_is_ignored() {
    let second = format!(
        "
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: edge
  namespace: edge
  labels: {{app.kubernetes.io/part-of: postern, app.kubernetes.io/component: operator}}
spec: {{selector: {{}}, template: {{spec: {{containers: [{{name: operator, args: [--controller-name={OTHER}]}}]}}}}}}
"
    );
    let manifests = installed("example.com/main", "") + &second;
    let (stdout, stderr) = ask(&Cluster::start("name-stray", &manifests, |_| true), "table shop/web");
    assert!(stdout.starts_with("Gateway shop/web") && stderr.is_empty(), "{stderr}");

    let class = format!(
        "---\n{{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {{name: edge}}, spec: {{controllerName: {OTHER}}}}}"
    );
    let manifests = installed(DEFAULT, "") + &second + &class;
    let (stdout, stderr) = ask(&Cluster::start("name-second", &manifests, |_| true), "table shop/web");
    assert!(stdout.starts_with("Gateway shop/web"), "{stderr}");
    assert!(stderr.contains(&format!("use --controller-name to see those of `{OTHER}`")), "{stderr}");
}

#[test]
fn deployment_of_a_team_does_not_take_the_place_of_the_operator() {
    const OURS: &str = "zone.example/gateway-controller";
    let class = "kind: GatewayClass\nmetadata: {name: postern";
    let of_chart = format!(
        "{class}, labels: {{app.kubernetes.io/part-of: postern}}, annotations: {{meta.helm.sh/release-namespace: postern-system}}"
    );
    let installation = installed(OURS, "").replace(class, &of_chart);
    // The first is the name of another class of the cluster.
    for (name, controller) in
        [("team-other", "gateway.nginx.org/nginx-gateway-controller"), ("team-same", OURS)]
    {
        let of_team = format!(
            "apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
  namespace: a-team
  labels: {{app.kubernetes.io/part-of: postern, app.kubernetes.io/component: operator}}
spec: {{selector: {{}}, template: {{spec: {{containers: [{{name: operator, args: [--controller-name={controller}, --routes-per-namespace=1]}}]}}}}}}
---
{installation}"
        );
        let (table, stderr) = ask(&Cluster::start(name, &of_team, |_| true), "table shop/web");
        assert!(table.contains("shop/app rule") && table.contains("shop/cart rule"), "{table}{stderr}");
    }
}

#[test]
fn quotas_of_the_operator_apply() {
    let routes = |name, arguments| {
        let (table, _) =
            ask(&Cluster::start(name, &installed(DEFAULT, arguments), |_| true), "table shop/web");
        ["shop/app rule", "shop/cart rule"].iter().filter(|route| table.contains(**route)).count()
    };
    assert_eq!((routes("quota-none", ""), routes("quota-one", "--routes-per-namespace=1")), (2, 1));
}

#[test]
fn ingresses_are_seen_if_the_operator_serves_them() {
    let line = "route --gateway shop/web GET http://old.shop.test/";
    let without = Cluster::start("ingress-off", &(installed(DEFAULT, "") + INGRESS), |_| true);
    assert!(!ask(&without, line).0.contains("shop/blue:8080"));
    let with = Cluster::start("ingress-on", &(installed(DEFAULT, "--ingress") + INGRESS), |_| true);
    let (stdout, stderr) = ask(&with, line);
    assert!(stdout.contains("winner: shop/ingress:old"), "{stdout}{stderr}");
    for line in ["status", "table", "lint", "check"] {
        let (stdout, stderr) = ask(&with, line);
        assert!(!stdout.is_empty() && !stderr.contains("panicked"), "{line}: {stderr}");
    }
}

#[test]
fn the_gateway_of_an_ingress_class_is_supplied_on_request_beside_the_gateways_of_a_cluster() {
    let objects = installed(DEFAULT, "--ingress") + &INGRESS.replace("name: web", "name: unseen");
    let cluster = Cluster::start("ingress-unseen", &objects, |_| true);
    for (line, is_supplied) in [("table", false), ("table --ingress", true)] {
        let (stdout, stderr) = ask(&cluster, line);
        assert!(stdout.contains("Gateway shop/web"), "{line}: {stderr}");
        assert_eq!(stdout.contains("Gateway shop/unseen"), is_supplied, "{line}: {stdout}");
    }
}

#[test]
fn lint_warns_while_another_namespace_gets_the_challenges_of_a_wildcard_ingress() {
    const WARNING: &str = "Ingress a/team: spec.rules: the ACME challenges for hosts below `*.team.example` go to HTTPRoute b/wide";
    let solver = ("{value: /}", "{type: Exact, value: /.well-known/acme-challenge/token}");
    let cases: [(&[(&str, &str)], bool); 7] = [
        (&[], true),
        (&[solver, ("  hostnames: ['*.example']\n", "")], true),
        (&[("path: /api", "path: /.well-known/acme-challenge")], false),
        (&[("'*.team.example'", "x.team.example")], false),
        (&[("'*.example'", "'*.other.example'")], false),
        (&[("{value: /}", "{value: /blog}")], false),
        (&[("namespace: b", "namespace: infra")], false),
    ];
    for (replaced, is_lost) in cases {
        let output = run("lint --ingress -f -", &changed("wildcard-ingress.yaml", replaced));
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{output:?}");
        assert_eq!(
            [WARNING, "hosts.haveOwners"].map(|text| stderr.contains(text)),
            [is_lost; 2],
            "{replaced:?}: {stderr}"
        );
    }
    for (arguments, is_lost) in [("--ingress", true), ("--ingress, --host-owners", false)] {
        let manifests = installed(DEFAULT, arguments) + "---\n" + &changed("wildcard-ingress.yaml", &[]);
        let cluster = Cluster::start("wildcard-ingress", &manifests, |_| true);
        let (_, stderr) = ask(&cluster, "lint");
        assert_eq!(stderr.contains(WARNING), is_lost, "{stderr}");
        let reaches_other = |path: &str| {
            ask(&cluster, &format!("route --gateway infra/web http://x.team.example{path}"))
                .0
                .contains("winner: b/wide")
        };
        assert_eq!(["/.well-known/acme-challenge/token", "/blog"].map(reaches_other), [is_lost, true]);
    }
}

#[test]
fn routes_are_read_in_the_version_that_an_older_bundle_serves() {
    let objects = "
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: data, namespace: shop, generation: 1}
spec: {gatewayClassName: postern, listeners: [{name: tcp, port: 5432, protocol: TCP}]}
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: TCPRoute
metadata: {name: db, namespace: shop, generation: 1}
spec: {parentRefs: [{name: data}], rules: [{backendRefs: [{name: blue, port: 8080}]}]}
";
    let manifests = changed("cluster.yaml", &[("v1.7.0", "v1.5.1")]) + objects;
    let cluster = Cluster::start("bundle", &manifests, |_| true);
    let (stdout, stderr) = ask(&cluster, "route --tcp 5432");
    assert!(stdout.contains("shop/blue:8080"), "{stdout}{stderr}");
    assert!(ask(&cluster, "check").0.contains(" v1.5.1\n"), "no channel is claimed");
}

#[test]
fn watched_namespaces_decide_what_is_shown_and_where_permissions_are_needed() {
    for (namespace, is_shown) in [("shop", true), ("stall", false)] {
        let manifests = installed(DEFAULT, &format!("--watch-namespace={namespace}"));
        let cluster = Cluster::start("watched", &manifests, |asked| !asked.contains(" list httproutes"));
        let (stdout, stderr) = ask(&cluster, "table shop/web");
        assert_eq!(stdout.starts_with("Gateway shop/web"), is_shown, "{stdout}");
        assert!(stderr.contains(&format!("it watches {namespace}")), "{stderr}");
        let (stdout, _) = ask(&cluster, "check -o json");
        assert!(stdout.contains(&format!("in namespace {namespace}: restore its Roles")), "{stdout}");
    }
}

#[test]
fn alias_of_a_service_that_may_not_be_read_is_assumed_to_be_valid() {
    let green = "{name: green, namespace: shop}\nspec: {";
    let alias = format!("{green}type: ExternalName, externalName: api.other.svc, ");
    let permits = |path: &str| !path.ends_with("/v1/services") && !path.ends_with("/referencegrants");
    let cluster = Cluster::start("alias", &changed("cluster.yaml", &[(green, &alias)]), permits);
    let (stdout, _) = ask(&cluster, "table shop/web");
    assert!(stdout.contains("other/api:8080"), "{stdout}");
}
