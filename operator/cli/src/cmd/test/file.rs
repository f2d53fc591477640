//! Reads a file of tests.

use std::collections::BTreeMap;
use std::fmt;

use postern_explain::every::Entry;
use postern_explain::expect::{self, Case};
use serde::Deserializer as _;
use serde::de::{IgnoredAny, SeqAccess, Visitor};

/// One test in a file of tests.
pub enum Test {
    /// A test of one request.
    Request(Box<Case>),
    /// An `every` test: a statement about all requests of some kind.
    Every(Box<Entry>),
}

/// Reads each test as the kind that its keys suggest. An untagged enum would lose the position and the cause of a mistake.
struct ByKeys(Vec<BTreeMap<String, IgnoredAny>>);

/// Reads a list of tests. Fails with a message that has the position of the mistake.
pub fn parse(text: &str) -> Result<Vec<Test>, String> {
    let tests = serde_saphyr::from_str(text)
        .and_then(|keys| {
            serde_saphyr::with_deserializer_from_str(text, |list| list.deserialize_seq(ByKeys(keys)))
        })
        .map_err(|error| error.without_snippet().to_string())?;
    tests.iter().try_for_each(Test::check)?;
    Ok(tests)
}

impl Test {
    fn check(&self) -> Result<(), String> {
        match self {
            Self::Every(entry) => entry.check(),
            Self::Request(case) if case.expect.is_empty() => Err(format!(
                "`{}` expects nothing: set `route`, `backend` or `status` under `expect`",
                case.request
            )),
            Self::Request(case) => expect::check_names(&case.expect.settings),
        }
    }
}

impl<'de> Visitor<'de> for ByKeys {
    type Value = Vec<Test>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of tests")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Vec<Test>, A::Error> {
        let mut tests = Vec::new();
        loop {
            let next = match self.0.get(tests.len()).is_some_and(|keys| keys.contains_key("every")) {
                true => items.next_element()?.map(Test::Every),
                false => items.next_element()?.map(Test::Request),
            };
            let Some(test) = next else { return Ok(tests) };
            tests.push(test);
        }
    }
}
