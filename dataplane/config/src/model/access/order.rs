//! The order in which the policies of one level are checked.

use std::sync::Arc;

use super::{AccessPolicy, CredentialSource, ExternalCheck, Method};
use crate::{AuthService, ExternalAuth, PolicyName};

type Named<'c> = (&'c PolicyName, &'c Arc<AccessPolicy>);

/// Moves each policy behind those whose identity or headers its rules read. Policies that read each other's keep their order.
pub(super) fn of_level(mut policies: Vec<Named<'_>>) -> Vec<Named<'_>> {
    policies.sort_by_key(|(_, policy)| policy.inherits_identity);
    if policies.iter().all(|(_, policy)| policy.header_conditions().next().is_none()) {
        return policies;
    }
    // A policy removes the credential that it has checked.
    let credentials = Vec::from_iter(policies.iter().flat_map(|&(_, policy)| policy.credential_headers()));
    policies.sort_by_key(|(_, policy)| {
        let has_only_rules =
            policy.authentication.is_empty() && policy.external.is_none() && !policy.inherits_identity;
        !(has_only_rules
            && policy.header_conditions().any(|header| credentials.contains(&header.name.as_str())))
    });
    // Each with the number of those that it still waits for.
    let mut waiting = Vec::from_iter(
        policies
            .iter()
            .map(|reader| (*reader, policies.iter().filter(|writer| waits_for(*reader, **writer)).count())),
    );
    policies.clear();
    while !waiting.is_empty() {
        let ready = waiting.iter().position(|(_, count)| *count == 0).unwrap_or_default();
        let (next, _) = waiting.remove(ready);
        for (reader, count) in &mut waiting {
            *count -= usize::from(waits_for(*reader, next));
        }
        policies.push(next);
    }
    policies
}

impl AccessPolicy {
    /// Returns the headers from which its methods read credentials, in lower case.
    pub fn credential_headers(&self) -> Vec<&str> {
        fn header(source: &CredentialSource) -> &str {
            match source {
                CredentialSource::Header { name, .. } => name,
                CredentialSource::Cookie(_) => "cookie",
            }
        }
        let of_methods = self.authentication.iter().flat_map(|entry| match &entry.method {
            Method::ApiKey(keys) => keys.from.iter().map(header).collect(),
            Method::Basic(_) => vec!["authorization"],
            Method::Jwt(jwt) => jwt.from.iter().map(header).collect(),
            _ => Vec::new(),
        });
        of_methods.collect()
    }
}

fn waits_for((name, reader): Named<'_>, (other, writer): Named<'_>) -> bool {
    let may_identify =
        !writer.inherits_identity && (!writer.authentication.is_empty() || writer.fault.is_some());
    let is_written = match &writer.external {
        // It may write any header. A login stays before it, because the service may need that identity.
        Some(ExternalCheck::Service(ExternalAuth { service: AuthService::Grpc(_), .. }))
            if reader.authentication.is_empty() && reader.external.is_none() =>
        {
            reader.header_conditions().next().is_some()
        }
        _ => reader.header_conditions().any(|header| writer.writes(&header.name)),
    };
    // Adding an audit must not change what an enforced policy decides.
    let counts = reader.audits || !writer.audits;
    name != other && (is_written && counts || reader.inherits_identity && may_identify)
}
