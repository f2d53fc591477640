//! `sessionPersistence`, which rules of HTTPRoutes and GRPCRoutes have in common (experimental).

use serde::{Deserialize, Serialize};

use super::UnknownFields;
use super::open::open_enum;

/// How clients are kept on one endpoint of a backend (GEP-1619).
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SessionPersistence {
    /// How long a session lasts, in the GEP-2257 format; without a limit by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub absolute_timeout: Option<String>,
    /// What tells the sessions of clients apart; `Cookie` by default.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<SessionPersistenceType>,
    /// The cookie, for that type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cookie: Option<CookieConfig>,
    /// The header, for that type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub header: Option<HeaderConfig>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// What tells the sessions of clients apart.
    SessionPersistenceType {
        /// A cookie
        Cookie = "Cookie",
        /// A header
        Header = "Header",
    }
}

/// The cookie of a session.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CookieConfig {
    /// The name; made up by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The `Path` attribute; `/` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// How long clients keep it; `Session` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lifetime_type: Option<CookieLifetimeType>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// How long clients keep a cookie.
    CookieLifetimeType {
        /// Until its `Max-Age`
        Permanent = "Permanent",
        /// Until they are closed
        Session = "Session",
    }
}

/// The header of a session.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HeaderConfig {
    /// The name.
    pub name: String,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}
