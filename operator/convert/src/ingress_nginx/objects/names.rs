//! Names the objects and listeners that are generated from Ingresses.

use postern_api::kinds::Kind;
use postern_api::names::short;
use postern_config::{ConvertedObject, ObjectKey};

use super::Objects;
use crate::ingress_nginx::Options;
use crate::ingress_nginx::servers::Server;

/// The longest name of an object, and of a listener.
pub(super) const MAX_NAME: usize = 253;

/// Returns a name that has the host in it: `http.shop.example`, or `http-any.shop.example` for a wildcard.
pub(in crate::ingress_nginx) fn section(name: &str, server: &Server<'_>) -> String {
    let name = match server.host.strip_prefix('*') {
        _ if server.host.is_empty() => name.to_owned(),
        Some(suffix) => format!("{name}-any{suffix}"),
        None => format!("{name}.{}", server.host),
    };
    short(&name, MAX_NAME)
}

/// Returns the name for a filter, policy or XBackend that is made from an Ingress.
pub(in crate::ingress_nginx) fn own_name(options: &Options, ingress: &ObjectKey, suffix: &str) -> String {
    if !options.mode.writes_manifests {
        ConvertedObject::Setting(suffix).name(&ingress.name)
    } else {
        short(&format!("{}-{suffix}", ingress.name), MAX_NAME)
    }
}

impl Objects<'_> {
    /// Returns the name of a route of an Ingress. The suffix may be empty.
    pub(super) fn route_name(
        &mut self,
        kind: Kind,
        ingress: &ObjectKey,
        server: &Server<'_>,
        suffix: &str,
    ) -> ObjectKey {
        let is_live = !self.options.mode.writes_manifests;
        let mut name = if is_live {
            ConvertedObject::Host(&server.host).name(&ingress.name)
        } else {
            section(&ingress.name, server)
        };
        if !suffix.is_empty() {
            name = format!("{name}{}{suffix}", if is_live { ':' } else { '-' });
        }
        self.free_name(kind, &ingress.namespace, &name)
    }

    /// Returns `wanted`, with a number appended if an object of the kind already has that name. Names can collide: Ingress
    /// `web.a` with the host `example` wants the same name as Ingress `web` with `a.example`.
    pub(super) fn free_name(&mut self, kind: Kind, namespace: &str, wanted: &str) -> ObjectKey {
        let (longest, separator) =
            if !self.options.mode.writes_manifests { (usize::MAX, ':') } else { (MAX_NAME, '-') };
        let (mut key, mut number) = (ObjectKey::new(namespace, short(wanted, longest)), 1_usize);
        while !self.names.insert((kind, key.clone())) {
            number += 1;
            key = ObjectKey::new(namespace, short(&format!("{wanted}{separator}{number}"), longest));
        }
        key
    }
}
