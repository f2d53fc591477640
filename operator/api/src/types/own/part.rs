//! A part of a policy that can be unreadable while the rest is used.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::plain;

/// A `T`, or a value that cannot be parsed as one. The latter happens if the CRD is newer than the operator.
#[derive(Clone, Debug, PartialEq)]
pub enum Part<T> {
    /// The part has the expected form.
    Read(T),
    /// The part has an unknown field or value.
    Unreadable {
        /// The value as it was written.
        value: Value,
        /// The reason why the value cannot be parsed.
        why: String,
    },
}

impl<T> Part<T> {
    /// Returns the content. Fails with the reason if it is unreadable.
    pub fn read(&self) -> Result<&T, &str> {
        match self {
            Self::Read(content) => Ok(content),
            Self::Unreadable { why, .. } => Err(why),
        }
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Part<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        Ok(match T::deserialize(&value) {
            Ok(content) => Self::Read(content),
            Err(error) => Self::Unreadable { value, why: plain::message(&error) },
        })
    }
}

impl<T: Serialize> Serialize for Part<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Read(content) => content.serialize(serializer),
            Self::Unreadable { value, .. } => value.serialize(serializer),
        }
    }
}
