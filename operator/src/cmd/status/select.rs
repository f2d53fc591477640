//! Narrows the input of `status` to the objects that its arguments name.

use postern_config::ObjectKey;
use postern_translate::kinds::{KINDS, KindInfo};

use crate::input::name::Selector;
use crate::input::origin::Origin;
use crate::input::{Input, ingresses, name};
use crate::output::failure::Message;

fn is_bare_kind(selector: &Selector) -> bool {
    KINDS.iter().any(|info| is_shown(info) && selector.is_kind(info))
}

fn is_shown(info: &KindInfo) -> bool {
    info.has_status()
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

/// Removes the objects and statuses that no selector matches, and the objects that Ingresses are converted into. Without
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
    let invalid = objects.invalid.keys().filter_map(|(kind, key)| Some((KindInfo::find(kind)?, key.clone())));
    let all = Vec::from_iter(objects.names().into_iter().chain(invalid).filter(|(info, _)| is_shown(info)));
    let is_wanted = |kind: &str, key: &ObjectKey| {
        KindInfo::find(kind).is_some_and(|info| selectors.iter().any(|selector| selector.matches(info, key)))
    };
    for (info, key) in all.iter().filter(|(info, key)| !is_wanted(info.kind, key)) {
        input.snapshot.objects.remove(info.kind, key);
    }
    let statuses = &mut input.translation.statuses;
    statuses.gateway_classes.retain(|name, _| is_wanted("GatewayClass", &ObjectKey::new("", name)));
    statuses.gateways.retain(|key, _| is_wanted("Gateway", key));
    statuses.listener_sets.retain(|key, _| is_wanted("ListenerSet", key));
    statuses.routes.retain(|name, _| is_wanted(name.kind.as_str(), &name.key));
    statuses.ingresses.retain(|key, _| is_wanted("Ingress", key));
    statuses.descendants.retain(|(kind, key), _| is_wanted(kind, key));
    input.differences.retain(|it| is_wanted(it.kind, &ObjectKey::new(&it.namespace, &it.name)));

    let has_object = |selector: &Selector| {
        all.iter().any(|(info, key)| origin.shows(&key.namespace) && selector.matches(info, key))
    };
    let Some(unmatched) = selectors.iter().find(|it| !is_bare_kind(it) && !has_object(it)) else {
        return Ok(());
    };
    let text = unmatched.to_string();
    let place = origin.namespace().map_or(format!("the {}", input.place()), |it| format!("namespace `{it}`"));
    let hint =
        name::stray_path_hint(&text).unwrap_or_else(|| "leave out the name to list all objects".into());
    Err(Message::new(format!("no Gateway, route or policy `{text}` in {place}")).hint(hint))
}
