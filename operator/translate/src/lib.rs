//! Translates Kubernetes objects into data plane configurations and statuses, without any clock, file, client or channel.

pub mod ingress;
pub mod shadows;
pub mod snapshot;
pub mod workload;

mod backend;
mod bodies;
mod conditions;
mod filters;
mod gateway;
mod ingress_settings;
mod inputs;
mod installation;
mod notes;
mod parameters;
mod patterns;
mod plan;
mod policy;
mod refusal;
mod releases;
mod risks;
mod route;
mod stage;
mod status;
mod telemetry;
mod tls;
mod translation;
mod translator;

pub use postern_api::{kinds, manifest, nearest, relations, types as api, unread};

pub use crate::backend::requires_tls;
pub use crate::conditions::{
    ACCESS_AFFECTED, AFFECTED, BACKENDS_AFFECTED, CONDITION_TYPES, FOREIGN_ADDRESS, LAGGING_PODS,
    LIMITS_AFFECTED, SHADOWED, UNCOVERED_HOST, warning_of,
};
pub use crate::filters::own::credential;
pub use crate::inputs::last_good::{LastGood, MAX_BODY};
pub use crate::inputs::parents::listener_set_of;
pub use crate::inputs::record::recorded;
pub use crate::inputs::referred::Referred;
pub use crate::inputs::selectors::selects;
pub use crate::notes::{Note, Notes};
pub use crate::parameters::client_trust::{ClientTrust, client_address};
pub use crate::parameters::variables::Variables;
pub use crate::parameters::without_cluster::SOURCE_RANGES_ANNOTATION;
pub use crate::releases::minor_version;
pub use crate::risks::{ObjectRisk, Risk, RiskKind, Risks};
pub use crate::telemetry::HEADERS_ENTRY;
pub use crate::tls::authorities::{AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};
pub use crate::tls::certificates::{
    CERTIFICATE_ENTRIES, certificate_problem, max_entry, raw_entry as secret_entry, served_chain,
};
pub use crate::tls::revocation::{MAX_REVOCATION_ENTRY, REVOCATION_ENTRY};
pub use crate::translation::{Conditions, IngressOutcome, Part, Plan, Statuses, Translation, Warning};
pub use crate::translator::{Translator, translate};
pub use crate::workload::client_addresses::HiddenClients;
