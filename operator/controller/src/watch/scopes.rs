//! Joins the watches of single namespaces or Secrets, so that they look like one of the whole kind.
//!
//! A part that may not be read holds up no other: whoever owns a namespace can delete its RoleBinding.

use std::collections::BTreeSet;

use futures::stream::{self, BoxStream, Stream, StreamExt};
use postern_config::ObjectKey;
use postern_translate::snapshot::{Absence, Scope};

use super::reflector::Event;
use crate::telemetry::{KindLabel, Telemetry};

/// Returns the events of all parts: one list, which ends once each part has been listed or refused, and then single changes.
///
/// Objects are passed on as they come, since most are dropped. So an object of the list may be repeated or deleted before its end.
pub fn join(
    watches: Vec<(Scope, BoxStream<'static, Event>)>,
    telemetry: Telemetry,
) -> impl Stream<Item = Event> {
    let (scopes, streams): (Vec<_>, Vec<_>) = watches.into_iter().unzip();
    let mut whole = Whole { parts: scopes.iter().map(|_| Part::default()).collect(), is_listed: false };
    let without_parts = whole.end_first_list();
    let numbered =
        streams.into_iter().enumerate().map(|(index, events)| events.map(move |event| (index, event)));
    let events = stream::select_all(numbered).flat_map(move |(index, event)| {
        if matches!(event, Event::Unread(Absence::Forbidden)) && !whole.parts[index].is_forbidden {
            let Scope { namespace, name } = &scopes[index];
            tracing::warn!(
                namespace,
                name,
                "no RBAC permission to list and watch these Secrets: run `postern check --cluster`"
            );
        }
        let events = whole.apply(index, event);
        let label = KindLabel { kind: "Secret" };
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
}

#[derive(Default)]
struct Part {
    known: BTreeSet<ObjectKey>,
    /// Those of them that the list under way has not had yet.
    unlisted: BTreeSet<ObjectKey>,
    is_listed: bool,
    is_forbidden: bool,
}

impl Whole {
    /// Returns what an event of a part means for the whole.
    fn apply(&mut self, index: usize, event: Event) -> Vec<Event> {
        let changes = self.parts[index].apply(event);
        if self.is_listed {
            return changes;
        }
        let listed = changes.into_iter().map(|change| match change {
            Event::Apply(object) => Event::InitApply(object),
            other => other,
        });
        listed.chain(self.end_first_list()).collect()
    }

    fn end_first_list(&mut self) -> Option<Event> {
        self.is_listed = self.parts.iter().all(|part| part.is_listed || part.is_forbidden);
        self.is_listed.then_some(Event::InitDone)
    }
}

impl Part {
    /// Returns the changes of single objects that an event stands for, or the failure of the API server.
    fn apply(&mut self, event: Event) -> Vec<Event> {
        match event {
            Event::Init => self.unlisted = self.known.clone(),
            Event::InitApply(object) | Event::Apply(object) => {
                self.unlisted.remove(&object.key());
                self.known.insert(object.key());
                return vec![Event::Apply(object)];
            }
            Event::InitDone => {
                (self.is_listed, self.is_forbidden) = (true, false);
                let gone = std::mem::take(&mut self.unlisted);
                return gone.into_iter().flat_map(|key| self.apply(Event::Delete(key))).collect();
            }
            Event::Delete(ref key) => {
                self.known.remove(key);
                return vec![event];
            }
            Event::Unread(Absence::Forbidden) => self.is_forbidden = true,
            Event::Unread(_) => return vec![event],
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
            names.iter().map(|name| Event::InitApply(Parsed::Malformed(ObjectKey::new("shop", *name))));
        [Event::Init].into_iter().chain(objects).chain([Event::InitDone]).collect()
    }

    #[test]
    fn namespace_whose_secrets_may_not_be_read_holds_up_no_other() {
        let mut whole = Whole { parts: vec![Part::default(), Part::default()], is_listed: false };
        let mut tell = |part, events: Vec<Event>| -> String {
            let events = events.into_iter().flat_map(|event| whole.apply(part, event));
            let texts = events.map(|event| match event {
                Event::Init => "[".into(),
                Event::InitApply(object) => object.key().name,
                Event::InitDone => "]".into(),
                Event::Apply(object) => format!("+{}", object.key().name),
                Event::Delete(key) => format!("-{}", key.name),
                Event::Unread(_) => "unread".into(),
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
