//! Compares the roles of the chart with the audit log of the node.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::{env, fs};

use k8s_openapi::api::rbac::v1::{ClusterRole, PolicyRule, Role};
use kube::api::{Api, ListParams};
use serde_json::Value;

use crate::cluster::{Cluster, Error};

/// Rights, each as a verb and a resource: `patch gateways/status`.
type Rights = BTreeSet<String>;

/// Returns the rules of the operator's roles.
pub async fn rules(cluster: &Cluster) -> Result<Vec<PolicyRule>, Error> {
    let ours = ListParams::default().labels("app.kubernetes.io/part-of=postern");
    let wide = Api::<ClusterRole>::all(cluster.client.clone()).list(&ours).await?;
    let narrow = Api::<Role>::all(cluster.client.clone()).list(&ours).await?;
    // The roles for teams, and those that extend `view` and `edit`, are for users.
    let wide = wide.into_iter().filter(|role| {
        let mut labels = role.metadata.labels.iter().flatten();
        labels.all(|(key, value)| !key.contains("aggregate-to") && value != "team-role")
    });
    let rules = wide.map(|role| role.rules).chain(narrow.into_iter().map(|role| role.rules));
    Ok(rules.flatten().flatten().collect())
}

/// Returns what the roles of the chart permit.
pub async fn granted(cluster: &Cluster) -> Result<Rights, Error> {
    let mut rights = Rights::new();
    for rule in rules(cluster).await? {
        for resource in rule.resources.iter().flatten() {
            rights.extend(rule.verbs.iter().map(|verb| format!("{verb} {resource}")));
        }
    }
    if rights.is_empty() { Err("the chart has no roles".into()) } else { Ok(rights) }
}

/// Returns the rights that were not used since the node came up, without those for occasions that no suite can bring about at will.
pub fn unused(granted: &Rights) -> Result<Vec<String>, Error> {
    let is_rare = |right: &&String| match right.split_once(' ') {
        // An object is read again when somebody else has written it just before its status.
        Some(("get", resource)) => granted.contains(&format!("patch {resource}/status")),
        // The authority is renewed after months, and an Event is patched when it recurs.
        Some(("update", "secrets") | ("patch", "events")) => true,
        _ => false,
    };
    Ok(granted.difference(&used()?).filter(|right| !is_rare(right)).cloned().collect())
}

/// Returns the operator's requests since the node came up. Fails in any cluster but that of `e2e/cluster`.
pub fn events() -> Result<impl Iterator<Item = Value>, Error> {
    let path = Path::new(&env::var("KUBECONFIG")?).with_file_name("../log/audit.json");
    let log = fs::File::open(&path)
        .map_err(|error| format!("{}: {error}: this needs the node of e2e/cluster", path.display()))?;
    // The last line may be incomplete.
    Ok(BufReader::new(log)
        .lines()
        .map_while(Result::ok)
        .filter_map(|line| serde_json::from_str::<Value>(&line).ok()))
}

fn used() -> Result<Rights, Error> {
    let mut rights = Rights::new();
    for event in events()? {
        let parts = ["resource", "subresource"].map(|part| event["objectRef"][part].as_str());
        let resource = Vec::from_iter(parts.into_iter().flatten()).join("/");
        // An apply that creates its object is logged as a patch, and takes both rights.
        let created = (event["responseStatus"]["code"] == 201).then_some("create");
        rights.extend(
            event["verb"].as_str().into_iter().chain(created).map(|verb| format!("{verb} {resource}")),
        );
    }
    Ok(rights)
}
