//! An index of ReferenceGrants by the references that they permit.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, Objects};
use postern_api::types::{GROUP, ReferenceGrant, ReferenceGrantFrom};
use postern_config::ObjectKey;

use crate::notes::Note;
use crate::refusal::{Reason, Refusal};

/// Kind and namespace of an object of Gateway API that refers to another object.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Referrer<'a> {
    pub(crate) kind: Kind,
    pub(crate) namespace: &'a str,
}

/// A reference into another namespace.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Reference {
    /// Kind and namespace of the referrer.
    from: (Kind, String),
    kind: Kind,
    target: ObjectKey,
}

impl Reference {
    /// Returns the reference to a target of a kind.
    pub(crate) fn new(from: Referrer<'_>, kind: Kind, target: &ObjectKey) -> Self {
        Self { from: (from.kind, from.namespace.into()), kind, target: target.clone() }
    }

    /// Returns the refusal where no grant permits the reference.
    pub(crate) fn refusal(&self) -> Refusal {
        let Self { from: (from, from_namespace), kind, target } = self;
        let from = from.as_str();
        let (from, plural) = match from.strip_suffix("cy") {
            Some(stem) => (stem, "cies"),
            None if from.ends_with("ss") => (from, "es"),
            None => (from, if from.ends_with('s') { "" } else { "s" }),
        };
        Reason::RefNotPermitted.because(format!(
            "{} `{target}` is in another namespace: create a ReferenceGrant in namespace `{}` that allows {from}{plural} in \
             namespace `{from_namespace}` to reference it",
            kind, target.namespace
        ))
    }
}

/// The namespace that a grant is in, kind and namespace of the referrer, group and kind of the target.
type Subject<'a> = (&'a str, (&'a str, &'a str), (&'a str, &'a str));

/// The references that ReferenceGrants permit. An entry with an unknown field permits nothing, since the field may restrict it.
pub(crate) struct Grants<'a>(BTreeMap<Subject<'a>, Names<'a>>);

/// The names of targets that grants cover.
#[derive(Default)]
struct Names<'a> {
    all: bool,
    some: BTreeSet<&'a str>,
}

impl<'a> Grants<'a> {
    /// Builds the index of all ReferenceGrants.
    pub(crate) fn new(objects: &'a Objects<ReferenceGrant>) -> Self {
        let mut grants: BTreeMap<Subject<'a>, Names<'a>> = BTreeMap::new();
        for (key, grant) in objects {
            if !grant.spec.unknown.is_empty() {
                continue;
            }
            let is_known = |from: &&ReferenceGrantFrom| {
                let group = Kind::find(&from.kind).map_or(GROUP, Kind::group);
                from.group == group && from.unknown.is_empty()
            };
            let from = grant.spec.from.iter().filter(is_known);
            for from in from {
                for to in grant.spec.to.iter().filter(|to| to.unknown.is_empty()) {
                    let subject = (&*key.namespace, (&*from.kind, &*from.namespace), (&*to.group, &*to.kind));
                    let names = grants.entry(subject).or_default();
                    match to.name.as_deref() {
                        None | Some("") => names.all = true,
                        Some(name) => {
                            names.some.insert(name);
                        }
                    }
                }
            }
        }
        Self(grants)
    }

    /// Returns whether a grant in the target's namespace permits the reference.
    pub(crate) fn permit(
        &self,
        Reference { from: (from, from_namespace), kind, target }: &Reference,
    ) -> bool {
        let subject = (&*target.namespace, (from.as_str(), &**from_namespace), (kind.group(), kind.as_str()));
        self.0.get(&subject).is_some_and(|names| names.all || names.some.contains(&*target.name))
    }
}

/// Returns notes about the grants with unknown fields, which permit less than their authors expect.
pub(crate) fn notes(objects: &Objects<ReferenceGrant>) -> impl Iterator<Item = Note> {
    objects.iter().filter_map(|(key, grant)| {
        let from = grant.spec.from.iter().map(|from| ("from.", &from.unknown));
        let to = grant.spec.to.iter().map(|to| ("to.", &to.unknown));
        let mut parts = std::iter::once(("", &grant.spec.unknown)).chain(from).chain(to);
        let (path, field) = parts.find_map(|(path, fields)| Some((path, fields.keys().next()?)))?;
        Some(Note {
            kind: Kind::ReferenceGrant,
            object: key.clone(),
            message: format!(
                "the field `{path}{field}` is not known, so the part of the ReferenceGrant that contains it grants nothing: \
                 remove it"
            ),
        })
    })
}
