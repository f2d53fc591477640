//! The backends that a configuration names as collectors of spans and log records.

use http::{HeaderMap, HeaderValue};
use postern_config::{AppProtocol, BackendKey, Config, ObjectKey, Otlp, Tracing};

use crate::backend::BackendIndex;

/// Where a configuration wants the records of one signal.
#[derive(Clone, Debug)]
pub(crate) struct Destination {
    pub(crate) service: ObjectKey,
    pub(crate) backend: BackendIndex,
    /// The host that export requests name.
    pub(crate) authority: String,
    pub(crate) protocol: AppProtocol,
    pub(crate) headers: HeaderMap,
}

impl Destination {
    /// Compiles the destination of spans. `backend` is the index of their collector.
    pub(crate) fn of_spans(config: &Config, settings: &Tracing, backend: BackendIndex) -> Self {
        let (namespace, gateway) = settings.gateway.parts();
        let service = ObjectKey::new(namespace, settings.service_name.as_deref().unwrap_or(gateway));
        Self::new(config, service, (&settings.collector, backend), &settings.otlp)
    }

    /// Compiles the destination of a service's records.
    pub(crate) fn new(
        config: &Config,
        service: ObjectKey,
        (key, backend): (&BackendKey, BackendIndex),
        otlp: &Otlp,
    ) -> Self {
        let external = config.backends.get(key).and_then(|backend| backend.external_hostname.as_ref());
        let authority = external.map_or_else(|| key.authority(), ToString::to_string);
        // Translation has refused what is no header.
        let headers = otlp.headers.iter().filter_map(|(name, value)| {
            let mut value = HeaderValue::from_bytes(value.expose().as_bytes()).ok()?;
            value.set_sensitive(true);
            Some((name.parse().ok()?, value))
        });
        let protocol = if otlp.is_http { AppProtocol::Http1 } else { AppProtocol::H2c };
        Self { service, backend, authority, protocol, headers: headers.collect() }
    }
}
