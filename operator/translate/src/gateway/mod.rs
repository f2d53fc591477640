//! Translates Gateways: their classes, listeners and ListenerSets, and the configuration that each has before any route attaches.

pub(crate) mod class_guards;
pub(crate) mod classes;
pub(crate) mod clients;
mod conflicts;
mod deployed;
mod drain;
mod drop_in;
pub(crate) mod http3;
pub(crate) mod listener_sets;
pub(crate) mod listeners;
mod ports;
mod shared_names;
mod tls_options;
pub(crate) mod tls_parameters;
mod unsupported;

use std::sync::Arc;

use postern_api::types::{BackendParameters, Gateway, GatewaySpec, GatewayStatusAddress, ProtocolType};
use postern_config::{CertificateKey, Config, ObjectKey};
use postern_convert::ingress_nginx::GatewaySettings;

use self::class_guards::ClassGuards;
use self::deployed::Deployed;
use self::drop_in::Replaced;
pub(crate) use self::drop_in::Replacements;
use self::listener_sets::{ListenerSets, OurListenerSet};
use self::listeners::OurListener;
use crate::inputs::parents::{Exposure, ParentKey, Parents};
use crate::inputs::record::{self, GuardRecord};
use crate::inputs::{Changes, Inputs, Memo, Refreshed};
use crate::installation::publishing::Publishings;
use crate::installation::streams::{self, Streams};
use crate::kinds::Kind;
use crate::notes::Note;
use crate::parameters::{Found, GatewayParameters};
use crate::refusal::{Reason, Refusal};
use crate::risks::ObjectRisk;
use crate::stage::{Context, OfObject, Stage};
use crate::tls::certificates;
use crate::tls::certificates::Pair;
use crate::translation::Plan;
use crate::workload::client_addresses::HiddenClients;
use crate::{backend, parameters, telemetry, workload};

/// All Gateways by name, with the translation of those that are ours.
pub(crate) type Gateways = Memo<ObjectKey, Option<OurGateway>>;

/// The Gateways that a refresh has changed.
pub(crate) type RefreshedGateways = Refreshed<ObjectKey, Option<OurGateway>>;

impl Stage for Gateways {
    type Changed = RefreshedGateways;

    fn run(&mut self, context: &mut Context<'_>) -> RefreshedGateways {
        let Context { inputs, changes, .. } = &*context;
        let refreshed = self.refresh(inputs, changes, changes.objects::<Gateway>(), |key| {
            inputs.object::<Gateway>(key).map(|gateway| resolve(context, key, gateway))
        });
        for (gateway, more) in refreshed.balance(self) {
            context.translation.notes.count(gateway.iter().flat_map(|it| &it.notes), more);
            context.translation.risks.count(gateway.iter().flat_map(|ours| &ours.risk), more);
        }
        context.inputs.update_parents(&mut context.changes, |before| parents(before, &refreshed, self));
        refreshed
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}

/// A Gateway of ours.
#[derive(Debug)]
pub(crate) struct OurGateway {
    /// The Gateway as it was read.
    pub(crate) object: Arc<Gateway>,
    /// Why the Gateway is not accepted.
    pub(crate) refusal: Option<Refusal>,
    /// Why a reference of the Gateway outside of its listeners cannot be resolved.
    pub(crate) unresolved: Option<Refusal>,
    /// A warning about settings that are accepted, but may not do what their author expects.
    pub(crate) warning: Option<String>,
    /// The part of `warning` that is a security risk, if any: the Gateway limits connections per client, but does not see the
    /// addresses of clients.
    risk: Option<Arc<ObjectRisk>>,
    /// The addresses of the existing Service in front of the pods. They replace those of the Gateway's own Service.
    pub(crate) existing_addresses: Option<Vec<GatewayStatusAddress>>,
    /// The client certificate that the Gateway presents to backends.
    pub(crate) client_certificate: Option<(CertificateKey, Pair)>,
    /// How the Gateway reaches its backends.
    pub(crate) backends: BackendParameters,
    /// The Gateway's own listeners, in the order of the spec, each name once.
    pub(crate) listeners: Vec<Arc<OurListener>>,
    /// The ListenerSets that name the Gateway as their parent, in the order of precedence.
    pub(crate) listener_sets: Vec<OurListenerSet>,
    /// The XTelemetryPolicy that applies to the Gateway.
    pub(crate) telemetry_policy: Option<telemetry::Verdict>,
    /// The Gateway's workload and configuration, still without routes and backends.
    pub(crate) plan: Plan,
    /// Warnings about the Gateway that no status can report.
    pub(crate) notes: Vec<Note>,
}

impl OurGateway {
    /// Returns the listeners of the Gateway and of its ListenerSets.
    pub(crate) fn all_listeners(&self) -> impl Iterator<Item = &Arc<OurListener>> {
        self.listeners.iter().chain(self.listener_sets.iter().flat_map(|set| &set.listeners))
    }

    /// Returns the Gateway, whose name is `key`, and its ListenerSets, each with its listeners.
    fn parents(&self, key: &ObjectKey) -> impl Iterator<Item = (ParentKey, &Vec<Arc<OurListener>>)> {
        let sets =
            self.listener_sets.iter().map(|set| (ParentKey::listener_set(set.key.clone()), &set.listeners));
        std::iter::once((ParentKey::gateway(key.clone()), &self.listeners)).chain(sets)
    }
}

/// Returns the Gateways and ListenerSets that routes can attach to, by applying the `refreshed` Gateways to those in `before`.
fn parents(before: &Parents, refreshed: &RefreshedGateways, gateways: &Gateways) -> Parents {
    let mut parents = before.clone();
    for (key, gateway) in &refreshed.outdated {
        gateway.iter().flat_map(|it| it.parents(key)).for_each(|(parent, _)| _ = parents.remove(&parent));
    }
    for (key, gateway) in refreshed.results(gateways) {
        for (parent, listeners) in gateway.iter().flat_map(|it| it.parents(key)) {
            parents.insert(parent, listeners.iter().map(|it| it.offer.clone()).collect());
        }
    }
    parents
}

/// The listeners of each Gateway, before conflicts are resolved. The list is empty for Gateways that are not ours.
pub(crate) type GatewayListeners = Memo<ObjectKey, Vec<Arc<OurListener>>>;

impl OfObject for Vec<Arc<OurListener>> {
    type Object = Gateway;

    /// Translates the listeners of a Gateway, if it is ours.
    fn translate(context: &Context<'_>, key: &ObjectKey, gateway: &Arc<Gateway>) -> Self {
        let spec = &gateway.spec;
        if !classes::claim(&context.inputs, key, spec) {
            return Vec::new();
        }
        let specs = drop_in::listeners(context, key, &spec.listeners);
        listeners::resolve(context, &ParentKey::gateway(key.clone()), key, spec, &specs)
    }
}

/// Translates a Gateway with its ListenerSets, if it is ours.
fn resolve(context: &Context<'_>, key: &ObjectKey, object: &Arc<Gateway>) -> Option<OurGateway> {
    let (inputs, spec) = (&context.inputs, &object.spec);
    if !classes::claim(inputs, key, spec) {
        return None;
    }
    let class = classes::parameters(inputs, key, spec);
    let streams = Streams::of(inputs, key);
    let replaced = Replaced::by(context, key).map(|replaced| replaced.clone().with(&streams));
    let guards = ClassGuards::of(inputs, key);
    let merged =
        class.clone().and_then(|class| parameters(inputs, key, spec, class, replaced.as_ref(), &guards));
    let (parameters, invalid) = match merged {
        Ok(parameters) => (parameters, None),
        Err(refusal) => (GatewayParameters::fallback(class.clone()), Some(refusal)),
    };
    let own = spec.parameters_ref().filter(|_| invalid.is_some());
    let backends = own.and_then(|own| {
        parameters::backends::despite_errors(inputs, &key.namespace, own, class.clone().ok()?)
    });
    let backends = backends.or(parameters.spec.backends).unwrap_or_default();
    // A running Gateway is left as it is while its parameters are invalid, so that the mistake drops no requests.
    let keeps_on = invalid.is_some() && inputs.settings.is_in_cluster();
    let last_valid = keeps_on.then(|| inputs.last_valid(key)).flatten().map(|record| record.parameters);
    let of_pods = (inputs.settings.is_in_cluster() && invalid.is_none()).then_some(&parameters.spec);
    let of_pods = of_pods.or(last_valid.as_ref());
    let unsupported = unsupported::gateway(spec);
    let is_served = unsupported.is_none() && (invalid.is_none() || keeps_on);
    let refusal = invalid.or(unsupported);
    let mut notes = unsupported::ignored_fields(key, spec);
    notes.extend(
        spec.parameters_ref()
            .filter(|_| refusal.is_none())
            .into_iter()
            .flat_map(|reference| parameters::without_effect(inputs, &key.namespace, &reference.name)),
    );
    // If the Gateway's client certificate is unusable, requests go to the backends without it. Backends that require one refuse
    // the connection themselves.
    let (client_certificate, unresolved) = listeners::split(certificates::of_client(inputs, key, spec), None);
    notes.extend(tls_options::ignored(&ParentKey::gateway(key.clone()), &spec.listeners));
    let own = context.results::<GatewayListeners>().get(inputs, key).map_or(&[][..], Vec::as_slice);
    let valid = refusal.is_none().then_some(&parameters.spec);
    let (of_streams, unopened) = streams.listeners(inputs, &spec.listeners, valid);
    let of_streams = listeners::resolve(context, &ParentKey::gateway(key.clone()), key, spec, &of_streams);
    let own = &[own, of_streams.as_slice()].concat();
    let sets = context.results::<ListenerSets>();
    let sets = inputs.listener_sets(key).iter().filter_map(|set| Some((*set, sets.get(inputs, set)?)));
    let needs_tls13 = last_valid.iter().chain([&parameters.spec]).any(tls_parameters::require_tls13);
    let judge = |listener: &Arc<OurListener>| {
        let listener = guards.judge(&ports::judge(key, listener, of_pods));
        if needs_tls13 { Arc::new(listener.with_tls13()) } else { listener }
    };
    let (listeners, listener_sets) =
        listener_sets::merge(own, &sets.collect::<Vec<_>>(), judge, is_served, refusal.as_ref());
    let mut config = config(listeners.iter().chain(listener_sets.iter().flat_map(|set| &set.listeners)));
    http3::add_to(&mut config, inputs, of_pods.unwrap_or(&parameters.spec));
    backend::zones::add_to(&mut config, inputs, (key, spec), backends);
    let (no_collector, telemetry_policy) = telemetry::add_to(&mut config, context, key, &parameters);
    let unresolved =
        unresolved.or_else(|| unresolved_clients(inputs, key, spec, &listener_sets)).or(no_collector);
    let (policy_namespace, class) = class.ok().flatten().map(|found| (found.namespace, found.spec)).unzip();
    let deployed = refusal
        .map_or_else(|| Deployed::new(inputs, (key, &**object), class, &parameters.spec, &config), Err);
    let (Deployed { mut workload, mut hidden_clients, mismatches, notes: of_workload }, refusal) =
        listeners::split(deployed, Deployed::default());
    notes.extend(of_workload);
    // A team's choice of a Service that hides clients must not make the class's guard judge the addresses of nodes.
    if let Some(hidden) = hidden_clients.as_mut().filter(|_| guards.read_addresses()) {
        hidden.is_unintended = !hidden.is_assumed;
    }
    let of_pods = of_pods.unwrap_or(&parameters.spec);
    let existing = workload::existing::of_gateway(of_pods, key);
    let has_lasting_address = existing.is_some() || of_pods.daemon_set.is_some();
    // With host ports, the Gateway's addresses are those of its nodes, not those of the existing Service.
    let existing = existing.filter(|_| workload::existing::host_ports(of_pods).is_empty());
    let existing_addresses = existing.map(|existing| workload::existing::addresses(inputs, existing));
    let client_trust = parameters::client_trust::ClientTrust::of(&parameters.spec);
    let pod_variables = parameters::variables::of(&parameters.spec);
    let (variables, ignored) = parameters::without_cluster::variables(inputs, key, &parameters.spec);
    notes.extend(ignored.into_iter().filter(|_| refusal.is_none()));
    notes.extend(
        replaced.iter().filter(|_| refusal.is_none()).flat_map(|old| old.notes(key, &parameters.spec)),
    );
    let mut warnings = parameters.warnings.clone();
    warnings.extend(mismatches.into_iter().chain(unopened).chain(refused_stream(&listeners)));
    warnings.extend(
        context.results::<Publishings>().get(inputs, key).and_then(|options| options.warning.clone()),
    );
    warnings.extend(telemetry::template_warning(&parameters.spec));
    warnings.extend(workload::private_address_warning(inputs.settings, spec, &parameters.spec));
    let risk = hidden_clients.as_ref().and_then(|hidden| hidden.of_connection_limit(key, &config));
    warnings.extend(risk.as_ref().map(ToString::to_string));
    let mut hidden_clients = Vec::from_iter(hidden_clients);
    if parameters::without_cluster::is_deployed(inputs) {
        hidden_clients.extend(HiddenClients::behind_proxies(&parameters.spec));
        hidden_clients.extend(HiddenClients::forged(&parameters.spec));
    }
    let mut hidden_ports = HiddenClients::ports(&hidden_clients, &config);
    if let Some(workload) = &mut workload {
        let guards = GuardRecord {
            class: spec.gateway_class_name.clone(),
            policy_namespace,
            hidden_clients: hidden_ports.clone(),
            has_addresses_of_class: guards.read_addresses(),
        };
        record::write(&parameters.spec, &guards, &mut workload.service_account.metadata);
    } else if inputs.settings.is_in_cluster() {
        hidden_ports = guards.hidden_ports(inputs.last_valid(key), &config).or(hidden_ports);
    }
    config.hidden_clients.extend(hidden_ports.map(|ports| ("ports".to_owned(), Arc::new(ports))));
    Some(OurGateway {
        risk: risk.map(|risk| {
            Arc::new(ObjectRisk { kind: Kind::Gateway, object: key.clone(), gateway: key.clone(), risk })
        }),
        object: object.clone(),
        refusal,
        unresolved,
        warning: (!warnings.is_empty()).then(|| warnings.join("; ")),
        existing_addresses,
        client_certificate,
        backends,
        listeners,
        listener_sets,
        telemetry_policy,
        plan: Plan {
            config: Arc::new(config),
            workload: workload.map(Arc::new),
            has_lasting_address,
            variables,
            pod_variables,
            client_trust,
            hidden_clients: hidden_clients.into(),
            parameters: Arc::new(parameters.spec),
        },
        notes,
    })
}

/// Returns why the listener for one of ingress-nginx's TCP or UDP services is not accepted. Such a listener has no status.
fn refused_stream(listeners: &[Arc<OurListener>]) -> Option<String> {
    let mut of_streams = listeners.iter().filter(|listener| streams::is_listener(&listener.offer.key.name));
    of_streams.find_map(|listener| Some(listener.refusal.as_ref()?.message.clone()))
}

/// Returns why the CAs for client certificates cannot be resolved on an HTTPS port that only ListenerSets use. The Gateway's
/// status reports this, because the CAs are in its `tls.frontend`, which only its owner can fix.
fn unresolved_clients(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    spec: &GatewaySpec,
    sets: &[OurListenerSet],
) -> Option<Refusal> {
    let is_own =
        |port: &u16| spec.listeners.iter().any(|it| it.port == *port && it.protocol == ProtocolType::Https);
    let https = sets.iter().flat_map(|set| &set.listeners).filter(|it| it.protocol == ProtocolType::Https);
    let ports = https.map(|listener| listener.offer.port).filter(|port| !is_own(port)).collect();
    let clients = clients::resolve(inputs, &ParentKey::gateway(key.clone()), key, spec, ports);
    let refusal = clients.into_values().find_map(|clients| clients.authorities.refusal)?;
    Some(Reason::ListenersNotResolved.because(refusal.message))
}

/// Merges the parameters of the class and of the Gateway itself. After a failure, the Gateway's workload stays as it is.
fn parameters(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    gateway: &GatewaySpec,
    class: Option<Found<'_>>,
    replaced: Option<&Replaced>,
    guards: &ClassGuards<'_>,
) -> Result<GatewayParameters, Refusal> {
    if let Some((field, reserved)) = gateway.infrastructure.as_ref().and_then(workload::reserved_key) {
        return Err(Reason::Invalid.because(format!(
            "`infrastructure.{field}` sets `{reserved}`, which is reserved for controllers: remove it"
        )));
    }
    let own = gateway
        .parameters_ref()
        .map(|reference| parameters::of_gateway(inputs, &key.namespace, reference))
        .transpose()?;
    let mut kept = own.as_ref().map(|own| own.spec.clone()).unwrap_or_default();
    let ignored = guards.remove_misleading(&mut kept);
    let own = own.map(|own| Found { namespace: own.namespace, spec: &kept });
    let below = replaced.map(|replaced| replaced.parameters(inputs)).transpose()?;
    let mut merged =
        parameters::limits::merged_within_limits(inputs, &key.namespace, gateway, below, class, own)?;
    merged.warnings.extend(ignored);
    let drain = replaced.map(|_| GatewaySettings::DRAIN_SECONDS);
    drain::choose(&mut merged.spec, key, inputs.settings.is_in_cluster(), drain);
    let namespaces = merged.spec.daemon_set.as_ref().and_then(|it| it.namespaces.as_ref());
    if namespaces.is_some_and(|all| !all.contains(&key.namespace)) {
        return Err(Reason::InvalidParameters.because(format!(
            "the GatewayClass allows host ports only for the namespaces in `daemonSet.namespaces` of its parameters: add \
             `{}` there, or use another class",
            key.namespace
        )));
    }
    Ok(merged)
}

/// Builds the data planes' configuration of the listeners, with their certificates and CAs.
fn config<'a>(listeners: impl Iterator<Item = &'a Arc<OurListener>>) -> Config {
    let mut config = Config::default();
    for listener in listeners {
        let Some(served) = listener.config() else { continue };
        if listener.offer.exposure == Exposure::Full {
            let certificates = listener.certificates.iter();
            config
                .certificates
                .extend(certificates.map(|(key, pair)| (key.clone(), pair.certificate.clone())));
            config.authorities.extend(listener.authorities.iter().cloned());
        }
        config.listeners.insert(listener.offer.key.config_name(), Arc::new(served));
    }
    config
}
