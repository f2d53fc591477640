//! `rights`: the operator gets along with named Secrets, and has no right that it does not use.

pub mod audit;
mod foreign;

use std::time::Duration;

use serde_json::json;

use crate::certificate::Certificate;
use crate::cluster::{Cluster, Error};
use crate::manifests;
use crate::report::Report;
use crate::script::{command, postern, roll_back, script, set_values};

const NAMESPACE: &str = "postern-rights";
/// The Secrets of the listeners, in their order: the chart has a role for the first, the operator is told to read the second
/// without one, and the third is not for it.
const SECRETS: [&str; 3] = ["named", "unbound", "other"];
/// The limit for every wait: a busy machine may take long.
const TIMEOUT: Duration = Duration::from_secs(90);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let suite = async {
        // New values restart the operator, which then finds these kinds at once.
        foreign::install(cluster, &audit::rules(cluster).await?).await?;
        let secrets = format!("rbac.secrets=named,rbac.secretNames={{{NAMESPACE}/named}}");
        set_values(
            cluster,
            &format!(
                "{secrets},operator.extraArgs={{--secrets={NAMESPACE}/unbound}},networkPolicy.dataPlanes=true"
            ),
        )
        .await?;
        let result = async {
            named_secrets(cluster, report).await?;
            all_are_used(cluster, report).await
        };
        result.await.and(foreign::remove().await).and(roll_back(cluster).await)
    };
    cluster.with_namespace(NAMESPACE, suite).await
}

async fn named_secrets(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let certificate = Certificate::generate()?;
    cluster.create_all(SECRETS.into_iter().map(|name| certificate.named_secret(NAMESPACE, name))).await?;
    cluster.apply(NAMESPACE, include_str!("fixture.yaml")).await?;
    let states = async || secrets(cluster).await;
    report
        .eventually(
            "only a named Secret is read, and listeners say why others are not",
            TIMEOUT,
            ["read", "no role", "not named"],
            states,
        )
        .await?;

    let says = String::from_utf8(command(&postern()?, "check --cluster").output().await?.stdout)?;
    let commands = says.split('`').find(|part| part.starts_with("kubectl create role"));
    report.check("`postern check` has the RoleBinding that is missing", commands.is_some(), &says);
    for command in commands.iter().flat_map(|commands| commands.split("&&")) {
        script("e2e/cluster", &Vec::from_iter(command.split_whitespace())).await?;
    }
    report.eventually("with it, the Secret is read", TIMEOUT, ["read", "read", "not named"], states).await
}

/// Returns what the listeners say of their Secrets.
async fn secrets(cluster: &Cluster) -> Result<Vec<&'static str>, Error> {
    let gateway = cluster.gateway_api("Gateway", NAMESPACE).get("web").await?;
    let listeners = gateway.data["status"]["listeners"].as_array().into_iter().flatten().take(SECRETS.len());
    let states = listeners.map(|listener| match listener["conditions"].to_string() {
        text if text.contains("is not one of the Secrets") => "not named",
        text if text.contains("cannot be read") => "no role",
        text if text.contains("InvalidCertificateRef") => "invalid",
        _ => "read",
    });
    Ok(states.collect())
}

/// Hands the Gateway to another controller, so that its workload is deleted, and compares the roles with the audit log.
async fn all_are_used(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    cluster.address(NAMESPACE, "web").await?;
    let mut gateway = manifests::gateway("web", NAMESPACE);
    gateway["metadata"]["namespace"] = NAMESPACE.into();
    let class = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": NAMESPACE },
        "spec": { "controllerName": "example.com/other" },
    });
    cluster.apply(NAMESPACE, &class.to_string()).await?;
    cluster.change_one(gateway).await?;
    let granted = audit::granted(cluster).await?;
    let what = format!("the operator has used its {} rights, but those for rare occasions", granted.len());
    let result =
        report.eventually(what, TIMEOUT, Vec::<String>::new(), async || audit::unused(&granted)).await;
    script("e2e/cluster", &["kubectl", "delete", "gatewayclass", NAMESPACE]).await?;
    result
}
