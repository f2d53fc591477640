//! nginx's notation for directives, sizes and address ranges.

use postern_convert::ingress_nginx::annotations::{admits_everybody, size};
use postern_convert::ingress_nginx::behavior::traffic::duration;
use postern_convert::ingress_nginx::snippet::parse::directives;

#[test]
fn quotes_escapes_comments_and_variables_are_read_as_nginx_reads_them() {
    let read = directives("a 'b; \\'c' \\.d${e}f#g; # h;\nlocation ~ \"{\"{i;}").expect("it is valid");
    assert_eq!(read[0].arguments, ["b; 'c", "\\.d${e}f#g"]);
    assert_eq!(read[1].arguments, ["~", "{"]);
    assert_eq!(read[1].block, directives("i;").ok());
    assert_eq!(read.len(), 2);
}

#[test]
fn text_that_nginx_rejects_is_rejected() {
    for text in ["deny all", "a 'b;", "}", "a {", ";", "a { b }", "a; } b {", &"a {".repeat(100_000)] {
        assert!(directives(text).is_err(), "{text}");
    }
}

#[test]
fn sizes_and_seconds_get_the_units_of_kubernetes() {
    assert_eq!(
        ["0", "0m", "512", "8M", "1g"].map(|it| size(it).expect(it).quantity),
        ["0", "0", "512", "8Mi", "1Gi"]
    );
    assert_eq!(["", "m", "8MB", "1.5m", "-1"].map(size), [const { None }; 5]);
    assert_eq!([0, 75, 3600, 604_800].map(duration), ["0s", "1m15s", "1h", "168h"]);
}

#[test]
fn only_valid_ranges_with_all_addresses_of_both_families_admit_everybody() {
    for ranges in ["0.0.0.0/0,::/0", "::/0, 192.0.2.1, 0.0.0.0/0"] {
        assert!(admits_everybody(ranges), "{ranges}");
    }
    for ranges in [
        "0.0.0.0/0",
        "::/0",
        "0.0.0.0,::",
        "0.0.0.0/1,::/0",
        "0.0.0.0/0,::/0,office",
        "0.0.0.0/0,::/0,::/129",
    ] {
        assert!(!admits_everybody(ranges), "{ranges}");
    }
}
