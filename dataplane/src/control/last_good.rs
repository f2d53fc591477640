//! The last configuration served, kept in a file so that a restarted container serves before it reaches the
//! operator.
//!
//! Each line is an update with its checksum. The first leads from nothing to a configuration, and later ones are appended.
//!
//! The file contains private keys. It belongs on an in-memory volume and is readable by its owner only.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use postern_config::wire::ReceivedUpdate;
use postern_config::{Digest, Inventory, ResourceKey, Version, VersionedConfig};
use serde::{Deserialize, Serialize};

/// Starts each line. The number is the version of the format.
const MAGIC: &str = "postern-last-good 3 ";

/// Why a file is not used.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// It cannot be read.
    #[error("{0}")]
    Unreadable(#[from] io::Error),
    /// It has another format.
    #[error("it is not a configuration saved by this version")]
    Format,
    /// Its content does not match its checksum.
    #[error("its checksum does not match: it was truncated or changed")]
    Damaged,
}

/// Saves one configuration after the other to a file.
pub struct Journal {
    path: PathBuf,
    /// `None` at first, and after a write has failed.
    written: Option<Written>,
}

struct Written {
    file: File,
    config: VersionedConfig,
    /// Bytes that may be appended before the file is written anew: as many as its first line has.
    room: usize,
}

/// One line of the file.
#[derive(Serialize, Deserialize)]
struct Record {
    version: Version,
    /// The digest and the body of resources that changed; `None` for those that are gone.
    resources: BTreeMap<ResourceKey, Option<(Digest, String)>>,
    /// All that are refused.
    refused: BTreeMap<ResourceKey, String>,
}

impl Journal {
    /// Returns a journal whose first configuration replaces this file.
    pub fn new(path: PathBuf) -> Self {
        Self { path, written: None }
    }

    /// Saves a configuration. After a crash, the file has either this one or the one before.
    ///
    /// Fails if the file system does.
    pub fn save(
        &mut self,
        config: &VersionedConfig,
        refused: &BTreeMap<ResourceKey, String>,
    ) -> io::Result<()> {
        // Refused resources have no digest that would tell a change.
        let written =
            self.written.take().filter(|it| refused.is_empty() && !drops_secret(&it.config, config));
        if let Some(Written { mut file, config: before, room }) = written {
            let line = line(&before.inventory, config, refused)?;
            if let Some(room) = room.checked_sub(line.len()) {
                file.write_all(&line)?;
                self.written = Some(Written { file, config: config.clone(), room });
                return Ok(());
            }
        }
        let line = line(&Inventory::default(), config, refused)?;
        self.written =
            Some(Written { file: replace(&self.path, &line)?, config: config.clone(), room: line.len() });
        Ok(())
    }
}

/// Returns whether a secret is replaced or removed, which must not stay in an earlier line.
fn drops_secret(old: &VersionedConfig, new: &VersionedConfig) -> bool {
    let mut replaced = old.inventory.changes(&new.inventory).filter_map(|it| old.config.resource(it.key));
    replaced.any(|resource| resource.holds_secret())
}

/// Returns the line that leads from the resources `before` to a configuration.
fn line(
    before: &Inventory,
    config: &VersionedConfig,
    refused: &BTreeMap<ResourceKey, String>,
) -> io::Result<Vec<u8>> {
    let resources = before.changes(&config.inventory).map(|change| {
        let body = config.config.resource(change.key).map(|resource| resource.body());
        (change.key.clone(), change.new.copied().zip(body))
    });
    let record =
        Record { version: config.version.clone(), resources: resources.collect(), refused: refused.clone() };
    let mut line = serde_json::to_vec(&record)?;
    line.splice(..0, format!("{MAGIC}{} ", String::from(Digest::of(&line))).into_bytes());
    line.push(b'\n');
    Ok(line)
}

/// Replaces a file atomically, and leaves it open.
fn replace(path: &Path, content: &[u8]) -> io::Result<File> {
    let new = path.with_extension("new");
    // A leftover of an earlier run may have other permissions.
    match fs::remove_file(&new) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(&new, path)?;
    Ok(file)
}

/// Reads the file, as the update that leads from nothing to its last configuration; `None` if it does not exist.
///
/// Resources of another version are treated like those that the operator sends. A last line without its end is of a process that
/// was killed meanwhile, and is left out. Fails unless all others are intact: a partial configuration could route requests to the
/// wrong backend.
pub fn load(path: &Path) -> Result<Option<ReceivedUpdate>, LoadError> {
    let file = match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        read => read?,
    };
    let lines = file.split_inclusive(|byte| *byte == b'\n').filter_map(|line| line.strip_suffix(b"\n"));
    let mut records = lines.map(parse);
    let mut all = records.next().ok_or(LoadError::Damaged)??;
    for record in records {
        let Record { version, resources, refused } = record?;
        all.resources.extend(resources);
        (all.version, all.refused) = (version, refused);
    }
    // The resources can use its memory.
    drop(file);
    let mut update = ReceivedUpdate { version: Some(all.version), ..ReceivedUpdate::default() };
    for (key, resource) in all.resources {
        if let Some((digest, body)) = resource {
            update.set(key, digest, body.as_bytes());
        }
    }
    for (key, why) in all.refused {
        update.digests.entry(key.clone()).or_insert(Digest::REFUSED);
        update.refused.entry(key).or_insert(why);
    }
    Ok(Some(update))
}

fn parse(line: &[u8]) -> Result<Record, LoadError> {
    let line = str::from_utf8(line).map_err(|_| LoadError::Damaged)?;
    let (checksum, body) =
        line.strip_prefix(MAGIC).and_then(|rest| rest.split_once(' ')).ok_or(LoadError::Format)?;
    if checksum != String::from(Digest::of(body.as_bytes())) {
        return Err(LoadError::Damaged);
    }
    // The error of serde is dropped, because it may quote a key.
    serde_json::from_str(body).map_err(|_| LoadError::Format)
}
