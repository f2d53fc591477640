//! The substitution of variables.

use postern_api::manifest::variables::{Expansion, Variables};

fn expand(text: &str) -> String {
    let values = [("DOMAIN", "a.shop.test"), ("EMPTY", ""), ("LOOP", "${LOOP}")];
    let values = Variables::from(values.map(|(name, value)| (name.into(), value.into())));
    Expansion { values: &values, room: 100 }.text(text)
}

#[test]
fn expressions_have_the_values_that_the_shell_gives_them() {
    for (text, expanded) in [
        ("www.${DOMAIN}/${EMPTY}", "www.a.shop.test/"),
        ("${DOMAIN:=b} ${EMPTY:-c} ${NONE=d} ${NONE:=${DOMAIN}}", "a.shop.test c d a.shop.test"),
        ("${DOMAIN/./-} ${DOMAIN//./-}", "a-shop.test a-shop-test"),
        ("${DOMAIN#a.} ${DOMAIN%.test} ${DOMAIN:2:4} ${DOMAIN^^}", "shop.test a.shop shop A.SHOP.TEST"),
        ("$${DOMAIN} $DOMAIN ${LOOP}", "${DOMAIN} $DOMAIN ${LOOP}"),
    ] {
        assert_eq!(expand(text), expanded);
    }
}

#[test]
fn what_cannot_be_evaluated_stays() {
    for text in ["${NONE}", "/${1}", "${DOMAIN", "${}", "${DOMAIN%.*}", "${DOMAIN\u{e9}}", "${DOMAIN//}"] {
        assert_eq!(expand(text), text);
    }
    assert!(expand(&"${DOMAIN}".repeat(10)).ends_with("test${DOMAIN}"));
}
