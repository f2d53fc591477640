//! What the platform team writes: the GatewayClass, its login, grants and exemptions.

use kube::api::DynamicObject;
use serde_json::{Value, json};

use super::TIMEOUT;
use crate::cluster::{CONTROLLER, Cluster, Error, OPERATOR_NAMESPACE, observe};
use crate::manifests;
use crate::policies::fixture::{GATEWAY_API, ancestors, api, described, has, marking, object, target};
use crate::report::Report;

/// A class of the suite's own, so that its policies leave the example's Gateways alone.
pub const CLASS: &str = "teams";
/// The namespace of its parameters and policies.
pub const HOME: &str = "teams-platform";
/// The only API key that the login accepts.
pub const KEY: &str = "a-key-of-the-company-with-32-bytes-or-more";
/// Its name in the Secret. Data planes get the name as it is, and only a digest of the key.
pub const KEY_NAME: &str = "marked-holder";
/// The label of the namespaces that the login exempts.
const EXEMPT: &str = "example.com/public";

/// Returns the class, whose parameters have its name.
pub fn class() -> Value {
    let parameters =
        json!({ "group": "postern.dev", "kind": "PosternParameters", "name": CLASS, "namespace": HOME });
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": CLASS },
        "spec": { "controllerName": CONTROLLER, "parametersRef": parameters },
    })
}

/// Returns an AccessPolicy for the class.
pub fn guard(name: &str, mut spec: Value) -> Value {
    spec["targetRefs"] = target("GatewayClass", CLASS);
    object(HOME, "AccessPolicy", name, &spec)
}

/// Returns the `authentication` that accepts the API keys of the Secret `keys`.
pub fn api_keys() -> Value {
    json!({ "anyOf": [{ "apiKey": { "secretRefs": [{ "name": "keys" }] } }] })
}

/// Returns the policy that requires [`KEY`].
pub fn login() -> Value {
    let mut policy = guard("login", json!({ "authentication": api_keys() }));
    policy["spec"]["targetRefs"][0]["exemptNamespaces"] = json!({ "matchLabels": { EXEMPT: "true" } });
    policy
}

/// Returns the patch of a namespace that exempts it from the login.
pub fn exemption(namespace: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": namespace, "labels": { EXEMPT: "true" } } })
}

/// Returns the ReferenceGrant with which the Gateways of a namespace may get the Secret of the login.
pub fn grant(namespace: &str) -> Value {
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1beta1", "kind": "ReferenceGrant", "metadata": { "name": namespace },
        "spec": {
            "from": [{ "group": GATEWAY_API, "kind": "Gateway", "namespace": namespace }],
            "to": [{ "group": "", "kind": "Secret", "name": "keys" }],
        },
    })
}

/// Applies the [`grant`] for a namespace.
pub async fn grant_keys(cluster: &Cluster, namespace: &str) -> Result<(), Error> {
    cluster.apply(HOME, &grant(namespace).to_string()).await
}

/// Checks that a policy comes to have one entry in its status, which is for a class and has these conditions.
pub async fn expect(
    cluster: &Cluster,
    report: &mut Report,
    what: &str,
    policy: &Value,
    expected: &[&str],
) -> Result<(), Error> {
    let [kind, namespace, name] = ["/kind", "/metadata/namespace", "/metadata/name"]
        .map(|pointer| policy.pointer(pointer).and_then(Value::as_str).unwrap_or_default());
    let policies = api(cluster, namespace, kind);
    let holds = |found: &DynamicObject| match ancestors(found)[..] {
        [entry] => entry["ancestorRef"]["kind"] == "GatewayClass" && has(found, entry, expected),
        _ => false,
    };
    let found = observe(TIMEOUT, holds, async || Ok(policies.get(name).await?)).await?;
    report.check(what, holds(&found), described(&found));
    Ok(())
}

/// Checks that a policy beside the operator counts for the class that the chart creates by default.
pub async fn check_class_of_chart(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let spec = marking(&target("GatewayClass", manifests::CLASS), "class");
    let policy = object(OPERATOR_NAMESPACE, "TrafficPolicy", "teams", &spec);
    cluster.create_one(policy.clone()).await?;
    let what = "a policy in the operator's namespace counts for the chart's class";
    expect(cluster, report, what, &policy, &["Accepted=True/Accepted"])
        .await
        .and(cluster.delete_one(policy).await)
}
