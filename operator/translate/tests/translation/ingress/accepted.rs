//! The cache of converted objects that have passed validation.

use postern_convert::accepted::{Accepted, Check};
use serde_json::json;

#[test]
fn only_other_ordinary_names_skip_the_check() {
    let check = Check { accepted: &Accepted::default(), name: "test", exempts_converted: false };
    let value = |[host, first, second, header]: [&str; 4]| {
        let targets = json!([{ "name": first }, { "name": second }]);
        json!({ "spec": { "hostnames": [host], "targetRefs": targets, "set": { "name": header } } })
    };
    assert_eq!(check.once(&value(["a.test", "a", "b", "x"]), || Ok::<_, ()>(())), Ok(()));
    assert_eq!(check.once(&value(["b.test", "c", "d", "x"]), || Err(())), Ok(()));
    for other in [
        ["a..test", "a", "b", "x"],
        ["a.test", "a", "a", "x"],
        ["a.test", "", "b", "x"],
        ["a.test", "a", "b", "host"],
    ] {
        assert_eq!(check.once(&value(other), || Err(())), Err(()), "{other:?}");
    }
}
