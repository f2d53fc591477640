//! What a Gateway takes over from the installation of ingress-nginx that it replaces: parameters, and settings of its listeners.

use std::borrow::Cow;
use std::sync::Arc;

use postern_api::types::{
    Gateway, Listener, PosternParametersSpec, ProtocolType, Secret, SecretObjectReference, Service,
};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{GatewaySettings, Options, unapplied_keys};
use serde_json::Value;

use crate::inputs::parents::ParentKey;
use crate::inputs::{Inputs, Memo};
use crate::installation;
use crate::installation::streams::Streams;
use crate::kinds::Kind;
use crate::notes::Note;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::ClassSettings;
use crate::stage::{Context, OfObject};
use crate::tls::certificates::{self, Certificates};

/// The most keys of ingress-nginx's ConfigMap that get a note each, saying that they are not applied.
const MAX_NOTES: usize = 32;

/// The installation of ingress-nginx that each Gateway replaces, if any.
pub(crate) type Replacements = Memo<ObjectKey, Option<Replaced>>;

/// An installation of ingress-nginx that a Gateway replaces.
#[derive(Clone, Debug)]
pub(crate) struct Replaced {
    class: ClassSettings,
    options: Options,
    settings: GatewaySettings,
    /// Why the installation's ConfigMap cannot be read.
    refusal: Option<Refusal>,
    /// The Service of the installation's default backend, if that Service does not exist.
    missing_backend: Option<ObjectKey>,
}

impl OfObject for Option<Replaced> {
    type Object = Gateway;

    fn translate(Context { inputs, .. }: &Context<'_>, gateway: &ObjectKey, _: &Arc<Gateway>) -> Self {
        let annotations =
            inputs.settings.annotations.as_ref().filter(|_| inputs.settings.mode().configures_gateway)?;
        let class = installation::of(inputs, gateway)?;
        let data = installation::config_map(inputs, class);
        let refusal = data.as_ref().err().cloned();
        let options = annotations.options(class, data.unwrap_or_default());
        let settings = GatewaySettings::new(&options);
        let backend = class.default_backend.as_ref().map(|(service, _)| service.clone());
        let missing_backend = backend.filter(|service| inputs.get::<Service>(service).is_none());
        Some(Replaced { class: class.clone(), options, settings, refusal, missing_backend })
    }
}

impl Replaced {
    /// Returns the installation of ingress-nginx that a Gateway replaces, if any.
    pub(super) fn by<'a>(context: &Context<'a>, gateway: &ObjectKey) -> Option<&'a Self> {
        context.results::<Replacements>().get(&context.inputs, gateway)?.as_ref()
    }

    /// Adds the parameters that the TCP services of ingress-nginx need.
    pub(super) fn with(mut self, streams: &Streams) -> Self {
        streams.add_proxy_ports(&mut self.settings.parameters);
        self
    }

    /// Returns the parameters from ingress-nginx's ConfigMap, which explicit parameters override. In a cluster, this fails while
    /// the ConfigMap is missing, so that the pods keep their last parameters.
    pub(super) fn parameters(&self, inputs: &Inputs<'_>) -> Result<&PosternParametersSpec, Refusal> {
        match self.refusal.as_ref().filter(|_| inputs.settings.is_in_cluster()) {
            Some(Refusal { message, .. }) => Err(Reason::InvalidParameters
                .because(format!("the pods stay as they are, and no Ingress is served. {message}"))),
            None => Ok(&self.settings.parameters),
        }
    }

    /// Returns notes about a missing default backend, ConfigMap keys that are not applied, and what the `merged` parameters
    /// override.
    pub(super) fn notes(&self, gateway: &ObjectKey, merged: &PosternParametersSpec) -> Vec<Note> {
        let note = |message| Note { kind: Kind::Gateway, object: gateway.clone(), message };
        let missing = self.missing_backend.iter().map(|service| {
            note(format!("requests that no Ingress matches get 404, because the default backend `{service}` does not exist"))
        });
        let Some(name) = &self.class.config_map else { return missing.collect() };
        let keys = unapplied_keys(&self.options).take(MAX_NOTES);
        let keys = keys
            .map(|(key, what)| format!("`{key}` of ConfigMap `{name}` differs from ingress-nginx: {what}"));
        let [wanted, merged] = [&self.settings.parameters, merged]
            .map(|spec| serde_json::to_value(&spec.data_plane).unwrap_or_default());
        let is_overridden = |field: &&str| wanted[*field] != Value::Null && wanted[*field] != merged[*field];
        let overridden = ["trustedProxies", "clientAddress"].into_iter().filter(is_overridden);
        let overridden = overridden.map(|field| {
            format!("its parameters override the `dataPlane.{field}` that ConfigMap `{name}` asks for")
        });
        missing.chain(keys.chain(overridden).map(note)).collect()
    }
}

/// Returns the listeners of a Gateway, with the TLS settings and the default certificate of the ingress-nginx that it replaces.
pub(super) fn listeners<'l>(
    context: &Context<'_>,
    gateway: &ObjectKey,
    given: &'l [Listener],
) -> Cow<'l, [Listener]> {
    let Some(Replaced { class, settings, .. }) = Replaced::by(context, gateway) else { return given.into() };
    let mut all = given.to_vec();
    for listener in
        all.iter_mut().filter(|listener| listener.protocol == ProtocolType::Https && listener.port == 443)
    {
        let tls = listener.tls.get_or_insert_default();
        settings.tls.add_to(&mut tls.options);
        if let Some(secret) = class.default_certificate.as_ref().filter(|_| tls.certificate_refs.is_empty()) {
            tls.certificate_refs.push(SecretObjectReference {
                group: Kind::Secret.group().into(),
                kind: Kind::Secret.into(),
                name: secret.name.clone(),
                namespace: Some(secret.namespace.clone()),
            });
        }
    }
    all.into()
}

/// Gives a listener a self-signed certificate if it has none because the default one cannot be used, as ingress-nginx does. Returns
/// the warning about that.
pub(super) fn replace_default_certificate(
    context: &Context<'_>,
    parent: &ParentKey,
    listener: &Listener,
    resolved: &mut Certificates,
) -> Option<String> {
    let is_lacking = resolved.found.is_empty() && listener.protocol == ProtocolType::Https;
    let why = resolved.refusal.as_ref().filter(|_| is_lacking && parent.kind == Kind::Gateway)?;
    let default = Replaced::by(context, &parent.key)?.class.default_certificate.as_ref()?;
    listener.tls.as_ref()?.certificate_refs.iter().find(|secret| {
        secret.name == default.name
            && *secret.namespace.as_ref().unwrap_or(&parent.key.namespace) == default.namespace
    })?;
    let warning = format!("hosts without a certificate of their own get a self-signed one. {}", why.message);
    resolved.found.push(certificates::self_signed(&parent.key));
    // Manifest files often leave Secrets out, so a missing one is no error without a cluster.
    let inputs = &context.inputs;
    if !inputs.settings.is_in_cluster() && inputs.get::<Secret>(default).is_none() {
        resolved.refusal = None;
    }
    Some(warning)
}
