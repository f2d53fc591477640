//! Finds path matches with which Postern chooses the same location for each request as nginx.
//!
//! nginx tries exact locations, then regular expressions in the order of its configuration, and then takes the longest prefix.
//! Postern tries exact matches, then prefixes, then expressions from the longest to the shortest, and the prefix `/` last. So if
//! a host has an expression, its prefixes become expressions too, and expressions are padded until they are in nginx's order.

use std::cmp::Reverse;

use postern_api::ingress as fields;
use postern_config::PathMatch;
use postern_config::routing::DecodedMark;

use super::behavior::{Case, divide, may_divide};
use super::servers::{Location, Server};
use super::snippet::{Block, Level, Snippet};
use super::{Options, paths};

/// Makes an expression longer without changing what it matches.
const PADDING: &str = "(?:)";

/// The most regular expression paths of a host that are put in nginx's order. Each is compared with all later ones for padding.
const MAX_ORDERED: usize = 2048;

/// The longest value of a path match, in characters.
const MAX_MATCH: usize = 1024;

/// A location of nginx's configuration, with the matches for its requests.
#[derive(Clone)]
pub(super) struct Entry<'a> {
    /// The location of an Ingress path. For a snippet's block, this is the enclosing location, or else the host's catch-all one.
    pub(super) location: &'a Location<'a>,
    /// The `location` block of a snippet, with whether it is nested in the location of an Ingress.
    pub(super) block: Option<(&'a Block, bool)>,
    /// The path matches. A request has to fulfill one of them.
    pub(super) matches: Vec<PathMatch>,
    /// Advice for the user if HTTPRoute matches cannot express the location's path. `matches` then covers more paths than the
    /// location, and all of them respond with 500.
    pub(super) obstacle: Option<String>,
    /// The lower-case prefix that all matching paths have in common.
    pub(super) start: String,
    /// The subset of requests that this entry is for, if snippets treat the location's requests differently.
    pub(super) case: Option<Case<'a>>,
    /// Whether the entry is for the location's path without its final slash, which nginx redirects to the path with the slash.
    pub(super) adds_slash: bool,
}

/// Returns a host's locations in the order in which nginx tries them. With `simplifies`, regular expressions become
/// prefix matches where possible.
pub(super) fn entries<'a>(
    server: &'a Server<'a>,
    fallback: &'a Location<'a>,
    options: &Options,
    simplifies: bool,
) -> Vec<Entry<'a>> {
    // nginx sends the redirects of a `server-snippet` before it applies a location's body limit and access checks, so they need
    // rules of their own. If that fails, they become filters in the locations' rules, which is better than responding with 500.
    let has_plain_redirects =
        |snippet: &Snippet| !snippet.steps.is_empty() && !snippet.is_script(Level::Server);
    // Not with `ssl-passthrough`: it takes its backend from the rule for `/`, and a rule that only redirects has none.
    if options.mode.replaces_nginx
        && server.passthrough_of.is_none()
        && server.snippet().iter().any(has_plain_redirects)
    {
        let entries = ordered_entries(server, fallback, options, simplifies, true);
        if entries.iter().all(|entry| entry.obstacle.is_none() && !entry.case.iter().any(Case::has_verdicts))
        {
            return entries;
        }
    }
    ordered_entries(server, fallback, options, simplifies, false)
}

/// Implements `entries`. With `follows_server`, the redirects of a `server-snippet` get entries of their own, even where they
/// could be filters in the rules of the locations.
fn ordered_entries<'a>(
    server: &'a Server<'a>,
    fallback: &'a Location<'a>,
    options: &Options,
    simplifies: bool,
    follows_server: bool,
) -> Vec<Entry<'a>> {
    let mut locations: Vec<&Location<'_>> = server.locations.iter().collect();
    locations.sort_by_key(|it| {
        (it.place(), Reverse(it.is_exact && (!server.has_expressions || server.is_whole(it))))
    });
    let blocks: Vec<&Block> = server.snippet().iter().flat_map(|it| &it.blocks).collect();
    let nested = |location: &'a Location<'a>| location.source.snippet.iter().flat_map(|it| &it.blocks);
    let is_ordered = blocks.iter().any(|it| it.modifier != "=")
        || locations.iter().any(|it| nested(it).next().is_some())
        || follows_server
        || may_divide(server);
    let has_expressions =
        server.has_expressions || blocks.iter().any(|block| block.modifier.starts_with('~'));
    let (mut prefixes, mut entries) = (Vec::new(), Vec::new());
    for block in blocks {
        let entry = Entry::of_block(fallback, block, false);
        match block.modifier.as_str() {
            // A plain prefix block gets no requests here: the host's `/` is a regular expression too, and wins over any prefix.
            "" if server.has_expressions => {}
            "^~" if has_expressions => {
                let is_below = |other: &Entry<'_>| {
                    other.block.is_some_and(|(other, _)| {
                        other.modifier == "^~" && other.path.starts_with(&block.path)
                    })
                };
                let place = entries.iter().rposition(is_below).map_or(0, |index| index + 1);
                entries.insert(place, entry.unless_covering(server));
            }
            "" | "^~" => prefixes.push((block.path.len(), entry)),
            _ => entries.push(entry),
        }
    }
    for location in locations {
        let length = location.path.len() + usize::from(location.has_slash_added());
        let mut inner: Vec<Entry<'a>> =
            nested(location).map(|it| Entry::of_block(location, it, true)).collect();
        inner.sort_by_key(Entry::nested_place);
        let mut own = Entry::of_location(server, location, options, is_ordered, simplifies);
        if !inner.is_empty() && (location.path != "/" || location.is_exact) {
            own.obstacle = Some(
                "a `location` in a configuration-snippet is converted only for the path `/`: move it to a \
                                 server-snippet"
                    .into(),
            );
            inner.clear();
        }
        let all = inner.into_iter().chain(Entry::without_slash(server, location)).chain([own]);
        prefixes.extend(all.map(|entry| (length, entry)));
    }
    if !server.has_expressions {
        prefixes.sort_by_key(|(length, _)| Reverse(*length));
    }
    entries.extend(prefixes.into_iter().map(|(_, entry)| entry));
    let mut entries = divide(server, options, entries, follows_server);
    if options.mode.writes_manifests {
        entries.iter_mut().for_each(Entry::ask_for_decoding);
    }
    if !simplifies {
        put_in_order(&mut entries);
    }
    close_if_too_long(&mut entries);
    entries
}

impl<'a> Entry<'a> {
    /// Returns whether a snippet treats this entry's requests differently from the other requests of the location.
    pub(super) fn is_special(&self) -> bool {
        self.case.as_ref().is_some_and(|case| case.is_special)
    }

    /// Marks the path expressions of snippets whose result may depend on percent-encoding, so that data planes also match
    /// them against the decoded path, as nginx does. The paths of directly served Ingresses need no mark, since data
    /// planes recognize their routes.
    fn ask_for_decoding(&mut self) {
        let is_of_snippet = self.block.is_some() || self.is_special();
        for matched in self.matches.iter_mut().filter(|_| is_of_snippet) {
            let PathMatch::RegularExpression(expression) = matched else { continue };
            let rest = [r"\.", ".*", "(?:"]
                .into_iter()
                .fold(expression.clone(), |text, plain| text.replace(plain, ""));
            if rest.contains(|sign: char| r".[\!&',;=:@".contains(sign)) {
                *expression = DecodedMark::append(expression);
            }
        }
    }

    fn of_location(
        server: &Server<'_>,
        location: &'a Location<'a>,
        options: &Options,
        is_ordered: bool,
        simplifies: bool,
    ) -> Self {
        let (path, mut obstacle) = (location.path.as_str(), None);
        let literal = fields::literal(path, location.is_exact);
        let matches = if path == "/" && !location.is_exact {
            vec![literal]
        } else if server.has_expressions {
            let is_split = |other: &Location<'_>| other.path == path && server.is_whole(other);
            let matched = match simplifies {
                true if server.is_whole(location) => Ok(literal),
                true => paths::matched(path),
                // This `Exact` path must not match the paths below it, which an older prefix location with the same path gets.
                false if server.is_whole(location) => paths::expression(&format!("{path}(?:[^/]|$)")),
                false if !location.is_exact && server.locations.iter().any(is_split) => {
                    paths::expression(&format!("{path}/"))
                }
                false => paths::expression(path),
            };
            vec![matched.unwrap_or_else(|fix| {
                // It is unknown which requests an invalid regular expression was meant to get. Blocking a wider prefix takes
                // requests from other Ingresses, so with `ingress.dropIn` only an access check justifies that.
                let is_shared = server.locations.iter().any(|other| other.source.key != location.source.key);
                if options.mode.tolerates_like_nginx && is_shared && !location.source.is_guarded() {
                    obstacle = Some(format!(
                        "{fix}: until then, it is read as text, and other requests go to other paths"
                    ));
                    return below("(?i)", path);
                }
                let around = paths::around(path);
                obstacle = Some(format!("{fix}: until then, all paths under `{around}` return 500"));
                if simplifies { PathMatch::PathPrefix(around) } else { below("(?i)", &around) }
            })]
        } else if is_ordered && matches!(literal, PathMatch::PathPrefix(_)) {
            let is_taken = server.locations.iter().any(|other| other.is_exact && other.path == path)
                || server
                    .snippet()
                    .iter()
                    .flat_map(|snippet| &snippet.blocks)
                    .any(|block| block.modifier == "=" && block.path == path);
            let exact = (!path.ends_with('/') && !is_taken).then(|| fields::literal(path, true));
            exact.into_iter().chain([below("", &format!("{}/", path.trim_end_matches('/')))]).collect()
        } else {
            vec![literal]
        };
        let start = match &obstacle {
            Some(_) => paths::around(path).to_ascii_lowercase(),
            None => paths::start(path),
        };
        Self { location, block: None, matches, obstacle, start, case: None, adds_slash: false }
    }

    /// Returns the entry for requests that lack the slash at the end of a path, unless another location has their path.
    fn without_slash(server: &Server<'_>, location: &'a Location<'a>) -> Option<Self> {
        let path =
            location.path.strip_suffix('/').filter(|path| !path.is_empty() && !server.has_expressions)?;
        let mut blocks = server.snippet().iter().flat_map(|snippet| &snippet.blocks);
        let is_taken =
            server.locations.iter().any(|other| other.path == path) || blocks.any(|block| block.path == path);
        (!is_taken && fields::is_normal(path)).then(|| Self {
            location,
            block: None,
            matches: vec![PathMatch::Exact(fields::escaped(path))],
            obstacle: None,
            start: paths::start(path),
            case: None,
            adds_slash: true,
        })
    }

    fn of_block(location: &'a Location<'a>, block: &'a Block, is_nested: bool) -> Self {
        let (path, mut obstacle) = (block.path.as_str(), None);
        let matched = match block.modifier.as_str() {
            // A nested `location =` becomes a regular expression. An exact match always wins, even where nginx would choose
            // another location than the enclosing one.
            "=" if is_nested => PathMatch::RegularExpression(paths::quoted(&fields::escaped(path))),
            "=" => fields::literal(path, true),
            "~" | "~*" => {
                // In nginx, `$` also matches before a line feed at the end.
                let ending = path.strip_suffix('$').filter(|it| !it.ends_with('\\'));
                let pattern = ending.map_or_else(|| path.to_owned(), |it| format!("{it}(?:%0A)?$"));
                let flags = if block.modifier == "~*" { "(?i)" } else { "" };
                let expression = paths::searched(&format!("{flags}{pattern}"))
                    .and_then(|expression| paths::check(&expression).map(|()| expression));
                obstacle = expression.as_ref().err().map(|why| {
                    format!("change the regular expression of `location {path}`: {why}: until then, the host returns 500")
                });
                PathMatch::RegularExpression(expression.unwrap_or_else(|_| "/.*".into()))
            }
            _ => below("", path),
        };
        let start = match path.strip_prefix('^') {
            _ if obstacle.is_some() => String::new(),
            Some(path) => paths::start(path),
            None if block.modifier.starts_with('~') => String::new(),
            None => paths::start(path),
        };
        Self {
            location,
            block: Some((block, is_nested)),
            matches: vec![matched],
            obstacle,
            start,
            case: None,
            adds_slash: false,
        }
    }

    /// Marks a `^~` location as unsupported if a longer prefix location is below it. In nginx, `^~` wins over regular expressions
    /// only for the paths that no longer prefix matches.
    fn unless_covering(mut self, server: &Server<'_>) -> Self {
        let path = self.block.map_or("", |(block, _)| block.path.as_str());
        let blocks = server.snippet().iter().flat_map(|it| &it.blocks);
        let blocks = blocks.filter(|block| block.modifier.is_empty()).map(|it| &it.path);
        let locations =
            server.locations.iter().filter(|it| !it.is_exact && !server.has_expressions).map(|it| &it.path);
        if blocks.chain(locations).any(|other| other.len() > path.len() && other.starts_with(path)) {
            self.obstacle = Some(format!(
                "`location ^~ {path}` is not converted, because a longer prefix is below it: remove `^~`"
            ));
        }
        self
    }

    /// Returns the sort key of a `location` block among those that are nested in one location.
    fn nested_place(&self) -> (usize, Reverse<usize>) {
        let (modifier, path) =
            self.block.map_or(("", ""), |(block, _)| (block.modifier.as_str(), block.path.as_str()));
        match modifier {
            "=" => (0, Reverse(0)),
            "^~" => (1, Reverse(path.len())),
            "" => (3, Reverse(path.len())),
            _ => (2, Reverse(0)),
        }
    }
}

/// Returns the match of all paths that begin with a text.
fn below(flags: &str, text: &str) -> PathMatch {
    PathMatch::RegularExpression(format!("{flags}{}.*", paths::quoted(&fields::escaped(text))))
}

/// Makes each path expression longer than later ones that could match the same path, since Postern tries the longest first.
fn put_in_order(entries: &mut [Entry<'_>]) {
    let mut later: Vec<(String, usize)> = Vec::new();
    for entry in entries.iter_mut().rev() {
        for matched in &mut entry.matches {
            let PathMatch::RegularExpression(expression) = matched else { continue };
            if later.len() == MAX_ORDERED {
                entry.obstacle =
                    Some(format!("the host has more than {MAX_ORDERED} regular expressions: use fewer"));
                continue;
            }
            let rivals = later
                .iter()
                .filter(|(start, _)| start.starts_with(&entry.start) || entry.start.starts_with(start));
            let wanted = rivals.map(|(_, length)| length + 1).max().unwrap_or_default();
            // Pad the expression to the wanted length. In `(?x: )`, spaces are ignored, so they do not change what it matches.
            match wanted.saturating_sub(expression.chars().count()) {
                0 => {}
                missing if missing <= PADDING.len() => expression.push_str(PADDING),
                missing => expression.push_str(&format!("(?x:{})", " ".repeat(missing - PADDING.len() - 1))),
            }
            later.push((entry.start.clone(), expression.chars().count()));
        }
    }
}

/// Makes a host respond with 500 if one of its matches is too long for a route, since another rule would get those requests.
fn close_if_too_long(entries: &mut [Entry<'_>]) {
    let is_too_long = |matched: &PathMatch| {
        let (PathMatch::Exact(text) | PathMatch::PathPrefix(text) | PathMatch::RegularExpression(text)) =
            matched;
        text.chars().count() > MAX_MATCH
    };
    if entries.iter().flat_map(|entry| &entry.matches).any(is_too_long) {
        for entry in entries {
            (entry.matches, entry.case) = (vec![PathMatch::default()], Some(Case::default()));
            entry.obstacle = Some(format!(
                "a path of the host needs a match of more than {MAX_MATCH} characters: shorten it"
            ));
        }
    }
}
