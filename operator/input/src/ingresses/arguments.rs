//! Reads the command line of ingress-nginx from its container.

use k8s_openapi::api::core::v1::{Container, EnvVar};

/// The name of the program.
const PROGRAM: &str = "nginx-ingress-controller";
/// Flags that identify ingress-nginx if the container leaves the program's name to the entry point of its image.
const TYPICAL: [&str; 4] = ["configmap", "controller-class", "publish-service", "tcp-services-configmap"];

/// The flags without their dashes, in order, each with its last value. A flag without a value has `true`.
pub struct Arguments(Vec<(String, String)>);

impl Arguments {
    /// Reads the arguments of a container in a namespace; `None` if it does not run ingress-nginx.
    pub fn of(container: &Container, namespace: &str) -> Option<Self> {
        let words = || container.command.iter().chain(&container.args).flatten();
        let variables = container.env.as_deref().unwrap_or_default();
        let (mut rest, mut all) = (words().peekable(), Vec::<(String, String)>::new());
        while let Some(word) = rest.next() {
            let flag = word.trim_start_matches('-');
            if flag.is_empty() || flag.len() == word.len() {
                continue;
            }
            let (name, value) = match flag.split_once('=') {
                Some(both) => both,
                None => (flag, rest.next_if(|next| !next.starts_with('-')).map_or("true", String::as_str)),
            };
            all.retain(|(earlier, _)| earlier != name);
            all.push((name.into(), expanded(value, variables, namespace)));
        }
        let is_typical = all.iter().any(|(name, _)| TYPICAL.contains(&name.as_str()))
            && container.image.as_ref().is_some_and(|image| image.contains("nginx"));
        (is_typical || words().any(|word| word.rsplit('/').next() == Some(PROGRAM))).then_some(Self(all))
    }

    /// Returns all flags with their values.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// Returns the value of a flag, unless it is empty.
    pub fn get(&self, flag: &str) -> Option<&str> {
        self.iter().find(|(name, value)| *name == flag && !value.is_empty()).map(|(_, value)| value)
    }

    /// Returns whether a flag is true, in any spelling of Go.
    pub fn is_on(&self, flag: &str, default: bool) -> bool {
        self.get(flag).map_or(default, |value| ["1", "t", "T", "true", "True", "TRUE"].contains(&value))
    }
}

/// Replaces `$(NAME)` as kubelet does, as far as the manifest has the value.
fn expanded(value: &str, variables: &[EnvVar], namespace: &str) -> String {
    let known = |name: &str| {
        let variable = variables.iter().rfind(|variable| variable.name == name);
        let field = variable.and_then(|variable| variable.value_from.as_ref()?.field_ref.as_ref());
        let is_namespace =
            field.map_or(name == "POD_NAMESPACE", |field| field.field_path == "metadata.namespace");
        variable.and_then(|variable| variable.value.as_deref()).or(is_namespace.then_some(namespace))
    };
    let mut parts = value.split("$(");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let replaced = part.split_once(')').and_then(|(name, rest)| Some([known(name)?, rest]));
        text.extend(replaced.unwrap_or(["$(", part]));
    }
    text
}
