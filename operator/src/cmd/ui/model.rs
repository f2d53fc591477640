//! One version of everything that the page shows.

use std::sync::{Arc, OnceLock};

use axum::body::Bytes;

use super::notice::Notice;
use crate::foreign;
use crate::input::Input;

/// The objects at one instant. A model never changes, so its large views are computed once, when the page first asks for them.
pub struct Model {
    /// The objects and their translation.
    pub input: Arc<Input>,
    /// The older version that they are compared with.
    pub before: Option<Input>,
    /// What reading and translating have reported.
    pub notices: Vec<Notice>,
    /// The value of `--namespace`.
    pub namespace: Option<String>,
    /// The settings of other implementations in a cluster. Those in files are found on demand.
    pub foreign: Option<Vec<foreign::Finding>>,
    /// The view of the topology, as JSON.
    pub topology: OnceLock<Bytes>,
    /// The findings of `lint`, as JSON.
    pub findings: OnceLock<Bytes>,
    /// The output of `diff`, as JSON.
    pub changes: OnceLock<Bytes>,
}

impl Model {
    /// Creates a model with the Gateways of a namespace, or with all. `lines` are what a command would print on standard error.
    pub fn new(
        mut input: Input,
        mut before: Option<Input>,
        lines: &[String],
        namespace: Option<String>,
    ) -> Self {
        if let Some(only) = &namespace {
            for version in std::iter::once(&mut input).chain(&mut before) {
                version.translation.plans.retain(|gateway, _| gateway.namespace == *only);
            }
        }
        let notices = lines.iter().map(|line| Notice::of_line(line)).collect();
        let (topology, findings, changes) = Default::default();
        Self {
            input: Arc::new(input),
            before,
            notices,
            namespace,
            foreign: None,
            topology,
            findings,
            changes,
        }
    }

    /// Returns whether the objects of a namespace are shown.
    pub fn shows(&self, namespace: &str) -> bool {
        self.namespace.as_deref().is_none_or(|only| namespace == only)
    }

    /// Returns whether another model has the same routing, statuses and messages.
    pub fn is_like(&self, other: &Self) -> bool {
        let [before, other_before] = [self, other].map(|it| it.before.as_ref().map(|it| &it.translation));
        self.input.translation == other.input.translation
            && before == other_before
            && self.input.differences == other.input.differences
            && self.notices == other.notices
    }
}
