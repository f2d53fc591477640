//! The gaps that loading leaves: Ingresses, other repositories, encrypted and unlisted files, and objects that are invalid or replaced.

use std::path::Path;

use postern_explain::gaps::{Gap, Reach};
use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Duplicate, ManifestError, Skip, Skipped};
use serde_json::{Value, json};

use super::used::is_routing;
use super::{Located, Search, digest, without_pods};
use crate::input::repository::tree::join;
use crate::input::repository::{argo, flux, location};

/// How SOPS, Ansible Vault, age and PGP mark a text whose kind cannot be seen.
const CIPHERTEXTS: [&str; 6] = [
    "kind: ENC[",
    "\"kind\": \"ENC[",
    "\"data\": \"ENC[",
    "$ANSIBLE_VAULT;",
    "-----BEGIN AGE ENCRYPTED FILE",
    "-----BEGIN PGP MESSAGE",
];

/// The fields that say only when Flux or Argo CD deploy.
const OF_TIMING: [&str; 6] = ["dependsOn", "interval", "retryInterval", "syncPolicy", "timeout", "wait"];

/// Returns a gap for each Ingress that was ignored.
pub(super) fn ingresses(search: &Search<'_>) -> Vec<Located> {
    const VERSION: &str = "networking.k8s.io/v1";
    let mut found = Vec::new();
    if !search.reading.loaded.ignored.iter().any(|kind| kind.kind == "Ingress" && kind.api_version == VERSION)
    {
        return found;
    }
    let loaded = search.reading.placed.iter().filter(|text| text.placement.treatment.is_loaded());
    for text in loaded.filter(|text| text.source.text.contains("Ingress")) {
        for ingress in manifest::documents(text) {
            if ingress["kind"] == "Ingress" && ingress["apiVersion"] == VERSION {
                let metadata = ["namespace", "name", "annotations"].map(|field| &ingress["metadata"][field]);
                let gap = Gap { digest: Some(digest((metadata, &ingress["spec"]))), ..unread_ingresses() };
                found.push(Located { file: location(Path::new(&text.source.name)), gap });
            }
        }
    }
    found
}

fn unread_ingresses() -> Gap {
    Gap::new(Reach::Unknown, "Ingresses were not read", "add --ingress, or --exclude their files")
}

/// Returns a gap for each folder that Flux or Argo CD deploy, and that is not in the input.
pub(super) fn other_repositories(search: &Search<'_>) -> Vec<Gap> {
    let mut gaps = Vec::new();
    let deploying = search.reading.placed.iter().filter(|text| {
        text.placement.treatment.is_loaded()
            && !text.placement.is_rendered
            && [flux::GROUP, argo::GROUP].iter().any(|group| text.source.text.contains(group))
    });
    for text in deploying {
        let file = location(Path::new(&text.source.name));
        let is_missing = |path: &&str| {
            !file.ancestors().skip(1).any(|top| {
                let folder = join(top, path.trim_start_matches('/'));
                search.tree.has_folder(&folder)
                    || search.excludes(&folder)
                    || search.options.excludes(top, &folder)
            })
        };
        for document in manifest::documents(text) {
            let of_flux = flux::is_kustomization(&document).then(|| document.clone());
            for deployer in argo::applications(&search.tree, &file, &document).chain(of_flux) {
                let spec = &deployer["spec"];
                let paths =
                    argo::sources(&deployer).chain([spec]).filter_map(|source| source["path"].as_str());
                let Some(path) = paths.filter(|path| !path.contains("{{")).find(is_missing) else { continue };
                let fact = format!(
                    "`{}` deploys `{}`, which is not in the input",
                    text.source.name,
                    path.escape_debug()
                );
                let fields = spec.as_object().into_iter().flatten();
                let deciding = fields.filter(|(name, _)| !OF_TIMING.contains(&name.as_str()));
                let content = Value::from_iter(deciding.map(|(name, field)| (name, field.clone())));
                gaps.push(Gap {
                    digest: Some(digest(without_pods(&content))),
                    ..Gap::new(Reach::Unknown, fact, "--exclude that path, and add its routes with -f")
                });
            }
        }
    }
    gaps
}

/// Returns the other gaps.
pub(super) fn others(search: &Search<'_>) -> Vec<Gap> {
    let loaded = &search.reading.loaded;
    let mut gaps = Vec::from_iter(search.texts.encrypted.iter().map(|file| Gap {
        digest: file.digest,
        ..Gap::new(
            Reach::Unknown,
            "files of git-crypt may have routes",
            "run `git-crypt unlock`, or --exclude them",
        )
    }));
    if !search.reading.failures.is_empty() {
        gaps.push(Gap::new(
            Reach::Adds,
            "some charts or kustomizations cannot be rendered",
            "see the errors",
        ));
    }
    if loaded.errors.iter().any(|error| !is_unrelated(search, error)) {
        gaps.push(Gap::new(Reach::Doubt, "some objects of the input were not read", "see the errors"));
    }
    gaps.extend(loaded.skipped.iter().filter_map(|skipped| of_file(search, skipped)));
    gaps.extend(loaded.duplicates.iter().filter_map(of_duplicate));
    gaps
}

fn is_unrelated(search: &Search<'_>, error: &ManifestError) -> bool {
    let object = || {
        let (kind, key) = error.object.as_ref()?.split_once(' ')?;
        Some((Kind::find(kind)?, key.rsplit('/').next()?))
    };
    // An error outside of these fields may hide what the document is.
    ["data", "spec.ports", "spec.selector", "stringData"].iter().any(|field| error.path.starts_with(field))
        && object().is_some_and(|(kind, name)| !search.used().has(kind, name))
}

fn of_file(search: &Search<'_>, skipped: &Skipped) -> Option<Gap> {
    let file = &skipped.origin.source;
    match skipped.reason {
        Skip::NoManifest => {
            let text = search.tree.text(&location(Path::new(file)))?;
            CIPHERTEXTS.iter().any(|mark| text.contains(mark)).then(|| Gap {
                digest: Some(digest(text)),
                ..Gap::new(
                    Reach::Unknown,
                    format!("`{file}` is encrypted and may have routes"),
                    "decrypt or --exclude it",
                )
            })
        }
        Skip::Unlisted if skipped.has_routing => {
            let fact = format!("`{file}` was skipped as a file that no kustomization lists");
            Some(Gap::new(Reach::Doubt, fact, "fix that, or --exclude it"))
        }
        _ => None,
    }
}

fn of_duplicate(Duplicate { kind, key, lost, .. }: &Duplicate) -> Option<Gap> {
    (is_routing(kind.as_str()) && *kind != Kind::GatewayClass).then(|| {
        let reach = if lost.is_some() { Reach::Unknown } else { Reach::Doubt };
        let fact = format!("{kind} {key} is defined more than once");
        Gap {
            digest: Some(digest(json!(lost))),
            ..Gap::new(reach, fact, "select the files of one cluster with --root")
        }
    })
}
