//! Turns the objects of Envoy Gateway into objects of Postern that do the same.

mod access_log;
mod authentication;
mod authorization;
mod backends;
mod balancing;
mod clients;
mod context;
mod fields;
mod gateways;
mod inheritance;
mod proxy;
mod rate_limits;
mod routes;
mod security;
mod standbys;
mod traffic;

use std::collections::BTreeSet;

pub use ipnet::IpNet as Network;
use postern_api::kinds::ObjectSet;
use postern_api::manifest::Foreign;

use self::context::Context;
pub use self::context::{Finding, Written};
use self::fields::Fields;
use crate::Verdict;
use crate::targets::Index;

/// Converts one object.
type Convert = fn(&mut Context<'_>, &mut Fields<'_>);

/// The Envoy Gateway kinds that routes and policies refer to, which are converted first.
const REFERRED: [(&str, Convert); 2] = [("Backend", backends::convert), ("HTTPRouteFilter", routes::filter)];
const POLICIES: [(&str, Convert); 5] = [
    ("SecurityPolicy", security::convert),
    ("BackendTrafficPolicy", traffic::convert),
    ("ClientTrafficPolicy", clients::convert),
    ("EnvoyExtensionPolicy", security::refuse),
    ("EnvoyPatchPolicy", security::refuse),
];

/// The result of converting Envoy Gateway's objects.
pub struct Conversion {
    /// The new and the changed objects. Applied in this order, a Gateway never serves a route without its policies.
    pub objects: Vec<Written>,
    /// Whether each field is supported, in the order of the objects' kinds and names.
    pub findings: Vec<Finding>,
}

/// The options of a conversion, which cannot be derived from the objects.
pub struct Options<'a> {
    /// The classes whose Gateways move to Postern. An empty list stands for the GatewayClasses of Envoy Gateway.
    pub classes: &'a [String],
    /// The GatewayClass that the Gateways get when they move to Postern.
    pub new_class: &'a str,
    /// The proxies that may report the addresses of clients, where Envoy Gateway trusts every peer.
    pub trusted_proxies: &'a [Network],
}

/// Converts `sources`, the objects of Envoy Gateway, and moves the Gateways among `objects` to a class of Postern. Never fails:
/// what cannot be converted is a finding.
pub fn convert(objects: &ObjectSet, sources: &[Foreign], options: &Options<'_>) -> Conversion {
    let mut context = Context::new(Index::new(objects), sources.iter());
    context.trusted_proxies = options.trusted_proxies.iter().map(ToString::to_string).collect();
    let run = |context: &mut Context<'_>, kind: &str, convert: Convert| {
        for source in context.of_kind(kind) {
            let mut fields = Fields::new(source);
            convert(context, &mut fields);
            context.finish(&fields);
        }
    };
    REFERRED.iter().for_each(|(kind, convert)| run(&mut context, kind, *convert));
    let incomplete = gateways::start(&mut context, options.classes, options.new_class);
    POLICIES.iter().for_each(|(kind, convert)| run(&mut context, kind, *convert));
    let is_known = |kind: &str| {
        kind == "EnvoyProxy" || REFERRED.iter().chain(&POLICIES).any(|(known, _)| *known == kind)
    };
    let kinds = BTreeSet::from_iter(context.sources.iter().map(|(source, _)| source.kind.clone()));
    kinds.iter().filter(|kind| !is_known(kind)).for_each(|kind| run(&mut context, kind, unknown));
    gateways::finish(&mut context, &incomplete);
    security::grants(&mut context);
    routes::convert(&mut context);
    context.replace_remaining_guards();
    context.written.extend(context.edited.into_values());
    context.findings.sort_by(|one, other| one.object.cmp(&other.object));
    Conversion { objects: context.written, findings: context.findings }
}

/// Reports an object of a newer or misspelled kind, and denies all requests to its targets, since it may restrict access.
fn unknown(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    fields.judge_all(Verdict::Unsupported("this kind is not known".into()));
    if !context.index.targets(fields.source).is_empty() {
        let attachments = context.attachments(fields);
        context.close(fields, &attachments, false);
    }
}
