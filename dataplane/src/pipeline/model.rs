//! Writes the model that a request body names into a header, by which rules and guards can then decide.

use http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use http::{HeaderMap, HeaderName, HeaderValue};
use postern_config::ModelRouting;

use super::{Effects, Passage, Pipeline, Step};
use crate::codec::fault::Fault;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::sanitize::{is_of_proxies, remove_header, set_header};
use crate::codec::upgrade;
use crate::state::State;

/// The header that gets the model.
pub(crate) const MODEL_HEADER: HeaderName = HeaderName::from_static(ModelRouting::HEADER);

/// The model that a request was routed by, among the extensions of its passage.
#[derive(Clone)]
struct RoutedModel(HeaderValue);

impl<E: Effects> Pipeline<'_, '_, E> {
    /// Returns whether the listener routes by model.
    #[inline]
    pub(super) fn routes_by_model(&self) -> bool {
        self.passage.filters.traffic.as_ref().is_some_and(|traffic| traffic.model_routing.is_some())
    }

    /// Replaces the client's header with the model of the body. Fails if a backend could read another model, or one where the gateway
    /// reads none.
    pub(super) async fn read_model(&mut self, state: &State) -> Result<(), Fault> {
        let Some(traffic) = self.passage.filters.traffic.clone() else { return Ok(()) };
        self.begin(Step::Model);
        let head = self.effects.head();
        let target = self.passage.rewrites.path_and_query(head);
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let is_covered = traffic.model_routing.as_ref().is_some_and(|routing| routing.covers(path));
        let in_query = form_urlencoded::parse(query.as_bytes()).filter(|(name, _)| name == "model");
        let in_query = Vec::from_iter(in_query.map(|(_, value)| value.into_owned()));
        let mut model = None;
        if is_covered {
            if upgrade::is_requested(head) {
                return Err(Fault::NoModel("the model of an upgraded connection cannot be read"));
            }
            self.effects
                .limit_body(state.traffic.as_ref().and_then(|it| it.body_limit_of_any_rule(&traffic)));
            model = self.effects.model().await?;
            if in_query
                .iter()
                .any(|other| model.as_ref().is_none_or(|model| model.as_bytes() != other.as_bytes()))
            {
                return Err(Fault::NoModel("the query names another model than the request body"));
            }
        }
        remove_header(self.effects.head_mut(), &MODEL_HEADER);
        let Some(model) = model else { return Ok(()) };
        set_header(self.effects.head_mut(), &MODEL_HEADER, model.clone());
        self.passage.filters.extensions.insert(RoutedModel(model));
        Ok(())
    }
}

impl Passage<'_> {
    /// Returns the model that the body named when the rule was selected, if the listener has read one.
    pub(crate) fn routed_model(&self) -> Option<&HeaderValue> {
        self.filters.extensions.get::<RoutedModel>().map(|model| &model.0)
    }

    /// Returns whether a backend trusts a request header to say who the client is, or which model the guards have seen.
    pub(crate) fn vouches_for(&self, name: &HeaderName) -> bool {
        let guards = self.matched.and_then(|matched| matched.guards.as_deref());
        *name == MODEL_HEADER
            || is_forwarding_header(name)
            || is_of_proxies(name)
            || self.filters.identity().is_some_and(|identity| identity.sets(name))
            || guards.is_some_and(|it| it.written_by_listener.covers(name) || it.written_by_rule.covers(name))
            || self.filters.iter().filter_map(|it| it.computed.as_ref()).any(|computed| computed.names(name))
    }
}

/// Fails unless the headers say that the body is plain JSON, or say nothing. A body can be valid JSON and a valid form at once, with
/// another model in each reading.
pub(crate) fn check_json(headers: &HeaderMap) -> Result<(), Fault> {
    let is_json = |value: &HeaderValue| {
        let mut parts = value.as_bytes().split(|byte| *byte == b';').map(<[u8]>::trim_ascii);
        let is_utf8 = |part: &[u8]| {
            [&b""[..], b"charset=utf-8", b"charset=\"utf-8\""].iter().any(|it| part.eq_ignore_ascii_case(it))
        };
        parts.next().is_some_and(|media| media.eq_ignore_ascii_case(b"application/json"))
            && parts.all(is_utf8)
    };
    let is_plain = headers.get_all(CONTENT_ENCODING).iter().all(|coding| coding == "identity");
    if is_plain && headers.get_all(CONTENT_TYPE).iter().all(is_json) { Ok(()) } else { Err(Fault::NotJson) }
}
