//! Narrows the input of `status` to the objects that its arguments name.

use postern_config::ObjectKey;
use postern_input::name::Selector;
use postern_input::origin::Origin;
use postern_input::{Input, ingresses};
use postern_output::failure::{Message, stray_path_hint};
use postern_translate::kinds::Kind;

fn is_bare_kind(selector: &Selector) -> bool {
    Kind::all().any(|kind| kind.has_status() && selector.is_kind(kind))
}

/// Reads `httproute menu orders` as kubectl does: as names of one kind.
fn with_leading_kind(selectors: &[Selector]) -> Vec<Selector> {
    match selectors {
        [kind, names @ ..] if is_bare_kind(kind) && !names.is_empty() && !names.iter().any(is_bare_kind) => {
            names.iter().map(|name| kind.join(name)).collect()
        }
        _ => selectors.to_vec(),
    }
}

/// Removes the objects and statuses that no selector matches, and the objects that were generated from Ingresses. Without
/// selectors, all others stay.
///
/// Fails if a name matches no object of the namespaces that are shown. The input is narrowed even then.
pub fn narrow(input: &mut Input, selectors: &[Selector], origin: &Origin) -> Result<(), Message> {
    ingresses::remove_converted(&mut input.snapshot.objects);
    if selectors.is_empty() {
        return Ok(());
    }
    let selectors = with_leading_kind(selectors);
    let objects = &input.snapshot.objects;
    let invalid = objects.invalid.keys().cloned();
    let all =
        Vec::from_iter(objects.names().into_iter().chain(invalid).filter(|(kind, _)| kind.has_status()));
    let is_wanted =
        |kind: Kind, key: &ObjectKey| selectors.iter().any(|selector| selector.matches(kind, key));
    for (kind, key) in all.iter().filter(|(kind, key)| !is_wanted(*kind, key)) {
        input.snapshot.objects.remove(*kind, key);
    }
    let statuses = &mut input.translation.statuses;
    statuses.gateway_classes.retain(|name, _| is_wanted(Kind::GatewayClass, &ObjectKey::new("", name)));
    statuses.gateways.retain(|key, _| is_wanted(Kind::Gateway, key));
    statuses.listener_sets.retain(|key, _| is_wanted(Kind::ListenerSet, key));
    statuses.routes.retain(|name, _| is_wanted(name.kind.into(), &name.key));
    statuses.ingresses.retain(|key, _| is_wanted(Kind::Ingress, key));
    statuses.descendants.retain(|(kind, key), _| is_wanted(*kind, key));
    input.differences.retain(|it| is_wanted(it.kind, &ObjectKey::new(&it.namespace, &it.name)));

    let has_object = |selector: &Selector| {
        all.iter().any(|(kind, key)| origin.shows(&key.namespace) && selector.matches(*kind, key))
    };
    let Some(unmatched) = selectors.iter().find(|it| !is_bare_kind(it) && !has_object(it)) else {
        return Ok(());
    };
    let text = unmatched.to_string();
    let place = origin.namespace().map_or(format!("the {}", input.place()), |it| format!("namespace `{it}`"));
    let hint = stray_path_hint(&text).unwrap_or_else(|| "leave out the name to list all objects".into());
    Err(Message::new(format!("no Gateway, route or policy `{text}` in {place}")).hint(hint))
}
