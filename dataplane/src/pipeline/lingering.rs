//! Checks a request against the rule that protected it until a few seconds ago. That rule only refuses: the current rule serves
//! what it admits, and sees none of its changes.

use std::sync::Arc;

use postern_config::lingering::{is_lingering, replaces};

use super::{Effects, MatchedRoute, Pipeline, Step, Stop};
use crate::codec::fault::{Fault, invalid};
use crate::codec::target::routed;
use crate::guards::withheld::Withheld;
use crate::guards::{Chain, OwnService};
use crate::state::{Action, Behavior, State};

/// A lingering rule that comes before the current rule of a request.
struct LingeringRule<'s> {
    action: &'s Action,
    /// Its policies, unless the current rule has them all and no filter has to run behind them.
    chain: Option<Arc<Chain>>,
    after_prefix: Option<usize>,
}

impl<'m, E: Effects> Pipeline<'_, 'm, E> {
    /// Applies the policies and filters of a lingering rule, if one matches. Returns the authorization service that gets the
    /// request instead of a backend, if one owns its path.
    pub(super) async fn check_lingering(
        &mut self,
        matched: &'m MatchedRoute,
        state: &State,
    ) -> Result<Option<OwnService>, Stop> {
        let Some(LingeringRule { action, chain, after_prefix }) = self.lingering_rule(state)? else {
            return Ok(None);
        };
        // The translation of gRPC-Web happens once, so it must not be undone.
        if let Behavior::Forward(rule) = &matched.action.behavior {
            self.enter_rule(matched, rule)?;
        }
        let (head, rewrites) = (self.effects.head().clone(), self.passage.rewrites.clone());
        let extensions = self.passage.filters.extensions.clone();
        let added_headers = self.passage.filters.added_headers.len();
        let awaits_class_guards = self.passage.filters.awaits_class_guards;
        let after_prefix = std::mem::replace(&mut self.passage.after_prefix, after_prefix);

        if let Some(chain) = &chain
            && let Some(service) = self.guard(chain, Some(action), state).await?
        {
            return Ok(Some(service));
        }
        match &action.behavior {
            Behavior::Forward(rule) => self.filter(Step::RuleFilters, &rule.filters, state).await?,
            Behavior::Fail(cause) => return Err(invalid(Fault::InvalidRule, cause).into()),
        }

        *self.effects.head_mut() = head;
        (self.passage.rewrites, self.passage.after_prefix) = (rewrites, after_prefix);
        self.passage.filters.extensions = extensions;
        self.passage.filters.added_headers.truncate(added_headers);
        self.passage.filters.policies.clear();
        self.passage.filters.awaits_class_guards = awaits_class_guards;
        self.passage.permits.clear();
        // The backend may still believe the headers that those policies wrote.
        if let Some(chain) = chain {
            Withheld::take(
                &chain.written_by_rule,
                self.effects.head_mut(),
                &mut self.passage.filters.extensions,
            );
        }
        Ok(None)
    }

    fn lingering_rule<'s>(&self, state: &'s State) -> Result<Option<LingeringRule<'s>>, Fault> {
        routed(self.effects.head(), &self.passage.rewrites, |request| {
            let Some(lingering) = &state.lingering else { return Ok(None) };
            let [Some(listener), Some(current)] = [&lingering.table, &*state.table]
                .map(|table| table.port(self.inbound.port)?.listener(request.host))
            else {
                return Ok(None);
            };
            let [old, current] = [listener, current].map(|it| it.select(request));
            let (Ok(old), Ok(current)) = (old, current) else { return Err(Fault::HeadTooLarge) };
            let Some(old) = old else { return Ok(None) };
            if listener.is_ambiguous(request, old.candidate) {
                return Err(Fault::AMBIGUOUS_PATH);
            }
            if !is_lingering(&old.candidate.route().key.name)
                || current
                    .as_ref()
                    .is_some_and(|it| replaces(&lingering.config, it.candidate.rank(), old.candidate.rank()))
            {
                return Ok(None);
            }
            let mut chain = None;
            let has_filters =
                matches!(&old.action.behavior, Behavior::Forward(rule) if !rule.filters.is_empty());
            if has_filters
                || current.is_none_or(|current| {
                    listener.demands_more(old.candidate.rule(), current.candidate.rule())
                })
            {
                chain = state.chain_of_rule(listener.name(), old.action);
            }
            let after_prefix = old.candidate.after_prefix(request.path).map(str::len);
            Ok(Some(LingeringRule { action: old.action, chain, after_prefix }))
        })
    }
}
