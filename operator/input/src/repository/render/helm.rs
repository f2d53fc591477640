//! Renders a release with the user's own Helm.

use std::path::PathBuf;
use std::process::Command;

use postern_translate::api::{GROUP, OWN_GROUP};
use postern_translate::kinds::Kind;

use super::{Overlay, Unrendered};
use crate::program;
use crate::repository::disk::Disk;
use crate::repository::scratch::Scratch;

/// The APIs that Helm reports to charts as installed, in addition to the Gateway API and Postern's own.
const APIS: [&str; 3] = ["cert-manager.io/v1", "gateway.envoyproxy.io/v1alpha1", "monitoring.coreos.com/v1"];

/// Where a chart is.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub enum Chart {
    /// A local chart at this absolute path.
    Folder(PathBuf),
    /// A chart in an OCI registry, if `name` is a URL, or else in the Helm `repository`. An empty version is the latest.
    Remote { name: String, repository: Option<String>, version: String },
}

/// One call of `helm template`.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub struct Release {
    /// The name of the release.
    pub name: String,
    /// The namespace of the release's objects.
    pub namespace: String,
    /// The chart to render.
    pub chart: Chart,
    /// The values files. Later values replace earlier ones, in the order `files`, `values`, `parameters`.
    pub files: Vec<PathBuf>,
    /// Helm values as YAML or JSON texts.
    pub values: Vec<String>,
    /// Single values, as `--set` and `--set-string` options of Helm.
    pub parameters: Vec<String>,
    /// The `kustomize` of each post-renderer, as JSON.
    pub post_renderers: Vec<String>,
}

impl Chart {
    /// Returns the chart `name` in the Helm repository or OCI registry at `url`. `name` is empty if the URL already includes it.
    pub fn remote(url: &str, name: &str, version: &str) -> Result<Self, Unrendered> {
        let (name, repository) = match url.split_once("://") {
            Some(("oci", _)) if name.is_empty() => (url.to_owned(), None),
            Some(("oci", _)) => (format!("{}/{name}", url.trim_end_matches('/')), None),
            // Helm would take a name with a slash, or `..`, for a local path.
            Some(("http" | "https", _)) if !name.contains('/') && !name.starts_with('.') => {
                (name.to_owned(), Some(url.to_owned()))
            }
            _ => {
                return Err(Unrendered(format!(
                    "the chart `{name}` is in no HTTP repository or OCI registry: name a copy with --chart NAME=PATH"
                )));
            }
        };
        Ok(Self::Remote { name, repository, version: version.into() })
    }
}

impl Release {
    /// Returns a release without values.
    pub fn new(name: &str, namespace: &str, chart: Chart) -> Self {
        Self {
            name: name.into(),
            namespace: namespace.into(),
            chart,
            files: Vec::new(),
            values: Vec::new(),
            parameters: Vec::new(),
            post_renderers: Vec::new(),
        }
    }

    /// Returns the manifests of the release. Fails with Helm's message, or if Helm is not installed.
    pub fn render(&self, disk: &Disk) -> Result<String, Unrendered> {
        let scratch = Scratch::new()?;
        let mut command = Command::new("helm");
        command.current_dir(scratch.path()).args(["template", "--skip-tests"]);
        command
            .arg(format!("--namespace={}", self.namespace))
            .arg(format!("--api-versions={}", api_versions()));
        let files = self
            .files
            .iter()
            .map(|file| std::fs::read_to_string(disk.path(file)))
            .collect::<Result<Vec<_>, _>>()?;
        for (index, text) in files.iter().chain(&self.values).enumerate() {
            command.arg("--values").arg(scratch.write(&format!("values-{index}.yaml"), text)?);
        }
        command.args(&self.parameters);
        // After `--`, no name in a manifest can pass for an option.
        match &self.chart {
            Chart::Folder(folder) => {
                // A Git revision may lack the folder that `--chart` names, so the working tree is the fallback.
                let path =
                    Some(disk.path(folder)).filter(|path| path.exists()).unwrap_or_else(|| folder.clone());
                command.args(["--dependency-update", "--"]).arg(&self.name).arg(path)
            }
            Chart::Remote { name, repository, version } => {
                command.args(repository.iter().map(|url| format!("--repo={url}")));
                command.arg(format!("--version={version}")).arg("--").arg(&self.name).arg(name)
            }
        };
        let output =
            program::output(&mut command).ok_or_else(|| Unrendered("helm is not installed".into()))??;
        // Helm reports its downloads before the first document.
        let mut text =
            String::from_iter(output.split_inclusive('\n').skip_while(|line| !line.starts_with("---")));
        for settings in &self.post_renderers {
            let overlay = Overlay::new(&serde_json::from_str(settings).unwrap_or_default(), scratch.path());
            text = overlay.build(&[scratch.write("rendered.yaml", &text)?], &Disk::default())?;
        }
        Ok(text)
    }
}

fn api_versions() -> String {
    let mut all = Vec::from(APIS.map(String::from));
    all.push("networking.k8s.io/v1/Ingress".into());
    for (group, version) in [(GROUP, "v1"), (OWN_GROUP, "v1alpha1")] {
        all.push(format!("{group}/{version}"));
        all.extend(
            Kind::all().filter(|kind| kind.group() == group).map(|kind| format!("{group}/{version}/{kind}")),
        );
    }
    all.join(",")
}
