//! Finds the operator of a cluster and reads its settings from its arguments, so that objects are translated the same way.

use clap::{Args, Command, FromArgMatches};
use k8s_openapi::api::apps::v1::Deployment;
use kube::api::Api;
use kube::{Client, ResourceExt};
use postern_config::ObjectKey;
use postern_output::failure::Failure;
use postern_translate::kinds::{ObjectSet, key};
use postern_translate::snapshot::{self, CONTROLLER_NAME, Infrastructure};

use super::access::unanswered;
use super::pods::of_component;
use crate::operator_flags::Settings;

/// The label of everything that the chart creates.
const PART_OF: (&str, &str) = ("app.kubernetes.io/part-of", "postern");
/// The annotation in which Helm names the namespace of the release that an object belongs to.
const RELEASE_NAMESPACE: &str = "meta.helm.sh/release-namespace";

/// The operators of a cluster, oldest first.
pub struct Operators(Vec<Operator>);

struct Operator {
    deployment: ObjectKey,
    /// The operator's settings, or why its arguments are not understood.
    settings: Result<snapshot::Settings, String>,
}

impl Operators {
    /// Lists the operators; none if Deployments may not be listed. Fails if the API server does not answer.
    pub async fn find(client: &Client) -> Result<Self, Failure> {
        let found = Api::<Deployment>::all(client.clone()).list(&of_component("operator")).await;
        let mut deployments = match found {
            Ok(found) => found.items,
            Err(kube::Error::Api(status)) if status.code == 403 => Vec::new(),
            Err(error) => return Err(unanswered("Deployments", &error)),
        };
        deployments.sort_by_key(ResourceExt::creation_timestamp);
        let operator =
            |it: &Deployment| Operator { deployment: key(&it.metadata), settings: settings_of(it) };
        Ok(Self(deployments.iter().map(operator).collect()))
    }

    /// Returns whether any operator of the cluster serves Ingresses.
    pub fn serve_ingresses(&self) -> bool {
        self.0.iter().flat_map(|it| &it.settings).any(|settings| settings.hosts.ingresses)
    }

    /// Returns the settings of the cluster's operator to translate with, and warnings. `asked` is the value of
    /// `--controller-name`.
    ///
    /// Any team can label a Deployment of its own as an operator, but only administrators create GatewayClasses. So the
    /// GatewayClasses decide the controller name, and those of Postern's Helm chart are preferred. Of the operators with that
    /// controller name, one in the namespace of the chart's release is used, or else the oldest.
    pub fn settings(&self, asked: Option<&str>, objects: &ObjectSet) -> (snapshot::Settings, Vec<String>) {
        let understood = || self.0.iter().filter_map(|it| Some((&it.deployment, it.settings.as_ref().ok()?)));
        let mut warnings = Vec::from_iter(self.0.iter().filter_map(|Operator { deployment, settings }| {
            let why = settings.as_ref().err()?;
            Some(format!(
                "cannot parse the arguments of the operator {deployment}, so its settings are ignored: {why}"
            ))
        }));
        let of_chart = Vec::from_iter(objects.gateway_classes.values().filter(|class| {
            class.metadata.labels.iter().any(|it| it.get(PART_OF.0).is_some_and(|it| it == PART_OF.1))
        }));
        let is_of_chart =
            |name: &str| of_chart.iter().any(|class| class.spec.controller_name.as_str() == name);
        let classes = objects.gateway_classes.values().filter(|class| {
            let name = class.spec.controller_name.as_str();
            name == CONTROLLER_NAME
                || is_of_chart(name)
                || understood().any(|(_, it)| it.controller_name == name)
        });
        let mut names = Vec::from_iter(classes.map(|class| class.spec.controller_name.as_str()));
        names.sort_by_key(|name| (*name != CONTROLLER_NAME, !is_of_chart(name), *name));
        names.dedup();
        // Without a class to go by, the oldest operator is the best guess.
        let oldest = || understood().next().map(|(_, it)| it.controller_name.as_str());
        let name = asked.or(names.first().copied()).or_else(oldest).unwrap_or(CONTROLLER_NAME);
        if asked.is_none() && names.len() > 1 {
            let others = names[1..].join("`, `");
            warnings.push(format!(
                "showing the Gateways of the controller `{name}`: use --controller-name to see those of `{others}`"
            ));
        }
        let of_name = of_chart.iter().filter(|class| class.spec.controller_name.as_str() == name);
        let releases: Vec<&String> =
            of_name.filter_map(|class| class.metadata.annotations.as_ref()?.get(RELEASE_NAMESPACE)).collect();
        let named = understood().filter(|(_, it)| it.controller_name == name);
        let settings = match named.min_by_key(|(deployment, _)| !releases.contains(&&deployment.namespace)) {
            Some((_, settings)) => settings.clone(),
            None => snapshot::Settings {
                controller_name: name.into(),
                infrastructure: Some(Infrastructure::default()),
                ..snapshot::Settings::default()
            },
        };
        (settings, warnings)
    }
}

/// Returns the settings of an operator, or why its arguments are not understood.
pub fn settings_of(deployment: &Deployment) -> Result<snapshot::Settings, String> {
    parse(arguments(deployment))
}

/// Returns the arguments of the operator's container. A mesh may have put its own container first.
fn arguments(deployment: &Deployment) -> &[String] {
    let pod = deployment.spec.iter().flat_map(|spec| &spec.template.spec);
    let container = pod.flat_map(|pod| &pod.containers).find(|container| container.name == "operator");
    container.and_then(|container| container.args.as_deref()).unwrap_or_default()
}

/// Parses arguments as the operator does. Flags that this program does not know are those of another release, and are skipped.
fn parse(arguments: &[String]) -> Result<snapshot::Settings, String> {
    let command = Settings::augment_args(Command::new("operator")).args_override_self(true);
    // `--image` is required, but a real operator may get it from the environment of its pod.
    let mut known = vec!["operator", "--image=unknown"];
    let mut is_known = false;
    for argument in arguments {
        if let Some(flag) = argument.strip_prefix("--") {
            let name = flag.split('=').next();
            is_known = command.get_arguments().any(|it| it.get_long() == name);
        }
        if is_known {
            known.push(argument);
        }
    }
    let settings = command.try_get_matches_from(known).and_then(|it| Settings::from_arg_matches(&it));
    settings.map(|settings| settings.translation()).map_err(|error| {
        let text = error.to_string();
        text.lines().next().unwrap_or_default().trim_start_matches("error: ").to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<snapshot::Settings, String> {
        parse(&Vec::from_iter(line.split(' ').map(String::from)))
    }

    #[test]
    fn flags_of_another_release_are_skipped_with_their_values() {
        let line = "operator --new a --controller-name example.com/b --newer=c --host-owners --routes-per-namespace=7";
        let settings = parsed(line).expect("the known flags are valid");
        assert_eq!(settings.controller_name, "example.com/b");
        assert_eq!((settings.hosts.have_owners, settings.quotas.routes), (true, 7));
    }

    #[test]
    fn invalid_value_is_named() {
        let why = parsed("operator --service-type=Tunnel").expect_err("there is no such type");
        assert!(why.contains("Tunnel") && !why.contains('\n'), "{why}");
    }
}
