//! How the controller refers to objects, and the name under which it writes them.

use postern_config::ObjectKey;

/// The field manager of everything that we write.
pub const MANAGER: &str = "postern";

/// An object by kind, namespace and name; cluster-scoped objects have an empty namespace.
pub type ObjectRef = (&'static str, ObjectKey);
