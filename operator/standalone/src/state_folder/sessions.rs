//! The stored secret of logins and of session persistence, from which keys are derived as the operator derives them. The keys of
//! QUIC's stateless resets are derived from it too.

use std::borrow::Cow;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::sync::Arc;

use aws_lc_rs::hmac;
use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use postern_config::{Config, ObjectKey, Secret};
use postern_controller::channel::{Keyless, SessionSecrets};
use serde::{Deserialize, Serialize};

use super::{StateError, StateFolder};

const FILE: &str = "sessions";

#[derive(Default, Deserialize, Serialize)]
struct Stored {
    secret: [u8; 32],
}

/// Session keys that are the same after a restart.
pub struct SessionKeys {
    secrets: SessionSecrets,
    reset_secret: Secret<Vec<u8>>,
}

impl SessionKeys {
    /// Reads the secret, or creates it.
    pub fn load(folder: &StateFolder) -> Result<Self, StateError> {
        let stored = match folder.read::<Stored>(FILE)? {
            Some(stored) => stored,
            None => {
                let mut new = Stored::default();
                SystemRandom::new().fill(&mut new.secret).map_err(|_| {
                    StateError::Io("create", folder.path_of(FILE), io::Error::other("no random numbers"))
                })?;
                folder.write(FILE, &new)?;
                new
            }
        };
        // The key for QUIC's stateless resets also depends on the file's ctime, which differs in each copy of the file. Otherwise
        // servers that run on copies of one state folder could reset each other's connections.
        let path = folder.path_of(FILE);
        let file = path.metadata().map_err(|error| StateError::Io("read", path, error))?;
        let label = format!("postern stateless resets {} {}", file.ctime(), file.ctime_nsec());
        let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &stored.secret), label.as_bytes());
        Ok(Self {
            secrets: SessionSecrets::new([(FILE.to_owned(), &stored.secret[..], true)]),
            reset_secret: Secret::new(derived.as_ref()),
        })
    }

    /// Returns the secret with which HTTP/3 clients are told that a crash has ended their connections.
    pub fn reset_secret(&self) -> Secret<Vec<u8>> {
        self.reset_secret.clone()
    }

    /// Returns the configuration of a Gateway with the keys that it needs.
    pub fn add_to(&self, gateway: &ObjectKey, config: &Arc<Config>) -> Arc<Config> {
        let keyless = Keyless::default().updated(Arc::clone(config));
        match self.secrets.add_to(gateway, &keyless) {
            Cow::Borrowed(_) => Arc::clone(config),
            Cow::Owned(config) => Arc::new(config),
        }
    }
}
