//! Tells whether JSON can be decoded, in one pass that builds no values.

use std::borrow::Cow;
use std::fmt;

use k8s_openapi::jiff::Timestamp;
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};

/// Maximum nesting of an object. serde_json allows 127 levels, including those of the list around it.
const MAX_DEPTH: usize = 100;

/// The position of a value in its JSON document. The items of a list have the `name` and `parent` of that list.
#[derive(Clone, Copy, Default)]
pub struct Place<'a> {
    /// The name of the mapping that has the field.
    pub parent: &'a str,
    /// The name of the field.
    pub name: &'a str,
    /// Number of mappings and lists around the value.
    pub depth: usize,
}

impl<'a> Place<'a> {
    /// Returns the position in the document of a field of this mapping.
    pub fn field(self, name: &'a str) -> Self {
        Self { parent: self.name, name, depth: self.depth + 1 }
    }

    /// Returns the position in the document of the items of this list.
    pub fn item(self) -> Self {
        Self { depth: self.depth + 1, ..self }
    }

    /// Returns whether Kubernetes has a timestamp in this field. The name alone does not tell: users choose some mappings' keys.
    pub fn has_time(self) -> bool {
        match self.parent {
            "metadata" => self.name.ends_with("Timestamp"),
            "managedFields" => self.name == "time",
            "conditions" | "series" | "status" => self.name.ends_with("Time"),
            "running" | "terminated" => self.name.ends_with("At"),
            "spec" => matches!(self.name, "acquireTime" | "renewTime"),
            "taints" => self.name == "timeAdded",
            _ => false,
        }
    }

    /// Returns whether a value can be decoded at this position. serde_json itself refuses huge numbers and broken escapes.
    pub fn accepts(self, json: &str) -> bool {
        self.deserialize(&mut serde_json::Deserializer::from_str(json)).is_ok()
    }
}

/// Returns whether serde_json takes a key for an instruction to parse its value once more.
pub fn is_reserved(key: &str) -> bool {
    key.starts_with("$serde_json::private::")
}

fn require<E: Error>(holds: bool) -> Result<(), E> {
    if holds { Ok(()) } else { Err(E::custom("cannot be decoded")) }
}

/// A key that is copied only if it has escapes.
#[derive(Deserialize)]
struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'de> DeserializeSeed<'de> for Place<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        require(self.depth <= MAX_DEPTH)?;
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Place<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("any value")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<(), A::Error> {
        while let Some(Key(name)) = fields.next_key()? {
            require(!is_reserved(&name))?;
            fields.next_value_seed(self.field(&name))?;
        }
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        while items.next_element_seed(self.item())?.is_some() {}
        Ok(())
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        require(!self.has_time() || text.parse::<Timestamp>().is_ok())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        Ok(())
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
}
