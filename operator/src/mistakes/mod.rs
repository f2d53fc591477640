//! Applies one mistake at a time to manifests that use every protecting field.
//!
//! If Postern rejects any part of the result, every request keeps all of its protection or is refused, and no backend loses its
//! TLS. If the result is valid and protects less, `diff` reports a change. `MISTAKES_SEED` chooses the misspellings, and the share
//! of the mistakes that the quick test tries. `MISTAKES_KIND=split` tries only those in files whose description begins like that.

mod edits;
mod judge;
mod samples;

use std::collections::BTreeMap;

use postern_support::folder::Folder;
use postern_translate::kinds::KindInfo;
use postern_translate::manifest::{DEFAULT_NAMESPACE, Loaded};
use postern_translate::unread;

use self::edits::{Edit, Random};
use self::judge::Served;
use self::samples::Sample;
use crate::input::repository::Purpose;
use crate::input::source::Files;
use crate::standalone::sources::Follower;

/// The quick test tries one in this many mistakes at its full size.
const QUICK_SHARE: usize = 24;
const FILE: &str = "sample.yaml";

#[test]
fn some_mistakes_open_nothing() {
    try_mistakes(postern_dataplane_support::test_size(3 * QUICK_SHARE, QUICK_SHARE));
}

#[test]
#[ignore = "takes minutes: run `.ci/run mistakes`"]
fn all_mistakes_open_nothing() {
    try_mistakes(1);
}

#[derive(Default)]
struct Report {
    counts: BTreeMap<(&'static str, &'static str), usize>,
    failures: Vec<String>,
}

#[expect(clippy::print_stdout, reason = "the counts show what the test has covered")]
fn try_mistakes(share: usize) {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let seed = std::env::var("MISTAKES_SEED").map_or(1, |text| text.parse().expect("a number"));
    let only = std::env::var("MISTAKES_SAMPLE").ok();
    let kind = std::env::var("MISTAKES_KIND").unwrap_or_default();
    let mut report = Report::default();
    for sample in
        samples::all().iter().filter(|sample| only.as_ref().is_none_or(|only| only.contains(&sample.name)))
    {
        let (mut random, mut site) = (Random(seed), Site::new(sample, share));
        for edit in edits::of_text(&sample.text, &mut random) {
            if edit.what.starts_with(&kind) && (edit.line == 0 || random.below(share) == 0) {
                site.try_in_files(&edit, &mut report);
            }
        }
        site.try_in_cluster(|| kind.is_empty() && random.below(share) == 0, &mut report);
    }
    let Report { counts, failures } = report;
    println!("{counts:?}");
    assert!(failures.is_empty(), "{} failures with seed {seed}:\n{}", failures.len(), failures.join("\n"));
    for when in ["start", "reload", "cluster"] {
        assert!(
            only.is_some() || !kind.is_empty() || counts[&(when, "rejected")] > 500 / share,
            "too few mistakes at {when}"
        );
    }
}

/// A folder with one sample, and the loader of a `serve` that runs on it.
struct Site<'s> {
    sample: &'s Sample,
    folder: Folder,
    running: Follower,
    loaded: Loaded,
    original: Served,
}

impl<'s> Site<'s> {
    fn new(sample: &'s Sample, share: usize) -> Self {
        let folder =
            Folder::with(&format!("mistakes-{share}"), &[("base.yaml", &sample.base), (FILE, &sample.text)]);
        let mut running = start(&folder).expect("the sample is readable");
        let loaded = load(&mut running);
        let original = Served::new(loaded.clone());
        assert!(loaded.errors.is_empty(), "{}: {:#?}", sample.name, loaded.errors);
        assert_eq!(original.complaints(), [""; 0], "{}", sample.name);
        Self { sample, folder, running, loaded, original }
    }

    fn try_in_files(&mut self, edit: &Edit, report: &mut Report) {
        let what = format!("{}:{} {}", self.sample.name, edit.line, edit.what);
        let fresh = self.start_with(&edit.text);
        let is_as_written =
            fresh.as_ref().is_some_and(|loaded| loaded.errors.is_empty()) && !edit.text.is_empty();
        if let Some(fresh) = fresh.map(Served::new) {
            let mut verdict = judge::verdict(&self.original, &fresh, &[], edit.is_of_secret);
            // Without an earlier version, nothing shows what a file had after the place at which it is cut off.
            if verdict.is_err() && edit.is_cut && fresh.is_rejected() {
                let remainders = self.valid_remainders(&edit.text);
                verdict =
                    judge::verdict(&self.original, &fresh, &remainders, false).map(|_| "lost with the end");
            }
            report.add("start", &what, verdict);
        }
        if !is_as_written {
            let reloaded = Served::rejecting(self.reload_with(&edit.text));
            report.add("reload", &what, judge::verdict(&self.original, &reloaded, &[], false));
            self.reload_with(&self.sample.text);
        }
    }

    /// Replaces each object with what the operator makes of it if its CRD is newer.
    fn try_in_cluster(&self, mut is_chosen: impl FnMut() -> bool, report: &mut Report) {
        for ((kind, key), _) in self.loaded.origins.iter().filter(|(_, origin)| origin.source.ends_with(FILE))
        {
            let Some(info) = KindInfo::find(kind).filter(|info| info.has_crd()) else { continue };
            let stored = serde_json::to_value(self.loaded.objects.get(kind, key)).expect("plain data");
            for (what, value) in edits::of_newer_crd(info, &stored).into_iter().filter(|_| is_chosen()) {
                let (mut loaded, read) = (self.loaded.clone(), unread::read_stored(info, value));
                let serve = if read.is_ok() { Served::new } else { Served::rejecting };
                loaded.objects.remove(kind, key);
                read.map_or_else(|failure| failure.stand_in, Some)
                    .map(|object| loaded.objects.insert(object));
                let what = format!("{}: {kind} {key} {what}", self.sample.name);
                report.add("cluster", &what, judge::verdict(&self.original, &serve(loaded), &[], false));
            }
        }
    }

    /// Returns `None` if `serve` does not start.
    fn start_with(&self, text: &str) -> Option<Loaded> {
        self.folder.write(FILE, text);
        let loaded = load(&mut start(&self.folder)?);
        assert!(text != edits::UNREADABLE, "{}: serve starts with an unreadable file", self.sample.name);
        Some(loaded)
    }

    fn reload_with(&mut self, text: &str) -> Loaded {
        self.folder.write(FILE, text);
        self.running.reread();
        load(&mut self.running)
    }

    /// Returns the valid files around a cut: the nearest one before it, and those that end later in the same object.
    fn valid_remainders(&self, text: &str) -> Vec<Served> {
        let (whole, cut) = (&self.sample.text, text.len());
        let valid = |end: usize| self.start_with(&whole[..end]).filter(|loaded| loaded.errors.is_empty());
        let before = text.rmatch_indices('\n').map(|(end, _)| end).chain([0]).find_map(valid);
        let rest = whole[cut..].split_inclusive("\n---").next().unwrap_or_default();
        let after = rest.match_indices('\n').filter_map(|(at, _)| valid(cut + at));
        after.chain(before).map(Served::new).collect()
    }
}

impl Report {
    fn add(&mut self, when: &'static str, what: &str, verdict: Result<&'static str, String>) {
        match verdict {
            Ok(class) => *self.counts.entry((when, class)).or_default() += 1,
            Err(failure) => self.failures.push(format!("{when}: {what}: {failure}")),
        }
    }
}

fn start(folder: &Folder) -> Option<Follower> {
    let files = Files::of(std::slice::from_ref(&folder.0), false, &judge::options());
    Follower::start(vec![files], Purpose::Serving, DEFAULT_NAMESPACE).ok()
}

fn load(follower: &mut Follower) -> Loaded {
    follower
        .load()
        .ok()
        .and_then(|mut versions| versions.pop())
        .expect("loading for serve never fails")
        .loaded
}
