//! Schemas of objects, in a small language for what the Gateway API's CRDs state as OpenAPI and CEL, a file per kind.
//!
//! A schema has types, limits, patterns, list keys and defaults, as in OpenAPI; a [`Rule`] spans several fields and has the CRD's
//! message. Kinds of Gateway API and our own have full schemas, except for `status`.
//!
//! An object is valid if the API server accepts it with the CRDs of either channel. The experimental one has more fields, and a
//! few constraints on fields of the standard one; those constraints are left out here.

mod check;
mod filters;
mod gateway;
mod gateway_class;
mod grpc_route;
mod http_route;
mod inference_pool;
mod listener_set;
pub(super) mod metadata;
mod openapi;
mod own;
mod policies;
mod reference_grant;
mod references;
mod rules;
mod session;
mod tcp_route;
mod tls_route;
mod x_backend;

use std::sync::LazyLock;

pub(super) use check::check;
pub use openapi::{openapi, openapi_of_version};
pub use own::check_convertible;
use serde_json::Value;

use self::own::{access_policy, backend_policy, http_filter, parameters, rate_limit_policy, traffic_policy};
use self::policies::{backend_tls_policy, backend_traffic_policy, telemetry_policy};
use super::tree::Node;
use crate::kinds;
use crate::kinds::Kind;
use crate::pattern::{self, Pattern};

macro_rules! specs {
    (
        $($role:ident { $(
            $field:ident: $type:ident = $group:tt $kind:literal $versions:tt $scope:ident $($schema:ident)?,
        )+ })+
    ) => {
        /// Returns the schema of `spec` for the newest version of a kind of Gateway API or of ours. Each is built when it is
        /// first needed, since reading all CRDs would take most of the time of a short command.
        pub(super) fn spec_of(kind: Kind) -> Option<&'static Schema> {
            match kind {
                $($($(Kind::$type => {
                    static SCHEMA: LazyLock<Schema> = LazyLock::new($schema::spec);
                    Some(&SCHEMA)
                })?)+)+
                _ => None,
            }
        }
    };
}
kinds!(specs);

/// Returns the schema of `spec` for one version of a kind. Only `v1alpha2` of three routes differs from the newest version.
pub(super) fn spec_of_version(kind: Kind, version: &str) -> Option<&'static Schema> {
    static WITHOUT_HOSTNAMES: LazyLock<Schema> = LazyLock::new(tcp_route::alpha2_spec);
    static WITH_HOSTNAMES: LazyLock<Schema> = LazyLock::new(tls_route::alpha2_spec);
    match (kind, version) {
        (Kind::TcpRoute | Kind::UdpRoute, "v1alpha2") => Some(&WITHOUT_HOSTNAMES),
        (Kind::TlsRoute, "v1alpha2") => Some(&WITH_HOSTNAMES),
        _ => spec_of(kind),
    }
}

/// Returns the schema of an object's top level for a kind of Gateway API or of ours. The fields are checked
/// separately; `status` is not checked, since controllers write it.
pub(super) fn top_of(kind: Kind) -> &'static Schema {
    fn fields() -> [Field; 4] {
        ["apiVersion", "kind", "metadata", "spec"].map(|name| required(name, any()))
    }
    static WITHOUT_STATUS: LazyLock<Schema> = LazyLock::new(|| object(fields()));
    static WITH_STATUS: LazyLock<Schema> = LazyLock::new(|| {
        let [api_version, kind, metadata, spec] = fields();
        object([api_version, kind, metadata, spec, optional("status", any())])
    });
    if kind.has_status() { &WITH_STATUS } else { &WITHOUT_STATUS }
}

/// The schema of a value.
pub(super) struct Schema {
    pub shape: Shape,
    /// The validation rules, which are checked only if the value has the right type and limits.
    pub rules: Vec<Rule>,
}

/// The type of a value with its limits.
pub(super) enum Shape {
    /// A mapping with these fields and no others.
    Object(Vec<Field>),
    /// A mapping with any keys.
    Map {
        values: Box<Schema>,
        max: Option<usize>,
    },
    List {
        items: Box<Schema>,
        min: usize,
        max: Option<usize>,
        unique: Unique,
    },
    Text {
        min: usize,
        max: Option<usize>,
        pattern: Option<&'static Pattern>,
        allowed: &'static [&'static str],
    },
    Integer {
        min: Option<i64>,
        max: Option<i64>,
        int32: bool,
        allowed: &'static [i64],
    },
    Boolean,
    /// A whole number from `min` to `max`, or a string such as `500m` or `256Mi`.
    Amount {
        pattern: &'static Pattern,
        min: i64,
        max: Option<i64>,
    },
    /// A mapping whose fields are checked elsewhere.
    Open,
    /// Any value; it is checked elsewhere.
    Any,
}

/// Which items of a list count as duplicates.
#[derive(Clone, Copy)]
pub(super) enum Unique {
    No,
    /// Two items are duplicates if they are equal as a whole.
    Item,
    /// Two items are duplicates if they are equal in all of these fields.
    Keys(&'static [&'static str]),
}

/// A field of an object.
pub(super) struct Field {
    pub name: &'static str,
    pub required: bool,
    pub default: Option<Value>,
    pub schema: Schema,
}

/// A validation rule that a CRD states in CEL.
pub(super) struct Rule {
    /// The message of the CRD's rule, verbatim: users search for it.
    pub message: &'static str,
    /// How to fix a violation, if the message does not say it.
    pub hint: &'static str,
    /// Returns where the value violates the rule, or nothing. Defaults are already set.
    pub violations: fn(&Node) -> Vec<RelativePath>,
}

/// The path from a value to one below it.
pub(super) type RelativePath = Vec<Step>;

/// A step of a path into a YAML value, such as a field or a key.
#[derive(Clone)]
pub(super) enum Step {
    Field(&'static str),
    Key(String),
    Index(usize),
}

pub(super) fn object<const N: usize>(fields: [Field; N]) -> Schema {
    Schema::new(Shape::Object(fields.into()))
}

pub(super) fn map(values: Schema) -> Schema {
    Schema::new(Shape::Map { values: Box::new(values), max: None })
}

pub(super) fn list(items: Schema) -> Schema {
    Schema::new(Shape::List { items: Box::new(items), min: 0, max: None, unique: Unique::No })
}

pub(super) fn string() -> Schema {
    Schema::new(Shape::Text { min: 0, max: None, pattern: None, allowed: &[] })
}

pub(super) fn string_enum(values: &'static [&'static str]) -> Schema {
    Schema::new(Shape::Text { min: 0, max: None, pattern: None, allowed: values })
}

/// A 64-bit integer.
pub(super) fn integer() -> Schema {
    Schema::new(Shape::Integer { min: None, max: None, int32: false, allowed: &[] })
}

/// A 32-bit integer.
pub(super) fn int32() -> Schema {
    Schema::new(Shape::Integer { min: None, max: None, int32: true, allowed: &[] })
}

pub(super) fn integer_enum(values: &'static [i64]) -> Schema {
    Schema::new(Shape::Integer { min: None, max: None, int32: false, allowed: values })
}

pub(super) fn boolean() -> Schema {
    Schema::new(Shape::Boolean)
}

pub(super) fn any() -> Schema {
    Schema::new(Shape::Any)
}

pub(super) fn required(name: &'static str, schema: Schema) -> Field {
    Field { name, required: true, default: None, schema }
}

pub(super) fn optional(name: &'static str, schema: Schema) -> Field {
    Field { name, required: false, default: None, schema }
}

impl Field {
    /// Sets the default value.
    pub(super) fn default(mut self, default: impl Into<Value>) -> Self {
        self.default = Some(default.into());
        self
    }
}

impl Schema {
    fn new(shape: Shape) -> Self {
        Self { shape, rules: Vec::new() }
    }

    /// Sets `minLength`, `minItems` or `minimum`.
    pub(super) fn min(mut self, limit: u32) -> Self {
        match &mut self.shape {
            Shape::Text { min, .. } | Shape::List { min, .. } => *min = limit as usize,
            Shape::Integer { min, .. } => *min = Some(limit.into()),
            Shape::Object(_)
            | Shape::Map { .. }
            | Shape::Boolean
            | Shape::Amount { .. }
            | Shape::Open
            | Shape::Any => {}
        }
        self
    }

    /// Sets `maxLength`, `maxItems`, `maxProperties` or `maximum`.
    pub(super) fn max(mut self, limit: u32) -> Self {
        match &mut self.shape {
            Shape::Text { max, .. } | Shape::List { max, .. } | Shape::Map { max, .. } => {
                *max = Some(limit as usize);
            }
            Shape::Integer { max, .. } => *max = Some(limit.into()),
            Shape::Object(_) | Shape::Boolean | Shape::Amount { .. } | Shape::Open | Shape::Any => {}
        }
        self
    }

    pub(super) fn pattern(mut self, wanted: &'static Pattern) -> Self {
        if let Shape::Text { pattern, .. } = &mut self.shape {
            *pattern = Some(wanted);
        }
        self
    }

    /// Makes the list a set (`x-kubernetes-list-type: set`).
    pub(super) fn set(self) -> Self {
        self.unique(Unique::Item)
    }

    /// Makes the list a map by these fields (`x-kubernetes-list-type: map`).
    pub(super) fn keyed(self, fields: &'static [&'static str]) -> Self {
        self.unique(Unique::Keys(fields))
    }

    fn unique(mut self, wanted: Unique) -> Self {
        if let Shape::List { unique, .. } = &mut self.shape {
            *unique = wanted;
        }
        self
    }

    pub(super) fn rule(mut self, message: &'static str, violations: fn(&Node) -> Vec<RelativePath>) -> Self {
        self.rules.push(Rule { message, hint: "", violations });
        self
    }

    /// Adds a hint on how to fix a violation to the rule that was added last.
    pub(super) fn hint(mut self, hint: &'static str) -> Self {
        if let Some(rule) = self.rules.last_mut() {
            rule.hint = hint;
        }
        self
    }

    pub(super) fn rules(mut self, rules: impl IntoIterator<Item = Rule>) -> Self {
        self.rules.extend(rules);
        self
    }
}
