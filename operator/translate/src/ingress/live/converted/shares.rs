//! Converts one group of Ingresses, and gives each of them its share of the result.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use postern_api::ingress::hosts;
use postern_api::kinds::{self, AnyObject, Kind};
use postern_api::types::{HttpRoute, Ingress, Service};
use postern_config::{MadeUpIngress, ObjectKey, RouteKind, RouteName};
use postern_convert::Verdict;
use postern_convert::accepted::Accepted;
use postern_convert::ingress_nginx::{DENIED, FORBIDDEN, Finding, Options, Target};

use super::cluster::{self, Visible};
use super::grouped;
use super::groups::{Group, Members, without_challenges};
use super::hosts::{Host, Hosts, host_of, repeated_paths};
use super::objects::{Object, Read};
use super::outcome::Outcome;
use super::templates::Templates;
use crate::ingress::live::paths;
use crate::inputs::Inputs;
use crate::installation;
use crate::refusal::{Reason, Refusal};
use crate::translation::{Warning, WarningOrigin};

/// What Ingresses have been converted into, by Ingress.
pub(super) type Shares = BTreeMap<ObjectKey, Arc<Share>>;

/// The caches that the conversions of all groups of Ingresses share during one refresh.
#[derive(Default)]
pub(super) struct Common {
    accepted: Accepted,
    templates: Templates,
    /// For each Gateway, the warning about the keys of ingress-nginx's ConfigMap that are not applied.
    unapplied: RefCell<BTreeMap<ObjectKey, Option<Refusal>>>,
}

impl Common {
    pub(super) fn new(accepted: &Accepted) -> Self {
        Self { accepted: accepted.clone(), ..Self::default() }
    }
}

/// What one Ingress has been converted into.
#[derive(Debug)]
pub(crate) struct Share {
    /// The Gateway that serves the Ingress.
    pub(super) gateway: ObjectKey,
    /// The routes, policies and other objects that were made from the Ingress.
    pub(crate) objects: Vec<Object>,
    /// The Ingress's HTTPRoutes, each with the settings of its host.
    pub(crate) hosts: Vec<Host>,
    /// Warnings about the parts that are not served, apart from the [differences](Self::differences).
    pub(crate) warnings: Vec<Refusal>,
    /// Whether each setting of the Ingress is supported, as the converter reports it.
    pub(crate) findings: Vec<Finding>,
    /// The warning about the keys of ingress-nginx's ConfigMap that are not applied.
    unapplied: Option<Refusal>,
    /// For an Ingress without routes of its own, such as a canary: a route of another Ingress for each of its hosts.
    pub(crate) hosted_by: Vec<RouteName>,
    /// The Ingresses whose `hosted_by` names a route of this Ingress.
    pub(crate) guests: Vec<ObjectKey>,
}

impl Share {
    /// Returns the warnings about behavior that differs from ingress-nginx after the conversion.
    pub(crate) fn differences(&self) -> impl Iterator<Item = Warning> {
        let all = self.findings.iter().filter_map(warning).chain(self.unapplied.clone());
        all.map(|Refusal { reason, message }| WarningOrigin::Converter.warns(reason.as_str(), message))
    }
}

/// What the converter reports about a group of Ingresses, apart from the objects that it makes.
#[derive(Default)]
struct Verdicts {
    findings: BTreeMap<ObjectKey, Vec<Finding>>,
    unapplied: Option<Refusal>,
    /// [`Host::tls_options`] by route.
    tls_options: BTreeMap<ObjectKey, BTreeMap<String, String>>,
}

/// Converts a group of Ingresses, and returns the result for each Ingress.
pub(super) fn of(inputs: &Inputs<'_>, group: &Group, common: &Common) -> Shares {
    let member = |key| Some((key, without_challenges(inputs.object::<Ingress>(key)?)?));
    let members: Members<'_> = group.ingresses.iter().filter_map(member).collect();
    let mut verdicts = Verdicts::default();
    let (objects, warnings) = super::built_in::objects(inputs, &group.gateway, &members)
        .map_or_else(|| converted(inputs, &group.gateway, &members, common, &mut verdicts), Ok)
        .unwrap_or_else(|refusal| closed(inputs, &group.gateway, &members, &refusal));
    let (mut objects, mut warnings) = (grouped(objects), grouped(warnings));
    let mut first_routes = BTreeMap::new();
    for (owner, route) in objects.iter().flat_map(|(owner, all)| routes(all).map(move |it| (owner, it))) {
        let name = RouteName { key: kinds::key(&route.metadata), kind: RouteKind::Http };
        first_routes.entry(host_of(route).to_owned()).or_insert((owner.clone(), name));
    }
    let without_routes =
        members.iter().filter(|(key, _)| objects.get(**key).is_none_or(|all| routes(all).next().is_none()));
    let visits = Vec::from_iter(without_routes.flat_map(|(key, ingress)| {
        hosts(ingress).filter_map(|host| first_routes.get(&host)).map(move |route| (*key, route))
    }));
    let mut guests = grouped(visits.iter().map(|(guest, (owner, _))| (owner, ObjectKey::clone(guest))));
    let mut hosted_by = grouped(visits.iter().map(|(guest, (_, name))| (*guest, name.clone())));
    let settings = Hosts::new(&members);
    let shares = members.iter().map(|(&key, ingress)| {
        let objects = objects.remove(key).unwrap_or_default();
        let mut hosts = settings.of(key, ingress, routes(&objects));
        for host in &mut hosts {
            host.tls_options =
                verdicts.tls_options.remove(&kinds::key(&host.route.metadata)).unwrap_or_default();
        }
        let share = Share {
            gateway: group.gateway.clone(),
            objects,
            hosts,
            warnings: warnings.remove(key).unwrap_or_default(),
            findings: verdicts.findings.remove(key).unwrap_or_default(),
            unapplied: verdicts.unapplied.clone().filter(|_| !MadeUpIngress::DefaultBackend.is(key)),
            hosted_by: hosted_by.remove(key).unwrap_or_default(),
            guests: guests.remove(key).unwrap_or_default(),
        };
        (key.clone(), Arc::new(share))
    });
    shares.collect()
}

fn routes(objects: &[Object]) -> impl Iterator<Item = &Arc<HttpRoute>> {
    objects.iter().filter_map(|it| match &it.object {
        AnyObject::HttpRoute(route) => Some(route),
        _ => None,
    })
}

/// Runs the converter on a group of Ingresses. Fails if none of them can be served.
fn converted(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    members: &Members<'_>,
    common: &Common,
    verdicts: &mut Verdicts,
) -> Result<Read, Refusal> {
    let (class, options) = installation::options(inputs, gateway)?;
    let ingresses = members.iter().map(|(key, ingress)| (*key, &**ingress));
    let visible = Visible::new(inputs, ingresses, class, &options.config_map);
    // Only a wildcard host needs rules that keep its unmatched paths from a catch-all Ingress. An exact host has dedicated
    // listeners, on which no other route gets its unmatched requests.
    let has_catch_all = members.values().flat_map(|it| hosts(it)).any(|host| host.starts_with('*'));
    let target = Target::Live { gateway: gateway.clone(), has_catch_all };
    let inherits_retry = visible.has_retry(gateway);
    let (forbidden_secrets, accepted) = (visible.forbidden_secrets.clone(), common.accepted.clone());
    let exists = |service: &ObjectKey| inputs.get::<Service>(service).is_some();
    let default_backend = installation::default_backend(inputs.settings, class, exists).cloned();
    let options = Options { target, default_backend, inherits_retry, forbidden_secrets, accepted, ..options };
    let Outcome { objects, refusals: mut warnings, findings, tls_options } =
        common.templates.convert(gateway, members, &options, &visible)?;
    verdicts.tls_options.extend(tls_options);
    warnings.extend(visible.refusals);
    verdicts.unapplied = common
        .unapplied
        .borrow_mut()
        .entry(gateway.clone())
        .or_insert_with(|| cluster::unapplied(class, &options))
        .clone();
    warnings.extend(repeated_paths(members));
    verdicts.findings = grouped(findings.into_iter().map(|finding| (finding.ingress.clone(), finding)));
    Ok((objects, warnings))
}

/// Returns the warning about an Ingress setting that the converter reports on, unless the setting works as in ingress-nginx.
fn warning(Finding { subject, verdict, .. }: &Finding) -> Option<Refusal> {
    let refusal = match verdict {
        Verdict::Kept | Verdict::Unneeded(_) => return None,
        Verdict::Changed(how) => {
            Reason::BehaviorChanged.because(format!("`{subject}` differs from ingress-nginx: {how}"))
        }
        Verdict::Unsupported(why) if why.starts_with(FORBIDDEN) => {
            Reason::UnsupportedValue.because(format!("`{subject}` is forbidden: {why}"))
        }
        Verdict::Unsupported(why) if why.starts_with(DENIED) => {
            Reason::UnsupportedValue.because(format!("`{subject}` cannot be applied, so {why}"))
        }
        Verdict::Unsupported(fix) => Reason::UnsupportedValue.because(format!(
            "`{subject}` is not supported, so the paths that it applies to return 500: {fix}"
        )),
    };
    Some(refusal)
}

/// Returns routes that keep the hosts of a group of Ingresses, and respond with 500 to all of their requests.
fn closed(inputs: &Inputs<'_>, gateway: &ObjectKey, members: &Members<'_>, refusal: &Refusal) -> Read {
    let mut objects = Vec::new();
    for (&key, ingress) in members {
        for host in paths::rules(inputs, key, ingress).0.into_keys() {
            // One rule matches all requests for the host, since annotations can make a path match more than it says.
            let route = paths::route(&ingress.metadata, gateway, &host, vec![Default::default()]);
            let object = AnyObject::HttpRoute(route);
            objects.push((key.clone(), Object { kind: Kind::HttpRoute, object, needs: None, origin: None }));
        }
    }
    (objects, members.keys().map(|&key| (key.clone(), refusal.clone())).collect())
}
