//! Finds the Gateway or other objects that a command line names, with or without their namespace.

use std::fmt;
use std::str::FromStr;

use postern_config::ObjectKey;
use postern_output::failure::{Failure, Message};
use postern_translate::kinds::Kind;

use super::Input;
use super::folder::{Forgotten, forgotten_file};

/// A `[NAMESPACE/]NAME` argument.
#[derive(Clone, Debug)]
pub struct GatewayName {
    namespace: Option<String>,
    name: String,
}

impl FromStr for GatewayName {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match parts(text)?[..] {
            [name] => Ok(Self { namespace: None, name: name.into() }),
            [namespace, name] => Ok(Self { namespace: Some(namespace.into()), name: name.into() }),
            _ => Err("use NAME or NAMESPACE/NAME"),
        }
    }
}

impl fmt::Display for GatewayName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.namespace.iter().try_for_each(|namespace| write!(f, "{namespace}/"))?;
        f.write_str(&self.name)
    }
}

/// Splits the name of an object at its slashes. Fails if a part is empty, or if it is a manifest file that lacks its `-f`.
fn parts(text: &str) -> Result<Vec<&str>, &'static str> {
    if forgotten_file(text) == Forgotten::Manifest {
        return Err("this is a file, not the name of an object");
    }
    let parts = Vec::from_iter(text.split('/'));
    if parts.iter().any(|part| ["", ".", ".."].contains(part)) {
        return Err("this is not the name of an object");
    }
    Ok(parts)
}

impl GatewayName {
    /// Returns the Gateway if this name or `--namespace` gives its namespace. Fails if they disagree.
    pub fn key(&self, option: Option<&str>) -> Result<Option<ObjectKey>, Failure> {
        match (self.namespace.as_deref(), option) {
            (Some(own), Some(option)) if own != option => {
                let fact = format!("Gateway `{self}` is not in namespace `{option}`");
                Err(Failure::Usage(Message::new(fact).hint("leave out --namespace")))
            }
            (own, option) => {
                Ok(own.or(option).map(|namespace| ObjectKey::new(namespace, self.name.as_str())))
            }
        }
    }

    /// Returns the Gateway. Without a namespace, it is the only one of this name, and it is an error if there are more or none.
    pub fn find(&self, input: &Input, option: Option<&str>) -> Result<ObjectKey, Failure> {
        // The Gateway may be outside of `--namespace`, since routes can attach to the Gateways of other namespaces.
        let is_named = |key: &&ObjectKey| {
            key.name == self.name && self.namespace.as_ref().is_none_or(|own| *own == key.namespace)
        };
        if let [only] = Vec::from_iter(input.translation.plans.keys().filter(is_named))[..] {
            return Ok(only.clone());
        }
        self.key(option)?.map_or_else(|| Ok(input.gateway_named(&self.name)?), Ok)
    }
}

/// An argument that names objects, split at its slashes.
///
/// `gateway/web` can be a kind and a name, or a namespace and a name. It selects both, since `gateway` is a common namespace.
#[derive(Clone, Debug)]
pub struct Selector(Vec<String>);

impl FromStr for Selector {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parts = parts(text)?;
        if parts.len() > 3 {
            return Err("use NAME, NAMESPACE/NAME, KIND, KIND/NAME or KIND/NAMESPACE/NAME");
        }
        Ok(Self(parts.into_iter().map(String::from).collect()))
    }
}

impl Selector {
    /// Returns whether the selector matches an object.
    pub fn matches(&self, kind: Kind, key: &ObjectKey) -> bool {
        match &self.0[..] {
            [word] => *word == key.name || is_kind(word, kind),
            [first, name] => *name == key.name && (*first == key.namespace || is_kind(first, kind)),
            [word, namespace, name] => {
                is_kind(word, kind) && (namespace, name) == (&key.namespace, &key.name)
            }
            _ => false,
        }
    }

    /// Returns whether the selector is nothing but the name of this kind.
    pub fn is_kind(&self, kind: Kind) -> bool {
        matches!(&self.0[..], [word] if is_kind(word, kind))
    }

    /// Returns the selector `self/other`.
    pub fn join(&self, other: &Self) -> Self {
        Self([&self.0[..], &other.0].concat())
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("/"))
    }
}

fn is_kind(word: &str, kind: Kind) -> bool {
    word.eq_ignore_ascii_case(kind.as_str()) || word.eq_ignore_ascii_case(&kind.plural())
}
