//! Loads and translates the objects of files, and reports what is wrong with them.

use std::collections::BTreeSet;
use std::rc::Rc;

use postern_explain::gaps::{Gap, Reach, parents};
use postern_explain::{Clusters, Input, Pods};
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use postern_output::progress;
use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Loaded, ManifestError, Placed, Skip, Source};
use postern_translate::snapshot::{Claim, Observed, Settings, Snapshot};
use postern_translate::unread::Effect;
use postern_translate::{Translation, Translator, workload};

use super::file::InputFile;
use super::messages::{load_messages, note_messages};
use super::options::Options;
use super::repository::assumed;
use super::repository::{Reading, Texts};
use super::source::Files;
use super::{conditions, ingresses, live, repository, revision, slices, text};

/// Reads the texts of the files. The second result is whether a file below a folder could not be read, which is reported.
///
/// Fails if a path of the command line cannot be read.
fn texts(files: &Files) -> Result<(Texts, bool), Failure> {
    let (mut arguments, mut sources, mut is_incomplete) = (files.read()?, Vec::new(), false);
    for InputFile { path, text } in arguments.iter_mut().flat_map(|argument| &mut argument.files) {
        let name = path.display().to_string();
        match text {
            Ok(text) => sources.push(Source { name, text: std::mem::take(text) }),
            // `Texts` keeps track of encrypted files, so they are not reported here.
            Err(reason) if reason.as_str() == text::ENCRYPTED => {}
            Err(reason) => {
                Notice::error(format!("cannot read `{name}`: {reason}")).print();
                is_incomplete = true;
            }
        }
    }
    Ok((Texts::new(&arguments, sources), is_incomplete))
}

/// Loads one or several versions of manifests for a command that examines them without serving. See [`repository::analyze`].
pub fn analyze(versions: &[Texts], options: &Options, namespace: &str) -> Result<Vec<Reading>, Failure> {
    let mut readings = repository::analyze(versions, options, namespace, |loaded| {
        let mut loaded = loaded.clone();
        assumed::add(&mut loaded.objects, &loaded.generated);
        let Translation { notes, statuses, .. } =
            postern_translate::translate(&snapshot(loaded, Observed::Assumed));
        notes.iter().count() + conditions::findings(&statuses).len()
    })?;
    // With `--root` or `--render`, which `serve` refuses, the files are not meant for `serve`, so they are not compared with it.
    if options.compares_with_serve && options.root.is_empty() && !options.render {
        readings
            .iter_mut()
            .zip(versions)
            .for_each(|(reading, texts)| reading.compare_with_serve(texts, options));
    }
    // A Secret that only one of two versions has is copied to the other, so that it does not show as a change.
    if let ([old, new], true) = (&mut readings[..], options.assume_secrets) {
        add_secrets(&old.loaded, &mut new.loaded);
        add_secrets(&new.loaded, &mut old.loaded);
    }
    Ok(readings)
}

fn add_secrets(from: &Loaded, to: &mut Loaded) {
    for (key, secret) in &from.objects.secrets {
        if !to.objects.secrets.contains_key(key)
            && !to.objects.invalid.contains_key(&(Kind::Secret, key.clone()))
        {
            to.objects.secrets.insert(key.clone(), secret.clone());
        }
    }
}

/// Fails if a revision is given without a path, as in `diff main k8s`.
fn refuse_bare_revision(versions: &[&Files]) -> Result<(), Failure> {
    let paths = || versions.iter().flat_map(|files| &files.filename);
    let Some(name) = paths().find(|path| revision::lacks_path(path)).map(|path| path.display()) else {
        return Ok(());
    };
    let other = paths().find(|path| path.exists()).map_or("PATH".into(), |path| path.display().to_string());
    let message = Message::new(format!("cannot read `{name}`: no such file or directory"));
    Err(Failure::Unreadable(message.hint(format!("to read from that Git revision, write `{name}:{other}`"))))
}

/// Reads several versions of manifests with the same options. The `bool` of a version is whether a file of it could not be
/// read or rendered.
fn read_versions(versions: &[&Files], namespace: &str) -> Result<Vec<(Reading, bool)>, Failure> {
    refuse_bare_revision(versions)?;
    let (mut texts, incomplete): (Vec<_>, Vec<_>) =
        versions.iter().map(|files| texts(files)).collect::<Result<_, _>>()?;
    if texts.len() > 1 {
        let cache = Rc::default();
        texts = texts.into_iter().map(|it| it.with_cache(&cache)).collect();
    }
    let mut readings = analyze(&texts, &versions[0].options, namespace)?;
    if let Some(reading) = readings.iter_mut().find(|it| it.loaded.is_too_large) {
        let ManifestError { source, message, hint, .. } = reading.loaded.errors.remove(0);
        let message = Message::new(format!("{source}: {message}"));
        return Err(Failure::Unreadable(message.hint(hint.unwrap_or_default())));
    }
    let report_failures = |(mut reading, is_incomplete): (Reading, bool)| {
        reading.gaps.extend(
            is_incomplete.then(|| Gap::new(Reach::Adds, "some files cannot be read", "see the errors")),
        );
        reading.failures.iter().for_each(|failure| Notice::error(failure).print());
        let is_incomplete = is_incomplete || !reading.failures.is_empty();
        (reading, is_incomplete)
    };
    Ok(readings.into_iter().zip(incomplete).map(report_failures).collect())
}

/// Reads the texts of the files, with the namespaces and variables that they get. See [`texts`].
pub fn sources(files: &Files) -> Result<Sources, Failure> {
    if !files.options.secret.is_empty() {
        let message = Message::new("--secret does not apply to a conversion");
        return Err(Failure::Usage(message.hint("add the manifest of the Secret with another -f")));
    }
    let (reading, is_incomplete) = read_versions(&[files], manifest::DEFAULT_NAMESPACE)?.remove(0);
    reading.warnings.iter().for_each(|it| Notice::warning(it).print());
    // An encrypted file may hold access restrictions, which `from-ingress` and `from-envoy-gateway` must not silently lose.
    let is_incomplete = is_incomplete || reading.has_encrypted_files;
    Ok(Sources { placed: reading.placed, loaded: Some(reading.loaded), is_incomplete })
}

/// The texts of manifests, for commands that read kinds which are not translated.
pub struct Sources {
    /// The texts, each with the namespace and the variables that it is deployed with.
    pub placed: Vec<Placed>,
    /// The objects that were loaded from the files, kept because standard input cannot be read twice. `None` for a cluster.
    pub loaded: Option<Loaded>,
    /// Whether a file or a kind could not be read.
    pub is_incomplete: bool,
}

/// Reads the objects of the files, and reports problems with them on standard error. Objects without a namespace get `namespace`.
/// See [`texts`].
pub fn read(files: &Files, namespace: &str) -> Result<(Loaded, Unread), Failure> {
    Ok(report(read_versions(&[files], namespace)?.remove(0), &files.options))
}

/// What loading the files has left out: unreadable files, and parts that were not applied.
pub struct Unread {
    is_incomplete: bool,
    gaps: Vec<Gap>,
}

impl Unread {
    /// Marks `input`, which was translated from the same files, with what could not be read or applied of them.
    pub fn add_to(self, mut input: Input) -> Input {
        input.is_incomplete |= self.is_incomplete;
        if self.gaps.iter().any(|gap| gap.changes_pods) {
            input.pods = Pods::default();
        }
        input.gaps.extend(self.gaps);
        input
    }
}

fn report((reading, is_incomplete): (Reading, bool), options: &Options) -> (Loaded, Unread) {
    let Reading { loaded, warnings, gaps, .. } = reading;
    let lines = load_messages(&loaded, options.show_ignored).into_iter();
    lines.chain(warnings.iter().map(Notice::warning)).for_each(|line| line.print());
    (loaded, Unread { is_incomplete, gaps })
}

/// Reads, loads and translates the files, and reports problems with them on standard error.
///
/// Fails if a path of the command line cannot be read. Files below a folder that cannot be read are reported and left out.
pub fn load(files: &Files) -> Result<Input, Failure> {
    load_versions([files]).map(|[input]| input)
}

/// Works like [`load`] for several versions of manifests that have the same options, and reads all of them in the same way.
pub fn load_versions<const N: usize>(versions: [&Files; N]) -> Result<[Input; N], Failure> {
    let readings = read_versions(&versions, manifest::DEFAULT_NAMESPACE)?;
    let mut options = versions[0].options.clone();
    options.ingresses = options.ingresses.among(readings.iter().map(|(it, _)| &it.loaded.objects));
    // Each version is translated as an edit of the one before it.
    let (options, mut readings, mut translator) = (&options, readings.into_iter(), Translator::default());
    Ok(versions.map(|_| {
        let (loaded, unread) = report(readings.next().expect("each version is read"), options);
        let (input, lines) = translate_with(&mut translator, loaded, options);
        lines.iter().for_each(Notice::print);
        unread.add_to(input)
    }))
}

/// Translates the objects of files for analysis, and reports the notes on standard error.
pub fn translate(loaded: Loaded, options: &Options) -> Input {
    let (input, lines) = translate_with(&mut Translator::default(), loaded, options);
    lines.iter().for_each(Notice::print);
    input
}

/// Works like [`translate`], but reuses what `translator` has cached from an earlier version of the objects, and returns the
/// messages instead of printing them.
pub fn translate_with(
    translator: &mut Translator,
    mut loaded: Loaded,
    options: &Options,
) -> (Input, Vec<Notice>) {
    let mut lines = Vec::new();
    let (errors, origins) = (std::mem::take(&mut loaded.errors), std::mem::take(&mut loaded.origins));
    let clusters = Clusters::new(&loaded.duplicates);
    let has_unknown_scope = loaded.rejections.iter().any(|it| it.effect == Effect::UnknownScope);
    let assumed_gateways =
        match options.assume_gateways && !loaded.rejections.iter().any(|it| it.hides_gateway) {
            true => repository::gateways::assume(&mut loaded.objects, &mut loaded.generated),
            false => BTreeSet::new(),
        };
    let guess = || {
        Gap::new(Reach::Doubt, "the listeners of a Gateway are guessed", "add its manifest with another -f")
    };
    let mut gaps = parents::of_files(&loaded.objects);
    gaps.extend((!assumed_gateways.is_empty()).then(guess));
    lines.extend(assumed_gateways.iter().map(repository::gateways::warning).map(Notice::warning));
    let mut assumed = assumed::add(&mut loaded.objects, &loaded.generated);
    let is_unrendered = |reason| [Skip::Values, Skip::Template, Skip::Patch].contains(&reason);
    let is_partial = loaded.skipped.iter().any(|it| it.has_routing && is_unrendered(it.reason));
    let mut served = options.ingresses.assuming(assumed_gateways);
    lines.extend(served.follow(&loaded));
    let duplicates = std::mem::take(&mut loaded.duplicates);
    let generated = std::mem::take(&mut loaded.generated);
    let mut snapshot = snapshot(loaded, Observed::Assumed);
    snapshot.settings.predicts_cluster = true;
    lines.extend(served.apply(&mut snapshot.settings, &mut snapshot.objects).warnings);
    if !generated.is_empty() {
        let secrets = live::annotations::add_secrets(&mut snapshot, &|key| generated.has(Kind::Secret, key));
        assumed.extend(secrets.into_iter().map(|key| (Kind::Secret, key)));
    }
    let mut unasked = assumed.clone();
    unasked.retain(|(kind, _)| *kind != Kind::Secret || !options.assume_secrets || options.show_ignored);
    lines.extend(assumed::warnings(&unasked, options.show_ignored).iter().map(Notice::warning));
    let step = format!("translating {} objects", origins.len());
    let translation = progress::during(&step, || ingresses::translate_with(translator, &mut snapshot));
    lines.extend(note_messages(translation.notes.iter()));
    let exposure = ingresses::exposure::find(&snapshot.objects, &translation.plans);
    lines.extend(exposure.iter().map(|(_, fact)| Notice::warning(format!("{fact}: `serve` does not start"))));
    let unknown_endpoints = BTreeSet::from_iter(slices::services_without_slices(&snapshot.objects));
    let input = Input {
        snapshot,
        origins,
        translation,
        unknown_endpoints,
        has_errors: !errors.is_empty(),
        is_unservable: has_unknown_scope || exposure.is_some(),
        is_partial,
        gaps,
        errors,
        assumed,
        duplicates,
        clusters,
        pods: Pods::new(&generated.pods),
        ..Input::default()
    };
    (input, lines)
}

/// Prepares the objects of files for translation. Files often leave GatewayClasses out, so a Gateway counts as Postern's unless
/// its class is there and names another controller.
pub fn snapshot(loaded: Loaded, observed: Observed) -> Snapshot {
    let settings = Settings { claim: Claim::OurAndMissingClasses, ..Settings::default() };
    let mut objects = loaded.objects;
    workload::add_pod_selectors(&settings, &mut objects);
    Snapshot { objects, settings, observed, ..Snapshot::default() }
}
