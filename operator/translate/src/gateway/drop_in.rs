//! What a Gateway takes over from the installation of ingress-nginx that it replaces: parameters, and settings of its listeners.

use std::borrow::Cow;
use std::sync::Arc;

use postern_api::types::{Gateway, Listener, PosternParametersSpec, ProtocolType, SecretObjectReference};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{GatewaySettings, Options, unapplied_keys};
use serde_json::Value;

use crate::inputs::grants::SECRET;
use crate::inputs::{Inputs, Memo};
use crate::installation;
use crate::installation::streams::Streams;
use crate::notes::Note;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::ClassSettings;
use crate::stage::{Context, OfObject};

/// The most keys of the ConfigMap that get a note each.
const MAX_NOTES: usize = 32;

/// The installation that each Gateway replaces, if any.
pub(crate) type Replacements = Memo<ObjectKey, Option<Replaced>>;

/// An installation of ingress-nginx that a Gateway replaces.
#[derive(Clone, Debug)]
pub(crate) struct Replaced {
    class: ClassSettings,
    options: Options,
    settings: GatewaySettings,
    /// Why its ConfigMap cannot be read.
    refusal: Option<Refusal>,
}

impl OfObject for Option<Replaced> {
    type Object = Gateway;

    fn translate(Context { inputs, .. }: &Context<'_>, gateway: &ObjectKey, _: &Arc<Gateway>) -> Self {
        let annotations = inputs.settings.annotations.as_ref().filter(|all| all.is_drop_in)?;
        let class = installation::of(inputs, gateway)?;
        let data = installation::config_map(inputs, class);
        let refusal = data.as_ref().err().cloned();
        let options = annotations.options(class, data.unwrap_or_default());
        let settings = GatewaySettings::new(&options.config_map);
        Some(Replaced { class: class.clone(), options, settings, refusal })
    }
}

impl Replaced {
    /// Returns the installation that a Gateway replaces, if any.
    pub(super) fn by<'a>(context: &Context<'a>, gateway: &ObjectKey) -> Option<&'a Self> {
        context.results::<Replacements>().get(&context.inputs, gateway)?.as_ref()
    }

    /// Adds the parameters that its TCP services need.
    pub(super) fn with(mut self, streams: &Streams) -> Self {
        streams.add_proxy_ports(&mut self.settings.parameters);
        self
    }

    /// Returns the parameters that lie below the explicit ones. Fails in a cluster while the ConfigMap is missing, so that the pods
    /// keep the last ones.
    pub(super) fn parameters(&self, inputs: &Inputs<'_>) -> Result<&PosternParametersSpec, Refusal> {
        match self.refusal.as_ref().filter(|_| inputs.settings.is_in_cluster()) {
            Some(Refusal { message, .. }) => Err(Reason::InvalidParameters
                .because(format!("the pods stay as they are, and no Ingress is served. {message}"))),
            None => Ok(&self.settings.parameters),
        }
    }

    /// Returns notes about the keys of the ConfigMap that are not applied, and about what the `merged` parameters override.
    pub(super) fn notes(&self, gateway: &ObjectKey, merged: &PosternParametersSpec) -> Vec<Note> {
        let Some(name) = &self.class.config_map else { return Vec::new() };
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
        keys.chain(overridden)
            .map(|message| Note { kind: "Gateway", object: gateway.clone(), message })
            .collect()
    }
}

/// Returns the listeners of a Gateway, with the TLS settings and the default certificate of the installation that it replaces.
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
                group: SECRET.group.into(),
                kind: SECRET.kind.into(),
                name: secret.name.clone(),
                namespace: Some(secret.namespace.clone()),
            });
        }
    }
    all.into()
}
