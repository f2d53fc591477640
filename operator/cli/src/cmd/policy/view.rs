//! Renders the settings of rules as text.

use std::collections::BTreeSet;

use postern_explain::describe::policy::Setting;
use postern_explain::describe::policy::access::Access;
use postern_explain::describe::policy::entries::Entry;
use postern_output::columns::Columns;
use postern_output::{TITLE, paint};

use super::Asked;
use crate::views::policies::{add_rows, limits};

/// Renders the entries by Gateway. With the object of `--affected-by`, a summary follows.
pub(super) fn text(entries: &[Entry], asked: Option<&Asked>) -> String {
    let mut blocks = Vec::new();
    for of_gateway in entries.chunk_by(|a, b| a.gateway == b.gateway) {
        let title = paint(TITLE, format!("Gateway {}", of_gateway[0].gateway));
        let rules: String = of_gateway.iter().map(|entry| entry_text(entry, asked)).collect();
        blocks.push(format!("{title}\n{rules}"));
    }
    match asked {
        Some(asked) => blocks.push(summary(entries, asked)),
        None if entries.is_empty() => blocks.push("no rules\n".into()),
        None => {}
    }
    blocks.join("\n")
}

fn entry_text(entry: &Entry, asked: Option<&Asked>) -> String {
    let name = entry.rule_name.as_ref().map_or(String::new(), |name| format!(" ({name})"));
    let plural = if entry.listeners.len() == 1 { "" } else { "s" };
    let title = format!("  {}{name}, on listener{plural} {}", entry.label(), entry.listeners.join(", "));
    if entry.applied.is_empty() {
        return format!("{title}: no settings\n");
    }
    let remark = |setting: &Setting| match asked {
        Some(asked) if setting.overrides.contains(&asked.name) => {
            format!("overridden by {}", setting.origin())
        }
        _ => setting.full_origin(),
    };
    let mut columns = Columns::new(4);
    for setting in &entry.applied.settings {
        add_rows(setting, &mut columns, &remark(setting));
    }
    for filter in &entry.applied.filters {
        columns.row(["HTTPFilter", filter]);
    }
    let guards = access_text(&entry.applied.access) + &limits("limits", 4, &entry.applied.limits);
    let mut text = format!("{title}\n{guards}{}", columns.render());
    for backend in &entry.applied.backends {
        let mut columns = Columns::new(6);
        backend.settings.iter().for_each(|setting| add_rows(setting, &mut columns, &remark(setting)));
        text += &format!("    backend {}\n{}", backend.backend, columns.render());
    }
    text
}

fn access_text(access: &Access) -> String {
    if access.is_empty() {
        return String::new();
    }
    let mut columns = Columns::new(6);
    access.unmet.iter().for_each(|name| columns.row([name, access.why_unmet()]));
    for covering in &access.policies {
        let mut checks = covering.checked.checks.iter().filter(|_| covering.replaced_by.is_none());
        columns.row([&covering.label(), checks.next().map_or("no checks here", String::as_str)]);
        checks.for_each(|check| columns.row(["", check]));
    }
    format!("    access: {}\n{}", access.protection, columns.render())
}

/// Counts the rules that an object reaches. A rule counts once, however many Gateways and listeners it is on.
fn summary(entries: &[Entry], Asked { kind, name }: &Asked) -> String {
    let count = |is_counted: &dyn Fn(&Entry) -> bool| {
        let rules = entries.iter().filter(|entry| entry.route.is_some() && is_counted(entry));
        BTreeSet::from_iter(rules.map(|entry| (&entry.route, entry.rule))).len()
    };
    let reached = match count(&|_| true) {
        0 => "no rule".into(),
        1 => "1 rule".into(),
        rules => format!("{rules} rules"),
    };
    match count(&|entry| entry.applied.all_settings().any(|it| it.overrides.contains(name))) {
        0 => format!("{kind} {name} reaches {reached}\n"),
        overridden => {
            format!("{kind} {name} reaches {reached}, and has overridden settings in {overridden}\n")
        }
    }
}
