//! Keys and chains as CAs and tools make them. "Supported certificates" in docs/reference/tls.md has the rows that do not work.

const RSA: &str = "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048";
pub const P256: &str = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256";
const P384: &str = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384";
const P521: &str = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521";
const ED25519: &str = "genpkey -algorithm ED25519";
const SECP256K1: &str = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:secp256k1";
const BRAINPOOL: &str = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:brainpoolP256r1";

/// The Secret of a listener.
pub struct Pair {
    /// The arguments of `openssl` that make the key.
    pub key: &'static str,
    /// A shell command that prints `tls.key`.
    pub saved: &'static str,
    /// The files that `tls.crt` is joined from.
    pub order: &'static str,
    /// A part of the status if it is refused.
    pub refusal: Option<&'static str>,
}

const USUAL: Pair = Pair { key: P256, saved: "cat leaf.key", order: "leaf.crt middle.crt", refusal: None };

pub const PAIRS: &[Pair] = &[
    USUAL,
    Pair { key: RSA, ..USUAL },
    Pair { key: RSA, saved: "openssl rsa -in leaf.key -traditional", ..USUAL },
    Pair { key: P384, ..USUAL },
    Pair { key: P521, ..USUAL },
    Pair { key: ED25519, ..USUAL },
    Pair { saved: "openssl ecparam -name prime256v1; openssl ec -in leaf.key", ..USUAL },
    // Java leaves out the public half.
    Pair { saved: "openssl ec -in leaf.key -no_public | openssl pkcs8 -topk8 -nocrypt", ..USUAL },
    Pair { key: P384, saved: "openssl ec -in leaf.key -no_public", ..USUAL },
    Pair { saved: "openssl ec -in leaf.key -conv_form compressed", ..USUAL },
    Pair { order: "root.crt middle.crt leaf.crt", ..USUAL },
    Pair { order: "middle.crt leaf.crt", ..USUAL },
    Pair {
        saved: "cat middle.key",
        refusal: Some("certificate 2 in tls.crt, which is marked as a CA"),
        ..USUAL
    },
    Pair { saved: "cat root.key", refusal: Some("does not match the certificate"), ..USUAL },
    Pair {
        key: "ecparam -name prime256v1 -genkey -param_enc explicit",
        refusal: Some("spells out its curve"),
        ..USUAL
    },
    Pair {
        key: "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 | openssl ec -conv_form compressed",
        refusal: Some("compressed"),
        ..USUAL
    },
    Pair {
        key: SECP256K1,
        order: "root.crt middle.crt leaf.crt",
        refusal: Some("the curve secp256k1"),
        ..USUAL
    },
    Pair {
        saved: "openssl pkey -in leaf.key -aes256 -passout pass:secret",
        refusal: Some("encrypted"),
        ..USUAL
    },
    Pair {
        saved: "openssl ec -in leaf.key -aes256 -passout pass:secret",
        refusal: Some("encrypted"),
        ..USUAL
    },
    Pair {
        key: "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:1024",
        refusal: Some("an RSA key of 1024 bits"),
        ..USUAL
    },
    Pair { key: "genpkey -algorithm RSA-PSS", refusal: Some("restricted to RSA-PSS"), ..USUAL },
    Pair { key: "genpkey -algorithm ED448", refusal: Some("an Ed448 key"), ..USUAL },
    Pair { key: SECP256K1, refusal: Some("the curve secp256k1"), ..USUAL },
    Pair { key: BRAINPOOL, refusal: Some("a Brainpool curve"), ..USUAL },
];

/// The chain of a backend and of a client: a root in `ca.crt`, an intermediate CA that the peer sends, and a leaf.
pub struct Chain {
    /// The arguments of `openssl` that make the three keys, from the root down.
    pub keys: [&'static str; 3],
    /// The options of `openssl x509` with which the intermediate CA signs.
    pub signature: &'static str,
    /// Further extensions of the intermediate CA and of the leaf.
    pub extensions: [&'static str; 2],
    pub verdict: Verdict,
}

/// What Postern does with a chain.
pub enum Verdict {
    Works,
    /// `openssl verify` refuses it too.
    Invalid,
    /// `openssl verify` accepts it. `says` is in the log, and it works once the file `way_out` is in `ca.crt`.
    Unsupported {
        says: &'static str,
        way_out: &'static str,
    },
    /// `openssl verify` accepts it. `says` is in the status, and it works once the intermediate CA is in `ca.crt`.
    UselessRoot {
        says: &'static str,
    },
}

pub const PLAIN: Chain =
    Chain { keys: [P256; 3], signature: "", extensions: ["", ""], verdict: Verdict::Works };
const CONSTRAINTS: Verdict =
    Verdict::Unsupported { says: "name constraints that are not supported", way_out: "leaf.crt" };

pub const CHAINS: &[Chain] = &[
    PLAIN,
    Chain { keys: [RSA; 3], ..PLAIN },
    Chain {
        keys: [P256, RSA, P256],
        signature: "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest",
        ..PLAIN
    },
    Chain { keys: [P521; 3], signature: "-sha512", ..PLAIN },
    Chain { keys: [P256, P384, P256], signature: "-sha512", ..PLAIN },
    Chain { keys: [P256, P256, P384], signature: "-sha512", ..PLAIN },
    Chain { keys: [ED25519; 3], ..PLAIN },
    Chain { extensions: ["certificatePolicies=2.5.29.32.0", ""], ..PLAIN },
    Chain { extensions: ["nameConstraints=critical,permitted;DNS:example.com", ""], ..PLAIN },
    Chain {
        extensions: ["nameConstraints=critical,permitted;DNS:example.org", ""],
        verdict: Verdict::Invalid,
        ..PLAIN
    },
    Chain {
        keys: [P256, RSA, P256],
        signature: "-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:max",
        verdict: Verdict::Unsupported {
            says: "RSA-PSS with a salt longer than its hash",
            way_out: "leaf.crt",
        },
        ..PLAIN
    },
    Chain { signature: "-sha1", verdict: Verdict::Invalid, ..PLAIN },
    Chain {
        extensions: ["certificatePolicies=critical,2.5.29.32.0", ""],
        verdict: Verdict::Unsupported { says: "such as certificate policies", way_out: "middle.crt" },
        ..PLAIN
    },
    Chain {
        extensions: [
            "nameConstraints=critical,permitted;DNS:example.com,permitted;dirName:dn\n[dn]\nO=Shop",
            "",
        ],
        verdict: CONSTRAINTS,
        ..PLAIN
    },
    Chain {
        extensions: [
            "nameConstraints=critical,permitted;DNS:example.com,permitted;email:example.com",
            ",email:a@example.com",
        ],
        verdict: CONSTRAINTS,
        ..PLAIN
    },
    Chain {
        keys: [BRAINPOOL, P256, P256],
        verdict: Verdict::UselessRoot { says: "a Brainpool curve" },
        ..PLAIN
    },
];
