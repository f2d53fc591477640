//! The gRPC messages that carry a configuration, the counts of rate limits and elections. No other module names generated code.
//!
//! Whatever is larger than a message is split into parts, and takes effect with the last one.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use prost::Message;

use crate::{
    Delta, Digest, Inventory, Port, Refusal, Resource, ResourceKey, Transport, Version, VersionedConfig,
};

#[expect(missing_docs, unused_qualifications, clippy::allow_attributes, reason = "generated")]
mod generated {
    include!("../proto/generated.rs");
}

pub use generated::config_client::ConfigClient;
pub use generated::config_server::{Config as ConfigService, ConfigServer};
pub use generated::{
    Bid, Counts, Heartbeat, LimitCounts, Load, Placement, Relayed, Report, Ruling, Step, Told, Traffic,
    Update,
};

/// Maximum size in bytes of a message that either side accepts.
pub const MAX_MESSAGE_SIZE: usize = 4 * 1024 * 1024;
/// Size in bytes from which a message is sent and the next one started. The buffers that tonic has for each stream begin
/// with 8 KiB, grow with the messages, and never shrink.
const PART_SIZE: usize = 6 * 1024;
/// Maximum number of resources that one side accepts from the other.
const MAX_RESOURCES: usize = 250_000;
/// Maximum size in bytes of a resource key. Names in a cluster have at most 253 characters.
const MAX_KEY_SIZE: usize = 1024;
/// Maximum number of refusals and failures that are read from a report, and the size of their messages in bytes.
const MAX_REFUSALS: usize = 100;
const MAX_REFUSAL_SIZE: usize = 500;

/// Maximum number of keys in one message of counts.
pub const MAX_TOLD_KEYS: usize = 4096;
/// Maximum size in bytes of such a message. A key takes at most 6, and its number at most 10.
pub const MAX_TOLD_SIZE: usize = 64 * 1024;
/// The time without a message after which either side ends a stream of counts.
pub const SILENCE_TIMEOUT: Duration = Duration::from_secs(1);

/// The time between two heartbeats of the operator on a stream.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);

/// The message of the status `PermissionDenied` that ends the streams of a deleted Gateway. Data planes recognize it.
pub const GATEWAY_GONE: &str = "the Gateway is gone";

/// The release of this program. Data planes report it, and statuses name it where they refuse a resource.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// The state that a data plane reports.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct ClientState {
    /// Its release.
    pub release: String,
    /// The version that it serves, if any.
    pub version: Option<Version>,
    /// Resources of that version that it refused, and why.
    pub refused: BTreeMap<ResourceKey, String>,
    /// Ports that it could not open, and why.
    pub failed: BTreeMap<Port, String>,
}

/// A complete update.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct ReceivedUpdate {
    /// The version that it leads to.
    pub version: Option<Version>,
    /// The changes, with replacements for refused resources.
    pub delta: Delta,
    /// The digests of the resources that are set, refused ones included.
    pub digests: Inventory,
    /// Resources that this version does not support, and why.
    pub refused: BTreeMap<ResourceKey, String>,
}

/// Assembles an update from its parts.
#[derive(Debug, Default)]
pub struct IncomingUpdate(ReceivedUpdate);

/// Assembles the inventory of a data plane from the parts of its first report.
#[derive(Debug, Default)]
pub struct HeldResources(Inventory);

/// A message that violates the protocol.
#[derive(Clone, Debug, thiserror::Error, Eq, PartialEq)]
#[error("{0}")]
pub struct Malformed(String);

/// Returns the parts of the update that leads from `held` to `desired`.
pub fn update(held: &Inventory, desired: &VersionedConfig) -> Vec<Update> {
    let Delta { set, removed } = desired.delta_from(held);
    let version = || desired.version.as_str().to_owned();
    let mut parts = Parts::new(|| Update { version: version(), more: true, ..Update::default() });
    for key in removed {
        let key = key.to_string();
        parts.reserve(key.len()).removed.push(key);
    }
    for resource in set {
        let (key, body) = (resource.key().to_string(), Bytes::from(resource.body()));
        parts.reserve(key.len() + body.len()).set.push(generated::Resource { key, body });
    }
    let mut parts = parts.all;
    parts.last_mut().expect("there is always a part").more = false;
    parts
}

/// Returns the heartbeat of a replica whose view of the cluster has this age.
pub fn heartbeat(age: Duration, leads: bool) -> Update {
    let age_seconds = age.as_secs().try_into().unwrap_or(u32::MAX);
    Update { heartbeat: Some(Heartbeat { age_seconds, leads }), ..Update::default() }
}

/// Returns the parts of the first report on a stream, which includes what the data plane holds.
pub fn hello(state: &ClientState, held: &Inventory) -> Vec<Report> {
    let mut parts = Parts::new(|| Report { more: true, ..Report::default() });
    for (key, digest) in held {
        let digest = Bytes::copy_from_slice(digest.as_bytes());
        let key = key.to_string();
        parts.reserve(key.len() + digest.len()).held.push(generated::Held { key, digest });
    }
    let mut parts = parts.all;
    let last = parts.last_mut().expect("there is always a part");
    let held = std::mem::take(&mut last.held);
    // An operator of 0.3.0 sends heartbeats only on request.
    *last = Report { held, wants_heartbeats: true, ..report(state) };
    parts
}

/// Returns a later report.
pub fn report(state: &ClientState) -> Report {
    let failed = state.failed.iter();
    let refused = state.refused.iter().take(MAX_REFUSALS);
    Report {
        version: state.version.as_ref().map(|version| version.as_str().to_owned()).unwrap_or_default(),
        held: Vec::new(),
        refused: refused
            .map(|(key, message)| generated::Refusal { key: key.to_string(), message: sanitize(message) })
            .collect(),
        failed: failed
            .map(|(port, message)| generated::Failure {
                port: port.number.into(),
                message: sanitize(message),
                udp: port.transport == Transport::Udp,
            })
            .collect(),
        more: false,
        reports_only: false,
        wants_heartbeats: false,
        release: state.release.clone(),
    }
}

/// Reads the state from a report. Data planes are not trusted: invalid entries are skipped, and texts are sanitized.
pub fn client_state(report: &Report) -> ClientState {
    let refused = report.refused.iter().take(MAX_REFUSALS);
    let failed = report.failed.iter().take(MAX_REFUSALS);
    let version = Some(&report.version).filter(|version| !version.is_empty() && version.len() <= 64);
    ClientState {
        release: sanitize(&report.release),
        version: version.map(Version::new),
        refused: refused
            .filter_map(|refusal| Some((parse(&refusal.key).ok()?, sanitize(&refusal.message))))
            .collect(),
        failed: failed
            .filter_map(|failure| {
                let number = failure.port.try_into().ok()?;
                let port = if failure.udp { Port::udp(number) } else { Port::from(number) };
                Some((port, sanitize(&failure.message)))
            })
            .collect(),
    }
}

/// Encodes counts for the other data planes. Counts without limits have no bytes.
pub fn encode_counts(counts: &Counts) -> Bytes {
    counts.encode_to_vec().into()
}

/// Decodes the counts of another data plane. Fails if they are not valid Protocol Buffers.
pub fn decode_counts(bytes: &[u8]) -> Result<Counts, Malformed> {
    Counts::decode(bytes).map_err(|error| Malformed(format!("the counts of another data plane: {error}")))
}

/// Removes control characters and truncates the text to a length that fits into a status.
fn sanitize(text: &str) -> String {
    let text = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    text.scan(0, |length, c| {
        *length += c.len_utf8();
        (*length <= MAX_REFUSAL_SIZE).then_some(c)
    })
    .collect()
}

/// The parts of a large message.
struct Parts<T, F> {
    all: Vec<T>,
    size: usize,
    new: F,
}

impl<T, F: Fn() -> T> Parts<T, F> {
    fn new(new: F) -> Self {
        Self { all: vec![new()], size: 0, new }
    }

    /// Returns the part for the next `size` bytes, which is a new one if the last is full.
    fn reserve(&mut self, size: usize) -> &mut T {
        if self.size > 0 && self.size + size > PART_SIZE {
            self.all.push((self.new)());
            self.size = 0;
        }
        self.size += size;
        self.all.last_mut().expect("there is always a part")
    }
}

impl Heartbeat {
    /// Returns the time since the replica's view of the cluster was last known to be current.
    pub fn age(self) -> Duration {
        Duration::from_secs(self.age_seconds.into())
    }
}

impl ReceivedUpdate {
    /// Adds a resource, or its replacement if it is refused.
    pub fn set(&mut self, key: ResourceKey, digest: Digest, body: &[u8]) {
        match Resource::parse(&key, body) {
            Ok(resource) => self.delta.set.push(resource),
            Err(Refusal { message, replacement }) => {
                self.delta.set.extend(replacement);
                self.refused.insert(key.clone(), message);
            }
        }
        self.digests.insert(key, digest);
    }
}

impl IncomingUpdate {
    /// Adds a part, and returns the update if that was the last.
    ///
    /// Fails if the part does not continue the previous ones.
    pub fn add(&mut self, part: Update) -> Result<Option<ReceivedUpdate>, Malformed> {
        let version = Some(Version::new(part.version));
        if self.0.version.is_some() && self.0.version != version {
            return Err(Malformed("an update began before the last one was complete".into()));
        }
        self.0.version = version;
        for generated::Resource { key, body } in part.set {
            let key = parse(&key)?;
            if self.0.digests.contains_key(&key) {
                return Err(Malformed(format!("{key} is set twice")));
            }
            self.0.set(key, Digest::of(&body), &body);
        }
        for key in part.removed {
            self.0.delta.removed.push(parse(&key)?);
        }
        if self.0.digests.len() + self.0.delta.removed.len() > MAX_RESOURCES {
            return Err(Malformed(format!("an update has more than {MAX_RESOURCES} resources")));
        }
        Ok((!part.more).then(|| std::mem::take(&mut self.0)))
    }
}

impl HeldResources {
    /// Adds a part, and returns the inventory if that was the last.
    ///
    /// Fails if there are more resources than a Gateway can have.
    pub fn add(&mut self, report: &Report) -> Result<Option<Inventory>, Malformed> {
        for generated::Held { key, digest } in &report.held {
            let digest = Digest::from_bytes(digest);
            let digest = digest.ok_or_else(|| Malformed(String::from("a digest must have 16 bytes")))?;
            self.0.insert(parse(key)?, digest);
        }
        if self.0.len() > MAX_RESOURCES {
            return Err(Malformed(format!("a Gateway has at most {MAX_RESOURCES} resources")));
        }
        Ok((!report.more).then(|| std::mem::take(&mut self.0)))
    }
}

/// Parses a key, which may be of a kind that this version does not know.
fn parse(key: &str) -> Result<ResourceKey, Malformed> {
    if key.len() > MAX_KEY_SIZE {
        return Err(Malformed(format!("a key is longer than {MAX_KEY_SIZE} bytes")));
    }
    Ok(String::from(key).into())
}
