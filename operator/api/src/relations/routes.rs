//! Collects the objects that routes and their filters refer to.

use super::{Need, Protection, Relations};
use crate::kinds::{Kind, RouteObject};
use crate::types::{
    BodyVariant, FilterType, GrpcRouteRule, HostRouteSpec, HttpBackendRef, HttpFilter, HttpRouteRule,
    Layer4RouteRule, OwnFilterSpec, ParentReference, TcpRouteSpec, UdpRouteSpec, UnknownFields,
};

impl Relations {
    pub(super) fn route(&mut self, route: RouteObject<'_>) {
        match route {
            RouteObject::GrpcRoute(route) => self.host_route(&route.spec, Self::grpc_rule),
            RouteObject::HttpRoute(route) => self.host_route(&route.spec, Self::http_rule),
            RouteObject::TlsRoute(route) => self.host_route(&route.spec, Self::layer4_rule),
            RouteObject::TcpRoute(route) => {
                let TcpRouteSpec { parent_refs, rules, unknown, use_default_gateways: _ } = &route.spec;
                self.attachment(parent_refs, unknown);
                rules.iter().for_each(|it| self.layer4_rule(it));
            }
            RouteObject::UdpRoute(route) => {
                let UdpRouteSpec { parent_refs, rules, unknown, use_default_gateways: _ } = &route.spec;
                self.attachment(parent_refs, unknown);
                rules.iter().for_each(|it| self.layer4_rule(it));
            }
        }
    }

    fn host_route<Rule>(&mut self, spec: &HostRouteSpec<Rule>, add_rule: fn(&mut Self, &Rule)) {
        let HostRouteSpec { parent_refs, hostnames, rules, unknown, use_default_gateways: _ } = spec;
        self.attachment(parent_refs, unknown);
        self.hosts.clone_from(hostnames);
        rules.iter().for_each(|it| add_rule(self, it));
    }

    fn attachment(&mut self, parents: &[ParentReference], unknown: &UnknownFields) {
        self.has_unknown_fields |= !unknown.is_empty();
        for parent in parents {
            let need = parent.section_name.clone().map_or(Need::Whole, Need::Section);
            self.parents.extend(self.chosen(&parent.kind, parent.namespace.as_deref(), &parent.name, need));
        }
    }

    fn http_rule(&mut self, rule: &HttpRouteRule) {
        let HttpRouteRule {
            matches,
            filters,
            backend_refs,
            unknown,
            name: _,
            timeouts: _,
            retry: _,
            session_persistence: _,
        } = rule;
        self.has_unknown_fields |= !unknown.is_empty() || matches.iter().any(|it| !it.unknown.is_empty());
        self.actions(filters, backend_refs);
    }

    fn grpc_rule(&mut self, rule: &GrpcRouteRule) {
        let GrpcRouteRule { matches, filters, backend_refs, unknown, name: _, session_persistence: _ } = rule;
        self.has_unknown_fields |= !unknown.is_empty() || matches.iter().any(|it| !it.unknown.is_empty());
        self.actions(filters, backend_refs);
    }

    fn layer4_rule(&mut self, Layer4RouteRule { backend_refs, unknown, name: _ }: &Layer4RouteRule) {
        self.has_unknown_fields |=
            !unknown.is_empty() || backend_refs.iter().any(|it| !it.unknown.is_empty());
        backend_refs.iter().for_each(|it| self.backend(&it.reference));
        if backend_refs.is_empty() {
            self.protection = Some(Protection::OwnGuard);
        }
    }

    fn actions(&mut self, filters: &[HttpFilter], backends: &[HttpBackendRef]) {
        filters.iter().for_each(|it| self.filter(it));
        for HttpBackendRef { reference, filters, unknown, weight: _ } in backends {
            self.has_unknown_fields |= !unknown.is_empty();
            self.backend(reference);
            filters.iter().for_each(|it| self.filter(it));
        }
        // A rule that neither forwards nor redirects blocks its matches.
        if backends.is_empty() && filters.iter().all(|it| it.request_redirect.is_none()) {
            self.protection = Some(Protection::OwnGuard);
        }
    }

    pub(super) fn filter(&mut self, filter: &HttpFilter) {
        let HttpFilter {
            kind,
            request_redirect,
            request_mirror,
            external_auth,
            extension_ref,
            unknown,
            request_header_modifier: _,
            response_header_modifier: _,
            url_rewrite: _,
            cors: _,
        } = filter;
        self.has_unknown_fields |= !unknown.is_empty();
        request_mirror.iter().for_each(|it| self.backend(&it.backend_ref));
        external_auth.iter().for_each(|it| self.backend(&it.backend_ref));
        if let Some((kind, name)) =
            extension_ref.as_ref().and_then(|it| it["kind"].as_str().zip(it["name"].as_str()))
        {
            self.references.extend(self.chosen(kind, None, name, Need::Whole));
        }
        // If a filter's type and settings disagree, either could be meant, so both are checked.
        if matches!(kind, FilterType::ExtensionRef | FilterType::ExternalAuth)
            || extension_ref.is_some()
            || external_auth.is_some()
            || request_redirect.iter().any(|it| it.scheme.is_some())
        {
            self.protection = Some(Protection::OwnGuard);
        }
    }

    pub(super) fn own_filter(&mut self, spec: &OwnFilterSpec) {
        let OwnFilterSpec {
            direct_response,
            credential,
            claims,
            backend,
            r#type: _,
            regex_rewrite: _,
            regex_redirect: _,
            set_headers: _,
            response_rewrite: _,
            unknown: _,
        } = spec;
        direct_response.iter().for_each(|it| self.bodies(&it.bodies));
        for secret in credential.iter().map(|it| &it.secret_ref) {
            self.add(Kind::Secret, None, &secret.name, Need::Text(secret.key.clone()));
        }
        for secret in backend.iter().flat_map(|it| &it.tls).flat_map(|it| &it.secret_ref) {
            self.add(Kind::Secret, secret.namespace.as_deref(), &secret.name, Need::Whole);
        }
        claims.iter().for_each(|it| self.tokens(&it.jwt));
        self.protection = claims.is_some().then_some(Protection::OwnGuard);
    }

    pub(super) fn bodies(&mut self, bodies: &[BodyVariant]) {
        for map in bodies.iter().flat_map(|it| &it.config_map_ref) {
            self.add(Kind::ConfigMap, None, &map.name, Need::Text(map.key.clone()));
        }
    }
}
