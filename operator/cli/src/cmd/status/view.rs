//! Renders statuses as tables, one for each kind.

use std::sync::Arc;

use postern_config::{ObjectKey, RouteKind};
use postern_input::conditions::{Finding, is_unhealthy, parent_name, summary};
use postern_output::columns::Columns;
use postern_output::{BAD, GOOD, TITLE, WARN, paint};
use postern_translate::api::{
    AncestorStatus, Condition, GatewayStatus, Listener, ListenerSetStatus, ListenerStatus, OWN_GROUP,
    ParentReference, ParentStatus,
};
use postern_translate::ingress::fields;
use postern_translate::kinds::{AnyDescendant, AnyRoute, Kind, ObjectSet, Role};
use postern_translate::{Statuses, Translation};

use crate::foreign;

const ACCEPTED: &str = "Accepted";
const PROGRAMMED: &str = "Programmed";
const RESOLVED: &str = "ResolvedRefs";

/// Renders the tables that have rows. `wanted` selects by namespace, which is empty for a GatewayClass.
pub fn text(
    objects: &ObjectSet,
    translation: &Translation,
    differences: &[Finding],
    wanted: impl Fn(&str) -> bool,
) -> String {
    let statuses = &translation.statuses;
    let gateways = Vec::from_iter(statuses.gateways.iter().filter(|(key, _)| wanted(&key.namespace)));
    let sets = Vec::from_iter(statuses.listener_sets.iter().filter(|(key, _)| wanted(&key.namespace)));
    let mut tables = vec![
        if wanted("") { class_table(objects, translation) } else { String::new() },
        gateway_table(objects, &gateways),
        listener_set_table(objects, &sets),
        listener_table(objects, &gateways, &sets),
    ];
    tables.extend(RouteKind::ALL.iter().map(|kind| {
        let routes = objects.routes().filter(|route| route.kind == *kind && wanted(&route.key.namespace));
        route_table(*kind, routes, statuses)
    }));
    tables.push(ingress_table(objects, statuses, &wanted));
    tables.extend(Kind::all().filter(|kind| kind.role() == Role::Descendant).map(|kind| {
        let of_kind = objects.descendants().filter(|it| it.kind == kind && wanted(&it.key.namespace));
        descendant_table(kind, of_kind, statuses)
    }));
    tables.push(difference_table(differences.iter().filter(|it| wanted(&it.namespace))));
    tables.retain(|table| !table.is_empty());
    tables.join("\n")
}

fn class_table(objects: &ObjectSet, translation: &Translation) -> String {
    let mut table = Table::new(["GATEWAYCLASS", "CONTROLLER"], &[ACCEPTED]);
    for (name, status) in &translation.statuses.gateway_classes {
        let class = objects.gateway_classes.get(&ObjectKey::new("", name));
        let controller = class.map_or("", |class| &class.spec.controller_name);
        table.row([name, controller], &status.conditions);
    }
    table.render()
}

fn gateway_table(objects: &ObjectSet, gateways: &[(&ObjectKey, &Arc<GatewayStatus>)]) -> String {
    let mut table = Table::new(["GATEWAY", "CLASS", "ADDRESS"], &[ACCEPTED, PROGRAMMED]);
    for (key, status) in gateways {
        let class = objects.gateways.get(*key).map_or("", |gateway| &gateway.spec.gateway_class_name);
        let addresses = joined(status.addresses.iter().map(|address| address.value.as_str()), "-");
        table.row([&key.to_string(), class, &addresses], &status.conditions);
    }
    table.render()
}

fn listener_set_table(objects: &ObjectSet, sets: &[(&ObjectKey, &Arc<ListenerSetStatus>)]) -> String {
    let mut table = Table::new(["LISTENERSET", "GATEWAY"], &[ACCEPTED, PROGRAMMED]);
    for (key, status) in sets {
        let parent = objects.listener_sets.get(*key).map(|set| &set.spec.parent_ref);
        let gateway = parent.and_then(|parent| parent.gateway(&key.namespace));
        let gateway = gateway.map_or("-".into(), |gateway| gateway.to_string());
        table.row([&key.to_string(), &gateway], &status.conditions);
    }
    table.render()
}

fn listener_table(
    objects: &ObjectSet,
    gateways: &[(&ObjectKey, &Arc<GatewayStatus>)],
    sets: &[(&ObjectKey, &Arc<ListenerSetStatus>)],
) -> String {
    let title = ["LISTENER", "PORT", "PROTOCOL", "HOSTNAME", "ROUTES"];
    let mut table = Table::new(title, &[ACCEPTED, PROGRAMMED, RESOLVED]);
    for (key, status) in gateways {
        let Some(gateway) = objects.gateways.get(*key) else { continue };
        listener_rows(&mut table, key, &gateway.spec.listeners, &status.listeners);
    }
    for (key, status) in sets {
        let Some(set) = objects.listener_sets.get(*key) else { continue };
        listener_rows(&mut table, key, &set.spec.listeners, &status.listeners);
    }
    table.render()
}

fn listener_rows(table: &mut Table, key: &ObjectKey, specs: &[Listener], statuses: &[ListenerStatus]) {
    for listener in statuses {
        let Some(spec) = specs.iter().find(|spec| spec.name == listener.name) else { continue };
        let hostname = spec.hostname.as_deref().filter(|name| !name.is_empty()).unwrap_or("*");
        let name = format!("{key}/{}", listener.name);
        let routes = listener.attached_routes.to_string();
        let cells: [&str; 5] = [&name, &spec.port.to_string(), spec.protocol.as_str(), hostname, &routes];
        table.row(cells, &listener.conditions);
    }
}

fn route_table<'a>(
    kind: RouteKind,
    routes: impl Iterator<Item = AnyRoute<'a>>,
    statuses: &Statuses,
) -> String {
    let mut table = Table::new([kind.as_str(), "PARENT", "HOSTNAMES"], &[ACCEPTED, RESOLVED]);
    for route in routes {
        let name = route.key.to_string();
        let hostnames = joined(route.hostnames.iter().map(String::as_str), "*");
        let answered = statuses.routes.get(&route.name()).map_or(&[][..], |status| &status.parents);
        for ParentStatus { parent_ref, conditions, .. } in answered {
            table.row([&name, &parent_name(parent_ref, &route.key.namespace), &hostnames], conditions);
        }
        // A parentRef without an entry in the route's status gets a row without conditions.
        for reference in route
            .parent_refs
            .iter()
            .filter(|wanted| !answered.iter().any(|p| same(&p.parent_ref, wanted, route.key)))
        {
            table.row([&name, &parent_name(reference, &route.key.namespace), &hostnames], &[]);
        }
    }
    table.render()
}

/// Lists the Ingresses, each with the warnings that a cluster would publish as Events.
fn ingress_table(objects: &ObjectSet, statuses: &Statuses, wanted: impl Fn(&str) -> bool) -> String {
    let mut table = Table::new(["INGRESS", "CLASS", "HOSTS", "ADDRESS"], &[]);
    for (key, outcome) in statuses.ingresses.iter().filter(|(key, _)| wanted(&key.namespace)) {
        let ingress = objects.ingresses.get(key);
        if ingress.is_none() && outcome.warnings.is_empty() {
            continue;
        }
        let class = ingress.and_then(|it| fields::class(it)).unwrap_or("-");
        let rules = ingress.iter().flat_map(|it| &it.spec).flat_map(|spec| spec.rules.iter().flatten());
        let hosts = joined(rules.map(|rule| rule.host.as_deref().unwrap_or("*")), "*");
        let addresses = outcome.status.load_balancer.iter().flat_map(|it| it.ingress.iter().flatten());
        let addresses = joined(addresses.filter_map(|it| it.ip.as_deref().or(it.hostname.as_deref())), "-");
        table.row([&key.to_string(), class, &hosts, &addresses], &[]);
        for warning in &outcome.warnings {
            table.columns.line(format!("{}: {}", paint(WARN, &warning.reason), warning.message));
        }
    }
    table.render()
}

fn descendant_table<'a>(
    kind: Kind,
    descendants: impl Iterator<Item = AnyDescendant<'a>>,
    statuses: &Statuses,
) -> String {
    // Only Postern's own kinds have the condition `Programmed`.
    let is_own = kind.group() == OWN_GROUP;
    let types: &[&str] = if is_own { &[ACCEPTED, RESOLVED, PROGRAMMED] } else { &[ACCEPTED, RESOLVED] };
    let mut table = Table::new([kind.as_str(), "GATEWAY", "TARGETS"], types);
    for descendant in descendants {
        let name = descendant.key.to_string();
        let targets = descendant.target_refs.iter().map(|target| match target.section() {
            Some(section) => format!("{}:{section}", target.name),
            None => target.name.clone(),
        });
        let selectors =
            descendant.target_selectors.iter().map(|selector| format!("{}(selector)", selector.kind));
        let targets = Vec::from_iter(targets.chain(selectors)).join(",");
        let targets = if targets.is_empty() { "-".into() } else { targets };
        let status = statuses.descendants.get(&(descendant.kind, descendant.key.clone()));
        let ancestors = status.map_or(&[][..], |status| &status.ancestors);
        for AncestorStatus { ancestor_ref, conditions, .. } in ancestors {
            table.row([&name, &parent_name(ancestor_ref, &descendant.key.namespace), &targets], conditions);
        }
        // A policy without ancestors still gets a row: no Gateway of ours sends requests to its targets.
        if ancestors.is_empty() {
            table.row([&name, "-", &targets], &[]);
        }
    }
    table.render()
}

/// Lists the statuses in the cluster that differ from the computed ones: a change has just been made, or the operator lags.
fn difference_table<'a>(differences: impl Iterator<Item = &'a Finding>) -> String {
    let mut table = Table::new(["OBJECT", "STATUS IN THE CLUSTER"], &[]);
    for Finding { subject, fact, .. } in differences {
        table.row([subject, fact], &[]);
    }
    table.render()
}

/// Lists the settings of other implementations that Postern does not apply, after an empty line.
pub fn foreign_table(findings: &[foreign::Finding]) -> String {
    let mut table = Table::new(["NOT APPLIED", "SEVERITY"], &[]);
    for finding in findings {
        let severity = if finding.is_guard { paint(BAD, "error") } else { paint(WARN, "warning") };
        table.row([&finding.object, &severity], &[]);
        table.columns.line(finding.message());
    }
    if findings.is_empty() { String::new() } else { format!("\n{}", table.render()) }
}

fn same(answered: &ParentReference, wanted: &ParentReference, route: &ObjectKey) -> bool {
    parent_name(answered, &route.namespace) == parent_name(wanted, &route.namespace)
        && (&answered.group, &answered.kind) == (&wanted.group, &wanted.kind)
}

/// Formats a condition's status in color, or `-` if there is no such condition.
fn shown(conditions: &[Condition], kind: &str) -> String {
    match conditions.iter().find(|condition| condition.kind == kind) {
        Some(condition) => paint(if is_unhealthy(condition) { BAD } else { GOOD }, condition.status.as_str()),
        None => "-".into(),
    }
}

fn joined<'a>(words: impl Iterator<Item = &'a str>, none: &str) -> String {
    let all = words.collect::<Vec<_>>().join(",");
    if all.is_empty() { none.into() } else { all }
}

/// A table that lists, below each row, the conditions that report a problem.
struct Table {
    columns: Columns,
    /// The types of the conditions whose statuses are the last columns.
    types: &'static [&'static str],
    is_empty: bool,
}

impl Table {
    fn new<const N: usize>(title: [&str; N], types: &'static [&'static str]) -> Self {
        let mut columns = Columns::new(0);
        columns.cells(title.iter().chain(types).map(|name| paint(TITLE, name.to_uppercase())));
        Self { columns, types, is_empty: true }
    }

    fn row<const N: usize>(&mut self, cells: [&str; N], conditions: &[Condition]) {
        let statuses = self.types.iter().map(|kind| shown(conditions, kind));
        self.columns.cells(cells.into_iter().map(String::from).chain(statuses));
        self.is_empty = false;
        for condition in conditions.iter().filter(|condition| is_unhealthy(condition)) {
            let fact = paint(WARN, summary(condition));
            self.columns.line(format!("{fact}: {}", condition.message));
        }
        for warning in conditions.iter().filter_map(postern_translate::warning_of) {
            self.columns.line(format!("{}: {warning}", paint(WARN, "warning")));
        }
    }

    /// Renders the table, or nothing if it has no rows.
    fn render(&self) -> String {
        if self.is_empty { String::new() } else { self.columns.render() }
    }
}
