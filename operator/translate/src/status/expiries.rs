//! The expiry times of the certificates that are presented to clients and backends.

use std::collections::BTreeMap;

use postern_config::{CertificateKey, SharedMap};

use super::descendants::used_destinations;
use crate::gateway::Gateways;
use crate::ingress::live::Ingresses;
use crate::inputs::parents::Exposure;
use crate::inputs::{Changes, Inputs};
use crate::stage::{Context, Stage};
use crate::tls::certificates::Pair;

/// The certificates of Gateways and Ingresses.
#[derive(Debug, Default)]
pub(crate) struct Expiries {
    until: SharedMap<CertificateKey, i64>,
    users: BTreeMap<CertificateKey, i32>,
}

impl Stage for Expiries {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        self.refresh(context);
        let mut all = self.until.clone();
        // Add the certificates that are presented to XBackends.
        let certificates = used_destinations(context).flat_map(|(_, backend)| &backend.client_certificate);
        all.extend(certificates.map(|(key, pair)| (key.clone(), pair.until.as_second())));
        context.translation.expiries = all;
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the certificates that earlier stages have resolved.
        false
    }
}

impl Expiries {
    /// Updates the expiry times for the Gateways and the Ingresses that have changed.
    fn refresh(&mut self, context: &Context<'_>) {
        let (gateways, of_gateways) = (context.results::<Gateways>(), context.changed::<Gateways>());
        let (ingresses, of_ingresses) = (context.results::<Ingresses>(), context.changed::<Ingresses>());
        for (gateway, more) in of_gateways.balance(gateways) {
            let Some(gateway) = gateway else { continue };
            let served = gateway.all_listeners().filter(|it| it.offer.exposure == Exposure::Full);
            self.count(served.flat_map(|it| &it.certificates).chain(&gateway.client_certificate), more);
        }
        for (ingress, more) in of_ingresses.balance(ingresses) {
            let hosts = ingress.iter().flat_map(|it| it.hosts.values());
            self.count(hosts.flat_map(|host| &host.certificate), more);
        }
    }

    fn count<'a>(&mut self, certificates: impl Iterator<Item = &'a (CertificateKey, Pair)>, more: i32) {
        for (key, pair) in certificates {
            let users = self.users.entry(key.clone()).or_default();
            *users += more;
            if *users == 0 {
                self.users.remove(key);
                self.until.remove(key);
            } else if more > 0 {
                self.until.set(key, Some(pair.until.as_second()));
            }
        }
    }
}
