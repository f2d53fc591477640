//! Warns about what `serve` lacks, and names the options that provide it.

use std::collections::BTreeSet;

use postern_config::{BackendKind, ObjectKey, SharedMap};
use postern_explain::describe::{first_few, service_of};
use postern_input::slices;
use postern_output::notice::Notice;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use postern_translate::{Plan, Referred};

use super::certificate::missing_secrets;

/// Returns warnings about backends without endpoints and about missing certificates, unless `--acme` orders those.
pub fn warnings(snapshot: &Snapshot, plans: &SharedMap<ObjectKey, Plan>, has_acme: bool) -> Vec<Notice> {
    let mut lines = Vec::from_iter(without_endpoints(snapshot, plans));
    lines.extend(slices::selectors_without_slices(&snapshot.objects).into_iter().map(|(kind, key)| {
        warning(
            &format!("{kind} {key}: its pods are not in the files, so requests for it get 503"),
            &format!("add --dev for an echo backend, or --backend {kind}/{key}=URL for your own process"),
        )
    }));
    let secrets = Vec::from_iter(missing_secrets(snapshot, 0).keys().map(ToString::to_string));
    if !secrets.is_empty() && !has_acme {
        let fact = format!("listeners refer to Secrets that are not in the files: {}", first_few(&secrets));
        lines.push(warning(&fact, "add --dev for self-signed certificates, --acme to order them, or --secret NAMESPACE/NAME:KEY=FILE for tls.crt and tls.key"));
    }
    lines
}

/// Returns one warning for those Secrets of `--secret` that nothing refers to.
pub fn unused_secrets(snapshot: &Snapshot, mut given: Vec<ObjectKey>) -> Option<Notice> {
    if given.is_empty() {
        return None;
    }
    let used = Referred::new(&snapshot.settings).refresh(&snapshot.objects);
    given.retain(|key| !used.contains(&(Kind::Secret, key.clone())));
    let names = Vec::from_iter(given.iter().map(ToString::to_string));
    (!names.is_empty()).then(|| {
        warning(
            &format!("--secret: nothing uses {}", first_few(&names)),
            "compare the namespace and the name with the reference in the manifests",
        )
    })
}

/// Returns one warning for those PosternParameters that say where client addresses come from, and apply to no Gateway.
pub fn unused_address_sources(snapshot: &Snapshot) -> Option<Notice> {
    let objects = &snapshot.objects;
    let mut used = BTreeSet::new();
    for key in objects.gateways.keys() {
        let gateway = objects.relations(Kind::Gateway, key);
        let of_class = gateway.parents.iter().flat_map(|it| objects.relations(it.kind, &it.key).references);
        let all = of_class.chain(gateway.references);
        used.extend(all.filter(|it| it.kind == Kind::Parameters).map(|it| it.key));
    }
    let unused = objects
        .parameters
        .iter()
        .filter(|(key, parameters)| parameters.has_address_source() && !used.contains(*key));
    let names = Vec::from_iter(unused.map(|(key, _)| key.to_string()));
    (!names.is_empty()).then(|| {
        warning(
            &format!(
                "no Gateway uses PosternParameters {}, so guards may see proxies instead of clients",
                first_few(&names)
            ),
            "check `parametersRef` of the Gateway or its class, and the name of the class",
        )
    })
}

/// Returns one warning for all Services and ServiceImports that routes use and that have no EndpointSlice.
fn without_endpoints(snapshot: &Snapshot, plans: &SharedMap<ObjectKey, Plan>) -> Option<Notice> {
    let lacking = BTreeSet::from_iter(slices::services_without_slices(&snapshot.objects));
    let backends = plans.values().flat_map(|plan| &plan.config.backends);
    let empty = backends.filter(|(key, backend)| {
        !key.kind.selects_pods()
            && backend.endpoints.is_empty()
            && backend.external_hostname.is_none()
            && lacking.contains(&service_of(key))
    });
    // The names have the form that `--backend` takes.
    let names = empty.map(|(key, _)| match key.kind {
        BackendKind::Service => key.object.to_string(),
        kind => format!("{kind}/{}", key.object),
    });
    let names = Vec::from_iter(BTreeSet::from_iter(names));
    let first = names.first()?;
    Some(warning(
        &format!(
            "these backends have no endpoints in the files, so requests for them get 503: {}",
            first_few(&names)
        ),
        &format!(
            "add --dev for echo backends, or --backend {first}=http://127.0.0.1:PORT for your own process"
        ),
    ))
}

fn warning(fact: &str, hint: &str) -> Notice {
    Notice::warning(fact).hint(hint)
}
