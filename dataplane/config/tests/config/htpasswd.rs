//! Reading htpasswd files as users save them.

use postern_config::htpasswd::parse;

const APR1: &str = "$apr1$Odr1sd6O$wLWsVKdhc6qjrnomjkihI1";
const SHA1: &str = "{SHA}kPD7W6rOK8KdpmALffwOKqVgraA=";
const BCRYPT: &str = "$2y$04$BKJNJlB6bHPxGFZJWwLCTOi1vsCBumnnnO4p01ERDbH.gjDbkAWHC";
const SHA256: &str = "$5$e2EbfbRLXN6pWhLf$VhHncNNs42MjIuOdmXZs7s440xovLb6sg6JUAwR40p8";

#[test]
fn marks_line_ends_and_comments_are_ignored() {
    let text = format!("\u{feff}a:{APR1}\r\n\r\n  # b:{APR1}\n\tJörg M:{SHA1} \nc:{BCRYPT}:note: ");
    let file = parse(&[text.as_bytes(), b"\xe4"].concat()).unwrap();
    let expected =
        [("a", APR1), ("Jörg M", SHA1), ("c", BCRYPT)].map(|(user, hash)| (user.into(), hash.into()));
    assert_eq!((file.users, file.warnings), (expected.into(), vec![]));
}

#[test]
fn first_line_of_a_user_counts_even_if_it_is_skipped() {
    let file = parse(format!("a:{APR1}\na:{SHA1}\nlocked:!\nlocked:{SHA1}").as_bytes()).unwrap();
    assert_eq!(file.users, [("a".into(), APR1.into())].into());
    assert_eq!(file.warnings[0], "line 2 is skipped: an earlier line has the same user; remove one of them");
}

#[test]
fn unusable_line_is_named_but_not_quoted() {
    let of = |hash: &str| format!("marked:{hash}");
    for (line, problem) in [
        ("marked".into(), "not of the form"),
        (format!(":{APR1}"), "the user name"),
        (format!("marked :{APR1}"), "the user name"),
        (format!("mar\rked:{APR1}"), "the user name"),
        (format!("{}:{APR1}", "m".repeat(256)), "the user name"),
        (of(""), "not hashed"),
        (of("ä$marked"), "not hashed"),
        (of("{PLAIN}marked"), "not hashed"),
        (of("$y$j9T$marked$marked"), "not hashed"),
        (of(&BCRYPT.replace("2y", "2x")), "not hashed"),
        (of(&APR1.replace('$', "$$")), "only once"),
        (of(&APR1[..30]), "damaged"),
        (of(&BCRYPT[..59]), "damaged"),
        (of("{SHA}"), "damaged"),
        (of(&BCRYPT.replace("$04", "$03")), "damaged"),
        (of(&BCRYPT.replace("$04", "$15")), "cost is above 14"),
        (of(&SHA256.replace("$5$", "$5$rounds=1000001$")), "more than 1000000 rounds"),
    ] {
        let file = parse(format!("a:{}\n{line}", BCRYPT.replace("$04", "$14")).as_bytes()).unwrap();
        let [warning] = &file.warnings[..] else { panic!("{line}: {file:?}") };
        assert!(warning.starts_with("line 2 ") && warning.contains(problem), "{line}: {warning}");
        assert!(!warning.contains("marked") && file.users.len() == 1, "{line}");
    }
}

#[test]
fn warnings_are_bounded() {
    let file = parse(format!("{}a:{APR1}", "x\n".repeat(1000)).as_bytes()).unwrap();
    assert_eq!(file.warnings[5..], ["1000 lines are skipped in total"]);
}

#[test]
fn file_without_a_usable_user_is_an_error() {
    for (file, error) in [
        (&b"# none\n"[..], "the file has no user;"),
        (b"\na:plain", "the file has no usable user; line 2 is skipped"),
        (b"\xff\xfea\0:\0", "the file is in UTF-16"),
    ] {
        assert!(parse(file).unwrap_err().starts_with(error), "{error}");
    }
}
