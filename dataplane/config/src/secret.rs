//! A wrapper for secret material that redacts itself when it is printed or serialized.

use std::cell::Cell;
use std::fmt;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

const REDACTED: &str = "[redacted]";

thread_local! {
    /// The number of secrets that were serialized inside [`with_secrets_exposed`], and `None` outside of it. serde has no other way
    /// to pass a mode to a field.
    static EXPOSED: Cell<Option<usize>> = const { Cell::new(None) };
}

/// A key, password or token. Give this type to every field of a configuration that holds one.
///
/// `Debug` and `Serialize` write `[redacted]`, so logs and dumps are safe without a list of fields. The value is serialized only
/// inside [`with_secrets_exposed`], which [`Resource::body`](crate::Resource::body) uses for the channel and the saved configuration.
#[derive(Clone, Eq, PartialEq)]
pub struct Secret<T>(T);

/// A secret that is text.
pub type SecretText = Secret<String>;

impl<T> Secret<T> {
    /// Wraps a value.
    pub fn new(value: impl Into<T>) -> Self {
        Self(value.into())
    }

    /// Returns the value, for the code that uses it. Never log the result.
    pub fn expose(&self) -> &T {
        &self.0
    }
}

/// Calls `serialize` while secrets on this thread are serialized with their values. Returns its result, and whether it met a secret.
pub fn with_secrets_exposed<R>(serialize: impl FnOnce() -> R) -> (R, bool) {
    /// Ends the exposure after a panic, too.
    struct Restore(Option<usize>);

    impl Drop for Restore {
        fn drop(&mut self) {
            EXPOSED.set(self.0.and(EXPOSED.get()));
        }
    }

    let restore = Restore(EXPOSED.get());
    let before = restore.0.or(Some(0));
    EXPOSED.set(before);
    let result = serialize();
    (result, EXPOSED.get() != before)
}

impl<T> fmt::Debug for Secret<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(REDACTED)
    }
}

impl<T: Serialize> Serialize for Secret<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(count) = EXPOSED.get() else { return serializer.serialize_str(REDACTED) };
        EXPOSED.set(Some(count + 1));
        self.0.serialize(serializer)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Secret<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // serde's own message would quote the value.
        T::deserialize(deserializer).map(Self).map_err(|_| Error::custom("a secret has the wrong format"))
    }
}
