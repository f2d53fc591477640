//! Reads the files that the paths of a command line stand for.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;

use super::file::{InputFile, Total, io_message, read_limited, read_regular};
use super::folder::{self, Folder, parent};
use super::location::{location, split_revision};
use super::options::Options;
use super::{kustomize, revision, test_files};

/// The options that every command on files has. The command says which of `-f` and `-k` it requires.
#[derive(Args, Clone, Debug)]
pub struct Files {
    /// Manifests to read: a file, a folder (searched recursively for .yaml, .yml and .json), REVISION:PATH in the current Git
    /// repository, or `-` for standard input. Repeat -f for more
    #[arg(short = 'f', long = "filename", value_name = "FILE")]
    pub filename: Vec<PathBuf>,
    /// Kustomization to read: a folder that `kustomize build` or `kubectl kustomize` is run on. Repeat -k for more
    #[arg(short = 'k', long, value_name = "DIR")]
    pub kustomize: Vec<PathBuf>,
    /// How they are read.
    #[command(flatten)]
    pub options: Options,
}

/// What a path of the command line stands for.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum ArgumentKind {
    /// One file or stream.
    File,
    /// The files below a folder.
    Folder,
    /// The output of Kustomize.
    Built,
}

/// A path of the command line, with the files that it stands for.
#[derive(Clone, Debug)]
pub struct Argument {
    /// The path.
    pub path: PathBuf,
    /// Whether the path is a file, a folder or a kustomization to build.
    pub kind: ArgumentKind,
    /// Whether the path is read only once: standard input, another stream, or a revision.
    pub is_stream: bool,
    /// The file itself, or all manifests below a folder in the order of their names.
    pub files: Vec<InputFile>,
}

impl Files {
    /// Takes `paths` as the values of `-k` if they are kustomizations, and otherwise as those of `-f`.
    pub fn of(paths: &[PathBuf], are_kustomizations: bool, options: &Options) -> Self {
        let (given, options) = (paths.to_vec(), options.clone());
        match are_kustomizations {
            true => Self { filename: Vec::new(), kustomize: given, options },
            false => Self { filename: given, kustomize: Vec::new(), options },
        }
    }

    /// Returns whether no manifests are asked for.
    pub fn is_empty(&self) -> bool {
        self.filename.is_empty() && self.kustomize.is_empty()
    }

    /// Returns the paths for a title, with the name of the current folder in place of `.`.
    pub fn name(&self) -> String {
        let current = std::env::current_dir().unwrap_or_default();
        let name = |path: &PathBuf| match current.file_name().filter(|_| path == Path::new(".")) {
            Some(folder) => folder.display().to_string(),
            None => path.display().to_string(),
        };
        Vec::from_iter(self.kustomize.iter().chain(&self.filename).map(name)).join(", ")
    }

    /// Reads all files except those of tests. Fails if a path of the command line cannot be read or has no manifests, and if
    /// standard input is given twice.
    pub fn read(&self) -> Result<Vec<Argument>, Failure> {
        if self.filename.iter().filter(|path| is_stdin(path)).count() > 1 {
            return Err(Failure::Usage(Message::new("`-f -` can be given only once")));
        }
        let unreadable = |error| Failure::Unreadable(Message::new(error));
        let of_path = |path: &PathBuf| {
            refuse_url(path)?;
            let (is_stream, files) = match split_revision(path) {
                Some((revision, path)) => (true, revision::read(revision, path, &self.options)),
                None => (is_stream(path), read(path, &self.options)),
            };
            let files = files.and_then(|files| test_files::skip(path, files)).map_err(unreadable)?;
            let is_file = match split_revision(path) {
                Some((_, inner)) => folder::is_manifest(Path::new(inner)) || files[0].path == *path,
                None => !path.is_dir(),
            };
            Ok(Argument {
                path: path.clone(),
                kind: if is_file { ArgumentKind::File } else { ArgumentKind::Folder },
                is_stream,
                files,
            })
        };
        let built = |path: &PathBuf| {
            refuse_url(path)?;
            let files = vec![match kustomize::build(path).map_err(Failure::Unreadable) {
                Err(failure) if self.options.has_state && path.is_dir() => {
                    InputFile { path: path.clone(), text: Err(Notice::from(failure).fact) }
                }
                built => built?,
            }];
            Ok(Argument { path: path.clone(), kind: ArgumentKind::Built, is_stream: false, files })
        };
        let mut total = Total::new(self.options.no_size_limit);
        let counted = |argument: Result<Argument, Failure>| {
            let argument = argument?;
            argument
                .files
                .iter()
                .try_for_each(|file| total.add(&file.path, file.size()))
                .map_err(unreadable)?;
            Ok(argument)
        };
        // The last definition of an object wins. So a `-k` folder inside an `-f` folder is read last, and the output of Kustomize
        // overrides the unpatched files that it was built from.
        let is_in_folder =
            |path: &&PathBuf| self.filename.iter().any(|folder| location(path).starts_with(location(folder)));
        let (inner, outer): (Vec<_>, Vec<_>) = self.kustomize.iter().partition(is_in_folder);
        let arguments = outer.into_iter().map(built).chain(self.filename.iter().map(of_path));
        arguments.chain(inner.into_iter().map(built)).map(counted).collect()
    }

    /// Returns the folders in which a change can matter.
    ///
    /// A file is watched through its folder: editors and mounts replace files by renaming, which a watch on the file itself
    /// would not survive. The target of a symbolic link can change in place, so its folder matters as well.
    pub fn folders(&self) -> BTreeSet<PathBuf> {
        let inputs = self.kustomize.iter().flat_map(|folder| kustomize::inputs(folder).paths);
        let inputs = inputs.filter(|path| path.is_file()).filter_map(|path| path.canonicalize().ok());
        let mut folders = BTreeSet::from_iter(inputs.map(|path| parent(&path)));
        for path in self.filename.iter().filter(|path| !is_stream(path) && split_revision(path).is_none()) {
            match Folder::list(path) {
                Ok(folder) => folders.extend(folder.folders),
                Err(_) => {
                    let target = path.canonicalize().ok();
                    folders.extend(
                        [Some(parent(path)), target.map(|target| parent(&target))].into_iter().flatten(),
                    );
                }
            }
        }
        folders
    }
}

/// Fails if an argument is a URL. The message does not repeat it, because a URL can contain a password or a token.
pub fn refuse_url(path: &Path) -> Result<(), Failure> {
    let text = path.to_string_lossy();
    let scheme = text.split_once("://").map(|(scheme, _)| scheme);
    if scheme.is_none_or(|scheme| !scheme.chars().all(char::is_alphanumeric)) || path.exists() {
        return Ok(());
    }
    let hint = format!(
        "download it and use `-` in place of the URL, as in `curl -fsSL URL | {} status -f -`",
        postern_output::plugin::program()
    );
    Err(Failure::Unreadable(Message::new("cannot read a URL: Postern does not download files").hint(hint)))
}

/// Reads a path of the command line: a file, standard input, or all manifests below a folder.
///
/// Fails with a message if the path itself cannot be read, or if the folder has no manifests.
pub fn read(path: &Path, options: &Options) -> Result<Vec<InputFile>, String> {
    let unreadable = |error: io::Error| format!("cannot read `{}`: {}", path.display(), io_message(&error));
    if !path.is_dir() {
        let text =
            if is_stdin(path) { read_limited(io::stdin()) } else { File::open(path).and_then(read_limited) };
        return Ok(vec![InputFile { path: path.to_owned(), text: Ok(text.map_err(unreadable)?) }]);
    }
    let Folder { mut manifests, unreadable: mut folders, .. } = Folder::list(path).map_err(unreadable)?;
    manifests.retain(|file| !options.excludes(path, file));
    folders.retain(|folder, _| !options.excludes(path, folder));
    if manifests.is_empty() && folders.is_empty() {
        return Err(format!("no .yaml, .yml or .json file in `{}`", path.display()));
    }
    let mut total = Total::new(options.no_size_limit);
    let file = |path: PathBuf| {
        let file = InputFile { text: read_regular(&path).map_err(|error| io_message(&error)), path };
        total.add(&file.path, file.size()).map(|()| file)
    };
    let folders = folders.into_iter().map(|(path, reason)| Ok(InputFile { path, text: Err(reason) }));
    manifests.into_iter().map(file).chain(folders).collect()
}

fn is_stdin(path: &Path) -> bool {
    path == Path::new("-")
}

/// Returns whether the path is standard input, a pipe (such as that of `<(command)`) or a device.
pub fn is_stream(path: &Path) -> bool {
    is_stdin(path) || fs::metadata(path).is_ok_and(|metadata| !metadata.is_file() && !metadata.is_dir())
}
