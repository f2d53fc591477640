//! Translates the settings that follow nginx: log templates, and the metrics of ingress-nginx.

use std::collections::BTreeSet;

use postern_api::types::{
    AccessLogEscape, AccessLogFormat, AccessLogParameters, MetricsParameters, PosternParametersSpec,
};
use postern_config::ObjectKey;
use postern_config::monitoring::{
    Escape, IngressMetrics, LogTemplate, REQUEST_LINE, STREAM_LINE, unknown_variables,
};

use crate::refusal::quoted;

/// The default limit on label combinations in ingress-nginx's metrics. Each takes about 90 lines of a scrape.
const MAX_INGRESS_SERIES: usize = 2_000;

/// Returns the templates of the access log, unless it has another format.
pub(super) fn template(wanted: &AccessLogParameters) -> Option<LogTemplate> {
    let is_wanted =
        wanted.format.map_or(wanted.template.is_some(), |format| format == AccessLogFormat::Template);
    is_wanted.then(|| LogTemplate {
        request: wanted.template.as_deref().unwrap_or(REQUEST_LINE).into(),
        connection: wanted.connection_template.as_deref().unwrap_or(STREAM_LINE).into(),
        escape: match wanted.escape {
            None | Some(AccessLogEscape::Default) => Escape::Default,
            Some(AccessLogEscape::Json) => Escape::Json,
            Some(AccessLogEscape::None) => Escape::None,
        },
    })
}

/// Returns a warning if the access log templates have variables that never get a value.
pub(crate) fn template_warning(parameters: &PosternParametersSpec) -> Option<String> {
    let template = template(parameters.telemetry.as_ref()?.access_log.as_ref()?)?;
    let unknown = &unknown_variables(&template.request) | &unknown_variables(&template.connection);
    (!unknown.is_empty()).then(|| {
        format!(
            "the access log has no values for {}, which are unknown or hold credentials: correct or remove them in its template",
            quoted(unknown.iter().take(8))
        )
    })
}

/// Returns the settings for the metrics that imitate those of ingress-nginx; `None` if the parameters do not turn them on.
pub(super) fn metrics(all: &MetricsParameters, gateway: &ObjectKey) -> Option<IngressMetrics> {
    let wanted = all.ingress_nginx.as_ref().filter(|wanted| wanted.enabled != Some(false))?;
    let bounds = |given: Option<&[i32]>, default: &[i32]| {
        let valid = given.unwrap_or(default).iter().filter_map(|bound| u32::try_from(*bound).ok());
        Vec::from_iter(BTreeSet::from_iter(valid))
    };
    let excluded = wanted.exclude.iter().flatten();
    Some(IngressMetrics {
        namespace: gateway.namespace.clone(),
        class: wanted.controller_class.as_deref().unwrap_or("k8s.io/ingress-nginx").into(),
        per_host: wanted.per_host.unwrap_or(true),
        status_classes: wanted.status_classes.unwrap_or_default(),
        time_buckets: bounds(
            wanted.time_buckets_milliseconds.as_deref(),
            &[5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000],
        ),
        length_buckets: bounds(wanted.length_buckets.as_deref(), &[10, 20, 30, 40, 50, 60, 70, 80, 90, 100]),
        excluded: excluded
            .map(|name| name.trim_start_matches("nginx_ingress_controller_").to_owned())
            .collect(),
        max_series: all.max_series.and_then(|max| max.try_into().ok()).unwrap_or(MAX_INGRESS_SERIES),
    })
}
