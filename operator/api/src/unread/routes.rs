//! Stand-ins for routes, ListenerSets and Ingresses. Each keeps the requests that the object would have taken, and refuses them.
//! Without it, they would go to a less specific route or listener, which may be open.

use k8s_openapi::api::networking::v1::{HTTPIngressRuleValue, IngressRule, IngressTLS};
use serde::Deserialize;
use serde_json::{Map, Value};

use super::hosts::{self, HOST_ANNOTATIONS};
use super::{Unread, items};
use crate::annotations::NGINX_PREFIX;
use crate::kinds::{AnyObject, KindInfo};
use crate::types::{Ingress, Listener, ListenerSetSpec, ParentGatewayReference, ParentReference};

/// The fields that decide which requests a listener gets.
const LISTENER_FIELDS: [&str; 4] = ["name", "port", "protocol", "hostname"];
/// An annotation that makes Postern refuse all requests for the hosts of an Ingress, because the directive could be a guard.
const CLOSING_ANNOTATION: (&str, &str) = ("nginx.ingress.kubernetes.io/server-snippet", "invalid_manifest;");

impl Unread {
    /// Returns the parents of a route or ListenerSet, if they can be told.
    pub(super) fn parents(&self) -> Option<Vec<ParentReference>> {
        let spec = &self.value["spec"];
        let parents = match self.kind?.kind {
            "ListenerSet" => ParentReference::deserialize(&spec["parentRef"]).map(|parent| vec![parent]),
            _ => Vec::deserialize(&spec["parentRefs"]),
        };
        // Without its `sectionName`, a reference covers all listeners.
        let is_of_section = |field: &str| {
            field
                .strip_prefix("spec.parentRefs.")
                .is_some_and(|name| name != "sectionName" && crate::nearest::is_typo_of(name, "sectionName"))
        };
        let is_doubtful =
            self.mistakes.iter().filter(|mistake| !is_of_section(&mistake.field)).any(|mistake| {
                mistake.concerns("spec.parentRefs", &["parentRefs", "sectionName"])
                    || mistake.concerns("spec.parentRef", &[])
            });
        parents.ok().filter(|_| !is_doubtful)
    }

    /// Returns the hostnames of a route, if they can be told.
    pub(super) fn hostnames(&self) -> Option<Vec<&str>> {
        let all = items(&self.value["spec"]["hostnames"])?;
        let is_doubtful =
            self.doubts("spec.hostnames", &["hostnames"]) || all.is_empty() && self.has_stray_in("spec");
        all.iter().map(Value::as_str).collect::<Option<_>>().filter(|_| !is_doubtful)
    }

    /// Returns the rules of a route with only their names and matches, if those can be told.
    pub(super) fn matches(&self) -> Option<Vec<Value>> {
        let rules = self.value["spec"]["rules"].as_array().filter(|rules| !rules.is_empty())?;
        // Validation fills in the default match.
        let lacks_matches =
            |rule: &Value| rule["matches"].is_null() || rule["matches"][0]["path"]["value"] == "/";
        let names = ["rules", "matches", "match", "path", "method", "headers", "queryParams"];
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

/// Returns the stand-in for a route. If its matches cannot be told, it has one rule for all requests. `None` if its parents or
/// hostnames cannot be told.
pub(super) fn route(route: &Unread, kind: &KindInfo) -> Option<AnyObject> {
    route.parents().and(route.hostnames())?;
    let mut spec = only(&route.value["spec"], &["parentRefs", "hostnames"])?;
    spec.insert("rules".into(), route.matches().unwrap_or_else(|| vec![Map::new().into()]).into());
    spec.extend(route.marker());
    let mut object = only(&route.value, &["status"])?;
    object.insert("spec".into(), spec.into());
    Some(AnyObject::parse_without_bad_status(kind, &mut object.into()).ok()?.with_metadata(route.metadata()))
}

/// Returns the stand-in for a ListenerSet; `None` if its parent, ports or hostnames cannot be told.
pub(super) fn listener_set(set: &Unread) -> Option<AnyObject> {
    set.parents()?;
    let read =
        |listener: &Value| Listener::deserialize(Value::Object(only(listener, &LISTENER_FIELDS)?)).ok();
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
    let parent_ref = ParentGatewayReference::deserialize(&set.value["spec"]["parentRef"]).ok()?;
    Some(AnyObject::ListenerSet(set.with_spec(ListenerSetSpec {
        parent_ref,
        listeners,
        unknown: set.marker(),
    })))
}

/// Returns the stand-in for an Ingress, which closes all paths of its hosts; `None` if its class or hosts cannot be told.
pub(super) fn ingress(ingress: &Unread) -> Option<AnyObject> {
    let (spec, mut metadata) = (&ingress.value["spec"], ingress.metadata());
    let class = spec["ingressClassName"].as_str().map(str::to_owned);
    let may_hide_class = ingress.doubts("metadata.annotations", &["class"]) || ingress.has_stray_in("spec");
    let may_hide_alias = HOST_ANNOTATIONS.iter().any(|name| ingress.words.has_exactly(name))
        && (metadata.annotations.is_none() || ingress.doubts("metadata.annotations", &["alias", "www"]));
    if ingress.doubts("spec.rules.host", &["rules", "host"])
        || may_hide_alias
        || ingress.doubts("spec.ingressClassName", &["ingressClassName"])
        || class.is_none() && may_hide_class
    {
        return None;
    }
    let all_paths = r#"{"paths": [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "invalid", "port": {"number": 80}}}}]}"#;
    let http: Option<HTTPIngressRuleValue> = serde_json::from_str(all_paths).ok();
    let rule =
        |rule: &Value| Some(IngressRule { host: Some(rule["host"].as_str()?.into()), http: http.clone() });
    let rules = spec["rules"].as_array()?.iter().map(rule).collect::<Option<_>>()?;
    let annotations = metadata.annotations.get_or_insert_default();
    annotations.retain(|name, _| {
        name == crate::ingress::CLASS_ANNOTATION
            || name.strip_prefix(NGINX_PREFIX).is_some_and(|name| HOST_ANNOTATIONS.contains(&name))
    });
    annotations.insert(CLOSING_ANNOTATION.0.into(), CLOSING_ANNOTATION.1.into());
    let mut stand_in = Ingress { metadata, ..Ingress::default() };
    let spec = stand_in.spec.get_or_insert_default();
    (spec.ingress_class_name, spec.rules) = (class, Some(rules));
    if ingress.words.has_any(&["defaultBackend"]) {
        spec.default_backend = http.and_then(|mut http| Some(http.paths.pop()?.backend));
    }
    // The TLS of a wildcard also redirects the hosts of other Ingresses below it to HTTPS.
    let wildcards =
        Vec::from_iter(hosts::of_ingress(&stand_in).into_iter().filter(|host| host.starts_with('*')));
    if !wildcards.is_empty() && ingress.words.has_any(&["tls", "secretName"]) {
        stand_in.spec.get_or_insert_default().tls =
            Some(vec![IngressTLS { hosts: Some(wildcards), secret_name: None }]);
    }
    Some(AnyObject::Ingress(stand_in.into()))
}

/// Returns some fields of a mapping; `None` if the value is of another type.
fn only(mapping: &Value, names: &[&str]) -> Option<Map<String, Value>> {
    let fields = mapping
        .as_object()?
        .iter()
        .filter(|(name, value)| names.contains(&name.as_str()) && !value.is_null());
    Some(fields.map(|(name, value)| (name.clone(), value.clone())).collect())
}
