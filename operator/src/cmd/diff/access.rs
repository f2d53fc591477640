//! Compares what protects requests and connections, whichever AccessPolicies it comes from.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::routing::compare::{self, Comparison, Connections, Difference, Undecided};
use postern_config::routing::{Layer4Table, RouteTable};
use postern_config::{Config, Port, Scheme};
use serde::Serialize;

use super::effect::{Effect, flatten};
use super::view::Example;
use crate::describe::access::{Protection, requires_token};
use crate::describe::policy::Policies;
use crate::describe::policy::access::{Access, Checked};
use crate::describe::sample::{self, Sample};
use crate::describe::{self, first_few};
use crate::output::{BAD, DIM, GOOD, TITLE, paint};

/// The old and the new version of something.
type Both<T> = [T; 2];

/// The complete tables of one version.
type Tables<'t> = Connections<'t, Effect, Effect>;

/// Requests or connections whose protection changes in the same way.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AccessChange {
    /// Absent if no rule took them before.
    #[serde(skip_serializing_if = "Option::is_none")]
    old: Option<Protection>,
    new: Protection,
    /// The exemptions and checks that no longer apply, each with its policy.
    removed: Vec<String>,
    /// Those that apply now.
    added: Vec<String>,
    /// The rules, and the routes without rules, that take them now.
    rules: BTreeSet<String>,
    is_for_unmatched_requests: bool,
    listeners: BTreeSet<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    example: Option<Example>,
}

/// What matters of an [`Access`] to clients: not the names of policies, nor those that are replaced or check nothing.
#[derive(Clone, PartialEq)]
struct Effective(Protection, bool, Vec<Arc<Checked>>);

impl Effective {
    fn new(access: &Access) -> Self {
        let checked = access.in_force().map(|it| Arc::clone(&it.checked)).filter(|it| !it.checks.is_empty());
        Self(access.protection, access.unmet.is_some(), checked.collect())
    }
}

/// The changes by what changes, so that one edit of a policy is one change however many rules it reaches.
#[derive(Default)]
struct Changes(BTreeMap<Identity, AccessChange>);

/// The old and the new protection, with the removed and the added lines.
type Identity = (Option<Protection>, Protection, Both<Vec<String>>);

/// Returns the changes of protection, and the hosts that could not be compared. `routing` is the comparison of `tables`.
pub fn compare(
    versions: &Both<Policies<'_>>,
    tables: Both<&Tables<'_>>,
    routing: &Comparison<'_, Effect>,
) -> (Vec<AccessChange>, Vec<Undecided>) {
    let (mut changes, mut undecided) = (Changes::default(), Vec::new());
    if !versions.iter().any(|it| has_guards(it.config)) {
        return Default::default();
    }
    // A rule has the same protection on all listeners that protect it in the same way, which is usually all of them.
    let mut classes: BTreeMap<String, Both<BTreeSet<&str>>> = BTreeMap::new();
    for pair in &routing.listeners {
        let names = [pair.old, pair.new];
        let listeners = [0, 1].map(|side| versions[side].config.listeners.get(names[side]?));
        let kinds = listeners.map(|it| it.map(|it| (&it.guards, describe::protocol(&it.protocol))));
        let access = [0, 1].map(|side| Some(versions[side].access(names[side]?, None)));
        let class = classes
            .entry(format!("{kinds:?}{:?}", access.each_ref().map(|it| it.as_ref().map(|it| it.protection))));
        class.or_default().iter_mut().zip(names).for_each(|(class, name)| class.extend(name));
        if let ([Some(old), Some(new)], Some(name)) = (&access, pair.new)
            && listeners.iter().flatten().all(|it| !it.protocol.is_layer4())
            && let Some(change) = changes.add(Some(old), new, name)
        {
            change.is_for_unmatched_requests = true;
        }
    }
    for class in classes.values() {
        let parts = [0, 1].map(|side| narrowed(&versions[side], &class[side]));
        let [old, new] = &parts;
        let comparison = compare::compare(&old.0, &new.0);
        for difference in comparison.differences.iter().filter(|it| it.old.taken_by().is_some()) {
            changes.of_request(versions, tables, difference);
        }
        undecided.extend(comparison.undecided);
        let [old, new] = parts.each_ref().map(|(listeners, routes)| Connections { listeners, routes });
        for it in compare::compare_connections(&old, &new) {
            changes.of_connection(versions, tables, it.port, it.server_name);
        }
    }
    for difference in routing.differences.iter().filter(|it| it.old.taken_by().is_none()) {
        changes.of_request(versions, tables, difference);
    }
    (changes.0.into_values().collect(), undecided)
}

fn has_guards(config: &Config) -> bool {
    !config.access_policies.is_empty()
        || config.listeners.values().any(|it| !it.guards.is_empty() || it.filters.iter().any(requires_token))
        || config
            .routes
            .values()
            .flat_map(|it| &it.rules)
            .any(|it| !it.guards.is_empty() || describe::filters(it).iter().any(requires_token))
}

/// Builds the tables of some listeners of one class. Comparing such tables also finds the requests that move to a rule with another
/// protection.
fn narrowed(
    policies: &Policies<'_>,
    listeners: &BTreeSet<&str>,
) -> (RouteTable<Effective>, Layer4Table<Effective>) {
    let mut config = policies.config.clone();
    config.routes.retain(|_, route| route.attachments.iter().any(|it| listeners.contains(&*it.listener)));
    config.routes.for_each_mut(|_, route| {
        Arc::make_mut(route).attachments.retain(|it| listeners.contains(&*it.listener));
    });
    config.layer4_routes.for_each_mut(|_, route| {
        Arc::make_mut(route).attachments.retain(|it| listeners.contains(&*it.listener));
    });
    let listener = listeners.first().copied().unwrap_or_default();
    (
        RouteTable::build(&config, |_, _, rule| Effective::new(&policies.access(listener, Some(rule)))),
        Layer4Table::build(&config, |name, _| Effective::new(&policies.layer4_access(listener, name))),
    )
}

fn listener<'t>(tables: &Tables<'t>, port: Port, host: &str) -> Option<&'t str> {
    Some(&**tables.listeners.port(port)?.listener(host)?.name())
}

impl Changes {
    /// Adds what changes for a request that a rule takes now.
    fn of_request<A>(
        &mut self,
        versions: &Both<Policies<'_>>,
        tables: Both<&Tables<'_>>,
        Difference { request, old, new }: &Difference<'_, A>,
    ) -> Option<()> {
        let listeners = tables.map(|table| listener(table, request.port, &request.host));
        let (new, name) = (new.taken_by()?, listeners[1]?);
        let old = old
            .taken_by()
            .zip(listeners[0])
            .map(|(it, name)| versions[0].access(name, Some(it.rule().rule())));
        let change = self.add(old.as_ref(), &versions[1].access(name, Some(new.rule().rule())), name)?;
        change.rules.insert(describe::rule(new.route(), new.rule().rule().index));
        let scheme = sample::scheme(&[versions[1].config], request.port);
        change.example.get_or_insert_with(|| Example::Request(Sample::new(request, scheme)));
        Some(())
    }

    /// Adds what changes for a connection or datagram that a route takes now.
    fn of_connection(
        &mut self,
        versions: &Both<Policies<'_>>,
        tables: Both<&Tables<'_>>,
        port: Port,
        server_name: String,
    ) -> Option<()> {
        let [old, new] = [0, 1].map(|side| {
            let name = listener(tables[side], port, &server_name)?;
            let route = &tables[side].routes.select(name, &server_name)?.name;
            Some((name, route.to_string(), versions[side].layer4_access(name, route)))
        });
        let (name, route, new) = new?;
        let change = self.add(old.as_ref().map(|(.., access)| access), &new, name)?;
        change.rules.insert(route);
        let has_name = sample::scheme(&[versions[1].config], port) == Scheme::Https;
        change
            .example
            .get_or_insert(Example::Connection { port, server_name: has_name.then_some(server_name) });
        Some(())
    }

    /// Returns the change from `old` to `new`, unless they have the same effect.
    fn add(&mut self, old: Option<&Access>, new: &Access, listener: &str) -> Option<&mut AccessChange> {
        if old.is_some_and(|old| Effective::new(old) == Effective::new(new)) {
            return None;
        }
        let none = Access::default();
        let sides = [old.unwrap_or(&none), new];
        let mut lines = differing(sides, |checked| checked.checks.clone());
        if lines.iter().all(Vec::is_empty) {
            lines = differing(sides, |checked| {
                let mut settings = BTreeSet::new();
                flatten(&checked.value, "", &mut settings);
                settings.into_iter().collect()
            });
        }
        let (old, new) = (old.map(|it| it.protection), new.protection);
        let [removed, added] = lines.clone();
        let change = self.0.entry((old, new, lines)).or_insert_with(|| AccessChange {
            old,
            new,
            removed,
            added,
            rules: BTreeSet::new(),
            is_for_unmatched_requests: false,
            listeners: BTreeSet::new(),
            example: None,
        });
        change.listeners.insert(listener.into());
        Some(change)
    }
}

/// Returns the lines of each side that the other one lacks. A policy that both have unchanged, under any name, has none.
fn differing(sides: Both<&Access>, lines: impl Fn(&Checked) -> Vec<String>) -> Both<Vec<String>> {
    let all = [0, 1].map(|side| {
        let changed = sides[side]
            .in_force()
            .filter(|it| sides[1 - side].in_force().all(|other| other.checked != it.checked));
        let lines = changed
            .flat_map(|it| lines(&it.checked).into_iter().map(|line| format!("{}: {line}", it.label())));
        Vec::from_iter(
            lines.chain(sides[side].unmet.iter().map(|name| format!("{name}: required, and not in force"))),
        )
    });
    [0, 1].map(|side| all[side].iter().filter(|line| !all[1 - side].contains(line)).cloned().collect())
}

impl AccessChange {
    /// Renders it for people, beginning with `GET http://shop.test/admin: login required -> open`.
    pub fn text(&self) -> String {
        let subject = match &self.example {
            Some(Example::Request(it)) if it.headers.is_empty() => format!("{} {}", it.method, it.url),
            Some(example) => example.text(),
            None => "requests that match no rule".into(),
        };
        let change = match self.old {
            Some(old) if old == self.new => format!("{old}, with other checks"),
            Some(old) => format!("{old} -> {}", self.new),
            None => format!("not served -> {}", self.new),
        };
        let removed = self.removed.iter().map(|line| paint(BAD, format!("- {line}")) + "\n");
        let added = self.added.iter().map(|line| paint(GOOD, format!("+ {line}")) + "\n");
        let unmatched = self.is_for_unmatched_requests.then(|| "requests that match no rule".to_owned());
        let rules = (!self.rules.is_empty()).then(|| first_few(&self.rules));
        let reached = Vec::from_iter(unmatched.into_iter().chain(rules)).join(", and ");
        let plural = if self.listeners.len() == 1 { "" } else { "s" };
        let place = paint(DIM, format!("for {reached}, on listener{plural} {}", first_few(&self.listeners)));
        format!(
            "  {subject}: {}\n{}  {place}\n",
            paint(TITLE, change),
            String::from_iter(removed.chain(added))
        )
    }
}
