//! Fuzzing targets for access logs, most of whose text clients have chosen.

use crate::logs::{Line, Parser, Reader};

/// A fuzzing target, which takes any bytes.
pub type Target = fn(&[u8]);

/// The targets by name, for `dataplane/tests/fuzz/run`.
pub const TARGETS: [(&str, Target); 2] = [("log", file), ("log-format", format)];

/// Fuzzes a whole file, compressed or not.
fn file(bytes: &[u8]) {
    static PARSER: std::sync::LazyLock<Parser> = std::sync::LazyLock::new(Parser::default);
    let (mut reader, mut last) = (Reader::new(Box::new(bytes), &PARSER), 1);
    while let Some((number, line)) = reader.next_line() {
        assert!(number >= last);
        last = number;
        check(&line);
    }
    assert!(reader.failure().is_some() || reader.bytes_read() == bytes.len() as u64);
}

/// Fuzzes a log format of nginx in the first line, with log lines after it.
fn format(bytes: &[u8]) {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    let Ok(parser) = Parser::new(lines.next().and_then(|first| str::from_utf8(first).ok())) else { return };
    lines.for_each(|line| check(&parser.parse(line)));
}

fn check(line: &Line<'_>) {
    let Line::Request(record) = line else { return };
    assert!(record.path.starts_with('/') || record.path == "*");
    assert!(record.method.as_deref().is_none_or(|method| method.bytes().all(|byte| byte.is_ascii_graphic())));
    assert!(record.status.is_none_or(|status| status < 1000));
}
