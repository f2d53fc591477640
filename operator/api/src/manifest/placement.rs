//! Manifest files, and what the tools that deploy them add, such as a namespace and the values of variables.

use std::sync::Arc;

use super::tree::{Content, Node};
use super::variables::{self, Variables};

/// A text with manifests, for example the content of a file.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Source {
    /// The name to show in errors: `routes.yaml`, or `-` for standard input.
    pub name: String,
    /// YAML or JSON with any number of objects.
    pub text: String,
}

/// A manifest file with the settings that it is deployed with. A Kustomize base can have different ones for each overlay.
#[derive(Clone, Debug)]
pub struct Placed {
    /// The name and content of the manifest file.
    pub source: Arc<Source>,
    /// How the file is read, such as with which namespace and variables.
    pub placement: Placement,
}

/// How a manifest file is read, such as with which namespace and variables. The default is as for `kubectl apply -f`.
#[derive(Clone, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub struct Placement {
    /// Which documents of the file are loaded.
    pub treatment: Treatment,
    /// Whether Secrets that SOPS has encrypted count as [generated](super::Generated). Otherwise they are invalid.
    pub accepts_encrypted: bool,
    /// Whether the file's objects can imply [generated](super::Generated) objects, as a Certificate implies its Secret.
    pub announces: bool,
    /// Whether a kustomization lists the file, so that an overlay may still rename its Namespace.
    pub is_kustomized: bool,
    /// Whether the manifests that Helm renders from the values in this file are also loaded.
    pub is_rendered: bool,
    /// Whether the file is loaded even if all files together exceed the size limit.
    pub is_unlimited: bool,
    /// Whether Ingresses and IngressClasses are loaded, and not ignored.
    pub reads_ingresses: bool,
    /// Replaces the namespace of every object, as `namespace` in a kustomization does.
    pub namespace: Option<String>,
    /// The namespace of objects that name none.
    pub default_namespace: Option<String>,
    /// The values for `${NAME}`. Without them nothing is substituted, not even defaults.
    pub variables: Option<Arc<Variables>>,
}

/// Which documents of a manifest file are loaded.
#[derive(Clone, Copy, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub enum Treatment {
    /// Every document has to be an object.
    #[default]
    Strict,
    /// The file was found in a folder, and is skipped unless it is a manifest or looks like one of our kinds.
    Found,
    /// No kustomization lists the file. Its errors are reported, but its objects are not loaded.
    Unlisted,
    /// A template of a Helm chart, which is not read.
    Template,
    /// A patch or other input of a kustomization, which is not read.
    Patch,
    /// The file is not part of the cluster that was asked for, and is not read.
    Elsewhere,
}

/// A manifest file that can be loaded: a [`Source`] as it is written, or a [`Placed`] one.
pub trait Text {
    /// Returns the file's name and content.
    fn source(&self) -> &Source;
    /// Returns how the file is read, such as with which namespace and variables.
    fn placement(&self) -> &Placement;
}

static AS_WRITTEN: Placement = Placement {
    treatment: Treatment::Strict,
    accepts_encrypted: false,
    announces: false,
    is_kustomized: false,
    is_rendered: false,
    is_unlimited: false,
    reads_ingresses: false,
    namespace: None,
    default_namespace: None,
    variables: None,
};

impl Text for Source {
    fn source(&self) -> &Source {
        self
    }

    fn placement(&self) -> &Placement {
        &AS_WRITTEN
    }
}

impl Text for Placed {
    fn source(&self) -> &Source {
        &self.source
    }

    fn placement(&self) -> &Placement {
        &self.placement
    }
}

impl Treatment {
    /// Returns whether the objects of the file are loaded.
    pub fn is_loaded(self) -> bool {
        matches!(self, Self::Strict | Self::Found)
    }
}

impl Placement {
    /// Sets the namespace of an object, and substitutes its variables.
    pub(super) fn apply(&self, node: &mut Node) {
        let is_namespace = (node.text("apiVersion"), node.text("kind")) == (Some("v1"), Some("Namespace"));
        if let Some(metadata) = node.field_mut("metadata") {
            let has_none = !metadata.has("namespace") || metadata.text("namespace") == Some("");
            match (&self.namespace, &self.default_namespace) {
                // Kustomize renames Namespaces.
                (Some(name), _) if is_namespace => metadata.set("name", Content::Text(name.clone())),
                (Some(name), _) => metadata.set("namespace", Content::Text(name.clone())),
                (None, Some(name)) if has_none => metadata.set("namespace", Content::Text(name.clone())),
                (None, _) => {}
            }
        }
        if let Some(values) = &self.variables {
            variables::substitute(node, values);
        }
    }
}
