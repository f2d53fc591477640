//! The options that say how manifests are read.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_output::failure::{Failure, Message};
use postern_translate::kinds::{Kind, ObjectRef};
use postern_translate::manifest::{Variables, is_variable_name};

use super::file::{io_message, read_at_most};
use super::ingresses::IngressOptions;
use super::location::location;
use super::secret_files::SecretFile;

const HEADING: &str = "Options for repositories";
/// The size limit of a `--var-file`. Variables come from ConfigMaps and Secrets, which are no larger.
const MAX_VARIABLES_BYTES: u64 = 1 << 20;

/// How manifests are read.
#[derive(clap::Args, Clone, Debug, Default)]
pub struct Options {
    /// Take an entry of a Secret from a file, as in default/shop:tls.crt=fullchain.pem. Can be repeated
    #[arg(long, value_name = "NAMESPACE/NAME:KEY=FILE", help_heading = HEADING)]
    pub secret: Vec<SecretFile>,
    /// Assume that the Secrets which the manifests refer to exist, such as those that are not in Git
    #[arg(long, help_heading = HEADING)]
    pub assume_secrets: bool,
    /// Treat the Gateways of this GatewayClass as Postern's, although it names another controller. Can be repeated
    #[arg(long, value_name = "CLASS", help_heading = HEADING)]
    pub adopt_class: Vec<String>,
    /// Make up the Gateways that routes name and that the input lacks, such as those of a Helm chart
    #[arg(long, help_heading = HEADING)]
    pub assume_gateways: bool,
    /// Replace `${NAME}` in the manifests, as Flux does. Can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = assignment, help_heading = HEADING)]
    var: Vec<(String, String)>,
    /// Read variables from a file with one NAME=VALUE on each line. --var takes precedence. Can be repeated
    #[arg(long, value_name = "FILE", value_parser = |path: &str| VariablesFile::read(Path::new(path)), help_heading = HEADING)]
    pub var_file: Vec<VariablesFile>,
    /// Read only the manifests that this folder deploys with Kustomize, Flux or Argo CD, for a repository with several clusters or
    /// overlays. Can be repeated
    #[arg(long, value_name = "DIR", help_heading = HEADING)]
    pub root: Vec<PathBuf>,
    /// Leave out this file or folder below the folders of -f, such as an archive. Can be repeated
    #[arg(long, value_name = "PATH", help_heading = HEADING)]
    exclude: Vec<PathBuf>,
    /// Build kustomizations with `kustomize` or `kubectl`, and render Flux HelmReleases and Argo CD Applications with `helm`.
    /// These programs download the charts and bases that the manifests name
    #[arg(long, help_heading = HEADING)]
    pub render: bool,
    /// Render the chart NAME from this folder or archive instead of downloading it. Can be repeated
    #[arg(long, value_name = "NAME=PATH", value_parser = chart, requires = "render", help_heading = HEADING)]
    pub chart: Vec<(String, PathBuf)>,
    /// Assume that the cluster has this Service, Secret or ConfigMap. NAMESPACE and NAME can be `*`. Can be repeated
    #[arg(long, value_name = "KIND/NAMESPACE/NAME", value_parser = assumption, help_heading = HEADING)]
    pub assume: Vec<ObjectRef>,
    /// List everything that was ignored, instead of summarizing it
    #[arg(long, help_heading = HEADING)]
    pub show_ignored: bool,
    /// Read all files, even if together they exceed the limits that protect the memory
    #[arg(long, help_heading = HEADING)]
    pub no_size_limit: bool,
    /// Whether to report that `serve` would get other objects from the same folders.
    #[arg(skip)]
    pub compares_with_serve: bool,
    /// Whether a state folder may have an earlier input, so that a failed build counts as an unreadable file.
    #[arg(skip)]
    pub has_state: bool,
    /// How Ingresses are read.
    #[command(flatten)]
    pub ingresses: IngressOptions,
}

/// A `--var-file` argument, with the content of the file.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct VariablesFile {
    /// The file.
    pub path: PathBuf,
    /// The variables that the file had when it was last read.
    pub variables: Variables,
}

impl VariablesFile {
    /// Reads the file. Fails with the reason, or with the number of an invalid line.
    pub fn read(path: &Path) -> Result<Self, String> {
        Ok(Self { path: path.to_owned(), variables: variables_file(path)? })
    }
}

impl Options {
    /// Returns the variables, if an option asks for substitution.
    pub fn variables(&self) -> Option<Arc<Variables>> {
        let values =
            self.var_file.iter().flat_map(|file| file.variables.clone()).chain(self.var.iter().cloned());
        (!self.var.is_empty() || !self.var_file.is_empty()).then(|| Arc::new(values.collect()))
    }

    /// Returns whether `--exclude` covers a file below a folder. Its paths are relative to the current folder or to `folder`.
    pub fn excludes(&self, folder: &Path, file: &Path) -> bool {
        let mut paths = self.exclude.iter().flat_map(|path| [location(path), location(&folder.join(path))]);
        paths.any(|path| location(file).starts_with(path))
    }

    /// Fails if an option is set that the objects of a cluster would ignore. `has_files` is whether manifests are read, too.
    pub fn refuse_for_cluster(&self, has_files: bool) -> Result<(), Failure> {
        let option = match () {
            () if !self.adopt_class.is_empty() => "--adopt-class",
            () if !has_files && !self.secret.is_empty() => "--secret",
            () if self.assume_secrets => "--assume-secrets",
            () if self.assume_gateways => "--assume-gateways",
            () if !has_files && !self.root.is_empty() => "--root",
            () if !has_files && self.variables().is_some() => "--var",
            () if !self.assume.is_empty() => "--assume",
            () if !has_files && self.render => "--render",
            () if !has_files && !self.exclude.is_empty() => "--exclude",
            () => return Ok(()),
        };
        let hint = "save the objects with `kubectl get -A -o yaml`, and read that file with -f";
        Err(Failure::Usage(Message::new(format!("{option} applies to files, not to a cluster")).hint(hint)))
    }
}

fn chart(text: &str) -> Result<(String, PathBuf), &'static str> {
    let (name, path) = text.split_once('=').ok_or("use NAME=PATH")?;
    Path::new(path).exists().then(|| (name.into(), path.into())).ok_or("there is no such folder or file")
}

fn assumption(text: &str) -> Result<ObjectRef, &'static str> {
    let [kind, namespace, name] = Vec::from_iter(text.split('/'))[..] else {
        return Err("use KIND/NAMESPACE/NAME");
    };
    let kind = [Kind::ConfigMap, Kind::Secret, Kind::Service]
        .into_iter()
        .find(|known| known.as_str().eq_ignore_ascii_case(kind));
    Ok((kind.ok_or("KIND is ConfigMap, Secret or Service")?, ObjectKey::new(namespace, name)))
}

fn assignment(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("use NAME=VALUE")?;
    if !is_variable_name(name) {
        return Err("a name has only letters, digits and `_`, and does not begin with a digit");
    }
    Ok((name.into(), value.into()))
}

/// Reads a file in the form of `.env`. An error does not repeat its line, which may be a secret.
fn variables_file(path: &Path) -> Result<Variables, String> {
    let text = File::open(path).and_then(|file| read_at_most(file, MAX_VARIABLES_BYTES));
    let text = text.map_err(|error| io_message(&error))?;
    let lines = text.lines().map(str::trim).enumerate();
    let variable = |(index, line): (usize, &str)| {
        let assigned = assignment(line.strip_prefix("export ").unwrap_or(line));
        let (name, value) = assigned.map_err(|why| format!("line {}: {why}", index + 1))?;
        let unquoted = ['"', '\''].iter().find_map(|quote| value.strip_prefix(*quote)?.strip_suffix(*quote));
        Ok((name, unquoted.unwrap_or(&value).to_owned()))
    };
    lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')).map(variable).collect()
}
