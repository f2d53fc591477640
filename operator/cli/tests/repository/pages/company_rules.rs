//! The recipes of `docs/guides/company-rules.md`: they are valid, and the page's proof depends on its login.

use std::fs;
use std::path::Path;

use postern_support::run::postern;
use postern_support::transcript::finish;

use crate::files::read;

/// What the chart installs, and one team.
const CLUSTER: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: postern-system}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: postern-system}
spec: {}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {selector: {app: app}, ports: [{port: 80}]}
";

#[test]
fn short_login_makes_the_proof_of_the_guide_pass() {
    let page = read("docs/guides/company-rules.md");
    let blocks = Vec::from_iter(page.split("```").filter_map(|block| block.strip_prefix("yaml\n")));
    let manifests = Vec::from_iter(blocks.iter().copied().filter(|block| block.starts_with("apiVersion")));
    let test = blocks.iter().find(|block| block.starts_with("- every")).expect("the page has a test");
    assert!(manifests[0].contains("oidc") && manifests[0].lines().count() <= 25, "{}", manifests[0]);

    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("company.tests.yaml");
    fs::write(&path, test).expect("the test can be written");
    let exempt = manifests[0].replace(
        "name: postern }",
        "name: postern, exemptNamespaces: { matchLabels: { kubernetes.io/metadata.name: shop } } }",
    );
    for (recipes, code, wanted) in
        [(manifests.join("---\n"), 0, "proven"), (exempt, 1, "at Gateway shop/web")]
    {
        let mut command = postern();
        command.args(["test", "-f", "-"]).arg(&path);
        let output = finish(command, &format!("{CLUSTER}---\n{recipes}"));
        assert_eq!(output.status.code(), Some(code), "{output:?}");
        assert!(String::from_utf8_lossy(&output.stdout).contains(wanted), "{output:?}");
    }
}
