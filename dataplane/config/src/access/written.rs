//! Which request headers policies and filters write, and the rules that match a header which their own policy writes.

use super::header_list::covers;
use crate::{AccessPolicy, AuthService, Config, ExternalAuth, Filter, Guard, Guards, Listener, Unmet};

impl AccessPolicy {
    /// Returns whether it writes a header, named in lower case, or one that a backend could take for it.
    pub fn writes(&self, name: &str) -> bool {
        self.written_headers.iter().any(|entry| covers(entry, name))
    }
}

impl Config {
    /// Returns the same as [`Config::guards`] for a rule whose matches read the headers `matched`, with their obstacles.
    ///
    /// Also fails if the client can send one of them, while an enforced policy of the route or the rule makes it look verified.
    /// Matching again without the header would hand the request to a rule that may have fewer guards.
    pub fn guards_of_rule<'c>(
        &'c self,
        listener: &'c Listener,
        rule: &'c Guards,
        matched: impl IntoIterator<Item = &'c String>,
    ) -> Result<Vec<Guard<'c>>, Unmet<'c>> {
        let mut guards = self.guards(&listener.guards, rule)?;
        for header in matched {
            let mut writers = guards.iter().filter(|guard| guard.policy.writes(header));
            let is_replaced = writers
                .clone()
                .any(|guard| listener.guards.levels.iter().flatten().any(|name| name == guard.name))
                || listener.filters.iter().any(|filter| filter.replaces_header(header));
            if !is_replaced && let Some(guard) = writers.find(|guard| !guard.policy.audits) {
                return Err(Unmet::MatchesWritten { policy: guard.name, header });
            }
        }
        self.find_obstacles(listener, &mut guards);
        Ok(guards)
    }
}

impl Filter {
    /// Returns the names and prefixes of the request headers that the filter may write, apart from a credential and the host.
    /// Returns `None` if it may write any.
    pub fn written_request_headers(&self) -> Option<Vec<&String>> {
        Some(match self {
            Self::RequestHeaderModifier(changes) => {
                changes.set.iter().chain(&changes.add).map(|header| &header.name).collect()
            }
            Self::SetHeaders(headers) => headers.request.iter().map(|header| &header.name).collect(),
            Self::Claims(claims) => claims.claim_headers.iter().map(|claim| &claim.header).collect(),
            Self::ExternalAuth(auth) => auth.written_request_headers()?,
            // Listed, so that a new filter has to be considered.
            Self::ResponseHeaderModifier(_)
            | Self::RequestRedirect(_)
            | Self::UrlRewrite(_)
            | Self::Cors(_)
            | Self::RequestMirror(_)
            | Self::RegexRewrite(_)
            | Self::RegexRedirect(_)
            | Self::DirectResponse(_)
            | Self::ResponseRewrite(_)
            | Self::Credential(_)
            | Self::Fail(_) => Vec::new(),
        })
    }

    /// Returns whether it writes a verified identity into a header. Credentials are none: a rule may match those of the client.
    pub fn vouches_for(&self, header: &str) -> bool {
        matches!(self, Self::Claims(_) | Self::ExternalAuth(_))
            && !["authorization", "cookie"].contains(&header)
            && self.replaces_header(header)
    }

    /// Returns whether no request leaves the filter with the client's own header of this name.
    pub fn replaces_header(&self, name: &str) -> bool {
        let is_named = |entry: &String| covers(entry, name);
        match self {
            Self::Claims(filter) => filter.claim_headers.iter().any(|claim| is_named(&claim.header)),
            Self::RequestHeaderModifier(changes) => {
                changes.set.iter().map(|header| &header.name).chain(&changes.remove).any(is_named)
            }
            Self::SetHeaders(changes) => changes
                .request
                .iter()
                .any(|header| is_named(&header.name) && !header.append && header.when.is_none()),
            Self::ExternalAuth(ExternalAuth { service: AuthService::Http(service), .. }) => {
                service.response_headers.iter().any(is_named)
            }
            _ => false,
        }
    }
}
