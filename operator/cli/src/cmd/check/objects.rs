//! Makes the checks that need only the objects, whether those come from files or from a cluster.

use postern_config::ObjectKey;
use postern_explain::describe::service_of;
use postern_input::Input;
use postern_input::conditions::{Finding, causes, is_unhealthy, subject};
use postern_translate::Conditions;
use postern_translate::api::Condition;
use postern_translate::kinds::Kind;
use postern_translate::workload::{GATEWAY_LABEL, sliced_service};

use super::report::{Check, Problem};

/// The unhealthy conditions that say what is wrong, each with its object. Those that only point to another
/// condition are left out.
type Causes<'s> = [(Conditions<'s>, &'s Condition)];

/// Makes the checks of objects in the namespaces that are shown.
pub fn checks(input: &Input, shows: impl Fn(&str) -> bool) -> Vec<Check> {
    let is_gateway = |kind: Kind| [Kind::Gateway, Kind::ListenerSet].contains(&kind);
    let is_other = |kind: Kind| !is_gateway(kind) && kind != Kind::GatewayClass;
    let causes = causes(&input.translation.statuses, is_unhealthy, &shows);
    let mut checks = vec![
        classes(input, &causes),
        conditions("Gateways", input, &causes, |it| is_gateway(it.kind) && shows(it.namespace)),
        conditions("routes and policies", input, &causes, |it| is_other(it.kind) && shows(it.namespace)),
        backends(input, &shows),
    ];
    if input.is_live() {
        checks.push(changes(input, &shows));
    }
    checks
}

/// Lists the controller of each GatewayClass. A missing class of Postern is a problem only in a cluster, not in files.
fn classes(input: &Input, causes: &Causes<'_>) -> Check {
    const NAME: &str = "GatewayClasses";
    if input.snapshot.absent_kinds.contains_key(&Kind::GatewayClass) {
        return Check::skipped(NAME, "you lack permission to list them, or their CRD is not installed");
    }
    let (objects, ours) = (&input.snapshot.objects, &input.translation.statuses.gateway_classes);
    let mut problems = problems(causes, |it| it.kind == Kind::GatewayClass);
    let controller = &input.snapshot.settings.controller_name;
    if input.is_live() && ours.is_empty() {
        let message = format!(
            "no GatewayClass has the controllerName `{controller}`: set the chart value `gatewayClass.create` to true"
        );
        problems.push(Problem::new("the cluster", message));
    }
    if input.is_live() {
        let names = |name: &str| objects.gateway_classes.keys().any(|class| class.name == name);
        let stray = objects.gateways.iter().filter(|(_, it)| !names(&it.spec.gateway_class_name));
        problems.extend(stray.map(|(key, gateway)| {
            let class = &gateway.spec.gateway_class_name;
            let why = objects.why_missing(
                Kind::GatewayClass,
                &ObjectKey::new("", class),
                "does not exist: create it, or change `gatewayClassName`",
            );
            let message = format!("its GatewayClass `{class}` {why}");
            Problem::new(format!("Gateway {key}"), message)
        }));
    }
    let seen = objects.gateway_classes.iter().map(|(key, class)| match ours.contains_key(&key.name) {
        true => format!("{} (Postern)", key.name),
        false => format!("{} ({})", key.name, class.spec.controller_name),
    });
    let seen = Vec::from_iter(seen).join(", ");
    Check::new(NAME, if seen.is_empty() { "none" } else { &seen }, problems)
}

/// Checks the status conditions of the objects that `is_wanted` selects.
fn conditions(
    name: &'static str,
    input: &Input,
    causes: &Causes<'_>,
    is_wanted: impl Fn(&Conditions<'_>) -> bool,
) -> Check {
    let all = input.translation.statuses.conditions().filter(|it| is_wanted(it));
    let mut objects = Vec::from_iter(all.map(|it| (it.kind, it.namespace, it.name)));
    objects.dedup();
    Check::new(name, format!("{} handled by Postern", objects.len()), problems(causes, is_wanted))
}

/// Returns a problem for each unhealthy condition of the objects that `is_wanted` selects.
fn problems(causes: &Causes<'_>, is_wanted: impl Fn(&Conditions<'_>) -> bool) -> Vec<Problem> {
    let wanted = causes.iter().filter(|(of, _)| is_wanted(of));
    wanted.map(|(of, condition)| Problem::new(subject(of), with_advice(of, condition))).collect()
}

/// Returns the message of a condition. If the condition waits for an address or for pods, advice on what to check is added.
fn with_advice(of: &Conditions<'_>, Condition { reason, message, .. }: &Condition) -> String {
    let Conditions { namespace, name, .. } = of;
    match reason.as_str() {
        "AddressNotAssigned" => format!(
            "{message}: check that the cluster can create load balancers, or set a different `service.type` in PosternParameters"
        ),
        "Pending" => format!(
            "{message}: if this persists, see `kubectl describe pods --namespace {namespace} --selector {GATEWAY_LABEL}={name}`"
        ),
        _ => message.clone(),
    }
}

/// Looks for backends that get requests and have no endpoint.
fn backends(input: &Input, shows: &impl Fn(&str) -> bool) -> Check {
    let backends = input.translation.plans.iter().flat_map(|(gateway, plan)| {
        plan.config
            .backends
            .iter()
            .filter(move |(key, _)| shows(&gateway.namespace) || shows(&key.object.namespace))
    });
    let mut backends = Vec::from_iter(backends);
    backends.sort_by_key(|(key, _)| *key);
    backends.dedup_by_key(|(key, _)| *key);
    let empty = backends.iter().filter(|(key, backend)| {
        let is_known = !input.unknown_endpoints.contains(&service_of(key));
        is_known
            && backend.fault.is_none()
            && backend.external_hostname.is_none()
            && backend.endpoints.is_empty()
    });
    let problems = empty.map(|(key, _)| {
        let (kind, service) = sliced_service(&input.snapshot.settings.controller_name, key.kind, &key.object);
        let has_standby = input.translation.plans.values().any(|plan| plan.config.standby(key).is_some());
        let mut pickers = backends.iter().filter_map(|(_, pool)| pool.picker.as_ref()).filter(|it| it.backend == **key);
        let effect = if has_standby {
            "depend on its standby"
        } else if pickers.clone().next().is_some() && pickers.all(|it| it.fails_open) {
            "are balanced without this picker"
        } else {
            "get 503"
        };
        let message = format!(
            "no endpoint is ready, so requests {effect}: see `kubectl get endpointslices --namespace {} --selector {}={}`",
            service.namespace, postern_input::slices::label(kind), service.name
        );
        Problem::new(key.to_string(), message)
    });
    Check::new("backends", format!("{} used by routes", backends.len()), problems.collect())
}

/// Looks for objects whose status in the cluster differs from the status that translation computes.
fn changes(input: &Input, shows: impl Fn(&str) -> bool) -> Check {
    let behind = input.differences.iter().filter(|it| shows(&it.namespace));
    let problems = behind.map(|Finding { subject, fact, .. }| {
        let message = format!(
            "its status in the cluster is out of date ({fact}): if this persists, check the operator's log"
        );
        Problem::new(subject, message)
    });
    Check::new("changes", "whether each status is up to date", problems.collect())
}
