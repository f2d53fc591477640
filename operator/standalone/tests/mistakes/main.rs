//! Applies one mistake at a time to manifests that use every protecting field.
//!
//! If Postern rejects any part of the result, every request keeps all of its protection or is refused, and no backend loses its
//! TLS. The hosts of `bystanders.yaml` keep their responses, and with an earlier input, an error changes nothing but Secrets. If the
//! result is valid, a reload applies it, and `diff` reports a change if it protects less.
//!
//! `MISTAKES_SEED` chooses the misspellings, and the share
//! of the mistakes that the quick test tries. `MISTAKES_KIND=split` tries only those in files whose description begins like that.

mod edits;
mod judge;
mod samples;
mod server;

use std::collections::{BTreeMap, BTreeSet};

use postern_standalone::last_valid::Choice;
use postern_support::folder::Folder;
use postern_translate::unread;

use self::edits::{Edit, Random};
use self::judge::Served;
use self::samples::Sample;
use self::server::{Server, first_start};

/// The quick test tries one in this many mistakes at its full size.
const QUICK_SHARE: usize = 24;
const FILE: &str = "sample.yaml";

#[test]
fn some_mistakes_open_nothing_and_stop_nothing_else() {
    try_mistakes(postern_dataplane_support::test_size(3 * QUICK_SHARE, QUICK_SHARE));
}

#[test]
#[ignore = "takes minutes: run `.ci/run mistakes`"]
fn all_mistakes_open_nothing_and_stop_nothing_else() {
    try_mistakes(1);
}

#[derive(Default)]
struct Report {
    counts: BTreeMap<(&'static str, &'static str), usize>,
    failures: Vec<String>,
}

#[expect(clippy::print_stdout, reason = "the counts show what the test has covered")]
fn try_mistakes(share: usize) {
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
    for when in ["start", "reload", "restart", "new file", "cluster"] {
        assert!(
            only.is_some() || !kind.is_empty() || counts[&(when, "rejected")] > 500 / share,
            "too few mistakes at {when}"
        );
    }
}

/// A folder with one sample, and the servers that have started with and without it.
struct Site<'s> {
    sample: &'s Sample,
    folder: Folder,
    with: Server,
    without: Server,
    /// The routes of `bystanders.yaml` that the sample itself affects, for example through a policy on their Gateway.
    related: BTreeSet<String>,
}

impl<'s> Site<'s> {
    fn new(sample: &'s Sample, share: usize) -> Self {
        let files =
            [("base.yaml", sample.base.as_str()), ("bystanders.yaml", include_str!("bystanders.yaml"))];
        let folder = Folder::with(&format!("mistakes-{share}"), &files);
        let without = Server::new(&folder);
        folder.write(FILE, &sample.text);
        let with = Server::new(&folder);
        assert!(with.loaded.errors.is_empty(), "{}: {:#?}", sample.name, with.loaded.errors);
        assert_eq!(with.served.complaints(), [""; 0], "{}", sample.name);
        let related = with.served.disturbed_in(&without.served);
        assert!(!related.contains("tenant"), "{}", sample.name);
        Self { sample, folder, with, without, related }
    }

    fn try_in_files(&mut self, edit: &Edit, report: &mut Report) {
        let what = format!("{}:{} {}", self.sample.name, edit.line, edit.what);
        let fresh = self.start_with(&edit.text);
        let has_error =
            fresh.as_ref().is_none_or(|it| it.has_invalid_documents() || it.findings().has_errors());
        // A valid file may revoke a credential, even if that gives another object an error.
        let may_apply = fresh.as_ref().is_some_and(|it| {
            !it.has_invalid_documents()
                && edit.line > 0
                && (edit.is_of_secret || !self.with.served.has_secrets_in(it))
        });
        report.add("start", &what, fresh.as_ref().map_or(Ok("exits"), |fresh| self.judge(edit, fresh, None)));
        self.folder.write(FILE, &edit.text);
        let Choice { translated: reloaded, held, .. } = self.with.reload();
        // These errors are in no single object.
        let spans_objects = held.iter().any(|it| {
            ["has lost its target", "has different definitions", "is empty", "is not a manifest"]
                .iter()
                .any(|part| it.message.contains(part))
        });
        if let Some(fresh) = fresh.filter(|_| !has_error && !spans_objects && !edit.text.is_empty()) {
            let verdict = fresh.is_same_as(&reloaded).ok().filter(|_| held.is_empty());
            report.add(
                "reload",
                &what,
                verdict.map(|_| "applied").ok_or(format!("it does not apply: {held:?}")),
            );
            return self.restore();
        }
        for (when, served) in [("reload", reloaded), ("restart", self.with.restart(&self.folder))] {
            let verdict = if may_apply {
                self.judge(edit, &served, None)
            } else {
                self.with.served.is_same_as(&served)
            };
            report.add(when, &what, verdict);
        }
        self.folder.write(FILE, &edit.text);
        if edit.line > 0 && has_error {
            let added = self.without.reload().translated.rejecting();
            report.add("new file", &what, self.judge(edit, &added, Some(&self.without.served)));
        }
        self.restore();
    }

    fn restore(&mut self) {
        self.folder.write(FILE, &self.sample.text);
        self.with.reset();
    }

    /// Checks that bystanders are unaffected and that no protection is lost. What an `earlier` input lacks too is no loss.
    fn judge(&self, edit: &Edit, served: &Served, earlier: Option<&Served>) -> Result<&'static str, String> {
        self.spares_bystanders(served, &[])?;
        let verdict = judge::verdict(&self.with.served, served, earlier.as_slice(), edit.is_of_secret);
        // Without an earlier version, nothing shows what a file had after the place at which it is cut off.
        if verdict.is_err() && edit.is_cut && served.is_rejected() {
            let remainders = self.valid_remainders(&edit.text);
            let remainders = Vec::from_iter(remainders.iter().chain(earlier));
            return judge::verdict(&self.with.served, served, &remainders, false)
                .map(|_| "lost with the end");
        }
        verdict
    }

    fn spares_bystanders(&self, served: &Served, exempt: &[&str]) -> Result<(), String> {
        let disturbed =
            if served.is_rejected() { self.with.served.disturbed_in(served) } else { BTreeSet::new() };
        let stopped = disturbed.difference(&self.related).find(|name| !exempt.contains(&name.as_str()));
        stopped.map_or(Ok(()), |name| Err(format!("the route `{name}` has other responses")))
    }

    /// Replaces each object with what the operator makes of it if its CRD is newer.
    fn try_in_cluster(&self, mut is_chosen: impl FnMut() -> bool, report: &mut Report) {
        let Server { loaded, served: original, .. } = &self.with;
        for ((kind, key), _) in loaded.origins.iter().filter(|(_, origin)| origin.source.ends_with(FILE)) {
            if !kind.has_crd() {
                continue;
            }
            let stored = serde_json::to_value(loaded.objects.get(*kind, key)).expect("plain data");
            for (what, value) in edits::of_newer_crd(*kind, &stored).into_iter().filter(|_| is_chosen()) {
                let (mut loaded, read) = (loaded.clone(), unread::read_stored(*kind, value));
                let is_understood = read.is_ok();
                loaded.objects.remove(*kind, key);
                read.map_or_else(|failure| failure.stand_in, Some)
                    .map(|object| loaded.objects.insert(object));
                let served =
                    if is_understood { Served::new(loaded) } else { Served::new(loaded).rejecting() };
                // An operator cannot exit, so a policy whose targets are not understood makes its own namespace refuse requests.
                let hides_targets =
                    what.starts_with("/spec/target") || what.starts_with("/spec =") && !is_understood;
                let spared =
                    self.spares_bystanders(&served, if hides_targets { &["unrelated"] } else { &[] });
                let what = format!("{}: {kind} {key} {what}", self.sample.name);
                report.add(
                    "cluster",
                    &what,
                    spared.and_then(|()| judge::verdict(original, &served, &[], false)),
                );
            }
        }
    }

    /// Returns `None` if `serve` does not start.
    fn start_with(&self, text: &str) -> Option<Served> {
        self.folder.write(FILE, text);
        let served = first_start(&self.folder)?;
        assert!(text != edits::UNREADABLE, "{}: serve starts with an unreadable file", self.sample.name);
        Some(served)
    }

    /// Returns the valid files around a cut: the nearest one before it, and those that end later in the same object.
    fn valid_remainders(&self, text: &str) -> Vec<Served> {
        let (whole, cut) = (&self.sample.text, text.len());
        let valid = |end: usize| self.start_with(&whole[..end]).filter(|it| !it.has_invalid_documents());
        let before = text.rmatch_indices('\n').map(|(end, _)| end).chain([0]).find_map(valid);
        let rest = whole[cut..].split_inclusive("\n---").next().unwrap_or_default();
        rest.match_indices('\n').filter_map(|(at, _)| valid(cut + at)).chain(before).collect()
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
