//! Reports conditions on values that an HTTPRoute match sees differently than nginx. Such a condition must not decide access.

use postern_compare::Overlap;

use super::walk::{Walk, Way};
use crate::ingress_nginx::annotations::{everywhere, networks};
use crate::ingress_nginx::behavior::{headers, variables};
use crate::ingress_nginx::paths;
use crate::ingress_nginx::snippet::{Condition, Snippet, Step, Test};

/// The prefixes of the headers that Postern accepts only from trusted proxies.
const OF_PROXIES: &str = "cf-connecting-ip client-cert client-ip fastly-client-ip forwarded front-end-https ssl-client- \
    true-client-ip x-amzn-mtls- x-arr-clientcert x-client-cert x-client-ip x-cluster-client-ip x-forwarded x-original- x-real-ip \
    x-rewrite-url x-scheme x-ssl-client- x-url-scheme";

/// Returns whether a header, given in lower case, is accepted only from trusted proxies.
pub(super) fn is_of_proxies(header: &str) -> bool {
    OF_PROXIES.split_ascii_whitespace().any(|start| header.starts_with(start))
}

/// The characters, besides letters and digits, that have only one spelling in a normalized path.
const PLAIN: &str = "/_-.";

/// Returns whether a text has only letters, digits and these characters, and no segment that normalization removes.
fn has_only(signs: &str, text: &str) -> bool {
    !text.contains("//")
        && !text.contains("..")
        && text.chars().all(|sign| sign.is_ascii_alphanumeric() || signs.contains(sign))
}

/// Returns whether an `if` only responds with success to one path, as for a health check. It is no access check, so a client
/// gains nothing by spelling the path differently.
fn is_fixed_page(condition: &Condition, body: &Snippet) -> bool {
    let is_of_path = |path: &str| has_only(PLAIN, path) && path.split('/').all(|segment| segment != ".");
    matches!(&body.steps[..], [Step::Return { status: 200..300, .. }])
        && matches!(&condition.test, Test::Equals(path) if is_of_path(path))
        && !condition.is_negated
}

impl<'a> Walk<'a, '_> {
    /// Reports how an `if` condition differs from nginx's. Fails with the reason if that lets a request evade an access check.
    pub(super) fn check_exactness(
        &mut self,
        way: &mut Way<'a>,
        condition: &Condition,
        body: &Snippet,
    ) -> Result<(), String> {
        let other = if let Test::Equals(text) = &condition.test { text.as_str() } else { "" };
        let both = way.case.variables.fill(&format!("{} {other}", condition.subject)).to_ascii_lowercase();
        // nginx applies the header directives of the last matching `if` only, so even an empty block can undo an earlier one's.
        let may_guard = !body.steps.is_empty()
            || way.case.branch.into_iter().chain([body]).any(|block| !block.input_headers.is_empty());
        // If the `if` block sends a response itself, it is safe for its condition to match more requests than in nginx.
        let responds = match body.steps.first() {
            Some(Step::Redirect { pattern, .. }) => {
                ["^", "^(.*)", "^(.*)$", "^/(.*)", "^/(.*)$"].contains(&pattern.as_str())
            }
            step => matches!(step, Some(Step::Return { .. })),
        };
        for name in variables::names(&both) {
            let header = name.strip_prefix("http_").unwrap_or_default().replace('_', "-");
            let (how, is_safe) = match name {
                "request_uri" => {
                    let is_move = self.is_move(condition, body);
                    if is_move
                        && matches!(&condition.test, Test::Matches(pattern) if !pattern.contains(['$', '*', '+']))
                    {
                        continue;
                    }
                    (
                        "as `$uri` is, normalized and without the query",
                        is_move || is_fixed_page(condition, body),
                    )
                }
                "document_uri" | "uri" => {
                    let (Test::Equals(text) | Test::Matches(text)) = &condition.test else { continue };
                    let has_wildcard =
                        matches!(condition.test, Test::Matches(_)) && text.replace(r"\.", "").contains('.');
                    way.case.denies_line_feeds |=
                        self.has_refusal && has_wildcard && (condition.is_negated || !responds);
                    // If a path's rule responds with an error, data planes also refuse its percent-encoded spellings,
                    // so encoding evades nothing.
                    let is_error = matches!(body.steps.first(), Some(Step::Return { status: 400.., .. }));
                    if is_error || !text.replace("(?:", "").contains([':', '@', '=', '&', ';']) {
                        continue;
                    }
                    ("without decoding its reserved characters", responds && condition.is_negated)
                }
                "http_x_request_id" => ("after the Gateway may have set it", false),
                "pass_access_scheme" if way.origin.name == "server-snippet" => {
                    ("as `$scheme` is, although it is empty there", false)
                }
                "best_http_host" | "http_host" => {
                    let is_plain = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'-');
                    let is_wider = !condition.is_negated && !other.is_empty() && other.bytes().all(is_plain);
                    ("as `$host` is, in lower case and without a port", responds && is_wider)
                }
                _ if name.starts_with("arg_") => {
                    ("decoded, and only under a name in this case of letters", false)
                }
                _ if is_of_proxies(&header) && !self.trusts_everybody() => (
                    "only if a trusted proxy has sent it",
                    responds && self.has_proxies() && self.holds_if_missing(condition),
                ),
                _ if header != "upgrade" && headers::is_of_connection(&header) => {
                    ("after the headers of the client's connection are processed", false)
                }
                _ => continue,
            };
            if may_guard && !is_safe {
                return Err(format!("it may be a guard, and `${name}` would be compared {how}"));
            }
            way.change(format!("in `if`, `${name}` is compared {how}"));
        }
        Ok(())
    }

    /// Returns whether an `if` only redirects the paths below a fixed prefix, as for moved pages. A redirect to HTTPS on the
    /// same host does not count.
    fn is_move(&mut self, condition: &Condition, body: &Snippet) -> bool {
        let [Step::Return { status: 300..400, text: target } | Step::Redirect { target, .. }] =
            &body.steps[..]
        else {
            return false;
        };
        let may_ask_for_tls = target.strip_prefix("https://").is_some_and(|rest| {
            rest.starts_with('$') || rest.contains(self.server.host.trim_start_matches('*'))
        });
        let is_of_path = match &condition.test {
            Test::IsSet => false,
            Test::Equals(path) => has_only(PLAIN, path),
            Test::Matches(pattern) => {
                let start = pattern.trim_end_matches(['$', ')', '?']).trim_end_matches(".*");
                has_only("/_-.^$()|?:", &start.replace(r"\.", ".").replace(r"\/", "/"))
                    && paths::searched(pattern)
                        .is_ok_and(|whole| self.combiner.intersect(r"\?.*", &whole) == Overlap::Nothing)
            }
        };
        is_of_path && !condition.is_negated && !may_ask_for_tls
    }

    fn holds_if_missing(&mut self, condition: &Condition) -> bool {
        let matches = match &condition.test {
            Test::IsSet => Some(false),
            Test::Equals(text) => (!text.contains('$')).then_some(text.is_empty()),
            Test::Matches(pattern) => {
                paths::searched(pattern).ok().and_then(|whole| self.combiner.is_match(&whole, ""))
            }
        };
        matches == Some(!condition.is_negated)
    }

    fn has_proxies(&self) -> bool {
        self.options.is_on("use-forwarded-headers", false) && self.options.know_client_address().is_ok()
    }

    /// Returns whether forwarding headers such as `X-Forwarded-For` are accepted from every peer, as they are in nginx.
    fn trusts_everybody(&self) -> bool {
        let trusted =
            networks(self.options.setting("proxy-real-ip-cidr").unwrap_or_default()).unwrap_or_default();
        self.options.mode.replaces_nginx
            && self.has_proxies()
            && everywhere().iter().all(|all| trusted.contains(all))
    }
}
