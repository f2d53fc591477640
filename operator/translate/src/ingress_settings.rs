//! The settings that replace the command-line flags of ingress-nginx, and the IngressClasses that they make ours.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{IngressClassParametersReference, IngressClassSpec};
use postern_api::ingress::{CONTROLLER, IS_DEFAULT, NGINX_CLASS, NGINX_CONTROLLER, SELECTED_BY, controller};
use postern_api::kinds::{Kind, Objects};
use postern_api::types::{GROUP, IngressClass};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::allows_other_namespaces;

const CROSS_NAMESPACE: &str = "allow-cross-namespace-resources";
/// The switches of ingress-nginx's ConfigMap that were on by default, each with the first version in which it is off.
const FORMERLY_ON: [(&str, NginxVersion); 2] =
    [("allow-snippet-annotations", NginxVersion::new(1, 9)), (CROSS_NAMESPACE, NginxVersion::new(1, 12))];

/// A version of ingress-nginx. Patch releases change no defaults.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct NginxVersion {
    major: u32,
    minor: u32,
}

impl NginxVersion {
    /// Returns the version `major.minor`.
    pub const fn new(major: u32, minor: u32) -> Self {
        Self { major, minor }
    }
}

impl FromStr for NginxVersion {
    type Err = &'static str;

    /// Parses `v1.11`, `1.11.8` or `v1.11.8-hardened1`. Fails with a message that names the fix.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut numbers = text.trim_start_matches('v').split(['.', '-']).map(str::parse);
        match (numbers.next(), numbers.next()) {
            (Some(Ok(major @ 0..=1)), Some(Ok(minor))) => Ok(Self { major, minor }),
            _ => Err("use the version of the controller, such as v1.11, and not that of its chart"),
        }
    }
}

impl fmt::Display for NginxVersion {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "v{}.{}", self.major, self.minor)
    }
}

/// How the annotations of ingress-nginx are applied.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Annotations {
    /// Whether Postern is a drop-in for ingress-nginx. The namespaces of Ingresses are then not isolated from each other.
    pub is_drop_in: bool,
    /// The ConfigMap keys, directives and annotations that the administrator has allowed Postern to ignore.
    pub waived: BTreeSet<String>,
    /// The settings of the IngressClasses that have none of their own. The Gateway named here serves the classes of
    /// ingress-nginx.
    pub common: ClassSettings,
    /// The complete settings of each class that has its own, by name.
    pub classes: BTreeMap<String, ClassSettings>,
}

/// The settings of one installation of ingress-nginx.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct ClassSettings {
    /// The Gateway that serves the class, whatever the IngressClass says.
    pub gateway: Option<ObjectKey>,
    /// The ConfigMap with the settings for all Ingresses of the class.
    pub config_map: Option<ObjectKey>,
    /// The Service and its port for the requests that no Ingress matches.
    pub default_backend: Option<(ObjectKey, u16)>,
    /// The Service and its port that run the ModSecurity rules of Ingresses.
    pub firewall: Option<(ObjectKey, u16)>,
    /// The Secret with the certificate for the hosts that have none.
    pub default_certificate: Option<ObjectKey>,
    /// Whether `ssl-passthrough` is applied, which it is by default.
    pub has_passthrough: Option<bool>,
    /// Whether the class serves the Ingresses that name no class. By default, the IngressClass's annotation decides.
    pub has_classless: Option<bool>,
    /// The value of `kubernetes.io/ingress.class` that selects the class, if not the class's name. Empty matches nothing.
    pub class_annotation: Option<String>,
    /// Whether Ingresses with a `defaultBackend` are served, which they are by default.
    pub allows_catch_all: Option<bool>,
    /// Whether ExternalName Services can be backends, which they can by default.
    pub allows_external_names: Option<bool>,
    /// The ConfigMap with the TCP services.
    pub tcp_services: Option<ObjectKey>,
    /// The ConfigMap with the UDP services.
    pub udp_services: Option<ObjectKey>,
    /// The Service whose addresses are written into the status of Ingresses, instead of the Gateway's addresses.
    pub publish_service: Option<ObjectKey>,
    /// Fixed addresses for the status of Ingresses. They override both `publish_service` and the Gateway's addresses.
    pub publish_addresses: Vec<String>,
    /// Whether the statuses of Ingresses are written, which they are by default.
    pub updates_status: Option<bool>,
    /// The health check path that responds with 200 on unknown hosts, if it is not `/healthz`.
    pub health_check_path: Option<String>,
    /// The version of ingress-nginx, which decides the defaults of its ConfigMap.
    pub version: Option<NginxVersion>,
    /// The default of `annotations-risk-level`, which overrides the default of `version`.
    pub risk_level: Option<String>,
    /// Whether the pods of ingress-nginx have their own ModSecurity files, whose rules may block requests.
    pub has_modsecurity_files: Option<bool>,
}

impl ClassSettings {
    /// Returns these settings, with the values of `other` for the fields that are unset.
    #[must_use]
    pub fn or(self, other: &Self) -> Self {
        let other = other.clone();
        Self {
            gateway: self.gateway.or(other.gateway),
            config_map: self.config_map.or(other.config_map),
            default_backend: self.default_backend.or(other.default_backend),
            firewall: self.firewall.or(other.firewall),
            default_certificate: self.default_certificate.or(other.default_certificate),
            tcp_services: self.tcp_services.or(other.tcp_services),
            udp_services: self.udp_services.or(other.udp_services),
            publish_service: self.publish_service.or(other.publish_service),
            health_check_path: self.health_check_path.or(other.health_check_path),
            version: self.version.or(other.version),
            class_annotation: self.class_annotation.or(other.class_annotation),
            risk_level: self.risk_level.or(other.risk_level),
            has_modsecurity_files: self.has_modsecurity_files.or(other.has_modsecurity_files),
            has_passthrough: self.has_passthrough.or(other.has_passthrough),
            has_classless: self.has_classless.or(other.has_classless),
            allows_catch_all: self.allows_catch_all.or(other.allows_catch_all),
            allows_external_names: self.allows_external_names.or(other.allows_external_names),
            updates_status: self.updates_status.or(other.updates_status),
            publish_addresses: if self.publish_addresses.is_empty() {
                other.publish_addresses
            } else {
                self.publish_addresses
            },
        }
    }

    /// Returns the default of ingress-nginx's `annotations-risk-level`: the configured one, or else `High` from version 1.12 on.
    /// `None` for an unknown version, and for older ones, whose default allows all annotations.
    pub fn default_risk_level(&self) -> Option<String> {
        let is_strict = self.version >= Some(NginxVersion::new(1, 12));
        self.risk_level.clone().or_else(|| is_strict.then(|| "High".into()))
    }

    /// Returns whether `use-forwarded-headers` takes the client's address from a header even behind the PROXY protocol, as it
    /// does since version 1.13.
    pub(crate) fn reads_header_after_proxy_protocol(&self) -> bool {
        self.version.is_none_or(|own| own >= NginxVersion::new(1, 13))
    }

    /// Returns the switches of the ConfigMap that are on by default only because the version of ingress-nginx is old.
    fn formerly_on(&self) -> impl Iterator<Item = &'static str> {
        let applies = |(_, end): &(&str, NginxVersion)| self.version.is_some_and(|own| own < *end);
        FORMERLY_ON.into_iter().filter(applies).map(|(key, _)| key)
    }

    /// Returns the data of ingress-nginx's ConfigMap, with the switches added that an old version turns on by default.
    pub(crate) fn with_defaults(&self, mut data: BTreeMap<String, String>) -> BTreeMap<String, String> {
        for key in self.formerly_on() {
            data.entry(key.into()).or_insert_with(|| "true".into());
        }
        data
    }

    /// Returns whether annotations may name Secrets and ConfigMaps of other namespaces, given the data of the ConfigMap.
    pub(crate) fn opens_namespaces(&self, data: Option<&BTreeMap<String, String>>) -> bool {
        match data.filter(|data| data.contains_key(CROSS_NAMESPACE)) {
            Some(data) => allows_other_namespaces(data),
            None => self.formerly_on().any(|key| key == CROSS_NAMESPACE),
        }
    }
}

impl Annotations {
    /// Returns the settings of all classes.
    pub fn all(&self) -> impl Iterator<Item = &ClassSettings> {
        self.classes.values().chain([&self.common])
    }

    /// Returns the ConfigMaps of all classes.
    pub fn config_maps(&self) -> BTreeSet<&ObjectKey> {
        self.all().filter_map(|class| class.config_map.as_ref()).collect()
    }

    /// Returns the settings of a class.
    pub fn of_class(&self, name: &str) -> &ClassSettings {
        self.classes.get(name).unwrap_or(&self.common)
    }

    /// Returns the effective IngressClasses: a class to which the settings give a Gateway is ours. Such a class need not exist,
    /// so that Ingresses are still served when the release of ingress-nginx is deleted with its class.
    pub fn adopt(&self, given: &Objects<IngressClass>) -> Objects<IngressClass> {
        let of_nginx = given.iter().filter(|(_, class)| controller(class) == NGINX_CONTROLLER);
        let missing = (!given.contains_key(&ObjectKey::new("", NGINX_CLASS))).then_some(NGINX_CLASS);
        let names = of_nginx.map(|(key, _)| key.name.as_str()).chain(missing);
        let mut all = given.clone();
        for name in names.chain(self.classes.keys().map(String::as_str)) {
            let ClassSettings { gateway: Some(gateway), class_annotation, .. } = self.of_class(name) else {
                continue;
            };
            let key = ObjectKey::new("", name);
            let mut class = given.get(&key).map(|class| IngressClass::clone(class)).unwrap_or_default();
            (class.metadata.name, class.spec) = (Some(name.into()), Some(served_by(gateway)));
            if let Some(value) = class_annotation {
                class.metadata.annotations.get_or_insert_default().insert(SELECTED_BY.into(), value.clone());
            }
            all.insert(key, Arc::new(class));
        }
        let has_default = self.classes.values().any(|class| class.has_classless == Some(true));
        for (key, class) in &all.clone() {
            let Some(is_default) = self.of_class(&key.name).has_classless.or(has_default.then_some(false))
            else {
                continue;
            };
            let mut class = IngressClass::clone(class);
            class
                .metadata
                .annotations
                .get_or_insert_default()
                .insert(IS_DEFAULT.into(), is_default.to_string());
            all.insert(key.clone(), Arc::new(class));
        }
        all
    }
}

fn served_by(gateway: &ObjectKey) -> IngressClassSpec {
    let parameters = IngressClassParametersReference {
        api_group: Some(GROUP.into()),
        kind: Kind::Gateway.into(),
        name: gateway.name.clone(),
        namespace: Some(gateway.namespace.clone()),
        scope: Some("Namespace".into()),
    };
    IngressClassSpec { controller: Some(CONTROLLER.into()), parameters: Some(parameters) }
}
