//! Reads the input of `from-envoy-gateway`. Reading fails if it may have missed an object of Envoy Gateway, since that object
//! could be a policy that protects requests.

use std::collections::BTreeSet;

use postern_input::live::access::Connection;
use postern_input::origin::Origin;
use postern_input::{Sources, live};
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use postern_translate::kinds::ObjectSet;
use postern_translate::manifest::{self, ENVOY_GATEWAY, Foreign, Placed, Treatment};

/// The objects that `from-envoy-gateway` has read.
pub struct Read {
    /// The objects that Postern reads.
    pub objects: ObjectSet,
    /// The objects of Envoy Gateway.
    pub sources: Vec<Foreign>,
    /// Whether an invalid object was left out, or a policy that only Helm or Kustomize can render.
    pub has_errors: bool,
    /// Whether a file below a folder, or a kind in a cluster, could not be read.
    pub is_incomplete: bool,
}

/// Reads files or a cluster, and reports problems on standard error.
pub fn read(origin: &Origin) -> Result<Read, Failure> {
    match origin.connect()? {
        Some(connection) => cluster(origin, &connection),
        None => files(origin),
    }
}

fn cluster(origin: &Origin, connection: &Connection) -> Result<Read, Failure> {
    let input = origin.load_all(Some(connection))?;
    let is_wanted = |group: &str, _: &str| group == ENVOY_GATEWAY;
    let reading = live::foreign::read(connection, origin.namespace(), is_wanted, "a guard could be lost");
    if !reading.unread.is_empty() {
        let hint =
            "read the objects with an account that may list them, or pass the ones that you can get with -f";
        return Err(Failure::Unreadable(Message::new(reading.unread.join("; ")).hint(hint)));
    }
    let (has_errors, is_incomplete) = (input.has_errors, input.is_incomplete);
    Ok(Read { objects: input.snapshot.objects, sources: reading.objects, has_errors, is_incomplete })
}

fn files(origin: &Origin) -> Result<Read, Failure> {
    let Sources { placed: texts, is_incomplete, .. } = origin.sources(&[])?;
    let mut loaded = manifest::load(&texts);
    loaded.ignored.retain(|ignored| !ignored.api_version.starts_with(ENVOY_GATEWAY));
    postern_input::load_messages(&loaded, origin.files().options.show_ignored).iter().for_each(Notice::print);
    let is_broken =
        |name: &str| loaded.errors.iter().any(|error| error.source == name && error.object.is_none());
    let version = format!("{ENVOY_GATEWAY}/v1");
    if let Some(broken) =
        texts.iter().map(|it| &it.source).find(|it| it.text.contains(&version) && is_broken(&it.name))
    {
        let fact = format!(
            "`{}` has objects of Envoy Gateway and a document that cannot be read, so a guard could be lost",
            broken.name
        );
        return Err(Failure::Unreadable(Message::new(fact).hint("correct the error above")));
    }
    loaded.foreign.retain(|it| it.group == ENVOY_GATEWAY);
    let unrendered = unrendered(&texts, &loaded.foreign);
    for name in &unrendered {
        postern_output::stderr(&postern_output::as_error(format!(
            "`{name}` has a policy of Envoy Gateway in a template, in Helm values or in a patch, and that is not converted: \
             convert with --render, with --cluster, with -k, or from the output of `helm template`"
        )));
    }
    Ok(Read {
        has_errors: !loaded.errors.is_empty() || !unrendered.is_empty(),
        objects: loaded.objects,
        sources: loaded.foreign,
        is_incomplete,
    })
}

/// Returns the files that name a kind that can protect requests, and from which no object of Envoy Gateway was read.
fn unrendered<'a>(texts: &'a [Placed], read: &[Foreign]) -> BTreeSet<&'a str> {
    let read = BTreeSet::from_iter(read.iter().filter_map(|it| Some(&it.origin.as_ref()?.source)));
    let kinds = ["ClientTrafficPolicy", "EnvoyExtensionPolicy", "EnvoyPatchPolicy", "SecurityPolicy"];
    let names_guard =
        |line: &str| line.trim().strip_prefix("kind: ").is_some_and(|kind| kinds.contains(&kind));
    // ReferenceGrants and CRDs name the policy kinds without being policies.
    let only_refers = |text: &str| {
        text.lines().any(|line| ["kind: ReferenceGrant", "kind: CustomResourceDefinition"].contains(&line))
    };
    let deployed = texts
        .iter()
        .filter(|it| ![Treatment::Unlisted, Treatment::Elsewhere].contains(&it.placement.treatment));
    let unread = deployed
        .filter(|file| !file.placement.is_rendered)
        .map(|it| &it.source)
        .filter(|it| !read.contains(&it.name));
    unread
        .filter(|it| it.text.lines().any(names_guard) && !only_refers(&it.text))
        .map(|it| it.name.as_str())
        .collect()
}
