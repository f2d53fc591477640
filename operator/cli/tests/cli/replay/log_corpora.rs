//! The inputs that fuzzing has found for the readers of access logs.

use base64::prelude::{BASE64_STANDARD, Engine};
use postern_explain::logs::fuzz::TARGETS;

const CORPORA: [&str; 2] = [
    include_str!("../../../../../dataplane/tests/fuzz/log.corpus"),
    include_str!("../../../../../dataplane/tests/fuzz/log-format.corpus"),
];

#[test]
fn corpora_break_no_law() {
    for ((_, target), corpus) in TARGETS.into_iter().zip(CORPORA) {
        corpus.lines().for_each(|line| target(&BASE64_STANDARD.decode(line).expect("Base64")));
    }
}
