//! Targets for coverage-guided fuzzing. Each panics where a parser breaks a law. `tests/fuzz/run` runs them.

mod connections;
mod credentials;
mod http3;
mod logins;
mod messages;
mod models;
mod tokens;

/// Takes any bytes.
pub type Target = fn(&[u8]);

/// The targets by name.
pub const TARGETS: [(&str, Target); 15] = [
    ("chunk", messages::chunk),
    ("credential", credentials::credential),
    ("discovery", tokens::discovery),
    ("frame", connections::frame),
    ("head", messages::head),
    ("host", messages::host),
    ("htpasswd", credentials::htpasswd),
    ("http3", http3::stream),
    ("key-set", tokens::key_set),
    ("login", logins::cookies),
    ("model", models::body),
    ("path", messages::path),
    ("picker", crate::http::picker_laws::replies),
    ("proxy", connections::proxy),
    ("token", tokens::token),
];

#[cfg(test)]
mod tests {
    use base64::prelude::{BASE64_STANDARD, Engine};

    #[test]
    fn corpora_break_no_law() {
        for (name, target) in super::TARGETS {
            let corpus = std::fs::read_to_string(format!("tests/fuzz/{name}.corpus")).expect(name);
            corpus.lines().for_each(|line| target(&BASE64_STANDARD.decode(line).expect("Base64")));
        }
    }
}
