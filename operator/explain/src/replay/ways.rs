//! Tries each way in which a logged request can have arrived, since many logs lack the host or the scheme.

use postern_config::{RouteName, RouteRule, Scheme, routing};
use postern_dataplane::dry_run::replay::{Attempt, Evidence, Field, Moment, Outcome, RuleRef};
use smol_str::SmolStr;

use super::gateways::{self, Gateway, Run};
use super::judge::{Earlier, explains, judge};
use super::names::Names;
use super::pairs::Pairs;
use super::past::{Likeness, Past};
use super::rewrites::{Originals, Rewrites};
use super::rewriting::RewritingHosts;
use super::written::WrittenHeaders;
use crate::input::{GatewayError, Input};
use crate::logs::{Proxy, Record};

const HOST: Field = Field::Named("host");
const ORIGINAL: Field = Field::Named("original URL");

/// What the user knows about the requests of a log.
#[derive(Clone, Debug, Default)]
pub struct Given {
    /// The host of the lines that lack a host.
    pub host: Option<String>,
    /// The scheme of the lines that lack a scheme.
    pub scheme: Option<Scheme>,
    /// The listener port of all lines.
    pub port: Option<u16>,
}

/// The new manifests, and the old manifests if they are known.
pub(super) struct Versions<'i> {
    new: Vec<Gateway<'i>>,
    old: Option<Vec<Gateway<'i>>>,
    names: Names,
    rewrites: Rewrites<'i>,
    /// The hosts whose old rules rewrite paths, or match on more than path and method.
    intricate: RewritingHosts<'i>,
    pairs: Pairs,
    written: WrittenHeaders,
    given: Given,
    /// Whether each request is always run under the old manifests too. Otherwise that is skipped where it cannot change the
    /// verdict.
    pub(super) needs_old_runs: bool,
}

/// One host and scheme that a request can have had.
pub(super) struct Way<'a> {
    pub(super) attempt: Attempt<'a>,
    pub(super) old: Option<Run<'a>>,
    /// Whether the result under the old manifests fits the log.
    is_explained: bool,
    pub(super) new: Run<'a>,
    pub(super) likeness: Likeness,
}

/// How the replayed outcome of one log line compares with the logged outcome.
pub(super) struct Finding<'a> {
    pub(super) past: &'a Past<'a>,
    pub(super) likeness: Likeness,
    /// The hosts and schemes that were tried: different outcomes first, then undecided. Among equals, one with a rule is first.
    pub(super) ways: &'a [Way<'a>],
    /// The rule that the line names, if the client's request cannot be reconstructed.
    pub(super) logged_rule: Option<(&'a RouteName, usize)>,
}

impl<'i> Versions<'i> {
    pub(super) fn new(new: &'i Input, old: Option<&'i Input>, given: Given) -> Result<Self, GatewayError> {
        Ok(Self {
            new: gateways::compile(new)?,
            old: old.map(gateways::compile).transpose()?,
            names: Names::new(old.unwrap_or(new), new),
            rewrites: Rewrites::new(old, new),
            intricate: old
                .map(|old| RewritingHosts::or_with(old, reads_headers_or_query))
                .unwrap_or_default(),
            pairs: Pairs::default(),
            written: WrittenHeaders::new(old.unwrap_or(new)),
            given,
            needs_old_runs: false,
        })
    }

    /// Replays a log line, and calls `found` with how the outcome compares with the logged one.
    pub(super) fn examine(&self, record: &Record<'_>, moment: Moment, found: &mut dyn FnMut(&Finding<'_>)) {
        let Some(Originals { records, are_all, rule }) = self.rewrites.undo(record) else {
            return self.examine_as_sent(
                self.written.remove_from(record).as_ref().unwrap_or(record),
                moment,
                found,
            );
        };
        let Some((first, others)) = records.split_first() else {
            let past = &Past::new(record, &self.names);
            return found(&Finding {
                past,
                likeness: Likeness::Lacks(ORIGINAL),
                ways: &[],
                logged_rule: rule,
            });
        };
        let mut of_others = Vec::new();
        for other in others {
            self.examine_as_sent(other, Moment::Uncounted, &mut |finding| {
                of_others.push(finding.likeness.clone())
            });
        }
        self.examine_as_sent(first, moment, &mut |finding| {
            let agree = of_others.iter().all(|other| other.agrees_with(&finding.likeness));
            match agree && (are_all || finding.likeness != Likeness::Same) {
                true => found(finding),
                false => found(&Finding { likeness: Likeness::Lacks(ORIGINAL), ..*finding }),
            }
        });
    }

    fn examine_as_sent(&self, record: &Record<'_>, moment: Moment, found: &mut dyn FnMut(&Finding<'_>)) {
        let past = &Past::new(record, &self.names);
        let Some(evidence) = Evidence::new(record) else {
            return found(&Finding {
                past,
                likeness: Likeness::Lacks(Field::Named("method")),
                ways: &[],
                logged_rule: None,
            });
        };
        let logged = record
            .host
            .as_deref()
            .or(self.given.host.as_deref())
            .map(|host| SmolStr::new(routing::host(host)));
        let (hosts, are_all) = match &logged {
            Some(host) => (std::slice::from_ref(host), true),
            None => self.names.hosts(record.backend.value().map(|name| &**name)),
        };
        let mut ways = self.ways(past, &evidence, hosts);
        self.judge(&mut ways, past, &evidence, moment);
        ways.sort_by_key(|way| {
            (way.new.decision.rule.is_none(), way.new.decision.outcome == Outcome::Closed)
        });
        let mut likeness = agreement(&ways);
        // If the log lacks the host and there are no old manifests, only the hosts that lead to the logged backend in the new
        // manifests were tried. That can prove that the request no longer reaches the backend, but any other result depends on
        // the unknown host.
        let is_lost = likeness.differs() && past.was_forwarded == Some(true);
        if !are_all && self.old.is_none() && !is_lost {
            likeness = Likeness::Lacks(HOST);
        }
        ways.sort_by_key(|way| (!way.likeness.differs(), way.likeness == Likeness::Same));
        found(&Finding { past, likeness, ways: &ways, logged_rule: None });
    }

    /// Returns the combinations of host and scheme that a logged request may have had: those that give the logged outcome under
    /// the old manifests, or else all with which a client could connect.
    fn ways<'a>(&'a self, past: &Past<'_>, evidence: &Evidence<'_>, hosts: &'a [SmolStr]) -> Vec<Way<'a>> {
        let record = past.record;
        let of_port = || {
            [Scheme::Http, Scheme::Https]
                .into_iter()
                .find(|scheme| listener_port(record) == Some(scheme.port()))
        };
        let logged = record.https.map(|https| if https { Scheme::Https } else { Scheme::Http });
        let known = logged.or(self.given.scheme).or_else(of_port);
        let schemes = [Scheme::Https, Scheme::Http].into_iter();
        let attempts =
            schemes.filter(|scheme| known.is_none_or(|known| known == *scheme)).flat_map(|scheme| {
                let port = self.port(record, scheme);
                hosts.iter().map(move |host| Attempt {
                    host,
                    scheme,
                    port,
                    backend_ref: 0,
                    moment: Moment::Uncounted,
                })
            });
        if let Some(attempt) = self.only_open(attempts.clone()) {
            return vec![Way::new(attempt)];
        }
        let (mut ways, mut best) = (Vec::with_capacity(1), (false, false));
        for mut way in attempts.map(Way::new) {
            self.run_old(&mut way, past, evidence);
            let fit = (
                way.is_explained,
                way.old.as_ref().is_some_and(|old| old.decision.outcome != Outcome::Closed),
            );
            if fit > best {
                best = fit;
                ways.clear();
            }
            if fit == best {
                ways.push(way);
            }
        }
        ways
    }

    /// Returns the one combination of host, port and scheme among `attempts` with which a client could connect to the old
    /// listeners; `None` unless there is exactly one.
    fn only_open<'a>(&self, attempts: impl Iterator<Item = Attempt<'a>>) -> Option<Attempt<'a>> {
        let (old, mut only) = (self.old.as_ref()?, None);
        for attempt in attempts {
            if gateways::is_open(old, &attempt)? && only.replace(attempt).is_some() {
                return None;
            }
        }
        only
    }

    fn run_old<'a>(&'a self, way: &mut Way<'a>, past: &Past<'_>, evidence: &Evidence<'_>) {
        way.old = self.old.as_ref().map(|old| gateways::run(old, evidence, &way.attempt));
        way.is_explained = way.old.as_ref().is_some_and(|old| explains(past, old));
    }

    /// Returns whether the outcome is certainly unchanged, so that the request need not be run under the old manifests: it
    /// reaches the logged backend without a rewrite, and its old rule is equivalent to the new rule.
    fn is_confirmed(&self, way: &Way<'_>, evidence: &Evidence<'_>) -> bool {
        let Way { attempt, new, .. } = way;
        let select = || gateways::select(self.old.as_ref()?, evidence, attempt);
        way.likeness == Likeness::Same
            && new.elsewhere.is_empty()
            && new.outcomes().all(|outcome| matches!(outcome, Outcome::Forward { target: None, .. }))
            && !self.intricate.may_have(Some(attempt.host))
            && select().is_some_and(|old| self.pairs.is_same(&old, new, attempt.host))
    }

    /// Returns the listener port of a line. Most proxies log their container's port, which counts only if a listener has it.
    fn port(&self, record: &Record<'_>, scheme: Scheme) -> u16 {
        let mut gateways = self.new.iter().chain(self.old.iter().flatten());
        let served = record.port.filter(|port| gateways.any(|gateway| gateway.serves(*port, scheme)));
        self.given.port.or(served).or_else(|| listener_port(record)).unwrap_or(scheme.port())
    }

    /// Runs a request under the new manifests with each host and scheme that it may have had, and compares the outcomes with the
    /// log. Rate limits count the request only once, in the first of these runs that meets a limit.
    fn judge<'a>(&'a self, ways: &mut [Way<'a>], past: &Past<'_>, evidence: &Evidence<'_>, moment: Moment) {
        let mut counted: Option<(Attempt<'a>, Option<u32>, Likeness)> = None;
        for way in ways {
            let moment = if counted.is_some() { Moment::Uncounted } else { moment };
            way.new = gateways::run(&self.new, evidence, &Attempt { moment, ..way.attempt });
            way.judge(past, evidence, &self.pairs);
            if way.old.is_none()
                && self.old.is_some()
                && (self.needs_old_runs || !self.is_confirmed(way, evidence))
            {
                self.run_old(way, past, evidence);
                way.judge(past, evidence, &self.pairs);
            }
            let rule = way.new.decision.rule.as_ref().map(RuleRef::id);
            match &counted {
                _ if !way.new.decision.is_limited => {}
                None => counted = Some((way.attempt, rule, way.likeness.clone())),
                Some(_) if way.likeness != Likeness::Same => {}
                Some((_, first, likeness)) if *first == rule => way.likeness = likeness.clone(),
                Some((first, ..)) => way.likeness = Likeness::Lacks(telling_apart(first, &way.attempt)),
            }
        }
    }
}

impl<'a> Way<'a> {
    fn new(attempt: Attempt<'a>) -> Self {
        Self { attempt, old: None, is_explained: false, new: Run::default(), likeness: Likeness::Same }
    }

    fn judge(&mut self, past: &Past<'_>, evidence: &Evidence<'_>, pairs: &Pairs) {
        let (is_explained, host) = (self.is_explained, self.attempt.host);
        let earlier = self.old.as_ref().map(|run| Earlier { run, is_explained, pairs, host });
        self.likeness = judge(past, &evidence.target, &self.new, earlier.as_ref());
    }
}

fn reads_headers_or_query(rule: &RouteRule) -> bool {
    rule.matches.iter().any(|wanted| !wanted.headers.is_empty() || !wanted.query.is_empty())
}

/// Returns the port of the listener, if the log shows it. Envoy Gateway adds 10,000 to a privileged port.
fn listener_port(record: &Record<'_>) -> Option<u16> {
    let is_of_envoy_gateway = || {
        record
            .route
            .value()
            .is_some_and(|route| route.starts_with("httproute/") || route.starts_with("grpcroute/"))
    };
    match (record.proxy, record.port?) {
        (Proxy::Postern, port) => Some(port),
        (Proxy::Envoy, port @ 10_001..=11_023) => Some(port - 10_000),
        (Proxy::Envoy, port) if is_of_envoy_gateway() => Some(port),
        _ => None,
    }
}

fn agreement(ways: &[Way<'_>]) -> Likeness {
    let Some(first) = ways.first() else { return Likeness::Lacks(HOST) };
    match ways.iter().find(|way| !way.likeness.agrees_with(&first.likeness)) {
        Some(other) => Likeness::Lacks(telling_apart(&first.attempt, &other.attempt)),
        None => first.likeness.clone(),
    }
}

fn telling_apart(first: &Attempt<'_>, second: &Attempt<'_>) -> Field {
    if first.host == second.host { Field::Named("scheme") } else { HOST }
}
