//! The law of the order of changes, checked with seeded histories.
//!
//! A request that every state of the cluster refuses is never admitted. A request that every state serves never fails. No generated
//! object is written in a form that no state asks for. A request is admitted or fails no longer than in the cluster, plus the time of
//! the lists: only refusals may outlast that. `docs/internals/guarantees.md` lists the assumptions.

mod charts;
mod directed;
mod forms;
mod history;
mod judge;
mod network;
mod objects;
mod probes;
mod timeline;
mod tools;
mod world;

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::{env, iter, panic, thread};

use history::History;
use postern_translate::kinds::Kind;
use tools::Write;

use super::convergence::block_on;

/// The result of one history.
#[derive(Default)]
struct Report {
    seed: u64,
    breaches: Vec<String>,
    /// The number of probes that were excusably refused.
    excused: usize,
    /// Empty unless it is to be printed.
    timeline: String,
}

/// `LAW_SEEDS=0..2000` selects other seeds, and `LAW_SEEDS=7` one. `LAW_TIMELINES=1` prints the timelines of all.
#[test]
#[expect(clippy::print_stdout, reason = "the figures are a result of the test")]
fn seeded_histories_keep_the_law() {
    let (seeds, prints_all) = (seeds(), env::var_os("LAW_TIMELINES").is_some());
    let next = AtomicU64::new(seeds.start);
    let work = || {
        let own =
            iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed)).take_while(|seed| *seed < seeds.end);
        let reports =
            own.map(|seed| run(seed, prints_all)).inspect(|Report { seed, breaches, timeline, .. }| {
                breaches.iter().for_each(|breach| println!("seed {seed}: {breach}"));
                if prints_all {
                    println!("LAW_SEEDS={seed}\n{timeline}");
                }
            });
        Vec::from_iter(reports)
    };
    let mut reports = thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let workers = Vec::from_iter((0..cores).map(|_| scope.spawn(work)));
        Vec::from_iter(workers.into_iter().flat_map(|worker| worker.join().expect("panics are caught")))
    });
    reports.sort_by_key(|report| report.seed);
    let excused = Vec::from_iter(reports.iter().filter(|it| it.excused > 0).map(|it| it.seed));
    let probes: usize = reports.iter().map(|report| report.excused).sum();
    println!(
        "{} histories; {probes} refused probes were excused in {} of them: {excused:?}",
        reports.len(),
        excused.len()
    );
    reports.retain(|report| !report.breaches.is_empty());
    let failed = Vec::from_iter(reports.iter().map(|report| report.seed));
    if let Some(Report { seed, timeline, .. }) = reports.iter().min_by_key(|report| report.timeline.len()) {
        panic!(
            "{} histories break the law: {failed:?}\nLAW_SEEDS={seed} repeats the shortest:\n{timeline}",
            failed.len()
        );
    }
}

#[test]
fn histories_write_and_delete_every_kind() {
    let (mut written, mut deleted) = (BTreeSet::new(), BTreeSet::new());
    for history in (0..500).map(History::generate) {
        for write in history.writes() {
            let kinds = if matches!(write, Write::Put(_)) { &mut written } else { &mut deleted };
            kinds.insert(write.object().kind);
        }
    }
    let missing = Kind::all().filter(|it| !written.contains(it) || !deleted.contains(it));
    assert_eq!(Vec::from_iter(missing), [] as [Kind; 0], "add these kinds to the charts");
}

#[test]
fn histories_change_the_policies_of_the_class_and_their_exemptions() {
    let mut found = BTreeSet::new();
    for (seed, history) in (0..3000).map(History::generate).enumerate() {
        let exempts = history.objects().iter().any(|it| it.summary().contains("exemptNamespaces"));
        for write in history.writes() {
            let (object, verb) =
                (write.object(), if matches!(write, Write::Put(_)) { "put" } else { "delete" });
            let is_label = exempts && object.kind == Kind::Namespace && object.key.name == "edge";
            if is_label || object.summary().contains("kind: GatewayClass") {
                found.insert(format!("{verb} {}", object.kind));
                found.extend((seed < 40).then(|| "one of the default seeds".to_owned()));
            }
        }
    }
    let expected = [
        "delete AccessPolicy",
        "delete RateLimitPolicy",
        "delete TrafficPolicy",
        "one of the default seeds",
        "put AccessPolicy",
        "put Namespace",
        "put RateLimitPolicy",
        "put TrafficPolicy",
    ];
    assert_eq!(Vec::from_iter(found), expected);
}

fn seeds() -> Range<u64> {
    let Ok(text) = env::var("LAW_SEEDS") else {
        return 0..postern_dataplane_support::test_size(40, 200);
    };
    let number = |text: &str| text.parse::<u64>().expect("LAW_SEEDS is SEED or FIRST..END");
    text.split_once("..")
        .map_or_else(|| number(&text)..number(&text) + 1, |(first, end)| number(first)..number(end))
}

fn run(seed: u64, needs_timeline: bool) -> Report {
    let play = async move || {
        let world = History::generate(seed).play().await;
        let judge = world.judge();
        let breaches =
            Vec::from_iter(judge.breaches.iter().map(|(breach, what)| format!("{breach:?}: {what}")));
        let timeline =
            if needs_timeline || !breaches.is_empty() { judge.timeline.render() } else { String::new() };
        Report { seed, breaches, excused: judge.excused.len(), timeline }
    };
    panic::catch_unwind(|| block_on(play())).unwrap_or_else(|_| Report {
        seed,
        breaches: vec!["a panic".into()],
        ..Report::default()
    })
}
