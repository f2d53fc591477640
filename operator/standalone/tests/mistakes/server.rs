//! What `serve` does with a folder, without its sockets.

use futures::executor::block_on;
use postern_input::repository::Purpose;
use postern_input::source::Files;
use postern_standalone::last_valid::{Candidate, Choice, LastValid};
use postern_standalone::sources::Follower;
use postern_standalone::state_folder::StateFolder;
use postern_support::folder::Folder;
use postern_translate::manifest::{DEFAULT_NAMESPACE, Loaded};

use super::judge::{self, Served};

/// A server that has started with good files.
pub(super) struct Server {
    follower: Follower,
    running: LastValid,
    saved: LastValid,
    pub loaded: Loaded,
    pub served: Served,
}

impl Server {
    pub(super) fn new(folder: &Folder) -> Self {
        let (mut follower, mut running) = (follow(folder), LastValid::default());
        let Choice { loaded, translated, .. } =
            choose(&mut running, &follower.candidate()).expect("it starts");
        let state = StateFolder::open(&folder.0.join(".state")).expect("a new folder");
        running.save(&loaded, &state).expect("writable");
        Self {
            follower,
            running,
            saved: LastValid::read(&state).expect("readable"),
            loaded,
            served: translated,
        }
    }

    /// Returns what its first reload serves of the current files.
    pub(super) fn reload(&mut self) -> Choice<Served> {
        self.follower.reread();
        choose(&mut self.running.clone(), &self.follower.candidate()).expect("a reload never fails")
    }

    /// Lets the server see the good files again.
    pub(super) fn reset(&mut self) {
        self.follower.reread();
        self.follower.candidate();
    }

    /// Returns what a restart with `--state` serves of the current files.
    pub(super) fn restart(&self, folder: &Folder) -> Served {
        choose(&mut self.saved.clone(), &follow(folder).candidate()).expect("it has a good input").translated
    }
}

/// Returns `None` if `serve` exits.
pub(super) fn first_start(folder: &Folder) -> Option<Served> {
    choose(&mut LastValid::default(), &follow(folder).candidate()).map(|choice| choice.translated)
}

fn follow(folder: &Folder) -> Follower {
    let files = Files::of(std::slice::from_ref(&folder.0), false, &judge::OPTIONS);
    Follower::start(vec![files], Purpose::Serving, DEFAULT_NAMESPACE).expect("the folder is readable")
}

fn choose(last: &mut LastValid, candidate: &Candidate) -> Option<Choice<Served>> {
    let translate = async |loaded| {
        let served = Served::new(loaded);
        let findings = served.findings();
        (served, findings)
    };
    block_on(last.choose(candidate, translate)).ok()
}
