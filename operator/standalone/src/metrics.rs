//! The metrics of `serve`: its own, and those of its data planes with a label `gateway` on every sample.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use postern_config::{ObjectKey, SharedMap};

use super::held::Held;

/// The most files and objects that the metric `postern_held_back` names.
const MAX_HELD_SERIES: usize = 100;

/// Returns the metric `postern_held_back`, which names the files and objects whose errors block a reload; empty if none do.
pub fn held_back(held: &[Held]) -> String {
    let mut text = String::new();
    for (kind, name) in BTreeSet::from_iter(held.iter().take(MAX_HELD_SERIES).map(|it| (it.kind, &it.name))) {
        if text.is_empty() {
            text += "# HELP postern_held_back A file or object with an error for which a reload waits.\n# TYPE postern_held_back gauge\n";
        }
        let name = escaped(name);
        let _ = writeln!(text, "postern_held_back{{kind=\"{kind}\",name=\"{name}\"}} 1");
    }
    text
}

/// Returns the metric of certificate expiry times, under the same name as the operator's, or nothing if it has no series.
pub fn expiries(by_secret: &SharedMap<ObjectKey, i64>) -> String {
    const NAME: &str = "postern_certificate_expiry_timestamp_seconds";
    let mut text = String::new();
    for (key, expiry) in by_secret {
        if text.is_empty() {
            text = format!(
                "# HELP {NAME} Expiry time of a certificate, as a Unix timestamp.\n# TYPE {NAME} gauge\n"
            );
        }
        let (namespace, secret) = (escaped(&key.namespace), escaped(&key.name));
        let _ = writeln!(text, "{NAME}{{namespace=\"{namespace}\",secret=\"{secret}\"}} {expiry}");
    }
    text
}

fn escaped(label: &str) -> String {
    label.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n")
}

/// Merges OpenMetrics texts; the key of each becomes the label `gateway`.
///
/// OpenMetrics allows one description per metric, so the samples of all texts are grouped under the first.
pub fn join<'a>(texts: impl IntoIterator<Item = (String, &'a str)>) -> String {
    let mut families = BTreeMap::<&str, Family<'a>>::new();
    for (gateway, text) in texts {
        let mut current = "";
        for line in text.lines() {
            match line.strip_prefix("# ") {
                Some("EOF") => {}
                Some(description) => {
                    current = description.split(' ').nth(1).unwrap_or_default();
                    let family = families.entry(current).or_default();
                    if !family.described.contains(&line) {
                        family.described.push(line);
                    }
                }
                None => families.entry(current).or_default().samples.push(labelled(line, &gateway)),
            }
        }
    }
    let mut joined = String::new();
    for Family { described, samples } in families.into_values() {
        for line in described.into_iter().map(str::to_owned).chain(samples) {
            let _ = writeln!(joined, "{line}");
        }
    }
    joined + "# EOF\n"
}

#[derive(Default)]
struct Family<'a> {
    described: Vec<&'a str>,
    samples: Vec<String>,
}

/// Adds the label `gateway` to a sample such as `name{a="b"} 1` or `name 1`.
fn labelled(sample: &str, gateway: &str) -> String {
    let end = sample.find(['{', ' ']).unwrap_or(sample.len());
    let (name, rest) = sample.split_at(end);
    match rest.strip_prefix('{') {
        Some(labels) => format!("{name}{{gateway=\"{gateway}\",{labels}"),
        None => format!("{name}{{gateway=\"{gateway}\"}}{rest}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_of_several_gateways_share_one_description() {
        let text = "# HELP requests Requests.\n# TYPE requests counter\nrequests_total{route=\"a\"} 1\n# TYPE open gauge\nopen 2\n# EOF\n";
        let joined = join([("shop/a".into(), text), ("shop/b".into(), text)]);
        let expected = "# TYPE open gauge\nopen{gateway=\"shop/a\"} 2\nopen{gateway=\"shop/b\"} 2\n\
            # HELP requests Requests.\n# TYPE requests counter\n\
            requests_total{gateway=\"shop/a\",route=\"a\"} 1\nrequests_total{gateway=\"shop/b\",route=\"a\"} 1\n# EOF\n";
        assert_eq!(joined, expected);
    }
}
