//! The content of parsed snippets. Each directive is converted, is left out because it refuses no request, or is an obstacle.

mod catalog;
pub(super) mod forbidden;
pub(super) mod global;
mod guards;
mod headers;
pub(super) mod logging;
mod parse;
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
    /// `main-snippet`
    Main,
    /// `http-snippet`
    Http,
    /// `server-snippet`
    Server,
    /// `configuration-snippet` and `auth-snippet`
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
    /// `add_header`
    pub(super) added_headers: Vec<Header>,
    /// `proxy_set_header`, or `grpc_set_header` for a gRPC backend.
    pub(super) request_headers: Vec<Header>,
    /// `more_set_input_headers` and `more_clear_input_headers`
    pub(super) input_headers: Vec<Header>,
    /// The headers that `expires` sets.
    pub(super) expires: Option<Vec<Header>>,
    /// `auth_request_set`: the names of variables, with their values.
    pub(super) auth_variables: Vec<(String, String)>,
    /// `default_type`
    pub(super) content_type: Option<String>,
    /// `gzip`
    pub(super) compresses: Option<bool>,
    /// `gzip_types`
    pub(super) compressed_types: Option<Vec<String>>,
    /// `gzip_min_length`, as a quantity.
    pub(super) compressed_from: Option<String>,
    /// `sub_filter`
    pub(super) substitution: substitution::Substitution,
    /// `ssl_ciphers`, `ssl_ecdh_curve` and `ssl_protocols`, under the names of their keys in the ConfigMap.
    pub(super) tls: BTreeMap<String, String>,
    /// `real_ip_header`
    pub(super) address_header: Option<String>,
    /// Whether the snippet has `set_real_ip_from` or `real_ip_recursive off`.
    pub(super) has_own_proxies: bool,
    /// `error_page`
    pub(super) error_pages: Vec<ErrorPage>,
    /// `proxy_intercept_errors`
    pub(super) intercepts_errors: Option<bool>,
    /// `proxy_pass`, in a location that clients cannot reach.
    pub(super) upstream: Option<String>,
    /// `location`
    pub(super) blocks: Vec<Block>,
    /// `location @NAME`
    pub(super) named: Vec<Block>,
    /// The names of the `server`s in an `http-snippet` that take requests from Ingresses.
    pub(super) taken_hosts: Vec<String>,
    /// What differs because directives are left out.
    pub(super) changes: Vec<String>,
    /// Advice about misspelled directives that would refuse no request. They close only the Ingress that has them.
    pub(super) typos: Vec<String>,
    /// The unconverted directives that may be guards. Only a `location` block keeps any, and they close only that block's paths.
    pub(super) obstacles: Vec<String>,
}

/// A `location` in a snippet.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Block {
    /// `=`, `^~`, `~`, `~*` or nothing.
    pub(super) modifier: String,
    pub(super) path: String,
    pub(super) snippet: Snippet,
}

/// An `error_page`.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ErrorPage {
    pub(super) statuses: Vec<u16>,
    /// The status after `=`.
    pub(super) status: Option<u16>,
    /// Whether `=` stands alone, so that clients get the status of the page.
    pub(super) takes_status: bool,
    /// A URL, a path or the name of a location.
    pub(super) target: String,
}

/// The most obstacles that a message lists.
const LISTED_OBSTACLES: usize = 16;

impl Snippet {
    /// Returns advice about the snippet's obstacles, if it has any.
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

    /// Returns whether the steps must be simulated for each kind of request, instead of becoming the filters of one rule.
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

    /// Returns the snippet's steps, including those inside an `if`.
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
