//! Ingresses: `live` serves them, and has [`postern_convert::ingress_nginx`] convert their annotations.
//!
//! Both read the fields of an Ingress through [`postern_api::ingress`].

pub(crate) mod live;
mod verdicts;

pub use postern_api::ingress as fields;
pub use postern_convert::ingress_nginx::{is_foreign_guard, unapplied_keys};

pub use self::live::UNREAD_HOST;
pub use self::live::converted::firewall_rules;
pub use self::verdicts::verdicts;
pub use crate::filters::own::check_settings;
