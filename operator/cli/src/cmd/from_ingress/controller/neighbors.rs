//! The objects that select the controller's pods by their labels, and whether they will select Postern's.

use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::NetworkPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::core::{Selector, SelectorExt};
use postern_config::ObjectKey;
use postern_convert::Verdict;

use super::replacement::Replacement;

/// Reports how disruption budgets, NetworkPolicies and autoscalers affect Postern's pods. Call it after the labels are copied.
pub(super) fn examine(to: &mut Replacement<'_>) {
    let (found, controller) = (to.found, to.controller);
    if controller.key.namespace == "kube-system" {
        let fix = "by default, the operator may create no pods there, so none would take over: remove it from the chart value \
                   `admissionPolicy.systemNamespaces`";
        to.judge(&controller.key, "namespace", Verdict::Unsupported(fix.into()));
    }
    for key in budgets(to) {
        // The budget counts the pods of both proxies, and takes the place of the Gateway's default PodDisruptionBudget.
        to.judge(key, "PodDisruptionBudget", Verdict::Kept);
    }
    for key in policies(to) {
        let what = "it applies to Postern's pods too: allow the ports 80 and 443 in, and port 15010 of the operator out";
        to.judge(key, "NetworkPolicy", Verdict::Changed(what.into()));
    }
    let labels = to.labels();
    for (key, policy) in &found.policies {
        let is_lost =
            |selector: &LabelSelector| selects(selector, &controller.labels) && !selects(selector, &labels);
        if policy.spec.iter().flat_map(|spec| selectors(spec, is_near(to, key))).any(is_lost) {
            let fix = "it selects the pods of ingress-nginx by a label that Postern's pods cannot have: select by another one";
            to.judge(key, "NetworkPolicy", Verdict::Unsupported(fix.into()));
        }
    }
    for (key, autoscaler) in &found.autoscalers {
        if is_near(to, key)
            && autoscaler.spec.as_ref().is_some_and(|spec| spec.scale_target_ref.name == controller.key.name)
        {
            let what = "it would count Postern's pods and undo your replica counts: delete it, and set `autoscaling` in the \
                        parameters after the move";
            to.judge(key, "HorizontalPodAutoscaler", Verdict::Changed(what.into()));
        }
    }
}

/// Returns the PodDisruptionBudgets that will cover Postern's pods.
pub(super) fn budgets<'a>(of: &Replacement<'a>) -> impl Iterator<Item = &'a ObjectKey> + use<'a> {
    let all = of.found.budgets.iter();
    covering(of, all.filter_map(|(key, budget)| Some((key, budget.spec.as_ref()?.selector.clone()?))))
}

/// Returns the NetworkPolicies that will apply to Postern's pods.
pub(super) fn policies<'a>(of: &Replacement<'a>) -> impl Iterator<Item = &'a ObjectKey> + use<'a> {
    let all = of.found.policies.iter();
    covering(
        of,
        all.filter_map(|(key, policy)| {
            Some((key, policy.spec.as_ref()?.pod_selector.clone().unwrap_or_default()))
        }),
    )
}

fn covering<'a>(
    of: &Replacement<'_>,
    all: impl Iterator<Item = (&'a ObjectKey, LabelSelector)>,
) -> std::vec::IntoIter<&'a ObjectKey> {
    let labels = of.labels();
    let covering = all.filter(|(key, selector)| is_near(of, key) && selects(selector, &labels));
    Vec::from_iter(covering.map(|(key, _)| key)).into_iter()
}

/// Returns the selectors of a NetworkPolicy that can match pods in the namespace of ingress-nginx. `is_near` is whether the
/// policy is in that namespace too.
fn selectors(policy: &NetworkPolicySpec, is_near: bool) -> impl Iterator<Item = &LabelSelector> {
    let senders = policy.ingress.iter().flatten().flat_map(|rule| rule.from.iter().flatten());
    let receivers = policy.egress.iter().flatten().flat_map(|rule| rule.to.iter().flatten());
    let peers = senders.chain(receivers).filter(move |peer| is_near || peer.namespace_selector.is_some());
    peers.flat_map(|peer| &peer.pod_selector).chain(policy.pod_selector.as_ref().filter(|_| is_near))
}

fn is_near(of: &Replacement<'_>, key: &ObjectKey) -> bool {
    key.namespace == of.controller.key.namespace
}

fn selects(selector: &LabelSelector, labels: &BTreeMap<String, String>) -> bool {
    Selector::try_from(selector.clone()).is_ok_and(|selector| selector.matches(labels))
}
