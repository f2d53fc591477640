//! A Gateway that serves Ingresses with their annotations stands for one installation of ingress-nginx, and has its settings.

pub(crate) mod publishing;
pub(crate) mod streams;

use std::collections::BTreeMap;

use postern_api::ingress::gateway_of;
use postern_api::types::{ConfigMap, IngressClass};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{Capabilities, Options, Target};

use crate::filters::own::check_settings;
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::{Annotations, ClassSettings, Settings};

/// Returns the settings of the ingress-nginx that a Gateway replaces: those of the first of its IngressClasses that has settings
/// of its own, or else the common settings. `None` if the Gateway serves no IngressClass with annotations.
///
/// A class whose settings have a `version` is preferred, because the other classes of the same Gateway may omit it.
pub(crate) fn of<'a>(inputs: &Inputs<'a>, gateway: &ObjectKey) -> Option<&'a ClassSettings> {
    let annotations = inputs.settings.annotations.as_ref().filter(|_| inputs.settings.hosts.ingresses)?;
    let is_named = |class: &IngressClass| gateway_of(class).as_ref() == Some(gateway);
    let own = annotations.classes.iter().filter(|(name, class)| match &class.gateway {
        Some(own) => own == gateway,
        None => inputs
            .object::<IngressClass>(&ObjectKey::new("", name.as_str()))
            .is_some_and(|class| is_named(class)),
    });
    let has_others = || {
        let mut classes = inputs.all::<IngressClass>().iter();
        annotations.common.gateway.as_ref() == Some(gateway)
            || classes.any(|(key, class)| !annotations.classes.contains_key(&key.name) && is_named(class))
    };
    let own = own.map(|(_, class)| class).min_by_key(|class| class.version.is_none());
    own.or_else(|| has_others().then_some(&annotations.common))
}

/// Refuses an IngressClass whose Gateway runs with another class's settings, because the ignored settings may have access checks.
pub(crate) fn check_class(inputs: &Inputs<'_>, name: &str, gateway: &ObjectKey) -> Result<(), Refusal> {
    let annotations = inputs.settings.annotations.as_ref().filter(|all| !all.classes.is_empty());
    let Some((annotations, in_force)) = annotations.and_then(|all| Some((all, of(inputs, gateway)?))) else {
        return Ok(());
    };
    let shared = |class: &ClassSettings| {
        let class = ClassSettings { version: class.version.or(in_force.version), ..class.clone() };
        let risk_level = class.default_risk_level();
        ClassSettings { gateway: None, has_classless: None, class_annotation: None, risk_level, ..class }
    };
    let fits = match annotations.classes.get(name) {
        Some(own) => shared(own) == shared(in_force),
        None => {
            annotations.common.config_map.is_none() || annotations.common.config_map == in_force.config_map
        }
    };
    if fits {
        return Ok(());
    }
    Err(Reason::InvalidParameters.because(format!(
        "IngressClass `{name}` shares Gateway `{gateway}` with a class that has other settings: ask the Postern administrator to \
         give each a Gateway of its own (chart value `ingress.classes`)"
    )))
}

/// Returns the data of ingress-nginx's ConfigMap. It can have access checks for all Ingresses, so none is served without it.
pub(crate) fn config_map(
    inputs: &Inputs<'_>,
    class: &ClassSettings,
) -> Result<BTreeMap<String, String>, Refusal> {
    let Some(key) = &class.config_map else { return Ok(class.with_defaults(BTreeMap::new())) };
    let data = inputs.get::<ConfigMap>(key).ok_or_else(|| {
        let why = inputs
            .why_missing::<ConfigMap>(key, "does not exist: ask the Postern administrator to create it");
        Reason::InvalidParameters.because(format!(
            "all paths return 500, because ConfigMap `{key}` with the settings for all Ingresses {why}"
        ))
    })?;
    Ok(class.with_defaults(data.clone().unwrap_or_default()))
}

/// Returns the settings of a Gateway's Ingresses, and the options with which they are converted.
pub(crate) fn options<'a>(
    inputs: &Inputs<'a>,
    gateway: &ObjectKey,
) -> Result<(&'a ClassSettings, Options), Refusal> {
    let Some((annotations, class)) = inputs.settings.annotations.as_ref().zip(of(inputs, gateway)) else {
        return Err(Reason::InvalidParameters.because(format!("no IngressClass names Gateway `{gateway}`")));
    };
    Ok((class, annotations.options(class, config_map(inputs, class)?)))
}

/// Returns the default backend of a class. While its Service does not exist, ingress-nginx responds as if it had none.
pub(crate) fn default_backend<'c>(
    settings: &Settings,
    class: &'c ClassSettings,
    exists: impl FnOnce(&ObjectKey) -> bool,
) -> Option<&'c (ObjectKey, u16)> {
    class
        .default_backend
        .as_ref()
        .filter(|(service, _)| !settings.mode().tolerates_like_nginx || exists(service))
}

impl Annotations {
    /// Returns which behaviors of ingress-nginx are reproduced, which depends on whether Postern runs as its drop-in replacement.
    pub(crate) fn mode(&self) -> Capabilities {
        Capabilities::of_served(self.is_drop_in)
    }

    /// Returns the options with which the Ingresses of a class are converted for serving, given the data of its ConfigMap.
    pub fn options(&self, class: &ClassSettings, config_map: BTreeMap<String, String>) -> Options {
        let gateway = class.gateway.clone().unwrap_or_else(|| ObjectKey::new("", ""));
        Options {
            config_map,
            knows_config_map: class.config_map.is_some(),
            default_backend: class.default_backend.clone(),
            firewall: class.firewall.clone(),
            mode: self.mode(),
            allows_external_names: class.allows_external_names.unwrap_or(true),
            has_passthrough: class.has_passthrough.unwrap_or(true),
            passthrough_skips_guards: self.mode().knows_controller && class.has_passthrough == Some(true),
            risk_level: class.default_risk_level(),
            reads_header_after_proxy_protocol: class.reads_header_after_proxy_protocol(),
            has_modsecurity_files: class.has_modsecurity_files == Some(true),
            ..Options::new(Target::Live { gateway, has_catch_all: false }, check_settings)
        }
        .waiving(self.waived.clone())
    }
}
