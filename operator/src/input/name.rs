//! Finds the Gateway that a command line names, with or without its namespace.

use std::fmt;
use std::str::FromStr;

use postern_config::ObjectKey;

use super::Input;
use super::folder::{Forgotten, forgotten_file};
use crate::output::failure::{Failure, Message};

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
pub fn parts(text: &str) -> Result<Vec<&str>, &'static str> {
    if forgotten_file(text) == Forgotten::Manifest {
        return Err("this is a file, not the name of an object");
    }
    let parts = Vec::from_iter(text.split('/'));
    if parts.iter().any(|part| ["", ".", ".."].contains(part)) {
        return Err("this is not the name of an object");
    }
    Ok(parts)
}

/// Returns a hint if a name that matches no object is that of a file or folder.
pub fn stray_path_hint(text: &str) -> Option<String> {
    (forgotten_file(text) >= Forgotten::Path)
        .then(|| format!("to read manifests from `{text}`, put -f before it"))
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
        if let Some(key) = self.key(option)? {
            return Ok(key);
        }
        let has_name = |key: &&ObjectKey| key.name == self.name;
        let mut found = Vec::from_iter(input.translation.plans.keys().filter(has_name));
        // `Input::plans` explains why these are not served.
        if found.is_empty() {
            let objects = &input.snapshot.objects;
            let invalid = objects.invalid.keys().filter(|(kind, _)| *kind == "Gateway").map(|(_, key)| key);
            found.extend(objects.gateways.keys().chain(invalid).find(has_name));
        }
        match found[..] {
            [key] => Ok(key.clone()),
            [] => Err(input.no_gateway(&self.name)),
            _ => {
                let names = Vec::from_iter(found.iter().map(|key| format!("`{key}`"))).join(", ");
                let fact = format!("several namespaces have a Gateway `{}`", self.name);
                Err(Failure::Usage(Message::new(fact).hint(format!("choose one of {names}"))))
            }
        }
    }
}
