//! Protection that a Gateway has just lost, and that the operator keeps beside the new state for a few seconds.
//!
//! A lingering policy or route is known by its name, which no stored object can have. The channel thus needs no field that older
//! data planes would refuse. They take a lingering route for one without backends, which fails closed.

mod routes;
mod ties;

pub use self::routes::LostRoute;
pub use self::ties::replaces;
use crate::ObjectKey;

const MARK: &str = "(lingering";

/// Returns the name of the lingering version of a policy.
pub fn of_policy(policy: &str) -> String {
    format!("{policy}{MARK})")
}

/// Returns the name of one of the lingering versions of a route.
pub fn of_route(route: &ObjectKey, number: usize) -> ObjectKey {
    ObjectKey::new(&route.namespace, format!("{}{MARK}-{number})", route.name))
}

/// Returns whether a name is that of a lingering version.
pub fn is_lingering(name: &str) -> bool {
    name.contains(MARK)
}

/// Returns the name that a lingering version had before, and any other name as it is.
pub fn original(name: &str) -> &str {
    name.split_once(MARK).map_or(name, |(original, _)| original)
}
