//! What the annotations of Ingresses ask for that their fields do not say.

use k8s_openapi::api::networking::v1::Ingress;

use super::Verdict;
use super::annotations::{Annotations, PREFIX};
use super::settings::Settings;

/// What the annotations of ingress-nginx ask for that the fields do not say.
#[derive(Debug, Default)]
pub(crate) struct Demands {
    /// Whether it is a canary, which gets some of the requests for other Ingresses.
    pub(crate) is_canary: bool,
    /// The annotations that nobody should get past, each with what to do.
    pub(crate) protective: Vec<(String, String)>,
    /// Whether one of these is for all paths of its hosts, also those of other Ingresses.
    pub(crate) refuses_hosts: bool,
    /// All others without which requests are answered otherwise.
    pub(crate) others: Vec<String>,
}

impl Demands {
    /// Reads the annotations of an Ingress.
    pub(crate) fn new(ingress: &Ingress) -> Self {
        let annotations = Annotations::new(ingress.metadata.annotations.as_ref());
        let (settings, verdicts) = Settings::read(&annotations);
        let (is_canary, refuses_hosts) = (settings.canary.is_some(), settings.refuses_hosts);
        let mut demands = Self { is_canary, refuses_hosts, ..Self::default() };
        for (name, verdict) in verdicts {
            match verdict {
                Verdict::Unsupported(fix) => demands.protective.push((format!("{PREFIX}{name}"), fix)),
                Verdict::Kept | Verdict::Changed(_) if annotations.asks(name) => {
                    demands.others.push(format!("{PREFIX}{name}"));
                }
                Verdict::Kept | Verdict::Changed(_) | Verdict::Unneeded(_) => {}
            }
        }
        demands
    }
}
