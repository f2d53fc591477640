//! Translates the telemetry settings of a Gateway, from its parameters and its XTelemetryPolicy.

mod nginx;
mod policy;
mod provider;

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_api::types;
use postern_api::types::{
    AccessLogFormat, AccessLogParameters, Fraction, MetricsParameters, ParentBasedSampling,
    ParentBasedSamplingMode, TracePropagation, TracingMode, TracingParameters,
};
use postern_config::{
    AccessLogSettings, BackendKey, Config, LogExport, LogLevel, MetricsSettings, ObjectKey, Otlp,
    SamplingRate, TraceFormat, Tracing,
};

pub(crate) use self::nginx::template_warning;
pub(crate) use self::policy::Verdict;
pub use self::provider::HEADERS_ENTRY;
use crate::parameters::GatewayParameters;
use crate::refusal::{Reason, Refusal};
use crate::stage::Context;

/// Adds the telemetry settings to the configuration of a Gateway. Returns why a collector that its parameters name cannot be
/// used, and the XTelemetryPolicy that applies.
pub(crate) fn add_to(
    config: &mut Config,
    context: &Context<'_>,
    gateway: &ObjectKey,
    parameters: &GatewayParameters,
) -> (Option<Refusal>, Option<Verdict>) {
    let inputs = &context.inputs;
    let wanted = parameters.spec.telemetry.clone().unwrap_or_default();
    config.log_level.extend(wanted.log_level.map(|level| ("data-plane".into(), Arc::new(log_level(level)))));
    let of_ingresses = wanted.metrics.as_ref().and_then(|wanted| nginx::metrics(wanted, gateway));
    config.ingress_metrics.extend(of_ingresses.map(|settings| ("data-plane".into(), Arc::new(settings))));
    config.metrics.extend(wanted.metrics.map(|wanted| ("data-plane".into(), Arc::new(metrics(&wanted)))));
    let of_parameters = wanted.tracing.unwrap_or_default();
    let mut verdict = policy::judge(inputs, gateway, parameters);
    let tracing = match verdict.as_mut().filter(|it| it.decides()) {
        Some(verdict) => Ok(verdict.tracing(inputs, gateway, &of_parameters)),
        None => tracing(context, gateway, &parameters.tracing_namespace, &of_parameters),
    };
    let without =
        |what: &str, refusal: &Refusal| refusal.reason.because(format!("{what}: {}", refusal.message));
    let mut unresolved = tracing.as_ref().err().map(|refusal| without("requests are not traced", refusal));
    config.tracing.extend(tracing.ok().flatten().map(|tracing| ("requests".into(), Arc::new(tracing))));
    if let Some(wanted) = wanted.access_log {
        let found = wanted
            .provider
            .as_ref()
            .map(|it| provider::resolve(context, gateway, &parameters.log_namespace, it))
            .transpose();
        unresolved = unresolved
            .or(found.as_ref().err().map(|refusal| without("the access log is not exported", refusal)));
        let export = found.ok().flatten().map(|(collector, otlp)| LogExport {
            gateway: gateway.clone(),
            collector,
            otlp,
        });
        config.access_log.insert("requests".into(), Arc::new(access_log(wanted, export)));
    }
    (unresolved, verdict)
}

/// Returns the tracing settings that parameters in `namespace` give a Gateway; `None` if tracing is off.
///
/// Fails if the collector is missing or cannot be used.
fn tracing(
    context: &Context<'_>,
    gateway: &ObjectKey,
    namespace: &str,
    wanted: &TracingParameters,
) -> Result<Option<Tracing>, Refusal> {
    match (wanted.mode, &wanted.provider) {
        (Some(TracingMode::Disabled), _) | (None, None) => Ok(None),
        (Some(TracingMode::Enabled), None) => {
            Err(Reason::InvalidParameters.because("`telemetry.tracing` has no `provider`: add one"))
        }
        (_, Some(named)) => {
            let (collector, otlp) = provider::resolve(context, gateway, namespace, named)?;
            Ok(Some(settings(gateway, collector, otlp, wanted)))
        }
    }
}

fn log_level(level: types::LogLevel) -> LogLevel {
    match level {
        types::LogLevel::Error => LogLevel::Error,
        types::LogLevel::Warn => LogLevel::Warn,
        types::LogLevel::Info => LogLevel::Info,
        types::LogLevel::Debug => LogLevel::Debug,
    }
}

fn metrics(wanted: &MetricsParameters) -> MetricsSettings {
    MetricsSettings {
        native_histograms: wanted.native_histograms.unwrap_or_default(),
        exemplars: wanted.exemplars.unwrap_or_default(),
        max_series: wanted.max_series.and_then(|max| max.try_into().ok()),
    }
}

fn access_log(wanted: AccessLogParameters, export: Option<LogExport>) -> AccessLogSettings {
    let template = nginx::template(&wanted);
    let filter = wanted.filter.unwrap_or_default();
    let range =
        |status: &String| status.replace('x', "0").parse().ok().zip(status.replace('x', "9").parse().ok());
    AccessLogSettings {
        is_text: wanted.format == Some(AccessLogFormat::Text),
        fields: wanted.fields.unwrap_or_default(),
        request_headers: wanted.request_headers.into_iter().flatten().collect(),
        statuses: filter.statuses.iter().flatten().filter_map(range).collect(),
        min_milliseconds: filter.min_milliseconds.and_then(|min| min.try_into().ok()).unwrap_or_default(),
        routes: filter.routes.into_iter().flatten().collect(),
        successes: wanted.sampling_rate.map(rate),
        export,
        template,
        skipped_targets: filter.skip_targets.into_iter().flatten().collect(),
        skips_unrouted: filter.skip_unrouted.unwrap_or_default(),
    }
}

fn rate(Fraction { numerator, denominator }: Fraction) -> SamplingRate {
    SamplingRate { numerator, denominator: denominator.unwrap_or(100) }
}

fn settings(gateway: &ObjectKey, collector: BackendKey, otlp: Otlp, wanted: &TracingParameters) -> Tracing {
    let all = Fraction { numerator: 100, denominator: None };
    let SamplingRate { numerator, denominator } = rate(wanted.sampling_rate.unwrap_or(all));
    let ParentBasedSampling { mode } = wanted.parent_based_sampling.unwrap_or_default();
    let formats = wanted.propagation.as_deref().unwrap_or(&[TracePropagation::W3c]);
    let routes = wanted.routes.iter().flatten();
    Tracing {
        gateway: gateway.clone(),
        collector,
        otlp,
        numerator,
        denominator,
        ignores_parent: mode == Some(ParentBasedSamplingMode::Disabled),
        propagation: formats.iter().map(format).collect(),
        routes: routes.filter_map(|it| Some((it.route.parse().ok()?, rate(it.sampling_rate)))).collect(),
        of_sampled_parents: None,
        service_name: None,
        span_name: None,
        attributes: BTreeMap::new(),
    }
}

fn format(wanted: &TracePropagation) -> TraceFormat {
    match wanted {
        TracePropagation::W3c => TraceFormat::W3c,
        TracePropagation::B3 => TraceFormat::B3,
        TracePropagation::B3Multi => TraceFormat::B3Multi,
        TracePropagation::Jaeger => TraceFormat::Jaeger,
    }
}
