//! The fields of Flux and Argo CD objects whose effect is known. Any other field is reported as not applied.

use postern_convert::json::text;
use serde_json::Value;

/// The known fields of one Flux or Argo CD kind. A field is written as its path below `spec` without list indexes, such as
/// `valuesFrom.name`, and includes all fields below it.
pub(super) struct Fields {
    kind: &'static str,
    group: &'static str,
    /// The advice for users whose test or diff stays undecided because of an object of this kind.
    pub hint: &'static str,
    /// The fields that the module `layout` or `--render` apply, or that other code reports as not applied.
    applied: &'static str,
    /// The fields that say whether and to which cluster objects are deployed, such as `suspend`. Commands examine the files
    /// wherever those end up, so these fields matter only to `diff`, when they change.
    compared: &'static str,
    /// The fields that change no object, in groups with one reason each.
    harmless: &'static [&'static str],
}

/// How the analysis treats a field.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Effect {
    Applied,
    Compared,
    Harmless,
    Unknown,
}

pub(super) const KUSTOMIZATION: Fields = Fields {
    kind: "Kustomization",
    group: "kustomize.toolkit.fluxcd.io",
    hint: "pass the output of `flux build kustomization` with -f, and --exclude this file",
    applied: "commonMetadata components namePrefix nameSuffix patches path postBuild.substitute postBuild.substituteFrom \
              sourceRef targetNamespace",
    compared: "ignore kubeConfig suspend",
    harmless: &[
        // When the objects are applied, and what Flux waits for.
        "dependsOn healthCheckExprs healthChecks interval retryInterval timeout wait",
        // With which credentials, and how objects are replaced or removed.
        "decryption deletionPolicy force prune serviceAccountName",
        // Fields about pods, and about annotations that no Gateway reads. A missing component is reported separately.
        "buildMetadata ignoreMissingComponents images",
    ],
};

pub(super) const HELM_RELEASE: Fields = Fields {
    kind: "HelmRelease",
    group: "helm.toolkit.fluxcd.io",
    hint: "pass the output of `helm get manifest` or `helm template` with -f, and --exclude this file",
    applied: "chart.kind chart.spec.chart chart.spec.ignoreMissingValuesFiles chart.spec.ref chart.spec.sourceRef chart.spec.url \
              chart.spec.valuesFiles chart.spec.version chartRef commonMetadata postRenderers.kustomize.patches releaseName \
              targetNamespace values valuesFrom.kind valuesFrom.name valuesFrom.optional valuesFrom.targetPath valuesFrom.valuesKey",
    compared: "chart.spec.suspend install.disableHooks kubeConfig postRenderStrategy suspend upgrade.disableHooks",
    harmless: &[
        // When and with which credentials the chart is fetched.
        "chart.metadata chart.spec.certSecretRef chart.spec.insecure chart.spec.interval chart.spec.provider \
         chart.spec.proxySecretRef chart.spec.reconcileStrategy chart.spec.secretRef chart.spec.serviceAccountName \
         chart.spec.timeout chart.spec.verify",
        // When Helm runs, what it waits for, and what follows a failure or a deletion.
        "dependsOn driftDetection healthCheckExprs interval maxHistory persistentClient rollback serviceAccountName \
         storageNamespace test timeout uninstall waitStrategy",
        // How Helm applies the objects.
        "install.crds install.createNamespace install.disableOpenAPIValidation install.disableSchemaValidation \
         install.disableTakeOwnership install.disableWait install.disableWaitForJobs install.remediation install.replace \
         install.serverSideApply install.skipCRDs install.strategy install.timeout upgrade.chartNameChangeStrategy \
         upgrade.cleanupOnFail upgrade.crds upgrade.disableOpenAPIValidation upgrade.disableSchemaValidation \
         upgrade.disableTakeOwnership upgrade.disableWait upgrade.disableWaitForJobs upgrade.force upgrade.remediation \
         upgrade.serverSideApply upgrade.strategy upgrade.timeout",
        // The images of pods.
        "postRenderers.kustomize.images",
    ],
};

/// The known fields of any Flux source, such as a GitRepository, from which files of the input are deployed.
pub(super) const SOURCE: Fields = Fields {
    kind: "GitRepository",
    group: "source.toolkit.fluxcd.io",
    hint: "pass the output of `flux build kustomization` with -f, and --exclude the files that use this source",
    applied: "ignore ref url",
    compared: "suspend",
    // When and with which credentials the source is fetched.
    harmless: &[
        "certSecretRef insecure interval provider proxySecretRef secretRef serviceAccountName timeout verify",
    ],
};

/// The known fields of an Argo CD Application. In their paths, `source` also stands for the items of `sources`.
pub(super) const APPLICATION: Fields = Fields {
    kind: "Application",
    group: "argoproj.io",
    hint: "pass the output of `argocd app manifests` with -f, and --exclude this file",
    applied: "destination.namespace source.chart source.directory.exclude source.directory.include source.directory.recurse \
              source.helm.ignoreMissingValueFiles source.helm.parameters source.helm.releaseName source.helm.valueFiles \
              source.helm.values source.helm.valuesObject source.kustomize.commonAnnotations source.kustomize.commonLabels \
              source.kustomize.components source.kustomize.namePrefix source.kustomize.nameSuffix source.kustomize.namespace \
              source.kustomize.patches source.path source.ref source.repoURL source.targetRevision \
              syncPolicy.managedNamespaceMetadata.labels",
    compared: "destination.name destination.server ignoreDifferences",
    harmless: &[
        // What Argo CD shows and permits, and when it applies the objects.
        "info project revisionHistoryLimit source.name syncPolicy.automated syncPolicy.retry syncPolicy.syncOptions",
        // Settings that decide only whether Helm or Kustomize succeeds, such as credentials. Missing components and Jsonnet are
        // reported separately.
        "source.directory.jsonnet source.helm.passCredentials source.helm.skipSchemaValidation source.helm.version \
         source.kustomize.forceCommonAnnotations source.kustomize.forceCommonLabels source.kustomize.ignoreMissingComponents \
         source.kustomize.version",
        // Fields about pods, CRDs, and annotations that no Gateway reads.
        "source.helm.skipCrds source.helm.skipTests source.kustomize.images source.kustomize.replicas \
         syncPolicy.managedNamespaceMetadata.annotations",
    ],
};

/// The known fields of an ApplicationSet. `generators` also stands for the generators of a `matrix`. The Applications that
/// `template` gives are examined separately.
pub(super) const APPLICATION_SET: Fields = Fields {
    kind: "ApplicationSet",
    group: "argoproj.io",
    hint: "pass the output of `argocd appset generate` with -f, and --exclude this file",
    applied: "generators.git.directories generators.git.files generators.git.template generators.list.elements \
              generators.list.template generators.matrix.template template",
    compared: "generators.clusterDecisionResource generators.clusters generators.git.repoURL generators.git.revision \
               generators.git.values generators.merge generators.oci generators.plugin generators.pullRequest \
               generators.scmProvider goTemplate ignoreApplicationDifferences",
    harmless: &[
        // When Applications are updated, and what happens to them afterwards.
        "generators.git.requeueAfterSeconds preservedFields strategy syncPolicy",
        // Settings that decide only whether a template fails, or that concern a generator's `selector`, which is
        // reported separately.
        "applyNestedSelectors goTemplateOptions",
    ],
};

impl Fields {
    /// Returns the known fields of a document's kind, if that kind deploys other objects.
    pub fn of(document: &Value) -> Option<&'static Self> {
        let (group, _) = text(&document["apiVersion"]).split_once('/')?;
        Self::of_deployers().find(|fields| fields.group == group && document["kind"] == fields.kind)
    }

    fn of_deployers() -> impl Iterator<Item = &'static Self> {
        [&KUSTOMIZATION, &HELM_RELEASE, &APPLICATION, &APPLICATION_SET].into_iter()
    }

    /// Returns the known fields of all kinds, each with the name of the kind.
    pub fn all() -> impl Iterator<Item = (&'static str, &'static Self)> {
        Self::of_deployers().chain([&SOURCE]).map(|fields| (fields.kind, fields))
    }

    /// Returns the paths of the fields, such as `suspend`, that matter only if `diff` finds different values in two versions.
    pub fn compared(&self) -> impl Iterator<Item = &'static str> {
        self.compared.split_whitespace()
    }

    /// Returns how the field at `path` is treated, or `None` if only fields below it are listed, as for `source.helm`.
    pub fn effect(&self, path: &str) -> Option<Effect> {
        let harmless = self.harmless.iter().map(|paths| (*paths, Effect::Harmless));
        let lists =
            [(self.applied, Effect::Applied), (self.compared, Effect::Compared)].into_iter().chain(harmless);
        let is_within =
            |inner: &str, outer: &str| inner.strip_prefix(outer).is_some_and(|rest| rest.starts_with('.'));
        for (known, effect) in
            lists.flat_map(|(paths, effect)| paths.split_whitespace().map(move |it| (it, effect)))
        {
            if path == known || is_within(path, known) {
                return Some(effect);
            }
            if is_within(known, path) {
                return None;
            }
        }
        Some(Effect::Unknown)
    }

    /// Returns the fields of a `spec` that are not harmless, each under its path.
    pub fn deciding(&self, spec: &Value) -> Value {
        let set = self.set_in(spec).into_iter().filter(|(_, effect, _)| *effect != Effect::Harmless);
        set.map(|(path, _, value)| Value::from_iter([(path, value.clone())])).collect()
    }

    /// Returns the fields that a `spec` sets, each with its path, how it is treated, and its value.
    pub fn set_in<'v>(&self, spec: &'v Value) -> Vec<(String, Effect, &'v Value)> {
        let (mut found, mut pending) = (Vec::new(), vec![(String::new(), spec)]);
        while let Some((path, value)) = pending.pop() {
            let effect = if path.is_empty() { None } else { self.effect(&path) };
            match (effect, value) {
                (_, Value::Null) => {}
                (Some(effect), _) => found.push((path, effect, value)),
                (None, Value::Array(items)) => pending.extend(items.iter().map(|item| (path.clone(), item))),
                (None, Value::Object(fields)) => {
                    pending.extend(fields.iter().map(|(name, field)| (below(&path, name), field)))
                }
                (None, _) => found.push((path, Effect::Unknown, value)),
            }
        }
        found
    }
}

fn below(path: &str, name: &str) -> String {
    match (path, name) {
        ("", "sources") => "source".into(),
        ("", _) | ("generators.matrix", "generators") => name.into(),
        _ => format!("{path}.{name}"),
    }
}
