//! One policy for 40 Gateways. A status has room for 16 entries, so the last one is the GatewayClass with the count of the rest.
//!
//! The pods of the Gateways fit on no node, so the suite marks them as ready, and clients of the channel acknowledge in their place.

use kube::ResourceExt;
use kube::api::{DeleteParams, DynamicObject, ListParams, Patch, PatchParams};
use serde_json::{Value, json};

use super::TIMEOUT;
use super::fixture::{IN_EFFECT, ancestors, api, described, has, marking, object};
use crate::channel::Channel;
use crate::cluster::{Cluster, Error, observe};
use crate::latency::fleet::{PARAMETERS, acknowledge};
use crate::manifests::{self, CLASS};
use crate::report::Report;

const GATEWAYS: usize = 40;
/// The entries that the API server accepts in a status.
const ENTRIES: usize = 16;
const POLICY: &str = "fleet";

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let names = Vec::from_iter((0..GATEWAYS).map(|number| format!("fleet-{number:02}")));
    cluster.apply(namespace, PARAMETERS).await?;
    cluster
        .create_all(names.iter().enumerate().map(|(number, name)| gateway(namespace, name, number)))
        .await?;
    let write_policy = async |mark: &str| {
        let mut spec = marking(&json!([]), mark);
        spec["targetSelectors"] = json!([{ "kind": "Gateway", "matchLabels": { "fleet": "true" } }]);
        cluster.apply(namespace, &object(namespace, "TrafficPolicy", POLICY, &spec).to_string()).await
    };
    write_policy("one").await?;
    let policies = api(cluster, namespace, "TrafficPolicy");
    let check = async |report: &mut Report, what: &str, holds: &dyn Fn(&DynamicObject) -> bool| {
        let found = observe(TIMEOUT, holds, async || Ok(policies.get(POLICY).await?)).await?;
        report.check(what, holds(&found), described(&found));
        Ok::<_, Error>(())
    };
    let all_have = |policy: &DynamicObject, count: usize, conditions: &[&str]| {
        let entries = ancestors(policy);
        entries.len() == count && entries.iter().all(|entry| has(policy, entry, conditions))
    };

    let what = format!(
        "a policy for {GATEWAYS} Gateways has 15 of them in its status, and then their class with a count"
    );
    check(report, &what, &is_summarized).await?;
    let waiting = ["Accepted=True/Accepted", "Programmed=False/Reconciling"];
    check(report, "no entry is programmed without data planes", &|it| all_have(it, ENTRIES, &waiting))
        .await?;

    let pods = cluster.pods(namespace);
    let count = async || Ok(pods.list_metadata(&ListParams::default()).await?.items.len());
    report.eventually("each Gateway has a pod", TIMEOUT, GATEWAYS, count).await?;
    // No kubelet contradicts this, since the pods are on no node.
    let ready =
        Patch::Strategic(json!({ "status": { "conditions": [{ "type": "Ready", "status": "True" }] } }));
    for pod in pods.list_metadata(&ListParams::default()).await? {
        pods.patch_status(&pod.name_any(), &PatchParams::default(), &ready).await?;
    }
    let channel = Channel::of(cluster, namespace, &format!("{}-postern", names[0])).await?;
    let (last, others) = names.split_last().ok_or("there are no Gateways")?;
    for name in others {
        acknowledge(cluster, &channel, namespace, name).await?;
    }
    let waits_for_one = |policy: &DynamicObject| {
        let entries = ancestors(policy);
        let programmed = entries.iter().filter(|entry| has(policy, entry, &IN_EFFECT)).count();
        programmed == ENTRIES - 1 && entries.iter().any(|entry| has(policy, entry, &waiting))
    };
    check(report, "one Gateway without a data plane keeps one entry from being programmed", &waits_for_one)
        .await?;
    acknowledge(cluster, &channel, namespace, last).await?;
    check(report, "all entries are programmed once it acknowledges", &|it| all_have(it, ENTRIES, &IN_EFFECT))
        .await?;
    write_policy("two").await?;
    check(report, "and again after an edit of the policy", &|it| all_have(it, ENTRIES, &IN_EFFECT)).await?;

    let surplus = ListParams::default().labels("surplus=true");
    cluster.gateway_api("Gateway", namespace).delete_collection(&DeleteParams::default(), &surplus).await?;
    let has_only_gateways = |policy: &DynamicObject| {
        all_have(policy, ENTRIES, &IN_EFFECT)
            && ancestors(policy).iter().all(|it| it["ancestorRef"]["kind"] == "Gateway")
    };
    check(report, "with 16 Gateways left, each has an entry of its own", &has_only_gateways).await
}

fn is_summarized(policy: &DynamicObject) -> bool {
    let entries = ancestors(policy);
    let Some((last, others)) = entries.split_last() else { return false };
    let accepted = format!("Accepted=True/Accepted: {}", GATEWAYS - others.len());
    entries.len() == ENTRIES
        && others.iter().all(|entry| entry["ancestorRef"]["kind"] == "Gateway")
        && last["ancestorRef"]["kind"] == "GatewayClass"
        && last["ancestorRef"]["name"] == CLASS
        && has(policy, last, &[&accepted])
}

fn gateway(namespace: &str, name: &str, number: usize) -> Value {
    let mut gateway = manifests::gateway(name, CLASS);
    gateway["metadata"]["namespace"] = namespace.into();
    gateway["metadata"]["labels"] = json!({ "fleet": "true", "surplus": (number >= ENTRIES).to_string() });
    gateway["spec"]["infrastructure"] =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "fleet" } });
    gateway
}
