//! One version of everything that the page of `postern ui` shows.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use axum::body::Bytes;
use postern_config::ObjectKey;
use postern_dataplane::BoundPorts;
use postern_explain::gaps::Gap;
use postern_input::Input;
use postern_input::examined::{Needs, unexamined};
use postern_output::notice::{Notice, Severity};

use crate::foreign;
use crate::views::undecided;

/// The objects at one instant. They never change, so each large view of them is computed once, when the page first asks for it.
#[derive(Default)]
pub struct Model {
    /// The objects and their translation, with only the Gateways that are shown.
    pub input: Arc<Input>,
    /// Like `input`, but not narrowed to `--namespace`: `lint` also checks routes that attach to another namespace's Gateway.
    pub whole: Arc<Input>,
    /// The older version that the objects are compared with.
    pub before: Option<Input>,
    /// What reading and translating have reported.
    pub notices: Vec<Notice>,
    /// Warnings about files whose current content is not what the page shows.
    pub outdated: Vec<Notice>,
    /// The value of `--namespace`.
    pub namespace: Option<String>,
    /// The findings about policies and annotations of other Gateway API implementations in a cluster. For files this is `None`,
    /// and the findings are computed when the page asks for them.
    pub foreign: Option<Vec<foreign::Finding>>,
    /// The local addresses of each Gateway, if `serve` shows the page.
    pub bound: BTreeMap<ObjectKey, BoundPorts>,
    /// The view of the topology, as JSON.
    pub topology: OnceLock<Bytes>,
    /// The problems, as JSON.
    pub findings: OnceLock<Bytes>,
    /// The output of `diff`, as JSON.
    pub changes: OnceLock<Bytes>,
    /// The older manifests as `replay` reads them: with their Ingresses, and with the objects that they refer to.
    pub logged_under: OnceLock<Result<Option<Input>, Notice>>,
}

impl Model {
    /// Creates a model with the Gateways of a namespace, or with all.
    pub fn new(whole: Input, mut before: Option<Input>, reports: Reports, namespace: Option<String>) -> Self {
        let whole = Arc::new(whole);
        let mut input = Arc::clone(&whole);
        if let Some(only) = &namespace {
            for version in std::iter::once(Arc::make_mut(&mut input)).chain(&mut before) {
                version.select(only);
            }
        }
        let Reports { notices, outdated } = reports;
        Self { input, whole, before, notices, outdated, namespace, ..Self::default() }
    }

    /// Returns whether the objects of a namespace are shown.
    pub fn shows(&self, namespace: &str) -> bool {
        self.namespace.as_deref().is_none_or(|only| namespace == only)
    }

    /// Returns a notice if `version` has nothing that the page could examine, such as no Gateway in the namespace that is shown.
    pub fn unexamined(&self, version: &Input, needs: Needs) -> Option<Notice> {
        unexamined(version, needs, self.namespace.as_deref()).map(|it| it.into_failure().into())
    }

    /// Returns why a comparison with an older version or a log can miss differences: unread input, and the first errors.
    pub fn doubts(&self, old: Option<&Input>, gaps: &[&Gap]) -> Vec<Notice> {
        let mut doubts = undecided::notices(gaps);
        let mut versions = old.into_iter().chain([&*self.input]);
        if !self.outdated.is_empty() || versions.any(|it| !it.errors.is_empty() || it.is_incomplete) {
            let fact = "undecided: some manifests are invalid or cannot be read, so differences can be missing or wrong";
            doubts.push(Notice::warning(fact));
            doubts.extend(self.notices.iter().filter(|it| it.severity == Severity::Error).take(3).cloned());
        }
        doubts
    }

    /// Returns whether another model has the same routing, statuses and messages.
    pub fn is_like(&self, other: &Self) -> bool {
        let [before, other_before] = [self, other].map(|it| it.before.as_ref().map(|it| &it.translation));
        self.whole.translation == other.whole.translation
            && before == other_before
            && self.input.differences == other.input.differences
            && self.notices == other.notices
    }
}

/// What reading and translating one version have reported.
#[derive(Default)]
pub struct Reports {
    /// All messages.
    pub notices: Vec<Notice>,
    /// The messages about files whose current content is not what the page shows.
    pub outdated: Vec<Notice>,
}

impl Reports {
    /// Collects the messages from loading. `outdated` has warnings about files whose current content is not what the page shows.
    pub fn new(notices: Vec<Notice>, outdated: &[String]) -> Self {
        Self { notices, outdated: outdated.iter().map(Notice::warning).collect() }
    }

    /// Adds the messages about what the older version lacks, since a missing object looks like a change. Drops its warnings.
    pub fn add_older(&mut self, older: Self) {
        let mark =
            |notice: Notice| Notice { fact: format!("in the older version: {}", notice.fact), ..notice };
        let matters = |notice: &Notice| notice.severity == Severity::Error || older.outdated.contains(notice);
        self.notices.extend(older.notices.into_iter().filter(matters).map(mark));
        self.outdated.extend(older.outdated.into_iter().map(mark));
    }
}
