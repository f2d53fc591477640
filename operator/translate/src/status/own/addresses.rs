//! Finds the policies that decide by the client's address on a listener that does not see it.

use std::net::IpAddr;

use postern_api::types::{AccessPolicySpec, GuardMode};
use postern_config::{
    Config, KeyPart, Listener, ListenerParts, ObjectKey, RateLimitPolicy, RequestAttribute,
};

use super::findings::gateway_of;
use crate::gateway::Gateways;
use crate::inputs::targets::Target;
use crate::plan::served_listeners;
use crate::risks::{Risk, RiskKind};
use crate::route::RouteResults;
use crate::route::rules::ServedRoute;
use crate::stage::Context;
use crate::workload::client_addresses::HiddenClients;

/// A policy field that decides by the client's address.
pub(super) struct AddressUse {
    field: &'static str,
    /// Whether the field allows or exempts a private network. Nodes are in such networks, so it would favor every client.
    favors_private: bool,
    /// Whether the field applies to TCP, TLS and UDP too.
    covers_layer4: bool,
    /// The kind of warning that the field gets where a default setting hides the client's address.
    if_hidden: RiskKind,
}

impl AddressUse {
    /// Returns the fields of an AccessPolicy that decide by the client's address.
    pub(super) fn of_access(spec: &AccessPolicySpec) -> impl Iterator<Item = Self> {
        let refusing = if spec.mode == Some(GuardMode::Audit) {
            RiskKind::ForeignAddress
        } else {
            RiskKind::HiddenAddress
        };
        let lists = spec.addresses.as_ref().filter(|lists| {
            lists.allow.iter().flatten().chain(&lists.deny).any(|network| !network.ends_with("/0"))
        });
        let lists = lists.map(|lists| Self {
            field: "addresses",
            favors_private: lists.allow.as_deref().is_some_and(has_private),
            covers_layer4: true,
            if_hidden: refusing,
        });
        let trusted = (!spec.trusted_addresses.is_empty()).then(|| Self {
            field: "trustedAddresses",
            favors_private: has_private(&spec.trusted_addresses),
            covers_layer4: false,
            if_hidden: RiskKind::HiddenExemption,
        });
        let mut allowed = spec.authorization.iter().flat_map(|rules| rules.allow.iter().flatten());
        let rules =
            spec.rules().flat_map(|rule| &rule.addresses).any(|network| !network.ends_with("/0")).then(
                || Self {
                    field: "authorization",
                    favors_private: allowed.any(|rule| has_private(&rule.addresses)),
                    covers_layer4: spec.rules().any(|rule| {
                        rule.claims.is_empty()
                            && rule.methods.is_empty()
                            && rule.paths.is_empty()
                            && rule.headers.is_empty()
                    }),
                    if_hidden: refusing,
                },
            );
        lists.into_iter().chain(trusted).chain(rules)
    }

    /// Returns the field `limits` of a RateLimitPolicy, if a limit counts or exempts by address.
    pub(super) fn of_limits(RateLimitPolicy { limits, .. }: &RateLimitPolicy) -> Option<Self> {
        let address = KeyPart::Request(RequestAttribute::ClientAddress);
        let is_used =
            limits.iter().any(|limit| limit.key.contains(&address) || !limit.exempt_addresses.is_empty());
        let favors_private = limits.iter().any(|limit| has_private(&limit.exempt_addresses));
        let exempts = limits.iter().any(|limit| !limit.exempt_addresses.is_empty());
        let if_hidden = if exempts { RiskKind::HiddenExemption } else { RiskKind::ForeignAddress };
        is_used.then_some(Self { field: "limits", favors_private, covers_layer4: false, if_hidden })
    }

    /// Returns a warning about the field if a Gateway serves a target, or its `section`, on a listener that sees no client
    /// addresses.
    pub(super) fn risk(
        &self,
        context: &Context<'_>,
        gateway: &ObjectKey,
        target: &Target,
        section: Option<&str>,
    ) -> Option<Risk> {
        context.inputs.depend_on_serving(&Target::gateway(gateway));
        let ours = context.results::<Gateways>().peek(gateway)?.as_ref()?;
        // If it is only assumed that the Gateway sees node addresses, the warning is limited to fields that allow or exempt a
        // private network. Those would then admit every client.
        let mut causes =
            ours.plan.hidden_clients.iter().filter(|hidden| !hidden.is_assumed || self.favors_private);
        let served = (gateway, &*ours.plan.config);
        let hidden = causes
            .find(|hidden| self.is_affected(context, served, (target, section), hidden) == Some(true))?;
        let kind = if hidden.is_unintended { self.if_hidden } else { RiskKind::ForeignAddress };
        let effect = match kind {
            RiskKind::HiddenAddress => {
                "cannot tell clients apart, and the traffic that the policy covers there is refused"
            }
            RiskKind::HiddenExemption => "cannot tell clients apart, and exempts nobody",
            _ if hidden.is_forged() => "judges an address that the client can choose",
            _ if self.favors_private => "may take every client for one of a private network",
            _ => "cannot tell clients apart",
        };
        let field = self.field;
        Some(Risk { kind, ..hidden.risk(gateway, format!("spec.{field}"), &format!("`{field}` {effect}")) })
    }

    /// Returns whether this cause of `hidden` client addresses applies to a listener that the policy's target is served on;
    /// `None` if the Gateway does not serve the target.
    fn is_affected(
        &self,
        context: &Context<'_>,
        (gateway, config): (&ObjectKey, &Config),
        (target, section): (&Target, Option<&str>),
        hidden: &HiddenClients,
    ) -> Option<bool> {
        let is_blind = |listener: &Listener| {
            (self.covers_layer4 || !listener.protocol.is_layer4()) && hidden.affects(listener)
        };
        let is_affected = if let Some(name) = target.route_name() {
            if hidden.spares(&name) {
                return Some(false);
            }
            let attachments = match context.results::<RouteResults>().peek(&name)?.at(gateway)? {
                ServedRoute::Http(route) => &route.attachments,
                ServedRoute::Layer4(route) => &route.attachments,
            };
            let names = attachments.iter().map(|attachment| ListenerParts::of(&attachment.listener).origin);
            names.filter_map(|name| config.listeners.get(name)).any(|listener| is_blind(listener))
        } else {
            let (_, prefix) = gateway_of(context, target)?;
            match section {
                Some(section) => is_blind(config.listeners.get(&(prefix + section))?),
                None => served_listeners(config, &prefix).any(|(_, listener)| is_blind(listener)),
            }
        };
        Some(is_affected)
    }
}

/// Returns whether one of the networks is private (RFC 1918, RFC 4193) or shared (RFC 6598).
fn has_private(networks: &[String]) -> bool {
    let mut addresses = networks.iter().filter_map(|network| network.split('/').next()?.parse().ok());
    addresses.any(|address| match address {
        IpAddr::V4(address) => address.is_private() || matches!(address.octets(), [100, 64..128, ..]),
        IpAddr::V6(address) => address.is_unique_local(),
    })
}
