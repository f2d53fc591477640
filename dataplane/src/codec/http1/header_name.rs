//! Parses the names of request headers. The crate `http` allocates for each name that it does not know, such as the usual ones of
//! browsers and proxies.

use http::HeaderName;

/// Defines [`parse`] for names in lower case, each with its other usual spelling.
macro_rules! usual_names {
    ($($lower:literal | $other:literal,)*) => {
        /// Returns the name in lower case; `None` if it is not valid.
        #[inline]
        pub(super) fn parse(name: &[u8]) -> Option<HeaderName> {
            $(if name == $lower.as_bytes() || name == $other.as_bytes() {
                return Some(const { HeaderName::from_static($lower) });
            })*
            HeaderName::from_bytes(name).ok()
        }

        #[test]
        fn usual_names_are_parsed_like_all_others() {
            for name in [$($lower, $other,)* "X-FORWARDED-FOR", "x_real_ip", "a b", ""] {
                assert_eq!(parse(name.as_bytes()), name.parse::<HeaderName>().ok(), "{name}");
            }
        }
    };
}

usual_names! {
    "priority" | "Priority",
    "sec-ch-ua" | "Sec-Ch-Ua",
    "sec-ch-ua-mobile" | "Sec-Ch-Ua-Mobile",
    "sec-ch-ua-platform" | "Sec-Ch-Ua-Platform",
    "sec-fetch-dest" | "Sec-Fetch-Dest",
    "sec-fetch-mode" | "Sec-Fetch-Mode",
    "sec-fetch-site" | "Sec-Fetch-Site",
    "sec-fetch-user" | "Sec-Fetch-User",
    "x-api-key" | "X-API-Key",
    "x-forwarded-for" | "X-Forwarded-For",
    "x-forwarded-host" | "X-Forwarded-Host",
    "x-forwarded-port" | "X-Forwarded-Port",
    "x-forwarded-proto" | "X-Forwarded-Proto",
    "x-real-ip" | "X-Real-IP",
    "x-request-id" | "X-Request-ID",
}
