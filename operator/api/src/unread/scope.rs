//! Decides what becomes of the documents in files that are not understood.
//!
//! An API server guarantees the kind, namespace and name of an object. In a file, an error can hide any of those.

use postern_config::ObjectKey;

use super::policies::Targets;
use super::protected::Protected;
use super::{UNREADABLE, Unread};
use crate::kinds::{AnyObject, AnyRoute, Kind, ObjectSet, Role};

/// The effect of a document with an error, if there is no earlier valid version of the files to keep serving.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// The document protects nothing, and is left out.
    LeftOut,
    /// The document is replaced by this placeholder: an object of the same kind that refuses the requests it applied to.
    StandIn(AnyObject),
    /// The document is a ConfigMap or Gateway whose settings may protect Ingresses. Those Ingresses fail closed while the
    /// document is [invalid](ObjectSet::invalid).
    FailsIngresses,
    /// The document may protect any request, so none of the loaded files may be served.
    UnknownScope,
}

/// Returns the effect of each invalid document, and adds the placeholders that refuse their requests to `objects`.
pub(crate) fn decide(objects: &mut ObjectSet, documents: &[&Unread]) -> Vec<Effect> {
    let mut effects = vec![Effect::LeftOut; documents.len()];
    // Handle invalid policies first: the routes that their placeholders target count as protected in the second pass.
    for is_policy in [true, false] {
        let before = objects.clone();
        let protected = Protected::new(&before);
        for (index, unread) in
            documents.iter().enumerate().filter(|(_, it)| it.has_role(Role::Descendant) == is_policy)
        {
            let may_protect = protected.depends_on(unread);
            let stand_in =
                unread.stand_in().filter(|_| (is_policy || may_protect) && has_known_scope(&before, unread));
            let is_named = unread.namespace().and(unread.name()).is_some();
            effects[index] = match (unread.kind, stand_in) {
                (Some(kind), Some(mut stand_in)) => {
                    // A placeholder must not replace a valid object of the same name.
                    let name = unread.name().unwrap_or_default();
                    if !is_named || objects.get(kind, &stand_in.key()).is_some() {
                        stand_in.metadata_mut().name = Some(format!("{name}{UNREADABLE}{index}"));
                    }
                    objects.insert(stand_in.clone());
                    Effect::StandIn(stand_in)
                }
                _ if !may_protect => Effect::LeftOut,
                (Some(Kind::ConfigMap | Kind::Gateway), _) if is_named => Effect::FailsIngresses,
                _ => Effect::UnknownScope,
            };
        }
    }
    effects
}

/// Returns whether enough is known of an invalid document to replace it by a placeholder. The placeholder must get all requests
/// that the document would get, and none that belong to another object on the same host.
fn has_known_scope(objects: &ObjectSet, unread: &Unread) -> bool {
    let Some(namespace) = unread.namespace() else { return false };
    // Names break ties between routes with the same match, and between TrafficPolicies for the same target.
    let has_name = unread.name().is_some();
    if unread.has_role(Role::Descendant) {
        return Targets::of(unread).is_some() && (has_name || !unread.is_of_kind(Kind::TrafficPolicy));
    }
    if !unread.has_role(Role::Route) {
        return has_name;
    }
    let hosts = unread.hostnames().unwrap_or_default();
    let parents: Vec<ObjectKey> =
        unread.parents().iter().flatten().map(|parent| parent.key(namespace)).collect();
    let is_rival = |route: AnyRoute<'_>| {
        let has_same_host = route.hostnames.iter().any(|host| hosts.contains(&host.as_str()));
        (has_same_host || hosts.is_empty() && route.hostnames.is_empty())
            && route.parent_refs.iter().any(|parent| parents.contains(&parent.key(&route.key.namespace)))
    };
    has_name && unread.matches().is_some() || !objects.routes().any(is_rival)
}
