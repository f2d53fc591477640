//! Reads the input of a conversion. It fails where an object of Envoy Gateway may be missing, because that could be a guard.

use postern_translate::kinds::ObjectSet;
use postern_translate::manifest::{self, ENVOY_GATEWAY, Foreign};

use crate::input::live::access::Connection;
use crate::input::origin::Origin;
use crate::input::{self, live};
use crate::output;
use crate::output::failure::{Failure, Message};

/// The input of a conversion.
pub struct Read {
    /// The objects that Postern reads.
    pub objects: ObjectSet,
    /// The objects of Envoy Gateway.
    pub sources: Vec<Foreign>,
    /// Whether an invalid object was left out.
    pub has_errors: bool,
    /// Whether a file below a folder could not be read, or a kind of a cluster.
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
    let (texts, is_incomplete) = origin.sources(&[])?;
    let mut loaded = manifest::load(&texts);
    loaded.ignored.retain(|ignored| !ignored.api_version.starts_with(ENVOY_GATEWAY));
    input::load_messages(&loaded).iter().for_each(|line| output::stderr(line));
    let is_broken =
        |name: &str| loaded.errors.iter().any(|error| error.source == name && error.object.is_none());
    let version = format!("{ENVOY_GATEWAY}/v1");
    if let Some(broken) = texts.iter().find(|it| it.text.contains(&version) && is_broken(&it.name)) {
        let fact = format!(
            "`{}` has objects of Envoy Gateway and a document that cannot be read, so a guard could be lost",
            broken.name
        );
        return Err(Failure::Unreadable(Message::new(fact).hint("correct the error above")));
    }
    loaded.foreign.retain(|it| it.group == ENVOY_GATEWAY);
    Ok(Read {
        has_errors: !loaded.errors.is_empty(),
        objects: loaded.objects,
        sources: loaded.foreign,
        is_incomplete,
    })
}
