//! The content of parsed snippets. Each directive is converted, is dropped as it refuses no request, or is unsupported.

mod catalog;
pub(super) mod forbidden;
pub(super) mod global;
mod guards;
mod headers;
pub(super) mod logging;
pub mod parse;
mod reader;
mod steps;
mod substitution;

use std::collections::BTreeMap;

use ipnet::IpNet;

pub(super) use self::guards::{has_refusal, may_guard, may_refuse};
pub(super) use self::headers::Header;
use self::parse::Directive;
pub(super) use self::reader::Reader;
pub(super) use self::steps::{Condition, Flag, Step, Test, is_url};

/// Where a snippet stands in nginx's configuration.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Level {
    /// The top level, which has the ConfigMap's `main-snippet`.
    Main,
    /// The `http` block, which has the ConfigMap's `http-snippet`.
    Http,
    /// A `server` block, which has the `server-snippet`.
    Server,
    /// The `location` of an Ingress path, which has its `configuration-snippet` or `auth-snippet`.
    Location,
    /// A `location` block in a server or configuration snippet
    Block,
    /// A named `location`, to which only `error_page` leads
    Named,
}

/// The parsed directives of a snippet. Texts still have the variables of nginx.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Snippet {
    /// The directives of the rewrite module, in order.
    pub(super) steps: Vec<Step>,
    /// `allow` and `deny`, in order: a network, and whether it is allowed.
    pub(super) addresses: Vec<(IpNet, bool)>,
    /// The names in `proxy_hide_header`.
    pub(super) hidden_headers: Vec<String>,
    /// `more_set_headers` and `more_clear_headers`, in order. An empty value removes a header.
    pub(super) set_headers: Vec<Header>,
    /// The response headers of the `add_header` directives.
    pub(super) added_headers: Vec<Header>,
    /// `proxy_set_header`, or `grpc_set_header` for a gRPC backend.
    pub(super) request_headers: Vec<Header>,
    /// The request headers that `more_set_input_headers` sets and `more_clear_input_headers` removes.
    pub(super) input_headers: Vec<Header>,
    /// The headers that `expires` sets.
    pub(super) expires: Option<Vec<Header>>,
    /// `auth_request_set`: the names of variables, with their values.
    pub(super) auth_variables: Vec<(String, String)>,
    /// The media type in the `default_type` directive.
    pub(super) content_type: Option<String>,
    /// Whether the `gzip` directive turns compression on.
    pub(super) compresses: Option<bool>,
    /// The media types in the `gzip_types` directive.
    pub(super) compressed_types: Option<Vec<String>>,
    /// `gzip_min_length`, as a quantity.
    pub(super) compressed_from: Option<String>,
    /// The `sub_filter` directives, which replace text in response bodies.
    pub(super) substitution: substitution::Substitution,
    /// `ssl_ciphers`, `ssl_ecdh_curve` and `ssl_protocols`, under the names of their keys in the ConfigMap.
    pub(super) tls: BTreeMap<String, String>,
    /// The header that the `real_ip_header` directive takes the client's address from.
    pub(super) address_header: Option<String>,
    /// Whether the snippet has `set_real_ip_from` or `real_ip_recursive off`.
    pub(super) has_own_proxies: bool,
    /// The `error_page` directives.
    pub(super) error_pages: Vec<ErrorPage>,
    /// Whether the `proxy_intercept_errors` directive is on.
    pub(super) intercepts_errors: Option<bool>,
    /// `proxy_pass`, in a location that clients cannot reach.
    pub(super) upstream: Option<String>,
    /// The `location` blocks that match paths.
    pub(super) blocks: Vec<Block>,
    /// The named locations, which are written as `location @NAME`.
    pub(super) named: Vec<Block>,
    /// The names of the `server`s in an `http-snippet` that take requests from Ingresses.
    pub(super) taken_hosts: Vec<String>,
    /// Messages about how the behavior differs from nginx's because directives are left out.
    pub(super) changes: Vec<String>,
    /// Advice about misspelled directives that would refuse no request. They block only the Ingress that has them.
    pub(super) typos: Vec<String>,
    /// The unsupported directives that may restrict access. In a usable snippet, only `location` blocks have any, and only the
    /// paths of those blocks fail closed.
    pub(super) obstacles: Vec<String>,
}

/// A `location` in a snippet.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Block {
    /// The modifier before the location's path: `=`, `^~`, `~`, `~*` or nothing.
    pub(super) modifier: String,
    pub(super) path: String,
    pub(super) snippet: Snippet,
}

/// An `error_page`.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ErrorPage {
    pub(super) statuses: Vec<u16>,
    /// The status after `=` in the `error_page` directive, which replaces the response's status.
    pub(super) status: Option<u16>,
    /// Whether `=` stands alone, so that clients get the status of the page.
    pub(super) takes_status: bool,
    /// Where the error page comes from: a URL, a path or the name of a location.
    pub(super) target: String,
}

/// The most unsupported directives that a message lists.
const LISTED_OBSTACLES: usize = 16;

impl Snippet {
    /// Returns advice about the snippet's unsupported directives, if it has any.
    pub(super) fn fix(&self) -> Option<String> {
        let mut list = self.obstacles[..self.obstacles.len().min(LISTED_OBSTACLES)].join(", ");
        if self.obstacles.len() > LISTED_OBSTACLES {
            list += &format!(" and {} more", self.obstacles.len() - LISTED_OBSTACLES);
        }
        let (verb, them) = if self.obstacles.len() == 1 { ("is", "it") } else { ("are", "them") };
        (!list.is_empty()).then(|| {
            format!("{list} {verb} not converted: replace {them} with filters and policies, or remove or waive {them}")
        })
    }

    /// Returns whether the rewrite directives must be simulated for each kind of request, instead of becoming one rule's filters.
    pub(super) fn is_script(&self, level: Level) -> bool {
        self.steps.iter().enumerate().any(|(index, step)| match step {
            Step::Return { .. } => false,
            Step::Redirect { pattern, .. } => pattern.contains("(?!"),
            Step::Rewrite { pattern, flag: Flag::Break, .. } => {
                level != Level::Location || index + 1 < self.steps.len() || pattern.contains("(?!")
            }
            _ => true,
        })
    }

    /// Returns the snippet's rewrite directives, including those inside an `if`.
    pub(super) fn all_steps(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().flat_map(|step| {
            let inner: &[Step] = if let Step::If { body, .. } = step { &body.steps } else { &[] };
            std::iter::once(step).chain(inner)
        })
    }
}

/// Returns a text without its quotes and escapes; `None` unless nginx reads it as one argument.
pub(super) fn word(text: &str) -> Option<String> {
    match &parse::directives(&format!("word {text} ;")).ok()?[..] {
        [Directive { arguments, block: None, .. }] if arguments.len() == 1 => arguments.first().cloned(),
        _ => None,
    }
}
