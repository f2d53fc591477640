//! Reports what loading leaves out: Ingresses, encrypted and unlisted files, and objects that are invalid or replaced.

use std::path::Path;

use postern_convert::json::text;
use postern_explain::gaps::{Gap, Reach, words};
use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Duplicate, ManifestError, Skip, Skipped};
use serde_json::{Value, json};

use super::used::is_routing;
use super::{Located, Search, digest};
use crate::location::location;

/// How SOPS, Ansible Vault, age and PGP mark a text whose kind cannot be seen.
const CIPHERTEXTS: [&str; 6] = [
    "kind: ENC[",
    "\"kind\": \"ENC[",
    "\"data\": \"ENC[",
    "$ANSIBLE_VAULT;",
    "-----BEGIN AGE ENCRYPTED FILE",
    "-----BEGIN PGP MESSAGE",
];

/// The usual IngressClass names of other controllers. Any other class, even that of ingress-nginx, may be served by Postern.
const OTHER_CLASSES: [&str; 11] = [
    "alb",
    "azure-application-gateway",
    "cilium",
    "contour",
    "gce",
    "gce-internal",
    "haproxy",
    "istio",
    "kong",
    "tailscale",
    "traefik",
];

/// Reports each Ingress that was ignored, and that may concern a Gateway.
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
            if ingress["kind"] == Kind::Ingress
                && ingress["apiVersion"] == VERSION
                && !is_of_others(search, &ingress)
            {
                let metadata = ["namespace", "name", "annotations"].map(|field| &ingress["metadata"][field]);
                let gap = Gap { digest: Some(digest((metadata, &ingress["spec"]))), ..unread_ingresses() };
                found.push(Located { file: location(Path::new(&text.source.name)), gap });
            }
        }
    }
    found
}

/// Returns whether another controller serves an Ingress, and the Ingress leads to no Service that a route uses.
fn is_of_others(search: &Search<'_>, ingress: &Value) -> bool {
    let annotation = &ingress["metadata"]["annotations"]["kubernetes.io/ingress.class"];
    OTHER_CLASSES.contains(&text(ingress["spec"].get("ingressClassName").unwrap_or(annotation)))
        && !words::fields(ingress, "service")
            .iter()
            .any(|it| search.used().has(Kind::Service, text(&it["name"])))
}

fn unread_ingresses() -> Gap {
    Gap::new(Reach::Unknown, "Ingresses were not read", "add --ingress, or --exclude their files")
}

/// Reports what loading has left out apart from Ingresses, such as encrypted files and charts that failed to render.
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
    // An invalid Service, Secret or ConfigMap that no Gateway uses does not matter, but only if the error is in these fields. An
    // error elsewhere may mean that the document was meant to be another object.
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
            let fact = format!("`{file}` was skipped, because no kustomization, Flux or Argo CD deploys it");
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
