//! The result of a replay, as data. Text from a log is shortened, and has no control characters.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use percent_encoding::percent_encode_byte;
use serde::Serialize;

use super::groups::OLD_RULE;
use crate::input::Input;
use crate::input::gaps::{self, Gap, Reach};

/// The most characters that are kept of a text from a log.
const MAX_TEXT: usize = 512;
/// The share of lines that may be unreadable. Every public log has some garbage from scanners.
const MAX_UNREADABLE_PERCENT: u64 = 1;

/// What the manifests would have done with the requests of some logs.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// The number of lines of each kind.
    pub lines: Counts,
    /// The proxies whose formats were found.
    pub formats: BTreeSet<&'static str>,
    /// The groups of requests whose outcome differs from the log, then the undecided ones, each with the largest group first.
    pub groups: Vec<Group>,
    /// The number of different or undecided requests in no group, because there are too many groups.
    pub ungrouped: u64,
    /// The requests that differ from the log because an address list, limit or timeout would refuse them, the most first.
    pub refusals: Vec<Refusal>,
    /// Every rule, in the order of Gateways and routes.
    pub rules: Vec<RuleTraffic>,
    /// The unreadable lines, by cause.
    pub unreadable: Vec<UnreadableLines>,
    /// A message for each log that could not be read to its end.
    pub incomplete: Vec<String>,
}

impl Report {
    /// Returns the unread parts that leave the replay undecided, in the logs and in the old and the new manifests.
    pub fn gaps(&self, old: Option<&Input>, new: &Input) -> Vec<Gap> {
        let cut = |fact: &String| {
            Gap::new(Reach::Unknown, fact, "get a complete copy, or pass only its intact lines")
        };
        let mut gaps = Vec::from_iter(self.incomplete.iter().map(cut));
        let Counts { same, different, undecided, unreadable, .. } = self.lines;
        if unreadable * 100 > (same + different + undecided + unreadable) * MAX_UNREADABLE_PERCENT {
            let fact = format!("more than {MAX_UNREADABLE_PERCENT} % of the lines are unreadable");
            gaps.push(Gap::new(
                Reach::Unknown,
                fact,
                "describe them with --log-format, or remove those that are no requests",
            ));
        }
        gaps.extend(gaps::of_replay(old, new).into_iter().cloned());
        gaps
    }

    /// Returns whether the old manifests cannot serve some requests. Even a few such requests can hide a lost login.
    pub fn lacks_old_rules(&self) -> bool {
        self.groups.iter().any(|group| group.missing.as_deref() == Some(OLD_RULE))
    }
}

/// The number of log lines with each result.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Counts {
    /// The requests with the logged outcome: see [`Verdict::Same`].
    pub same: u64,
    /// The requests with another outcome than the logged one: see [`Verdict::Different`].
    pub different: u64,
    /// The requests whose outcome cannot be decided: see [`Verdict::Undecided`].
    pub undecided: u64,
    /// Lines that may be requests, and cannot be read.
    pub unreadable: u64,
    /// Lines that are no requests, such as messages of the proxy.
    pub other: u64,
}

/// How the new outcome of a request compares with the logged outcome.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Verdict {
    /// The request goes to the same backend, or gets the same response from the gateway, and its rule is like the old rule.
    Same,
    /// The request goes to another backend, gets another response, or has a rule that is unlike the old rule.
    Different,
    /// The outcome depends on something that was not logged, or that the old manifests do not show.
    Undecided,
}

/// Requests that differ in the same way, or are undecided for the same cause.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Group {
    /// Whether the requests differ from the log or are undecided. It is never [`Verdict::Same`].
    pub verdict: Verdict,
    /// The number of requests.
    pub count: u64,
    /// The group in one sentence: `1,204 requests under /apiv2 went to shop/api:80, and would get 404`.
    pub summary: String,
    /// The path segments that all the requests begin with.
    pub prefix: String,
    /// The logged outcome: `went to shop/api:80`, or `got 404`.
    pub logged: String,
    /// The new outcome: `would get 404`. For undecided requests, it is the worst outcome that was found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replayed: Option<String>,
    /// For undecided requests, the field that the log lacks, or `old rule`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missing: Option<String>,
    /// The Gateway, as `namespace/name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gateway: Option<String>,
    /// The rule that would take the requests: `shop/api rule 0`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// Why the gateway would respond itself, why the rule wins, how it differs from the old rule, or what is wrong with the old
    /// rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// The first of the requests.
    pub example: Example,
}

/// A logged request.
#[derive(Clone, Debug, Serialize)]
pub struct Example {
    /// The method.
    pub method: String,
    /// The URL, or the path if no host is known. Unless queries are shown, it has only the parameters that the rule names.
    pub url: String,
    /// The headers for which the rule names an exact value.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub headers: BTreeMap<String, String>,
    /// The address of the client, only if the user asks for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<IpAddr>,
    /// The file and the line: `access.log:17`.
    pub place: String,
}

/// The requests that one setting would have refused.
#[derive(Clone, Debug, Serialize)]
pub struct Refusal {
    /// The kind of setting: `address list`, `body limit`, `timeout` or `rate limit`.
    pub kind: &'static str,
    /// The policy or the rule that has the setting.
    pub of: String,
    /// The number of requests.
    pub count: u64,
}

/// The requests that a rule would take.
#[derive(Clone, Debug, Serialize)]
pub struct RuleTraffic {
    /// The Gateway, as `namespace/name`.
    pub gateway: String,
    /// The route with its kind: `HTTPRoute/shop/api`.
    pub route: String,
    /// The index of the rule in its route.
    pub index: usize,
    /// The name of the rule: `shop/api rule 0`.
    pub rule: String,
    /// What a rule that was generated for an Ingress stands for: `path /api of Ingress shop/api`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<String>,
    /// Whether Postern has added the rule for Ingresses, as a redirect to HTTPS or a response of ingress-nginx itself.
    pub generated: bool,
    /// The number of requests with the logged outcome.
    pub same: u64,
    /// The number of requests with another outcome.
    pub different: u64,
    /// The number of requests that are undecided, or that the rule may take in place of another rule.
    pub undecided: u64,
}

/// Lines that cannot be read for one cause.
#[derive(Clone, Debug, Serialize)]
pub struct UnreadableLines {
    /// Why the lines cannot be read.
    pub because: String,
    /// The number of lines.
    pub count: u64,
    /// The first of the lines: `access.log:17`.
    pub place: String,
}

impl RuleTraffic {
    /// Returns whether a user wrote the rule, and no logged request reaches the rule or may reach it.
    pub fn is_unused(&self) -> bool {
        !self.generated && self.same + self.different + self.undecided == 0
    }
}

/// Formats a number with commas, as in `1,204`.
pub fn thousands(count: u64) -> String {
    if count < 1000 { count.to_string() } else { format!("{},{:03}", thousands(count / 1000), count % 1000) }
}

/// Returns `1 request` or `1,204 requests`.
pub fn counted(count: u64, noun: &str) -> String {
    format!("{} {noun}{}", thousands(count), if count == 1 { "" } else { "s" })
}

/// Shortens a text of a log, and percent-encodes all but printable ASCII.
pub(super) fn printable(text: &str) -> String {
    let mut shown = String::new();
    for byte in text.bytes() {
        match byte {
            _ if shown.len() >= MAX_TEXT => return shown + "...",
            b' '..=b'~' => shown.push(byte.into()),
            _ => shown += percent_encode_byte(byte),
        }
    }
    shown
}
