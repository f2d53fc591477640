//! Builds manifests with the settings for Kustomize that an object of Flux or Argo CD adds to them.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use postern_convert::json::items;
use serde_json::{Map, Value, json};

use super::Unrendered;
use crate::kustomize;
use crate::location::join;
use crate::repository::disk::Disk;
use crate::repository::scratch::Scratch;

/// The settings that have the same form in a kustomization.
const COPIED: [&str; 6] =
    ["commonAnnotations", "commonLabels", "namePrefix", "nameSuffix", "namespace", "patches"];
/// The flags of `kustomize build`. The load restrictor is off, because Flux lets a kustomization read outside its folder.
const FLAGS: [&str; 2] = ["--load-restrictor=LoadRestrictionsNone", "--enable-helm"];

/// A kustomization that exists only as fields of a Flux or Argo CD object.
#[derive(Default)]
pub struct Overlay {
    /// The fields of the kustomization.
    pub settings: Map<String, Value>,
    /// The folders of the kustomization's components.
    pub components: Vec<PathBuf>,
}

impl Overlay {
    /// Reads the `spec` of a Flux Kustomization for a folder, or `kustomize` of a post-renderer or an Application.
    pub fn new(spec: &Value, folder: &Path) -> Self {
        let mut settings = Map::from_iter(COPIED.map(|name| (name.to_owned(), spec[name].clone())));
        let common = &spec["commonMetadata"];
        settings
            .extend(common.get("annotations").map(|pairs| ("commonAnnotations".to_owned(), pairs.clone())));
        // Flux's `commonMetadata.labels` become `labels`, which unlike `commonLabels` stay out of selectors.
        settings.extend(common.get("labels").map(|pairs| ("labels".to_owned(), json!([{ "pairs": pairs }]))));
        settings.retain(|_, value| !value.is_null());
        let components = items(&spec["components"]).iter().filter_map(Value::as_str);
        Self { settings, components: components.map(|path| join(folder, path)).collect() }
    }

    /// Returns whether the overlay changes nothing.
    pub fn is_empty(&self) -> bool {
        self.settings.is_empty() && self.components.is_empty()
    }

    /// Returns the objects of files and kustomizations, which are given by absolute paths.
    pub fn build(&self, resources: &[PathBuf], disk: &Disk) -> Result<String, Unrendered> {
        let scratch = Scratch::new()?;
        // Kustomize takes no absolute path of a folder.
        let to_root = "../".repeat(scratch.path().components().count() - 1);
        let relative = |path: &PathBuf| format!("{to_root}.{}", disk.path(path).display());
        let mut settings = self.settings.clone();
        settings.insert("resources".into(), resources.iter().map(relative).collect());
        settings.insert("components".into(), self.components.iter().map(relative).collect());
        scratch.write("kustomization.yaml", &Value::Object(settings).to_string())?;
        let helm = scratch.write("helm", include_str!("checked_helm.sh"))?;
        fs::set_permissions(&helm, Permissions::from_mode(0o700))?;
        let helm = format!("--helm-command={}", helm.display());
        match kustomize::run(scratch.path(), &[FLAGS.as_slice(), &[helm.as_str()]].concat()) {
            Some((_, text)) => Ok(text?),
            None => Err(Unrendered(kustomize::NOT_INSTALLED.into())),
        }
    }
}
