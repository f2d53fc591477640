//! What the folders of the input have besides their manifests: other files, and a Git repository.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use postern_output::failure::{Failure, Message};

use super::scratch::Scratch;
use crate::file::{io_message, read_regular};
use crate::location::{location, split_revision};
use crate::program;

/// The folders of one version of the input. Git revisions stay checked out until this value is dropped.
#[derive(Default)]
pub struct Disk(Vec<Folder>);

struct Folder {
    location: PathBuf,
    git: Option<Git>,
    /// For a Git revision, a checkout of all its files below `files/`, since kustomizations and charts refer to other folders.
    checkout: Option<Scratch>,
}

/// A Git repository.
pub struct Git {
    /// The top folder of the repository.
    pub top: PathBuf,
    /// The URLs of the repository's remotes, as [`address`] returns them.
    remotes: Vec<String>,
    /// The full names of the repository's local and remote-tracking branches.
    branches: Vec<String>,
}

impl Disk {
    /// Opens the folders of the command line. Fails if a revision cannot be checked out.
    pub fn open(arguments: &[PathBuf]) -> Result<Self, Failure> {
        let open = |argument: &PathBuf| {
            let revision = split_revision(argument).map(|(revision, _)| revision);
            let git = Git::find(if revision.is_some() { Path::new(".") } else { argument });
            let checkout = revision.map(|revision| {
                let git = git.as_ref().ok_or("the repository has no working tree".to_owned());
                git.and_then(|git| git.check_out(revision)).map_err(|why| {
                    Failure::Unreadable(Message::new(format!("cannot check out `{revision}`: {why}")))
                })
            });
            Ok(Folder { location: location(argument), checkout: checkout.transpose()?, git })
        };
        arguments.iter().map(open).collect::<Result<_, _>>().map(Self)
    }

    fn folder(&self, path: &Path) -> Option<&Folder> {
        self.0.iter().find(|folder| path.starts_with(&folder.location)).or(self.0.first())
    }

    /// Returns the repository of a file, if it has remotes by which manifests can name it.
    pub fn git(&self, file: &Path) -> Option<&Git> {
        self.folder(file)?.git.as_ref().filter(|git| !git.remotes.is_empty())
    }

    /// Returns the path to pass to Helm or Kustomize for a file or folder. For a Git revision, it is in a temporary checkout.
    pub fn path(&self, location: &Path) -> PathBuf {
        let copy = self.folder(location).and_then(|folder| {
            let below = location.strip_prefix(&folder.git.as_ref()?.top).ok()?;
            Some(folder.checkout.as_ref()?.path().join("files").join(below))
        });
        copy.unwrap_or_else(|| location.to_owned())
    }

    /// Returns the text of a file, which need not be a manifest.
    pub fn text(&self, file: &Path) -> Option<String> {
        read_regular(&self.path(file)).ok()
    }

    /// Returns all files below a folder in order, also hidden ones, but none of Git and GitHub.
    pub fn below(&self, folder: &Path) -> Vec<PathBuf> {
        let (mut files, mut pending) = (Vec::new(), vec![folder.to_owned()]);
        while let Some(folder) = pending.pop() {
            for entry in fs::read_dir(self.path(&folder)).into_iter().flatten().flatten() {
                let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
                if entry.file_name() != ".git" && entry.file_name() != ".github" {
                    if is_folder { &mut pending } else { &mut files }.push(folder.join(entry.file_name()));
                }
            }
        }
        files.sort();
        files
    }
}

impl Git {
    fn find(folder: &Path) -> Option<Self> {
        let lines = |arguments: &[&str]| {
            let text = program::output(git(folder).args(arguments))?.ok()?;
            Some(Vec::from_iter(text.lines().map(String::from)))
        };
        let remotes = lines(&["remote", "--verbose"])?;
        Some(Self {
            top: lines(&["rev-parse", "--show-toplevel"])?.pop()?.into(),
            remotes: remotes.iter().filter_map(|line| line.split_whitespace().nth(1)).map(address).collect(),
            branches: lines(&["for-each-ref", "--format=%(refname)", "refs/heads", "refs/remotes"])?,
        })
    }

    /// Writes the files of a revision through an index of their own, which leaves the repository as it is and runs no hook.
    fn check_out(&self, revision: &str) -> Result<Scratch, String> {
        let scratch = Scratch::new().map_err(|error| io_message(&error))?;
        let prefix = format!("--prefix={}/files/", scratch.path().display());
        for arguments in [&["read-tree", revision][..], &["checkout-index", "--all", &prefix]] {
            let mut command = git(&self.top);
            command
                .args(arguments)
                .env("GIT_INDEX_FILE", scratch.path().join("index"))
                .env("GIT_LFS_SKIP_SMUDGE", "1");
            program::output(&mut command)
                .ok_or("git is not installed")?
                .map_err(|error| io_message(&error))?;
        }
        Ok(scratch)
    }

    /// Returns whether a URL names this repository.
    pub fn is_at(&self, url: &str) -> bool {
        self.remotes.contains(&address(url))
    }

    /// Returns whether the revision that a Flux or Argo CD source names is a branch of this repository, so that the files may end
    /// up in it. `HEAD`, `main` and `master` always count, because a checkout in CI may lack those branches.
    pub fn has_branch(&self, revision: &str) -> bool {
        let name = revision.trim_start_matches("refs/heads/");
        ["", "HEAD", "main", "master"].contains(&name)
            || self.branches.iter().any(|branch| {
                let of_remote = || Some(branch.strip_prefix("refs/remotes/")?.split_once('/')?.1);
                branch.strip_prefix("refs/heads/").or_else(of_remote) == Some(name)
            })
    }
}

fn git(folder: &Path) -> Command {
    let mut command = Command::new("git");
    command.current_dir(folder);
    command
}

/// Returns the host and the path of a repository, which are the same for HTTPS and SSH.
pub fn address(url: &str) -> String {
    let (rest, separator) = url.split_once("://").map_or((url, ':'), |(_, rest)| (rest, '/'));
    let (authority, path) = rest.split_once(separator).unwrap_or((rest, ""));
    let host = authority.rsplit('@').next().and_then(|host| host.split(':').next()).unwrap_or_default();
    format!("{host}/{}", path.trim_matches('/').trim_end_matches(".git")).to_lowercase()
}
