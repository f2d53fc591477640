//! The state of a conversion from Envoy Gateway: its objects, the objects generated so far, and the report on each field.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::Kind;
use postern_api::manifest::{self, Foreign, TARGET_FIELDS};
use postern_api::types::GROUP;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::fields::{Fields, nonempty, set};
use crate::Verdict;
use crate::foreign::policies;
use crate::json::{key_of, manifest, object, text};
use crate::targets::{Index, REPLACES, Target};

/// The report on one field of an input object: whether the field is kept, unneeded, changed or unsupported.
pub struct Finding {
    /// The object that has the field, as `KIND NAMESPACE/NAME`.
    pub object: String,
    /// The object's namespace.
    pub namespace: String,
    /// The path of the field below `spec`, or a topic.
    pub subject: String,
    /// What the conversion does with the field.
    pub verdict: Verdict,
}

/// A Kubernetes object that the conversion generates or edits.
pub struct Written {
    /// The object's manifest, as JSON.
    pub value: Value,
    /// The input objects that this object was made from, named as in [`Finding::object`].
    pub sources: Vec<String>,
}

/// The `targetRefs` and `targetSelectors` of Postern's policies, by namespace.
pub type Attachments = BTreeMap<String, Value>;

/// The state of a conversion of Envoy Gateway's objects into Postern's.
pub struct Context<'a> {
    /// The input objects of the kinds that Postern reads, such as Gateways and routes.
    pub index: Index<'a>,
    /// The objects of Envoy Gateway, each with its targets.
    pub sources: Vec<(&'a Foreign, Vec<Target>)>,
    /// The objects that the conversion has generated so far.
    pub written: Vec<Written>,
    /// The Gateways and routes of the input that have to change.
    pub edited: BTreeMap<Target, Written>,
    /// The `spec` of the PosternParameters of each Gateway that moves from Envoy Gateway to Postern.
    pub parameters: BTreeMap<ObjectKey, Value>,
    /// The reference to the object that replaces each Backend and HTTPRouteFilter, by the original's kind and name.
    pub references: BTreeMap<(&'static str, ObjectKey), Value>,
    /// The reports so far on whether each field is kept, unneeded, changed or unsupported.
    pub findings: Vec<Finding>,
    /// The proxies that may report the addresses of clients, from [`super::Options`].
    pub trusted_proxies: Vec<String>,
    names: BTreeSet<(String, ObjectKey)>,
}

impl<'a> Context<'a> {
    /// Starts a conversion.
    pub fn new(index: Index<'a>, sources: impl Iterator<Item = &'a Foreign>) -> Self {
        // If an object is defined twice, the last definition counts, as with `kubectl apply`.
        let sources = BTreeMap::from_iter(sources.map(|it| ((&it.kind, &it.key), it)));
        Self {
            sources: sources.into_values().map(|it| (it, index.targets(it))).collect(),
            index,
            written: Vec::new(),
            edited: BTreeMap::new(),
            parameters: BTreeMap::new(),
            references: BTreeMap::new(),
            findings: Vec::new(),
            trusted_proxies: Vec::new(),
            names: BTreeSet::new(),
        }
    }

    /// Returns the objects of Envoy Gateway of one kind.
    pub fn of_kind(&self, kind: &str) -> Vec<&'a Foreign> {
        self.sources.iter().map(|(source, _)| *source).filter(|source| source.kind == kind).collect()
    }

    /// Returns the other policies of the same kind that have a target for which `is_wanted` holds.
    pub fn others(&self, policy: &Foreign, is_wanted: impl Fn(&Target) -> bool) -> Vec<&'a Foreign> {
        let others =
            self.sources.iter().filter(|(other, _)| other.kind == policy.kind && other.key != policy.key);
        others.filter(|(_, targets)| targets.iter().any(&is_wanted)).map(|(other, _)| *other).collect()
    }

    /// Returns the policies of the same kind that `policy` overrides in Envoy Gateway, as a route's
    /// policy overrides its Gateway's.
    pub fn above(&self, policy: &Foreign) -> Vec<&'a Foreign> {
        let targets = self.index.targets(policy);
        let ancestors = Vec::from_iter(targets.iter().flat_map(|it| it.ancestors(self.index.objects)));
        self.others(policy, |other| {
            ancestors.iter().any(|it| it.overlaps(other))
                || targets.iter().any(|it| it.section.is_some() && it.whole() == *other)
        })
    }

    /// Returns the routes and rules of the input that a policy applies to. Routes with their own policy do not inherit it.
    pub fn routes(&self, policy: &Foreign) -> Vec<Target> {
        let targets = self.index.targets(policy);
        let mut found = Vec::new();
        for route in self.index.objects.routes().map(|route| Target::new(route.kind.into(), route.key)) {
            found.extend(targets.iter().filter(|target| target.whole() == route).cloned());
            let ancestors = route.ancestors(self.index.objects);
            if ancestors.iter().any(|parent| targets.iter().any(|target| target.overlaps(parent)))
                && self.others(policy, |other| *other == route).is_empty()
            {
                found.push(route);
            }
        }
        found
    }

    /// Reads the targets of a policy. Postern's policies reach only their own namespace, so targets in others get a policy there.
    pub fn attachments(&self, fields: &mut Fields<'_>) -> Attachments {
        let source = fields.source;
        let mut references = BTreeMap::<String, Vec<Value>>::new();
        let mut selectors = Vec::new();
        let mut listed = Vec::from_iter(fields.has("targetRef").then(|| "targetRef".to_owned()));
        listed.extend(fields.list("targetRefs"));
        for path in listed {
            fields.accept(&format!("{path}.group"), GROUP);
            fields.accept(&format!("{path}.namespace"), source.key.namespace.as_str());
            for name in ["kind", "name", "sectionName"] {
                fields.text(&format!("{path}.{name}"));
            }
        }
        for path in fields.list("targetSelectors") {
            let mut selector = json!({ "group": GROUP });
            fields.accept(&format!("{path}.group"), GROUP);
            let names = ["kind", "matchLabels", "matchExpressions"];
            fields.copy(&format!("{path}."), &mut selector, &names.map(|name| (name, name)));
            selectors.push(selector);
            if !fields.accept(&format!("{path}.namespaces.from"), "Same") {
                let effect = "targets in other namespaces are listed by name, so add new ones by hand";
                fields.changed(&format!("{path}.namespaces"), effect);
            }
        }
        let mut named = source.clone();
        if let Some(spec) = named.value.get_mut("spec").and_then(Value::as_object_mut) {
            spec.retain(|name, value| name != TARGET_FIELDS[2] || value.is_object());
        }
        let elsewhere =
            self.index.targets(source).into_iter().filter(|it| it.key.namespace != source.key.namespace);
        for target in BTreeSet::from_iter(self.index.targets(&named).into_iter().chain(elsewhere)) {
            let of_class = self.index.objects.gateways.iter();
            let of_class = of_class.filter(|(_, it)| it.spec.gateway_class_name == target.key.name);
            let targets = match target.kind {
                Kind::GatewayClass => of_class.map(|(key, _)| Target::new(Kind::Gateway, key)).collect(),
                _ => vec![target.clone()],
            };
            for Target { kind, key, section } in targets {
                let mut reference = json!({ "group": GROUP, "kind": kind, "name": key.name });
                set(&mut reference, "sectionName", section);
                references.entry(key.namespace.clone()).or_default().push(reference);
            }
        }
        let mut attachments = Attachments::from_iter(
            references.into_iter().map(|(it, list)| (it, json!({ "targetRefs": list }))),
        );
        if !selectors.is_empty() {
            set(
                attachments.entry(source.key.namespace.clone()).or_default(),
                "targetSelectors",
                nonempty(selectors),
            );
        }
        if attachments.is_empty() {
            fields.note_hole("targets", "it names no Gateway or route: correct its `targetRefs`");
        }
        attachments
    }

    /// Returns a policy of Postern for each namespace of the targets, or none if `settings` is null.
    pub fn policies(source: &Foreign, kind: Kind, attachments: &Attachments, settings: &Value) -> Vec<Value> {
        let Some(settings) = settings.as_object() else { return Vec::new() };
        let policies = attachments.iter().map(|(namespace, targets)| {
            let mut spec = targets.clone();
            settings.iter().for_each(|(name, value)| set(&mut spec, name, value.clone()));
            let mut policy = object(kind, &ObjectKey::new(namespace, &source.key.name), spec);
            if *namespace == source.key.namespace {
                replaces(&mut policy, source);
            }
            policy
        });
        policies.collect()
    }

    /// Writes policies that deny all requests to the targets, in place of an access check that cannot be converted.
    pub fn close(&mut self, fields: &mut Fields<'_>, attachments: &Attachments, is_replaceable: bool) {
        let source = fields.source;
        for (namespace, targets) in attachments {
            let mut spec = targets.clone();
            set(&mut spec, "addresses.allow", json!([]));
            set(&mut spec, "replaceable", is_replaceable.then_some(true));
            let mut policy = object(Kind::AccessPolicy, &ObjectKey::new(namespace, &source.key.name), spec);
            if *namespace == source.key.namespace {
                replaces(&mut policy, source);
            }
            let name = self.write(fields, policy);
            let fix = format!(
                "AccessPolicy {namespace}/{name} refuses all of them with 403: replace its `addresses` with the checks that you need, or \
                 delete it and the {} if the fields that are not supported protect nothing",
                source.kind
            );
            fields.note_hole("requests to its targets", fix);
        }
    }

    /// Adds an object to the output, reports what the API server would reject in it, and returns its name. The name gets a number
    /// if another object has it.
    pub fn write(&mut self, fields: &mut Fields<'_>, mut value: Value) -> String {
        let name = self.reserve(&mut value);
        if let Some(fix) = invalid(&value) {
            fields.note_hole("the result", fix);
        }
        self.written.push(Written { value, sources: vec![label(fields.source)] });
        name
    }

    /// Gives an object a name that is neither in the output nor used by one of the user's objects, and returns the name.
    pub fn reserve(&mut self, value: &mut Value) -> String {
        let kind = text(&value["kind"]).to_owned();
        let wanted = key_of(value);
        let (mut key, mut number) = (wanted.clone(), 1);
        let is_users = |key: &ObjectKey| {
            let found = Kind::find(&kind).and_then(|kind| self.index.objects.get(kind, key));
            found.is_some_and(|it| {
                it.metadata().labels.as_ref().is_none_or(|labels| !labels.contains_key(CONVERTED))
            })
        };
        while is_users(&key) || !self.names.insert((kind.clone(), key.clone())) {
            number += 1;
            key = ObjectKey::new(&wanted.namespace, format!("{}-{number}", wanted.name));
        }
        value["metadata"]["name"] = key.name.as_str().into();
        value["metadata"]["labels"][CONVERTED] = "envoy-gateway".into();
        key.name.clone()
    }

    /// Returns the copy of a Gateway or a route that goes into the output, if the input has the object.
    pub fn edit(&mut self, target: &Target) -> Option<&mut Written> {
        let object = self.index.objects.get(target.kind, &target.key)?;
        Some(self.edited.entry(target.whole()).or_insert_with(|| {
            let mut annotations = object.metadata().annotations.clone().unwrap_or_default();
            annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
            let mut value = manifest(&format!("{GROUP}/v1"), target.kind, &target.key);
            set(&mut value, "metadata.labels", json!(object.metadata().labels));
            set(&mut value, "metadata.annotations", (!annotations.is_empty()).then(|| json!(annotations)));
            value["spec"] = json!(object)["spec"].take();
            Written { value, sources: vec![target.to_string()] }
        }))
    }

    /// For each access policy of Envoy Gateway that no generated object replaces, annotates its targets as replacing it.
    /// Otherwise Postern would see an access check that it cannot enforce, and refuse all requests to those targets.
    pub fn replace_remaining_guards(&mut self) {
        for (source, targets) in
            self.sources.clone().into_iter().filter(|(source, _)| policies::is_guard(source))
        {
            let name = format!("{}/{}", source.kind, source.key.name);
            let is_replacement = |Written { value, .. }: &Written| {
                key_of(value).namespace == source.key.namespace
                    && text(&value["metadata"]["annotations"][REPLACES]).split(',').any(|it| it == name)
            };
            if self.written.iter().chain(self.edited.values()).any(is_replacement) {
                continue;
            }
            for target in targets.iter().filter(|it| policies::may_close(source, it) && !it.kind.is_service())
            {
                self.edit(target).into_iter().for_each(|object| replaces(&mut object.value, source));
            }
        }
    }

    /// Adds to the findings whether each field of an Envoy Gateway object is kept, unneeded, changed or unsupported.
    pub fn finish(&mut self, fields: &Fields<'_>) {
        for (subject, verdict) in fields.report() {
            let (object, namespace) = (label(fields.source), fields.source.key.namespace.clone());
            self.findings.push(Finding { object, namespace, subject, verdict });
        }
    }

    /// Reports whether a setting of a Gateway or a route is kept, unneeded, changed or unsupported.
    pub fn judge(&mut self, target: &Target, subject: &str, verdict: Verdict) {
        let (object, namespace) = (target.to_string(), target.key.namespace.clone());
        self.findings.push(Finding { object, namespace, subject: subject.into(), verdict });
    }
}

/// The label of the generated objects. A later conversion may replace an object that has it.
const CONVERTED: &str = "postern.dev/converted-from";

/// Returns how reports name an object, such as `SecurityPolicy shop/login`.
pub fn label(source: &Foreign) -> String {
    format!("{} {}", source.kind, source.key)
}

/// Annotates an object as replacing a foreign policy, so that the policy blocks no traffic and `postern lint` omits it.
pub fn replaces(object: &mut Value, source: &Foreign) {
    let names = &mut object["metadata"]["annotations"][REPLACES];
    let name = format!("{}/{}", source.kind, source.key.name);
    let mut all = BTreeSet::from_iter(text(names).split(',').filter(|it| !it.is_empty()));
    all.insert(&name);
    *names = Vec::from_iter(all).join(",").into();
}

/// Says why the API server would reject an object.
pub fn invalid(object: &Value) -> Option<String> {
    let error = manifest::validate(object).into_iter().next()?;
    Some(format!("in the {}, `{}` {}: correct the input", text(&object["kind"]), error.path, error.message))
}
