//! The decisions that AccessPolicies have made about a request in a run of the pipeline.

use postern_dataplane::dry_run::{Judgment, Verdict};
use serde::Serialize;

use crate::describe::Answer;
use crate::describe::access::{Place, Protection};

/// What the AccessPolicies make of a request or a connection.
#[derive(Default, Serialize)]
pub struct Judged {
    /// The protection of the request, without the policies from which it is exempt.
    pub protection: Protection,
    /// The overall decision of the AccessPolicies.
    pub verdict: Verdict,
    /// The decision of each AccessPolicy.
    pub policies: Vec<Judgment>,
}

impl Judged {
    /// Adds the policies that lower-level ones replace at a rule to the decisions of the policies in force.
    pub(super) fn new(place: &Place<'_>, mut policies: Vec<Judgment>) -> Self {
        for (index, guard) in place.guards.iter().flatten().enumerate() {
            if let Some(lower) = guard.replaced_by {
                let replaced = Judgment::new(guard.name, Verdict::Replaced, format!("by {lower}"));
                policies.insert(index.min(policies.len()), replaced);
            }
        }
        let is_exempt =
            |name: &str| policies.iter().any(|it| it.policy == name && it.verdict == Verdict::Exempt);
        Self {
            protection: place.protection(|guard| is_exempt(guard.name)),
            verdict: policies.iter().map(|it| it.verdict).fold(Verdict::Admitted, Verdict::max),
            policies,
        }
    }

    /// Returns whether no policy covers the request.
    pub fn is_empty(&self) -> bool {
        self.policies.is_empty()
    }

    /// Returns the refusal or the response of a login, if there is one.
    pub fn answer(&self) -> Option<Answer> {
        let Judgment { policy, verdict, status, reason, .. } =
            self.policies.iter().find(|judgment| judgment.verdict >= Verdict::AnsweredByLogin)?;
        let because = match (verdict, status) {
            (Verdict::AnsweredByLogin, _) => format!("from the login of AccessPolicy {policy}"),
            (_, Some(302)) => format!("sent to log in by AccessPolicy {policy}"),
            _ => format!("refused by AccessPolicy {policy}"),
        };
        Some(Answer { status: *status, reason: reason.map(Into::into), because })
    }
}
