//! The graphs have each case of a policy for a GatewayClass, so that the laws say something about those policies.

use std::collections::BTreeSet;

use postern_translate::Translation;
use postern_translate_support::graphs::graph;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use serde_json::Value;

use super::{kind, translated};

/// The cases that a status reports, each by a part of its message.
const REPORTED: [&str; 4] = [
    "move the policy to namespace",
    "give the class a `parametersRef`",
    "whose owner could read Secret",
    "of the GatewayClass cannot protect listener",
];
const SERVED: [&str; 6] =
    ["AccessPolicy", "RateLimitPolicy", "TrafficPolicy", "granted", "withheld", "exempt"];

#[test]
fn graphs_have_each_case_of_policies_for_classes() {
    let (mut runner, graphs) = (TestRunner::deterministic(), graph());
    let mut missing = BTreeSet::from_iter(REPORTED.into_iter().chain(SERVED));
    for _ in 0..2000 {
        let objects = graphs.new_tree(&mut runner).expect("a graph").current();
        missing = &missing - &cases(&objects);
        if missing.is_empty() {
            break;
        }
    }
    assert!(missing.is_empty(), "tests/support/src/class_policies.rs makes no case of {missing:?}");
}

fn cases(objects: &[Value]) -> BTreeSet<&'static str> {
    let translation = translated(objects);
    let (inherited, statuses) = (inherited(&translation), format!("{:?}", translation.statuses));
    let unlabeled = Vec::from_iter(objects.iter().filter(|it| kind(it) != "Namespace").cloned());
    let has_exemption = self::inherited(&translated(&unlabeled)).len() > inherited.len();
    let reported = REPORTED.into_iter().filter(|part| statuses.contains(*part));
    reported.chain(inherited).chain(has_exemption.then_some("exempt")).collect()
}

/// Returns a case for each policy of a class in each configuration.
fn inherited(translation: &Translation) -> Vec<&'static str> {
    let mut all = Vec::new();
    for (gateway, plan) in &translation.plans {
        let config = &plan.config;
        for (name, policy) in config.access_policies.iter().filter(|(_, it)| it.is_of_class) {
            let is_foreign = !name.starts_with(&format!("{}/", gateway.namespace));
            all.push(match &policy.fault {
                Some(fault) if fault.reason == "RefNotPermitted" => "withheld",
                None if is_foreign && !policy.authentication.is_empty() => "granted",
                _ => "AccessPolicy",
            });
        }
        all.extend(
            config.rate_limit_policies.values().filter(|it| it.is_of_class).map(|_| "RateLimitPolicy"),
        );
        all.extend(config.traffic_policies.values().filter(|it| it.is_of_class).map(|_| "TrafficPolicy"));
    }
    all
}
