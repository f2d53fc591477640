//! The input of a conversion other than the Ingresses: options and access to the cluster's objects.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::ServiceSpec;
use postern_api::kinds::Kind;
use postern_config::ObjectKey;
use serde_json::Value;

use super::Capabilities;
use super::annotations::{boolean, is_unclear};
use super::controller::PROXIES_TRUSTED;
use crate::accepted::Accepted;

/// The objects that Ingresses and their annotations refer to.
pub trait Cluster {
    /// Returns a Service, if it is known. Only its ports, its type and its external name may be read.
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec>;
    /// Returns the data of a ConfigMap, if it is known.
    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>>;
    /// Returns an error message if a Secret is known to be missing. That is known only when Postern serves Ingresses directly.
    fn missing_secret(&self, _key: &ObjectKey) -> Option<String> {
        None
    }
}

/// A function that gets the kind and `spec` of a generated object, and fails with the reason if translation would refuse it.
pub type CheckSettings = fn(Kind, &Value) -> Result<(), String>;

/// The Gateways that the routes generated from Ingresses attach to.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Target {
    /// A new Gateway in each namespace that has a host.
    Gateways {
        /// The name that the Gateway has in each namespace.
        name: String,
    },
    /// One Gateway, to which each namespace adds its hosts with a ListenerSet.
    Shared {
        /// The namespace and name of the shared Gateway.
        gateway: ObjectKey,
        /// Whether the conversion also generates the Gateway.
        is_created: bool,
    },
    /// The existing Gateway that serves Ingresses directly, on its ports 80 and 443. The generated objects stay in memory, under
    /// names that no object in a cluster can have. No ReferenceGrant is generated.
    Live {
        /// The namespace and name of the Gateway that serves the Ingresses.
        gateway: ObjectKey,
        /// Whether there is a catch-all Ingress without a host. It must not get the requests for paths that a named host lacks.
        has_catch_all: bool,
    },
}

/// The settings of ingress-nginx, and the choices of which objects to generate from Ingresses.
#[derive(Clone, Debug)]
pub struct Options {
    /// The Gateways that the generated routes attach to.
    pub target: Target,
    /// The data of ingress-nginx's ConfigMap, without the keys that the administrator has told Postern to ignore.
    pub config_map: BTreeMap<String, String>,
    /// Whether ingress-nginx's ConfigMap was given. Otherwise, `config_map` is empty because nothing is known about it.
    pub knows_config_map: bool,
    /// The Secret of ingress-nginx's `--default-ssl-certificate`.
    pub default_certificate: Option<ObjectKey>,
    /// The Service of ingress-nginx's `--default-backend-service`, with its port.
    pub default_backend: Option<(ObjectKey, u16)>,
    /// The Service that runs the ModSecurity rules of Ingresses, with its port.
    pub firewall: Option<(ObjectKey, u16)>,
    /// The ConfigMap of ingress-nginx's `--tcp-services-configmap`.
    pub tcp_services: Option<ObjectKey>,
    /// The ConfigMap of ingress-nginx's `--udp-services-configmap`.
    pub udp_services: Option<ObjectKey>,
    /// Whether standard matches and filters are preferred, even where they handle some requests differently.
    pub is_portable: bool,
    /// Whether ingress-nginx's default behavior is converted too: the body limit, HSTS and headers such as `X-Real-IP`.
    pub has_defaults: bool,
    /// Whether a TrafficPolicy of the Gateway or of one of its listeners has `retry`.
    pub inherits_retry: bool,
    /// What the conversion may do, which depends on whether it writes manifests, and on the chart value `ingress.dropIn`.
    pub mode: Capabilities,
    /// The ConfigMap keys and snippet directives that the administrator tells Postern to ignore. They are reported as changed.
    pub waived: BTreeSet<String>,
    /// The keys in `waived` that were removed from `config_map`. [`Options::waiving`] sets this field and `waived`.
    pub waived_keys: BTreeSet<String>,
    /// Whether `ssl-passthrough` is applied, as with ingress-nginx's `--enable-ssl-passthrough`.
    pub has_passthrough: bool,
    /// Whether `ssl-passthrough` may bypass a host's access checks. It may only if ingress-nginx is known to have passthrough on.
    pub passthrough_skips_guards: bool,
    /// Whether ExternalName Services can be backends, as without ingress-nginx's `--disable-svc-external-name`.
    pub allows_external_names: bool,
    /// The default of `annotations-risk-level` in the installed release of ingress-nginx, if that is known to forbid anything.
    pub risk_level: Option<String>,
    /// Whether `use-forwarded-headers` sets the client's address even with `use-proxy-protocol`, unlike in older releases.
    pub reads_header_after_proxy_protocol: bool,
    /// Whether ingress-nginx's pods have files of their own for ModSecurity, which may make it block requests.
    pub has_modsecurity_files: bool,
    /// The Secrets of other namespaces that directly served Ingresses may not use, each with the referring Ingress's namespace.
    pub forbidden_secrets: BTreeSet<(String, ObjectKey)>,
    /// Translation's validation of generated objects. It is passed in, because the translation crate depends on this one.
    pub check_settings: CheckSettings,
    /// The cache of objects that have passed `check_settings` and validation, including those of earlier conversions.
    pub accepted: Accepted,
}

impl Options {
    /// Returns the options for an exact conversion of an ingress-nginx with default settings.
    pub fn new(target: Target, check_settings: CheckSettings) -> Self {
        let mode = match target {
            Target::Live { .. } => Capabilities::of_served(false),
            Target::Gateways { .. } | Target::Shared { .. } => Capabilities::of_manifests(false),
        };
        Self {
            target,
            config_map: BTreeMap::new(),
            knows_config_map: false,
            default_certificate: None,
            default_backend: None,
            firewall: None,
            tcp_services: None,
            udp_services: None,
            is_portable: false,
            has_defaults: true,
            inherits_retry: false,
            mode,
            waived: BTreeSet::new(),
            waived_keys: BTreeSet::new(),
            has_passthrough: true,
            passthrough_skips_guards: false,
            allows_external_names: true,
            risk_level: None,
            reads_header_after_proxy_protocol: true,
            has_modsecurity_files: false,
            forbidden_secrets: BTreeSet::new(),
            check_settings,
            accepted: Accepted::default(),
        }
    }

    /// Sets the ConfigMap keys and directives to ignore. The keys are removed from the ConfigMap, so that nothing can apply them.
    #[must_use]
    pub fn waiving(mut self, waived: BTreeSet<String>) -> Self {
        self.waived_keys.extend(waived.iter().filter(|key| self.config_map.remove(*key).is_some()).cloned());
        Self { waived, ..self }
    }

    /// Returns whether a cleartext request can count as HTTPS, because a load balancer reports that it has terminated TLS.
    pub(super) fn skips_redirects(&self) -> bool {
        self.is_on("use-forwarded-headers", false)
            || (!self.mode.writes_manifests && self.is_on("use-proxy-protocol", false))
    }

    /// Returns whether an annotation may name a Secret of another namespace because ingress-nginx's ConfigMap is unknown. Access
    /// still takes a ReferenceGrant, which only a user with RBAC permissions in that namespace can create.
    pub(super) fn shares_secrets(&self) -> bool {
        !self.knows_config_map
    }

    /// Fails with advice if annotations may not have snippets. As in ingress-nginx, a ConfigMap has to allow them.
    pub(super) fn permit_snippets(&self) -> Result<(), String> {
        let fix = "the ConfigMap does not allow snippets: set `allow-snippet-annotations` there, or remove the snippet";
        if self.is_on("allow-snippet-annotations", !self.knows_config_map) { Ok(()) } else { Err(fix.into()) }
    }

    /// Fails with advice if ingress-nginx takes the client's address from a header, and nothing confirms that the Gateway does
    /// too. The Gateway would then see the address of the load balancer for all clients.
    pub(super) fn know_client_address(&self) -> Result<(), String> {
        if self.mode.configures_gateway {
            return super::gateway::clients::check(self);
        }
        let may_be_on = |key: &&str| self.is_on(key, false) || self.setting(key).is_some_and(is_unclear);
        match ["use-forwarded-headers", "enable-real-ip"].into_iter().find(may_be_on) {
            Some(key) if !self.is_on(PROXIES_TRUSTED, false) => Err(format!(
                "the ConfigMap has `{key}`: set `dataPlane.trustedProxies` and `dataPlane.clientAddress` in the PosternParameters of \
                 the Gateway, and confirm that by adding `{PROXIES_TRUSTED}: \"true\"` to the ConfigMap"
            )),
            _ => Ok(()),
        }
    }

    /// Returns the value of a key of the ConfigMap, unless it is empty.
    pub(super) fn setting(&self, key: &str) -> Option<&str> {
        self.config_map.get(key).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// Returns whether a key of the ConfigMap is true.
    pub(super) fn is_on(&self, key: &str, default: bool) -> bool {
        self.setting(key).and_then(boolean).unwrap_or(default)
    }

    /// Returns whether a location is in one of the ConfigMap's lists of exemptions, which default to ACME challenges.
    pub(super) fn exempts(&self, key: &str, path: &str) -> bool {
        let list = self.config_map.get(key).map_or("/.well-known/acme-challenge", String::as_str);
        super::annotations::items(list).any(|prefix| path.starts_with(prefix))
    }
}

/// Returns whether the data of ingress-nginx's ConfigMap lets annotations name Secrets and ConfigMaps of other namespaces.
pub fn allows_other_namespaces(data: &BTreeMap<String, String>) -> bool {
    data.get("allow-cross-namespace-resources").is_some_and(|value| boolean(value.trim()) == Some(true))
}
