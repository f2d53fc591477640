//! Turns the keys of the ConfigMap that apply to a whole installation into the parameters and listener options of its Gateway.

mod balancing;
pub(super) mod clients;
pub(super) mod connections;
mod headers;
mod keys;
mod monitoring;
mod tls;

use std::collections::BTreeMap;

use postern_api::types::PosternParametersSpec;

use self::keys::Keys;
pub use self::tls::TlsSettings;
use super::Options;
use crate::Verdict;

/// What the ConfigMap and the defaults of ingress-nginx ask of the Gateway that replaces it.
#[derive(Clone, Debug)]
pub struct GatewaySettings {
    /// The PosternParameters that follow from the ConfigMap. The Gateway's own parameters and those of its class take precedence.
    pub parameters: PosternParametersSpec,
    /// The settings of the Gateway's HTTPS listeners.
    pub tls: TlsSettings,
    /// Whether each ConfigMap key that was read for the Gateway's settings behaves as in ingress-nginx.
    pub verdicts: BTreeMap<&'static str, Verdict>,
}

impl GatewaySettings {
    /// ingress-nginx's default for `worker-shutdown-timeout`, in seconds.
    pub const DRAIN_SECONDS: i32 = 240;

    /// Returns the `worker-shutdown-timeout` in the data of a ConfigMap, in seconds, if it has a valid one.
    pub fn drain_seconds(data: &BTreeMap<String, String>) -> Option<i32> {
        connections::drain_seconds(&mut Keys::new(data))
    }

    /// Reads the data of the ConfigMap. The resulting parameters are always valid.
    pub fn new(options: &Options) -> Self {
        let (mut keys, mut parameters) = (Keys::new(&options.config_map), PosternParametersSpec::default());
        headers::add(&mut keys, &mut parameters);
        balancing::add(&mut keys, &mut parameters);
        clients::add(&mut keys, options, &mut parameters);
        connections::add(&mut keys, &mut parameters);
        monitoring::add(&mut keys, &mut parameters);
        let tls = TlsSettings::of_config_map(&mut keys);
        Self { parameters, tls, verdicts: keys.verdicts }
    }
}
