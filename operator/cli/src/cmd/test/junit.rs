//! Writes the results of tests as JUnit XML, which continuous integration shows.

use std::fmt::Write;

use postern_explain::expect::Difference;

use super::Outcome;

/// Returns the report, with a test suite for each file.
pub fn report(outcomes: &[Outcome]) -> String {
    let mut xml = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n");
    for suite in outcomes.chunk_by(|a, b| a.file == b.file) {
        let failures = suite.iter().filter(|outcome| !outcome.differences.is_empty()).count();
        let (name, tests) = (escape(&suite[0].file), suite.len());
        let _ = writeln!(xml, r#"<testsuite name="{name}" tests="{tests}" failures="{failures}">"#);
        for test @ Outcome { request, differences, .. } in suite {
            let _ = write!(xml, r#"<testcase classname="{name}" name="{}">"#, escape(request));
            for Difference { part, expected, found } in differences {
                let command = test.command(part).map(|command| format!(": {command}")).unwrap_or_default();
                let message = escape(&format!("{part}: expected {expected}, found {found}{command}"));
                let _ = write!(xml, r#"<failure message="{message}"/>"#);
            }
            xml += "</testcase>\n";
        }
        xml += "</testsuite>\n";
    }
    xml + "</testsuites>\n"
}

/// Escapes text for an attribute. XML has no way to write most control characters.
fn escape(text: &str) -> String {
    let escaped = text.chars().map(|char| match char {
        '&' => "&amp;".into(),
        '<' => "&lt;".into(),
        '>' => "&gt;".into(),
        '"' => "&quot;".into(),
        char if char.is_control() => char::REPLACEMENT_CHARACTER.to_string(),
        char => char.to_string(),
    });
    escaped.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_are_part_of_their_test() {
        let outcome = |request: &str, differences| Outcome {
            grounds: [].into(),
            file: "tests.yaml".into(),
            request: request.into(),
            rule: None,
            counterexamples: Vec::new(),
            differences,
        };
        let difference =
            Difference { part: "route".into(), expected: "a/<b>".into(), found: "a/\"c\"".into() };
        let outcomes = [outcome("GET http://a/?b&c", Vec::new()), outcome("GET http://a/", vec![difference])];
        let expected = [
            r#"<?xml version="1.0" encoding="UTF-8"?>"#,
            "<testsuites>",
            r#"<testsuite name="tests.yaml" tests="2" failures="1">"#,
            r#"<testcase classname="tests.yaml" name="GET http://a/?b&amp;c"></testcase>"#,
            concat!(
                r#"<testcase classname="tests.yaml" name="GET http://a/">"#,
                r#"<failure message="route: expected a/&lt;b&gt;, found a/&quot;c&quot;"/></testcase>"#
            ),
            "</testsuite>",
            "</testsuites>",
        ];
        assert_eq!(report(&outcomes).lines().collect::<Vec<_>>(), expected);
    }
}
