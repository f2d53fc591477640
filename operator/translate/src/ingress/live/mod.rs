//! Ingresses as routes: each host of an Ingress becomes an HTTPRoute for the ports 80 and 443 of a Gateway.
//!
//! Where annotations are turned on, `converted` has made the routes, except for those of cert-manager's solvers.

mod classes;
pub(crate) mod clients;
pub(crate) mod converted;
pub(crate) mod handshakes;
pub(crate) mod paths;
mod quotas;

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::IngressSpec;
use postern_api::types::{HttpRoute, Ingress};
use postern_api::{ingress as fields, kinds};
use postern_config::{
    CertificateKey, ConvertedObject, Hostname, ObjectKey, RouteKind, RouteName, TlsParameters,
};
use postern_convert::foreign::IGNORE;
use postern_convert::ingress_nginx::Demands;

use self::clients::{ClientCa, HostClients};
use self::converted::{Conversions, Host, Member, Share};
use self::paths::{HTTP, HTTPS, Rules};
use crate::inputs::{Changes, Inputs, Memo, Refreshed};
use crate::refusal::{Reason, Refusal, quoted};
use crate::stage::{Context, Stage};
use crate::tls::certificates;
use crate::tls::certificates::Pair;

/// The DNS name in the placeholder certificate for a Secret that was not read. Such a certificate is assumed to be valid for
/// every host for which an Ingress names the Secret.
pub const UNREAD_HOST: &str = "unread.invalid";

/// All Ingresses by name, with the translation of those that are ours.
pub(crate) type Ingresses = Memo<ObjectKey, Option<OurIngress>>;

impl Stage for Ingresses {
    type Changed = Refreshed<ObjectKey, Option<OurIngress>>;

    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed {
        let conversions = context.results::<Conversions>();
        let Context { inputs, changes, .. } = context;
        let refreshed = self.refresh(inputs, changes, changes.objects::<Ingress>(), |key| {
            // An Ingress that is served with its annotations is not among the input objects, since the objects made from it
            // replace it. It is looked up in `conversions`, and counts as changed when its conversion changes.
            match inputs.object::<Ingress>(key) {
                Some(ingress) => Some(resolve(inputs, key, ingress)),
                None => {
                    let member = conversions.member(key)?.as_ref();
                    Some(member.map(|member| of_conversion(inputs, key, member, conversions.share(key))))
                }
            }
        });
        changes.add_ingresses(&refreshed);
        refreshed
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}

/// A translated Ingress of one of our IngressClasses.
#[derive(Debug, Default)]
pub(crate) struct OurIngress {
    /// The Gateway that serves the Ingress; `None` if no part of it is served.
    pub(crate) gateway: Option<ObjectKey>,
    /// The Ingress's hosts, by the names of their routes.
    pub(crate) hosts: BTreeMap<ObjectKey, IngressHost>,
    /// Whether an annotation of the Ingress protects all paths of its hosts, also those of other Ingresses.
    pub(crate) refuses_hosts: bool,
    /// The Ingress, if it has been converted with its annotations.
    converted: Option<Arc<Ingress>>,
    /// Warnings about the parts of the Ingress that are not served.
    pub(crate) warnings: Vec<Refusal>,
    /// The objects that the Ingress has been converted into, if annotations are turned on.
    pub(crate) share: Option<Arc<Share>>,
}

/// One host of an Ingress, or the catch-all for hosts that have no paths of their own.
#[derive(Debug)]
pub(crate) struct IngressHost {
    /// The route for the host's paths.
    pub(crate) route: Arc<HttpRoute>,
    /// Whether the route has the paths of ACME challenges, which are served even where the Ingress's other paths are not.
    pub(crate) is_solver: bool,
    /// Whether only an annotation names the host.
    pub(crate) is_alias: bool,
    /// The port, 80 or 443, on which the route has to be served, if any. The other port is used if the Gateway listens on it.
    pub(crate) needed_port: Option<u16>,
    /// The certificate that the Ingress names for the host, if it can be used.
    pub(crate) certificate: Option<(CertificateKey, Pair)>,
    /// How the host's clients are validated, if annotations ask for it and it is possible.
    pub(crate) clients: Option<Arc<HostClients>>,
    /// The TLS versions and algorithms that the host's clients may use; `None` allows all.
    pub(crate) tls: Option<Arc<TlsParameters>>,
}

impl OurIngress {
    /// Returns the names of the Ingress's HTTPRoutes.
    pub(crate) fn routes(&self) -> impl Iterator<Item = RouteName> {
        self.hosts.keys().map(|key| RouteName { key: key.clone(), kind: RouteKind::Http })
    }

    /// Returns the hosts whose unmatched paths go to the Ingress's catch-all route: all its hosts except wildcards and those with
    /// only ACME challenges. An Ingress that is converted with its annotations has none, because each host's routes have rules
    /// for such paths.
    pub(crate) fn exact_hosts(&self) -> Vec<Hostname> {
        let hosts = self.hosts.values().filter(|host| !host.is_solver && self.share.is_none());
        let hosts = hosts.flat_map(|host| &host.route.spec.hostnames);
        hosts.filter_map(|host| host.parse().ok()).filter(|host: &Hostname| !host.is_wildcard()).collect()
    }

    /// Returns whether the Ingress is served with its annotations, and one of them may refuse clients.
    pub(crate) fn is_guarded(&self) -> bool {
        self.converted.as_deref().is_some_and(quotas::is_guarded)
    }

    /// Returns an Ingress that is not served.
    fn refused(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Ingress, refusal: Refusal) -> Self {
        let keeps_requests = refusal.reason == Reason::QuotaExceeded && quotas::is_guarded(ingress);
        let mut ours = Self { warnings: vec![refusal], ..Self::default() };
        if keeps_requests && let Some(gateway) = classes::intended(inputs, ingress) {
            quotas::closed_hosts(inputs, key, ingress, &gateway)
                .into_iter()
                .for_each(|host| ours.add(inputs, host));
            (ours.gateway, ours.refuses_hosts) = (Some(gateway), Demands::new(ingress).refuses_hosts);
        }
        ours
    }

    /// Returns an Ingress that a Gateway serves, with the routes for its ACME challenges.
    fn with_solvers(inputs: &Inputs<'_>, ingress: &Ingress, gateway: &ObjectKey, challenges: Rules) -> Self {
        let mut ours = Self { gateway: Some(gateway.clone()), ..Self::default() };
        let key = kinds::key(&ingress.metadata);
        for (host, rules) in challenges {
            let mut route = paths::route(&ingress.metadata, gateway, &host, rules);
            let solver = Arc::make_mut(&mut route);
            solver.metadata.name = Some(ConvertedObject::Solver(&host).name(&key.name));
            solver.spec.parent_refs.extend(paths::own_listeners(inputs, gateway, &key.namespace));
            let host = IngressHost {
                route,
                is_solver: true,
                is_alias: false,
                needed_port: Some(HTTP),
                certificate: None,
                clients: None,
                tls: None,
            };
            ours.hosts.insert(kinds::key(&host.route.metadata), host);
        }
        ours
    }

    /// Adds the route of a host.
    fn add(
        &mut self,
        inputs: &Inputs<'_>,
        Host { mut route, is_alias, secret, candidates, client_ca, tls_options }: Host,
    ) {
        let tls = self.tls(inputs, &tls_options, &mut route);
        let clients = client_ca.and_then(|wanted| self.clients(inputs, &wanted, &mut route));
        let host = route.spec.hostnames.first().map_or("", String::as_str);
        let certificate = secret.as_ref().map(|secret| certificate(inputs, secret, host));
        let certificate = certificate.and_then(|it| it.map_err(|refusal| self.warnings.push(refusal)).ok());
        let certificate = fitting(inputs, certificate, &candidates, host);
        let has_port = |port: &u16| route.spec.parent_refs.iter().any(|parent| parent.port == Some(*port));
        let needed_port = secret.map(|_| HTTPS).into_iter().chain([HTTP]).find(has_port);
        let clients = clients.filter(|_| has_port(&HTTPS));
        let name = kinds::key(&route.metadata);
        self.hosts.insert(
            name,
            IngressHost { route, is_solver: false, is_alias, needed_port, certificate, clients, tls },
        );
    }

    /// Returns the TLS versions and algorithms for a route's host. If they cannot be enforced, makes the route fail.
    fn tls(
        &mut self,
        inputs: &Inputs<'_>,
        options: &BTreeMap<String, String>,
        route: &mut Arc<HttpRoute>,
    ) -> Option<Arc<TlsParameters>> {
        let host = route.spec.hostnames.first().map_or("", String::as_str);
        match handshakes::of_host(inputs, self.gateway.as_ref()?, host, options) {
            Ok(wanted) => wanted.map(Arc::new),
            Err(refusal) => {
                paths::close(Arc::make_mut(route));
                self.warnings.push(refusal);
                None
            }
        }
    }

    /// Returns how the client certificates of a route's host are validated, if they are. If the CA cannot be read, all requests
    /// for the host fail, as in ingress-nginx: an AccessPolicy refuses them where a certificate is required, and otherwise the
    /// route is changed to respond with 500.
    fn clients(
        &mut self,
        inputs: &Inputs<'_>,
        wanted: &ClientCa,
        route: &mut Arc<HttpRoute>,
    ) -> Option<Arc<HostClients>> {
        // Only an exact host has a listener to itself.
        let is_exact = route.spec.hostnames.first().is_some_and(|host| !host.starts_with('*'));
        let refusal = match wanted.resolve(inputs) {
            Ok(_) if !wanted.asks() => return None,
            Ok(clients) if is_exact => return Some(Arc::new(clients)),
            Ok(_) => Reason::UnsupportedValue.because(
                "`auth-tls-secret` needs an exact host, so requests that need a client certificate are refused: name each host in \
                 a rule of its own",
            ),
            Err(refusal) if wanted.is_required() => refusal,
            Err(Refusal { reason, message }) => {
                paths::close(Arc::make_mut(route));
                reason.because(format!("all paths of the host return 500, because `auth-tls-secret` cannot be used: {message}"))
            }
        };
        self.warnings.push(refusal);
        None
    }
}

/// Translates an Ingress without its annotations, if it is ours.
fn resolve(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Ingress) -> Option<OurIngress> {
    let spec = ingress.spec.as_ref()?;
    let gateway = match classes::serving(inputs, key, ingress)? {
        Ok(gateway) => gateway,
        Err(refusal) => return Some(OurIngress::refused(inputs, key, ingress, refusal)),
    };
    let demands = Demands::new(ingress);
    let (mut rules, challenges) =
        if demands.is_canary { Default::default() } else { paths::rules(inputs, key, ingress) };
    if !demands.protective.is_empty() || !demands.foreign_guards.is_empty() {
        // A rule without a backend responds with 500.
        rules.values_mut().flatten().for_each(|rule| rule.backend_refs.clear());
    }
    let mut ours = OurIngress::with_solvers(inputs, ingress, &gateway, challenges);
    (ours.warnings, ours.refuses_hosts) = (unserved(&demands), demands.refuses_hosts);
    for (host, rules) in rules {
        let route = paths::route(&ingress.metadata, &gateway, &host, rules);
        let (secret, candidates) = (secret(key, spec, &host), candidates(key, spec, &host));
        ours.add(inputs, Host { secret, candidates, ..Host::of_route(route) });
    }
    Some(ours)
}

/// Translates an Ingress that has been converted with its annotations. It has no `share` if it only answers ACME challenges.
fn of_conversion(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    member: &Member,
    share: Option<&Arc<Share>>,
) -> OurIngress {
    let gateway = match &member.gateway {
        Ok(gateway) => gateway,
        Err(refusal) => return OurIngress::refused(inputs, key, &member.ingress, refusal.clone()),
    };
    let challenges = if paths::has_solver(&member.ingress) {
        paths::rules(inputs, key, &member.ingress).1
    } else {
        Rules::new()
    };
    let mut ours = OurIngress::with_solvers(inputs, &member.ingress, gateway, challenges);
    let Some(share) = share else { return ours };
    (ours.warnings, ours.share) = (share.warnings.clone(), Some(share.clone()));
    ours.converted = Some(member.ingress.clone());
    for host in &share.hosts {
        ours.add(inputs, host.clone());
    }
    ours
}

/// Returns warnings about the annotations that have no effect while the settings turn annotations off.
fn unserved(demands: &Demands) -> Vec<Refusal> {
    let because = |message: String| Reason::UnsupportedValue.because(message);
    if demands.is_canary {
        let message = "an ingress-nginx canary Ingress gets no requests: convert it to a weighted HTTPRoute with \
                       `postern from-ingress`";
        return vec![because(message.into())];
    }
    let protective = demands.protective.iter().map(|(name, fix)| {
        because(format!(
            "all paths return 500, because the annotation `{name}` is not supported and ignoring it could expose the \
             backend: {fix}"
        ))
    });
    let others = (!demands.others.is_empty()).then(|| {
        let names = quoted(&demands.others);
        because(format!(
            "these annotations are ignored (`postern from-ingress` shows how to convert them): {names}"
        ))
    });
    let foreign = (!demands.foreign_guards.is_empty()).then(|| {
        Reason::ForeignGuard.because(format!(
            "all paths return 500, because Postern cannot apply these guards of other controllers: {}. Move the paths to an \
             HTTPRoute with an AccessPolicy, or add the annotation `{IGNORE}: \"true\"` to serve them without these guards",
            quoted(&demands.foreign_guards)
        ))
    });
    let unknown = (!demands.unknown_guards.is_empty()).then(|| {
        let names = quoted(&demands.unknown_guards);
        Reason::BehaviorChanged
            .because(format!("these annotations have an unknown prefix, and protect nothing: {names}"))
    });
    protective.chain(foreign).chain(unknown).chain(others).collect()
}

/// Returns the Secret that an Ingress names for the certificate of a host.
fn secret(ingress: &ObjectKey, spec: &IngressSpec, host: &str) -> Option<ObjectKey> {
    fields::secret(spec, host).map(|name| ObjectKey::new(ingress.namespace.as_str(), name))
}

/// Returns the Secrets of an Ingress whose certificates may cover a host that its `tls` does not list.
fn candidates(ingress: &ObjectKey, spec: &IngressSpec, host: &str) -> Vec<ObjectKey> {
    let names = fields::candidates(spec, host).into_iter();
    names.map(|name| ObjectKey::new(ingress.namespace.as_str(), name)).collect()
}

/// Returns the first certificate that is valid for a host: the one that the Ingress has `named` for it, or else one in the
/// `candidates`. If none is, `named` is still used, except where Postern follows ingress-nginx, which presents its default
/// certificate.
fn fitting(
    inputs: &Inputs<'_>,
    named: Option<(CertificateKey, Pair)>,
    candidates: &[ObjectKey],
    host: &str,
) -> Option<(CertificateKey, Pair)> {
    let others = candidates.iter().filter_map(|secret| certificates::of_secret(inputs, secret.clone()).ok());
    let found = named.clone().into_iter().chain(others).find(|(_, pair)| pair.is_for(host));
    found.or(named.filter(|(_, pair)| !inputs.settings.mode().copies_details || pair.is_for(UNREAD_HOST)))
}

/// Returns the certificate in a Secret for a host of an Ingress. Fails if `host` is empty, which stands for all hosts: the
/// certificate would then replace that of the Gateway's listener.
fn certificate(
    inputs: &Inputs<'_>,
    secret: &ObjectKey,
    host: &str,
) -> Result<(CertificateKey, Pair), Refusal> {
    if host.is_empty() {
        return Err(Reason::InvalidCertificateRef.because(format!(
            "the certificate in Secret `{secret}` is not served for all hosts: add it to `tls.certificateRefs` of a \
             listener of the Gateway"
        )));
    }
    certificates::of_secret(inputs, secret.clone())
}
