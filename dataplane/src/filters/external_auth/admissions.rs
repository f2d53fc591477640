//! `external.cache`: which requests share an admission. They agree in all that the service could base its decision on.

use http::{HeaderName, header};
use postern_config::AdmissionCache;
use postern_config::access::HeaderList;

use super::cache::{Lifetimes, Partition, Slot};
use super::{FilteredRequest, route};
use crate::codec::raw_target;
use crate::net::Inbound;

/// The admissions of one version of one policy.
#[derive(Debug)]
pub(super) struct Admissions {
    partition: Partition,
    settings: AdmissionCache,
}

impl Admissions {
    pub(super) fn new(settings: AdmissionCache) -> Self {
        Self { partition: Partition::new(), settings }
    }

    /// Returns the place for the admission of a request. The service gets the headers that are `sent`, or else all.
    pub(super) fn slot(
        &self,
        request: &FilteredRequest<'_>,
        sent: Option<&HeaderList>,
        inbound: &Inbound,
    ) -> Option<Slot<'_>> {
        let (head, arrival) = (&*request.head, request.arrival);
        let mut key = self.partition.key(request);
        key.add(route::name(request).unwrap_or_default().as_bytes());
        let server_name = inbound.tls.as_ref().and_then(|tls| tls.server_name.as_deref());
        key.add(server_name.unwrap_or_default().as_bytes());
        let connection = (arrival.client.ip, arrival.port, inbound.local.ip(), inbound.port, head.version);
        key.add(format!("{connection:?}").as_bytes());
        for part in [arrival.scheme.as_str(), head.method.as_str(), request.rewrites.host(head)] {
            key.add(part.as_bytes());
        }
        let target = raw_target::as_sent_text(head, request.rewrites.path_and_query(head));
        let (path, query) = target.split_at(target.find('?').unwrap_or(target.len()));
        for (part, is_ignored) in [(path, self.settings.ignores_path), (query, self.settings.ignores_query)] {
            if !is_ignored {
                key.add(part.as_bytes());
            }
        }
        let identity = request.identity();
        let request_id = identity.and_then(|identity| identity.id.as_ref()).map(|(name, _)| name);
        let is_sent = |name: &HeaderName| {
            sent.is_none_or(|listed| listed.contains(name))
                || identity.is_some_and(|identity| identity.sets(name))
                // A gRPC service learns the size of the body.
                || [header::CONTENT_LENGTH, header::TRANSFER_ENCODING].contains(name)
        };
        for (name, value) in &head.headers {
            if is_sent(name) && Some(name) != request_id {
                key.add(name.as_str().as_bytes());
                key.add(value.as_bytes());
            }
        }
        key.into_slot(Lifetimes::OfAdmissions(self.settings.ttl))
    }
}
