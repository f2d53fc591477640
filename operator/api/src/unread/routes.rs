//! Placeholders for invalid routes and ListenerSets. Each keeps the requests that the object would have taken, and refuses them.
//! Without a placeholder, they would go to a less specific route or listener, which may be open.

use serde_json::{Map, Value};

use super::{Unread, items};
use crate::kinds::{AnyObject, Kind, parse};
use crate::types::{Listener, ListenerSetSpec, ParentReference};

/// The fields that decide which requests a listener gets.
const LISTENER_FIELDS: [&str; 4] = ["name", "port", "protocol", "hostname"];

impl Unread {
    /// Returns the parents of an invalid route or ListenerSet, unless an error may have changed them.
    pub(super) fn parents(&self) -> Option<Vec<ParentReference>> {
        let spec = &self.value["spec"];
        let parents = match self.kind? {
            Kind::ListenerSet => parse(&spec["parentRef"]).map(|parent| vec![parent]),
            _ => parse(&spec["parentRefs"]),
        };
        let is_doubtful = self.doubts("spec.parentRefs", &["parentRefs", "sectionName"])
            || self.doubts("spec.parentRef", &[]);
        parents.ok().filter(|_| !is_doubtful)
    }

    /// Returns the hostnames of an invalid route, unless an error may have changed them.
    pub(super) fn hostnames(&self) -> Option<Vec<&str>> {
        let all = items(&self.value["spec"]["hostnames"])?;
        let is_doubtful =
            self.doubts("spec.hostnames", &["hostnames"]) || all.is_empty() && self.has_stray_in("spec");
        all.iter().map(Value::as_str).collect::<Option<_>>().filter(|_| !is_doubtful)
    }

    /// Returns the rules of an invalid route with only their names and matches, unless an error may have changed those.
    pub(super) fn matches(&self) -> Option<Vec<Value>> {
        let rules = self.value["spec"]["rules"].as_array().filter(|rules| !rules.is_empty())?;
        // Validation gives a rule without `matches` the path `/`, so a rule with that path may have lost its matches too.
        let lacks_matches =
            |rule: &Value| rule["matches"].is_null() || rule["matches"][0]["path"]["value"] == "/";
        let names = ["rules", "matches", "path", "method", "headers", "queryParams"];
        let is_doubtful = self.doubts("spec.rules.matches", &names)
            || rules.iter().any(lacks_matches)
                && (self.has_stray_in("spec.rules") || self.has_stray_in("spec"));
        let kept: &[&str] =
            if self.doubts("spec.rules.name", &[]) { &["matches"] } else { &["name", "matches"] };
        rules
            .iter()
            .map(|rule| only(rule, kept).map(Value::Object))
            .collect::<Option<_>>()
            .filter(|_| !is_doubtful)
    }
}

/// Returns the placeholder that refuses the requests of an invalid route. If an error may have changed the route's matches, it
/// has one rule for all requests. Returns `None` if an error may have changed the parents or hostnames.
pub(super) fn route(route: &Unread, kind: Kind) -> Option<AnyObject> {
    route.parents().and(route.hostnames())?;
    let mut spec = only(&route.value["spec"], &["parentRefs", "hostnames"])?;
    spec.insert("rules".into(), route.matches().unwrap_or_else(|| vec![Map::new().into()]).into());
    spec.extend(route.marker());
    let mut object = only(&route.value, &["status"])?;
    object.insert("spec".into(), spec.into());
    Some(AnyObject::parse_without_bad_status(kind, &mut object.into()).ok()?.with_metadata(route.metadata()))
}

/// Returns the placeholder for an invalid ListenerSet; `None` if an error may have changed its parent, ports or hostnames.
pub(super) fn listener_set(set: &Unread) -> Option<AnyObject> {
    set.parents()?;
    let read = |listener: &Value| parse::<Listener>(&Value::Object(only(listener, &LISTENER_FIELDS)?)).ok();
    let listeners: Vec<_> =
        set.value["spec"]["listeners"].as_array()?.iter().map(read).collect::<Option<_>>()?;
    let is_doubtful =
        |field: &&str| set.doubts(&format!("spec.listeners.{field}"), &["listeners", "hostname"]);
    if listeners.is_empty()
        || LISTENER_FIELDS.iter().any(is_doubtful)
        || listeners.iter().any(|listener| listener.hostname.is_none()) && set.has_stray_in("spec.listeners")
    {
        return None;
    }
    let parent_ref = parse(&set.value["spec"]["parentRef"]).ok()?;
    Some(AnyObject::ListenerSet(set.with_spec(ListenerSetSpec {
        parent_ref,
        listeners,
        unknown: set.marker(),
    })))
}

/// Returns the named fields of a mapping; `None` if the value is of another type.
fn only(mapping: &Value, names: &[&str]) -> Option<Map<String, Value>> {
    let fields = mapping
        .as_object()?
        .iter()
        .filter(|(name, value)| names.contains(&name.as_str()) && !value.is_null());
    Some(fields.map(|(name, value)| (name.clone(), value.clone())).collect())
}
