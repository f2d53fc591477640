//! Renders the result of `postern route` as text.

use postern_dataplane::dry_run::{Judgment, Verdict};
use postern_explain::describe::Share;
use postern_explain::route::{
    Asked, CacheView, ExplainConnection, Explained, Judged, Replaced, RequestView, Unattached, Winner,
};
use postern_output::columns::Columns;
use postern_output::{BAD, DIM, GOOD, TITLE, WARN, paint};

use super::trace::list;
use crate::views::policies::{add_rows, limits};

/// The most candidate rules for other hosts than the request's that are listed one by one.
const MAX_OF_OTHER_HOSTS: usize = 3;

/// Renders text for people.
pub fn text(explained: &Explained) -> String {
    let mut text = format!("{}\n", paint(TITLE, title(&explained.asked)));
    if let Some(gateway) = &explained.gateway {
        text += &format!("gateway {gateway}");
        if let Some(listener) = &explained.listener {
            text += &format!(", listener {} ({})", listener.name, listener.facts.summary());
        }
        text += "\n";
    }
    let removed = explained.trace.as_ref().and_then(|trace| list(&trace.steps.first()?.removes));
    text.extend(removed.map(|names| format!("headers removed before routing: {names}\n")));
    let before_routing = explained.listener.as_ref().map_or(&[][..], |listener| &listener.facts.filters);
    text += &section("filters of the listener, before a rule is selected", before_routing);
    if explained.trace.as_ref().is_some_and(|trace| trace.has_service_headers) {
        text += "  assumed: the service responds with the values that you gave for its headers\n";
    }
    let unattached = explained.unattached.iter().map(|Unattached { route, parent, because, .. }| {
        format!("{} on {parent}: {because}", paint(WARN, route))
    });
    text += &section("\nroutes for this host that are not among the candidates", &Vec::from_iter(unattached));
    if !explained.candidates.is_empty() {
        text += &format!("\ncandidates in precedence order:\n{}", candidate_lines(explained));
    }
    text += "\n";
    if let Some(Winner { name, beats_the_next_on, generated_for }) = &explained.winner {
        let by = beats_the_next_on.as_ref().map(|by| format!("beats the next candidate on {by}"));
        let by = by.as_deref().unwrap_or("no other candidate matches");
        text += &format!("winner: {} ({by})\n", paint(GOOD, name));
        text.extend(generated_for.iter().map(|origin| format!("  generated for {origin}\n")));
    }
    let (later, first): (Vec<_>, Vec<_>) =
        explained.limits.iter().partition(|it| it.limit().needs_identity());
    text += &limits("limits", 0, first);
    text.extend(explained.access.iter().filter(|judged| !judged.is_empty()).map(access_lines));
    text += &limits("limits after authentication", 0, later);
    text += &section("filters", &explained.filters);
    if !explained.backends.is_empty() {
        let changes = explained.forwarded.as_ref().map(|changes| format!(" as {changes}"));
        text += &format!("forward{}:\n{}", changes.unwrap_or_default(), backend_lines(explained));
    }
    if !explained.timeouts.is_empty() {
        text += &format!("timeouts: {}\n", explained.timeouts.join(", "));
    }
    if let Some(retry) = &explained.retry {
        text += &format!("retry: {retry}\n");
    }
    text += &setting_lines(explained);
    text.extend(explained.cache.iter().map(cache_lines));
    if let Some(answer) = &explained.answer {
        let status = paint(if explained.is_served { GOOD } else { BAD }, answer.short());
        let because = match (&explained.replaced, &explained.location) {
            (Some(Replaced { status, policy, with }), _) => {
                format!("{}; TrafficPolicy {policy} replaces the {status} with {with}", answer.because)
            }
            (None, Some(location)) => format!("location {location}"),
            (None, None) => answer.because.clone(),
        };
        text += &format!("answer: {status}, {because}\n");
    }
    if let Some(because) = &explained.refused {
        text += &format!(
            "answer: {}, {because}\n",
            paint(BAD, if explained.is_unknown() { "unknown" } else { "none" })
        );
    }
    text
}

fn setting_lines(explained: &Explained) -> String {
    let mut columns = Columns::new(2);
    explained.settings.iter().for_each(|it| add_rows(it, &mut columns, &it.full_origin()));
    let title = if explained.settings.is_empty() { "" } else { "settings:\n" };
    let headers = explained.response_headers.iter().map(|(name, values)| match &values[..] {
        [] => format!("{name} is removed"),
        values => format!("{name}: {}", values.join(", ")),
    });
    format!("{title}{}{}", columns.render(), section("response headers", &Vec::from_iter(headers)))
}

fn cache_lines(CacheView { summary, usage }: &CacheView) -> String {
    let mut columns = Columns::new(2);
    usage.key.iter().for_each(|(name, value)| columns.row([name, value]));
    let title = if usage.key.is_empty() {
        ""
    } else {
        "cache key, with the headers that the response names in Vary:\n"
    };
    format!("cache: {summary}\n{title}{}", columns.render())
}

fn candidate_lines(explained: &Explained) -> String {
    let mut columns = Columns::new(2);
    let others = explained.candidates.iter().filter(|candidate| candidate.is_for_other_hosts).count();
    let folds = others > MAX_OF_OTHER_HOSTS;
    for (index, candidate) in
        explained.candidates.iter().enumerate().filter(|(_, it)| !(folds && it.is_for_other_hosts))
    {
        let outcome = match (candidate.outcome, &candidate.because) {
            ("matched", _) => paint(GOOD, format!("takes the {}", explained.asked.noun())),
            ("outranked", Some(because)) => format!("matches, loses on {because}"),
            (_, because) => paint(DIM, because.as_deref().unwrap_or_default()),
        };
        let number = format!("{}.", index + 1);
        columns.row([&number, &candidate.name, &candidate.hostname, &candidate.conditions, &outcome]);
    }
    let mut text = columns.render();
    text.extend(
        folds.then(|| format!("  {}\n", paint(DIM, format!("{others} for other hosts: -o yaml lists them")))),
    );
    text
}

fn backend_lines(explained: &Explained) -> String {
    let mut columns = Columns::new(2);
    for share in &explained.backends {
        let weight = format!("weight {} ({:.1}%)", share.weight, share.percent);
        add_backend(&mut columns, share, &weight);
        if let Some(standby) = &share.fallback {
            add_backend(
                &mut columns,
                standby,
                if share.uses_fallback { "standby, in use" } else { "standby" },
            );
        }
    }
    columns.render()
}

fn add_backend(columns: &mut Columns, share: &Share, role: &str) {
    let to = match (&share.answer, &share.endpoints) {
        (Some(answer), _) => format!("{}, {}", paint(BAD, answer.short()), answer.because),
        _ if share.uses_fallback => paint(WARN, "no endpoint is ready"),
        (None, Some(endpoints)) => endpoints.join(", "),
        (None, None) => paint(DIM, "endpoints unknown: the input has no EndpointSlice for it"),
    };
    columns.row([share.backend.as_deref().unwrap_or("invalid reference"), role, &to]);
    share.preferred.lines().into_iter().for_each(|line| columns.line(line));
    share.tls.iter().for_each(|tls| columns.line(format!("TLS: {tls}")));
    share.proxy_protocol.iter().for_each(|version| columns.line(format!("PROXY protocol: {version}")));
    share.picker.iter().for_each(|picker| columns.line(picker.to_string()));
    share.retry_budget.iter().for_each(|budget| columns.line(format!("retries: {budget}")));
    // The setting `tls` is already printed above.
    for setting in share.settings.iter().filter(|it| it.name != "tls") {
        let value = setting.described.description.join("; ");
        columns.line(format!("{}: {value}  {}", setting.name, paint(DIM, setting.full_origin())));
    }
    share.filters.iter().for_each(|filter| columns.line(filter.as_str()));
    share.forwarded.iter().for_each(|changes| columns.line(format!("forward as {changes}")));
    if let Some(persistence) = &share.session_persistence {
        let effect = match share.preferred.is_cluster_ip {
            true => "it has no effect behind a cluster IP",
            false => "a client stays on one endpoint",
        };
        columns.line(format!("SessionPersistence: {persistence}; {effect}"));
    }
}

fn title(asked: &Asked) -> String {
    match asked {
        Asked::Request(RequestView { method, url, .. }) => format!("{method} {url}"),
        Asked::Connection(ExplainConnection { port, server_name, .. }) if server_name.is_empty() => {
            format!("{} to port {port}", asked.noun())
        }
        Asked::Connection(ExplainConnection { port, server_name, .. }) => {
            format!("connection to port {port} with server name {server_name}")
        }
    }
}

/// Renders what each AccessPolicy decides about the request.
fn access_lines(judged: &Judged) -> String {
    let mut columns = Columns::new(2);
    judged.policies.iter().for_each(|it| columns.row([&it.policy, &short(it), &it.because]));
    format!("access: {}\n{}", judged.protection, columns.render())
}

fn short(judgment: &Judgment) -> String {
    let status = judgment.status.map_or(String::new(), |status| format!(" with {status}"));
    match judgment.verdict {
        Verdict::Exempt => paint(WARN, "exempt"),
        Verdict::Replaced => paint(DIM, "replaced"),
        Verdict::Audit if judgment.reason.is_some() => paint(WARN, format!("audit, would refuse{status}")),
        Verdict::Audit => paint(DIM, "audit"),
        Verdict::NotReached => paint(DIM, "not reached"),
        Verdict::Admitted => paint(GOOD, "admitted"),
        Verdict::DependsOnAddress => paint(WARN, "depends on the address"),
        Verdict::DependsOnService => paint(WARN, "depends on the service"),
        Verdict::AnsweredByLogin => paint(GOOD, "answered by the login"),
        Verdict::CredentialsRequired => paint(BAD, "credentials required"),
        Verdict::Refused => paint(BAD, format!("refused{status}")),
    }
}

/// Lists lines under a title; empty if there are none.
fn section(title: &str, lines: &[String]) -> String {
    if lines.is_empty() { String::new() } else { format!("{title}:\n  {}\n", lines.join("\n  ")) }
}
