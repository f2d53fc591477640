//! Translates TrafficPolicies, independently of where they are attached.

mod error_responses;
mod settings;

use std::sync::Arc;

use postern_api::types::{
    DescendantSpec, ModelRoutingSettings, TrafficPolicy, TrafficPolicySpec, TrafficSetting,
};
use postern_api::unread::{self, SMALLEST_BODY_LIMIT};
use postern_config::access::header_list;
use postern_config::{self as config, ObjectKey, RouteKind, TrafficField};

use super::{Merge, Policy};
use crate::inputs::targets::ObjectKind;
use crate::inputs::{Inputs, Memo};
use crate::refusal::{Reason, Refusal, joined};
use crate::stage::{Context, OfObject};

/// The most entries of any list in a policy. Data planes walk through them for each response.
const MAX_ENTRIES: usize = 64;

impl Policy for TrafficPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = &[
        ObjectKind::Gateway,
        ObjectKind::ListenerSet,
        ObjectKind::Route(RouteKind::Http),
        ObjectKind::Route(RouteKind::Grpc),
    ];
    const MERGE: Merge = Merge::Settings;
}

/// The translated TrafficPolicies, by name.
pub(crate) type TrafficPolicies = Memo<ObjectKey, TranslatedPolicy>;

impl OfObject for TranslatedPolicy {
    type Object = TrafficPolicy;

    fn translate(Context { inputs, .. }: &Context<'_>, key: &ObjectKey, policy: &Arc<TrafficPolicy>) -> Self {
        let make = || translate(inputs, &key.namespace, &policy.spec);
        // Only `errorResponses` refers to other objects, and only a class among the targets changes the result. Otherwise,
        // policies with equal settings can share one result.
        if policy.spec.error_responses.is_some() || policy.spec.is_for_class() {
            return inputs.on_behalf_of(key, make);
        }
        inputs.once(&TrafficPolicySpec { target_refs: Vec::new(), ..policy.spec.clone() }, make)
    }
}

/// A translated TrafficPolicy.
#[derive(Clone, Debug)]
pub(crate) struct TranslatedPolicy {
    /// The policy's valid settings.
    pub(crate) settings: Arc<config::TrafficPolicy>,
    /// Why the policy's invalid settings are left out.
    pub(crate) invalid: Option<Refusal>,
    /// Why references cannot be followed.
    pub(crate) unresolved: Option<Refusal>,
}

fn translate(inputs: &Inputs<'_>, namespace: &str, spec: &TrafficPolicySpec) -> TranslatedPolicy {
    let (mut invalid, mut unresolved) = (Mistakes::default(), Vec::new());
    let responses = |rules: &Vec<_>| error_responses::translate(inputs, namespace, rules, &mut unresolved);
    let (mut computed, mut has_header_patterns) = (Vec::new(), false);
    let mut settings = config::TrafficPolicy {
        enforce: Vec::new(),
        is_of_class: spec.is_for_class(),
        balancing: invalid.check(TrafficField::Balancing, &spec.balancing, settings::balancing),
        timeouts: invalid.check(TrafficField::Timeouts, &spec.timeouts, settings::timeouts),
        retry: invalid.check(TrafficField::Retry, &spec.retry, settings::retry),
        request_body: invalid.check(TrafficField::RequestBody, &spec.request_body, |it| {
            settings::size("requestBody.max", &it.max)
        }),
        request_buffer: invalid.check(TrafficField::RequestBuffer, &spec.request_buffer, |it| {
            settings::size("requestBuffer.size", &it.size)
        }),
        buffers_only_without_length: (spec.request_buffer.as_ref())
            .is_some_and(|buffer| buffer.only_without_length == Some(true)),
        compression: invalid.check(TrafficField::Compression, &spec.compression, settings::compression),
        cache: invalid.check(TrafficField::Cache, &spec.cache, settings::cache),
        model_routing: invalid.check(
            TrafficField::ModelRouting,
            &spec.model_routing,
            settings::model_routing,
        ),
        response_headers: invalid.check(TrafficField::ResponseHeaders, &spec.response_headers, |it| {
            let fixed;
            (fixed, computed) = settings::headers(it)?;
            has_header_patterns = fixed.remove.iter().any(|entry| header_list::prefix(entry).is_some());
            Ok(fixed)
        }),
        has_header_patterns,
        computed_headers: computed,
        error_responses: invalid
            .check(TrafficField::ErrorResponses, &spec.error_responses, responses)
            .flatten(),
        use_client_protocol: invalid.check(
            TrafficField::UseClientProtocol,
            &spec.use_client_protocol,
            |is_on| Ok(*is_on),
        ),
    };
    if spec.request_body.is_some() && settings.request_body.is_none()
        || spec.request_buffer.is_some() && settings.request_buffer.is_none()
    {
        settings.request_body = Some(SMALLEST_BODY_LIMIT.into());
        invalid.add("until then, requests with a body get 413".into());
    }
    if spec.cache.is_some() && settings.cache.is_none() {
        // The invalid `cache` may have been meant to turn off an inherited cache, so nothing is cached.
        settings.cache = Some(config::ResponseCache::default());
        invalid.add("until then, nothing is cached".into());
    }
    if spec.model_routing.is_some() && settings.model_routing.is_none() {
        settings.model_routing =
            Some(config::ModelRouting { paths: ModelRoutingSettings::everywhere().paths });
        invalid.add("until then, all bodies have to name a model".into());
    }
    spec.response_headers
        .as_deref()
        .into_iter()
        .flat_map(settings::unsupported_patterns)
        .take(MAX_ENTRIES)
        .for_each(|why| invalid.add(why));
    let is_enforced = |it: &TrafficField| spec.enforce.iter().any(|setting| field(*setting) == *it);
    for enforced in TrafficField::ALL.into_iter().filter(is_enforced) {
        if settings.sets(enforced) {
            settings.enforce.push(enforced);
        } else if invalid.absent.contains(&enforced) {
            let name = enforced.as_str();
            invalid.add(format!(
                "`enforce` lists `{name}`, which the policy does not set: set it, or remove it there"
            ));
        }
    }
    for name in spec.unknown.keys().take(MAX_ENTRIES) {
        invalid.add(match unread::cause(&spec.unknown) {
            Some(why) => format!("the policy cannot be read, {}: {why}", effect_of_stand_in(&settings)),
            None => format!("the field `{name}` is not known and has no effect: remove it"),
        });
    }
    TranslatedPolicy {
        settings: Arc::new(settings),
        invalid: joined(&invalid.all),
        unresolved: joined(&unresolved),
    }
}

/// Describes, for a message, the effect of the safe defaults that replace the settings of an unreadable policy.
fn effect_of_stand_in(settings: &config::TrafficPolicy) -> String {
    let effect = match (settings.request_body == Some(SMALLEST_BODY_LIMIT.into()), settings.cache.is_some()) {
        (true, true) => "so nothing is cached, and requests with a body get 413",
        (true, false) => "so requests with a body get 413",
        (false, true) => "so nothing is cached, and only its settings for request bodies apply",
        (false, false) => "and only its settings for request bodies apply",
    };
    let paths = settings.model_routing.as_ref().map(|routing| routing.paths.join(", "));
    format!(
        "{effect}{}",
        paths.map(|paths| format!(" (bodies under {paths} have to name a model)")).unwrap_or_default()
    )
}

/// What is wrong with the settings of a policy.
#[derive(Default)]
struct Mistakes {
    all: Vec<Refusal>,
    /// The settings that the policy does not have.
    absent: Vec<TrafficField>,
}

impl Mistakes {
    /// Translates a setting. Returns `None` if it is absent or invalid.
    fn check<W, T>(
        &mut self,
        field: TrafficField,
        wanted: &Option<W>,
        translate: impl FnOnce(&W) -> Result<T, String>,
    ) -> Option<T> {
        let Some(wanted) = wanted else {
            self.absent.push(field);
            return None;
        };
        translate(wanted).map_err(|why| self.add(format!("`{}` is ignored. {why}", field.as_str()))).ok()
    }

    fn add(&mut self, message: String) {
        self.all.push(Reason::Invalid.because(message));
    }
}

fn field(setting: TrafficSetting) -> TrafficField {
    match setting {
        TrafficSetting::Timeouts => TrafficField::Timeouts,
        TrafficSetting::Retry => TrafficField::Retry,
        TrafficSetting::RequestBody => TrafficField::RequestBody,
        TrafficSetting::RequestBuffer => TrafficField::RequestBuffer,
        TrafficSetting::Compression => TrafficField::Compression,
        TrafficSetting::ResponseHeaders => TrafficField::ResponseHeaders,
        TrafficSetting::ErrorResponses => TrafficField::ErrorResponses,
        TrafficSetting::Balancing => TrafficField::Balancing,
        TrafficSetting::UseClientProtocol => TrafficField::UseClientProtocol,
        TrafficSetting::Cache => TrafficField::Cache,
        TrafficSetting::ModelRouting => TrafficField::ModelRouting,
    }
}

/// Refuses a list that is too long.
fn bounded<'l, T>(field: &str, list: &'l [T]) -> Result<&'l [T], String> {
    if list.len() > MAX_ENTRIES {
        return Err(format!("`{field}` has {} entries: use at most {MAX_ENTRIES}", list.len()));
    }
    Ok(list)
}
