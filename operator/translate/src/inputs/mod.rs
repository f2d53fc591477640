//! The only interface through which translation stages read objects. It records each read as a dependency, so that a result stays
//! cached from one translation to the next until one of its dependencies changes.

pub(crate) mod annotated;
mod changes;
pub(crate) mod class_policies;
mod dependency;
pub(crate) mod disjoint_sets;
pub(crate) mod foreign;
pub(crate) mod grants;
pub(crate) mod last_good;
mod memo;
pub(crate) mod merged;
pub(crate) mod namespaces;
pub(crate) mod parents;
mod parsed;
mod quotas;
pub(crate) mod record;
pub(crate) mod referred;
pub(crate) mod selectors;
mod slices;
pub(crate) mod targets;

use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) use changes::{Changes, Previous};
pub(crate) use dependency::Dependency;
use dependency::Subject;
use k8s_openapi::api::core::v1::ServiceSpec;
use k8s_openapi::api::networking::v1::{IngressClassSpec, IngressSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
pub(crate) use memo::{Memo, Refreshed};
use parsed::Parsed;
use postern_api::kinds::{AnyDescendant, AnyRoute, Kind, ObjectSet, Objects};
use postern_api::nearest::nearest;
use postern_api::types::{ConfigMap, EndpointSlice, ListenerSet, Object, ObjectSpec};
use postern_api::{kinds, types};
use postern_config::{BackendKind, ObjectKey, RouteName};
use quotas::Usage;
use serde_json::Value;
use slices::Slices;
use targets::{Target, TargetEntry, Targets};

use self::class_policies::{ClassPolicies, Inherited};
use self::foreign::ForeignGuards;
use self::grants::{Grants, Reference, Referrer};
use self::parents::{ParentKey, ParentListener, Parents};
use self::record::Record;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::{Absence, LastContents, Observed, Settings, Snapshot, UNWATCHED};

/// Everything that translation reads. Of what the cluster reports, it exposes only whether a Gateway's workload exists, its name,
/// and what is recorded on it. Only statuses may depend on the rest of what the cluster reports.
pub(crate) struct Inputs<'a> {
    /// The controller's settings. Changing them invalidates all cached results.
    pub(crate) settings: &'a Settings,
    /// The kinds that cannot be read in this cluster. Changing them invalidates all cached results.
    pub(crate) absent_kinds: &'a BTreeMap<Kind, Absence>,
    objects: &'a ObjectSet,
    observed: &'a Observed,
    last_good: &'a LastContents,
    /// The listeners that routes can attach to, by Gateway or ListenerSet. Empty until the Gateways are translated.
    parents: Parents,
    previous_parents: Parents,
    grants: OnceCell<Grants<'a>>,
    listener_sets: OnceCell<BTreeMap<ObjectKey, Vec<&'a ObjectKey>>>,
    slices: Slices,
    targets: Targets,
    class_policies: ClassPolicies,
    foreign: ForeignGuards,
    parsed: Parsed,
    usage: Usage,
    /// The dependencies of the result that is being computed, if there is one.
    dependencies: RefCell<Option<Vec<Dependency>>>,
    /// Whether the result that is being computed is for an object that was converted from an Ingress.
    is_for_ingress: Cell<bool>,
}

impl<'a> Inputs<'a> {
    /// Returns the inputs of a new translation, still without listeners. Takes over the indexes and caches of `previous`.
    pub(crate) fn new(snapshot: &'a Snapshot, previous: &mut Previous) -> Self {
        Self {
            settings: &snapshot.settings,
            absent_kinds: &snapshot.absent_kinds,
            objects: &snapshot.objects,
            observed: &snapshot.observed,
            last_good: &snapshot.last_good,
            parents: Parents::default(),
            previous_parents: std::mem::take(&mut previous.parents),
            grants: OnceCell::new(),
            listener_sets: OnceCell::new(),
            slices: previous.slices.clone(),
            targets: previous.targets.clone(),
            class_policies: previous.class_policies.clone(),
            foreign: previous.foreign.clone(),
            parsed: previous.take_parsed(),
            usage: previous.take_usage(),
            dependencies: RefCell::new(None),
            is_for_ingress: Cell::new(false),
        }
    }

    /// Sets the Gateways and ListenerSets that routes can attach to, and adds those that differ to `changes`. `update` gets the
    /// previous ones.
    pub(crate) fn update_parents(&mut self, changes: &mut Changes, update: impl FnOnce(&Parents) -> Parents) {
        self.parents = update(&self.previous_parents);
        changes.note(self.previous_parents.changed_keys(&self.parents).map(Subject::Parent));
    }

    /// Returns the content of an object that stages read, which is usually its spec.
    pub(crate) fn get<K: Input>(&self, key: &ObjectKey) -> Option<&'a K::Content> {
        self.read(Subject::Object(K::KIND, key));
        K::objects(self.objects).get(key).map(|object| object.content())
    }

    /// Returns a whole object. Do not read its status: a status change invalidates no result.
    pub(crate) fn object<K: Input>(&self, key: &ObjectKey) -> Option<&'a Arc<K>> {
        self.read(Subject::Object(K::KIND, key));
        K::objects(self.objects).get(key)
    }

    /// Returns a whole Service, and makes the result that is being computed depend on the Service's status too, which has the
    /// addresses of its load balancer. The other methods do not track statuses.
    pub(crate) fn service_with_status(&self, key: &ObjectKey) -> Option<&'a types::Service> {
        self.read(Subject::ServiceStatus(key));
        self.object::<types::Service>(key).map(Arc::as_ref)
    }

    /// Returns the result of `parse` for an object, cached for all referrers. So each kind must always use the same `parse`.
    pub(crate) fn parsed<K: Input + Send + Sync, V: Send + Sync + 'static>(
        &self,
        key: &ObjectKey,
        parse: impl FnOnce(&K) -> V,
    ) -> Option<Arc<V>> {
        Some(self.parsed.get(key, self.object::<K>(key)?, parse))
    }

    /// Returns the result of `make`, cached for equal `settings`. `make` must depend on nothing but `settings`.
    pub(crate) fn once<S: Any + Clone + PartialEq + Send, V: Any + Clone + Send>(
        &self,
        settings: &S,
        make: impl FnOnce() -> V,
    ) -> V {
        self.parsed.once(settings, make)
    }

    /// Returns why a regular expression cannot be used, as a message for its author.
    pub(crate) fn check_regex(&self, pattern: &str) -> Result<(), String> {
        self.parsed.check_regex(pattern)
    }

    /// Returns all objects of a kind. Do not read their statuses: a status change invalidates no result.
    pub(crate) fn all<K: Input>(&self) -> &'a Objects<K> {
        self.read(Subject::Kind(K::KIND));
        K::objects(self.objects)
    }

    /// Returns a route of any kind.
    pub(crate) fn route(&self, name: &RouteName) -> Option<AnyRoute<'a>> {
        self.read(Subject::Object(name.kind.into(), &name.key));
        self.objects.route(name)
    }

    /// Returns the listeners of one of our Gateways or ListenerSets.
    pub(crate) fn parent(&self, key: &ParentKey) -> Option<&[Arc<ParentListener>]> {
        self.read(Subject::Parent(key));
        self.parents.get(key).map(Arc::as_ref)
    }

    /// Returns the Gateway that serves the listeners of one of our Gateways or ListenerSets.
    pub(crate) fn gateway_of(&self, parent: &ParentKey) -> Option<&ObjectKey> {
        Some(&self.parent(parent)?.first()?.gateway)
    }

    /// Returns the ListenerSets that name a Gateway as their parent, in the order of precedence: the oldest first, then by name.
    pub(crate) fn listener_sets(&self, gateway: &ObjectKey) -> &[&'a ObjectKey] {
        self.read(Subject::ListenerSets(gateway));
        let all = self.listener_sets.get_or_init(|| by_gateway(&self.objects.listener_sets));
        all.get(gateway).map_or(&[], Vec::as_slice)
    }

    /// Returns the EndpointSlices of a Service or a ServiceImport.
    pub(crate) fn endpoint_slices(
        &self,
        kind: BackendKind,
        service: &ObjectKey,
    ) -> impl Iterator<Item = &EndpointSlice> {
        self.read(Subject::EndpointSlices(service));
        self.slices
            .of(kind, service)
            .filter_map(|key| self.objects.endpoint_slices.get(&key))
            .map(Arc::as_ref)
    }

    /// Returns each `targetRef` of the policies of a kind that names a target, with its policy. The result depends on these policies
    /// and on no others.
    pub(crate) fn policies_of<K: Input>(&self, target: &Target) -> Vec<(&TargetEntry, &'a Arc<K>)> {
        self.read(Subject::Policies(K::KIND, target));
        let entries = self.targets.of(K::KIND, target).into_iter();
        entries.filter_map(|entry| Some((entry, K::objects(self.objects).get(&entry.policy)?))).collect()
    }

    /// Returns the policies that a Gateway inherits from its class. The result does not depend on their contents.
    pub(crate) fn inherited(&self, gateway: &ObjectKey) -> Option<&Inherited> {
        self.read(Subject::ClassPolicies(gateway));
        self.class_policies.by_gateway.get(gateway).map(Arc::as_ref)
    }

    /// Returns the targets of all policies of a kind, in order.
    pub(crate) fn policy_targets<K: Input>(&self) -> Vec<&Target> {
        self.read(Subject::Kind(K::KIND));
        self.targets.all(K::KIND)
    }

    /// Returns the fields of a policy that all policy kinds share. Do not read its status.
    pub(crate) fn descendant<K: Input>(&self, key: &ObjectKey) -> Option<AnyDescendant<'a>> {
        self.read(Subject::Object(K::KIND, key));
        self.objects.descendant(K::KIND, key)
    }

    /// Returns the objects that a policy names or selects.
    pub(crate) fn targets_of<K: Input>(&self, policy: &ObjectKey) -> Vec<&Target> {
        self.read(Subject::Object(K::KIND, policy));
        self.read(Subject::Selected(K::KIND, policy));
        self.targets.places(&(K::KIND, policy.clone())).map(|(target, _)| target).collect()
    }

    /// Records that a result depends on how Gateways serve a policy's target: see [`Changes::add_served`].
    pub(crate) fn depend_on_serving(&self, target: &Target) {
        self.read(Subject::Served(target));
    }

    /// Returns the last usable content of a key of a ConfigMap, if any is remembered.
    pub(crate) fn last_good(&self, map: &ObjectKey, key: &str) -> Option<&'a Arc<str>> {
        self.read(Subject::Object(<ConfigMap as Input>::KIND, map));
        self.last_good.get(&(map.clone(), key.to_owned()))
    }

    /// Refuses an object that exceeds a quota of its namespace. `place` is the index of a listener in its Gateway or ListenerSet,
    /// and 0 for a route. This records no dependency, because an object that starts or stops exceeding a quota is marked as
    /// changed anyway.
    pub(crate) fn admit(&self, kind: Kind, key: &ObjectKey, place: usize) -> Result<(), Refusal> {
        self.usage.admit(kind, key, place)
    }

    /// Returns whether [`Self::admit`] refuses a route because of the quota of regular expressions.
    pub(crate) fn exceeds_expressions(&self, kind: Kind, key: &ObjectKey) -> bool {
        self.usage.exceeds_expressions(kind, key)
    }

    /// Records that a result depends on the translation of an Ingress.
    pub(crate) fn depend_on_ingress(&self, key: &ObjectKey) {
        self.read(Subject::Ingress(key));
    }

    /// Returns all objects of a kind in a namespace. Do not read their statuses.
    pub(crate) fn in_namespace<K: Input>(
        &self,
        namespace: &str,
    ) -> impl Iterator<Item = (&'a ObjectKey, &'a Arc<K>)> {
        self.read(Subject::Namespace(K::KIND, namespace));
        let from = ObjectKey::new(namespace, "");
        let others = K::objects(self.objects).range(from.clone()..);
        others.take_while(move |(key, _)| key.namespace == from.namespace)
    }

    /// Returns why an object is missing, as a phrase that follows its name in a message: that its namespace is not watched, that
    /// it is invalid and where, or else `otherwise`.
    pub(crate) fn why_missing<K: Input>(&self, key: &ObjectKey, otherwise: &str) -> String {
        self.read(Subject::Object(K::KIND, key));
        self.settings.why_unwatched(key).unwrap_or_else(|| self.objects.why_missing(K::KIND, key, otherwise))
    }

    /// Returns why an object is missing, in two parts that a message can separate: "is invalid" or "does not exist", and a hint
    /// that ends the message. The hint says where the error is, or which object the name was most likely meant for, and may be
    /// empty.
    pub(crate) fn missing<K: Input>(&self, key: &ObjectKey) -> (&'static str, String) {
        let others = self.in_namespace::<K>(&key.namespace);
        match self.objects.invalid.get(&(K::KIND, key.clone())) {
            Some(invalid) => ("is invalid", format!(": {invalid}")),
            None if !self.settings.watches(&key.namespace) => (UNWATCHED.0, UNWATCHED.1.into()),
            None => ("does not exist", nearest(&key.name, others.map(|(key, _)| key.name.as_str()))),
        }
    }

    /// Like [`Self::why_missing`], for a kind that the operator may be unable to list.
    pub(crate) fn why_absent<K: Input>(&self, key: &ObjectKey) -> String {
        self.why_missing::<K>(key, self.absent_kinds.get(&K::KIND).unwrap_or(&Absence::NotInstalled).why())
    }

    /// Like [`Self::why_missing`], for a Secret, which may be outside of those that the operator reads.
    pub(crate) fn why_no_secret(&self, key: &ObjectKey) -> String {
        self.why_missing::<types::Secret>(key, self.settings.why_no_secret(key))
    }

    /// Refuses a reference into another namespace unless a ReferenceGrant there or the settings permit it.
    ///
    /// Call this before looking up the target, so that an error does not reveal which objects exist in another namespace.
    pub(crate) fn permit(&self, from: Referrer<'_>, kind: Kind, target: &ObjectKey) -> Result<(), Refusal> {
        let needs_none = from.namespace != target.namespace && self.needs_no_grant(from, kind, target);
        if needs_none { Ok(()) } else { self.permit_by_grant(from, kind, target) }
    }

    /// Like [`Self::permit`], but only ReferenceGrants count.
    pub(crate) fn permit_by_grant(
        &self,
        from: Referrer<'_>,
        kind: Kind,
        target: &ObjectKey,
    ) -> Result<(), Refusal> {
        if from.namespace == target.namespace {
            return Ok(());
        }
        if let Some(why) = self.settings.why_unwatched(target) {
            return Err(Reason::RefNotPermitted.because(format!("{} `{target}` {why}", kind)));
        }
        if !self.is_for_ingress.get() {
            return self.require_grant(Reference::new(from, kind, target));
        }
        let ingress = Referrer { kind: <types::Ingress as Input>::KIND, ..from };
        let require = |from| self.require_grant(Reference::new(from, kind, target));
        require(from).or_else(|_| require(ingress))
    }

    /// Returns whether an object that an Ingress has been converted into refers to ingress-nginx's default backend. Other ports
    /// of that Service may be for its administration, so they need a grant.
    pub(crate) fn is_default_backend(&self, kind: Kind, target: &ObjectKey, port: Option<u16>) -> bool {
        let mut backends = self.settings.classes().filter_map(|class| class.default_backend.as_ref());
        let is_named = backends.any(|(service, number)| service == target && Some(*number) == port);
        self.is_for_ingress.get() && kind == Kind::Service && is_named
    }

    /// Runs `make`, which translates `object`. If the object was made from an Ingress, two exceptions hold meanwhile: a
    /// ReferenceGrant for Ingresses permits its references too, and the configured port of ingress-nginx's default backend needs
    /// no grant.
    pub(crate) fn on_behalf_of<T>(&self, object: &ObjectKey, make: impl FnOnce() -> T) -> T {
        let outer = self.is_for_ingress.replace(object.is_converted());
        let result = make();
        self.is_for_ingress.set(outer);
        result
    }

    fn require_grant(&self, reference: Reference) -> Result<(), Refusal> {
        let is_granted = self.is_granted(&reference);
        let answer = if is_granted { Ok(()) } else { Err(reference.refusal()) };
        self.depend(|| Dependency::Grant(Box::new(reference), is_granted));
        answer
    }

    fn is_granted(&self, reference: &Reference) -> bool {
        self.grants.get_or_init(|| Grants::new(&self.objects.reference_grants)).permit(reference)
    }

    /// Returns whether the workload of a Gateway exists on the cluster.
    pub(crate) fn has_workload(&self, gateway: &ObjectKey) -> bool {
        let has_workload = self.observes_workload(gateway);
        self.depend(|| Dependency::Workload(Box::new(gateway.clone()), has_workload));
        has_workload
    }

    /// Returns the name that a Gateway's workload has kept from an earlier GatewayClass.
    pub(crate) fn workload_name(&self, gateway: &ObjectKey) -> Option<&'a str> {
        self.read(Subject::WorkloadName(gateway));
        self.observed.of(gateway)?.workload_name.as_deref()
    }

    /// Returns what a Gateway's workload records of its last valid class and parameters.
    pub(crate) fn last_valid(&self, gateway: &ObjectKey) -> Option<Record> {
        self.read(Subject::Record(gateway));
        Record::parse(self.observed.of(gateway)?.record.as_deref()?)
    }

    fn observes_workload(&self, gateway: &ObjectKey) -> bool {
        self.observed.of(gateway).is_some_and(|observed| observed.has_workload)
    }

    /// Computes a result, and returns it with its dependencies.
    pub(crate) fn record<T>(&self, make: impl FnOnce() -> T) -> (T, Vec<Dependency>) {
        let outer = self.dependencies.replace(Some(Vec::new()));
        let result = make();
        let mut dependencies = self.dependencies.replace(outer).unwrap_or_default();
        dependencies.sort_unstable();
        dependencies.dedup();
        // An enclosing computation inherits these dependencies.
        if let Some(outer) = &mut *self.dependencies.borrow_mut() {
            outer.extend_from_slice(&dependencies);
        }
        dependencies.shrink_to_fit();
        (result, dependencies)
    }

    fn read(&self, subject: Subject<'_>) {
        self.depend(|| Dependency::About(subject.topic()));
    }

    fn depend(&self, dependency: impl FnOnce() -> Dependency) {
        if let Some(dependencies) = &mut *self.dependencies.borrow_mut() {
            dependencies.push(dependency());
        }
    }
}

/// Returns when an object was created, in seconds since 1970. Objects without a creation time, as in files, get 0.
pub(crate) fn created(metadata: &ObjectMeta) -> i64 {
    metadata.creation_timestamp.as_ref().map_or(0, |time| time.0.as_second())
}

fn by_gateway(sets: &Objects<ListenerSet>) -> BTreeMap<ObjectKey, Vec<&ObjectKey>> {
    let mut by_gateway: BTreeMap<ObjectKey, Vec<&ObjectKey>> = BTreeMap::new();
    for (key, set) in sets {
        if let Some(gateway) = set.spec.parent_ref.gateway(&key.namespace) {
            by_gateway.entry(gateway).or_default().push(key);
        }
    }
    let age = |key: &&ObjectKey| sets[*key].metadata.creation_timestamp.as_ref().map(|time| time.0);
    // The sort is stable, so ListenerSets of equal age stay in the order of their names.
    by_gateway.values_mut().for_each(|sets| sets.sort_by_key(age));
    by_gateway
}

/// A kind that translation stages can read. The table of kinds implements this trait, and the detection of changes, for every
/// kind.
pub(crate) trait Input: Readable + PartialEq {
    /// The kind.
    const KIND: Kind;

    /// Returns the objects of this kind.
    fn objects(objects: &ObjectSet) -> &Objects<Self>;

    /// Returns the object's metadata.
    fn metadata(&self) -> &ObjectMeta;
}

/// The part of an object that stages read by name. Changes outside of it and of some metadata invalidate no result.
pub(crate) trait Readable: Sized + 'static {
    /// The type of the part that stages read.
    type Content: PartialEq;

    /// Returns the part that stages read.
    fn content(&self) -> &Self::Content;
}

impl<S: ObjectSpec + PartialEq> Readable for Object<S> {
    type Content = S;

    fn content(&self) -> &S {
        &self.spec
    }
}

macro_rules! readable {
    ($($type:ident $(.$field:ident)*: $content:ty,)+) => {
        $(impl Readable for types::$type {
            type Content = $content;

            fn content(&self) -> &$content {
                &self$(.$field)*
            }
        })+
    };
}

readable! {
    ConfigMap.data: Option<BTreeMap<String, String>>,
    EndpointSlice: Self,
    Ingress.spec: Option<IngressSpec>,
    IngressClass.spec: Option<IngressClassSpec>,
    Namespace.metadata.labels: Option<BTreeMap<String, String>>,
    Parameters.spec: Value,
    Secret: Self,
    Service.spec: Option<ServiceSpec>,
}

macro_rules! inputs {
    (
        $($role:ident { $(
            $field:ident: $type:ident = $group:tt $kind:literal $versions:tt $scope:ident $($schema:ident)?,
        )+ })+
    ) => {
        $($(impl Input for types::$type {
            const KIND: Kind = Kind::$type;

            fn objects(objects: &ObjectSet) -> &Objects<Self> {
                &objects.$field
            }

            fn metadata(&self) -> &ObjectMeta {
                &self.metadata
            }
        })+)+
    };
}
kinds!(inputs);
