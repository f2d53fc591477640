//! What conversion and translation may do in each mode of using Ingresses. They check these flags, and never the mode itself.

/// What conversion and translation may do. It depends on whether Ingresses are served directly, and on `ingress.dropIn`.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Capabilities {
    /// Whether the result is manifests for an API server, which need valid names, listeners and ReferenceGrants, and must fit the
    /// objects that are known now. Otherwise, the result stays in memory and is recomputed when those objects change.
    pub writes_manifests: bool,
    /// Whether an Ingress can lead to policies for the Services of other namespaces. The user has to apply those policies.
    pub configures_foreign_services: bool,
    /// Whether the Service with the error pages gets the headers of clients, which include their credentials.
    pub shows_clients_to_error_pages: bool,
    /// Whether Ingresses of all namespaces share hosts and Services, and the ConfigMap can let them share Secrets.
    pub shares_namespaces: bool,
    /// Whether an IngressClass's settings and ConfigMap configure its Gateway, and ingress-nginx's health check is served.
    pub configures_gateway: bool,
    /// Whether ingress-nginx's arguments and files are known, so that what they forbid, allow or turn on counts.
    pub knows_controller: bool,
    /// Whether missing objects, mistakes and needless settings have the effect that they have in ingress-nginx, unless an access
    /// check may depend on them.
    pub tolerates_like_nginx: bool,
    /// Whether each Ingress gets its own protocol and TLS on a shared Service port, whatever other Ingresses ask for.
    pub separates_backends: bool,
    /// Whether details of HTTP messages follow nginx where Postern has a better default, such as the port in a redirect.
    pub copies_details: bool,
    /// Whether data planes and translation treat the generated routes as nginx would: its headers, its pages, the order of its
    /// checks, and how it connects to backends.
    pub replaces_nginx: bool,
    /// Whether routes name the Ingress and the path of each rule, for the logs and metrics of ingress-nginx.
    pub names_origins: bool,
}

impl Capabilities {
    /// Returns the capabilities of a conversion into manifests, with or without the mimicry of ingress-nginx (`ingress.dropIn`).
    pub const fn of_manifests(is_drop_in: bool) -> Self {
        Self::new(false, is_drop_in)
    }

    /// Returns the capabilities for Ingresses that Postern serves directly, with or without the chart value `ingress.dropIn`.
    pub const fn of_served(is_drop_in: bool) -> Self {
        Self::new(true, is_drop_in)
    }

    const fn new(is_served: bool, is_drop_in: bool) -> Self {
        Self {
            writes_manifests: !is_served,
            configures_foreign_services: !is_served,
            shows_clients_to_error_pages: is_drop_in || !is_served,
            shares_namespaces: is_drop_in,
            configures_gateway: is_drop_in,
            knows_controller: is_drop_in,
            tolerates_like_nginx: is_drop_in,
            separates_backends: is_drop_in,
            copies_details: is_drop_in,
            replaces_nginx: is_drop_in && is_served,
            names_origins: is_drop_in && is_served,
        }
    }
}
