//! `TCPRoute`, `TLSRoute` and `UDPRoute`: connections and datagrams, forwarded as they are.

use postern_config::RouteKind;
use serde::{Deserialize, Serialize};

use super::{
    HostRouteSpec, ObjectReference, ParentReference, ProtocolType, RouteSpec, SectionName, UnknownFields,
};

macro_rules! routes_without_hostnames {
    ($($spec:ident = $kind:ident,)+) => {$(
        #[doc = concat!("`", stringify!($spec), "` of Gateway API")]
        #[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
        #[serde(rename_all = "camelCase", default)]
        pub struct $spec {
            /// The parents to attach to.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            pub parent_refs: Vec<ParentReference>,
            /// Whether the route attaches to default Gateways (experimental).
            #[serde(skip_serializing_if = "Option::is_none")]
            pub use_default_gateways: Option<String>,
            /// The only rule. `v1alpha2` admits several.
            pub rules: Vec<Layer4RouteRule>,
            /// The fields that Postern does not know, such as those of a newer Gateway API version.
            #[serde(flatten)]
            pub unknown: UnknownFields,
        }

        impl RouteSpec for $spec {
            const ROUTE_KIND: RouteKind = RouteKind::$kind;
            const PROTOCOLS: &[ProtocolType] = &[ProtocolType::$kind];

            fn parent_refs(&self) -> &[ParentReference] {
                &self.parent_refs
            }

            fn hostnames(&self) -> &[String] {
                &[]
            }
        }
    )+};
}

routes_without_hostnames! {
    TcpRouteSpec = Tcp,
    UdpRouteSpec = Udp,
}

/// `TLSRoute.spec`
///
/// A TLSRoute has server names and one rule. In `v1alpha2`, it may have no names and several rules.
pub type TlsRouteSpec = HostRouteSpec<Layer4RouteRule>;

/// A rule of a TCPRoute, TLSRoute or UDPRoute.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Layer4RouteRule {
    /// The name, which is unique in the route.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<SectionName>,
    /// The backends.
    pub backend_refs: Vec<Layer4BackendRef>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A backend with its weight.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Layer4BackendRef {
    /// The referenced object.
    #[serde(flatten)]
    pub reference: ObjectReference,
    /// The weight; 1 by default, at most 1,000,000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weight: Option<u32>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl RouteSpec for TlsRouteSpec {
    const ROUTE_KIND: RouteKind = RouteKind::Tls;
    const PROTOCOLS: &[ProtocolType] = &[ProtocolType::Tls];

    fn parent_refs(&self) -> &[ParentReference] {
        &self.parent_refs
    }

    fn hostnames(&self) -> &[String] {
        &self.hostnames
    }
}
