//! Finds the valid policies whose checks cannot run at one listener or rule. There, each refuses what it covers, as an invalid one does.

use crate::{
    AccessPolicy, Authorization, AuthorizationRule, Config, Fault, Guard, HeaderCondition, Listener,
    Obstacle, ValueMatch,
};

impl Config {
    /// Sets the `obstacle` of the enforced policies among those that cover a rule on a listener.
    pub(super) fn find_obstacles<'c>(&self, listener: &Listener, guards: &mut [Guard<'c>]) {
        let hides_clients = self.hidden_clients.values().any(|hidden| hidden.affect(listener));
        for index in 0..guards.len() {
            let Guard { name, policy, replaced_by, .. } = guards[index];
            if policy.audits || policy.fault.is_some() || replaced_by.is_some() {
                continue;
            }
            let is_layer4 = listener.protocol.is_layer4();
            guards[index].obstacle = if listener.guards.needing_http.contains(name) {
                Some(Obstacle::NoRequests)
            } else if hides_clients && policy.refuses_by_address(is_layer4) {
                Some(Obstacle::HiddenClients)
            } else if is_layer4 {
                None
            } else {
                unwritten_header(listener, guards, index)
            };
        }
    }
}

/// Finds a header that the policy at `index` reads, and that only a later policy writes, or one that it replaces.
fn unwritten_header<'c>(listener: &Listener, guards: &[Guard<'c>], index: usize) -> Option<Obstacle<'c>> {
    let (earlier, reader) = (&guards[..index], guards[index]);
    reader.policy.header_conditions().find_map(|condition| {
        let header = condition.name.as_str();
        let writes = |guard: &Guard<'c>| !guard.policy.audits && guard.policy.writes(header);
        let runs = |guard: &Guard<'c>| guard.replaced_by.is_none() && writes(guard);
        let is_verified =
            earlier.iter().any(runs) || listener.filters.iter().any(|filter| filter.replaces_header(header));
        if is_verified || reader.policy.refuses_senders(condition) {
            return None;
        }
        let replaced = earlier.iter().find(|guard| guard.replaced_by == Some(reader.name) && writes(guard));
        let writer = replaced.or_else(|| guards[index + 1..].iter().find(|guard| runs(guard)))?;
        Some(Obstacle::UnwrittenHeader { writer: writer.name, header })
    })
}

impl AccessPolicy {
    /// Returns the invalid policy that stands in for this one where it has an obstacle. Exempt requests still pass.
    pub fn closed_by(&self, obstacle: Obstacle<'_>) -> Self {
        self.with_fault(Fault { reason: "Invalid".into(), message: obstacle.to_string() })
    }

    /// Returns the policy with a fault in place of its checks.
    pub fn with_fault(&self, fault: Fault) -> Self {
        Self {
            audits: self.audits,
            is_of_class: self.is_of_class,
            is_replaceable: self.is_replaceable,
            exempt: self.exempt.clone(),
            exempts_solvers: self.exempts_solvers,
            written_headers: self.written_headers.clone(),
            ..Self::failing(fault)
        }
    }

    /// Returns whether one of its conditions denies a header with any value. Such a rule is meant for the client's own value.
    pub fn refuses_senders(&self, header: &HeaderCondition) -> bool {
        let is_any = |value: &ValueMatch| {
            let ValueMatch::RegularExpression(text) = value else { return false };
            // The last one is what `*` is widened to.
            [".*", ".+", "(?s:.*)"].contains(&text.trim_start_matches('^').trim_end_matches('$'))
        };
        let mut denials = self.authorization.iter().flat_map(|rules| &rules.deny);
        header.any_of.iter().any(is_any) && denials.any(|rule| rule.headers.contains(header))
    }

    /// Returns the rules that apply to connections and datagrams: those with only addresses. `None` if there are none.
    pub fn connection_rules(&self) -> Option<Authorization> {
        let Authorization { allow, deny } = self.authorization.as_ref()?;
        let by_address = |rules: &[AuthorizationRule]| {
            Vec::from_iter(rules.iter().filter(|rule| rule.has_only_addresses()).cloned())
        };
        let allow = allow.as_deref().map(by_address).filter(|rules| !rules.is_empty());
        Some(Authorization { allow, deny: by_address(deny) })
            .filter(|rules| *rules != Authorization::default())
    }

    /// Returns whether the address of a client, and not only its family, can get a request or a connection refused.
    pub fn refuses_by_address(&self, is_layer4: bool) -> bool {
        let listed = self.addresses.iter().flat_map(|lists| lists.allow.iter().flatten().chain(&lists.deny));
        let rules =
            self.authorization.iter().flat_map(|rules| rules.allow.iter().flatten().chain(&rules.deny));
        let of_rules =
            rules.filter(|rule| !is_layer4 || rule.has_only_addresses()).flat_map(|rule| &rule.addresses);
        listed.chain(of_rules).any(|network| !network.ends_with("/0"))
    }
}

impl AuthorizationRule {
    /// Returns whether `addresses` is its only condition.
    pub fn has_only_addresses(&self) -> bool {
        let Self { claims, methods, paths, headers, addresses } = self;
        claims.is_empty()
            && methods.is_empty()
            && paths.is_empty()
            && headers.is_empty()
            && !addresses.is_empty()
    }
}
