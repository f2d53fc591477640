//! Decides the requests of access logs under manifests, and compares the outcomes with the logged outcomes.
//!
//! For each line, `past` reads what happened, `ways` lists the hosts and schemes that the request can have had, `gateways` runs
//! each way through the pipeline, and `judge` compares, with `pairs` for the old and the new rule. `groups` and `rules` count, in
//! memory that does not grow with the log.

mod clock;
mod examples;
mod gateways;
mod groups;
mod judge;
mod names;
mod pairs;
mod past;
mod ranking;
mod report;
mod rewrites;
mod rewriting;
mod rules;
mod ways;
mod written;

use std::collections::BTreeMap;

use self::clock::Clock;
pub use self::examples::{Place, Shown};
use self::groups::Groups;
use self::past::Likeness;
pub use self::ranking::Ranking;
pub use self::report::{
    Counts, Example, Group, Refusal, Report, RuleTraffic, UnreadableLines, Verdict, counted, thousands,
};
use self::rules::Rules;
pub use self::rules::{Test, Tests};
pub use self::ways::Given;
use self::ways::Versions;
use crate::input::{GatewayError, Input};
use crate::logs::{Line, Record, Unreadable};

/// A replay in progress.
pub struct Replay<'i> {
    input: &'i Input,
    versions: Versions<'i>,
    clock: Clock,
    shown: Shown,
    report: Report,
    groups: Groups,
    rules: Rules,
    unreadable: BTreeMap<Unreadable, UnreadableLines>,
}

impl<'i> Replay<'i> {
    /// Starts a replay. `against` has the manifests under which the log was written. Fails if a data plane could not start.
    pub fn new(
        input: &'i Input,
        against: Option<&'i Input>,
        given: Given,
        shown: Shown,
    ) -> Result<Self, GatewayError> {
        let versions = Versions::new(input, against, given)?;
        let (report, groups, rules, unreadable) = Default::default();
        Ok(Self { input, versions, clock: Clock::start(), shown, report, groups, rules, unreadable })
    }

    /// Adds the next line in the order of time. Returns the verdict if the line is a request.
    pub fn add(&mut self, line: &Line<'_>, place: Place<'_>) -> Option<Verdict> {
        match line {
            Line::Request(record) => return Some(self.add_request(record, place)),
            Line::Other => self.report.lines.other += 1,
            Line::Unreadable(cause) => {
                let first =
                    || UnreadableLines { because: cause.to_string(), count: 0, place: place.to_string() };
                self.unreadable.entry(*cause).or_insert_with(first).count += 1;
                self.report.lines.unreadable += 1;
            }
        }
        None
    }

    fn add_request(&mut self, record: &Record<'_>, place: Place<'_>) -> Verdict {
        self.report.formats.insert(record.proxy.as_str());
        let (lines, mut verdict) = (&mut self.report.lines, Verdict::Undecided);
        self.versions.examine(record, self.clock.read(record, place.file), &mut |finding| {
            let count;
            (verdict, count) = match finding.likeness {
                Likeness::Same => (Verdict::Same, &mut lines.same),
                Likeness::Different | Likeness::OtherTarget | Likeness::Changed(_) => {
                    (Verdict::Different, &mut lines.different)
                }
                Likeness::Lacks(_) | Likeness::Unexamined => (Verdict::Undecided, &mut lines.undecided),
            };
            *count += 1;
            self.rules.add(
                finding,
                verdict,
                lines.same + lines.different + lines.undecided,
                place,
                self.shown,
            );
            if verdict != Verdict::Same {
                self.groups.add(finding, place, self.shown);
            }
        });
        verdict
    }

    /// Returns the report. Adds a test for each rule that was reached to `tests`.
    pub fn finish(self, tests: Option<&mut Tests>) -> Report {
        let Self { input, versions, mut report, groups, rules, unreadable, .. } = self;
        // Free the compiled Gateways first, since explanations compile them again.
        drop(versions);
        groups.finish(input, &mut report);
        Report { rules: rules.finish(input, tests), unreadable: unreadable.into_values().collect(), ..report }
    }
}
