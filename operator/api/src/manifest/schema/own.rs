//! The schemas of Postern's own policies and filters.

pub(super) mod backend_policy {
    pub(in crate::manifest::schema) fn spec() -> super::super::Schema {
        super::super::open_object()
    }
}
pub(super) mod http_filter {
    pub(in crate::manifest::schema) fn spec() -> super::super::Schema {
        super::super::open_object()
    }
}
pub(super) mod traffic_policy {
    pub(in crate::manifest::schema) fn spec() -> super::super::Schema {
        super::super::open_object()
    }
}
