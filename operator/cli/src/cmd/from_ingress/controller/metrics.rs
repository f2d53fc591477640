//! The arguments of ingress-nginx about its metrics.

use postern_convert::Verdict;
use postern_translate::api::IngressNginxMetrics;

use super::replacement::Replacement;

/// The most entries of a list of buckets or excluded metrics in PosternParameters.
const LIST_LENGTH: usize = 32;

/// Turns an argument of ingress-nginx about metrics into a setting. Fails with advice for the user.
pub(super) fn apply(to: &mut Replacement<'_>, flag: &str, value: &str) -> Result<Verdict, String> {
    let is_on = to.controller.arguments.is_on(flag, false);
    let changed = |what: &str| Ok(Verdict::Changed(what.into()));
    match flag {
        "controller-class" => settings(to).controller_class = Some(value.into()),
        "enable-metrics" => settings(to).enabled = Some(is_on),
        "metrics-per-host" => settings(to).per_host = Some(is_on),
        "report-status-classes" => settings(to).status_classes = Some(is_on),
        "time-buckets" => settings(to).time_buckets_milliseconds = Some(buckets(value, 1000.0)?),
        "length-buckets" => settings(to).length_buckets = Some(buckets(value, 1.0)?),
        "exclude-socket-metrics" => {
            settings(to).exclude =
                Some(value.split(',').take(LIST_LENGTH).map(|name| name.trim().to_owned()).collect());
        }
        "healthz-port" => {
            let port =
                value.parse::<u16>().ok().filter(|port| *port > 0).ok_or("use the number of a port")?;
            to.parameters.data_plane.get_or_insert_default().metrics_port = Some(port.into());
        }
        "metrics-per-undefined-host" if !is_on => {}
        "metrics-per-undefined-host" => {
            return changed("hosts that no Ingress names get no series of their own");
        }
        "size-buckets" => return changed("these buckets cannot be set"),
        "bucket-factor" | "max-buckets" => return changed("Postern has no native histograms"),
        _ => {
            return Err(
                "this argument is unknown: check what it does in your version of ingress-nginx".into()
            );
        }
    }
    Ok(Verdict::Kept)
}

fn settings<'r>(to: &'r mut Replacement<'_>) -> &'r mut IngressNginxMetrics {
    let metrics = to.parameters.telemetry.get_or_insert_default().metrics.get_or_insert_default();
    metrics.ingress_nginx.get_or_insert_default()
}

/// Reads a list of histogram bucket bounds, and multiplies each by `factor`.
fn buckets(list: &str, factor: f64) -> Result<Vec<i32>, String> {
    let bound = |text: &str| {
        let scaled = text.trim().parse::<f64>().ok()? * factor;
        let is_whole =
            (scaled - scaled.round()).abs() < 1e-6 && (0.0..=f64::from(i32::MAX)).contains(&scaled);
        is_whole.then_some(scaled.round() as i32)
    };
    let all: Option<Vec<i32>> = list.split(',').map(bound).collect();
    all.filter(|all| all.len() <= LIST_LENGTH)
        .ok_or_else(|| format!("use at most {LIST_LENGTH} buckets, of whole milliseconds or bytes"))
}
