//! The options for the annotations of Ingresses, which `postern operator` shares with commands such as `route` and `lint`.

use std::net::IpAddr;

use clap::{ArgGroup, Args};
use postern_config::{Hostname, ObjectKey};
use postern_translate::snapshot::{self, ClassSettings};

use super::{object, service_port};

/// The clap group of the options that turn Ingresses on.
pub const WITH_INGRESSES: &str = "with_ingresses";
/// The clap group of the options that turn the annotations of Ingresses on.
const WITH_ANNOTATIONS: &str = "with_annotations";

/// The options for the annotations of Ingresses. They need an option `--ingress` beside them.
#[derive(Args, Clone, Debug, Default)]
#[command(group(ArgGroup::new(WITH_INGRESSES).args(["ingress", "ingress_drop_in"]).multiple(true)))]
#[command(group(ArgGroup::new(WITH_ANNOTATIONS).args(["ingress_annotations", "ingress_drop_in"]).multiple(true)))]
pub struct Annotations {
    /// Apply the annotations and the defaults of ingress-nginx to Ingresses, as `from-ingress` converts them
    #[arg(long, requires = WITH_INGRESSES)]
    pub ingress_annotations: bool,
    /// Behave as ingress-nginx does, and let its ConfigMap set the parameters of the Gateway. This gives up the isolation between the
    /// namespaces of Ingresses. It implies --ingress and --ingress-annotations
    #[arg(long)]
    pub ingress_drop_in: bool,
    /// ConfigMap with ingress-nginx's settings for all Ingresses. While it is missing, they respond with 500
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = object, requires = WITH_ANNOTATIONS)]
    ingress_config_map: Option<ObjectKey>,
    /// Service that gets the requests that no Ingress matches
    #[arg(long, value_name = "NAMESPACE/NAME:PORT", value_parser = service_port, requires = WITH_ANNOTATIONS)]
    ingress_default_backend: Option<(ObjectKey, u16)>,
    /// Service that runs the blocking ModSecurity rules of Ingresses. Without it, their paths respond with 500
    #[arg(long, value_name = "NAMESPACE/NAME:PORT", value_parser = service_port, requires = WITH_ANNOTATIONS)]
    pub ingress_firewall: Option<(ObjectKey, u16)>,
    /// Serve this IngressClass, whatever its controller is, with settings of its own, as in
    /// `internal,gateway=edge/internal,config-map=edge/internal`. Can be repeated
    #[arg(long, value_name = "NAME,KEY=VALUE,...", value_parser = class, requires = "ingress_drop_in")]
    ingress_class: Vec<(String, ClassSettings)>,
    /// Serve Ingresses without this key of the ConfigMap, directive of snippets, or unsupported annotation with its prefix, even if
    /// it keeps clients out. Can be repeated
    #[arg(long, value_name = "NAME", value_parser = waived, value_delimiter = ',', requires = WITH_ANNOTATIONS)]
    ingress_waive: Vec<String>,
}

impl Annotations {
    /// Returns options with `--ingress-drop-in` that serve only the given IngressClasses. Of `self`, only
    /// `--ingress-waive` is kept.
    pub fn only_for(&self, ingress_class: Vec<(String, ClassSettings)>) -> Self {
        let ingress_waive = self.ingress_waive.clone();
        Self { ingress_drop_in: true, ingress_class, ingress_waive, ..Self::default() }
    }

    /// Returns the settings with which annotations are translated, or `None` if annotations are turned off. `gateway` and
    /// `certificate` are the values of `--ingress-gateway` and `--ingress-default-certificate`.
    pub fn translation(
        &self,
        gateway: Option<&ObjectKey>,
        certificate: Option<&ObjectKey>,
    ) -> Option<snapshot::Annotations> {
        let common = ClassSettings {
            gateway: gateway.filter(|_| self.ingress_drop_in).cloned(),
            config_map: self.ingress_config_map.clone(),
            default_backend: self.ingress_default_backend.clone(),
            firewall: self.ingress_firewall.clone(),
            default_certificate: certificate.filter(|_| self.ingress_drop_in).cloned(),
            ..ClassSettings::default()
        };
        // An `--ingress-class` inherits the common settings except the Gateway, which could make an internal
        // class's hosts public.
        let inherited = ClassSettings { gateway: None, ..common.clone() };
        let classes = self.ingress_class.iter().cloned().map(|(name, own)| (name, own.or(&inherited)));
        let (classes, waived) = (classes.collect(), self.ingress_waive.iter().cloned().collect());
        let settings = snapshot::Annotations { is_drop_in: self.ingress_drop_in, waived, common, classes };
        (self.ingress_annotations || self.ingress_drop_in).then_some(settings)
    }
}

/// Reads a value of `--ingress-waive`: the name of a ConfigMap key, an nginx directive or an annotation.
fn waived(text: &str) -> Result<String, &'static str> {
    let is_name =
        !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte));
    is_name.then(|| text.into()).ok_or("use one name, such as sub_filter or enable-modsecurity")
}

/// Reads IP addresses and hostnames with spaces between them.
pub fn addresses(text: &str) -> Result<Vec<String>, &'static str> {
    let is_address = |word: &str| {
        word.parse::<IpAddr>().is_ok() || word.parse::<Hostname>().is_ok_and(|host| !host.is_wildcard())
    };
    let all = Vec::from_iter(text.split_whitespace().map(str::to_ascii_lowercase));
    let is_valid = !all.is_empty() && all.iter().all(|word| is_address(word));
    is_valid.then_some(all).ok_or("use IP addresses or hostnames, with spaces between them")
}

/// Reads a path that needs no escapes.
pub fn plain_path(text: &str) -> Result<String, &'static str> {
    let is_segment = |part: &str| {
        !["", ".", ".."].contains(&part)
            && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte))
    };
    let is_path = text.strip_prefix('/').is_some_and(|rest| rest.split_terminator('/').all(is_segment));
    is_path.then(|| text.into()).ok_or("use a path of letters, digits and -_.~, such as /healthz")
}

/// Reads `NAME,KEY=VALUE,...`.
fn class(text: &str) -> Result<(String, ClassSettings), String> {
    let mut parts = text.split(',');
    let name = parts.next().filter(|name| !name.is_empty() && !name.contains(['=', ' ']));
    let name = name.ok_or("begin with the name of the IngressClass, as in nginx,gateway=edge/web")?;
    let mut settings = ClassSettings::default();
    for part in parts {
        let (key, value) = part.split_once('=').ok_or_else(|| format!("`{part}`: use KEY=VALUE"))?;
        set(&mut settings, key, value).map_err(|fix| format!("`{key}`: {fix}"))?;
    }
    Ok((name.into(), settings))
}

fn set(class: &mut ClassSettings, key: &str, value: &str) -> Result<(), &'static str> {
    let boolean = || value.parse::<bool>().map_err(|_| "use true or false");
    match key {
        "gateway" => class.gateway = Some(object(value)?),
        "config-map" => class.config_map = Some(object(value)?),
        "default-backend" => class.default_backend = Some(service_port(value)?),
        "firewall" => class.firewall = Some(service_port(value)?),
        "default-certificate" => class.default_certificate = Some(object(value)?),
        "ssl-passthrough" => class.has_passthrough = Some(boolean()?),
        "without-class" => class.has_classless = Some(boolean()?),
        "class-annotation" => class.class_annotation = Some(value.into()),
        "version" => class.version = Some(value.parse()?),
        "catch-all" => class.allows_catch_all = Some(boolean()?),
        "external-names" => class.allows_external_names = Some(boolean()?),
        "tcp-services" => class.tcp_services = Some(object(value)?),
        "udp-services" => class.udp_services = Some(object(value)?),
        "publish-service" => class.publish_service = Some(object(value)?),
        "publish-status-address" => class.publish_addresses = addresses(value)?,
        "update-status" => class.updates_status = Some(boolean()?),
        "modsecurity-files" => class.has_modsecurity_files = Some(boolean()?),
        "risk-level" if ["Low", "Medium", "High", "Critical"].contains(&value) => {
            class.risk_level = Some(value.into())
        }
        "risk-level" => return Err("use Low, Medium, High or Critical"),
        "health-check-path" => class.health_check_path = Some(plain_path(value)?),
        _ => {
            return Err(
                "use one of the keys gateway, config-map, default-backend, default-certificate, ssl-passthrough, without-class, \
                 class-annotation, catch-all, external-names, version, risk-level, modsecurity-files, firewall, \
                 tcp-services, udp-services, publish-service, publish-status-address, update-status, health-check-path",
            );
        }
    }
    Ok(())
}
