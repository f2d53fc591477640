//! Scripts of the project, such as `charts/helm`.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use serde_json::Value;
use tokio::process::Command;

use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};

/// Runs a script of the project, and returns what it prints. It is the one of the current directory, since this program may come
/// from another checkout.
pub async fn script(path: &str, arguments: &[&str]) -> Result<String, Error> {
    let output = Command::new(path).args(arguments).stdin(Stdio::null()).output().await;
    let output =
        output.map_err(|error| format!("cannot run {path}: {error}: run this from the project's root"))?;
    if output.status.success() {
        return Ok(String::from_utf8(output.stdout)?);
    }
    Err(String::from_utf8_lossy(&output.stderr).trim().replace('\n', ", ").into())
}

/// Takes back the last upgrade of the chart, and waits until the operator is as before.
pub async fn roll_back(cluster: &Cluster) -> Result<(), Error> {
    script("charts/helm", &["rollback", "postern", "--namespace", OPERATOR_NAMESPACE, "--wait"]).await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

/// Returns the number of the chart's current revision.
pub async fn revision() -> Result<String, Error> {
    let metadata = ["get", "metadata", "postern", "--namespace", OPERATOR_NAMESPACE, "--output=json"];
    Ok(serde_json::from_str::<Value>(&script("charts/helm", &metadata).await?)?["revision"].to_string())
}

/// Takes back all upgrades since a revision, and waits until the operator is as it was then.
pub async fn return_to(cluster: &Cluster, revision: &str) -> Result<(), Error> {
    script("charts/helm", &["rollback", "postern", revision, "--namespace", OPERATOR_NAMESPACE, "--wait"])
        .await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

/// Returns the program `postern` beside this one.
pub fn postern() -> Result<PathBuf, Error> {
    Ok(std::env::current_exe()?.with_file_name("postern"))
}

/// Returns a command with the words of `line`, which ends when nobody waits for it.
pub fn command(program: &Path, line: &str) -> Command {
    let mut command = Command::new(program);
    command.args(line.split(' ')).kill_on_drop(true);
    command
}

/// Upgrades the chart with `NAME=VALUE,..`, and waits until the operator has them.
pub async fn set_values(cluster: &Cluster, values: &str) -> Result<(), Error> {
    let upgrade = ["upgrade", "postern", "charts/postern", "--namespace", OPERATOR_NAMESPACE, "--wait"];
    script("charts/helm", &[&upgrade[..], &["--reset-then-reuse-values", "--set", values]].concat()).await?;
    // Helm does not wait until the earlier replicas have ended.
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}
