//! Live traffic: charts from the metrics of data planes, and the latest requests from their access logs.

pub mod cluster;
mod history;
mod latest;
mod metrics;
mod replaced;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use postern_config::{ObjectKey, RouteName};
use postern_input::access_log::decoder::Decoder;
use postern_output::notice::Notice;
use postern_translate::Translation;
use serde::{Deserialize, Serialize};

pub use self::history::Scrape;
use self::history::{History, Series};
use self::latest::{Latest, Request};

/// The pause between two scrapes.
pub const INTERVAL: Duration = Duration::from_secs(2);
/// The most charts that the page gets at once. It asks only for the rules in view.
const MAX_CHARTS: usize = 200;
/// The pods of a Gateway are no longer read when the page has not asked about it for this long.
const IDLE: Duration = Duration::from_secs(60);

/// The traffic of all Gateways.
#[derive(Default)]
pub struct Traffic(Mutex<State>);

#[derive(Default)]
struct State {
    /// The history of each Gateway, and why some of its data planes could not be scraped.
    gateways: BTreeMap<ObjectKey, (History, Vec<Notice>)>,
    /// The addresses of the unhealthy endpoints, by Gateway and backend. Only `serve` knows them: metrics have their number.
    down: BTreeMap<(ObjectKey, String), Vec<String>>,
    latest: Latest,
    /// When the page last asked about each Gateway.
    asked: BTreeMap<ObjectKey, Instant>,
    /// The Gateway of the selected rule, and when the page last named it.
    selected: Option<(ObjectKey, Instant)>,
    /// Why the log of a Gateway cannot be read.
    log_failure: Option<(ObjectKey, Notice)>,
}

/// A rule, or a whole Gateway if there is no route.
#[derive(Deserialize)]
struct Place {
    gateway: ObjectKey,
    route: Option<RouteName>,
    rule: Option<usize>,
}

/// What the page has in view.
#[derive(Deserialize)]
pub struct Wanted {
    /// The rules and Gateways to chart, under keys that the page has chosen.
    charts: BTreeMap<String, Place>,
    /// The rule whose latest requests are shown.
    selected: Option<Place>,
}

/// The response to [`Wanted`].
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct View {
    /// The charts of the wanted rules and Gateways that had requests.
    charts: BTreeMap<String, Series>,
    /// The number of unhealthy endpoints, by Gateway and backend.
    unhealthy: BTreeMap<ObjectKey, BTreeMap<String, u64>>,
    /// Why charts are missing or incomplete.
    notices: Vec<Notice>,
    requests: Vec<Request>,
    /// Why the latest requests of the selected rule cannot be read.
    log_failure: Option<Notice>,
}

impl Wanted {
    /// Drops the wanted charts of unknown Gateways, and those beyond the limit.
    pub fn restrict(&mut self, is_known: impl Fn(&ObjectKey) -> bool) {
        let known = std::mem::take(&mut self.charts).into_iter().filter(|(_, it)| is_known(&it.gateway));
        self.charts = known.take(MAX_CHARTS).collect();
        self.selected.take_if(|it| !is_known(&it.gateway));
    }
}

impl Traffic {
    /// Adds the scrapes of all data planes of a Gateway. `failures` are about the data planes that could not be scraped.
    pub fn add_scrapes(&self, gateway: &ObjectKey, scrapes: Vec<Scrape>, failures: Vec<Notice>) {
        let (mut state, now) = (self.state(), Instant::now());
        let (history, notices) = state.gateways.entry(gateway.clone()).or_default();
        history.add(scrapes, now);
        *notices = failures;
    }

    /// Replaces the addresses of the unhealthy endpoints.
    pub fn set_down(&self, down: BTreeMap<(ObjectKey, String), Vec<String>>) {
        self.state().down = down;
    }

    /// Returns the Gateway, the backend, and the number and the known addresses of its unhealthy endpoints.
    pub fn unhealthy(&self) -> Vec<(ObjectKey, String, u64, Vec<String>)> {
        let (state, mut all) = (self.state(), Vec::new());
        for (gateway, (history, _)) in &state.gateways {
            for (backend, count) in &history.unhealthy {
                let addresses = state.down.get(&(gateway.clone(), backend.clone())).cloned();
                all.push((gateway.clone(), backend.clone(), *count, addresses.unwrap_or_default()));
            }
        }
        all
    }

    /// Adds whole lines of a Gateway's access log.
    pub fn add_log(&self, gateway: &ObjectKey, lines: &[u8]) {
        self.state().latest.add(gateway, lines, Instant::now());
    }

    /// Sets the log formats and the routes by which later lines of the access logs are decoded.
    pub fn configure(&self, translation: &Translation) {
        let decoders =
            translation.plans.iter().map(|(gateway, plan)| (gateway.clone(), Decoder::new(&plan.config)));
        self.state().latest.decoders = decoders.collect();
    }

    /// Drops the traffic of the rules that an edit has replaced: their index now belongs to a rule with other matches.
    pub fn forget_replaced(&self, old: &Translation, new: &Translation) {
        for (gateway, plan) in &old.plans {
            let next = new.plans.get(gateway).map(|it| &it.config);
            // Translations share the configuration of a Gateway that has not changed.
            if next.is_some_and(|next| Arc::ptr_eq(&plan.config, next)) {
                continue;
            }
            let rules = replaced::rules(&plan.config, next.map(Arc::as_ref));
            let mut state = self.state();
            state.latest.forget(gateway, &rules);
            if let Some((history, _)) = state.gateways.get_mut(gateway) {
                history.forget(rules);
            }
        }
    }

    /// Returns the traffic of the wanted rules and Gateways, and remembers that their Gateways are of interest.
    pub fn view(&self, Wanted { charts, selected }: &Wanted) -> View {
        let (mut state, now) = (self.state(), Instant::now());
        let gateways = BTreeSet::from_iter(charts.values().map(|place| &place.gateway));
        state.asked.retain(|_, asked| asked.elapsed() < IDLE);
        state.asked.extend(gateways.iter().map(|gateway| ((*gateway).clone(), now)));
        if let Some(place) = selected {
            state.selected = Some((place.gateway.clone(), now));
        }
        state.gateways.retain(|_, (history, _)| !history.is_stale(now));
        let series = |Place { gateway, route, rule }: &Place| {
            let rule = route.is_some().then(|| (route.clone(), *rule));
            state.gateways.get(gateway)?.0.series(rule.as_ref())
        };
        let mut notices = Vec::new();
        for notice in
            gateways.iter().filter_map(|it| state.gateways.get(*it)).flat_map(|(_, notices)| notices)
        {
            if !notices.contains(notice) {
                notices.push(notice.clone());
            }
        }
        let is_selected = |gateway: &ObjectKey| selected.as_ref().is_some_and(|it| it.gateway == *gateway);
        let requests = |it: &Place| state.latest.of(&it.gateway, &(it.route.clone(), it.rule));
        let unreadable =
            selected.as_ref().and_then(|place| state.latest.decoders.get(&place.gateway)?.failure.as_ref());
        View {
            charts: charts.iter().filter_map(|(name, place)| Some((name.clone(), series(place)?))).collect(),
            unhealthy: gateways
                .iter()
                .filter_map(|gateway| {
                    Some(((*gateway).clone(), state.gateways.get(*gateway)?.0.unhealthy.clone()))
                })
                .collect(),
            notices,
            requests: selected.as_ref().map(requests).unwrap_or_default(),
            log_failure: state
                .log_failure
                .as_ref()
                .filter(|(it, _)| is_selected(it))
                .map(|(_, why)| why.clone())
                .or_else(|| unreadable.map(|why| Notice::warning(why.to_string()))),
        }
    }

    /// Returns the Gateways that the page has asked about lately, the selected one and the latest first.
    fn asked(&self) -> Vec<ObjectKey> {
        let (selected, state) = (self.selected(), self.state());
        let mut asked = Vec::from_iter(state.asked.iter().filter(|(_, asked)| asked.elapsed() < IDLE));
        asked.sort_by_key(|(gateway, asked)| {
            std::cmp::Reverse((selected.as_ref() == Some(*gateway), **asked))
        });
        asked.into_iter().map(|(gateway, _)| gateway.clone()).collect()
    }

    /// Returns the Gateway of the rule that was selected lately.
    fn selected(&self) -> Option<ObjectKey> {
        self.state().selected.clone().filter(|(_, asked)| asked.elapsed() < IDLE).map(|(gateway, _)| gateway)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
