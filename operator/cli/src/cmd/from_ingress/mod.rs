//! `postern from-ingress`: objects of the Gateway API and of Postern that respond as Ingresses do with ingress-nginx.

mod controller;
mod firewall;
mod general;
mod live;
mod read;
mod refused;
mod report;

use std::collections::BTreeSet;

use clap::builder::Resettable;
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{
    Classes, Cluster, Conversion, Converted, Options, Skipped, Target, backends_of, config_map_findings,
};
use postern_convert::json::key_of;
use postern_input::operator_flags;
use postern_input::origin::{Origin, hide_serving_options};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_translate::ingress::check_settings;
use postern_translate::kinds::Kind;

use self::read::Input;

const HELP: &str = "\
The manifests go to standard output. A report on each annotation goes to standard error: kept, not needed, changed or not \
supported. The exit code is 1 if some requests would be handled differently than by ingress-nginx.

Examples:
  postern from-ingress --cluster --controller ingress-nginx/ingress-nginx-controller > values.yaml
  postern from-ingress -f manifests/ --ingress-drop-in
  postern from-ingress -f ingress.yaml > gateway.yaml
  postern from-ingress --cluster -n shop --class internal > gateway.yaml
  postern from-ingress --cluster --config-map ingress-nginx/controller --gateway edge/web --create-gateway -o json";

/// The options that `--controller` has no use for.
const OF_CONVERSION: [&str; 9] = [
    "class",
    "config_map",
    "default_backend",
    "default_certificate",
    "gateway",
    "no_defaults",
    "portable",
    "tcp_services",
    "udp_services",
];

/// The options that affect only the printed routes and policies. They conflict with the modes that print none, such as `--live`.
const OF_OBJECTS: [&str; 4] = ["class", "create_gateway", "no_defaults", "portable"];

const DROP_IN: &str =
    "Convert nothing, and give the verdicts for serving the Ingresses as they are with this option";

const CONTROLLER: &str = "Settings of ingress-nginx";

/// Convert Ingresses of ingress-nginx to Gateways, routes and policies
#[derive(clap::Args)]
#[command(after_help = HELP, mut_args(hide_serving_options))]
#[command(mut_arg("ingress_drop_in", |arg| arg.hide(false).help(DROP_IN).conflicts_with_all(OF_OBJECTS)))]
#[command(mut_arg("ingress_class", |arg| arg.hide(false)), mut_arg("ingress_waive", |arg| arg.hide(false)))]
#[command(mut_arg("ingress_firewall", |arg| arg.hide(false).requires(Resettable::Reset)))]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Instead of converting Ingresses, print the chart values with which Postern replaces this Deployment or DaemonSet of
    /// ingress-nginx, and verdicts on its arguments, pods, Services, ConfigMap and Ingresses. Can be repeated
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, conflicts_with_all = OF_CONVERSION)]
    controller: Vec<ObjectKey>,
    /// With --controller, print the objects that have to stay when ingress-nginx is removed, instead of the values
    #[arg(long, requires = "controller")]
    keep: bool,
    /// IngressClass to convert. Repeat it for more: each gets Gateways of its own. Ingresses without a class belong to the first
    #[arg(long, value_name = "NAME", default_value = "nginx")]
    class: Vec<String>,
    /// Attach all hosts to this Gateway, with a ListenerSet in each namespace. Without it, each namespace gets a Gateway
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object)]
    gateway: Option<ObjectKey>,
    /// Also print the Gateway that --gateway names
    #[arg(long, requires = "gateway")]
    create_gateway: bool,
    /// Prefer standard matches and filters, even where they handle some requests differently
    #[arg(long)]
    portable: bool,
    /// Leave out what ingress-nginx does without being asked: the body limit of 1 MiB, HSTS, and headers such as X-Real-IP
    #[arg(long)]
    no_defaults: bool,
    /// Convert nothing, and give the verdicts for serving the Ingresses as they are with their annotations
    #[arg(long, conflicts_with_all = OF_OBJECTS, conflicts_with = "controller")]
    live: bool,
    /// Print the nginx.conf with the ModSecurity rules for the Service of --ingress-firewall, instead of manifests or values
    #[arg(long, conflicts_with_all = ["keep", "output"])]
    firewall_config: bool,
    /// Output format. text and yaml print manifests, and json prints the objects, the verdicts and a summary
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
    /// ConfigMap of the controller (its --configmap). It has to be in the input
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, help_heading = CONTROLLER)]
    config_map: Option<ObjectKey>,
    /// Secret with the certificate for hosts that name none (its --default-ssl-certificate)
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, help_heading = CONTROLLER)]
    default_certificate: Option<ObjectKey>,
    /// Service for error pages and for requests that no Ingress matches (its --default-backend-service)
    #[arg(long, value_name = "NAMESPACE/NAME:PORT", value_parser = operator_flags::service_port, help_heading = CONTROLLER)]
    default_backend: Option<(ObjectKey, u16)>,
    /// ConfigMap with the TCP services (its --tcp-services-configmap). It has to be in the input
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, help_heading = CONTROLLER)]
    tcp_services: Option<ObjectKey>,
    /// ConfigMap with the UDP services (its --udp-services-configmap). It has to be in the input
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, help_heading = CONTROLLER)]
    udp_services: Option<ObjectKey>,
}

/// Prints the objects, and on standard error what becomes of the annotations. Returns `Findings` if some requests will not be
/// handled as before, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    if !args.controller.is_empty() {
        return controller::run(args);
    }
    if args.live || args.origin.files().options.ingresses.is_drop_in() {
        return live::run(args);
    }
    let named = [&args.config_map, &args.tcp_services, &args.udp_services];
    let input = Input::read(&args.origin, named.iter().any(|it| it.is_some()))?;
    if let Some(missing) = named.into_iter().flatten().find(|key| input.config_map(key).is_none()) {
        let hint = "add it with -f, or check its name and your permission to list ConfigMaps";
        return Err(Failure::Usage(Message::new(format!("ConfigMap `{missing}` was not found")).hint(hint)));
    }
    let classes = Classes::new(&input.ingresses, &args.class);
    let skipped = classes.skipped(|namespace| args.origin.shows(namespace));
    let options = args.options(&input);
    let Conversion { mut objects, mut findings } = classes.convert(&options, &input);
    findings.extend(refused::objects(&objects));
    keep_shown(&mut objects, &args.origin);
    findings.retain(|finding| args.origin.shows(&finding.ingress.namespace));
    let ingresses = classes.keys(|namespace| args.origin.shows(namespace));
    if ingresses.is_empty() && args.tcp_services.is_none() && args.udp_services.is_none()
        || objects.is_empty()
    {
        return Err(Failure::Unreadable(nothing(args, &input, &skipped)));
    }
    if let Some(key) = &args.config_map {
        findings.extend(config_map_findings(key, &options));
    }
    let summary = report::Summary::new(&ingresses, &findings, &skipped);
    for (class, count) in &skipped {
        let count = if *count == 1 { "1 Ingress".into() } else { format!("{count} Ingresses") };
        let message = format!("skipped {count} of class `{class}`: to convert them, add `--class {class}`");
        postern_output::stderr(&postern_output::as_warning(message));
    }
    let mut differences = general::OF_ROUTES.to_vec();
    if args.gateway.is_some() && !args.create_gateway && !args.no_defaults {
        differences.push(general::OF_EXISTING_GATEWAY);
    }
    if args.output == Format::Json {
        let general = general::entries(&differences);
        postern_output::print(
            args.output,
            || report::json(&objects, &findings, &summary, &general),
            String::new,
        )?;
    } else {
        match args.firewall_config {
            true => firewall::print(&classes.firewall_rules(&options))?,
            false => postern_output::stdout(&report::yaml(&objects, &findings)?)?,
        }
        general::lines(&differences).for_each(|line| postern_output::stderr(&line));
        report::lines(&findings).iter().for_each(|line| postern_output::stderr(line));
        postern_output::stderr(&summary.line());
    }
    let is_same = !input.has_errors && findings.iter().all(|finding| finding.verdict.is_same());
    Ok(if input.is_incomplete { Verdict::Incomplete } else { Verdict::findings(!is_same) })
}

impl Args {
    fn options(&self, input: &Input) -> Options {
        let target = match &self.gateway {
            Some(gateway) => Target::Shared { gateway: gateway.clone(), is_created: self.create_gateway },
            None => Target::Gateways { name: String::new() },
        };
        Options {
            config_map: self.config_map.as_ref().and_then(|key| input.config_map(key)).unwrap_or_default(),
            knows_config_map: self.config_map.is_some(),
            default_certificate: self.default_certificate.clone(),
            default_backend: self.default_backend.clone(),
            firewall: self.origin.files().options.ingresses.firewall(),
            tcp_services: self.tcp_services.clone(),
            udp_services: self.udp_services.clone(),
            is_portable: self.portable,
            has_defaults: !self.no_defaults,
            ..Options::new(target, check_settings)
        }
    }
}

/// Drops the converted objects outside `--namespace`. Policies for the backends of the remaining routes stay in any namespace,
/// because without its TLS policy a backend would get cleartext.
fn keep_shown(objects: &mut Vec<Converted>, origin: &Origin) {
    let shown = objects.iter().filter(|object| origin.shows(&key_of(&object.value).namespace));
    let backends = BTreeSet::from_iter(shown.flat_map(|object| backends_of(&object.value)));
    objects.retain(|object| {
        let target = &object.value["spec"]["targetRefs"][0];
        let service = target["name"].as_str().filter(|_| target["kind"] == Kind::Service);
        let namespace = key_of(&object.value).namespace.clone();
        origin.shows(&namespace)
            || service.is_some_and(|name| backends.contains(&ObjectKey::new(&namespace, name)))
    });
}

/// Says why there is nothing to convert.
fn nothing(args: &Args, input: &Input, skipped: &Skipped) -> Message {
    let classes = args.class.join("` or `");
    let message = Message::new(format!(
        "nothing to convert: the input has no Ingress of class `{classes}` with a path"
    ));
    if input.has_errors {
        message.hint("correct the errors above")
    } else if skipped.is_empty() {
        message.hint("check the input, and --namespace")
    } else {
        let flags = Vec::from_iter(skipped.keys().map(|class| format!("--class {class}")));
        message.hint(format!("select the other classes with `{}`", flags.join(" ")))
    }
}
