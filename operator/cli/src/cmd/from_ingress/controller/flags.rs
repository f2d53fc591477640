//! What becomes of each argument of ingress-nginx. The report never repeats the value of a flag that could be a secret.

use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Cluster, streams};
use postern_input::ingresses::{installation, namespaces};
use postern_input::operator_flags;
use postern_output::failure::{Failure, Message};
use postern_translate::api::{PortProtocol, ZoneBalancing};
use postern_translate::snapshot::ClassSettings;

use super::found::Controller;
use super::metrics;
use super::replacement::Replacement;

/// The flags without an effect on requests, each list with the reason.
const UNNEEDED: [(&str, &str); 6] = [
    (
        "apiserver-host certificate-authority disable-leader-election disable-sync-events dynamic-configuration-retries \
         election-id election-ttl kubeconfig status-update-interval sync-period sync-rate-limit",
        "the operator has its own watches and leader election",
    ),
    (
        "default-server-port health-check-timeout healthz-host internal-logger-address monitor-max-batch-size \
         post-shutdown-grace-period profiler-address profiler-port profiling ssl-passthrough-proxy-port status-port \
         stream-port version",
        "it concerns only the processes of ingress-nginx",
    ),
    (
        "add_dir_header alsologtostderr log_backtrace_at log_dir log_file log_file_max_size logtostderr one_output \
         skip_headers skip_log_headers stderrthreshold v vmodule",
        "it concerns only the controller's own log",
    ),
    (
        "disable-full-test validating-webhook-certificate validating-webhook-key",
        "Postern has no admission webhook",
    ),
    (
        "deep-inspect enable-annotation-validation",
        "Postern parses annotations, and writes no nginx configuration",
    ),
    ("update-status-on-shutdown", "Postern leaves the addresses in place when it stops"),
];

/// The ingress-nginx switches that are off by default and that Postern lacks, each with what differs.
const LOST: [(&str, &str); 2] = [
    (
        "enable-ssl-chain-completion",
        "no intermediate certificate is downloaded: put the whole chain into each Secret",
    ),
    (
        "report-node-internal-ip-address",
        "the addresses of nodes are published only with host ports: otherwise, list them in `publishStatusAddress`",
    ),
];

/// Fails if a controller reads annotations under a custom prefix, which Postern ignores. No chart values can replace it safely.
pub(super) fn check_prefix(controller: &Controller) -> Result<(), Failure> {
    const USUAL: &str = "nginx.ingress.kubernetes.io";
    let other = controller.arguments.get("annotations-prefix").filter(|prefix| *prefix != USUAL);
    let Some(prefix) = other else { return Ok(()) };
    let fact = format!(
        "cannot replace {}: Postern applies no annotations of `--annotations-prefix={prefix}`, not even guards",
        controller.key
    );
    let hint = format!(
        "copy them to the prefix `{USUAL}`, remove the argument, and then remove the old annotations"
    );
    Err(Failure::Failed(Message::new(fact).hint(hint)))
}

/// Turns the arguments of ingress-nginx into Postern's settings, and reports whether each is supported.
pub(super) fn convert(to: &mut Replacement<'_>) {
    let (found, controller) = (to.found, to.controller);
    let Controller { container, arguments, key, .. } = controller;
    let (class, mut read) =
        installation::class_settings(container, arguments, &key.namespace, &|name| found.service(name));
    let lacks_config_map = class.config_map.as_ref().is_some_and(|name| found.config_map(name).is_none());
    to.class = class;
    if to.class.version.is_none() {
        let what = "it does not show the version of ingress-nginx, on which some defaults depend: set `version` of the class in the values";
        to.judge(key, "image", Verdict::Changed(what.into()));
    }
    for (flag, value) in controller.arguments.iter() {
        let unneeded = UNNEEDED.iter().find(|(flags, _)| flags.split(' ').any(|known| known == flag));
        let verdict = match (unneeded, LOST.iter().find(|(known, _)| *known == flag)) {
            (Some((_, why)), _) => Verdict::Unneeded((*why).into()),
            _ if value.is_empty() => Verdict::Unneeded("it is empty".into()),
            (_, Some((_, what))) if controller.arguments.is_on(flag, false) => {
                Verdict::Changed((*what).into())
            }
            (_, Some(_)) => Verdict::Kept,
            _ => match read.remove(flag) {
                Some(Ok(())) if flag == "configmap" && lacks_config_map => Verdict::Changed(
                    "the ConfigMap was not found, and all Ingresses respond with 500 unless it exists".into(),
                ),
                Some(Ok(())) => Verdict::Kept,
                Some(Err(fix)) => Verdict::Unsupported(fix),
                None => apply(to, flag, value).unwrap_or_else(Verdict::Unsupported),
            },
        };
        to.judge(&controller.key, format!("--{flag}"), verdict);
    }
    let ClassSettings { publish_service, publish_addresses, updates_status, .. } = &mut to.class;
    if publish_service.is_none() && publish_addresses.is_empty() && updates_status.is_none() {
        *updates_status = Some(false);
        let what = "ingress-nginx publishes the addresses of its nodes, so Postern writes no status, or the two would \
                    overwrite each other: when ingress-nginx is gone, set `updateStatus` to true. Ingresses then get the \
                    addresses of the nodes with host ports, or else that of the Service, unless you set `publishStatusAddress`";
        to.judge(&controller.key, "status of Ingresses", Verdict::Changed(what.into()));
    }
    judge_streams(to, to.class.tcp_services.clone(), PortProtocol::Tcp);
    judge_streams(to, to.class.udp_services.clone(), PortProtocol::Udp);
}

/// Turns an argument that [`installation::class_settings`] has not read into a setting. Fails with advice for the user.
fn apply(to: &mut Replacement<'_>, flag: &str, value: &str) -> Result<Verdict, String> {
    let is_on = to.controller.arguments.is_on(flag, false);
    let object = || {
        operator_flags::object(value)
            .map_err(|_| format!("`{value}` is not NAMESPACE/NAME: add the setting to the values yourself"))
    };
    let changed = |what: &str| Ok(Verdict::Changed(what.into()));
    match flag {
        "ingress-class" | "ingress-class-by-name" => {}
        "watch-namespace" => {
            return changed(
                "Postern always follows `ingressClassName`, which a controller ignores if it may not read IngressClasses, as with \
                 `rbac.scope`: in that case, check the classes of its Ingresses",
            );
        }
        "watch-namespace-selector" => {
            namespaces::requirements(value)
                .ok_or("write the selector into `allowedRoutes` of the Gateway's listeners")?;
        }
        "publish-service" => to.class.publish_service = Some(object()?),
        "publish-status-address" => {
            to.class.publish_addresses = operator_flags::ingress::addresses(&value.replace(',', " "))?;
        }
        "update-status" => to.class.updates_status = (!is_on).then_some(false),
        "shutdown-grace-period" => {
            let seconds = value.parse::<i32>().ok().filter(|seconds| (0..=600).contains(seconds));
            let seconds = seconds.ok_or("set `dataPlane.shutdownDelaySeconds` in the parameters yourself")?;
            if seconds > 0 {
                to.parameters.data_plane.get_or_insert_default().shutdown_delay_seconds = Some(seconds);
            }
        }
        "enable-topology-aware-routing" => {
            to.parameters.backends.get_or_insert_default().zones =
                is_on.then_some(ZoneBalancing::FollowHints);
        }
        // Unlike `--http-port`, this flag needs no setting: ingress-nginx sends `X-Forwarded-Port: 443` for any HTTPS port.
        "https-port" => {
            return Ok(Verdict::Unneeded("Postern's pods listen on port 443, under the same name".into()));
        }
        "http-port" if value == "80" => {}
        "http-port" => {
            let port =
                value.parse::<u16>().ok().filter(|port| *port > 0).ok_or("use a number from 1 to 65535")?;
            let data_plane = to.parameters.data_plane.get_or_insert_default();
            data_plane.ingress_headers.get_or_insert_default().http_port = Some(port.into());
        }
        // `check_prefix` has refused every prefix but the default.
        "annotations-prefix" => {}
        "validating-webhook" => {
            return changed(
                "mistakes in Ingresses become Events instead of being refused. Delete the ValidatingWebhookConfiguration \
                 before the last pod of ingress-nginx stops, or no Ingress can be edited",
            );
        }
        _ if flag.starts_with("maxmind-") => return changed("Postern has no GeoIP database"),
        _ => return metrics::apply(to, flag, value),
    }
    Ok(Verdict::Kept)
}

/// Reports whether Postern opens the port of each entry in a ConfigMap of TCP or UDP services.
fn judge_streams(to: &mut Replacement<'_>, map: Option<ObjectKey>, protocol: PortProtocol) {
    let Some(map) = map else { return };
    for (subject, stream) in streams(&map, protocol, to.found) {
        let verdict = match stream {
            Ok(stream) if stream.expects_proxy_header => Verdict::Changed(
                "the port is opened only if the ConfigMap has `use-proxy-protocol`, or `dataPlane.proxyProtocol` in the \
                 parameters covers it"
                    .into(),
            ),
            Ok(_) => Verdict::Kept,
            Err(fix) => Verdict::Unsupported(format!("the port is not opened: {fix}")),
        };
        to.judge(&map, subject, verdict);
    }
}
