//! Detects input that has nothing for a command to examine, such as no Gateway, so that the command does not report success.

use std::collections::BTreeSet;

use postern_explain::describe::first_few;
use postern_output::failure::{Failure, Message, Verdict};
use postern_translate::api::{GROUP, OWN_GROUP, X_GROUP};
use postern_translate::kinds::Kind;
use postern_translate::nearest::nearest;

use super::Input;

/// The least that a command's input must contain for the command to have something to examine.
#[derive(Clone, Copy, Eq, PartialEq)]
pub enum Needs {
    /// Any object to validate, such as a route without its Gateway.
    Objects,
    /// A Gateway of ours, or something that is attached to one.
    Attachments,
    /// A Gateway of ours.
    Gateways,
}

/// The reason why a command examined nothing.
pub struct Unexamined {
    message: Message,

    /// Whether `message` is left out if the input has invalid objects, because their errors already say what to fix.
    is_explained: bool,
}

impl Unexamined {
    /// Returns the reason as an error. Unlike `outcome`, it does so even if the input has invalid objects.
    pub fn into_failure(self) -> Failure {
        Failure::Unreadable(self.message)
    }

    /// Returns the outcome of the command: a failure, unless the input has invalid objects.
    pub fn outcome(self, input: &Input) -> Result<Verdict, Failure> {
        let failure = Failure::Unreadable(self.message);
        if !input.has_errors {
            return Err(failure);
        }
        if !self.is_explained {
            failure.report();
        }
        Ok(Verdict::of(input, true))
    }
}

/// Returns why the input lacks what a command `needs`, in `namespace` or else in all namespaces. `None` if it lacks nothing.
pub fn unexamined(input: &Input, needs: Needs, namespace: Option<&str>) -> Option<Unexamined> {
    let (objects, statuses) = (&input.snapshot.objects, &input.translation.statuses);
    let names = objects.names();
    let routing = names.iter().filter(|(kind, _)| [GROUP, X_GROUP, OWN_GROUP].contains(&kind.group()));
    let present = BTreeSet::from_iter(routing.map(|(_, key)| key.namespace.as_str()));
    let others = objects.gateways.iter().filter(|(key, _)| !statuses.gateways.contains_key(*key));
    let others = Vec::from_iter(others.map(|(key, it)| (&key.namespace, &it.spec.gateway_class_name)));
    let mut examined = BTreeSet::from_iter(statuses.gateways.keys().map(|key| key.namespace.as_str()));
    if needs != Needs::Gateways {
        let attached = statuses.conditions().filter(|of| of.kind != Kind::GatewayClass);
        examined.extend(attached.map(|of| of.namespace));
        examined.extend(
            statuses
                .ingresses
                .keys()
                .filter(|_| !statuses.gateways.is_empty())
                .map(|key| key.namespace.as_str()),
        );
        let grants = objects.reference_grants.keys().filter(|_| !statuses.gateways.is_empty());
        examined.extend(grants.map(|key| key.namespace.as_str()));
    }
    if needs == Needs::Objects && others.is_empty() {
        examined.extend(&present);
    }
    if namespace.map_or(!examined.is_empty(), |only| examined.contains(only))
        || !input.gateways_of(namespace).is_empty()
    {
        return None;
    }
    let is_cause = |of: &str| examined.is_empty() || namespace == Some(of);
    let classes = BTreeSet::from_iter(others.iter().filter(|it| is_cause(it.0)).map(|it| it.1));
    let (place, unreadable) = (input.place(), input.unreadable_gateways());
    let (why, hint) = match namespace.filter(|_| !examined.is_empty()) {
        _ if !unreadable.is_empty() => (
            format!("Gateway {} cannot be read", first_few(&unreadable)),
            "ask for permission to list Gateways and their policies, or use their manifests with -f".into(),
        ),
        _ if !classes.is_empty() && input.is_live() => {
            ("the Gateways belong to another controller".into(), "choose it with --controller-name if it is a Postern".into())
        }
        _ if !classes.is_empty() => {
            let options = Vec::from_iter(classes.iter().map(|class| format!("--adopt-class {class}")));
            let hint = format!("to see what Postern would do with them, add {}", options.join(" "));
            ("the Gateways belong to another controller".into(), hint)
        }
        Some(only) => {
            let what = if needs == Needs::Gateways { "Gateway" } else { "Gateway, route or policy" };
            let meant = nearest(only, examined.iter().copied());
            (format!("namespace `{only}` has no {what} of Postern{meant}"), "leave out --namespace to examine all".into())
        }
        None if present.is_empty() || input.is_live() => (
            format!("the {place} has no Gateway or route of Postern"),
            "check the path or the context. Helm charts have to be rendered first, with `helm template`".into(),
        ),
        None => (
            format!("the {place} has no Gateway"),
            "add the manifest of the Gateway with another -f, or --assume-gateways if a Helm chart or another repository has it".into(),
        ),
    };
    let (why, hint): (String, String) = (why, hint);
    let message = Message::new(format!("nothing was examined: {why}")).hint(hint);
    Some(Unexamined { message, is_explained: classes.is_empty() })
}

/// Returns the outcome of a command that lists objects. Having nothing to list is a failure for files, but not for a cluster,
/// where an empty list is a valid result, as with `kubectl get`.
pub fn conclude(
    input: &Input,
    unexamined: Option<Unexamined>,
    has_findings: bool,
) -> Result<Verdict, Failure> {
    match unexamined.filter(|_| !input.is_live() && !has_findings) {
        Some(unexamined) => unexamined.outcome(input),
        None => Ok(Verdict::of(input, input.has_errors || has_findings)),
    }
}
