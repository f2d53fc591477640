//! Compares the protection and the AccessPolicy decisions (verdicts) that a test expects with those of its request.

use serde::Serialize;

use super::{Difference, Expected, outcome};
use crate::route::Explained;

/// Returns what is not as expected. A request that does not reach the AccessPolicies has no protection and no decisions.
pub fn differences(expected: &Expected, explained: &Explained) -> Vec<Difference> {
    let access = explained.access.as_ref();
    let mut parts = Vec::new();
    parts.extend(
        expected.protection.map(|it| ("protection".into(), word(it), access.map(|it| word(it.protection)))),
    );
    parts.extend(expected.verdict.map(|it| ("verdict".into(), word(it), access.map(|it| word(it.verdict)))));
    for (name, verdict) in &expected.policies {
        let found =
            access.map(|it| word(it.policies.iter().find(|it| it.policy == *name).map(|it| it.verdict)));
        parts.push((format!("policies.{name}"), word(verdict), found));
    }
    let differing = parts.into_iter().filter(|(_, expected, found)| found.as_ref() != Some(expected));
    let difference = |(part, expected, found): (String, String, Option<String>)| Difference {
        part,
        expected,
        found: found.unwrap_or_else(|| outcome(explained)),
    };
    differing.map(difference).collect()
}

/// Returns a value as tests write it.
fn word(value: impl Serialize) -> String {
    serde_json::json!(value).as_str().unwrap_or("none").into()
}
