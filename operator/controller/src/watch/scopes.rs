//! Joins the watches of single namespaces or Secrets, so that they look like one of the whole kind.
//!
//! A part that may not be read holds up no other: whoever owns a namespace can delete its RoleBinding.

use std::collections::{BTreeMap, BTreeSet};

use futures::stream::{self, BoxStream, Stream, StreamExt};
use postern_config::ObjectKey;
use postern_translate::snapshot::{Absence, Scope};

use super::reflector::{Event, Parsed};
use crate::telemetry::{KindLabel, Telemetry};

/// Returns the events of all parts: one list, once each part has been listed or refused, and then single changes.
pub fn join(
    watches: Vec<(Scope, BoxStream<'static, Event>)>,
    telemetry: Telemetry,
) -> impl Stream<Item = Event> {
    let (scopes, streams): (Vec<_>, Vec<_>) = watches.into_iter().unzip();
    let mut whole =
        Whole { parts: scopes.iter().map(|_| Part::default()).collect(), first_list: Some(BTreeMap::new()) };
    let without_parts = whole.end_first_list();
    let numbered =
        streams.into_iter().enumerate().map(|(index, events)| events.map(move |event| (index, event)));
    let events = stream::select_all(numbered).flat_map(move |(index, event)| {
        if matches!(event, Event::Unread(Absence::Forbidden)) && !whole.parts[index].is_forbidden {
            let Scope { namespace, name } = &scopes[index];
            tracing::warn!(
                namespace,
                name,
                "may not list and watch these Secrets: see `postern check --cluster`"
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
    stream::iter(without_parts).chain(events)
}

struct Whole {
    parts: Vec<Part>,
    /// What there is so far, until no part is awaited.
    first_list: Option<BTreeMap<ObjectKey, Parsed>>,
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
        let Some(list) = &mut self.first_list else { return changes };
        for change in changes {
            match change {
                Event::Apply(object) => _ = list.insert(object.key(), object),
                Event::Delete(key) => _ = list.remove(&key),
                failure => return vec![failure],
            }
        }
        self.end_first_list()
    }

    fn end_first_list(&mut self) -> Vec<Event> {
        let is_complete = self.parts.iter().all(|part| part.is_listed || part.is_forbidden);
        let Some(list) = self.first_list.take_if(|_| is_complete) else { return Vec::new() };
        [Event::Init]
            .into_iter()
            .chain(list.into_values().map(Event::InitApply))
            .chain([Event::InitDone])
            .collect()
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

    fn list(names: &[&str]) -> Vec<Event> {
        let objects =
            names.iter().map(|name| Event::InitApply(Parsed::Malformed(ObjectKey::new("shop", *name))));
        [Event::Init].into_iter().chain(objects).chain([Event::InitDone]).collect()
    }

    #[test]
    fn namespace_whose_secrets_may_not_be_read_holds_up_no_other() {
        let mut whole =
            Whole { parts: vec![Part::default(), Part::default()], first_list: Some(BTreeMap::new()) };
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
        assert_eq!(tell(0, list(&["a", "b"])), "");
        assert_eq!(
            tell(1, vec![Event::Init, Event::Unread(Absence::Failing)]),
            "unread",
            "an outage leaves out nothing"
        );
        assert_eq!(tell(1, vec![Event::Init, Event::Unread(Absence::Forbidden)]), "[ab]");
        assert_eq!(tell(1, list(&["c"])), "+c");
        assert_eq!(tell(0, list(&["b"])), "+b-a", "a list replaces the objects of its own part");
    }
}
