//! Changes and removes each field of manifests. What that does to the translation, and to the traffic of `serve`, is compared with
//! what `diff`, `replay --against` and proofs say.
//!
//! `MUTATIONS=TEXT` limits a run to the edits or samples whose name has that text.

mod arrangements;
mod edits;
mod fields;
mod plans;
mod program;
mod rules;
mod samples;
mod traffic;

use std::collections::{BTreeMap, BTreeSet};
use std::env;

use aws_lc_rs::digest::{SHA256, digest};

use self::edits::{Edit, Mutant};
use self::plans::{Original, Plans};
use self::program::Program;
use self::rules::RULES;
use self::samples::{SAMPLES, Sample};
use self::traffic::Traffic;

/// The number of samples in which a field is edited before it counts as having no effect.
const ATTEMPTS: usize = 8;

#[test]
fn a_share_of_the_edits_is_reported() {
    check_edits(Share(100));
}

#[test]
fn a_share_of_the_rearrangements_is_not_reported() {
    arrangements::check(Share(40));
}

#[test]
#[ignore = "takes minutes: `.ci/run mistakes` runs it"]
fn all_mistakes_are_reported() {
    check_edits(Share(1));
}

#[test]
#[ignore = "`.ci/run mistakes` runs it"]
fn samples_of_all_mistakes_can_be_rearranged() {
    arrangements::check(Share(1));
}

/// One in so many names, and the same ones in each run.
#[derive(Clone, Copy)]
struct Share(u8);

impl Share {
    fn has(self, name: &str) -> bool {
        match env::var("MUTATIONS") {
            Ok(text) => name.contains(&text),
            Err(_) => digest(&SHA256, name.as_bytes()).as_ref()[0].is_multiple_of(self.0),
        }
    }
}

/// The results of a run.
#[derive(Default)]
struct Tally {
    counts: BTreeMap<&'static str, usize>,
    faults: usize,
}

#[expect(clippy::print_stdout, reason = "a failed run lists all wrong verdicts")]
impl Tally {
    fn count(&mut self, outcome: &'static str) {
        *self.counts.entry(outcome).or_default() += 1;
    }

    fn require(&mut self, holds: bool, name: &str, otherwise: &str) {
        if !holds {
            println!("wrong: {name}: {otherwise}");
            self.faults += 1;
        }
    }

    fn finish(self) {
        println!("{:#?}", self.counts);
        assert_eq!(self.faults, 0, "see the lines that begin with `wrong`");
    }
}

/// Makes every edit in the cases with probes or pinned edits. Elsewhere, an edit of a field is repeated until `diff` has had to report it once.
fn check_edits(share: Share) {
    let mut tally = Tally::default();
    let (mut attempts, mut done) = (BTreeMap::<String, usize>::new(), BTreeSet::new());
    for sample in &*SAMPLES {
        let (mut trial, mut tried) = (None, BTreeSet::new());
        let edits = edits::all(sample);
        for pinned in &sample.pinned {
            tally.require(edits.iter().any(|edit| edit.name == *pinned), pinned, "there is no such edit");
        }
        for edit in edits {
            let class = format!("{} {}", edit.verb(), edit.field);
            let name = format!("{}: {}", sample.name, edit.name);
            let is_wanted = if sample.gets_all_edits {
                sample.pinned.contains(&edit.name) || share.has(&name)
            } else {
                !done.contains(&class)
                    && attempts.get(&class).is_none_or(|count| *count < ATTEMPTS)
                    && share.has(&class)
            };
            // Renaming is an exception, so only traffic can judge it.
            if !is_wanted || !sample.gets_all_edits && edit.field.ends_with(".metadata.name") {
                continue;
            }
            if tried.insert(class.clone()) {
                *attempts.entry(class.clone()).or_default() += 1;
            }
            if trial.get_or_insert_with(|| Trial::new(sample, share)).check(&edit, &name, &mut tally) {
                done.insert(class);
            }
        }
    }
    if share.0 == 1 && env::var_os("MUTATIONS").is_none() {
        fields::check_effects(&done, &mut tally);
    }
    tally.finish();
}

/// A sample as it behaves without an edit.
struct Trial {
    sample: &'static Sample,
    original: Original,
    program: Program,
    traffic: Option<Traffic>,
    /// Many edits have the same result, which is judged once.
    reported: Vec<Plans>,
}

impl Trial {
    fn new(sample: &'static Sample, share: Share) -> Self {
        let original = Original::new(sample);
        let program = Program::new(&format!("mutations-{}", share.0), sample);
        let traffic = (!sample.probes.is_empty()).then(|| Traffic::new(sample, &program, &original.plans));
        Self { sample, original, program, traffic, reported: Vec::new() }
    }

    /// Returns whether the edit had an effect that `diff` has reported, or should have.
    fn check(&mut self, edit: &Edit, name: &str, tally: &mut Tally) -> bool {
        let is_pinned = self.sample.pinned.contains(&edit.name);
        for Mutant { object, value } in edit.mutants(self.sample) {
            let Some(plans) = self.original.with(&self.sample.objects[edit.object], object.as_ref()) else {
                continue;
            };
            let changes = self.original.plans.changes(&plans);
            if changes.is_empty() && !is_pinned {
                continue;
            }
            if !is_pinned && self.reported.contains(&plans) {
                tally.count("like a reported one");
                return true;
            }
            let name = format!("{name}{value}");
            let mut objects = self.sample.objects.clone();
            objects.splice(edit.object..=edit.object, object);
            self.program.write(program::NEW, &objects);
            let diff = self.program.diff(program::NEW);
            if let Some(traffic) = &self.traffic {
                let admits_more = traffic.judge(&self.program, &plans, &diff, &name, tally);
                tally.require(admits_more || !is_pinned, &name, "it should admit a request");
            }
            if diff.has_changes() {
                tally.count("reported");
                self.reported.push(plans);
            } else if let Some(exception) = RULES.exception(&name, &changes).filter(|_| !is_pinned) {
                tally.count(exception);
                return false;
            } else {
                let first = &changes[..changes.len().min(4)];
                tally.require(false, &name, &format!("`diff` does not report {first:?}"));
            }
            return true;
        }
        tally.require(!is_pinned, name, "it is invalid");
        tally.count("invalid, or without effect");
        false
    }
}
