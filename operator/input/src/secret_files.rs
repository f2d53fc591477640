//! Entries of Secrets that `--secret` takes from files.

use std::fmt;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;

use k8s_openapi::ByteString;
use postern_config::ObjectKey;
use postern_translate::kinds::ObjectSet;

use super::file::{io_message, too_large};

/// The size limit of a `--secret` file. A whole Secret of Kubernetes is no larger.
const MAX_SECRET_BYTES: u64 = 1 << 20;

/// A `--secret NAMESPACE/NAME:KEY=FILE` argument, with the content of the file.
#[derive(Clone)]
pub struct SecretFile {
    secret: ObjectKey,
    key: String,
    /// The file.
    pub path: PathBuf,
    /// The content that the file had when it was last read.
    pub content: Vec<u8>,
}

impl FromStr for SecretFile {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let form = "use NAMESPACE/NAME:KEY=FILE, for example default/shop:tls.crt=fullchain.pem";
        let (entry, path) = text.split_once('=').ok_or(form)?;
        let (secret, key) = entry.split_once(':').ok_or(form)?;
        let secret = secret.parse().map_err(|_| form)?;
        if key.is_empty() || !key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte)) {
            return Err("a key has only letters, digits, `-`, `_` and `.`".into());
        }
        let content = read(Path::new(path))?;
        Ok(Self { secret, key: key.into(), path: path.into(), content })
    }
}

impl fmt::Debug for SecretFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}={}", self.secret, self.key, self.path.display())
    }
}

impl SecretFile {
    /// Sets the file's content as an entry of the Secret, and creates the Secret unless the manifests have it.
    pub fn add_to(&self, objects: &mut ObjectSet) {
        let mut secret = Arc::unwrap_or_clone(objects.secrets.get(&self.secret).cloned().unwrap_or_default());
        secret.metadata.namespace = Some(self.secret.namespace.clone());
        secret.metadata.name = Some(self.secret.name.clone());
        if let Some(texts) = &mut secret.string_data {
            texts.remove(&self.key);
        }
        secret.data.get_or_insert_default().insert(self.key.clone(), ByteString(self.content.clone()));
        objects.secrets.insert(self.secret.clone(), Arc::new(secret));
    }
}

/// Reads a file, which may be binary. A text loses its byte order mark.
pub fn read(path: &Path) -> Result<Vec<u8>, String> {
    let cannot = |error: io::Error| format!("cannot read `{}`: {}", path.display(), io_message(&error));
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(MAX_SECRET_BYTES + 1).read_to_end(&mut bytes))
        .map_err(cannot)?;
    if bytes.len() as u64 > MAX_SECRET_BYTES {
        return Err(cannot(too_large(MAX_SECRET_BYTES)));
    }
    Ok(match String::from_utf8(bytes) {
        Ok(text) => text.trim_start_matches('\u{feff}').into(),
        Err(binary) => binary.into_bytes(),
    })
}
