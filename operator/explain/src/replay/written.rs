//! Tells a client's headers from those that manifests write, since Postern logs headers as filters and policies have left them.

use std::collections::BTreeSet;

use postern_config::access::header_list::covers;
use postern_config::{AuthService, ExternalCheck, Filter};
use postern_dataplane::logs::{Proxy, Record};

use super::rewriting::all_filters;
use crate::input::Input;

/// The request headers that any filter or policy writes.
#[derive(Default)]
pub(super) struct WrittenHeaders {
    /// Names and prefixes, in lower case.
    entries: BTreeSet<String>,
    /// Whether a gRPC service is asked, which may write any header.
    has_all: bool,
}

impl WrittenHeaders {
    pub(super) fn new(input: &Input) -> Self {
        let mut written = Self::default();
        for config in input.translation.plans.values().map(|plan| &plan.config) {
            let of_listeners = config.listeners.values().flat_map(|listener| &listener.filters);
            let of_rules = config.routes.values().flat_map(|route| route.rules.iter()).flat_map(all_filters);
            of_listeners.chain(of_rules).for_each(|filter| written.add_filter(filter));
            for policy in config.access_policies.values() {
                written.add(&policy.written_headers);
                if let Some(ExternalCheck::Service(auth)) = &policy.external {
                    written.add_service(&auth.service);
                }
            }
        }
        written
    }

    fn add_filter(&mut self, filter: &Filter) {
        match filter {
            Filter::RequestHeaderModifier(changes) => {
                self.add(changes.set.iter().chain(&changes.add).map(|header| &header.name));
            }
            Filter::SetHeaders(headers) => self.add(headers.request.iter().map(|header| &header.name)),
            Filter::Claims(claims) => self.add(claims.claim_headers.iter().map(|claim| &claim.header)),
            Filter::ExternalAuth(auth) => self.add_service(&auth.service),
            _ => {}
        }
    }

    fn add_service(&mut self, service: &AuthService) {
        match service {
            AuthService::Http(service) => self.add(&service.response_headers),
            AuthService::Grpc(_) => self.has_all = true,
        }
    }

    fn add<'n>(&mut self, names: impl IntoIterator<Item = &'n String>) {
        self.entries.extend(names.into_iter().map(|name| name.to_ascii_lowercase()));
    }

    /// Returns a line of Postern without these headers, or `None` if it has none of them.
    pub(super) fn remove_from<'a>(&self, record: &Record<'a>) -> Option<Record<'a>> {
        let is_written = |name: &str| self.has_all || self.entries.iter().any(|entry| covers(entry, name));
        (record.proxy == Proxy::Postern && record.headers.iter().any(|(name, _)| is_written(name))).then(
            || {
                let mut sent = record.clone();
                sent.headers.retain(|(name, _)| !is_written(name));
                sent
            },
        )
    }
}
