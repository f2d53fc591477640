//! Source texts and their placement: what the tools that deploy them add, such as a namespace and the values of variables.

use std::sync::Arc;

use super::tree::{Content, Node};
use super::variables::{self, Variables};

/// A text, for example the content of a file.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Source {
    /// The name to show in errors: `routes.yaml`, or `-` for standard input.
    pub name: String,
    /// YAML or JSON with any number of objects.
    pub text: String,
}

/// A text with its placement. One text can have several, as a Kustomize base has with its overlays.
#[derive(Clone, Debug)]
pub struct Placed {
    /// The text.
    pub source: Arc<Source>,
    /// How the text is read.
    pub placement: Placement,
}

/// How a text is read. The default reads it as `kubectl apply -f` does.
#[derive(Clone, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub struct Placement {
    /// Which documents of the text are loaded.
    pub treatment: Treatment,
    /// Whether Secrets that SOPS has encrypted count as [generated](super::Generated). Otherwise they are invalid.
    pub accepts_encrypted: bool,
    /// Whether the text's objects can imply [generated](super::Generated) objects, as a Certificate implies its Secret.
    pub announces: bool,
    /// Whether a kustomization lists the text, so that an overlay may still rename its Namespace.
    pub is_kustomized: bool,
    /// Whether the input also has the manifests that Helm renders from the values in this text.
    pub is_rendered: bool,
    /// Whether the text is loaded even if the whole input exceeds the size limit.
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

/// Which documents of a text are loaded.
#[derive(Clone, Copy, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub enum Treatment {
    /// Every document has to be an object.
    #[default]
    Strict,
    /// The text was found in a folder, and is skipped unless it is a manifest or looks like one of our kinds.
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

/// What can be loaded: a [`Source`] as it is written, or a [`Placed`] one.
pub trait Text {
    /// Returns the text.
    fn source(&self) -> &Source;
    /// Returns how the text is read.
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
    /// Returns whether the objects of the text are loaded.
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
