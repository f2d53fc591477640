//! The values of Postern's Helm chart that `from-ingress --controller` prints.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_translate::snapshot::{CONTROLLER_NAME, ClassSettings};
use serde::Serialize;
use serde_json::Value;

use super::replacement::Replacement;

/// The host ports that the chart's admission policy allows by default.
const USUAL_HOST_PORTS: [i32; 2] = [80, 443];

/// The chart values that replace all named ingress-nginx controllers.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Values {
    ingress: IngressValues,
    #[serde(skip_serializing_if = "Option::is_none")]
    admission_policy: Option<AdmissionValues>,
    extra_objects: Vec<Value>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct IngressValues {
    drop_in: bool,
    classes: BTreeMap<String, ClassValues>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    self_signed_certificates: Vec<ObjectKey>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AdmissionValues {
    host_ports: BTreeSet<i32>,
}

/// An entry of the chart value `ingress.classes`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ClassValues {
    #[serde(skip_serializing_if = "Option::is_none")]
    gateway: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    config_map: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    default_backend: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    firewall: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    default_certificate: Option<ObjectKey>,
    ssl_passthrough: bool,
    without_class: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    catch_all: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    external_names: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tcp_services: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    udp_services: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    publish_service: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    publish_status_address: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    update_status: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    health_check_path: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    class_annotation: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    risk_level: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    modsecurity_files: Option<bool>,
}

impl From<ClassSettings> for ClassValues {
    fn from(settings: ClassSettings) -> Self {
        Self {
            risk_level: settings.default_risk_level(),
            gateway: settings.gateway,
            config_map: settings.config_map,
            default_backend: settings.default_backend.map(|(name, port)| format!("{name}:{port}")),
            firewall: settings.firewall.map(|(name, port)| format!("{name}:{port}")),
            default_certificate: settings.default_certificate,
            ssl_passthrough: settings.has_passthrough == Some(true),
            without_class: settings.has_classless == Some(true),
            catch_all: settings.allows_catch_all.filter(|allows| !allows),
            external_names: settings.allows_external_names.filter(|allows| !allows),
            tcp_services: settings.tcp_services,
            udp_services: settings.udp_services,
            publish_service: settings.publish_service,
            publish_status_address: Some(settings.publish_addresses.join(" ")).filter(|all| !all.is_empty()),
            update_status: settings.updates_status,
            health_check_path: settings.health_check_path,
            class_annotation: settings.class_annotation,
            version: settings.version.map(|version| version.to_string()),
            modsecurity_files: settings.has_modsecurity_files,
        }
    }
}

/// Returns the chart values that serve the IngressClasses of the replaced controllers, and that create `objects`.
pub(super) fn of(replacements: &[Replacement<'_>], objects: &[Value]) -> serde_json::Result<Value> {
    let entries = replacements.iter().flat_map(Replacement::entries);
    let uncertified = replacements.iter().filter(|it| it.class.default_certificate.is_none());
    let ingress = IngressValues {
        drop_in: true,
        classes: entries.map(|(name, settings)| (name, settings.into())).collect(),
        self_signed_certificates: uncertified.map(Replacement::certificate).collect(),
    };
    let opened = replacements.iter().flat_map(|it| &it.host_ports).map(|(number, _)| *number);
    let host_ports = BTreeSet::from_iter(opened.chain(USUAL_HOST_PORTS));
    let admission_policy =
        (host_ports.len() > USUAL_HOST_PORTS.len()).then_some(AdmissionValues { host_ports });
    serde_json::to_value(Values {
        ingress,
        admission_policy,
        extra_objects: objects.iter().map(as_template).collect(),
    })
}

/// Escapes `{{` in a value. The chart evaluates `extraObjects` as templates, in which text of the input has to stay text.
fn as_template(value: &Value) -> Value {
    let escaped = |text: &str| text.replace("{{", "{{`{{`}}");
    match value {
        Value::String(text) if text == CONTROLLER_NAME => "{{ .Values.controllerName }}".into(),
        Value::String(text) => escaped(text).into(),
        Value::Array(items) => items.iter().map(as_template).collect(),
        Value::Object(fields) => {
            Value::Object(fields.iter().map(|(name, field)| (escaped(name), as_template(field))).collect())
        }
        other => other.clone(),
    }
}
