//! Reads files or a cluster into a snapshot (`Model`) for `postern ui`, and again whenever they change.

use std::time::{Duration, Instant};

use postern_input::live;
use postern_input::live::access::Connection;
use postern_input::options::Options;
use postern_input::repository::Purpose;
use postern_input::source::Files;
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_standalone::sources::{Follower, LoadedFiles};
use postern_translate::{Translator, manifest};

use super::board::Board;
use super::model::{Model, Reports};
use crate::foreign;

/// How often the page gets a cluster's objects even if routing and statuses are unchanged. The findings of `lint` also depend on
/// objects that change neither.
const REFRESH: Duration = Duration::from_secs(30);

/// Reads the files or the cluster that the page shows.
pub struct Reader {
    source: Source,
    namespace: Option<String>,
}

enum Source {
    Files(Box<Manifests>),
    Cluster(Box<Cluster>),
}

/// One version of manifests, or an older and a newer one.
struct Manifests {
    follower: Follower,
    options: Options,
    /// One translator for the newer and one for the older version, so that only what has changed is translated again.
    translators: [Translator; 2],
}

/// A cluster, and the manifests that would be applied to it.
struct Cluster {
    connection: Connection,
    applied: Option<Follower>,
}

impl Reader {
    /// Reads the texts of files. Fails if a path cannot be read.
    pub fn of_files(older: Option<Files>, files: &Files, namespace: Option<String>) -> Result<Self, Failure> {
        let mut versions = Vec::from_iter(older.into_iter().chain([files.clone()]));
        // `lint` compares with what `serve` would read, and `diff` does not.
        versions[0].options.compares_with_serve = versions.len() == 1;
        let follower = Follower::start(versions, Purpose::Analysis, manifest::DEFAULT_NAMESPACE)?;
        let manifests =
            Manifests { follower, options: files.options.clone(), translators: Default::default() };
        Ok(Self { source: Source::Files(Box::new(manifests)), namespace })
    }

    /// Prepares to read a cluster, as it is after the files are applied. Fails if one of their paths cannot be read.
    pub fn of_cluster(
        connection: Connection,
        files: &Files,
        namespace: Option<String>,
    ) -> Result<Self, Failure> {
        let default = namespace.as_ref().unwrap_or(&connection.namespace);
        let follow = || Follower::start(vec![files.clone()], Purpose::Analysis, default);
        let applied = (!files.is_empty()).then(follow).transpose()?;
        Ok(Self { source: Source::Cluster(Box::new(Cluster { connection, applied })), namespace })
    }

    /// Returns whether the page shows a cluster without applied manifests, so that the cluster's traffic matches the rules shown.
    pub fn is_plain_cluster(&self) -> bool {
        matches!(&self.source, Source::Cluster(cluster) if cluster.applied.is_none())
    }

    /// Returns whether some of the manifests that are shown are read only once.
    pub fn has_streams(&self) -> bool {
        match &self.source {
            Source::Files(manifests) => manifests.follower.has_streams(),
            Source::Cluster(cluster) => cluster.applied.as_ref().is_some_and(Follower::has_streams),
        }
    }

    /// Reads a snapshot for the page. Fails if the files make no sense together, or if the API server does not respond.
    pub fn read(&mut self) -> Result<Model, Failure> {
        match &mut self.source {
            Source::Files(manifests) => manifests.read(self.namespace.clone()),
            Source::Cluster(cluster) => cluster.read(self.namespace.clone()),
        }
    }

    /// Publishes every change, until the process is stopped.
    pub fn follow(mut self, board: &Board) -> ! {
        let (mut last_reading, mut published) = (Duration::ZERO, Instant::now());
        loop {
            let is_polled = match &mut self.source {
                Source::Files(manifests) => {
                    manifests.follower.wait();
                    false
                }
                Source::Cluster(_) => {
                    std::thread::sleep(live::pause_after(std::mem::take(&mut last_reading)));
                    true
                }
            };
            if is_polled && !board.is_watched() {
                continue;
            }
            let began = Instant::now();
            let read = self.read();
            last_reading = began.elapsed();
            let posted = board.current();
            let is_known = |model: &Model| posted.failure.is_none() && model.is_like(&posted.model);
            if !(is_polled && published.elapsed() < REFRESH && read.as_ref().is_ok_and(is_known)) {
                board.publish(read.map_err(Into::into));
                published = Instant::now();
            }
        }
    }
}

impl Manifests {
    fn read(&mut self, namespace: Option<String>) -> Result<Model, Failure> {
        let mut versions = self.follower.load()?;
        let mut options = self.options.clone();
        options.ingresses = options.ingresses.among(versions.iter().map(|it| &it.loaded.objects));
        let translate = |LoadedFiles { loaded, mut lines, outdated, gaps }, translator: &mut Translator| {
            let (mut input, more) = postern_input::translate_with(translator, loaded, &options);
            input.gaps.extend(gaps);
            lines.extend(more);
            (input, Reports::new(lines, &outdated))
        };
        let [of_newer, of_older] = &mut self.translators;
        let (input, mut reports) = translate(versions.pop().expect("each version is loaded"), of_newer);
        let (before, older_reports) = versions.pop().map(|older| translate(older, of_older)).unzip();
        reports.add_older(older_reports.unwrap_or_default());
        Ok(Model::new(input, before, reports, namespace))
    }
}

impl Cluster {
    fn read(&mut self, namespace: Option<String>) -> Result<Model, Failure> {
        let connection = &self.connection;
        let own = namespace.as_ref().unwrap_or(&connection.namespace);
        let (input, before, mut reports) = match &mut self.applied {
            None => {
                let (input, lines) = live::load_silently(connection, own)?;
                (input, None, Reports::new(lines, &[]))
            }
            Some(follower) => {
                follower.reread();
                let LoadedFiles { loaded, mut lines, outdated, gaps } = follower.load()?.remove(0);
                let ([before, mut after], more) = live::load_applied(connection, own, &loaded.objects)?;
                after.gaps.extend(gaps);
                lines.extend(more);
                // Differences from the cluster's statuses mean nothing here, since the cluster has not seen these manifests.
                after.differences.clear();
                (after.origins, after.errors) = (loaded.origins, loaded.errors);
                (after, Some(before), Reports::new(lines, &outdated))
            }
        };
        let report = foreign::load(Some(connection), &input, namespace.as_deref());
        reports.notices.extend(report.unread.iter().map(Notice::warning));
        Ok(Model { foreign: Some(report.findings), ..Model::new(input, before, reports, namespace) })
    }
}
