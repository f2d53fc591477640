//! Objects that a repository does not contain in a readable form, although its cluster has them.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

use super::placement::Placement;
use super::pods::PodTemplate;
use super::tree::Node;
use crate::kinds::{Kind, ObjectRef};

/// Annotations with which a controller copies a Secret or a ConfigMap into other namespaces.
const COPIED: [&str; 4] = [
    "kubed.appscode.com/sync",
    "reflector.v1.k8s.emberstack.com/reflection-auto-enabled",
    "replicator.v1.mittwald.de/replicate-to",
    "replicator.v1.mittwald.de/replicate-to-matching",
];
/// The paths at which an object has the annotations of the Secret or ConfigMap that it is or generates.
const ANNOTATIONS: [&str; 4] = [
    "metadata.annotations",
    "spec.secretTemplate.annotations",
    "spec.target.template.metadata.annotations",
    "spec.template.metadata.annotations",
];

/// The groups of well-known custom resources for which no controller creates a Service.
const WITHOUT_SERVICES: [&str; 6] =
    ["cert-manager.io", "cilium.io", "external-secrets.io", "fluxcd.io", "k8s.io", "bitnami.com"];

/// Objects that are encrypted, or that Helm or a controller creates. Analysis assumes that they exist, but no proxy gets them.
#[derive(Clone, Debug, Default)]
pub struct Generated {
    /// The encrypted or generated objects whose names are known, by kind.
    named: BTreeSet<ObjectRef>,
    /// The namespaces into which a chart or a remote manifest is installed.
    charts: BTreeSet<String>,
    /// The custom resources whose operators may create Services, and name the Services after them.
    operated: BTreeSet<ObjectKey>,
    /// The pod templates of workloads, in the order of the manifest files.
    pub pods: Vec<PodTemplate>,
}

impl Generated {
    /// A wildcard for a namespace or a name that the files do not reveal.
    pub const ANY: &str = "*";

    /// Returns whether no encrypted or generated objects are known, apart from the pods of workloads.
    pub fn is_empty(&self) -> bool {
        self.named.is_empty() && self.charts.is_empty() && self.operated.is_empty()
    }

    /// Returns whether an object may be one that is encrypted in the files, or that Helm or a controller creates.
    pub fn has(&self, kind: Kind, key: &ObjectKey) -> bool {
        let namespaces = [key.namespace.as_str(), Self::ANY];
        let mut names = namespaces.iter().flat_map(|namespace| {
            [key.name.as_str(), Self::ANY].map(|name| ObjectKey::new(*namespace, name))
        });
        let is_named = names.any(|name| self.named.contains(&(kind, name)));
        if is_named || kind != Kind::Service {
            return is_named;
        }
        let neighbors = self.operated.range(ObjectKey::new(&*key.namespace, "")..);
        let mut neighbors = neighbors.take_while(|it| it.namespace == key.namespace);
        namespaces.iter().any(|it| self.charts.contains(*it))
            || neighbors.any(|it| key.name.contains(&it.name))
    }

    /// Records an object that is encrypted, or that Helm or a controller creates.
    pub fn add(&mut self, kind: Kind, key: ObjectKey) {
        self.named.insert((kind, key));
    }

    /// Adds the generated objects that were found in another manifest file.
    pub(super) fn merge(&mut self, Self { named, charts, operated, pods }: &Self) {
        self.pods.extend(pods.iter().cloned());
        self.named.extend(named.iter().cloned());
        self.charts.extend(charts.iter().cloned());
        self.operated.extend(operated.iter().cloned());
    }

    /// Records a chart that is installed into a namespace, which may be unknown or a template.
    pub(super) fn add_chart(&mut self, namespace: Option<&str>) {
        self.charts.insert(namespace.filter(|it| !it.contains('{')).unwrap_or(Self::ANY).into());
    }

    /// Records the objects that a document causes to be generated. `default` is the namespace of objects that name none.
    pub(super) fn observe(&mut self, node: &Node, placement: &Placement, default: &str) {
        let group = node.text("apiVersion").and_then(|it| it.split_once('/')).map_or("", |(group, _)| group);
        let kind = node.text("kind").unwrap_or_default();
        if group == "kustomize.config.k8s.io" || !node.has("apiVersion") {
            return self.kustomization(node, placement, default);
        }
        let Some(name) = text(node, "metadata.name") else { return };
        let namespace = text(node, "metadata.namespace").unwrap_or(default);
        let mut annotations = ANNOTATIONS.iter().filter_map(|path| at(node, path));
        let is_copied = annotations
            .any(|all| COPIED.iter().any(|name| all.text(name).is_some_and(|value| value != "false")));
        let reach = if is_copied || kind.starts_with("Cluster") { Self::ANY } else { namespace };
        let mut secret = |name: &str| self.add(Kind::Secret, ObjectKey::new(reach, name));
        match (group, kind) {
            ("", "Secret") if is_copied => secret(name),
            ("", "ConfigMap") if is_copied => self.add(Kind::ConfigMap, ObjectKey::new(reach, name)),
            (_, "ClusterExternalSecret") => {
                let target = text(node, "spec.externalSecretSpec.target.name");
                secret(target.or(text(node, "spec.externalSecretName")).unwrap_or(name))
            }
            (_, "SopsSecret") => {
                let templates = at(node, "spec.secretTemplates").map_or(&[][..], Node::as_items);
                templates.iter().filter_map(|template| template.text("name")).for_each(secret)
            }
            ("notification.toolkit.fluxcd.io", "Receiver") => {
                self.add(Kind::Service, ObjectKey::new(Self::ANY, "webhook-receiver"))
            }
            (_, "FluxInstance") => self.add_chart(Some(namespace)),
            ("cert-manager.io", "Certificate") => text(node, "spec.secretName").into_iter().for_each(secret),
            ("external-secrets.io", "ExternalSecret") => {
                secret(text(node, "spec.target.name").unwrap_or(name))
            }
            (_, "ClusterSecret" | "SealedSecret" | "OnePasswordItem") => secret(name),
            (_, "VaultStaticSecret") => text(node, "spec.destination.name").into_iter().for_each(secret),
            (crate::types::GROUP, "Gateway" | "ListenerSet") => self.certificates(node, namespace),
            ("trust.cert-manager.io", "Bundle") => self.add(Kind::ConfigMap, ObjectKey::new(Self::ANY, name)),
            (_, "HelmRelease" | "HelmChart") => {
                self.add_chart(text(node, "spec.targetNamespace").or(Some(namespace)));
            }
            ("argoproj.io", "Application" | "ApplicationSet") => {
                self.add(Kind::Service, ObjectKey::new(Self::ANY, "argocd-server"));
                let Some(spec) = at(node, "spec.template.spec").or(node.field("spec")) else { return };
                let mut sources = spec.field("source").into_iter().chain(spec.items("sources"));
                if sources.any(|source| source.has("chart") || source.has("helm")) {
                    self.add_chart(text(spec, "destination.namespace"));
                }
            }
            _ if is_operated(group, kind) => _ = self.operated.insert(ObjectKey::new(namespace, name)),
            _ => {}
        }
    }

    fn kustomization(&mut self, node: &Node, placement: &Placement, default: &str) {
        let namespace = placement.namespace.as_deref().or(node.text("namespace"));
        let namespace = namespace.or(placement.default_namespace.as_deref());
        for chart in node.items("helmCharts") {
            self.add_chart(chart.text("namespace").or(namespace));
        }
        let is_remote = |it: &str| it.contains("://") || it.starts_with("github.com/");
        if node.items("resources").iter().filter_map(Node::as_text).any(is_remote) {
            self.add_chart(namespace);
        }
        for (kind, field) in [(Kind::Secret, "secretGenerator"), (Kind::ConfigMap, "configMapGenerator")] {
            for name in node.items(field).iter().filter_map(|it| it.text("name")) {
                self.add(kind, ObjectKey::new(namespace.unwrap_or(default), name));
            }
        }
    }

    /// Records the Secrets that cert-manager creates for the listeners of an object that names an issuer.
    fn certificates(&mut self, node: &Node, namespace: &str) {
        let issuers = ["cert-manager.io/issuer", "cert-manager.io/cluster-issuer"];
        if !at(node, "metadata.annotations").is_some_and(|all| issuers.iter().any(|it| all.has(it))) {
            return;
        }
        let listeners = at(node, "spec.listeners").map_or(&[][..], Node::as_items);
        let references =
            listeners.iter().filter_map(|it| at(it, "tls.certificateRefs")).flat_map(Node::as_items);
        for name in references.filter_map(|it| it.text("name")) {
            self.add(Kind::Secret, ObjectKey::new(namespace, name));
        }
    }
}

/// Returns whether this may be a custom resource whose operator creates a Service for it, as database operators do.
fn is_operated(group: &str, kind: &str) -> bool {
    let is_setting =
        ["Filter", "Middleware", "Monitor", "Policy", "Route", "Rule"].iter().any(|it| kind.ends_with(it));
    group.contains('.') && !is_setting && !WITHOUT_SERVICES.iter().any(|it| group.ends_with(it))
}

/// Returns whether SOPS has encrypted a document. Tools that merge manifests can drop the field `sops`.
pub(super) fn is_encrypted(node: &Node) -> bool {
    let entries = ["data", "stringData"].into_iter().filter_map(|it| node.field(it)).flat_map(Node::entries);
    let mut values = entries.filter_map(|entry| entry.value.as_text());
    at(node, "sops.mac").is_some() || values.any(|value| value.starts_with("ENC[AES256_GCM,"))
}

fn at<'a>(node: &'a Node, path: &str) -> Option<&'a Node> {
    path.split('.').try_fold(node, Node::field)
}

fn text<'a>(node: &'a Node, path: &str) -> Option<&'a str> {
    at(node, path)?.as_text()
}
