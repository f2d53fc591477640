//! Stores the seeds of ticket keys where every replica of the operator finds them, also after a restart.
//!
//! The seeds are an entry in the Secret of the channel's CA, which the operator may read and update already. They have a task of
//! their own, so that a failure to write them never keeps the CA from being loaded.

use std::time::{Duration, SystemTime};

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use kube::api::PostParams;
use kube::{Api, Client};
use tokio::sync::watch;

use crate::channel::ticket_keys::TicketSeeds;

/// How often the Secret is read once it has the seeds of TLS ticket keys, and how often until then.
const POLL_INTERVAL: Duration = Duration::from_secs(30);
const FIRST_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The key in the Secret's data under which the seeds of TLS ticket keys are stored.
const DATA_KEY: &str = "tickets.json";

/// Why the seeds of TLS ticket keys are not up to date.
#[derive(Debug, thiserror::Error)]
enum StoreError {
    #[error("the system provides no random numbers")]
    Random,
    #[error("cannot read or write the Secret of the configuration channel: {0}")]
    Api(#[from] kube::Error),
}

/// Creates, rotates and publishes the seeds of TLS ticket keys, which are stored in a Secret.
pub struct TicketStore {
    secrets: Api<Secret>,
    name: String,
    leads: watch::Receiver<bool>,
}

impl TicketStore {
    /// Stores the seeds of TLS ticket keys in the Secret `name` of `namespace`, once that exists.
    pub fn new(client: Client, namespace: &str, name: &str, leads: watch::Receiver<bool>) -> Self {
        Self { secrets: Api::namespaced(client, namespace), name: name.into(), leads }
    }

    /// Polls the Secret until the runtime ends, and publishes its seeds. Rotates them while this replica leads.
    pub async fn run(mut self, published: watch::Sender<TicketSeeds>) {
        loop {
            let mut seeds = published.borrow().clone();
            let pause = match self.refresh(&mut seeds).await {
                Ok(()) if seeds.is_empty() => FIRST_POLL_INTERVAL,
                Ok(()) => POLL_INTERVAL,
                Err(error) => {
                    tracing::warn!(%error, "cannot renew the keys of session tickets: keeping them until they expire");
                    POLL_INTERVAL
                }
            };
            let seeds = seeds.live(SystemTime::now());
            if seeds != *published.borrow() {
                published.send_replace(seeds);
            }
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                changed = self.leads.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Sets `seeds` to the stored seeds, which the leader rotates if that is due. An entry that cannot be parsed counts as empty.
    ///
    /// After a failure, `seeds` has the seeds that were read last: seeds that other replicas cannot find are never used.
    async fn refresh(&self, seeds: &mut TicketSeeds) -> Result<(), StoreError> {
        let secret = self.secrets.get_opt(&self.name).await?;
        let entry = secret.as_ref().and_then(|secret| secret.data.as_ref()?.get(DATA_KEY));
        *seeds = entry.and_then(|entry| serde_json::from_slice(&entry.0).ok()).unwrap_or_default();
        let Some(mut secret) = secret.filter(|_| *self.leads.borrow()) else { return Ok(()) };
        let next = seeds.rotated(SystemTime::now()).map_err(|_| StoreError::Random)?;
        if next != *seeds {
            let text = serde_json::to_vec(&next).expect("our types serialize");
            secret.data.get_or_insert_default().insert(DATA_KEY.into(), ByteString(text));
            // The resource version is sent along: if anybody wrote meanwhile, this write fails.
            self.secrets.replace(&self.name, &PostParams::default(), &secret).await?;
            *seeds = next;
        }
        Ok(())
    }
}
