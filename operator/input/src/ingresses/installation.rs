//! Reads the settings for Ingresses from the container of ingress-nginx, for `--ingress-drop-in` and `from-ingress --controller`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, ServiceSpec};
use k8s_openapi::api::networking::v1::IngressClass;
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::reference;
use postern_translate::ingress::fields::{self, NGINX_CLASS, NGINX_CONTROLLER};
use postern_translate::snapshot::ClassSettings;

use super::arguments::Arguments;
use super::container::{modsecurity_mounts, version};
use crate::operator_flags;
use crate::operator_flags::ingress::plain_path;

/// The flags of ingress-nginx that were read into settings, each with advice if its value is in doubt.
pub type ReadFlags = BTreeMap<&'static str, Result<(), String>>;

struct Reader<'a> {
    arguments: &'a Arguments,
    namespace: &'a str,
    read: ReadFlags,
}

/// Returns the settings of a controller in a namespace. `service` finds its default backend.
pub fn class_settings(
    container: &Container,
    arguments: &Arguments,
    namespace: &str,
    service: &dyn Fn(&ObjectKey) -> Option<ServiceSpec>,
) -> (ClassSettings, ReadFlags) {
    let mut flags = Reader { arguments, namespace, read: ReadFlags::new() };
    let settings = ClassSettings {
        config_map: flags.object("configmap"),
        default_backend: flags.backend("default-backend-service", service),
        default_certificate: flags.object("default-ssl-certificate"),
        has_passthrough: Some(flags.is_on("enable-ssl-passthrough")),
        has_classless: flags.is_on("watch-ingress-without-class").then_some(true),
        allows_catch_all: Some(!flags.is_on("disable-catch-all")),
        allows_external_names: Some(!flags.is_on("disable-svc-external-name")),
        tcp_services: flags.object("tcp-services-configmap"),
        udp_services: flags.object("udp-services-configmap"),
        health_check_path: flags.path("health-check-path"),
        version: version(container),
        has_modsecurity_files: modsecurity_mounts(container).next().map(|_| true),
        ..ClassSettings::default()
    };
    (settings, flags.read)
}

impl Reader<'_> {
    fn is_on(&mut self, flag: &'static str) -> bool {
        self.read.insert(flag, Ok(()));
        self.arguments.is_on(flag, false)
    }

    /// Reads a flag whose value is `NAMESPACE/NAME`. A malformed value gets advice but is still used, because ignoring
    /// `--configmap` would serve Ingresses without the access rules in that ConfigMap.
    fn object(&mut self, flag: &'static str) -> Option<ObjectKey> {
        let value = self.arguments.get(flag)?;
        let fix = |_| format!("`{value}` is not NAMESPACE/NAME: correct the setting in the values");
        self.read.insert(flag, operator_flags::object(value).map(drop).map_err(fix));
        reference(value, self.namespace)
    }

    fn backend(
        &mut self,
        flag: &'static str,
        service: &dyn Fn(&ObjectKey) -> Option<ServiceSpec>,
    ) -> Option<(ObjectKey, u16)> {
        let name = self.object(flag)?;
        let port = service(&name).and_then(|spec| u16::try_from(spec.ports?.first()?.port).ok());
        if port.is_none() {
            self.read.insert(flag, Err(format!("Service `{name}` was not found: add it to the input")));
        }
        Some((name, port.unwrap_or(80)))
    }

    fn path(&mut self, flag: &'static str) -> Option<String> {
        let path = plain_path(self.arguments.get(flag)?);
        self.read.insert(flag, path.clone().map(drop).map_err(String::from));
        path.ok()
    }
}

/// Returns the class that a controller looks for in the annotation of Ingresses.
pub fn annotated_class(arguments: &Arguments) -> &str {
    arguments.get("ingress-class").unwrap_or(NGINX_CLASS)
}

/// Returns whether a controller serves the Ingresses that have an IngressClass in `ingressClassName`.
pub fn owns(arguments: &Arguments, name: &str, class: &IngressClass) -> bool {
    fields::controller(class) == arguments.get("controller-class").unwrap_or(NGINX_CONTROLLER)
        || arguments.is_on("ingress-class-by-name", false) && name == annotated_class(arguments)
}
