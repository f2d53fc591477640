//! A team can read its own pods, so they get the platform's Secret only with a ReferenceGrant of the platform.

use std::fs;

use super::TIMEOUT;
use super::platform::{self, KEY_NAME};
use super::team::{HOST, Team, WITH_KEY, WORKLOAD};
use crate::cluster::{Cluster, Error, observe};
use crate::report::Report;

/// The folder of a data plane's saved configuration. Unlike the debug page, it is not redacted.
const STATE: &str = "root/var/lib/postern";

/// Runs this part. Only the first team has a grant at its start, and both have one at its end.
pub async fn run(cluster: &Cluster, report: &mut Report, granted: &Team, other: &Team) -> Result<(), Error> {
    // A grant counts only in the namespace of the Secret.
    other.apply(&platform::grant(other.namespace)).await?;
    let keyed = async || other.status(80, HOST, &[WITH_KEY]).await;
    report.eventually("a Gateway without a grant fails closed", TIMEOUT, 500_u16, keyed).await?;
    report.equal("also for requests without a key", other.status(80, HOST, &[]).await?, 500);
    let refusal = format!("Accepted=False/NotAllowed: `{}/web`", other.namespace);
    platform::expect(cluster, report, "the policy names that Gateway", &platform::login(), &[&refusal])
        .await?;
    granted.check_guarded(report, "the Gateway with a grant, meanwhile").await?;

    let held = observe(TIMEOUT, |text: &String| text.contains(HOST), async || saved(other).await).await?;
    let found = (held.contains(HOST), held.contains(KEY_NAME));
    report.equal("its pod holds its route, and nothing of the Secret", found, (true, false));
    platform::grant_keys(cluster, other.namespace).await?;
    other.check_guarded(report, "a Gateway that has got a grant").await?;
    let has_secret = async || -> Result<_, Error> { Ok(saved(other).await?.contains(KEY_NAME)) };
    report.eventually("its pod now holds the Secret", TIMEOUT, true, has_secret).await
}

/// Returns what the data planes of a team have saved. Their image has no shell, so this reads through the node's processes.
async fn saved(team: &Team) -> Result<String, Error> {
    let pods = team.cluster.pods_of(team.namespace, WORKLOAD).await?;
    // The names of control groups have the UID of a pod in one of two forms.
    let uids = Vec::from_iter(
        pods.into_iter().filter_map(|pod| pod.metadata.uid).flat_map(|uid| [uid.replace('-', "_"), uid]),
    );
    let mut text = String::new();
    for process in fs::read_dir("/proc")?.flatten().map(|entry| entry.path()) {
        let groups = fs::read_to_string(process.join("cgroup")).unwrap_or_default();
        if uids.iter().any(|uid| groups.contains(uid.as_str())) {
            for file in fs::read_dir(process.join(STATE)).into_iter().flatten().flatten() {
                text += &String::from_utf8_lossy(&fs::read(file.path()).unwrap_or_default());
            }
        }
    }
    Ok(text)
}
