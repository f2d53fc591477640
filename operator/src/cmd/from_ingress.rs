//! `postern from-ingress`: objects of the Gateway API that answer as Ingresses do with ingress-nginx.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::Ingress;
use kube::core::discovery::ApiResource;
use postern_translate::ingress::{self, Conversion, Finding, Verdict as Fate};
use postern_translate::manifest;

use crate::input;
use crate::input::origin::Origin;
use crate::output::failure::{Failure, Message, Verdict};
use crate::output::{self, BAD, GOOD, TITLE, WARN, paint};

const HELP: &str = "\
The manifests go to standard output. A report on each annotation goes to standard error: kept, not needed, changed or not \
supported. The exit code is 1 if some requests would be handled differently than by ingress-nginx.

Examples:
  postern from-ingress -f ingress.yaml > gateway.yaml
  postern from-ingress --cluster -n shop --class internal > gateway.yaml";

/// Convert Ingresses of ingress-nginx to Gateways and HTTPRoutes
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// IngressClass to convert. Ingresses without a class are converted, too
    #[arg(long, value_name = "NAME", default_value = "nginx")]
    class: String,
}

/// Prints the objects, and on standard error what becomes of the annotations. The verdict is `Findings` if some requests will not be
/// answered as before, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let kinds = [
        (ApiResource::erase::<Ingress>(&()), "other Ingresses are not converted"),
        (ApiResource::erase::<Service>(&()), "named ports of other Services cannot be resolved"),
    ];
    let (sources, is_incomplete) = args.origin.sources(&kinds)?;
    let (ingresses, errors): (Vec<Ingress>, _) =
        manifest::read_kind(&sources, "networking.k8s.io/v1", "Ingress");
    let mut loaded = manifest::load(&sources);
    loaded.ignored.retain(|ignored| ignored.kind != "Ingress");
    loaded.errors.extend(errors);
    input::load_messages(&loaded, args.origin.files().options.show_ignored)
        .iter()
        .for_each(|line| output::stderr(line));
    let Conversion { mut objects, mut findings } =
        ingress::convert(&ingresses, &args.class, &loaded.objects.services);
    objects.retain(|object| object["metadata"]["namespace"].as_str().is_some_and(|it| args.origin.shows(it)));
    findings.retain(|finding| args.origin.shows(&finding.ingress.namespace));
    if objects.is_empty() {
        let message = Message::new(format!(
            "nothing to convert: the input has no Ingress of class `{}` with a path",
            args.class
        ));
        return Err(Failure::Unreadable(
            message.hint("if your Ingresses have another class, select it with --class"),
        ));
    }
    findings.iter().for_each(|finding| output::stderr(&line(finding)));
    let documents = serde_saphyr::to_string_multiple(&objects);
    output::stdout(&documents.map_err(|error| Failure::Failed(Message::new(error)))?)?;
    let is_same = loaded.errors.is_empty() && findings.iter().all(|finding| finding.verdict.is_same());
    Ok(if is_incomplete { Verdict::Incomplete } else { Verdict::findings(!is_same) })
}

/// Returns `shop/web: nginx.ingress.kubernetes.io/use-regex: kept`.
fn line(Finding { ingress, subject, verdict }: &Finding) -> String {
    let fate = match verdict {
        Fate::Kept => paint(GOOD, "kept"),
        Fate::Unneeded(why) => format!("{}: {why}", paint(GOOD, "not needed")),
        Fate::Changed(what) => format!("{}: {what}", paint(WARN, "changed")),
        Fate::Unsupported(fix) => format!("{}: {fix}", paint(BAD, "not supported")),
    };
    format!("{}: {subject}: {fate}", paint(TITLE, ingress))
}
