//! Turns on the metrics of ingress-nginx, and reads the ConfigMap keys for its access log.

use postern_api::names::quoted;
use postern_api::types::{
    AccessLogEscape, AccessLogFilter, AccessLogParameters, IngressNginxMetrics, PosternParametersSpec,
};
use postern_config::monitoring::{MAX_TEMPLATE, REQUEST_LINE, STREAM_LINE, unknown_variables};

use super::keys::Keys;
use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::snippet::logging::log_format;

/// The port on which ingress-nginx is scraped.
const METRICS_PORT: i32 = 10_254;
/// The most targets that `skipTargets` accepts, and the maximum length of each.
const SKIPPED: (usize, usize) = (64, 1024);

/// Adds the parameters of the access log and of the metrics.
pub(super) fn add(keys: &mut Keys<'_>, to: &mut PosternParametersSpec) {
    let escape =
        match (keys.is_on("log-format-escape-none", false), keys.is_on("log-format-escape-json", false)) {
            (true, _) => AccessLogEscape::None,
            (false, true) => AccessLogEscape::Json,
            (false, false) => AccessLogEscape::Default,
        };
    let filter = AccessLogFilter {
        skip_targets: skipped(keys),
        skip_unrouted: Some(!keys.is_on("enable-access-log-for-default-backend", false)),
        ..AccessLogFilter::default()
    };
    for key in ["access-log-path", "http-access-log-path", "stream-access-log-path"] {
        if keys.text(key).is_some_and(|path| !["/dev/stdout", "/var/log/nginx/access.log"].contains(&path)) {
            keys.changed(key, "the access log goes to standard output: collect it from there");
        }
    }
    let telemetry = to.telemetry.get_or_insert_default();
    telemetry.access_log = Some(AccessLogParameters {
        template: Some(template(keys, "log-format-upstream", "disable-http-access-log", REQUEST_LINE)),
        connection_template: Some(template(
            keys,
            "log-format-stream",
            "disable-stream-access-log",
            STREAM_LINE,
        )),
        escape: Some(escape),
        filter: Some(filter),
        ..AccessLogParameters::default()
    });
    telemetry.metrics.get_or_insert_default().ingress_nginx = Some(IngressNginxMetrics::default());
    to.data_plane.get_or_insert_default().metrics_port = Some(METRICS_PORT);
}

/// Returns the log template in `key`. It is empty if `disable-access-log` or the key named by `off` is true.
fn template(keys: &mut Keys<'_>, key: &'static str, off: &'static str, default: &str) -> String {
    let expected = format!("at most {MAX_TEMPLATE} characters, with a backslash before each single quote");
    let own = keys
        .parsed(key, &expected, |text| log_format(text).filter(|template| template.len() <= MAX_TEMPLATE));
    if keys.is_on("disable-access-log", false) | keys.is_on(off, false) {
        return String::new();
    }
    let template = own.unwrap_or_else(|| default.into());
    let unknown = unknown_variables(&template);
    if !unknown.is_empty() {
        keys.changed(
            key,
            format!("these variables never have a value in Postern's log: {}", quoted(unknown)),
        );
    }
    template
}

fn skipped(keys: &mut Keys<'_>) -> Option<Vec<String>> {
    const KEY: &str = "skip-access-log-urls";
    let all = Vec::from_iter(items(keys.text(KEY)?).map(|target| target.trim_matches(['"', '\''])));
    let exact = all.iter().filter(|target| !target.starts_with('~') && target.len() <= SKIPPED.1);
    let exact = Vec::from_iter(exact.take(SKIPPED.0).map(|target| (*target).to_owned()));
    if exact.len() < all.len() {
        keys.changed(
            KEY,
            format!(
                "some of these requests are logged: list at most {} URLs, and no regular expressions",
                SKIPPED.0
            ),
        );
    }
    Some(exact)
}
