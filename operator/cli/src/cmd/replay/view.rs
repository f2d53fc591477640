//! Renders the report of a replay as text.

use clap::builder::styling::Style;
use postern_explain::logs::Proxy;
use postern_explain::replay::{Counts, Group, Report, Verdict, counted, thousands};
use postern_output::{BAD, DIM, GOOD, TITLE, WARN, paint};

/// The most entries of a list without `--all`.
const SHOWN: usize = 20;

const FOR_NGINX: &str = "add `$scheme $host $upstream_addr` to the log_format of nginx, and pass that with --log-format. \
    Until then, --log-host and --log-scheme find the requests that the gateway would refuse or redirect";

/// Renders the report. The totals come after the lists, so that they stay on the screen.
pub fn text(report: &Report, shows_all: bool) -> String {
    let Counts { same, different, undecided, unreadable, other } = report.lines;
    let mut text = String::new();
    let mut list = |style: Style, title: &str, mut entries: Vec<String>| {
        if !shows_all && entries.len() > SHOWN {
            let more = entries.split_off(SHOWN).len();
            entries.push(format!("and {} more: --all lists them", thousands(more as u64)));
        }
        if !entries.is_empty() {
            text += &format!("{}\n  {}\n\n", paint(style, title), entries.join("\n  "));
        }
    };
    let groups = |verdict: Verdict| {
        Vec::from_iter(report.groups.iter().filter(|group| group.verdict == verdict).map(group))
    };
    list(BAD, "different", groups(Verdict::Different));
    let refusals = report.refusals.iter().map(|refusal| {
        format!("{} by the {} of {}", counted(refusal.count, "request"), refusal.kind, refusal.of)
    });
    list(BAD, "newly refused", refusals.collect());
    list(WARN, "undecided", groups(Verdict::Undecided));
    let causes = report
        .unreadable
        .iter()
        .map(|lines| format!("{}, first {}: {}", counted(lines.count, "line"), lines.place, lines.because));
    list(WARN, "unreadable", causes.collect());
    let unused = report.rules.iter().filter(|rule| rule.is_unused() && same + different > 0);
    list(
        TITLE,
        "rules without traffic",
        unused
            .map(|rule| {
                let origin = rule.origin.as_ref().map_or(String::new(), |origin| format!(" ({origin})"));
                format!("{}{origin} at Gateway {}", rule.rule, rule.gateway)
            })
            .collect(),
    );
    if report.ungrouped > 0 {
        text += &format!("too many groups: {} not listed\n", counted(report.ungrouped, "request"));
    }
    let totals =
        [(same, "same"), (different, "different"), (undecided, "undecided"), (unreadable, "unreadable")];
    let totals = totals.map(|(count, word)| format!("{} {word}", thousands(count))).join(", ");
    let mut notes = Vec::from_iter(report.formats.iter().map(ToString::to_string));
    notes.extend((other > 0).then(|| counted(other, "other line")));
    let notes = if notes.is_empty() { String::new() } else { format!(" ({})", notes.join(", ")) };
    let style = match (different, undecided + unreadable) {
        (0, 0) => GOOD,
        (0, _) => WARN,
        _ => BAD,
    };
    format!("{text}{}{notes}\n", paint(style, totals))
}

fn group(Group { summary, example, rule, because, missing, replayed, .. }: &Group) -> String {
    let mut request = format!("{} {}", example.method, example.url);
    request.extend(example.headers.iter().map(|(name, value)| format!(", {name}: {value}")));
    request.extend(example.client.map(|client| format!(" from {client}")));
    let possible = missing.as_ref().and(replayed.as_ref()).map(|would| would.replacen("would", "may", 1));
    let details =
        Vec::from_iter([rule, &possible, because].into_iter().flatten().map(String::as_str)).join(": ");
    format!("{summary}\n    {request}  {}\n    {details}", paint(DIM, &example.place)).trim_end().into()
}

/// Returns advice on the option that would let replay decide the most requests, or compare more of them.
pub fn advice(report: &Report, has_old: bool) -> Option<&'static str> {
    if report.formats.is_empty() {
        return Some("the log has no request in a known format: describe yours with --log-format");
    }
    let Counts { same, different, undecided, unreadable, .. } = report.lines;
    if unreadable > same + different + undecided {
        return Some("describe the format of the unreadable lines with --log-format");
    }
    // Users of plain nginx have no old manifests to pass with `--against`.
    let is_plain_nginx = report.formats.iter().all(|format| *format == Proxy::Nginx.as_str());
    let of_group = report.groups.iter().find_map(|group| match (group.missing.as_deref()?, has_old) {
        ("host" | "backend", false) if is_plain_nginx => Some(FOR_NGINX),
        ("host", false) => {
            Some("give the old Ingresses or routes with --against, or the host with --log-host")
        }
        ("host", true) => Some("give the host with --log-host, or add it to the format of the log"),
        ("old rule", _) => {
            Some("add what the old rules refer to, such as Services and ConfigMaps, to --against")
        }
        ("scheme", _) => Some("give the scheme with --log-scheme"),
        ("Gateway", _) => Some("select the Gateway with --gateway"),
        ("backend" | "weights" | "redirect target" | "original URL", false) => {
            Some("give the old Ingresses or routes with --against")
        }
        ("order of arrival", _) => Some("give the log of each replica as a file of its own"),
        _ => None,
    });
    let compares_less = !has_old && !is_plain_nginx && report.lines.same > 0;
    of_group.or(compares_less.then_some(
        "to compare rewritten paths, protection and settings too, give the old manifests with --against",
    ))
}
