//! Tells a client's headers from those that manifests write, since Postern logs headers as filters and policies have left them.

use std::collections::BTreeSet;

use postern_config::access::header_list::covers;
use postern_config::{ExternalCheck, RouteRule};

use crate::input::Input;
use crate::logs::{Proxy, Record};

/// The request headers that any filter or policy writes.
#[derive(Default)]
pub(super) struct WrittenHeaders {
    /// The names and name prefixes of the headers, in lower case.
    entries: BTreeSet<String>,
    /// Whether a gRPC service is asked, which may write any header.
    has_all: bool,
}

impl WrittenHeaders {
    pub(super) fn new(input: &Input) -> Self {
        let mut written = Self::default();
        for config in input.translation.plans.values().map(|plan| &plan.config) {
            let of_listeners = config.listeners.values().flat_map(|listener| &listener.filters);
            let of_rules =
                config.routes.values().flat_map(|route| route.rules.iter()).flat_map(RouteRule::all_filters);
            of_listeners.chain(of_rules).for_each(|filter| written.add(filter.written_request_headers()));
            for policy in config.access_policies.values() {
                written.add(Some(&policy.written_headers));
                if let Some(ExternalCheck::Service(auth)) = &policy.external {
                    written.add(auth.written_request_headers());
                }
            }
        }
        written
    }

    /// Adds the names of written headers. `None` stands for all headers.
    fn add<'n>(&mut self, names: Option<impl IntoIterator<Item = &'n String>>) {
        self.has_all |= names.is_none();
        self.entries.extend(names.into_iter().flatten().map(|name| name.to_ascii_lowercase()));
    }

    /// Returns a line of Postern's log without the headers that filters or policies may have written, which leaves those of the
    /// client. `None` if there is nothing to remove.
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
