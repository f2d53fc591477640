//! Finds the changes that apply while errors block a reload: a revoked credential must stop working, and requests must follow a
//! backend.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{ConfigMap, Service};
use postern_config::{BackendKind, ObjectKey};
use postern_input::kustomize;
use postern_translate::REVOCATION_ENTRY;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::manifest::{Duplicate, Loaded};
use postern_translate::relations::services_of;

use super::{Version, get};
use crate::backends::{SERVE_AT, served_at};
use crate::held::Held;

const KINDS: [Kind; 4] = [Kind::ConfigMap, Kind::EndpointSlice, Kind::Secret, Kind::Service];

/// Returns the changes from `served` to `now` that apply although errors block the reload: those of Secrets, revocation lists and
/// endpoints. `None` removes an object.
///
/// Objects of the `unread_files` do not change. An object missing from one of the `broken_files` stays, as the error may hide it.
/// So does an object whose end a stray `---` may have cut off.
pub(super) fn changes(
    served: &Loaded,
    now: &Loaded,
    copies: &[Duplicate],
    unread_files: &[Held],
    broken_files: &BTreeSet<String>,
) -> Vec<(ObjectRef, Option<Version>)> {
    if now.is_too_large {
        return Vec::new();
    }
    let mut doubtful = BTreeSet::from_iter(now.rejections.iter().filter_map(|it| it.name.clone()));
    doubtful.extend(copies.iter().map(|it| (it.kind, it.key.clone())));
    let cut_files =
        BTreeSet::from_iter(now.rejections.iter().filter(|it| it.is_last).map(|it| &it.place.source));
    let is_unread = |version: &Version| unread_files.iter().any(|file| is_from(version, &file.name));
    let may_be_hidden = |version: &Version| {
        cut_files.contains(&version.origin.source) || broken_files.iter().any(|path| is_from(version, path))
    };
    let cut =
        BTreeSet::from_iter(now.rejections.iter().filter_map(|it| Some((&it.place.source, it.cut_line?))));
    let change = |name: &ObjectRef| {
        let (old, new) = (get(served, name), get(now, name));
        if old == new
            || doubtful.contains(name)
            || new.iter().any(|it| cut.contains(&(&it.origin.source, it.origin.line)))
            || new.is_none() && old.iter().any(may_be_hidden)
            || old.iter().chain(&new).any(is_unread)
        {
            return None;
        }
        let is_settled =
            |version: &Version| has_same_backends(&version.object, &served.objects, &now.objects);
        let version = match (old.as_ref().map(|it| &it.object), new.as_ref().map(|it| &it.object)) {
            _ if name.0 == Kind::Secret => new,
            _ if name.0 == Kind::EndpointSlice && old.iter().chain(&new).all(is_settled) => new,
            (_, Some(AnyObject::ConfigMap(map))) if has_revocation_list(map) => new,
            (Some(AnyObject::Service(before)), Some(AnyObject::Service(after))) => {
                let object = AnyObject::Service(Arc::new(with_addresses_of(after, before)?));
                Some(Version { object, ..new? })
            }
            _ => return None,
        };
        Some((name.clone(), version))
    };
    let names = served.origins.keys().chain(now.origins.keys()).filter(|(kind, _)| KINDS.contains(kind));
    BTreeSet::from_iter(names).into_iter().filter_map(change).collect()
}

/// Returns whether an object comes from `path`, which is a file, a folder or a kustomization. The real paths are compared too,
/// because the object may have been saved by an earlier process that spelled the path differently.
fn is_from(version: &Version, path: &str) -> bool {
    let source = Path::new(version.origin.source.trim_end_matches(kustomize::BUILT));
    let real = source.canonicalize().ok().zip(Path::new(path).canonicalize().ok());
    source.starts_with(path) || real.is_some_and(|(source, path)| source.starts_with(path))
}

fn has_revocation_list(map: &ConfigMap) -> bool {
    map.data.iter().any(|entries| entries.contains_key(REVOCATION_ENTRY))
        || map.binary_data.iter().any(|entries| entries.contains_key(REVOCATION_ENTRY))
}

/// Returns whether the Services of an EndpointSlice have the same ports in the current files (`now`) as in the `served` objects.
/// If not, the slice is part of a larger edit, which errors have blocked, and must wait for the rest of it.
fn has_same_backends(slice: &AnyObject, served: &ObjectSet, now: &ObjectSet) -> bool {
    let AnyObject::EndpointSlice(slice) = slice else { return false };
    services_of(slice).all(|(kind, namespace, name)| {
        let key = ObjectKey::new(namespace, name);
        match (kind, [served, now].map(|it| it.services.get(&key))) {
            (BackendKind::Service, [Some(before), Some(after)]) => has_same_ports(before, after),
            _ => served.get(kind.into(), &key) == now.get(kind.into(), &key),
        }
    })
}

fn has_same_ports(one: &Service, other: &Service) -> bool {
    one.spec.as_ref().map(|it| &it.ports) == other.spec.as_ref().map(|it| &it.ports)
}

/// Returns a served Service with the annotation [`SERVE_AT`] of its `new` version, unless that is invalid or for other ports.
fn with_addresses_of(new: &Service, served: &Service) -> Option<Service> {
    if !has_same_ports(new, served)
        || served_at(new) == served_at(served)
        || matches!(served_at(new), Some(Err(_)))
    {
        return None;
    }
    let mut service = served.clone();
    let annotations = service.metadata.annotations.get_or_insert_default();
    annotations.remove(SERVE_AT);
    annotations.extend(new.metadata.annotations.clone().and_then(|mut all| all.remove_entry(SERVE_AT)));
    Some(service)
}

#[cfg(test)]
mod tests {
    use postern_translate::manifest::{self, Source};

    use super::*;

    #[test]
    fn config_map_follows_its_file_only_with_a_revocation_list() {
        let load = |data: &str| {
            let text =
                format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: ca}}, data: {{{data}}}}}");
            manifest::load(&[Source { name: "ca.yaml".into(), text }])
        };
        let served = load("ca.crt: a, ca.crl: first");
        for (data, count) in [("ca.crt: a, ca.crl: second", 1), ("ca.crt: a", 0), ("ca.crt: b", 0)] {
            assert_eq!(changes(&served, &load(data), &[], &[], &BTreeSet::new()).len(), count, "{data}");
        }
    }

    #[test]
    fn stray_marker_holds_back_only_the_object_that_it_cuts() {
        let load = |key: &str, in_secret: &str, in_service: &str| {
            let text = format!(
                "apiVersion: v1\nkind: Secret\nmetadata: {{name: web}}\n{in_secret}stringData: {{ada: {key}}}\n---\n\
                 apiVersion: v1\nkind: Service\nmetadata: {{name: web}}\n{in_service}spec: {{ports: [{{port: 80}}]}}\n"
            );
            manifest::load(&[Source { name: "web.yaml".into(), text }])
        };
        let served = load("first", "", "");
        for (now, count) in [(load("second", "---\n", ""), 0), (load("second", "", "---\n"), 1)] {
            assert!(!now.rejections.is_empty());
            assert_eq!(changes(&served, &now, &[], &[], &BTreeSet::new()).len(), count);
        }
    }
}
