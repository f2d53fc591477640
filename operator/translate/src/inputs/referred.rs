//! Finds the Secrets and ConfigMaps that objects refer to. Translation reads no others, so the operator need not keep them.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, ObjectRef, ObjectSet};
use postern_api::relations::{CLIENT_CA_SECRET, Protection, named_globally};
use postern_api::types::{ClientValidationMode, Listener};
use postern_config::ObjectKey;

use super::annotated;
use super::grants::{Grants, Reference, Referrer};
use crate::snapshot::{Annotations, Settings};

/// The option of a listener that requires revocation lists for the certificates of its clients, or ignores them.
pub(crate) const CLIENT_CRL: &str = "postern.dev/client-crl";
/// The option of a listener with [`CLIENT_CA_SECRET`] that says whether clients need a certificate.
pub(crate) const CLIENT_CERTIFICATE: &str = "postern.dev/client-certificate";

/// An index of references to Secrets and ConfigMaps, updated as the objects change.
///
/// A reference into another namespace counts only if a ReferenceGrant permits it. Whether the referrer is valid, or meant for
/// another controller, does not matter.
#[derive(Debug, Default)]
pub struct Referred {
    /// The objects as of the last refresh.
    objects: ObjectSet,
    /// The Secrets and ConfigMaps of each referrer. `referrers` is the reverse index.
    targets: BTreeMap<ObjectRef, BTreeSet<ObjectRef>>,
    referrers: BTreeMap<ObjectRef, BTreeSet<ObjectRef>>,
    /// The objects that refer to another namespace, and so have to be checked again when a ReferenceGrant changes.
    crossing: BTreeSet<ObjectRef>,
    /// How the annotations of Ingresses are applied, if they are.
    annotations: Option<Annotations>,
    /// Whether ingress-nginx's ConfigMap for some class lets annotations refer to other namespaces without ReferenceGrants.
    is_open: bool,
}

impl Referred {
    /// The kinds whose objects decide which Secrets and ConfigMaps are referred to.
    pub const KINDS: [Kind; 10] = [
        Kind::AccessPolicy,
        Kind::BackendTlsPolicy,
        Kind::Gateway,
        Kind::OwnFilter,
        Kind::Ingress,
        Kind::ListenerSet,
        Kind::Parameters,
        Kind::ReferenceGrant,
        Kind::TrafficPolicy,
        Kind::XBackend,
    ];

    /// Returns an empty index for an operator with these settings.
    pub fn new(settings: &Settings) -> Self {
        Self { annotations: settings.annotations.clone(), ..Self::default() }
    }

    /// Applies the changes since the last call. Returns the Secrets and ConfigMaps that have gained or lost a referrer.
    pub fn refresh(&mut self, objects: &ObjectSet) -> BTreeSet<ObjectRef> {
        let before = std::mem::replace(&mut self.objects, Self::without_targets(objects));
        let changed_of = |kind| before.changed_keys(objects, kind).into_iter().map(move |key| (kind, key));
        let mut outdated = BTreeSet::from_iter(Self::KINDS.into_iter().flat_map(changed_of));
        let settings = self.annotations.clone().unwrap_or_default();
        let data = |key: &ObjectKey| objects.config_maps.get(key).and_then(|map| map.data.as_ref());
        let is_open = settings.mode().shares_namespaces
            && settings.all().any(|class| class.opens_namespaces(class.config_map.as_ref().and_then(data)));
        if std::mem::replace(&mut self.is_open, is_open) != is_open
            || before.reference_grants.changed_keys(&objects.reference_grants).next().is_some()
        {
            outdated.extend(self.crossing.iter().cloned());
        }
        let grants = LazyCell::new(|| Grants::new(&objects.reference_grants));
        let mut changed = BTreeSet::new();
        for referrer in outdated {
            let from = Referrer { kind: referrer.0, namespace: &referrer.1.namespace };
            let has_annotations = self.annotations.is_some() && from.kind == Kind::Ingress;
            let mut targets = contents(objects, &referrer, has_annotations);
            if targets.iter().any(|(_, key)| key.namespace != from.namespace) {
                self.crossing.insert(referrer.clone());
            } else {
                self.crossing.remove(&referrer);
            }
            targets.retain(|(kind, key)| {
                let permits = |from| grants.permit(&Reference::new(from, *kind, key));
                let converted =
                    || annotated::referrers(*kind).iter().map(|kind| Referrer { kind: *kind, ..from });
                key.namespace == from.namespace
                    || permits(from)
                    || has_annotations && (is_open || converted().any(permits))
            });
            self.set_targets(&referrer, targets, &mut changed);
        }
        for key in settings.all().filter_map(|class| class.default_certificate.clone()) {
            let secret = (Kind::Secret, key);
            self.set_targets(&secret, [secret.clone()].into(), &mut changed);
        }
        let of_streams =
            settings.all().flat_map(|class| class.tcp_services.iter().chain(&class.udp_services));
        for key in settings.config_maps().into_iter().chain(of_streams).cloned() {
            // No object refers to ingress-nginx's ConfigMap: the operator's settings name it. So it is recorded as referring to
            // itself, and to the ConfigMaps that it names. These need no ReferenceGrant, because the administrator has chosen
            // them.
            let named = data(&key).into_iter().flat_map(|data| named_globally(data, &key.namespace));
            let targets = named.chain([key.clone()]).map(|key| (Kind::ConfigMap, key)).collect();
            self.set_targets(&(Kind::ConfigMap, key), targets, &mut changed);
        }
        changed
    }

    fn set_targets(
        &mut self,
        referrer: &ObjectRef,
        targets: BTreeSet<ObjectRef>,
        changed: &mut BTreeSet<ObjectRef>,
    ) {
        let before = self.targets.remove(referrer).unwrap_or_default();
        for target in before.symmetric_difference(&targets) {
            let referrers = self.referrers.entry(target.clone()).or_default();
            if !referrers.remove(referrer) {
                referrers.insert(referrer.clone());
            } else if referrers.is_empty() {
                self.referrers.remove(target);
            }
            changed.insert(target.clone());
        }
        if !targets.is_empty() {
            self.targets.insert(referrer.clone(), targets);
        }
    }

    /// Returns the objects that refer to a Secret or ConfigMap.
    pub fn referrers(&self, target: &ObjectRef) -> impl Iterator<Item = &ObjectRef> + use<'_> {
        self.referrers.get(target).into_iter().flatten()
    }

    /// Returns the Secrets and ConfigMaps that one object names, with or without a ReferenceGrant, also in annotations.
    pub fn named_by(objects: &ObjectSet, referrer: &ObjectRef) -> BTreeSet<ObjectRef> {
        contents(objects, referrer, true)
    }

    /// Returns a copy of `objects` without Secrets and ConfigMaps, so that the index does not keep them in memory.
    fn without_targets(objects: &ObjectSet) -> ObjectSet {
        ObjectSet { secrets: Default::default(), config_maps: Default::default(), ..objects.clone() }
    }

    /// Returns whether an object in `after` demands backend TLS, a client certificate or another check that it does not demand in
    /// `before`. Serving the old version would then fail open.
    pub fn adds_guard(before: &ObjectSet, after: &ObjectSet, (kind, key): &ObjectRef) -> bool {
        match *kind {
            // Any edit of an AccessPolicy may refuse requests that were admitted before.
            Kind::AccessPolicy => {
                let [before, after] =
                    [before, after].map(|it| it.access_policies.get(key).map(|it| &it.spec));
                before != after
            }
            Kind::BackendTlsPolicy => {
                let [before, after] = [before, after].map(|it| it.relations(*kind, key).targets);
                after.iter().any(|target| !before.contains(target))
            }
            // The ConfigMap of ingress-nginx has the settings for all Ingresses, including access checks.
            Kind::ConfigMap => true,
            Kind::Gateway => {
                let Some((before, after)) = before.gateways.get(key).zip(after.gateways.get(key)) else {
                    return false;
                };
                if adds_client_check(&before.spec.listeners, &after.spec.listeners) {
                    return true;
                }
                // ListenerSets may have ports that the Gateway lacks. Port 0 stands for the ports without a `perPort` entry.
                let all = [before, after].map(|gateway| gateway.spec.tls.as_ref());
                let per_port = all.iter().flatten().flat_map(|tls| &tls.frontend).flat_map(|it| &it.per_port);
                per_port.map(|it| it.port).chain([0]).any(|port| {
                    let [before, after] = all.map(|tls| {
                        let validation = tls.and_then(|tls| tls.client_validation(port));
                        validation
                            .is_some_and(|it| it.mode != Some(ClientValidationMode::AllowInsecureFallback))
                    });
                    after && !before
                })
            }
            Kind::OwnFilter => {
                let both = before.own_filters.get(key).zip(after.own_filters.get(key));
                // A new HTTPFilter does not count, because holding it back is safe: rules that name a missing filter fail closed.
                both.is_some_and(|(before, after)| {
                    after.spec.claims.is_some() && before.spec.claims != after.spec.claims
                        || before.spec.backend != after.spec.backend
                })
            }
            Kind::Ingress => {
                let both = before.ingresses.get(key).zip(after.ingresses.get(key));
                both.is_some_and(|(old, new)| old.metadata.annotations != new.metadata.annotations)
            }
            Kind::ListenerSet => {
                let both = before.listener_sets.get(key).zip(after.listener_sets.get(key));
                both.is_some_and(|(before, after)| {
                    adds_client_check(&before.spec.listeners, &after.spec.listeners)
                })
            }
            Kind::XBackend => {
                let has_tls =
                    |it: &ObjectSet| it.relations(*kind, key).protection == Some(Protection::BackendTls);
                // A new XBackend does not count, because holding it back is safe: routes to a missing backend fail closed.
                before.x_backends.contains_key(key) && !has_tls(before) && has_tls(after)
            }
            _ => false,
        }
    }
}

/// Returns whether a listener newly checks revocation lists, or has changed its options for client certificates.
fn adds_client_check(before: &[Listener], after: &[Listener]) -> bool {
    after.iter().any(|new| {
        let old = before.iter().find(|old| old.name == new.name);
        let is_changed = |name| option(new, name) != old.and_then(|old| option(old, name));
        option(new, CLIENT_CRL) != Some("false") && is_changed(CLIENT_CRL)
            || option(new, CLIENT_CA_SECRET).is_some()
                && (is_changed(CLIENT_CA_SECRET) || is_changed(CLIENT_CERTIFICATE))
    })
}

/// Returns an entry of a listener's `tls.options`.
pub(crate) fn option<'l>(listener: &'l Listener, name: &str) -> Option<&'l str> {
    listener.tls.as_ref()?.options.get(name).map(String::as_str)
}

/// Returns the Secrets and ConfigMaps that an object names; none if it does not exist.
fn contents(objects: &ObjectSet, (kind, key): &ObjectRef, with_annotations: bool) -> BTreeSet<ObjectRef> {
    let relations = objects.relations(*kind, key);
    let annotated = relations.annotated.into_iter().filter(|_| with_annotations);
    let all = relations.references.into_iter().chain(annotated);
    all.filter(|it| it.is_to_content()).map(|it| (it.kind, it.key)).collect()
}
