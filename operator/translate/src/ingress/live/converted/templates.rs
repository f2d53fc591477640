//! Converts Ingresses that differ only in their names (that have the same [`Shape`]) once, with placeholders for the names. The
//! result is a template, and each Ingress gets a copy of it with its own names filled in.
//!
//! A template is kept only if its first copy equals the conversion of the real Ingress. That rules out templates with a
//! placeholder in a field or form that this module does not fill in.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{self, AnyObject};
use postern_api::types::{HttpFilter, HttpRouteSpec, Ingress};
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Cluster, Options, Shape};
use serde_json::Value;

use super::groups::Members;
use super::objects::Object;
use super::outcome::Outcome;
use crate::refusal::Refusal;

/// A template (a reusable conversion) costs about two conversions, so it is made only after this many Ingresses that differ only
/// in their names have lacked one.
const MISSES_FOR_TEMPLATE: usize = 4;
/// The most templates (reusable conversions) for Ingresses that differ only in their names. The templates differ in what the
/// converter has read, such as the ports of Services.
const MAX_TEMPLATES: usize = 8;

/// The reusable conversions of Ingresses, by Gateway and by the Ingress without its names. They last for one refresh, in which
/// the options of a Gateway stay the same.
#[derive(Default)]
pub(super) struct Templates(RefCell<BTreeMap<(ObjectKey, String), OfShape>>);

#[derive(Default)]
struct OfShape {
    misses: usize,
    templates: Vec<Template>,
}

/// The conversion of an Ingress whose names are replaced by placeholders, for reuse with other names.
struct Template {
    outcome: Outcome,
    /// The objects that the converter read while it made the template.
    answers: Vec<(ObjectKey, Answer)>,
}

/// The result of a method of [`Cluster`].
#[derive(PartialEq)]
enum Answer {
    Service(Box<Option<ServiceSpec>>),
    ConfigMap(Option<BTreeMap<String, String>>),
    MissingSecret(Option<String>),
}

/// A [`Cluster`] that resolves a shape's placeholder names to the real objects, and records each lookup.
struct Recorder<'a> {
    cluster: &'a dyn Cluster,
    shape: &'a Shape,
    answers: RefCell<Vec<(ObjectKey, Answer)>>,
}

impl Templates {
    /// Returns what [`Outcome::of`] returns, and reads the same objects of the cluster or more.
    pub(super) fn convert(
        &self,
        gateway: &ObjectKey,
        members: &Members<'_>,
        options: &Options,
        cluster: &dyn Cluster,
    ) -> Result<Outcome, Refusal> {
        let alone = members.values().next().filter(|_| members.len() == 1);
        let shaped = alone.and_then(|ingress| {
            let shape = Shape::of(ingress, options)?;
            Some((ingress, serde_json::to_string(&shape.ingress).ok()?, shape))
        });
        let Some((ingress, text, shape)) = shaped else { return Outcome::of(members, options, cluster) };
        let mut all = self.0.borrow_mut();
        let known = all.entry((gateway.clone(), text)).or_default();
        if let Some(template) = known.templates.iter().find(|template| template.fits(&shape, cluster)) {
            return Ok(template.copy(&shape, ingress));
        }
        let outcome = Outcome::of(members, options, cluster)?;
        known.misses += 1;
        if known.misses.is_multiple_of(MISSES_FOR_TEMPLATE)
            && known.misses <= MISSES_FOR_TEMPLATE * MAX_TEMPLATES
        {
            let template = Template::new(&shape, options, cluster);
            known.templates.extend(template.filter(|template| template.copy(&shape, ingress) == outcome));
        }
        Ok(outcome)
    }
}

impl Template {
    /// Makes a template by converting an Ingress whose names are placeholders. Returns `None` if the conversion has an error or
    /// an unsupported setting, or if it reads an ExternalName Service, whose DNS name may contain the real namespace.
    fn new(shape: &Shape, options: &Options, cluster: &dyn Cluster) -> Option<Self> {
        let key = kinds::key(&shape.ingress.metadata);
        let members = Members::from([(&key, Arc::new(shape.ingress.clone()))]);
        let recorder = Recorder { cluster, shape, answers: RefCell::default() };
        let outcome = Outcome::of(&members, options, &recorder).ok()?;
        let answers = recorder.answers.into_inner();
        let has_alias = answers.iter().any(|(_, answer)| match answer {
            Answer::Service(spec) => spec.iter().any(|spec| spec.external_name.is_some()),
            Answer::ConfigMap(_) | Answer::MissingSecret(_) => false,
        });
        let fails = outcome.findings.iter().any(|finding| matches!(finding.verdict, Verdict::Unsupported(_)));
        (!has_alias && !fails && outcome.refusals.is_empty()).then_some(Self { outcome, answers })
    }

    /// Returns whether the template can be reused for the Ingress of `shape`: the Services, ConfigMaps and Secrets that the
    /// converter looked up for the template must give the same answers under that Ingress's real names.
    fn fits(&self, shape: &Shape, cluster: &dyn Cluster) -> bool {
        self.answers.iter().all(|(key, answer)| {
            let key = restored(shape, key);
            match answer {
                Answer::Service(spec) => cluster.service(&key) == **spec,
                Answer::ConfigMap(data) => cluster.config_map(&key) == *data,
                Answer::MissingSecret(why) => cluster.missing_secret(&key) == *why,
            }
        })
    }

    /// Returns the template's conversion with the real names of `ingress` in place of the placeholders.
    fn copy(&self, shape: &Shape, ingress: &Ingress) -> Outcome {
        let (owner, mut outcome) = (kinds::key(&ingress.metadata), self.outcome.clone());
        for (key, object) in &mut outcome.objects {
            key.clone_from(&owner);
            restore_object(shape, &ingress.metadata, object);
        }
        outcome.findings.iter_mut().for_each(|finding| finding.ingress.clone_from(&owner));
        outcome.tls_options.iter_mut().for_each(|(route, _)| *route = restored(shape, route));
        outcome
    }
}

impl Recorder<'_> {
    fn record(&self, key: &ObjectKey, answer: Answer) {
        let (mut all, entry) = (self.answers.borrow_mut(), (key.clone(), answer));
        if !all.contains(&entry) {
            all.push(entry);
        }
    }
}

impl Cluster for Recorder<'_> {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        let spec = self.cluster.service(&restored(self.shape, key));
        self.record(key, Answer::Service(Box::new(spec.clone())));
        spec
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        let data = self.cluster.config_map(&restored(self.shape, key));
        self.record(key, Answer::ConfigMap(data.clone()));
        data
    }

    fn missing_secret(&self, key: &ObjectKey) -> Option<String> {
        let why = self.cluster.missing_secret(&restored(self.shape, key));
        self.record(key, Answer::MissingSecret(why.clone()));
        why
    }
}

fn restored(shape: &Shape, key: &ObjectKey) -> ObjectKey {
    let (mut namespace, mut name) = (key.namespace.clone(), key.name.clone());
    shape.restore(&mut namespace);
    shape.restore(&mut name);
    ObjectKey::new(namespace, name)
}

/// Gives an object from a template the real names and the creation time of an Ingress.
fn restore_object(shape: &Shape, ingress: &ObjectMeta, Object { object, needs, origin, .. }: &mut Object) {
    let metadata = object.metadata_mut();
    metadata.name.iter_mut().for_each(|name| shape.restore(name));
    metadata.namespace.clone_from(&ingress.namespace);
    metadata.creation_timestamp.clone_from(&ingress.creation_timestamp);
    needs.iter_mut().flatten().for_each(|route| route.key = restored(shape, &route.key));
    if let Some(origin) = origin.as_mut().map(Arc::make_mut) {
        shape.restore(&mut origin.host);
        let paths = origin.rules.iter_mut().chain(&mut origin.unmatched);
        let names = paths.flat_map(|path| [&mut path.namespace, &mut path.ingress, &mut path.service]);
        names.for_each(|name| shape.restore(name));
    }
    let targets = match object {
        AnyObject::HttpRoute(route) => return restore_route(shape, &mut Arc::make_mut(route).spec),
        AnyObject::AccessPolicy(policy) => &mut Arc::make_mut(policy).spec.target_refs,
        AnyObject::BackendPolicy(policy) => &mut Arc::make_mut(policy).spec.target_refs,
        AnyObject::RateLimitPolicy(policy) => &mut Arc::make_mut(policy).spec.target_refs,
        AnyObject::TrafficPolicy(policy) => &mut Arc::make_mut(policy).spec.target_refs,
        _ => return,
    };
    targets.iter_mut().for_each(|target| shape.restore(&mut target.name));
}

fn restore_route(shape: &Shape, route: &mut HttpRouteSpec) {
    let restore_filter = |filter: &mut HttpFilter| {
        if let Some(Value::String(name)) =
            filter.extension_ref.as_mut().and_then(|named| named.get_mut("name"))
        {
            shape.restore(name);
        }
    };
    route.hostnames.iter_mut().for_each(|host| shape.restore(host));
    for rule in &mut route.rules {
        rule.filters.iter_mut().for_each(restore_filter);
        for backend in &mut rule.backend_refs {
            shape.restore(&mut backend.reference.name);
            backend.filters.iter_mut().for_each(restore_filter);
        }
    }
}
