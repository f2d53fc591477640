//! What Prometheus' `promtool` says of our metrics: whether their names, types and texts are as its guidelines want them.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::SocketAddr;

use tokio::process::Command;

use super::folder;
use crate::cluster::Error;
use crate::report::Report;
use crate::request::get;

/// Checks the metrics that a pod has at an address.
pub async fn check(report: &mut Report, pod: &str, address: SocketAddr) -> Result<(), Error> {
    let metrics = get(address, pod, "/metrics", &[]).await?.body;
    let file = folder().join(format!("{pod}.metrics"));
    fs::write(&file, in_text_format(&metrics))?;
    let mut promtool = Command::new("charts/promtool");
    let output = promtool.args(["check", "metrics"]).stdin(File::open(&file)?).output().await?;
    let what = format!("promtool has nothing to say about the metrics of {pod}");
    let says = String::from_utf8_lossy(&output.stderr);
    report.check(what, output.status.success(), says.trim().replace('\n', ", "));
    Ok(())
}

/// Translates OpenMetrics into the text format, which is all that promtool reads. There, comments have names with the suffixes that samples
/// have, and there is no type `info` and no exemplar.
fn in_text_format(metrics: &str) -> String {
    let types = metrics.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let types = BTreeMap::from_iter(types);
    let mut text = String::new();
    for line in metrics.lines() {
        let comment = line.strip_prefix("# ").and_then(|comment| comment.split_once(' '));
        let named = comment.and_then(|(word, rest)| Some((word, rest.split_once(' ')?)));
        text += &match named {
            Some((word @ ("HELP" | "TYPE"), (name, rest))) => match types.get(name) {
                Some(&"counter") => format!("# {word} {name}_total {rest}\n"),
                Some(&"info") => {
                    format!("# {word} {name}_info {}\n", if word == "TYPE" { "gauge" } else { rest })
                }
                _ => format!("{line}\n"),
            },
            _ => format!("{}\n", line.split(" # ").next().unwrap_or_default()),
        };
    }
    text
}
