//! Finds the requests that one rule takes, while a backend could read their path as one of another rule.

use super::budget::Budget;
use super::candidate::PathCondition;
use super::readings::{self, Decoding, Readings};
use super::scan::Scan;
use super::{Candidate, ListenerTable, Rank, Request, Rule};
use crate::{AttachedLimits, Filter, RuleAction};

impl<A> ListenerTable<A> {
    /// Returns whether a server could read the path of a request as one that another rule takes than the one that was selected, or
    /// none. The client would get past what that rule demands. Does not allocate for ordinary requests.
    ///
    /// The readings with other segments together have the budget of one request, and so have the decoded ones. A path counts as
    /// ambiguous if they exceed it.
    #[inline]
    pub fn is_ambiguous(&self, request: &Request<'_>, selected: &Candidate<A>) -> bool {
        !readings::is_plain(request.path) && {
            let readings = Readings::new(request.path);
            // Dot segments that were hidden lead out of any prefix, also out of one that a filter puts in front.
            readings.is_anywhere
                || self.segments_lead_elsewhere(&readings, request, selected)
                || self.escapes_avoid_a_guard(&readings, request, selected)
        }
    }

    fn segments_lead_elsewhere(
        &self,
        readings: &Readings<'_>,
        request: &Request<'_>,
        selected: &Candidate<A>,
    ) -> bool {
        let mut scan = Scan::new(Budget::new());
        readings.others.iter().any(|path| {
            scan.forget_path();
            let other = self.search(path, request, &mut scan);
            !matches!(other, Ok(Some(other)) if is_same(other.candidate.rule(), selected.rule()))
        })
    }

    /// An escape is ordinary data in most paths, so it counts only where it would avoid a protected rule.
    fn escapes_avoid_a_guard(
        &self,
        readings: &Readings<'_>,
        request: &Request<'_>,
        selected: &Candidate<A>,
    ) -> bool {
        let mut scan = Scan::new(Budget::new());
        let mut has_asked_nginx = false;
        let is_avoided = |other: &Candidate<A>| self.demands_more(other.rule(), selected.rule());
        readings.any(|path, decoding| {
            if decoding != Decoding::Nothing {
                scan.forget_path();
                let Ok(other) = self.search(path, request, &mut scan) else { return true };
                let is_of_nginx = other.as_ref().is_some_and(|other| {
                    !is_same(other.candidate.rule(), selected.rule())
                        && (follows_nginx(selected) || follows_nginx(other.candidate))
                });
                if is_of_nginx
                    && !std::mem::replace(&mut has_asked_nginx, true)
                    && self.is_stopped_by_nginx(request, selected)
                {
                    return true;
                }
                // A rule for `/a%20b` has no way to name the decoded path, which therefore falls to a rule after it.
                if other.is_some_and(|other| {
                    is_avoided(other.candidate)
                        && (decoding == Decoding::Delimiters && selected.path.decoded().is_none()
                            || precedes(other.candidate, selected))
                }) {
                    return true;
                }
            }
            let is_wanted = |other: &Candidate<A>| is_avoided(other) && precedes(other, selected);
            let found = self.hosts.find_map(request.host, |bucket| {
                bucket.has_escaped(path, request, &mut scan, is_wanted).then_some(())
            });
            found.is_some()
        })
    }

    /// nginx matches only the decoded path. A later rule therefore counts too, as does a redirect, which may lead to
    /// a login.
    #[cold]
    fn is_stopped_by_nginx(&self, request: &Request<'_>, selected: &Candidate<A>) -> bool {
        let Some(path) = readings::bytewise(request.path).filter(|_| forwards(selected.rule())) else {
            return false;
        };
        let Ok(other) = self.search(&path, request, &mut Scan::new(Budget::new())) else { return true };
        other.is_some_and(|other| {
            let rule = other.candidate.rule();
            (!forwards(rule) || self.demands_more(rule, selected.rule()))
                && (!selected.path.names_escapes() || precedes(other.candidate, selected))
        })
    }

    /// Returns whether a rule can refuse requests in a way in which the selected one does not.
    pub fn demands_more(&self, other: &Rule<A>, selected: &Rule<A>) -> bool {
        let guards = &other.rule().guards;
        !is_same(other, selected)
            && (!guards.is_empty() && *guards != selected.rule().guards
                || matches!(other.rule().action, RuleAction::Fail(_))
                || refusing_filters(other).next().is_some()
                    && refusing_filters(other).ne(refusing_filters(selected))
                || self.limits_of(other).any(|limits| self.limits_of(selected).all(|own| own != limits)))
    }

    fn limits_of(&self, rule: &Rule<A>) -> impl Iterator<Item = &AttachedLimits> {
        self.route_limits.get(rule.route()).into_iter().flat_map(|limits| limits.of_rule(rule.rule().index))
    }
}

/// Returns whether a candidate is that of a served Ingress, or has been converted from a snippet.
fn follows_nginx<A>(candidate: &Candidate<A>) -> bool {
    candidate.rule().provenance().is_converted()
        || matches!(&candidate.path, PathCondition::RegularExpression(pattern) if pattern.has_decoded_mark())
}

fn forwards<A>(rule: &Rule<A>) -> bool {
    matches!(&rule.rule().action, RuleAction::Forward { backends, .. } if !backends.is_empty())
}

fn is_same<A>(one: &Rule<A>, other: &Rule<A>) -> bool {
    one.route() == other.route() && one.rule().index == other.rule().index
}

/// Returns whether one candidate would come before another if both paths were written without escapes.
fn precedes<A>(one: &Candidate<A>, other: &Candidate<A>) -> bool {
    let [path, other_path] = [one, other].map(|candidate| candidate.path.decoded());
    Rank { path: path.as_ref().unwrap_or(&one.path).rank(), ..one.rank() }
        < Rank { path: other_path.as_ref().unwrap_or(&other.path).rank(), ..other.rank() }
}

fn refusing_filters<A>(rule: &Rule<A>) -> impl Iterator<Item = &Filter> {
    rule.rule().all_filters().filter(|filter| match filter {
        Filter::ExternalAuth(_) | Filter::Claims(_) | Filter::Fail(_) => true,
        Filter::DirectResponse(response) => response.status_code >= 400,
        _ => false,
    })
}
