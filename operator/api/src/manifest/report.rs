//! What loading reports to the user: errors, ignored kinds and duplicates, each with its origin.

use std::fmt;

use postern_config::ObjectKey;

use super::tree::{Finding, Position};
use crate::kinds::{AnyObject, Kind, ObjectRef, Origin};
use crate::unread::Effect;

/// An error in a manifest file.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct ManifestError {
    /// The name of the file, or `-` for standard input.
    pub source: String,
    /// The line, from 1.
    pub line: usize,
    /// The column, from 1.
    pub column: usize,
    /// Kind, namespace and name, as far as they are known: `HTTPRoute shop/app`. Absent if the text is not
    /// valid YAML.
    pub object: Option<String>,
    /// The path of the field, such as `spec.rules[0].filters[1].urlRewrite`. Empty where the whole object or file is meant.
    pub path: String,
    /// What is wrong, in the words of the Gateway API's CRDs or of Kubernetes where they have a validation rule for it.
    pub message: String,
    /// How the user can fix the error.
    pub hint: Option<String>,
}

/// The beginning of the hint about a variable without a value.
const VARIABLE_HINT: &str = "`${` is part of a template, and there is no value for `";
/// The beginning of the hint about a placeholder without a value.
const PLACEHOLDER_HINT: &str = "there is no value for the placeholder `";

/// Returns the hint for an error in a value that has a variable.
pub(super) fn variable_hint(name: &str) -> String {
    if name.starts_with('<') {
        return format!("{PLACEHOLDER_HINT}{name}`: pass --var '{name}=VALUE'");
    }
    format!(
        "{VARIABLE_HINT}{name}`: pass --var {name}=VALUE, or render templates first, for example with `envsubst`"
    )
}

impl ManifestError {
    /// Creates an error from a finding in a source. `object` is `None` if the finding is about the text itself.
    pub(super) fn new(source: &str, object: Option<String>, finding: Finding) -> Self {
        let Finding { at: Position { line, column }, path, message, hint } = finding;
        Self { source: source.into(), line, column, object, path, message, hint }
    }

    /// Returns the variable without a value that has caused the error.
    pub fn variable(&self) -> Option<&str> {
        let hint = self.hint.as_ref()?;
        hint.strip_prefix(VARIABLE_HINT).or_else(|| hint.strip_prefix(PLACEHOLDER_HINT))?.split('`').next()
    }
}

impl fmt::Display for ManifestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: ", self.source, self.line)?;
        if let Some(object) = &self.object {
            write!(f, "{object}: ")?;
        }
        if !self.path.is_empty() {
            write!(f, "{}: ", self.path)?;
        }
        f.write_str(&self.message)?;
        match &self.hint {
            Some(hint) => write!(f, " ({hint})"),
            None => Ok(()),
        }
    }
}

/// A document with errors.
#[derive(Clone, Debug)]
pub struct Rejection {
    /// The file and line of the document's first error.
    pub place: Origin,
    /// The document's kind and name, unless an error may have hidden them.
    pub name: Option<ObjectRef>,
    /// Whether this is the last document of its file, and may therefore be truncated.
    pub is_last: bool,
    /// The first line of the preceding object, if a stray `---` may have cut this document off from it.
    pub cut_line: Option<usize>,
    /// Whether the document may be a Gateway whose name cannot be read.
    pub hides_gateway: bool,
    /// Whether the document is just left out, is replaced by a placeholder that refuses its requests, or blocks more traffic.
    pub effect: Effect,
}

/// An error in a field of an object.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct FieldError {
    /// The path of the field, such as `spec.rules[0].filters[1].urlRewrite`. Empty where the whole object is meant.
    pub path: String,
    /// What is wrong, in the words of the Gateway API's CRDs or of Kubernetes where they have a validation rule for it.
    pub message: String,
    /// How the user can fix the error.
    pub hint: Option<String>,
}

/// Objects of a kind that is not read.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Ignored {
    /// The `apiVersion` of the ignored objects.
    pub api_version: String,
    /// The `kind` of the ignored objects.
    pub kind: String,
    /// The number of objects.
    pub count: usize,
    /// The file and line of the first ignored object of this kind.
    pub first: Origin,
}

impl fmt::Display for Ignored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { api_version, kind, count, first } = self;
        let objects = if *count == 1 { "object" } else { "objects" };
        write!(f, "ignored {count} {objects} of kind {kind} ({api_version}), first at {first}")
    }
}

/// A file, or a part of one, that was not read.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Skipped {
    /// Why the file or its part was not read.
    pub reason: Skip,
    /// Where the skipped part begins.
    pub origin: Origin,
    /// Whether the file has Gateways, routes, policies or Ingresses.
    pub has_routing: bool,
}

/// Why a file or one of its documents was not read.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Skip {
    /// The document is not a Kubernetes object.
    NoManifest,
    /// Helm values from which a chart makes routes.
    Values,
    /// A template of a Helm chart.
    Template,
    /// A patch of a kustomization.
    Patch,
    /// A Service, Secret or other core object with a variable that has no value.
    Variable,
    /// A Namespace in a Kustomize base, with a name that an overlay has to replace.
    Base,
    /// No kustomization lists the file.
    Unlisted,
    /// The file is not part of the cluster that was asked for.
    Elsewhere,
}

/// An object that is defined twice.
#[derive(Clone, Debug, PartialEq)]
pub struct Duplicate {
    /// The kind of the object that is defined twice.
    pub kind: Kind,
    /// The object's namespace and name.
    pub key: ObjectKey,
    /// The definition that counts: the later one.
    pub kept: Origin,
    /// The definition that is replaced.
    pub replaced: Origin,
    /// The replaced object, unless the two are equal.
    pub lost: Option<AnyObject>,
}

impl Duplicate {
    /// Returns whether two definitions of a Secret differ and may hold client credentials. A TLS key admits no client.
    pub fn has_credentials(&self) -> bool {
        let Some(AnyObject::Secret(secret)) = &self.lost else { return false };
        let binary = secret.data.iter().flat_map(|entries| entries.keys());
        !binary
            .chain(secret.string_data.iter().flat_map(|entries| entries.keys()))
            .any(|name| name == "tls.key")
    }
}

impl fmt::Display for Duplicate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { kind, key, kept, replaced, .. } = self;
        write!(f, "{kept}: {kind} {} replaces the one at {replaced}", object_name(key))
    }
}

/// Formats `namespace/name`, or `name` for cluster-scoped objects.
pub fn object_name(key: &ObjectKey) -> String {
    match key.namespace.as_str() {
        "" => key.name.clone(),
        namespace => format!("{namespace}/{}", key.name),
    }
}
