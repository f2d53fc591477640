//! Renders the differences of Gateways as text.

use std::collections::BTreeSet;

use postern_explain::describe::first_few;
use postern_explain::describe::sample::Sample;
use postern_explain::diff::{
    AccessChange, Change, Example, GatewayView, LimitChange, ListenerChange, Reach, SettingChange, Taken,
    TrustChange, UndecidedHosts,
};
use postern_explain::replay::counted;
use postern_output::{BAD, DIM, GOOD, TITLE, paint};

/// The most examples that text shows of one change.
const SHOWN: usize = 3;

const UNMATCHED: &str = "requests that match no rule";

/// The output without differences.
pub const NO_CHANGES: &str = "no request changes its answer\n";

/// The text of one difference. Removed and added lines begin with `-` and `+`, so that tools color them as a diff.
pub struct Block {
    /// Why a reviewer should look at the difference.
    pub concern: Concern,
    /// The rendered lines.
    pub text: String,
}

/// The kinds of differences that Markdown keeps apart.
#[derive(Clone, Copy, PartialEq)]
pub enum Concern {
    /// Requests may lose protection, such as a required login or TLS.
    Protection,
    /// Some requests could not be compared, so there may be further differences.
    NotCompared,
    /// A difference that weakens no protection.
    Other,
}

/// Renders text for people.
pub fn text(views: &[GatewayView]) -> String {
    if views.is_empty() {
        return NO_CHANGES.into();
    }
    let gateway = |view: &GatewayView| {
        let texts = Vec::from_iter(blocks(view).into_iter().map(|block| block.text));
        format!("{}\n\n{}", paint(TITLE, format!("Gateway {}", view.gateway)), texts.join("\n"))
    };
    Vec::from_iter(views.iter().map(gateway)).join("\n")
}

/// Renders each difference of a Gateway.
pub fn blocks(view: &GatewayView) -> Vec<Block> {
    let block = |text: String, may_weaken: bool| Block {
        text,
        concern: if may_weaken { Concern::Protection } else { Concern::Other },
    };
    let mut blocks =
        Vec::from_iter(view.access.iter().map(|change| block(access(change), change.headline.may_weaken())));
    blocks.extend(view.trust.iter().map(|change| block(trust(change), change.may_weaken)));
    blocks.extend(view.listeners.iter().map(|change| block(listener(change), change.may_weaken)));
    let (folded, shown): (Vec<_>, Vec<_>) = view.changes.iter().partition(|change| change.is_folded);
    blocks.extend(shown.into_iter().map(|change| block(routing(change), change.may_weaken)));
    if !folded.is_empty() {
        let hosts = first_few(BTreeSet::from_iter(folded.iter().map(|change| &change.hostname)));
        blocks.push(block(format!("  generated rules come or go for {hosts}: -o json lists them\n"), false));
    }
    blocks.extend(view.settings.iter().map(|change| block(setting(change), change.may_weaken())));
    blocks.extend(view.limits.iter().map(|change| block(limit(change), change.may_weaken())));
    blocks.extend(view.others.iter().map(|change| block(trust(change), change.may_weaken)));
    blocks.extend(view.undecided.iter().map(|UndecidedHosts { port, hostname, because }| Block {
        concern: Concern::NotCompared,
        text: format!("  port {port}, host {hostname}: some requests were not compared, since {because}\n"),
    }));
    blocks
}

/// Renders a change of access. The text begins like `GET http://shop.test/admin: login required -> open`.
fn access(AccessChange { headline, removed, added, reach }: &AccessChange) -> String {
    let subject = match &reach.example {
        Some(Example::Request(sent)) if sent.headers.is_empty() => format!("{} {}", sent.method, sent.url),
        Some(Example::Request(sent)) => sent.curl(),
        Some(connection) => example(connection),
        None => UNMATCHED.into(),
    };
    let caveat = match &reach.example {
        Some(Example::Request(Sample { caveat: Some(caveat), .. })) => format!("  # {caveat}\n"),
        _ => String::new(),
    };
    let place = paint(DIM, format!("{}, {}", for_rules(reach, ""), on_listeners(reach)));
    format!(
        "  {subject}: {}\n{caveat}{}  {place}\n{}",
        paint(TITLE, headline),
        changed_lines(removed, added),
        traffic(reach.requests)
    )
}

/// Renders a change of something that a Gateway trusts, such as a backend's TLS: `backend shop/app:443: TLS -> cleartext`.
fn trust(TrustChange { subject, summary, removed, added, .. }: &TrustChange) -> String {
    format!("  {subject}: {}\n{}", paint(TITLE, summary), changed_lines(removed, added))
}

fn listener(ListenerChange { port, hostname, old, new, .. }: &ListenerChange) -> String {
    let [old, new] = [old, new].map(|side| side.as_ref().map_or("no listener".into(), |all| all.join("; ")));
    format!("  listener for port {port}, hostname {hostname}\n{}", changed_lines(&[old], &[new]))
}

fn routing(Change { old, new, because, examples, requests, .. }: &Change) -> String {
    let mut text = example_lines(examples);
    text.extend((examples.len() > SHOWN).then(|| format!("  and {} more\n", examples.len() - SHOWN)));
    format!(
        "{text}{}  {}\n{}",
        changed_lines(&[taken(old, new)], &[taken(new, old)]),
        paint(DIM, because),
        traffic(*requests)
    )
}

/// Returns the line with the count of `--traffic`.
fn traffic(requests: Option<u64>) -> String {
    requests.map_or(String::new(), |count| {
        format!("  affects {}\n", paint(TITLE, counted(count, "logged request")))
    })
}

/// Renders a rule and its response, as in `cafe/menu rule 0: cafe/menu-v1:8080; RequestHeaderModifier: set x-team: menu`. Parts
/// after the first are left out if the `other` version has them too.
fn taken(Taken { by, answer }: &Taken, other: &Taken) -> String {
    // The parts are the pieces between the semicolons. If both versions have the same ones, in another order or repeated, all are
    // shown, since the change would otherwise be invisible.
    let has_same_parts = BTreeSet::from_iter(answer) == BTreeSet::from_iter(&other.answer);
    let differs =
        |(index, part): &(usize, &String)| *index == 0 || has_same_parts || !other.answer.contains(part);
    let answer = Vec::from_iter(answer.iter().enumerate().filter(differs).map(|(_, part)| part.as_str()));
    by.as_ref().map_or(String::new(), |by| format!("{by}: ")) + &answer.join("; ")
}

fn setting(change @ SettingChange { name, reach, backends, .. }: &SettingChange) -> String {
    let place = if backends.is_empty() { on_listeners(reach) } else { format!("of {}", first_few(backends)) };
    let [old, new] = change.sides();
    let count = if reach.rules.len() > 1 { format!("{} rules: ", reach.rules.len()) } else { String::new() };
    format!("  {name} {place}\n{}", details(reach, &[old], &[new], &count))
}

/// Renders a change of a rate limit. The text begins like `limit per-client changed on listener http`.
fn limit(LimitChange { name, old, new, removed, added, reach }: &LimitChange) -> String {
    let verb = match (old, new) {
        (None, _) => "added",
        (_, None) => "removed",
        (Some(old), Some(new)) if new.audits() && !old.audits() => "no longer enforced",
        _ => "changed",
    };
    let [old, new] = [(old, removed), (new, added)].map(|(limit, fields)| {
        Vec::from_iter(limit.iter().map(|limit| {
            let parts = [vec![limit.summary()], limit.details(), fields.clone()].concat();
            format!("{}, from {}", parts.join("; "), limit.origin())
        }))
    });
    format!("  limit {name} {verb} {}\n{}", on_listeners(reach), details(reach, &old, &new, ""))
}

/// Renders a change's example request, its old and new values, and the rules that it affects. `count` is a text such as
/// `3 rules: ` that precedes the names of the rules.
fn details(reach: &Reach, old: &[String], new: &[String], count: &str) -> String {
    let text = example_lines(reach.example.as_slice()) + &changed_lines(old, new);
    let is_unused = reach.rules.is_empty() && !reach.is_for_unmatched_requests;
    if is_unused {
        text
    } else {
        format!("{text}  {}\n{}", paint(DIM, for_rules(reach, count)), traffic(reach.requests))
    }
}

fn for_rules(reach: &Reach, count: &str) -> String {
    let mut parts = Vec::from_iter(reach.is_for_unmatched_requests.then(|| UNMATCHED.to_owned()));
    parts.extend((!reach.rules.is_empty()).then(|| format!("{count}{}", first_few(&reach.rules))));
    format!("for {}", parts.join(", and "))
}

fn on_listeners(Reach { listeners, .. }: &Reach) -> String {
    format!("on listener{} {}", if listeners.len() == 1 { "" } else { "s" }, first_few(listeners))
}

fn example_lines(examples: &[Example]) -> String {
    examples.iter().take(SHOWN).map(|shown| format!("  {}\n", example(shown))).collect()
}

/// Returns the command that sends the request, or the port and the server name.
fn example(example: &Example) -> String {
    match example {
        Example::Request(request @ Sample { caveat: Some(caveat), .. }) => {
            format!("{}  # {caveat}", request.curl())
        }
        Example::Request(request) => request.curl(),
        Example::Connection { port, server_name: None } => format!("port {port}"),
        Example::Connection { port, server_name: Some(name) } => format!("port {port}, server name {name}"),
    }
}

/// Renders removed and added lines as a diff does.
fn changed_lines(removed: &[String], added: &[String]) -> String {
    let removed = removed.iter().map(|line| paint(BAD, format!("- {line}")) + "\n");
    removed.chain(added.iter().map(|line| paint(GOOD, format!("+ {line}")) + "\n")).collect()
}
