//! Decides whether an Ingress is protected, and makes the placeholder that refuses the requests of an invalid one.
//!
//! Protection comes from the Ingress's annotations, from the TLS of any Ingress of its host, and from the ConfigMap of
//! ingress-nginx. This module does not know which ConfigMap is used or whether annotations are on, so it considers all of them.

use k8s_openapi::api::networking::v1::{
    HTTPIngressPath, HTTPIngressRuleValue, IngressBackend, IngressRule, IngressSpec,
};
use postern_config::ObjectKey;
use serde_json::Value;

use super::{Keys, Unread, items};
use crate::annotations::{NGINX_PREFIX, is_among};
use crate::ingress::{self as fields, CLASS_ANNOTATION, is_below};
use crate::kinds::{AnyObject, Kind, ObjectSet, parse};
use crate::relations::{adds_hosts, may_be_guard_annotation};
use crate::types::Ingress;

/// The annotations that keep requests from a backend, or encrypt them on their way to it.
const OTHER_PROTECTIONS: [&str; 3] = ["backend-protocol", "permanent-redirect", "temporal-redirect"];

/// Returns whether an Ingress is protected by its annotations, by TLS on its hosts, or by ingress-nginx's ConfigMap. Ignoring
/// such an Ingress could let requests through that should be refused.
pub fn is_protected_ingress(objects: &ObjectSet, key: &ObjectKey) -> bool {
    let Some(ingress) = objects.ingresses.get(key) else { return false };
    let rules = ingress.spec.as_ref().and_then(|spec| spec.rules.as_ref());
    let hosts = rules.and_then(|rules| rules.iter().map(|rule| rule.host.as_deref()).collect());
    ingress.metadata.annotations.iter().flatten().any(|(name, _)| is_protection(name))
        || has_tls(ingress)
        || is_protected_by_others(hosts, objects)
}

/// Returns whether the requests of an invalid Ingress may have had any protection.
pub(super) fn may_be_protected(ingress: &Unread, objects: &ObjectSet) -> bool {
    ingress.keys.names().any(is_protection)
        || ingress.keys.has_any(&["secretName", "tls"])
        || ingress.kind.is_some() && !ingress.value["metadata"].is_object()
        || ingress.is_garbled("spec")
        || ingress.is_garbled("metadata.annotations")
        || is_protected_by_others(hosts(ingress), objects)
}

fn is_protection(annotation: &str) -> bool {
    may_be_guard_annotation(annotation) || is_among(annotation, &OTHER_PROTECTIONS) || adds_hosts(annotation)
}

fn has_tls(ingress: &Ingress) -> bool {
    ingress.spec.as_ref().is_some_and(|spec| spec.tls.is_some())
}

/// Returns whether a ConfigMap or the TLS of any Ingress protects one of the hosts in `own`. `None` stands for all hosts.
fn is_protected_by_others(own: Option<Vec<&str>>, objects: &ObjectSet) -> bool {
    let secured = objects.ingresses.values().filter(|other| has_tls(other));
    let is_own =
        |host: String| own.as_ref().is_none_or(|all| all.iter().any(|it| *it == host || is_below(it, &host)));
    objects.config_maps.keys().any(|key| objects.relations(Kind::ConfigMap, key).protection.is_some())
        || secured.flat_map(|other| fields::hosts(other)).any(is_own)
}

/// Returns the host of each rule, or `None` if a rule has no host or an error makes one uncertain.
fn hosts(ingress: &Unread) -> Option<Vec<&str>> {
    let rules = ingress.value["spec"]["rules"]
        .as_array()
        .filter(|_| !ingress.doubts("spec.rules.host", &["rules", "host"]))?;
    rules.iter().map(|rule| rule["host"].as_str()).collect()
}

/// The requests that the placeholder for an invalid Ingress refuses.
#[derive(Clone, Copy)]
enum Closed {
    Paths,
    /// The Ingress's own paths, and also those that other Ingresses have on its hosts.
    Hosts,
}

impl Closed {
    /// Returns an annotation that makes the placeholder for an invalid Ingress refuse requests: a snippet with a
    /// made-up directive. An unknown directive could restrict access, so every mode of serving Ingresses fails closed
    /// on it without special code.
    fn annotation(self) -> (String, String) {
        let snippet = match self {
            Self::Paths => "configuration-snippet",
            Self::Hosts => "server-snippet",
        };
        (format!("{NGINX_PREFIX}{snippet}"), "invalid_manifest;".into())
    }
}

/// Returns a placeholder Ingress that refuses the requests for an invalid Ingress's paths. If an error may have garbled the paths
/// or annotations, it refuses all requests for the hosts. Returns `None` if the class or the hosts may be garbled.
pub(super) fn stand_in(ingress: &Unread) -> Option<AnyObject> {
    let (spec, mut metadata) = (&ingress.value["spec"], ingress.metadata());
    let class = spec["ingressClassName"].as_str().map(str::to_owned);
    let annotations = metadata.annotations.get_or_insert_default();
    let has_lost = |key: &str| (key == CLASS_ANNOTATION || adds_hosts(key)) && !annotations.contains_key(key);
    if ingress.keys.names().any(has_lost)
        || ingress.doubts("spec.ingressClassName", &["ingressClassName"])
        || class.is_none() && (ingress.doubts("metadata.annotations", &[]) || ingress.has_stray_in("spec"))
    {
        return None;
    }
    let backend: IngressBackend =
        serde_json::from_str(r#"{"service": {"name": "invalid", "port": {"number": 80}}}"#).ok()?;
    let has_paths = ingress.mistakes.iter().all(|mistake| {
        let is_aside = ["apiVersion", "metadata.labels", "spec.rules.http.paths.backend"]
            .iter()
            .any(|it| mistake.field.starts_with(it));
        is_aside
            && !mistake.concerns("spec.tls", &["annotations", "path", "pathType", "tls"])
            && !mistake.is_repeated
    });
    let path = |written: &Value| HTTPIngressPath {
        backend: backend.clone(),
        path: Some(written["path"].as_str().unwrap_or("/").into()),
        path_type: written["pathType"].as_str().unwrap_or("Prefix").into(),
    };
    let rules = hosts(ingress)?.into_iter().zip(items(&spec["rules"])?).map(|(host, rule)| {
        let written = rule["http"]["paths"].as_array().filter(|_| has_paths);
        let paths = written.map_or_else(|| vec![path(&Value::Null)], |all| all.iter().map(path).collect());
        IngressRule { host: Some(host.into()), http: Some(HTTPIngressRuleValue { paths }) }
    });
    annotations.retain(|key, _| has_paths || key == CLASS_ANNOTATION || adds_hosts(key));
    annotations.extend([if has_paths { Closed::Paths } else { Closed::Hosts }.annotation()]);
    // Keep an entry in `tls`, because any entry also redirects the other Ingresses of the same hosts to HTTPS.
    let tls = || parse(&spec["tls"]).unwrap_or_else(|_| vec![Default::default()]);
    let spec = IngressSpec {
        ingress_class_name: class,
        rules: Some(rules.collect()),
        default_backend: ingress.keys.has_any(&["defaultBackend"]).then_some(backend),
        tls: ingress.keys.has_any(&["secretName", "tls"]).then(tls),
    };
    Some(AnyObject::Ingress(Ingress { metadata, spec: Some(spec), status: None }.into()))
}

/// Returns the field paths of the invalid hosts of an Ingress with access checks. An API server would reject such an Ingress, but
/// translation would merely leave those hosts to other Ingresses.
pub(crate) fn invalid_guarded_hosts(ingress: &Value) -> Vec<String> {
    let is_invalid =
        |host: &str| !host.is_empty() && host.to_lowercase().parse::<postern_config::Hostname>().is_err();
    let rules = ingress["spec"]["rules"].as_array().into_iter().flatten().enumerate();
    let invalid = rules.filter(|(_, rule)| {
        rule["host"].as_str().is_some_and(is_invalid)
            && Keys::of_value(&ingress["metadata"]["annotations"]).names().any(may_be_guard_annotation)
    });
    invalid.map(|(index, _)| format!("spec.rules[{index}].host")).collect()
}
