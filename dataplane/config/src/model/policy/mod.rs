//! Postern's own policies as data planes get them, and the law by which their settings are inherited.
//!
//! They are resources of their own. An edit of a policy therefore travels once, however many routes it reaches, and a data plane
//! that does not know them refuses only them.

mod attribute;
mod backend;
mod choice;
mod computed_header;
mod error_response;
mod inherit;
mod negotiation;
mod rate_limit;
mod template;
mod traffic;

pub use attribute::{InvalidAttribute, RequestAttribute};
pub use backend::{
    ActiveCheck, Algorithm, BackendLimits, BackendSettings, ConnectionSettings, Ejection, Failure, Fallback,
    GrpcCheck, Health, HttpCheck, LoadBalancing,
};
pub use choice::{BackendChoice, CookieAttributes, CookieSites};
pub use computed_header::{AttributeCondition, ComputedHeader};
pub use error_response::{ErrorAction, ErrorResponse, ErrorSource, StatusRange};
pub use inherit::{Inherited, inherit};
pub use negotiation::{Body, preferences};
pub use rate_limit::{
    AttachedLimits, KeyPart, Limit, LimitService, OnFailure, Quota, RateLimitPolicy, RouteLimits,
};
pub use template::{Template, TemplatePart, TemplateReference};
pub use traffic::{
    Compression, DefaultRetry, DefaultTimeouts, Encoding, ModelRouting, PolicyLevel, PolicyName,
    ResponseCache, RoutePolicies, TrafficField, TrafficPolicy, UserAgents,
};
