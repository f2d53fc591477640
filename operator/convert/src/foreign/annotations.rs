//! The annotations of Gateways, routes and Services that other implementations act on.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::Kind;

use crate::ignored::are_ignored;
use crate::ingress_nginx::is_foreign_guard;

/// The prefixes of annotations that configure another proxy, with that proxy's name. Only Kong also reads them on Services.
const VENDORS: [(&str, &str); 11] = [
    ("alb.ingress.kubernetes.io/", "the AWS Load Balancer Controller"),
    ("haproxy.org/", "HAProxy"),
    ("k8s.apisix.apache.org/", "APISIX"),
    ("konghq.com/", KONG),
    ("networking.gke.io/certmap", "GKE"),
    ("networking.istio.io/", "Istio"),
    ("nginx.com/", "NGINX"),
    ("nginx.ingress.kubernetes.io/", "ingress-nginx"),
    ("nginx.org/", "NGINX"),
    ("projectcontour.io/", "Contour"),
    ("traefik.ingress.kubernetes.io/", "Traefik"),
];
const KONG: &str = "Kong";

/// An annotation that Postern does not apply.
pub struct Annotation<'a> {
    /// The annotation's name, with its prefix.
    pub name: &'a str,
    /// The implementation that reads the annotation.
    pub vendor: &'static str,
    /// Whether the annotation may refuse requests.
    pub is_guard: bool,
}

impl<'a> Annotation<'a> {
    /// Reads an annotation of an object of this kind. Returns `None` if no other implementation acts on it there.
    pub fn new(kind: Kind, name: &'a str, value: &str) -> Option<Self> {
        let (_, vendor) = *VENDORS.iter().find(|(prefix, _)| name.starts_with(prefix))?;
        if kind.is_service() && vendor != KONG {
            return None;
        }
        Some(Self { name, vendor, is_guard: is_foreign_guard(name, value) })
    }
}

/// Returns an object's annotations for other implementations, unless the object tells Postern to ignore them.
pub fn of<'a>(kind: Kind, object: &'a ObjectMeta) -> impl Iterator<Item = Annotation<'a>> {
    let all = object.annotations.iter().filter(|all| !are_ignored(all)).flatten();
    all.filter_map(move |(name, value)| Annotation::new(kind, name, value))
}
