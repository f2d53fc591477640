//! Joins the watches of single namespaces or Secrets, so that they look like one of the whole kind.
//!
//! A namespace or Secret that may not be read holds up no other: the owner of a namespace can delete its RoleBinding.

use std::collections::BTreeSet;

use futures::stream::{self, BoxStream, Stream, StreamExt};
use postern_config::ObjectKey;
use postern_translate::snapshot::{Absence, Scope};

use super::reflector::Event;
use crate::telemetry::{KindLabel, Telemetry};

/// Merges the watches of single namespaces or Secrets into one stream, as if the whole kind were watched. The stream begins with
/// one list, which ends when each watch has been listed or refused, and continues with changes.
///
/// Listed objects are not buffered, since most are dropped anyway. So an object may be repeated or deleted before the list ends.
pub fn join(
    kind: &'static str,
    watches: Vec<(Scope, BoxStream<'static, Event>)>,
    telemetry: Telemetry,
) -> impl Stream<Item = Event> {
    let (scopes, streams): (Vec<_>, Vec<_>) = watches.into_iter().unzip();
    let parts = scopes.iter().map(|scope| Part { namespace: scope.namespace.clone(), ..Part::default() });
    let mut whole = Whole { parts: parts.collect(), is_listed: false, needs_a_part: kind != "Secret" };
    let without_parts = scopes.is_empty().then_some(Event::InitDone);
    let numbered =
        streams.into_iter().enumerate().map(|(index, events)| events.map(move |event| (index, event)));
    let events = stream::select_all(numbered).flat_map(move |(index, event)| {
        if matches!(event, Event::Unread(Absence::Forbidden)) && !whole.parts[index].is_forbidden {
            let Scope { namespace, name } = &scopes[index];
            tracing::warn!(
                kind,
                namespace,
                name,
                "no RBAC permission to list and watch these objects: run `postern check --cluster`"
            );
        }
        let events = whole.apply(index, event);
        let label = KindLabel { kind };
        match whole.parts.iter().any(|part| part.is_forbidden) {
            true => _ = telemetry.forbidden.get_or_create(&label).set(1),
            false => _ = telemetry.forbidden.remove(&label),
        }
        stream::iter(events)
    });
    stream::iter([Event::Init]).chain(stream::iter(without_parts)).chain(events)
}

struct Whole {
    parts: Vec<Part>,
    /// Whether the first list has ended.
    is_listed: bool,
    /// Whether the whole kind is reported as unreadable when all its watches are refused. That is false for Secrets, since an
    /// object that refers to a missing Secret fails closed anyway.
    needs_a_part: bool,
}

#[derive(Default)]
struct Part {
    namespace: String,
    known: BTreeSet<ObjectKey>,
    /// The known objects that the running list has not returned yet.
    unlisted: BTreeSet<ObjectKey>,
    is_listed: bool,
    is_forbidden: bool,
}

impl Whole {
    /// Translates an event of the watch of one namespace or Secret into events of the whole kind.
    fn apply(&mut self, index: usize, event: Event) -> Vec<Event> {
        let was_forbidden = self.parts[index].is_forbidden;
        let is_refusal = matches!(event, Event::Unread(Absence::Forbidden));
        let mut changes = self.parts[index].apply(event);
        if self.is_listed {
            if was_forbidden != self.parts[index].is_forbidden {
                changes.push(self.refusals());
            }
            return changes;
        }
        let listed = changes.into_iter().map(|change| match change {
            Event::Apply(object) | Event::Relisted(object) => Event::InitApply(object),
            other => other,
        });
        let mut events = Vec::from_iter(listed);
        if self.needs_a_part && self.parts.iter().all(|part| part.is_forbidden) {
            // All watches of the kind are refused, so report the whole kind as forbidden.
            events.extend(is_refusal.then_some(Event::Unread(Absence::Forbidden)));
        } else if self.parts.iter().all(|part| part.is_listed || part.is_forbidden) {
            self.is_listed = true;
            events.extend([self.refusals(), Event::InitDone]);
        }
        events
    }

    fn refusals(&self) -> Event {
        let namespaces =
            self.parts.iter().filter(|part| part.is_forbidden).map(|part| part.namespace.clone());
        Event::Refused(namespaces.collect())
    }
}

impl Part {
    /// Returns the changes of single objects that an event stands for, or the failure of the API server.
    fn apply(&mut self, event: Event) -> Vec<Event> {
        match event {
            Event::Init => self.unlisted = self.known.clone(),
            Event::InitApply(object) => return self.apply(Event::Relisted(object)),
            Event::Apply(ref object) | Event::Relisted(ref object) => {
                self.unlisted.remove(&object.key());
                self.known.insert(object.key());
                return vec![event];
            }
            Event::InitDone => {
                (self.is_listed, self.is_forbidden) = (true, false);
                let gone = std::mem::take(&mut self.unlisted);
                return gone.into_iter().flat_map(|key| self.apply(Event::Delete(key, None))).collect();
            }
            Event::Delete(ref key, _) => {
                self.known.remove(key);
                return vec![event];
            }
            Event::Unread(Absence::Forbidden) => self.is_forbidden = true,
            Event::Unread(_) | Event::Refused(_) => return vec![event],
        }
        Vec::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::watch::reflector::Parsed;

    fn list(names: &[&str]) -> Vec<Event> {
        let objects =
            names.iter().map(|name| Event::InitApply(Parsed::Malformed(ObjectKey::new("shop", *name), 1)));
        [Event::Init].into_iter().chain(objects).chain([Event::InitDone]).collect()
    }

    #[test]
    fn namespace_whose_secrets_may_not_be_read_holds_up_no_other() {
        let mut whole =
            Whole { parts: vec![Part::default(), Part::default()], is_listed: false, needs_a_part: false };
        let mut tell = |part, events: Vec<Event>| -> String {
            let events = events.into_iter().flat_map(|event| whole.apply(part, event));
            let texts = events.map(|event| match event {
                Event::Init => "[".into(),
                Event::InitApply(object) => object.key().name.clone(),
                Event::InitDone => "]".into(),
                Event::Apply(object) | Event::Relisted(object) => format!("+{}", object.key().name),
                Event::Delete(key, _) => format!("-{}", key.name),
                Event::Unread(_) => "unread".into(),
                Event::Refused(_) => String::new(),
            });
            texts.collect()
        };
        assert_eq!(tell(0, list(&["a", "b"])), "ab", "nothing is buffered");
        assert_eq!(
            tell(1, vec![Event::Init, Event::Unread(Absence::Failing)]),
            "unread",
            "an outage leaves out nothing"
        );
        assert_eq!(tell(1, vec![Event::Init, Event::Unread(Absence::Forbidden)]), "]");
        assert_eq!(tell(1, list(&["c"])), "+c");
        assert_eq!(tell(0, list(&["b"])), "+b-a", "a list replaces the objects of its own part");
    }
}
