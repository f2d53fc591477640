//! Sorts the directives of a snippet into what is converted, what is left out, and what is unsupported and may restrict access.

use std::collections::BTreeSet;

use super::catalog::{self, Effect};
use super::parse::{self, Directive};
use super::steps::own_variable;
use super::{Block, Condition, ErrorPage, Level, Snippet, Step, headers};
use crate::ingress_nginx::annotations::{Annotations, everywhere, network, size, switch};

/// The longest snippet, in bytes.
const MAX_SNIPPET_BYTES: usize = 64 << 10;

/// The supported directives that nginx allows in any `if`, and those that it allows only in the `if` of a location.
const IN_ANY_IF: &str = "break return rewrite set";
const IN_IF_OF_LOCATION: &str = "add_header error_page expires gzip more_clear_headers more_clear_input_headers \
    more_set_headers more_set_input_headers";

/// Reads snippets, with the context on which the meaning of their directives depends.
#[derive(Clone, Copy)]
pub(in crate::ingress_nginx) struct Reader<'a> {
    waived: &'a BTreeSet<String>,
    is_grpc: bool,
    verifies_backends: bool,
    is_in_if: bool,
}

impl<'a> Reader<'a> {
    /// Returns a reader that leaves out the directives in `waived` where it cannot convert them, instead of failing.
    pub(in crate::ingress_nginx) fn new(waived: &'a BTreeSet<String>) -> Self {
        Self { waived, is_grpc: false, verifies_backends: false, is_in_if: false }
    }

    /// Returns the reader for the snippets of an Ingress.
    pub(in crate::ingress_nginx) fn with(self, annotations: &Annotations<'_>) -> Self {
        let protocol = annotations.get("backend-protocol").unwrap_or_default().to_ascii_uppercase();
        let verifies_backends = annotations.get("proxy-ssl-verify") == Some("on");
        Self { is_grpc: protocol.starts_with("GRPC"), verifies_backends, ..self }
    }

    /// Reads texts as one snippet. The error has advice about all unsupported directives.
    pub(in crate::ingress_nginx) fn read(self, texts: &[&str], level: Level) -> Result<Snippet, String> {
        let mut snippet = self.read_convertible(texts, level)?;
        if !snippet.obstacles.is_empty() {
            snippet.obstacles.extend(snippet.blocks.iter().flat_map(|block| block.snippet.obstacles.clone()));
        }
        snippet.fix().map_or(Ok(snippet), Err)
    }

    /// Like `read`, but does not fail for unsupported directives. Each text is parsed alone, so that an unfinished directive at
    /// its end cannot swallow the start of the next text.
    pub(in crate::ingress_nginx) fn read_convertible(
        self,
        texts: &[&str],
        level: Level,
    ) -> Result<Snippet, String> {
        let mut directives = Vec::new();
        for text in texts {
            if text.len() > MAX_SNIPPET_BYTES {
                return Err(format!("it is longer than {} KiB: shorten it", MAX_SNIPPET_BYTES >> 10));
            }
            directives.extend(
                parse::directives(text)
                    .map_err(|why| format!("it is not valid, because {why}: correct it"))?,
            );
        }
        Ok(self.snippet(&directives, level))
    }

    fn snippet(self, directives: &[Directive], level: Level) -> Snippet {
        let mut snippet = Snippet::default();
        for Directive { name, arguments, block } in directives {
            let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
            let is_allowed = !self.is_in_if
                || catalog::lists(IN_ANY_IF, name)
                || (level != Level::Server && catalog::lists(IN_IF_OF_LOCATION, name));
            let converted = match block {
                _ if level == Level::Main || !is_allowed => None,
                Some(block) => self.add_block(&mut snippet, name, &arguments, block, level),
                None => self.add(&mut snippet, name, &arguments, level),
            };
            if converted.is_none() {
                self.leave_out(&mut snippet, name, &arguments, block.is_some(), level);
            }
        }
        snippet.changes.sort();
        snippet.changes.dedup();
        snippet
    }

    fn leave_out(self, snippet: &mut Snippet, name: &str, arguments: &[&str], has_block: bool, level: Level) {
        // A directive with a block is dropped only if it is a declaration such as `map`: after a forgotten semicolon, the block
        // may belong to the next directive. The declaration must not redefine a variable of ingress-nginx either.
        let declared = arguments.last().filter(|last| last.starts_with('$'));
        let is_sound = !has_block
            || (catalog::is_declaration(name)
                && declared.is_none_or(|variable| own_variable(variable).is_some()));
        let may_be_typo = level == Level::Server && !has_block && !catalog::swallows_guard(arguments);
        match catalog::effect(name, arguments, level, self.verifies_backends).filter(|_| is_sound) {
            Some(Effect::Nothing) => {}
            Some(Effect::Changed(instead)) => {
                snippet.changes.push(format!("`{name}` is not applied: {instead}"))
            }
            None if self.waived.contains(name) && !catalog::swallows_guard(arguments) => {
                snippet.changes.push(format!("`{name}` is not applied, because it is waived"));
            }
            None => match catalog::misspelled(name).filter(|_| may_be_typo && !self.is_in_if) {
                Some(meant) => {
                    snippet.typos.push(format!("`{name}` looks like a misspelled `{meant}`: correct it"))
                }
                None => {
                    let words: Vec<&str> =
                        std::iter::once(name).chain(arguments.iter().copied().take(2)).collect();
                    let start: String = words.join(" ").chars().take(60).collect();
                    snippet.obstacles.push(format!("`{}`", start.replace(char::is_control, " ")));
                }
            },
        }
    }

    /// Adds a directive without a block to the snippet; `None` if the directive is not supported.
    fn add(self, snippet: &mut Snippet, name: &str, arguments: &[&str], level: Level) -> Option<()> {
        let is_in_location = !matches!(level, Level::Http | Level::Server);
        match (name, arguments) {
            ("allow" | "deny", ["all"]) => {
                snippet.addresses.extend(everywhere().map(|all| (all, name == "allow")))
            }
            ("allow" | "deny", [text]) => snippet.addresses.push((network(text).ok()?, name == "allow")),
            ("default_type", [media_type]) => snippet.content_type = Some((*media_type).into()),
            ("auth_request_set", [name, value]) => {
                snippet.auth_variables.push((own_variable(name)?, (*value).into()))
            }
            _ if level == Level::Server && restricts_tls(name, arguments) && !self.waived.contains(name) => {
                snippet.tls.insert(name.replace('_', "-"), arguments.join(" "));
                snippet.changes.push(format!("`{name}` only narrows the TLS settings of the Gateway"));
            }
            ("real_ip_header", [name]) => snippet.address_header = Some((*name).into()),
            ("real_ip_recursive", [value]) => snippet.has_own_proxies |= !switch(value)?,
            ("set_real_ip_from", [_]) => snippet.has_own_proxies = true,
            ("gzip", [value]) => snippet.compresses = Some(switch(value)?),
            ("gzip_min_length", [length]) => snippet.compressed_from = Some(size(length)?.quantity),
            ("gzip_types", [_, ..]) if !catalog::swallows_guard(arguments) => {
                snippet.compressed_types = Some(arguments.iter().map(|name| (*name).to_owned()).collect());
            }
            ("proxy_intercept_errors" | "grpc_intercept_errors", [value]) => {
                snippet.intercepts_errors = Some(switch(value)?);
            }
            ("error_page", [statuses @ .., target]) => {
                snippet.error_pages.push(error_page(statuses, target)?)
            }
            ("internal", []) if is_in_location => snippet.steps.insert(0, Step::Internal),
            ("proxy_pass", [url]) if level == Level::Named => snippet.upstream = Some((*url).into()),
            // The image of ingress-nginx has no files to serve.
            ("try_files", [_, .., "=404"]) if level == Level::Block => {}
            ("break" | "return" | "rewrite" | "set", _) if level != Level::Http => {
                snippet.steps.push(Step::read(name, arguments)?);
            }
            ("proxy_set_header" | "grpc_set_header", [_, _]) if !is_in_location => {}
            _ if name.starts_with("sub_filter") => snippet.substitution.add(name, arguments)?,
            _ => headers::add(snippet, name, arguments, self.is_grpc)?,
        }
        Some(())
    }

    /// Adds a directive with a block to the snippet; `None` if the directive is not supported.
    fn add_block(
        self,
        snippet: &mut Snippet,
        name: &str,
        arguments: &[&str],
        block: &[Directive],
        level: Level,
    ) -> Option<()> {
        match (name, level) {
            ("server", Level::Http) => separate_server(snippet, block),
            ("location", Level::Server | Level::Location | Level::Block) => {
                let (modifier, path) = location(arguments)?;
                let is_named = modifier.is_empty() && path.starts_with('@');
                let is_hidden = is_named || block.iter().any(|directive| directive.name == "internal");
                let mut inner = self.snippet(block, if is_hidden { Level::Named } else { Level::Block });
                snippet.changes.append(&mut inner.changes);
                let nested = std::mem::take(&mut inner.blocks);
                let is_below = |block: &Block| {
                    !block.modifier.starts_with('~')
                        && block.path.len() > path.len()
                        && block.path.starts_with(path)
                };
                let inherits_nothing = inner == Snippet { steps: inner.steps.clone(), ..Snippet::default() };
                if level == Level::Server
                    && ["", "^~"].contains(&modifier)
                    && inherits_nothing
                    && nested.iter().all(is_below)
                {
                    // Move nested blocks up to the server. They take the outer location's modifier, since `^~` there decides
                    // whether nginx tries regular expressions.
                    let lifted = |block: Block| {
                        if block.modifier == "=" {
                            block
                        } else {
                            Block { modifier: modifier.into(), ..block }
                        }
                    };
                    snippet.blocks.extend(nested.into_iter().map(lifted));
                } else if !nested.is_empty() {
                    inner.obstacles.push("a nested `location`".into());
                }
                let blocks = if is_named { &mut snippet.named } else { &mut snippet.blocks };
                blocks.push(Block { modifier: modifier.into(), path: path.into(), snippet: inner });
            }
            ("if", _) if level != Level::Http => {
                let condition = Condition::read(arguments)?;
                let mut body = Self { is_in_if: true, ..self }.snippet(block, level);
                snippet.obstacles.append(&mut body.obstacles);
                snippet.changes.append(&mut body.changes);
                snippet.steps.push(Step::If { condition, body: body.into() });
            }
            ("limit_except", Level::Location | Level::Block) => {
                let denies_all = matches!(block, [only] if only.name == "deny" && only.arguments == ["all"]);
                let are_methods =
                    arguments.iter().all(|word| word.bytes().all(|byte| byte.is_ascii_alphabetic()));
                snippet.steps.insert(0, (denies_all && are_methods).then(|| Step::only_for(arguments))?);
            }
            _ => return None,
        }
        Some(())
    }
}

/// Returns whether a directive can keep out clients whose TLS is weaker than it asks for.
fn restricts_tls(name: &str, arguments: &[&str]) -> bool {
    let has = |version: &str| arguments.iter().any(|word| word.eq_ignore_ascii_case(version));
    match name {
        "ssl_ciphers" | "ssl_ecdh_curve" => arguments.len() == 1,
        "ssl_protocols" => has("TLSv1.3") && !has("TLSv1.2") && !catalog::swallows_guard(arguments),
        _ => false,
    }
}

/// Records a `server` block of an `http-snippet`. If it listens on an HTTP or HTTPS port of ingress-nginx, it takes the requests
/// for its `server_name`s away from Ingresses.
fn separate_server(snippet: &mut Snippet, block: &[Directive]) {
    let all = |name: &'static str| block.iter().filter(move |directive| directive.name == name);
    let addresses = all("listen").filter_map(|listen| listen.arguments.first());
    let mut ports: Vec<u16> = addresses
        .map(|address| address.rsplit(':').next().and_then(|port| port.parse().ok()).unwrap_or(80))
        .collect();
    if ports.is_empty() {
        ports.push(80);
    }
    if ports.iter().any(|port| [80, 442, 443].contains(port)) {
        let names = all("server_name").flat_map(|directive| &directive.arguments);
        snippet.taken_hosts.extend(names.map(|name| name.to_ascii_lowercase()));
    }
    let what = |port: &u16| {
        format!("its `server` on port {port} is not served: give the Gateway a listener and a route for it")
    };
    snippet.changes.extend(ports.iter().map(what));
}

/// Returns the modifier and the path of a `location`.
fn location<'t>(arguments: &[&'t str]) -> Option<(&'t str, &'t str)> {
    const MODIFIERS: [&str; 5] = ["=", "^~", "~*", "~", ""];
    let (modifier, path) = match *arguments {
        [name] if name.starts_with('@') => return Some(("", name)),
        [modifier, path] => (modifier, path),
        [both] => MODIFIERS.iter().find_map(|modifier| Some((*modifier, both.strip_prefix(modifier)?)))?,
        _ => return None,
    };
    (MODIFIERS.contains(&modifier) && (modifier.starts_with('~') || path.starts_with('/')))
        .then_some((modifier, path))
}

fn error_page(words: &[&str], target: &str) -> Option<ErrorPage> {
    let asked = words.last()?.strip_prefix('=');
    let statuses =
        words[..words.len() - usize::from(asked.is_some())].iter().map(|word| word.parse::<u16>().ok());
    Some(ErrorPage {
        statuses: statuses.collect::<Option<_>>()?,
        status: asked.filter(|status| !status.is_empty()).map(str::parse::<u16>).transpose().ok()?,
        takes_status: asked == Some(""),
        target: target.into(),
    })
}
