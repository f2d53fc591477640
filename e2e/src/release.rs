//! Replaces the installed release of Postern by another one, with Helm.

use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{Pod, PodSpec};
use serde_json::Value;

use crate::cluster::{Cluster, Error, OPERATOR_NAMESPACE, wait_for};
use crate::script::script;

/// An image with the folder of its charts.
pub struct Release<'a> {
    pub image: &'a str,
    pub charts: &'a Path,
}

/// The chart of the operator, and that of Postern's kinds. What the README installs has the same names.
const CHART: &str = "postern";
const CHART_OF_KINDS: &str = "postern-crds";
/// The limit for an operator to reach a Gateway, which may have to wait for the rollouts of others.
const TIMEOUT: Duration = Duration::from_secs(180);

impl Release<'_> {
    /// Installs it, or upgrades to it, as docs/guides/install.md says: the kinds first.
    pub async fn install(&self) -> Result<(), Error> {
        self.install_kinds().await?;
        self.install_operator().await
    }

    pub async fn install_kinds(&self) -> Result<(), Error> {
        let chart = self.charts.join(CHART_OF_KINDS).display().to_string();
        change(&["upgrade", "--install", CHART_OF_KINDS, &chart]).await
    }

    /// Replaces the chart of the operator, with its default values.
    pub async fn install_operator(&self) -> Result<(), Error> {
        self.install_operator_with(&["--reset-values"]).await
    }

    /// Does the same, with the values that these flags of Helm choose.
    pub async fn install_operator_with(&self, flags: &[&str]) -> Result<(), Error> {
        let Self { image, charts } = self;
        let (repository, tag) =
            image.rsplit_once(':').ok_or_else(|| format!("the image {image} has no tag"))?;
        let chart = charts.join(CHART).display().to_string();
        let values = format!("image.registry=,image.repository={repository},image.tag={tag}");
        let command: &[&str] = &["upgrade", CHART, &chart, "--set-string", &values];
        change(&[command, flags].concat()).await
    }
}

/// Returns Helm's number for the installed revision of the operator's chart.
pub async fn revision() -> Result<String, Error> {
    let status: Value = serde_json::from_str(&helm(&["status", CHART, "--output", "json"]).await?)?;
    Ok(status["version"].as_i64().ok_or("Helm does not say which revision is installed")?.to_string())
}

/// Brings back a [`revision`] with its values.
pub async fn return_to(revision: &str) -> Result<(), Error> {
    change(&["rollback", CHART, revision]).await
}

/// Takes back the last change of the operator's chart.
pub async fn undo() -> Result<(), Error> {
    change(&["rollback", CHART]).await
}

/// Waits until the operator has given this image to a Deployment of data planes.
pub async fn wait_for_image(
    cluster: &Cluster,
    namespace: &str,
    name: &str,
    image: &str,
) -> Result<(), Error> {
    let has_image = |deployment: &Deployment| image_of(deployment) == Some(image);
    wait_for(TIMEOUT, &cluster.deployments(namespace), name, has_image).await.map(drop)
}

/// Runs a command of Helm that changes something, and waits until that is ready.
async fn change(arguments: &[&str]) -> Result<(), Error> {
    helm(&[arguments, &["--wait", "--timeout", "180s"]].concat()).await.map(drop)
}

/// Runs Helm for the operator's namespace, and returns what it prints.
async fn helm(arguments: &[&str]) -> Result<String, Error> {
    script("charts/helm", &[arguments, &["--namespace", OPERATOR_NAMESPACE]].concat()).await
}

pub fn image_of(deployment: &Deployment) -> Option<&str> {
    image_in(deployment.spec.as_ref()?.template.spec.as_ref()?)
}

pub fn images(pods: &[Pod]) -> Vec<&str> {
    pods.iter().filter_map(|pod| image_in(pod.spec.as_ref()?)).collect()
}

fn image_in(pod: &PodSpec) -> Option<&str> {
    pod.containers.first()?.image.as_deref()
}
