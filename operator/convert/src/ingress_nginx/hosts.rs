//! Makes the HTTPRoute rules of each host, and reports the differences from ingress-nginx that do not depend on annotations.

use postern_config::routing::MAX_TEXT;
use postern_config::{Hostname, ObjectKey, PathMatch};

use super::annotations::PREFIX;
use super::behavior::{self, Draft, Filter};
use super::gateway::connections::allows_long_headers;
use super::matches::{self, Entry};
use super::objects::{Objects, section};
use super::proof::{Served, differences};
use super::report::Report;
use super::rules::{Action, Actions, Rule};
use super::servers::{Location, MAX_ALIAS_PATHS, MAX_ALIASES, Server};
use super::{Cluster, Options, Target, Verdict, paths};

/// The options, cluster objects and outputs that the conversions of all Ingress hosts share.
struct Hosts<'a, 'o> {
    options: &'a Options,
    cluster: &'a dyn Cluster,
    objects: &'o mut Objects<'a>,
    report: &'o mut Report,
}

/// The HTTPRoute rules that are generated for one host.
#[derive(Default)]
struct Rules<'a> {
    /// The rules that nginx applies before the locations, with and without TLS.
    first: Vec<Rule<'a>>,
    https: Vec<Rule<'a>>,
    http: Vec<Rule<'a>>,
}

/// Removes and reports the hosts that are not valid listener hostnames. They would make the Gateway invalid for all other hosts.
pub(super) fn retain_valid(servers: &mut Vec<Server<'_>>, report: &mut Report) {
    servers.retain(|server| {
        let Some(Err(why)) = (!server.host.is_empty()).then(|| server.host.parse::<Hostname>()) else {
            return true;
        };
        for source in server.locations.iter().map(|location| location.source).chain([server.first]) {
            report.add(
                &source.key,
                &server.subject(),
                Verdict::Unsupported(format!("it is left out: {why}")),
            );
        }
        false
    });
}

/// Generates the objects for all Ingress hosts, and reports whether the settings of their paths are supported.
pub(super) fn add_all<'a>(
    servers: &[Server<'_>],
    options: &'a Options,
    cluster: &'a dyn Cluster,
    objects: &mut Objects<'a>,
    report: &mut Report,
) {
    let has_catch_all = servers.iter().any(|server| server.host.is_empty());
    objects.add_listeners(servers, report);
    let mut hosts = Hosts { options, cluster, objects, report };
    for server in servers {
        hosts.add(server);
        report_differences(server, options, has_catch_all, hosts.report);
    }
}

impl Hosts<'_, '_> {
    fn add(&mut self, server: &Server<'_>) {
        let fallback = Location::for_all_others(server.snippet_of);
        if let Some(host) = &server.redirects_to {
            let mut draft = Draft::new((self.options, self.cluster), server, &fallback, false);
            let policies = behavior::of_early_redirect(&mut draft);
            let action = Action { policies, ..Action::of(behavior::to_other_host(host, self.options)) };
            let rules = [Rule { source: server.first, paths: Vec::new(), action }];
            self.report.add(&server.first.key, &format!("{PREFIX}from-to-www-redirect"), Verdict::Kept);
            return self.objects.add_routes(server, &rules, None);
        }
        let simplifies = self.options.is_portable
            && server.has_expressions
            && !behavior::may_divide(server)
            && self.is_unprotected(server);
        let entries = matches::entries(server, &fallback, self.options, simplifies);
        self.objects.locate(server, &entries);
        let mut rules = Rules::default();
        if let Some(location) = &server.start {
            let mut draft = Draft::new((self.options, self.cluster), server, location, false);
            // The locations already report any problems with the headers, so the report of this conversion is dropped.
            let mut early = Draft::new((self.options, self.cluster), server, location, false);
            let policies = behavior::of_early_redirect(&mut early);
            let rule = |filter| Rule {
                source: location.source,
                paths: vec![PathMatch::Exact("/".into())],
                action: Action { policies, ..Action::of(filter) },
            };
            rules.first.extend(behavior::app_root(&mut draft).map(rule));
            self.report.merge(draft.report);
        }
        let mut compared = Vec::new();
        for entry in &entries {
            let is_simplified = simplifies && matches!(entry.matches[..], [PathMatch::PathPrefix(_)]);
            let Some(actions) = self.actions(server, entry, is_simplified) else {
                continue;
            };
            compared.extend(simplifies.then(|| (entry, actions.https.clone())));
            // Of two equal matches, the second gets no request, so it is dropped.
            let taken: Vec<&PathMatch> =
                rules.first.iter().chain(&rules.https).flat_map(|rule| &rule.paths).collect();
            let mut paths: Vec<PathMatch> = entry
                .matches
                .iter()
                .filter(|it| !taken.iter().any(|other| paths::is_same(other, it)))
                .cloned()
                .collect();
            // The prefix `/a` is dropped above if `/a/` came first, since both are the same match in an HTTPRoute. But nginx
            // still gives the path `/a` itself to this location, so add an exact match.
            if let ([], [PathMatch::PathPrefix(path)]) = (&paths[..], &entry.matches[..]) {
                let exact = PathMatch::Exact(path.clone());
                paths.extend((!path.ends_with('/') && !taken.contains(&&exact)).then_some(exact));
            }
            if !paths.is_empty() {
                let rule = |action| Rule { source: entry.location.source, paths: paths.clone(), action };
                if entry.adds_slash && !entry.is_special() && matches!(paths[..], [PathMatch::Exact(_)]) {
                    rules.first.extend(actions.https.into_iter().map(rule));
                } else {
                    rules.https.extend(actions.https.into_iter().map(rule));
                    rules.http.extend(actions.http.into_iter().map(rule));
                }
            }
        }
        if simplifies {
            report_simplification(server, &compared, self.report);
        }
        self.add_rules(server, rules);
    }

    /// Returns whether `ssl-passthrough` may be applied to a host. Passed-through connections skip all access checks, as they do
    /// in ingress-nginx, so a host with checks needs `passthrough_skips_guards`.
    fn may_pass_through(&self, server: &Server<'_>) -> bool {
        let is_open = self.is_unprotected(server) && server.clients_of.is_none();
        is_open || self.options.passthrough_skips_guards
    }

    /// Returns whether no location of a host has an access check. Only then is it safe to simplify the host's regular expressions
    /// to prefixes, which can send a request to another location.
    fn is_unprotected(&self, server: &Server<'_>) -> bool {
        let has_blocks =
            |location: &Location<'_>| location.source.snippet.iter().any(|it| !it.blocks.is_empty());
        let is_open = |location: &Location<'_>| {
            let mut draft = Draft::new((self.options, self.cluster), server, location, false);
            behavior::of_location(&mut draft);
            let refuses = matches!(draft.response, Some(Filter::Own("response", _)));
            draft.policies.access.is_empty()
                && draft.policies.limits.is_none()
                && draft.report.obstacles().is_empty()
                && !refuses
        };
        server.snippet().iter().all(|it| it.blocks.is_empty())
            && server.locations.iter().all(|location| !has_blocks(location) && is_open(location))
    }

    /// Returns the conditions, filters and backends for the rules of an nginx location; `None` if it needs no rule.
    fn actions<'s>(
        &mut self,
        server: &'s Server<'s>,
        entry: &Entry<'s>,
        is_simplified: bool,
    ) -> Option<Actions> {
        let (options, location) = (self.options, entry.location);
        let mut draft = Draft::new((options, self.cluster), server, location, is_simplified);
        draft.case = entry.case.clone();
        match entry.block {
            // The location of ingress-nginx's default backend has no Ingress whose annotations would apply.
            None if server.host.is_empty() && location.is_default => behavior::of_default_backend(&mut draft),
            Some((block, is_nested)) => behavior::of_block(&mut draft, block, is_nested),
            None if entry.adds_slash => behavior::of_slash_redirect(&mut draft),
            None => behavior::of_location(&mut draft),
        }
        if let Some(fix) = &entry.obstacle {
            draft.judge_part("path", Verdict::Unsupported(fix.clone()));
        }
        let trusts_proxies = options.skips_redirects() || !server.serves_https(options);
        let is_vacant =
            entry.block.is_none() && location.backend.is_none() && options.default_backend.is_none();
        let is_cors = |filter: &Filter| matches!(filter, Filter::Standard(it) if it["type"] == "CORS");
        // For a path that no Ingress has, nginx applies the access checks and headers of the host's first Ingress before it
        // responds with 404. Doing the same takes a rule.
        let is_exact =
            options.mode.replaces_nginx && !server.host.is_empty() && draft.report.obstacles().is_empty();
        let needs_rule = entry.obstacle.is_some() || entry.is_special() || is_exact;
        if is_vacant && !needs_rule && draft.response.is_none() && draft.redirects.iter().all(is_cors) {
            // No rule is needed for the 404, unless a catch-all Ingress would get the request instead.
            let isolates = matches!(options.target, Target::Live { has_catch_all: true, .. });
            let https: Vec<Action> =
                isolates.then(|| Action::of(behavior::not_found())).into_iter().collect();
            let redirect = draft.to_https.filter(|_| server.serves_https(options)).map(|filter| {
                let forwarded =
                    trusts_proxies.then(|| Action::of(behavior::not_found()).if_forwarded_by_https());
                forwarded.into_iter().chain([Action::of(filter)]).collect()
            });
            let http = redirect.unwrap_or_else(|| https.clone());
            return (!http.is_empty()).then_some(Actions { https, http });
        }
        let mut actions = Actions::new(&draft, trusts_proxies);
        if draft.report.obstacles().is_empty() {
            let all = actions.https.iter().chain(&actions.http);
            match self.objects.admit(location.source, &entry.matches, all, &draft.needs) {
                Ok(changes) => {
                    changes.into_iter().for_each(|what| draft.judge_part("backend", Verdict::Changed(what)))
                }
                Err(fix) => {
                    draft.judge_part("rule", Verdict::Unsupported(fix));
                    actions = Actions::new(&draft, trusts_proxies);
                }
            }
        }
        report_long_headers(&mut draft, &actions);
        if entry.block.is_none()
            && !entry.is_special()
            && location.is_root()
            && server.passthrough_of.is_some()
        {
            let backends =
                if draft.report.obstacles().is_empty() { draft.main_backend.as_slice() } else { &[] };
            let backends = if self.may_pass_through(server) { backends } else { &[] };
            self.objects.add_passthrough(server, location.source, backends, self.report);
        }
        self.report.merge(draft.report);
        Some(actions)
    }

    /// Adds the routes of a host. Requests without TLS get routes of their own only if some are redirected.
    fn add_rules(&mut self, server: &Server<'_>, Rules { first, https, mut http }: Rules<'_>) {
        let is_same =
            |(one, other): (&Rule<'_>, &Rule<'_>)| (&one.paths, &one.action) == (&other.paths, &other.action);
        if https.len() == http.len() && https.iter().zip(&http).all(is_same) {
            return self.objects.add_routes(server, &Vec::from_iter(first.into_iter().chain(https)), None);
        }
        // One cleartext rule is enough if all paths get the same redirect. The catch-all rule for paths that no Ingress has
        // counts as the same even without the policies of the others.
        let is_alike = |one: &Rule<'_>, other: &Rule<'_>| {
            let is_vacant = other.action.policies.traffic.is_empty() && other.paths == [PathMatch::default()];
            one.action == other.action || (is_vacant && one.action.filters == other.action.filters)
        };
        let takes_all = http.iter().any(|rule| rule.paths == [PathMatch::default()]);
        // Keep a redirect rule for each path if logs and metrics have to name the Ingress path, as those of ingress-nginx do.
        let names_paths = self.options.mode.names_origins && http.len() > 1;
        if takes_all && !names_paths && http.iter().all(|rule| is_alike(&http[0], rule)) {
            http.truncate(1);
            http.iter_mut().for_each(|rule| rule.paths.clear());
        }
        let https = Vec::from_iter(first.iter().cloned().chain(https));
        self.objects.add_routes(server, &https, Some(&Vec::from_iter(first.into_iter().chain(http))));
    }
}

/// Reports the headers that a rule reads with a regular expression, where the ConfigMap lets them be too long for that.
fn report_long_headers(draft: &mut Draft<'_>, actions: &Actions) {
    if !allows_long_headers(draft.options) {
        return;
    }
    let read = actions
        .https
        .iter()
        .flat_map(|action| &action.headers)
        .filter(|it| it["type"] == "RegularExpression");
    for name in read
        .map(|header| crate::json::text(&header["name"]))
        .filter(|name| !name.eq_ignore_ascii_case("host"))
    {
        let what = format!(
            "a request with more than {} KiB in `{name}` gets 431, because a canary or a snippet reads that header",
            MAX_TEXT >> 10
        );
        draft.judge_part("long headers", Verdict::Changed(what));
    }
}

fn report_differences(server: &Server<'_>, options: &Options, has_catch_all: bool, report: &mut Report) {
    if let Some(source) = server.alias_of {
        let what = if server.serves_https(options) {
            "spec.tls does not list the alias, which is redirected to HTTPS even if the host's certificate lacks it: add it"
        } else {
            "spec.tls does not list the alias, so it does not get the host's certificate, but is redirected to HTTPS: add it"
        };
        let is_unlisted = server.has_tls && server.secret.is_none();
        let verdict = if is_unlisted { Verdict::Changed(what.into()) } else { Verdict::Kept };
        report.add(&source.key, &format!("{PREFIX}server-alias"), verdict);
    }
    if let Some(source) = server.has_too_many_aliases {
        let what = format!(
            "no alias is served: use at most {MAX_ALIASES}, with at most {MAX_ALIAS_PATHS} paths in all"
        );
        report.add(&source.key, &format!("{PREFIX}server-alias"), Verdict::Changed(what));
    }
    for source in server.locations.iter().map(|location| location.source) {
        let (_, patterns) = source.aliases();
        if !patterns.is_empty() {
            let what = format!(
                "{} is not served: use plain hostnames, not regular expressions",
                patterns.join(", ")
            );
            report.add(&source.key, &format!("{PREFIX}server-alias"), Verdict::Changed(what));
        }
    }
    report_partial_exemptions(server, options, report);
    let mut change =
        |what: &str| report.add(&server.source().key, &server.subject(), Verdict::Changed(what.into()));
    if server.host.starts_with("*.") && server.alias_of.is_none() {
        if options.is_portable {
            change("the wildcard now also matches nested subdomains");
        } else if has_catch_all && options.mode.writes_manifests {
            change("nested subdomains get 404 instead of the paths for all other hosts");
        }
    }
    // ingress-nginx serves every host over HTTPS, even without `spec.tls`.
    if !server.serves_https(options) {
        change(
            "it is no longer served over HTTPS, because it relied on the default certificate of ingress-nginx: pass that with \
             --default-certificate, or add a secretName for the host in spec.tls",
        );
    }
}

/// Reports a prefix such as `/a` if `no-auth-locations` or `no-tls-redirect-locations` lists `/a/`. ingress-nginx exempts the
/// paths below `/a`, because it writes their location as `/a/`. In Postern, they stay protected.
fn report_partial_exemptions(server: &Server<'_>, options: &Options, report: &mut Report) {
    let keys = ["no-auth-locations", "no-tls-redirect-locations"];
    for key in keys.into_iter().filter(|key| options.config_map.contains_key(*key)) {
        for location in server.locations.iter().filter(|location| location.has_slash_added()) {
            let path = &location.path;
            if options.exempts(key, &format!("{path}/")) && !options.exempts(key, path) {
                let what = format!("`{key}` does not exempt the requests below {path}: add the path {path}/");
                report.add(&location.source.key, &server.subject(), Verdict::Changed(what));
            }
        }
    }
}

/// Reports the requests that simplified prefix matches send to another location than ingress-nginx's regular expressions do.
fn report_simplification(server: &Server<'_>, entries: &[(&Entry<'_>, Vec<Action>)], report: &mut Report) {
    let mut changes = Vec::new();
    let is_narrower = |matched: &PathMatch| matches!(matched, PathMatch::PathPrefix(it) if it != "/");
    if entries.iter().any(|(entry, _)| entry.matches.iter().any(is_narrower)) {
        changes.push(
            "ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole \
             path segments"
                .to_owned(),
        );
    }
    // Skip the locations that could not be converted. They have been reported, and respond with 500.
    let known = entries.iter().filter(|(entry, actions)| entry.obstacle.is_none() && !actions.is_empty());
    let served = known.filter_map(|(entry, actions)| {
        let key = &entry.location.source.key;
        Some(Served {
            path: &entry.location.path,
            matched: entry.matches.first()?,
            route: ObjectKey::new(&*key.namespace, section(&key.name, server)),
            answer: entries.iter().position(|(_, other)| other == actions)?,
        })
    });
    let host =
        if server.host.is_empty() { "other.example".into() } else { server.host.replace('*', "other") };
    changes.extend(differences(&host, &served.collect::<Vec<_>>()));
    changes
        .into_iter()
        .for_each(|what| report.add(&server.source().key, &server.subject(), Verdict::Changed(what)));
}
