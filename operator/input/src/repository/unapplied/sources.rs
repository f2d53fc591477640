//! Finds the sources of Flux and Argo CD whose files may differ from those of the input.

use std::path::{Path, PathBuf};

use postern_convert::json::text;
use postern_explain::gaps::Reach;
use serde_json::{Value, json};

use super::deployers::Deployer;
use super::known::SOURCE;
use super::without_pods;
use crate::location::join;
use crate::repository::disk::address;
use crate::repository::documents::Document;

/// `flux bootstrap` and the Flux Operator give this name to the source of the repository itself.
const OWN_SOURCE: &str = "flux-system";

impl Deployer<'_> {
    /// Examines the Flux source, such as a GitRepository, of a HelmRelease's chart, if that chart is a folder of the input.
    pub fn chart_source(&mut self) {
        let (document, spec) = (self.document, &self.document.value["spec"]);
        let (owner, template) = match document.follow(&spec["chartRef"], &self.search.documents) {
            Some(chart) => (chart, &chart.value["spec"]),
            None => (document, &spec["chart"]["spec"]),
        };
        let (path, source) = (text(&template["chart"]), &template["sourceRef"]);
        if source["kind"] != "HelmRepository"
            && self.search.tree.folder_from_top(&document.file(), path).is_some()
        {
            self.flux_source(owner, path, source);
        }
    }

    /// Examines the Flux source, such as a GitRepository, that `reference` in `owner` names, and the folder at `path` in it.
    pub fn flux_source(&mut self, owner: &Document, path: &str, reference: &Value) {
        let Some(folder) = self.folder("spec.path", path, &self.document.value["spec"]) else { return };
        let source = owner.follow(reference, &self.search.documents);
        self.folder_of_flux(&folder, path, source);
        let Some(source) = source else {
            self.compare("sourceRef", &json!([reference["kind"], reference["name"]]));
            if self.search.disk.git(&folder).is_some() && reference["name"] != OWN_SOURCE {
                let hint = "add the manifest of the source with another -f";
                self.note(
                    Reach::Unknown,
                    "spec.sourceRef",
                    "names a source that is not in the input",
                    hint,
                    reference,
                );
            }
            return;
        };
        let spec = &source.value["spec"];
        let pinned =
            ["commit", "digest", "name", "semver", "tag"].iter().find_map(|field| spec["ref"].get(field));
        let (url, revision) = (text(&spec["url"]), text(pinned.unwrap_or(&spec["ref"]["branch"])));
        self.compare("sourceRef", &json!([address(url), revision]));
        self.repository(["spec.sourceRef"; 2], is_top(path), url, revision);
        let (names, reach) = (vec![source.name().into()], self.reach);
        let (folders, gaps) = (&mut *self.folders, &mut *self.gaps);
        Deployer { search: self.search, document: source, fields: &SOURCE, names, reach, folders, gaps }
            .spec(spec);
    }

    /// Examines a source of an Argo CD Application, unless it is a chart in a Helm repository or registry, or its path has `{{`.
    pub fn argo_source(&mut self, source: &Value) {
        let [url, revision, path] = ["repoURL", "targetRevision", "path"].map(|field| text(&source[field]));
        let is_remote_chart =
            source.get("chart").is_some() || url.starts_with("oci://") && source.get("helm").is_some();
        if is_remote_chart || path.contains("{{") {
            return;
        }
        // A source without a path only has files with values.
        if source.get("path").is_some() {
            let Some(folder) = self.folder("spec.source.path", path, &json!({ "source": source })) else {
                return;
            };
            self.folder_of_argo(&folder, source);
        }
        self.compare("source.repoURL", &address(url).into());
        self.compare("source.targetRevision", &if revision.is_empty() { "HEAD" } else { revision }.into());
        self.repository(
            ["spec.source.repoURL", "spec.source.targetRevision"],
            source.get("path").is_some() && is_top(path),
            url,
            revision,
        );
    }

    /// Returns the folder of the input that a Flux or Argo CD object deploys from `path`, or records that the folder is missing.
    /// `spec` is hashed for that record, so that `diff` notices a change to what is deployed from there.
    fn folder(&mut self, field: &str, path: &str, spec: &Value) -> Option<PathBuf> {
        let (search, file) = (self.search, self.document.file());
        if is_top(path) {
            self.folders.may_be_any = true;
            let given = search.texts.folders.iter().find(|folder| file.starts_with(folder));
            return given.cloned().or_else(|| file.parent().map(Path::to_owned));
        }
        let folder = search.tree.folder_from_top(&file, path);
        let is_excluded = file.ancestors().skip(1).any(|top| {
            let folder = join(top, path.trim_start_matches('/'));
            search.excludes(&folder) || search.options.excludes(top, &folder)
        });
        let is_given = search.options.chart.iter().any(|(name, _)| Path::new(path).ends_with(name));
        if folder.is_none() && !is_excluded && !is_given {
            let source = self.document.follow(&spec["sourceRef"], &search.documents);
            let source = source.map(|source| SOURCE.deciding(&source.value["spec"]));
            let content = json!([without_pods(&self.fields.deciding(spec)), source]);
            let predicate = format!("is `{}`, which is not in the input", path.escape_debug());
            self.note(
                Reach::Unknown,
                field,
                &predicate,
                "--exclude that path, and add its routes with -f",
                &content,
            );
        }
        folder
    }

    /// Reports a Flux or Argo CD source whose files may not be those of the input, such as one in another repository. Messages
    /// name the `fields` with the URL and the revision instead of their values, since a URL may contain a token.
    fn repository(&mut self, fields: [&str; 2], is_of_top: bool, url: &str, revision: &str) {
        let (search, content) = (self.search, json!([address(url), revision]));
        let Some(git) = search.disk.git(&self.document.file()) else { return };
        if search.options.excludes(Path::new(""), Path::new(url)) {
            return;
        }
        if !git.is_at(url) {
            let hint = "add its URL with `git remote add` if it is this one, or else --exclude the URL and add its routes with -f";
            self.note(
                Reach::Unknown,
                fields[0],
                "names a repository that is no remote of the input",
                hint,
                &content,
            );
        } else if !git.has_branch(revision) {
            let hint = "`git fetch` it if it is one, or else --exclude this file and read `-f REVISION:PATH`";
            self.note(Reach::Unknown, fields[1], "names a revision that is no known branch", hint, &content);
        } else if is_of_top && !search.options.root.is_empty() && !search.has_root(&git.top) {
            self.note(
                Reach::Adds,
                fields[0],
                "is deployed from its top, which is not followed",
                "add `--root .`",
                &content,
            );
        }
    }
}

/// Returns whether a path is the top of its repository.
pub(super) fn is_top(path: &str) -> bool {
    Path::new(path.trim_start_matches('/')).file_name().is_none()
}
