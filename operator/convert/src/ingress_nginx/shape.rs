//! The shape of a directly served Ingress: a copy with placeholders for its namespace, name, hosts, Services and Secrets.
//! Thousands of Ingresses may have the same shape, which is then converted only once.
//!
//! An Ingress has a shape only if its conversion cannot depend on how those names are spelled. Conversion code that compares a
//! name with a text, or takes it apart, has to be covered by [`examines_names`] or [`mentions`].

use k8s_openapi::api::networking::v1::Ingress;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use super::Options;
use super::annotations::PREFIX;
use super::others::{self, Place};
use crate::accepted::is_label;

/// The prefix of each placeholder for a name in an Ingress. Two digits follow.
const PLACEHOLDER: &str = "placeholder--";
/// The most names, such as hosts and Services, that an Ingress may have for them to be replaced by two-digit placeholders.
const MAX_NAMES: usize = 100;

/// What a name in an Ingress names, such as a namespace or a host. The converter never compares names of different roles.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
enum Role {
    Namespace,
    Ingress,
    Host,
    Service,
    Secret,
}

/// An Ingress with placeholders, and the names that they stand for.
pub struct Shape {
    /// The Ingress with placeholders in place of its names. The placeholders sort as the names do.
    pub ingress: Ingress,
    names: Vec<(Role, String)>,
}

impl Shape {
    /// Replaces the names in an Ingress, such as its namespace and hosts, by placeholders. The Ingress must be converted alone,
    /// without others. Returns `None` if its conversion may depend on the real names.
    pub fn of(given: &Ingress, options: &Options) -> Option<Self> {
        let annotations = given.metadata.annotations.iter().flatten();
        let own = annotations.clone().filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?, value)));
        // Skip the log formats: their variables, such as `$host`, are read by data planes and do not affect the conversion.
        let global = options.config_map.iter().filter(|(key, _)| !key.starts_with("log-format"));
        let services = options.default_backend.iter().chain(&options.firewall);
        let settings = own.chain(global.map(|(key, value)| (key.as_str(), value)));
        let settings = settings.chain(services.map(|(service, _)| ("service", &service.namespace)));
        let settings = Vec::from_iter(settings.map(|(key, value)| (key, value.to_ascii_lowercase())));
        if options.mode.writes_manifests
            || !options.forbidden_secrets.is_empty()
            || settings.iter().any(|(key, value)| examines_names(key, value))
        {
            return None;
        }
        let read = annotations.filter(|(name, value)| others::place(name, value) != Some(Place::Bookkeeping));
        let metadata = ObjectMeta {
            namespace: given.metadata.namespace.clone(),
            name: given.metadata.name.clone(),
            annotations: Some(read.map(|(name, value)| (name.clone(), value.clone())).collect()),
            ..ObjectMeta::default()
        };
        let mut ingress = Ingress { metadata, spec: given.spec.clone(), status: None };
        let mut places = names_in(&mut ingress).filter(|all| all.len() <= MAX_NAMES)?;
        places.sort_unstable();
        let mut names = Vec::new();
        for (role, name) in places {
            let is_compared = matches!(role, Role::Namespace | Role::Service);
            if !is_ordinary(role, name)
                || is_compared && settings.iter().any(|(_, value)| mentions(value, name))
            {
                return None;
            }
            names.push((role, std::mem::take(name)));
            names.dedup();
            *name = format!("{PLACEHOLDER}{:02}", names.len() - 1);
        }
        Some(Self { ingress, names })
    }

    /// Replaces each placeholder in `text` by the real name from the Ingress, such as its namespace or host.
    pub fn restore(&self, text: &mut String) {
        let mut parts = text.split(PLACEHOLDER);
        let mut restored = String::with_capacity(text.len());
        restored.extend(parts.next());
        for part in parts {
            match part.get(..2).and_then(|digits| self.names.get(digits.parse::<usize>().ok()?)) {
                Some((_, name)) => restored.extend([name.as_str(), &part[2..]]),
                None => restored.extend([PLACEHOLDER, part]),
            }
        }
        *text = restored;
    }
}

/// Returns whether an annotation or a ConfigMap key makes the conversion depend on an Ingress's real names, as a value with
/// `$host` or `$service_name` does.
fn examines_names(key: &str, value: &str) -> bool {
    key.ends_with("snippet")
        || ["from-to-www-redirect", "server-alias"].contains(&key)
        || value.contains('$') && (value.contains("host") || value.contains("name"))
        || value.contains(PLACEHOLDER)
}

/// Returns whether a value may refer to a namespace or a Service.
fn mentions(value: &str, name: &str) -> bool {
    value.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-').any(|word| word == name)
}

/// Returns whether a name is valid wherever a placeholder is, and has no special meaning.
fn is_ordinary(role: Role, name: &str) -> bool {
    let longest = match role {
        Role::Namespace | Role::Service => return is_label(name),
        Role::Ingress => 63,
        Role::Host | Role::Secret => 253,
    };
    name.len() <= longest && name.split('.').all(is_label)
}

/// Returns all names in an Ingress; `None` if the Ingress has no name or namespace, or has a backend that is not a Service.
fn names_in(Ingress { metadata, spec, .. }: &mut Ingress) -> Option<Vec<(Role, &mut String)>> {
    let spec = spec.as_mut()?;
    let mut all =
        vec![(Role::Namespace, metadata.namespace.as_mut()?), (Role::Ingress, metadata.name.as_mut()?)];
    let mut backends = Vec::from_iter(&mut spec.default_backend);
    for rule in spec.rules.iter_mut().flatten() {
        all.extend(rule.host.as_mut().map(|host| (Role::Host, host)));
        backends.extend(rule.http.iter_mut().flat_map(|http| &mut http.paths).map(|path| &mut path.backend));
    }
    for backend in backends {
        all.push((Role::Service, &mut backend.service.as_mut()?.name));
    }
    for entry in spec.tls.iter_mut().flatten() {
        all.extend(entry.hosts.iter_mut().flatten().map(|host| (Role::Host, host)));
        all.extend(entry.secret_name.as_mut().map(|name| (Role::Secret, name)));
    }
    Some(all)
}
