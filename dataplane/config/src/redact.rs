//! Which resources hold secrets, and a configuration without them.

use std::sync::Arc;

use crate::{Config, Otlp, PrivateKey, ResourceKey};

const REDACTED: &str = "[redacted]";

impl Config {
    /// Returns the configuration as people may see it: without private keys, session keys and the headers for collectors.
    pub fn redacted(&self) -> Self {
        let redact = |otlp: &mut Otlp| otlp.headers.values_mut().for_each(|value| *value = REDACTED.into());
        let mut config = self.clone();
        config.certificates.for_each_mut(|_, it| Arc::make_mut(it).key = PrivateKey::new(REDACTED));
        config.session_keys.clear();
        config.tracing.for_each_mut(|_, it| redact(&mut Arc::make_mut(it).otlp));
        config
            .access_log
            .for_each_mut(|_, it| Arc::make_mut(it).export.iter_mut().for_each(|it| redact(&mut it.otlp)));
        config
    }
}

impl ResourceKey {
    /// Returns whether the resource may hold a secret.
    pub fn is_secret(&self) -> bool {
        matches!(self, Self::Certificate(_) | Self::SessionKey(_) | Self::Tracing(_) | Self::AccessLog(_))
    }
}
