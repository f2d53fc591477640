//! Networks and quantities in parameters.

use postern_api::types::{billionths, is_network};

#[test]
fn networks_are_addresses_with_a_prefix_length() {
    for good in ["10.0.0.0/8", "0.0.0.0/0", "2001:db8::/32", "::1/128"] {
        assert!(is_network(good), "{good}");
    }
    for wrong in ["10.0.0.0", "10.0.0.0/33", "300.0.0.0/8", "::/129", "/8", "a/8", ""] {
        assert!(!is_network(wrong), "{wrong}");
    }
}

#[test]
fn equal_quantities_have_many_spellings() {
    for (one, other) in [
        ("1000m", "1"),
        ("1.50", "1500m"),
        (".5", "500m"),
        ("1024Mi", "1Gi"),
        ("1536.5Mi", "1573376Ki"),
        ("3e9", "3G"),
        ("1000", "1k"),
    ] {
        assert!(billionths(one).is_some() && billionths(one) == billionths(other), "{one} {other}");
    }
    assert_ne!(billionths("1M"), billionths("1Mi"));
    for none in ["", "much", "1x", "-1", "1e99", "1.2.3"] {
        assert_eq!(billionths(none), None, "{none}");
    }
}
