//! Compares the limits that a test expects with those that count its request.

use super::Difference;
use crate::route::Explained;

/// Returns a difference unless exactly the expected limits count the request. Each is `NAMESPACE/POLICY/LIMIT`, in any order.
pub fn difference(expected: &[String], explained: &Explained) -> Option<Difference> {
    let found = explained.limits.iter().map(|it| format!("{}/{}", it.policy(), it.limit().name));
    let [expected, found] = [expected.to_vec(), found.collect()].map(|mut names| {
        names.sort();
        names.dedup();
        format!("[{}]", names.join(", "))
    });
    (expected != found).then(|| Difference { part: "limits".into(), expected, found })
}
