//! Finds the parts of the files or the cluster that were not read ("gaps"), and decides which results they leave undecided.

pub mod classes;
mod edits;
pub mod parents;
pub mod words;

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::fmt;

use postern_config::Hostname;
use postern_translate::kinds::{Kind, ObjectRef};

use self::edits::Edits;
use self::words::Words;
use super::Input;

/// A part of the files or the cluster that was not read or not applied.
#[derive(Clone, Debug)]
pub struct Gap {
    /// The description of the unread part. It quotes no content, which may be secret.
    pub fact: String,
    /// What the user can do to have the part read.
    pub hint: &'static str,
    /// What the unread part can affect.
    pub reach: Reach,
    /// A hash of the unread content, independent of its location. `None` if two versions cannot be compared.
    pub digest: Option<u64>,
    /// The name of the setting whose value `digest` hashes, if the unread part is a single setting. A changed `digest` then
    /// counts only if the old and the new manifests both have that setting.
    pub setting: Option<String>,
    /// The Gateway or ListenerSet that was not read, or the Gateway whose GatewayClass was not read.
    pub parent: Option<ObjectRef>,
    /// The names of the objects that the unread part changes, and of their targets.
    pub objects: Words,
    /// The names and hosts that the unread part, or the objects that it changes, mention.
    pub words: Words,
    /// Whether the unread part can also change the meaning of objects that it does not name.
    pub is_wide: bool,
    /// Whether the unread part can change which pods a Service leads to, so that the pod templates in the files do not tell.
    pub changes_pods: bool,
    /// The only hosts that the unread part concerns. Empty if they are not known.
    pub hosts: Vec<Hostname>,
}

/// How an unread part of the manifests can affect the objects that were read.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Reach {
    /// The unread part changes objects that were loaded, as a patch does.
    Changes,
    /// The unread part adds Gateways, routes or policies, as a chart does.
    Adds,
    /// The unread part may or may not concern Gateways, as with an encrypted file.
    Unknown,
    /// The unread part is the Gateway or ListenerSet in `Gap::parent`, so the routes that attach to it are in no routing table.
    Parent,
    /// The unread part is the GatewayClass of the Gateway in `Gap::parent`. It matters only to a comparison in which that Gateway
    /// changes its class.
    Class,
    /// The unread part changes details that matter only when two versions are compared, such as one more label in a selector.
    Details,
    /// The files may be deployed differently from how they were read. That leaves only `every` tests undecided, since they are
    /// proofs.
    Doubt,
}

/// What the result of a command is about, which decides whether an unread part of the manifests can affect it.
#[derive(Clone, Copy)]
pub enum Question<'a> {
    /// The command reports only on the objects that were loaded, as `lint` does.
    Objects,
    /// The command reports on single requests, which are for this host, or for any host if it is `None`.
    Requests(Option<&'a Hostname>),
    /// The command lists everything that clients can reach without credentials, as `lint --open` does.
    Openings,
    /// The command proves a statement about all possible requests, as an `every` test does.
    Proof {
        /// The only host of the requests, if they have one.
        host: Option<&'a Hostname>,
        /// Whether the statement is only about the requests to one Gateway, which was read.
        is_of_gateway: bool,
    },
}

impl Gap {
    /// Records an unread part of the manifests, without details on what it affects.
    pub fn new(reach: Reach, fact: impl Into<String>, hint: &'static str) -> Self {
        let (digest, setting, parent, objects, words, hosts) = Default::default();
        Self {
            fact: fact.into(),
            hint,
            reach,
            digest,
            setting,
            parent,
            objects,
            words,
            is_wide: false,
            changes_pods: false,
            hosts,
        }
    }

    fn reaches(&self, question: Question<'_>) -> bool {
        let concerns = |host: &Hostname| {
            self.hosts.is_empty() || self.hosts.iter().any(|own| own.intersect(host).is_some())
        };
        match (self.reach, question) {
            (Reach::Changes | Reach::Adds, Question::Requests(host))
            | (Reach::Changes, Question::Proof { host, .. }) => host.is_none_or(concerns),
            // An unread Gateway cannot affect a proof about another Gateway, but an unread ListenerSet may belong to that
            // Gateway.
            (Reach::Parent, Question::Proof { is_of_gateway: true, .. }) => {
                matches!(self.parent, Some((Kind::ListenerSet, _)))
            }
            (Reach::Changes, _)
            | (Reach::Adds | Reach::Unknown | Reach::Parent, Question::Openings | Question::Proof { .. })
            | (Reach::Doubt, Question::Proof { .. }) => true,
            _ => false,
        }
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.fact, self.hint)
    }
}

/// Returns the unread parts of the manifests that can affect the answer to a question.
pub fn of<'i>(input: &'i Input, question: Question<'_>) -> Vec<&'i Gap> {
    distinct(input.gaps.iter().filter(|gap| gap.reaches(question)))
}

/// Returns the unread parts that leave a diff undecided: those that differ between the versions, or that an edit touches.
pub fn between([old, new]: [&Input; 2]) -> Vec<&Gap> {
    let edits = LazyCell::new(|| Edits::new([old, new]));
    let touched =
        new.gaps.iter().filter(|gap| matches!(gap.reach, Reach::Changes | Reach::Adds) && edits.touch(gap));
    distinct(differing([old, new]).chain(touched).chain(parents::edited([old, new])))
}

/// Returns the unread parts of the manifests that could change the result of a replay. `old` has the manifests under which the
/// log was written, if they are known.
pub(crate) fn of_replay<'i>(old: Option<&'i Input>, new: &'i Input) -> Vec<&'i Gap> {
    let of_requests = old.into_iter().chain([new]).flat_map(|version| of(version, Question::Requests(None)));
    let compared = old.into_iter().flat_map(|old| differing([old, new]));
    let parents = old.into_iter().flat_map(|old| parents::edited([old, new]));
    distinct(of_requests.chain(compared.filter(|gap| gap.reach == Reach::Details)).chain(parents))
}

fn differing([old, new]: [&Input; 2]) -> impl Iterator<Item = &Gap> {
    [(new, old), (old, new)].into_iter().flat_map(|(own, other)| {
        let known =
            BTreeSet::from_iter(other.gaps.iter().filter_map(|gap| Some((&gap.setting, gap.digest?))));
        let settings = BTreeSet::from_iter(other.gaps.iter().flat_map(|gap| &gap.setting));
        own.gaps.iter().filter(move |gap| {
            !matches!(gap.reach, Reach::Class | Reach::Doubt | Reach::Parent)
                && gap.setting.as_ref().is_none_or(|setting| settings.contains(setting))
                && gap.digest.is_none_or(|digest| !known.contains(&(&gap.setting, digest)))
        })
    })
}

fn distinct<'i>(gaps: impl Iterator<Item = &'i Gap>) -> Vec<&'i Gap> {
    let mut facts = BTreeSet::new();
    gaps.filter(|gap| facts.insert(gap.fact.as_str())).collect()
}
