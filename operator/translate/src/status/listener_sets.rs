//! The status of a ListenerSet and of its listeners.

use std::sync::Arc;

use postern_api::types::{Condition, ListenerSetStatus};
use postern_config::ObjectKey;

use super::gateways::{entry, names, not_programmed, observe, why};
use crate::conditions::{ConditionType, Conditions};
use crate::gateway::listener_sets::OurListenerSet;
use crate::gateway::listeners::OurListener;
use crate::gateway::{OurGateway, http3};
use crate::inputs::parents::AttachedRoutes;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::{Observed, ObservedGateway};

/// The inputs from which the status of a ListenerSet is computed.
#[derive(Debug, PartialEq)]
pub(super) struct Basis {
    generation: Option<i64>,
    refusal: Option<Refusal>,
    listeners: Vec<Arc<OurListener>>,
    attached_routes: Vec<i32>,
    /// Why the ListenerSet as a whole is not programmed, according to the observed state.
    not_yet: Option<Refusal>,
    /// Why each listener is not programmed.
    states: Vec<Option<Refusal>>,
    /// The message of each listener if it is programmed.
    served: Vec<String>,
}

/// Returns a function that collects, for a ListenerSet of this Gateway, the inputs of its status (its [`Basis`]).
pub(super) fn bases(
    key: &ObjectKey,
    gateway: &OurGateway,
    observed: &Observed,
    attached_routes: &AttachedRoutes,
) -> impl Fn(&OurListenerSet) -> Basis {
    let asked = matches!(observed, Observed::Known(_));
    let (observed, _, gateway_not_yet) = observe(key, gateway, observed);
    let served = http3::served_messages(&gateway.plan.config);
    move |set| {
        let not_yet = match &gateway_not_yet {
            Some(refusal) => Some(Reason::ParentNotProgrammed.because(refusal.message.as_str())),
            None => asked.then(|| behind(set, &observed)).flatten(),
        };
        let attached = set.listeners.iter().map(|listener| attached_routes.get(&listener.offer.key));
        let state = |listener| not_programmed(gateway, listener, not_yet.as_ref(), &observed);
        Basis {
            generation: set.object.metadata.generation,
            refusal: set.refusal.clone(),
            listeners: set.listeners.clone(),
            attached_routes: attached.map(|count| count.copied().unwrap_or_default()).collect(),
            states: set.listeners.iter().map(Arc::as_ref).map(state).collect(),
            served: set.listeners.iter().map(|listener| served(listener, &observed)).collect(),
            not_yet,
        }
    }
}

/// Returns why a ListenerSet is not programmed while data planes lag behind it.
fn behind(set: &OurListenerSet, observed: &ObservedGateway) -> Option<Refusal> {
    let acknowledged = observed.acknowledged_listener_sets.get(&set.key).copied();
    (acknowledged != set.object.metadata.generation).then(|| {
        Reason::Pending.because("waiting for the data plane pods to load the current ListenerSet spec")
    })
}

/// Returns the status of a ListenerSet.
pub(super) fn status(set: &OurListenerSet, basis: &Basis) -> ListenerSetStatus {
    let entries = basis.listeners.iter().zip(&basis.states).zip(&basis.attached_routes);
    let entries = entries.zip(&basis.served).map(|(((listener, state), attached), served)| {
        entry(&set.object.metadata, listener, state.as_ref(), served, *attached)
    });
    ListenerSetStatus { conditions: conditions(set, basis), listeners: entries.collect() }
}

fn conditions(set: &OurListenerSet, basis: &Basis) -> Vec<Condition> {
    let conditions = Conditions::new(&set.object.metadata);
    let refusal = set.refusal.as_ref();
    if let Some(pending) = refusal.filter(|refusal| refusal.reason == Reason::Pending) {
        return conditions.pending(pending);
    }
    let (reason, message) = match names(&set.listeners, |listener| !listener.is_valid()).as_slice() {
        [] => (Reason::Accepted, "the ListenerSet and all of its listeners are valid".into()),
        invalid => (Reason::ListenersNotValid, why(invalid)),
    };
    let programmed = match refusal {
        Some(refusal) if refusal.reason == Reason::ParentNotAccepted => {
            Some(Reason::ParentNotProgrammed.because(refusal.message.as_str()))
        }
        Some(refusal) => Some(refusal.clone()),
        None => not_served(basis),
    };
    let served = "the data plane is serving the listeners";
    conditions
        .unless(refusal, ConditionType::Accepted, reason, message)
        .programmed(programmed.as_ref(), served)
        .sorted()
}

/// Returns why data planes serve nothing of a ListenerSet that is accepted.
fn not_served(basis: &Basis) -> Option<Refusal> {
    if basis.not_yet.is_some() {
        return basis.not_yet.clone();
    }
    let mut valid = basis.listeners.iter().zip(&basis.states).filter(|(listener, _)| listener.is_valid());
    let first = valid.next()?.1.as_ref()?;
    let message = "no listener is programmed: see the conditions of the listeners";
    valid.all(|(_, state)| state.is_some()).then(|| first.reason.because(message))
}
