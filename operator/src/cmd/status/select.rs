//! Narrows the input of `status` to the objects that its arguments name.

use std::str::FromStr;

use postern_config::ObjectKey;
use postern_translate::kinds::{KINDS, KindInfo};

use crate::input::origin::Origin;
use crate::input::{Input, name};
use crate::output::failure::Message;

/// An argument that names objects, split at its slashes.
///
/// `gateway/web` can be a kind and a name, or a namespace and a name. It selects both, since `gateway` is a common namespace.
#[derive(Clone, Debug)]
pub struct Selector(Vec<String>);

impl FromStr for Selector {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parts = name::parts(text)?;
        if parts.len() > 3 {
            return Err("use NAME, NAMESPACE/NAME, KIND, KIND/NAME or KIND/NAMESPACE/NAME");
        }
        Ok(Self(parts.into_iter().map(String::from).collect()))
    }
}

impl Selector {
    fn matches(&self, info: &KindInfo, key: &ObjectKey) -> bool {
        match &self.0[..] {
            [word] => *word == key.name || is_kind(word, info),
            [first, name] => *name == key.name && (*first == key.namespace || is_kind(first, info)),
            [kind, namespace, name] => {
                is_kind(kind, info) && (namespace, name) == (&key.namespace, &key.name)
            }
            _ => false,
        }
    }

    fn is_bare_kind(&self) -> bool {
        matches!(&self.0[..], [word] if KINDS.iter().any(|info| is_shown(info) && is_kind(word, info)))
    }
}

fn is_kind(word: &str, info: &KindInfo) -> bool {
    word.eq_ignore_ascii_case(info.kind) || word.eq_ignore_ascii_case(&info.plural())
}

fn is_shown(info: &KindInfo) -> bool {
    info.has_status() && !info.is_of_ingresses()
}

/// Reads `httproute menu orders` as kubectl does: as names of one kind.
fn with_leading_kind(selectors: &[Selector]) -> Vec<Selector> {
    match selectors {
        [kind, names @ ..]
            if kind.is_bare_kind() && !names.is_empty() && !names.iter().any(Selector::is_bare_kind) =>
        {
            names.iter().map(|name| Selector([&kind.0[..], &name.0].concat())).collect()
        }
        _ => selectors.to_vec(),
    }
}

/// Removes the objects and statuses that no selector matches. Without selectors, everything stays.
///
/// Fails if a name matches no object of the namespaces that are shown. The input is narrowed even then.
pub fn narrow(input: &mut Input, selectors: &[Selector], origin: &Origin) -> Result<(), Message> {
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
    statuses.descendants.retain(|(kind, key), _| is_wanted(kind, key));
    input.differences.retain(|it| is_wanted(it.kind, &ObjectKey::new(&it.namespace, &it.name)));

    let has_object = |selector: &Selector| {
        all.iter().any(|(info, key)| origin.shows(&key.namespace) && selector.matches(info, key))
    };
    let Some(unmatched) = selectors.iter().find(|it| !it.is_bare_kind() && !has_object(it)) else {
        return Ok(());
    };
    let text = unmatched.0.join("/");
    let place = origin.namespace().map_or(format!("the {}", input.place()), |it| format!("namespace `{it}`"));
    let hint =
        name::stray_path_hint(&text).unwrap_or_else(|| "leave out the name to list all objects".into());
    Err(Message::new(format!("no Gateway, route or policy `{text}` in {place}")).hint(hint))
}
