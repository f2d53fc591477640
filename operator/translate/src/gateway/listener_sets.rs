//! Translates ListenerSets (GEP-1713): whether their Gateway allows them, and each of their listeners in isolation.

use std::sync::Arc;

use postern_api::types::{Gateway, GatewaySpec, ListenerSet, ListenerSetSpec, Namespace};
use postern_config::ObjectKey;

use super::listeners::OurListener;
use super::{classes, conflicts, listeners, tls_options};
use crate::inputs::namespaces::AllowedNamespaces;
use crate::inputs::parents::ParentKey;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::notes::Note;
use crate::parameters::limits;
use crate::refusal::{Reason, Refusal, not_understood};
use crate::stage::{Context, OfObject};

/// All ListenerSets by name.
pub(crate) type ListenerSets = Memo<ObjectKey, ListenerSetResult>;

/// A ListenerSet translated against its Gateway alone, before conflicts with other listeners are considered.
#[derive(Debug)]
pub(crate) struct ListenerSetResult {
    /// The ListenerSet as it was read.
    pub(crate) object: Arc<ListenerSet>,
    /// Why the ListenerSet is refused as a whole.
    pub(crate) refusal: Option<Refusal>,
    /// The listeners. Empty if the Gateway does not allow the ListenerSet, or is not ours.
    pub(crate) listeners: Vec<Arc<OurListener>>,
    /// Warnings about the ListenerSet that no status can report.
    pub(crate) notes: Vec<Note>,
}

/// A ListenerSet of one of our Gateways, after conflicts with the other listeners are resolved.
#[derive(Debug)]
pub(crate) struct OurListenerSet {
    /// Namespace and name.
    pub(crate) key: ObjectKey,
    /// The ListenerSet as it was read.
    pub(crate) object: Arc<ListenerSet>,
    /// Why the ListenerSet is not accepted.
    pub(crate) refusal: Option<Refusal>,
    /// The listeners in the order of the spec, each name once. Empty if the Gateway does not allow the ListenerSet.
    pub(crate) listeners: Vec<Arc<OurListener>>,
}

impl OfObject for ListenerSetResult {
    type Object = ListenerSet;

    /// Translates a ListenerSet without regard to other ListenerSets.
    fn translate(context: &Context<'_>, key: &ObjectKey, object: &Arc<ListenerSet>) -> Self {
        let inputs = &context.inputs;
        let spec = &object.spec;
        let mut result =
            Self { object: object.clone(), refusal: None, listeners: Vec::new(), notes: Vec::new() };
        let found = find(inputs, key, spec);
        let (gateway, gateway_spec) = match found {
            Ok(gateway) => gateway,
            Err(message) => {
                result.notes.push(Note { kind: Kind::ListenerSet, object: key.clone(), message });
                return result;
            }
        };
        if !classes::claim(inputs, &gateway, gateway_spec) {
            return result;
        }
        if let Err(refusal) = admit(inputs, key, &gateway, gateway_spec) {
            result.refusal = Some(refusal);
            return result;
        }
        let parent = ParentKey::listener_set(key.clone());
        result.notes.extend(tls_options::ignored(&parent, &spec.listeners));
        result.listeners = listeners::resolve(context, &parent, &gateway, gateway_spec, &spec.listeners);
        limit(inputs, &gateway, gateway_spec, &mut result.listeners);
        // The refused listeners keep their hosts, or a less specific listener would get their requests.
        if let Some(message) =
            not_understood(&spec.unknown).chain(not_understood(&spec.parent_ref.unknown)).next()
        {
            let refusal = Reason::UnsupportedValue.because(&*message);
            result.listeners.iter_mut().for_each(|listener| *listener = Arc::new(listener.closed(&refusal)));
            result.refusal = Some(Reason::Invalid.because(message));
        }
        result
    }

    fn notes(&self) -> &[Note] {
        &self.notes
    }
}

/// Refuses the listeners that the class of the Gateway does not allow in ListenerSets. While the parameters of the class cannot be
/// read, the last valid ones decide.
fn limit(inputs: &Inputs<'_>, key: &ObjectKey, gateway: &GatewaySpec, listeners: &mut [Arc<OurListener>]) {
    let allowed = match classes::parameters(inputs, key, gateway) {
        Ok(class) => class.as_ref().and_then(limits::of_listener_sets),
        Err(_) => inputs.last_valid(key).and_then(|last| last.parameters.listener_sets),
    };
    let Some(allowed) = allowed else { return };
    for listener in listeners {
        if let Some(refusal) = limits::listener_refusal(&allowed, &listener.protocol, listener.offer.port) {
            *listener = Arc::new(OurListener { refusal: Some(refusal), ..listener.withdrawn() });
        }
    }
}

/// Finds the Gateway that a ListenerSet names. Fails with a note for the user: no controller writes a status for such a
/// ListenerSet.
fn find<'a>(
    inputs: &Inputs<'a>,
    key: &ObjectKey,
    spec: &ListenerSetSpec,
) -> Result<(ObjectKey, &'a GatewaySpec), String> {
    let Some(gateway) = spec.parent_ref.gateway(&key.namespace) else {
        let kind = &spec.parent_ref.kind;
        return Err(format!("its parentRef names a {kind}, which cannot have ListenerSets: name a Gateway"));
    };
    inputs.get::<Gateway>(&gateway).map(|spec| (gateway.clone(), spec)).ok_or_else(|| {
        let (why, hint) = inputs.missing::<Gateway>(&gateway);
        format!(
            "Gateway `{gateway}` in its parentRef {why}, so no controller will write a status for it{hint}"
        )
    })
}

/// Refuses a ListenerSet that its Gateway does not let attach.
fn admit(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    gateway: &ObjectKey,
    gateway_spec: &GatewaySpec,
) -> Result<(), Refusal> {
    let allowed = gateway_spec.allowed_listeners.as_ref();
    let namespaces = allowed.and_then(|allowed| allowed.namespaces.as_ref()).map(|it| &it.unknown);
    let mut unknown = allowed.map(|allowed| &allowed.unknown).into_iter().chain(namespaces).flatten();
    if let Some((field, _)) = unknown.next() {
        return Err(Reason::NotAllowed.because(format!(
            "the field `{field}` in `allowedListeners` of Gateway `{gateway}` is not known and might restrict ListenerSets, \
             so none are allowed: remove it"
        )));
    }
    let refuse = |why: &str| Reason::NotAllowed.because(format!("Gateway `{gateway}` {why}"));
    let namespaces = AllowedNamespaces::of_listener_sets(allowed, &gateway.namespace)
        .map_err(|refusal| refuse(&format!("does not allow ListenerSets: {}", refusal.message)))?;
    let namespace = key.namespace.as_str();
    let labels = || inputs.get::<Namespace>(&ObjectKey::new("", namespace))?.as_ref();
    if namespaces.contain(namespace, labels) {
        return Ok(());
    }
    Err(refuse(&match namespaces {
        AllowedNamespaces::None => "does not allow ListenerSets: set its `allowedListeners`".to_owned(),
        _ => format!("does not allow ListenerSets from namespace `{namespace}`: see its `allowedListeners`"),
    }))
}

/// Merges the listeners of a Gateway and of its ListenerSets, and resolves their conflicts. Data planes get none of them unless
/// the Gateway `is_served`. `judge` applies to each listener what the Gateway's class and parameters demand.
pub(crate) fn merge(
    own: &[Arc<OurListener>],
    sets: &[(&ObjectKey, &ListenerSetResult)],
    judge: impl Fn(&Arc<OurListener>) -> Arc<OurListener>,
    is_served: bool,
    refusal: Option<&Refusal>,
) -> (Vec<Arc<OurListener>>, Vec<OurListenerSet>) {
    let objects = std::iter::once(own).chain(sets.iter().map(|(_, set)| set.listeners.as_slice()));
    let objects = Vec::from_iter(objects.map(|listeners| Vec::from_iter(listeners.iter().map(&judge))));
    let mut settled = conflicts::settle(&Vec::from_iter(objects.iter().map(Vec::as_slice)));
    if !is_served {
        settled.iter_mut().flatten().for_each(|listener| *listener = Arc::new(listener.withdrawn()));
    }
    let mut settled = settled.into_iter();
    let own = settled.next().unwrap_or_default();
    let sets = sets.iter().zip(settled).map(|((key, set), listeners)| OurListenerSet {
        key: ObjectKey::clone(key),
        object: set.object.clone(),
        refusal: set.refusal.clone().or_else(|| refuse(refusal, &listeners)),
        listeners,
    });
    (own, sets.collect())
}

/// Refuses a ListenerSet if its Gateway is refused, or if none of its listeners can serve anything.
///
/// Invalid listeners of the Gateway do not count: a mistake in one object is not held against another.
fn refuse(gateway: Option<&Refusal>, listeners: &[Arc<OurListener>]) -> Option<Refusal> {
    if let Some(refusal) = gateway {
        let reason =
            if refusal.reason == Reason::Pending { Reason::Pending } else { Reason::ParentNotAccepted };
        return Some(reason.because("the Gateway is not accepted: see its condition Accepted"));
    }
    let message = "none of the listeners is valid: see the conditions of the listeners";
    (!listeners.iter().any(|it| it.is_valid())).then(|| Reason::ListenersNotValid.because(message))
}
