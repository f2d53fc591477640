//! Finds the route rules that are unsafe, by themselves or because they undermine the access checks of another rule.

use std::collections::BTreeMap;
use std::fmt;
use std::mem::discriminant;

use postern_config::{
    BackendKey, Filter, HeaderMatch, Hostname, PathMatch, Protocol, RequestRedirect, RouteMatch, Scheme,
    ValueMatch,
};

use super::assign;
use super::ways::{Check, Way, Ways, path_text};
use crate::patterns;
use crate::risks::{ObjectRisk, Risk, RiskKind};

/// The most pairs of matches that are compared for one route. A match counts once for each listener and hostname.
const MAX_PAIRS: usize = 16_384;

/// A rule on one listener, together with its route.
#[derive(Clone, Copy)]
struct Rule<'a> {
    route: &'a Ways,
    way: &'a Way,
}

/// A match, for one of the route's own hostnames.
type Entry<'a> = (Option<&'a Hostname>, &'a RouteMatch);

/// Returns the warnings about a route's unsafe rules. Its rules are compared with each other, and with those of `others`.
pub(super) fn risks(route: &Ways, others: &[&Ways]) -> Vec<ObjectRisk> {
    let mut found = BTreeMap::new();
    // A rule has at most one risk of each kind at a Gateway.
    let mut add = |rule: Rule<'_>, risk: Option<Risk>| {
        if let Some(risk) = risk {
            found.entry((rule.way.gateway.clone(), rule.way.rule().index, risk.kind)).or_insert(risk);
        }
    };
    let is_ingress = |route: &Ways| route.name.key.is_converted();
    for rule in Rule::all(route).filter(|_| !is_ingress(route)) {
        add(rule, rule.pattern());
        add(rule, rule.redirect_loop());
        add(rule, rule.matched_header());
    }
    Rule::all(route).for_each(|rule| add(rule, rule.unwritten_header()));
    // Two Ingresses are not compared with each other: an open path in a second Ingress is the only way to exempt that path from
    // the annotations of the first, and so is intended.
    let others = [route]
        .into_iter()
        .chain(others.iter().copied())
        .filter(|other| !is_ingress(route) || !is_ingress(other));
    let others =
        others.flat_map(Rule::all).filter(|Rule { way, .. }| !way.checks.is_empty() || way.upgrades());
    let pairs = others
        .flat_map(|other| Rule::all(route).filter(|rule| rule.way.forwards()).map(move |rule| (rule, other)));
    let mut work = 0;
    for (rule, other) in pairs {
        work += rule.entries().count() * other.entries().count();
        if work > MAX_PAIRS {
            break;
        }
        add(rule, rule.bypass(other));
        if !is_ingress(route) {
            add(rule, rule.cleartext(other));
        }
    }
    let name = &route.name;
    found
        .into_iter()
        .map(|((gateway, ..), risk)| assign(name.kind.into(), &name.key, &gateway, risk))
        .collect()
}

impl fmt::Display for Rule<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.route.name;
        match name.key.ingress() {
            Some(ingress) => write!(f, "Ingress `{ingress}`"),
            None => write!(f, "rule {} of {} `{}`", self.way.rule().index, name.kind.as_str(), name.key),
        }
    }
}

impl<'a> Rule<'a> {
    fn all(route: &'a Ways) -> impl Iterator<Item = Self> {
        route.all.iter().map(move |way| Self { route, way })
    }

    fn entries(self) -> impl Iterator<Item = Entry<'a>> {
        self.way
            .hostnames()
            .flat_map(move |own| self.way.rule().matches.iter().map(move |wanted| (own, wanted)))
    }

    fn precedes(self, mine: Entry<'a>, other: Self, theirs: Entry<'a>) -> bool {
        self.route.rank(self.way, mine.0, mine.1) < other.route.rank(other.way, theirs.0, theirs.1)
    }

    /// Returns a warning whose text is the name of the rule, followed by `predicate`.
    fn risk(self, kind: RiskKind, predicate: &str, hint: &'static str) -> Risk {
        let index = self.way.rule().index;
        let subject =
            self.route.name.key.ingress().map_or_else(|| format!("rule {index}"), |_| "a path".into());
        Risk { path: format!("spec.rules[{index}]"), fact: format!("{subject} {predicate}"), hint, kind }
    }

    /// Finds a condition that matches less than it seems to.
    fn pattern(self) -> Option<Risk> {
        let found = patterns::of_rule(&self.way.rule().matches, self.way.filters())?;
        Some(self.risk(RiskKind::NarrowPattern, &found.predicate, found.hint))
    }

    /// Finds a redirect to HTTPS on a listener that already speaks it.
    fn redirect_loop(self) -> Option<Risk> {
        let way = self.way;
        let leads_back = |filter: &Filter| match filter {
            Filter::RequestRedirect(RequestRedirect {
                scheme: Some(Scheme::Https),
                path: None,
                hostname,
                port,
                ..
            }) => {
                // A redirect without a port leads to 443, which may be mapped to this listener's port. So it counts as leading
                // back here too, unless the route's parentRefs name a listener or a port.
                let is_same_port = port.unwrap_or(Scheme::Https.port()) == way.listener.port.number
                    || port.is_none() && self.route.takes_any_listener;
                is_same_port && (hostname.is_none() || way.hostnames().any(|own| way.hosts(own) == *hostname))
            }
            _ => false,
        };
        // A header such as X-Forwarded-Proto can differ in the next request.
        let loops = matches!(way.listener.protocol, Protocol::Https { .. })
            && way.rule().matches.iter().any(|wanted| wanted.headers.is_empty())
            && way.filters().any(leads_back);
        loops.then(|| {
            self.risk(
                RiskKind::RedirectLoop,
                &format!(
                    "redirects the HTTPS requests of listener `{}` to themselves, in a loop",
                    way.place().1
                ),
                "attach the redirect only to the HTTP listener, with `sectionName` in `parentRefs`",
            )
        })
    }

    /// Finds a match on a header that the rule's own policy writes after the rule is selected.
    fn matched_header(self) -> Option<Risk> {
        let (name, policy) = self.way.matched_header.as_ref()?;
        let predicate = format!(
            "matches the header `{name}`, which AccessPolicy `{policy}` writes only after the match, so its requests get 500"
        );
        let hint =
            "use `authorization` in the policy, or write the header with a `claims` filter of the listener";
        Some(self.risk(RiskKind::MatchedHeader, &predicate, hint))
    }

    /// Finds a policy with a rule on a header that another policy writes only later.
    fn unwritten_header(self) -> Option<Risk> {
        let (reader, obstacle) = self.way.early_reader.as_ref()?;
        Some(self.risk(
            RiskKind::UnwrittenHeader,
            &format!(
                "responds with 500 to the requests that AccessPolicy `{reader}` covers, in which {obstacle}"
            ),
            "move that rule into a policy with `additive: true` and the targets of the writer",
        ))
    }

    /// Returns how a message names a backend that the rule reaches.
    fn name_of(self, backend: &BackendKey) -> String {
        let role = if self.way.backends().any(|named| named == backend) { "" } else { "the standby " };
        format!("{role}{} `{}`", backend.kind, backend.object)
    }

    /// Returns a backend that this rule forwards or fails over to, and that is in the backendRefs of `other`.
    fn common_backend(self, other: Self) -> Option<&'a BackendKey> {
        self.way
            .reached()
            .find(|mine| other.way.backends().any(|theirs| theirs.without_filter() == mine.without_filter()))
    }

    /// Returns a warning if this rule takes precedence over a `redirect` to HTTPS, and so serves cleartext. A route that names
    /// its listeners is assumed to want that.
    fn cleartext(self, redirect: Self) -> Option<Risk> {
        let beats = |mine: Entry<'a>| {
            redirect.entries().any(|theirs| {
                covers_hosts(theirs.0, mine.0)
                    && covers_path(&theirs.1.path, &mine.1.path)
                    && self.precedes(mine, redirect, theirs)
            })
        };
        let is_cleartext = self.route.takes_any_listener
            && self.route.name != redirect.route.name
            && redirect.way.upgrades()
            && self.way.place() == redirect.way.place()
            && self.entries().any(beats);
        is_cleartext.then(|| {
            self.risk(
                RiskKind::Cleartext,
                &format!("serves cleartext on listener `{}`, because it takes precedence over the redirect to HTTPS in {redirect}", self.way.place().1),
                "name the listeners of this route with `sectionName` in `parentRefs`",
            )
        })
    }

    /// Returns a warning if this rule lacks an access check of the `protected` rule, and takes its requests or reaches its
    /// backend.
    fn bypass(self, protected: Self) -> Option<Risk> {
        let check = self.lacking(protected)?;
        let hint = match check {
            _ if self.route.name.key.is_converted() => "protect the Ingress too, or remove that path",
            Check::Policy(_) => {
                "let the policy target this whole route too, and list the public requests in its `exempt`"
            }
            _ => "protect both in the same way",
        };
        if self.takes_requests(protected) {
            return Some(self.risk(
                RiskKind::Bypass,
                &format!("takes requests of {protected} without {check}"),
                hint,
            ));
        }
        let backend =
            self.name_of(self.common_backend(protected).filter(|_| !self.is_public_part(protected))?);
        let listener = self.way.place().1;
        Some(self.risk(
            RiskKind::Bypass,
            &format!(
                "reaches {backend} on listener `{listener}` without {check}, which protects it in {protected}"
            ),
            hint,
        ))
    }

    /// Returns an access check that the `protected` rule has and this rule lacks. `None` if the difference looks intended: this
    /// rule has a different check or replaces a policy, or it only matches CORS preflights.
    fn lacking(self, protected: Self) -> Option<&'a Check> {
        let (mine, theirs) = (&self.way.checks, &protected.way.checks);
        let is_decided = self.way.replaces && !protected.way.replaces
            || mine.iter().any(|check| theirs.binary_search(check).is_err());
        let is_for_preflights =
            self.way.rule().matches.iter().all(|wanted| wanted.method.as_deref() == Some("OPTIONS"));
        theirs
            .iter()
            .find(|check| mine.binary_search(check).is_err())
            .filter(|_| !is_decided && !is_for_preflights)
    }

    /// Returns whether this rule gets requests that `other` matches too, by taking precedence on the same listener, hosts and
    /// path.
    fn takes_requests(self, other: Self) -> bool {
        let takes = |mine: Entry<'a>, theirs: Entry<'a>| {
            let (wanted, protected) = (mine.1, theirs.1);
            // Rules of one route that differ by method are deliberate, as when everyone may read and only some may write.
            let is_split_by_method = self.route.name == other.route.name
                && wanted.method != protected.method
                && wanted.headers.is_empty()
                && wanted.query.is_empty();
            is_same_path(&wanted.path, &protected.path)
                && !is_split_by_method
                && self.precedes(mine, other, theirs)
                && self.way.hosts(mine.0) == other.way.hosts(theirs.0)
                && !exclude_each_other(wanted, protected)
        };
        self.way.place() == other.way.place()
            && self.entries().any(|mine| other.entries().any(|theirs| takes(mine, theirs)))
    }

    /// Returns whether this rule is meant to be the public part of an application, as `/` is beside a `protected` rule for
    /// `/admin`. Their common backend is then no reason for a warning.
    fn is_public_part(self, protected: Self) -> bool {
        let is_same_route = self.route.name == protected.route.name;
        if is_same_route && self.way.gateway != protected.way.gateway {
            // One route on two Gateways may be protected differently on purpose, as with an internal and a public Gateway.
            return true;
        }
        let is_here = |rule: &Self| {
            rule.way.rule().index == protected.way.rule().index && rule.way.place() == self.way.place()
        };
        let Some(protected) =
            Rule::all(protected.route).filter(is_here).find(|here| self.lacking(*here).is_some())
        else {
            return false;
        };
        if self.rewrites().next().is_some() && !self.rewrites().eq(protected.rewrites()) {
            return false;
        }
        let yields = |mine: Entry<'a>| {
            protected.entries().any(|theirs| {
                covers_path(&mine.1.path, &theirs.1.path)
                    && protected.precedes(theirs, self, mine)
                    && self.way.hosts(mine.0) == protected.way.hosts(theirs.0)
            })
        };
        let matches = &self.way.rule().matches;
        is_same_route || self.way.hostnames().all(|own| matches.iter().any(|wanted| yields((own, wanted))))
    }

    /// Returns the filters that change the path, and so can lead to a protected one.
    fn rewrites(self) -> impl Iterator<Item = &'a Filter> {
        self.way.filters().filter(|filter| match filter {
            Filter::UrlRewrite(rewrite) => rewrite.path.is_some(),
            other => matches!(other, Filter::RegexRewrite(_)),
        })
    }
}

fn covers_hosts(wide: Option<&Hostname>, narrow: Option<&Hostname>) -> bool {
    wide.is_none_or(|wide| narrow.is_some_and(|narrow| wide.intersect(narrow).as_ref() == Some(narrow)))
}

fn is_same_path(one: &PathMatch, other: &PathMatch) -> bool {
    discriminant(one) == discriminant(other) && path_text(one) == path_text(other)
}

pub(super) fn covers_path(wide: &PathMatch, narrow: &PathMatch) -> bool {
    let PathMatch::PathPrefix(_) = wide else { return is_same_path(wide, narrow) };
    let prefix = path_text(wide);
    prefix.is_empty()
        || path_text(narrow).strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns whether no request can have the method, the headers and the query of both matches.
fn exclude_each_other(one: &RouteMatch, other: &RouteMatch) -> bool {
    let contradict = |one: &HeaderMatch, other: &HeaderMatch| {
        one.name == other.name
            && matches!((&one.value, &other.value), (ValueMatch::Exact(left), ValueMatch::Exact(right)) if left != right)
    };
    let any_contradict = |left: &[HeaderMatch], right: &[HeaderMatch]| {
        left.iter().any(|one| right.iter().any(|other| contradict(one, other)))
    };
    one.method.as_ref().zip(other.method.as_ref()).is_some_and(|(left, right)| left != right)
        || any_contradict(&one.headers, &other.headers)
        || any_contradict(&one.query, &other.query)
}
