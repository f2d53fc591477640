//! Simulates the rewrite directives of snippets as nginx runs them: the server's, then those of each location reached.

use std::collections::BTreeSet;

use postern_compare::{Overlap, RegexCombiner};
use postern_config::PathMatch;

use super::Case;
use crate::ingress_nginx::behavior::draft::Origin;
use crate::ingress_nginx::behavior::{fixed_redirect, variables};
use crate::ingress_nginx::matches::Entry;
use crate::ingress_nginx::servers::{Location, Server};
use crate::ingress_nginx::snippet::{Flag, Level, Snippet, Step, global};
use crate::ingress_nginx::{Options, Verdict, paths};

/// The most branches into which snippets may split the requests of one location.
const MAX_CASES: usize = 64;
/// The most rewrite directives that are simulated for a host.
const MAX_FOLLOWED_STEPS: usize = 16_384;
/// nginx responds with 500 after this many searches for a location.
const SEARCHES_OF_NGINX: usize = 10;

/// The simulation of the rewrite directives in the snippets of one host.
pub(super) struct Walk<'a, 'w> {
    pub(super) server: &'a Server<'a>,
    pub(super) options: &'w Options,
    pub(super) combiner: RegexCombiner,
    /// Whether a directive of the host may keep requests from a backend, so that any condition may be part of an access check.
    pub(super) has_refusal: bool,
    entries: &'w [Entry<'a>],
    /// The variables whose value comes from `map` or `geo`, until `set` overwrites it.
    computed: BTreeSet<String>,
    steps_left: usize,
}

/// The current path (`$uri`), after the rewrites so far.
#[derive(Clone, PartialEq)]
pub(super) enum Path {
    Requested,
    Fixed(String),
    /// The path contains captured parts of the requested path, and matches this expression.
    Rewritten(String),
}

/// What `$1` stands for.
#[derive(Clone)]
pub(super) enum Captures {
    OfLocation,
    /// The capture groups of `pattern`, matched against the requested path. With `has_query`, nginx matches
    /// it against the query too.
    OfPath {
        pattern: String,
        has_query: bool,
    },
    Fixed(Vec<String>),
    Unknown,
}

/// One branch of a snippet's simulation: a subset of requests, and how far it has got through the rewrite directives.
#[derive(Clone)]
pub(super) struct Way<'a> {
    pub(super) case: Case<'a>,
    /// The regular expression for the paths that the branch's requests ask for.
    pub(super) requested: String,
    pub(super) path: Path,
    pub(super) captures: Captures,
    /// The conditions whose requests already belong to earlier branches, each as a subject and an expression.
    pub(super) excluded: Vec<(String, String)>,
    pub(super) origin: Origin<'a>,
    /// The rewrite directives that are left in the current `if`, and after it.
    left: [&'a [Step]; 2],
    /// The index of the current location in `entries`.
    place: usize,
    is_in_location: bool,
    /// Whether the path has changed since the current location was chosen.
    has_moved: bool,
    searches: usize,
    is_done: bool,
}

/// Returns whether snippets may split a host's locations into branches, as an `if` does. The host's paths must then become
/// regular expressions, because only those can be put in nginx's order.
pub(in crate::ingress_nginx) fn may_divide(server: &Server<'_>) -> bool {
    let forks = |snippet: &Snippet| snippet.steps.iter().any(|step| !matches!(step, Step::Set { .. }));
    let of_server = server.snippet().iter().any(|snippet| {
        snippet.is_script(Level::Server)
            || snippet.blocks.iter().any(|block| block.snippet.is_script(Level::Block))
    });
    of_server
        || server
            .locations
            .iter()
            .any(|location| has_script(location) && location.source.snippet.iter().any(forks))
}

fn has_script(location: &Location<'_>) -> bool {
    let has_later_steps =
        location.target().is_some() || fixed_redirect(&location.source.annotations).is_some();
    location.source.snippet.iter().any(|snippet| {
        snippet.is_script(Level::Location)
            || (has_later_steps && matches!(snippet.steps.last(), Some(Step::Rewrite { .. })))
    })
}

/// Replaces each location whose snippets branch by one entry for each branch, in order. With `follows_server`, any rewrite
/// directive of the server counts as branching.
pub(in crate::ingress_nginx) fn divide<'a>(
    server: &'a Server<'a>,
    options: &Options,
    entries: Vec<Entry<'a>>,
    follows_server: bool,
) -> Vec<Entry<'a>> {
    let is_for_all =
        follows_server || server.snippet().iter().any(|snippet| snippet.is_script(Level::Server));
    let is_scripted = |entry: &Entry<'_>| {
        is_for_all
            || entry.block.map_or_else(
                || has_script(entry.location),
                |(block, _)| block.snippet.is_script(Level::Block),
            )
    };
    if !entries.iter().any(is_scripted) {
        return entries;
    }
    let snippets =
        server.snippet().iter().chain(entries.iter().filter_map(|entry| snippet_of(server, entry)));
    let has_refusal = snippets.flat_map(Snippet::all_steps).any(may_refuse);
    let combiner = RegexCombiner::default();
    let mut walk = Walk {
        server,
        options,
        combiner,
        has_refusal,
        entries: &entries,
        computed: global::computed_variables(options),
        steps_left: MAX_FOLLOWED_STEPS,
    };
    let (mut exact, mut others) = (Vec::new(), Vec::new());
    for (place, entry) in entries.iter().enumerate() {
        if entry.obstacle.is_some() || !is_scripted(entry) {
            others.push(Entry { case: is_scripted(entry).then(Case::default), ..entry.clone() });
            continue;
        }
        for matched in &entry.matches {
            let list = if matches!(matched, PathMatch::Exact(_)) { &mut exact } else { &mut others };
            list.extend(walk.cases(place, matched));
        }
    }
    exact.extend(others);
    exact
}

/// Returns whether a directive may restrict access. A redirect may lead to a login, and a rewrite to a location that refuses.
fn may_refuse(step: &Step) -> bool {
    let Step::If { body, .. } = step else { return matches!(step, Step::Return { status: 400.., .. }) };
    !body.input_headers.is_empty()
        || body.steps.iter().any(|step| !matches!(step, Step::Set { .. } | Step::Return { status: 204, .. }))
}

/// Returns the snippet with a location's rewrite directives. The default backend and the redirect that adds a slash have none.
fn snippet_of<'a>(server: &Server<'_>, entry: &Entry<'a>) -> Option<&'a Snippet> {
    match entry.block {
        Some((block, _)) => Some(&block.snippet),
        None if entry.adds_slash || (server.host.is_empty() && entry.location.is_default) => None,
        None => entry.location.source.snippet.as_ref().ok(),
    }
}

fn expression(matched: &PathMatch) -> String {
    match matched {
        PathMatch::Exact(path) => paths::quoted(path),
        PathMatch::PathPrefix(path) if path == "/" => "/.*".into(),
        PathMatch::PathPrefix(path) => format!("{}(?:/.*)?", paths::quoted(path.trim_end_matches('/'))),
        PathMatch::RegularExpression(expression) => expression.clone(),
    }
}

impl<'a> Walk<'a, '_> {
    fn cases(&mut self, place: usize, matched: &PathMatch) -> Vec<Entry<'a>> {
        let mut start = Way {
            case: Case::default(),
            requested: expression(matched),
            path: Path::Requested,
            captures: Captures::OfLocation,
            excluded: Vec::new(),
            origin: Origin { source: self.server.snippet_of, name: "server-snippet" },
            left: [&[], &[]],
            place,
            is_in_location: false,
            has_moved: false,
            searches: 0,
            is_done: false,
        };
        start.begin(self.server.snippet().as_ref().ok(), &self.computed);
        let (mut open, mut done) = (vec![start.clone()], Vec::new());
        while let Some(way) = open.pop() {
            if open.len() + done.len() >= MAX_CASES || self.steps_left == 0 {
                start.origin = way.origin;
                start.refuse(format!(
                    "it has too many steps, or more than {MAX_CASES} outcomes for one path: use fewer"
                ));
                done = vec![start];
                break;
            } else if way.is_done {
                done.push(way);
            } else {
                self.steps_left -= 1;
                open.extend(self.advance(way).into_iter().rev());
            }
        }
        let count = done.len();
        let entry = |(index, mut way): (usize, Way<'a>)| {
            // Only the last branch keeps the location's own path match, and not even that one if the match is exact: an exact
            // match would win over the regular expressions of the earlier branches.
            let keeps_match = index + 1 == count && (count == 1 || !matches!(matched, PathMatch::Exact(_)));
            way.case.is_special |= index + 1 < count || way.place != place;
            Entry {
                matches: vec![if keeps_match {
                    matched.clone()
                } else {
                    PathMatch::RegularExpression(way.requested)
                }],
                start: self.entries[place].start.clone(),
                case: Some(way.case),
                ..self.entries[way.place].clone()
            }
        };
        done.into_iter().enumerate().map(entry).collect()
    }

    /// Executes one rewrite directive, and returns the resulting branches in the order in which their rules must be tried.
    fn advance(&mut self, mut way: Way<'a>) -> Vec<Way<'a>> {
        let Some(step) = way.left.iter_mut().find_map(|steps| steps.split_off_first()) else {
            self.end_steps(&mut way);
            return vec![way];
        };
        let (name, forks) = match step {
            Step::If { condition, body } => ("if", self.fork(&way, condition, body)),
            Step::Redirect { pattern, .. } | Step::Rewrite { pattern, .. } => {
                ("rewrite", self.fork_on_path(&way, pattern))
            }
            _ => {
                way.take(step);
                return vec![way];
            }
        };
        match forks {
            Ok(forks) => {
                let take = |(mut way, holds): (Way<'a>, bool)| {
                    if holds && !way.is_done {
                        way.take(step);
                    }
                    way
                };
                return forks.into_iter().map(take).collect();
            }
            // The same `rewrite` has just run. A second run yields no path that the first could not, so skipping
            // it evades no access check.
            Err(_) if way.case.steps.last().is_some_and(|(_, last)| last == step) => {
                way.change("a `rewrite` is applied once, even if its result matches it again");
            }
            Err(why) if self.options.waived.contains(name) => {
                way.change(format!("`{name}` is waived where {why}"))
            }
            Err(why) => way.refuse(format!(
                "`{name}` is not converted where {why}: change it, or replace it with routes and policies"
            )),
        }
        vec![way]
    }

    /// Continues the simulation after the last rewrite directive of a server or a location.
    fn end_steps(&mut self, way: &mut Way<'a>) {
        let entries = self.entries;
        let entry = &entries[way.place];
        if way.is_in_location && way.has_moved && !way.case.is_ended && entry.block.is_none() {
            // After the snippet, nginx runs the redirect annotations and `rewrite-target`. If one of them applies, the request
            // stays in this location although the snippet has changed its path.
            if fixed_redirect(&entry.location.source.annotations).is_some() {
                way.has_moved = false;
            } else if entry.location.target().is_some() {
                let Some(applies) = self.takes(&way.path, &entry.matches) else { return way.lose() };
                way.has_moved = !applies;
            }
        }
        if way.is_in_location && !way.has_moved {
            way.is_done = true;
            return;
        }
        if std::mem::take(&mut way.has_moved) {
            way.searches += 1;
            if way.searches > SEARCHES_OF_NGINX {
                return way.refuse(
                    "its rewrites form a cycle, for which nginx responds with 500: end one with `break`"
                        .into(),
                );
            }
            let Some(place) = self.locate(&way.path) else { return way.lose() };
            (way.place, way.captures) = (place, Captures::Unknown);
        }
        let entry = &entries[way.place];
        way.origin = match entry.block {
            Some((_, false)) => Origin { source: self.server.snippet_of, name: "server-snippet" },
            _ => Origin { source: entry.location.source, name: "configuration-snippet" },
        };
        (way.is_in_location, way.case.is_ended, way.case.branch) = (true, false, None);
        // Do not simulate a snippet with unsupported directives, since nginx might apply those before any
        // of its rewrite directives.
        let is_clear = |snippet: &&Snippet| {
            entry.obstacle.is_none()
                && (snippet.fix().is_none()
                    || (way.searches == 0 && snippet.steps.first() == Some(&Step::Internal)))
        };
        let snippet = snippet_of(self.server, entry).filter(is_clear);
        way.begin(snippet, &self.computed);
    }

    /// Returns the location of a rewritten path; `None` unless it is the same for all requests.
    fn locate(&mut self, path: &Path) -> Option<usize> {
        let entries = self.entries;
        for is_exact in [true, false] {
            for (place, entry) in entries.iter().enumerate() {
                for matched in
                    entry.matches.iter().filter(|matched| matches!(matched, PathMatch::Exact(_)) == is_exact)
                {
                    if self.takes(path, std::slice::from_ref(matched))? {
                        return Some(place);
                    }
                }
            }
        }
        None
    }

    /// Returns whether any of the matches accepts a rewritten path; `None` if that depends on the request.
    fn takes(&mut self, path: &Path, matches: &[PathMatch]) -> Option<bool> {
        let path = match path {
            Path::Requested => return None,
            Path::Fixed(path) => paths::quoted(path),
            Path::Rewritten(expression) => expression.clone(),
        };
        for matched in matches {
            match self.combiner.intersect(&path, &expression(matched)) {
                Overlap::Nothing => {}
                Overlap::Everything => return Some(true),
                Overlap::Part(_) | Overlap::Unknown => return None,
            }
        }
        Some(false)
    }
}

impl<'a> Way<'a> {
    fn begin(&mut self, snippet: Option<&'a Snippet>, computed: &BTreeSet<String>) {
        let Some(snippet) = snippet else { return };
        self.left = [&[], snippet.steps.as_slice()];
        for step in snippet.all_steps() {
            if let Step::Set { name, .. } = step
                && !computed.contains(name)
            {
                self.case.variables.declare(name);
            }
        }
        snippet.auth_variables.iter().for_each(|(name, _)| self.case.variables.declare(name));
    }

    /// Reports a difference from nginx for the requests of this branch.
    pub(super) fn change(&mut self, what: impl Into<String>) {
        let verdict = Verdict::Changed(what.into());
        if self.case.verdicts.iter().all(|(_, known)| *known != verdict) {
            self.case.verdicts.push((self.origin, verdict));
        }
    }

    fn refuse(&mut self, fix: String) {
        self.case.verdicts.push((self.origin, Verdict::Unsupported(fix)));
        (self.case.is_special, self.is_done) = (true, true);
    }

    fn lose(&mut self) {
        let fix = "the result of a `rewrite` does not always belong to one path of the host: give its target a longer fixed \
                   beginning, or end it with `break`";
        self.refuse(fix.into());
    }

    /// Executes a rewrite directive whose condition or pattern holds.
    pub(super) fn take(&mut self, step: &'a Step) {
        match step {
            Step::If { body, .. } => {
                self.left[0] = &body.steps;
                self.case.branch = self.is_in_location.then_some(&**body);
            }
            Step::Set { name, value } => {
                // A remaining `$1` is marked as unknown. nginx stores its current value, but later regular
                // expressions change what `$1` means.
                let value = variables::without_captures(&self.resolve(value));
                self.case.variables.set(name, value);
            }
            Step::Break => self.stop(Flag::Break),
            Step::Internal if self.path == Path::Requested => self.respond_with(404),
            Step::Internal => {}
            Step::Return { status, text } => {
                let mut text = self.resolve(text);
                if let Captures::OfPath { pattern, has_query } = &self.captures {
                    let reads_to_end =
                        [".*)", ".+)"].iter().any(|end| pattern.trim_end_matches('$').ends_with(end));
                    if *has_query && reads_to_end && text.ends_with(&format!("${}", paths::groups(pattern))) {
                        text += "$is_args$args";
                    }
                    self.case.pattern = Some(pattern.clone());
                }
                self.respond(Step::Return { status: *status, text });
            }
            Step::Redirect { pattern, target, status } => {
                let pattern =
                    if self.path == Path::Requested { paths::without_lookahead(pattern) } else { "^".into() };
                self.respond(Step::Redirect { pattern, target: self.resolve(target), status: *status });
            }
            Step::Rewrite { pattern, target, flag } => self.rewrite(pattern, target, *flag),
        }
    }

    fn rewrite(&mut self, pattern: &str, target: &str, flag: Flag) {
        // Unless the path is known, `$1` stays in the target. The generated filter fills it in from the
        // path after earlier rewrites.
        let target = if matches!(self.path, Path::Fixed(_)) {
            self.resolve(target)
        } else {
            self.case.variables.fill(target)
        };
        let path = target.split('?').next().unwrap_or_default();
        if path.contains('%') || path.contains("//") {
            return self.refuse("remove `%` and repeated slashes from the target of a `rewrite`".into());
        }
        self.path = if path.contains('$') {
            Path::Rewritten(variables::possible_paths(path))
        } else {
            Path::Fixed(path.into())
        };
        self.case.variables.forget_path();
        self.case
            .steps
            .push((self.origin, Step::Rewrite { pattern: paths::without_lookahead(pattern), target, flag }));
        (self.has_moved, self.captures) = (true, Captures::Unknown);
        if flag != Flag::None {
            self.stop(flag);
        }
    }

    /// Skips the remaining rewrite directives, as `break` and `last` do. In a `server` block, nginx then searches for a
    /// location with either flag.
    fn stop(&mut self, flag: Flag) {
        self.left = [&[], &[]];
        self.case.is_ended = true;
        self.has_moved &= flag == Flag::Last || !self.is_in_location;
    }

    /// Ends this branch of the simulation with a response of this status.
    pub(super) fn respond_with(&mut self, status: u16) {
        self.respond(Step::Return { status, text: String::new() });
    }

    fn respond(&mut self, step: Step) {
        self.case.steps = vec![(self.origin, step)];
        (self.case.is_ended, self.case.is_early, self.is_done) = (true, !self.is_in_location, true);
    }

    /// Replaces the variables, captures and `$uri` in a text by the values that are known at this point of the simulation.
    fn resolve(&self, text: &str) -> String {
        let text = self.case.variables.fill(text);
        let text = match &self.captures {
            Captures::Fixed(groups) => variables::with_captures(&text, groups),
            Captures::Unknown => variables::without_captures(&text),
            Captures::OfLocation | Captures::OfPath { .. } => text,
        };
        match &self.path {
            Path::Requested => text,
            Path::Fixed(path) => variables::with_path(&text, path),
            Path::Rewritten(_) => variables::with_path(&text, variables::LOST_PATH),
        }
    }
}
