//! Asks the API server what the operator's account may do.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt, stream};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::authorization::v1::{ResourceAttributes, SubjectAccessReview, SubjectAccessReviewSpec};
use kube::api::{Api, PostParams};
use kube::{Client, ResourceExt};
use postern_controller::WatchTarget;
use postern_controller::{Discovered, discover};
use postern_input::Input;
use postern_input::live::{operators, unread};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Scope, Settings};

use super::report::{Check, Problem};

const NAME: &str = "operator's rights";
/// The most concurrent SubjectAccessReviews.
const MAX_CONCURRENT: usize = 16;

/// An RBAC permission that the operator needs.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
struct Right {
    group: String,
    /// The plural name of the resource, followed by `/status` for the status subresource.
    resource: String,
    /// The namespace in which the permission is needed; empty for all namespaces.
    namespace: String,
    /// The name of the object for which the permission is needed; empty for all objects.
    name: String,
    verb: &'static str,
}

/// Checks that the ServiceAccounts of the operators have the RBAC permissions that they need.
pub async fn check(client: &Client, operators: &[Deployment], input: &Input) -> Check {
    if operators.is_empty() {
        return Check::skipped(NAME, "there is no operator");
    }
    let found = match discover(client, input.snapshot.settings.hosts.ingresses).await {
        Ok(found) => found,
        Err(error) => return Check::skipped(NAME, unread("discover the cluster's APIs", &error)),
    };
    let mut accounts: BTreeMap<String, BTreeSet<Right>> = BTreeMap::new();
    for operator in operators {
        let settings = operators::settings_of(operator).unwrap_or_default();
        accounts.entry(account(operator)).or_default().extend(needed(&found, input, &settings));
    }
    let asked: usize = accounts.values().map(BTreeSet::len).sum();
    let mut problems = Vec::new();
    for (account, rights) in accounts {
        match denied(client, &account, &rights).await {
            Ok(denied) => problems.extend(described(&account, &denied)),
            Err(error) => return Check::skipped(NAME, unread("create SubjectAccessReviews", &error)),
        }
    }
    Check::new(NAME, format!("{asked} RBAC permissions checked"), problems)
}

/// Returns the name that the API server gives to the account of a Deployment.
fn account(deployment: &Deployment) -> String {
    let pod = deployment.spec.as_ref().and_then(|spec| spec.template.spec.as_ref());
    let name = pod.and_then(|pod| pod.service_account_name.as_deref()).unwrap_or("default");
    format!("system:serviceaccount:{}:{name}", deployment.namespace().unwrap_or_default())
}

/// Returns the RBAC permissions without which something is not served. Kinds that the operator can do without are left out,
/// unless the cluster has policies, filters or backends of that kind.
fn needed(found: &Discovered, input: &Input, settings: &Settings) -> BTreeSet<Right> {
    let namespaces: BTreeSet<&str> = input
        .translation
        .plans
        .keys()
        .map(|it| it.namespace.as_str())
        .filter(|namespace| settings.watches(namespace))
        .collect();
    // Without TokenReviews, the operator cannot authenticate any data plane.
    let reviews = Right {
        group: "authentication.k8s.io".into(),
        resource: "tokenreviews".into(),
        namespace: String::new(),
        name: String::new(),
        verb: "create",
    };
    let mut rights = BTreeSet::from([reviews]);
    let used: BTreeSet<Kind> =
        input.snapshot.objects.descendants().filter(|it| !it.key.is_converted()).map(|it| it.kind).collect();
    for (target, resource) in &found.resources {
        let kind = target.input();
        let is_optional = target.is_optional() && kind.is_none_or(|kind| !used.contains(&kind));
        if is_optional {
            continue;
        }
        let right = |part: &str, namespace: &str, verb| Right {
            group: resource.group.clone(),
            resource: format!("{}{part}", resource.plural),
            namespace: namespace.into(),
            name: String::new(),
            verb,
        };
        let everywhere = || vec![Scope { namespace: String::new(), name: None }];
        for Scope { namespace, name } in settings.scopes(target.name()).unwrap_or_else(everywhere) {
            let name = name.unwrap_or_default();
            rights.extend(
                ["list", "watch"].map(|verb| Right { name: name.clone(), ..right("", &namespace, verb) }),
            );
            if kind.is_some_and(Kind::has_status) {
                rights.insert(right("/status", &namespace, "patch"));
            }
        }
        for namespace in namespaces.iter().filter(|_| matches!(target, WatchTarget::Managed(_))) {
            rights.extend(["create", "patch"].map(|verb| right("", namespace, verb)));
        }
    }
    rights
}

/// Returns which of the RBAC permissions an account lacks. Fails if the API server does not say.
async fn denied<'a>(
    client: &Client,
    account: &str,
    rights: &'a BTreeSet<Right>,
) -> kube::Result<BTreeSet<&'a Right>> {
    let reviews = &Api::<SubjectAccessReview>::all(client.clone());
    let ask = |right: &'a Right| async move { (right, is_permitted(reviews, account, right).await) };
    let answers: Vec<_> = stream::iter(rights).map(ask).buffer_unordered(MAX_CONCURRENT).collect().await;
    let mut denied = BTreeSet::new();
    for (right, is_permitted) in answers {
        if !is_permitted? {
            denied.insert(right);
        }
    }
    Ok(denied)
}

async fn is_permitted(
    reviews: &Api<SubjectAccessReview>,
    account: &str,
    right: &Right,
) -> kube::Result<bool> {
    let (resource, part) = right.resource.split_once('/').unwrap_or((&right.resource, ""));
    let attributes = ResourceAttributes {
        group: Some(right.group.clone()),
        resource: Some(resource.into()),
        subresource: Some(part.into()),
        namespace: Some(right.namespace.clone()),
        name: Some(right.name.clone()),
        verb: Some(right.verb.into()),
        ..ResourceAttributes::default()
    };
    let spec = SubjectAccessReviewSpec {
        user: Some(account.into()),
        resource_attributes: Some(attributes),
        ..SubjectAccessReviewSpec::default()
    };
    let review = SubjectAccessReview { spec, ..SubjectAccessReview::default() };
    let answer = reviews.create(&PostParams::default(), &review).await?;
    Ok(answer.status.is_some_and(|status| status.allowed))
}

/// Returns a problem for each resource on which an account lacks permissions.
fn described(account: &str, denied: &BTreeSet<&Right>) -> Vec<Problem> {
    let mut verbs: BTreeMap<[&str; 4], Vec<&str>> = BTreeMap::new();
    for Right { group, resource, namespace, name, verb } in denied {
        verbs.entry([group, resource, namespace, name]).or_default().push(verb);
    }
    let problems = verbs.into_iter().map(|([group, resource, namespace, name], verbs)| {
        let group = if group.is_empty() { String::new() } else { format!(" of API group `{group}`") };
        let place_and_fix = match (namespace, resource) {
            ("", _) => ": grant it in a ClusterRole, or set the chart value `rbac.create` to true".into(),
            (_, "secrets") => format!(" in namespace {namespace}: run `{}`", binding(account, namespace, name)),
            _ if resource.ends_with("/status") || verbs.iter().any(|verb| ["list", "watch"].contains(verb)) => {
                format!(" in namespace {namespace}: restore its Roles with `helm upgrade`, or remove it from `watchNamespaces`")
            }
            _ => format!(" in namespace {namespace}, which has a Gateway: add the namespace to the chart value `rbac.gatewayNamespaces`"),
        };
        Problem::new(account, format!("lacks permission to {} `{resource}`{group}{place_and_fix}", verbs.join(" and ")))
    });
    problems.collect()
}

/// Returns the commands that let an account read the Secrets of a namespace, or the one with this name.
fn binding(account: &str, namespace: &str, name: &str) -> String {
    let (role, only) = match name {
        "" => ("postern-secrets".into(), String::new()),
        _ => (format!("postern-secret-{name}"), format!(" --resource-name={name}")),
    };
    let account = account.trim_start_matches("system:serviceaccount:");
    format!(
        "kubectl create role {role} -n {namespace} --verb=list,watch --resource=secrets{only} && \
         kubectl create rolebinding {role} -n {namespace} --role={role} --serviceaccount={account}"
    )
}
