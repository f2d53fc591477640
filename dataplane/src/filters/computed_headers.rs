//! Headers whose values are computed from the request, for SetHeaders filters and for TrafficPolicies.

use std::borrow::Cow;

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use postern_config::routing::{TextMatcher, TextPattern, path};
use postern_config::{ComputedHeader, RequestAttribute, StatusRange, Template};

use super::header_modifier::is_changeable;
use crate::codec::attributes::Attributes;

/// The most bytes that one list takes from a request. Each filter could otherwise multiply the headers of the one before it.
const MAX_COMPUTED: usize = 128 << 10;

/// A compiled list of entries.
#[derive(Debug, Default)]
pub(crate) struct ComputedHeaders(Vec<Entry>);

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) name: HeaderName,
    pub(super) appends: bool,
    source: Source,
    /// Whether it replaces what a proxy says about the scheme or the port. It must then not be computed from that.
    overrules_proxy: bool,
    statuses: Vec<StatusRange>,
    when: Option<(RequestAttribute, TextPattern)>,
}

#[derive(Debug)]
enum Source {
    /// A template without references; `None` if it is empty.
    Fixed(Option<HeaderValue>),
    Attribute(RequestAttribute),
    Template(Template),
}

/// What the entries of a list yield for one request.
#[derive(Clone, Default)]
pub(crate) struct ComputedValues {
    /// The entries that change something, by index. One without a value removes its header.
    changes: Vec<(usize, Option<HeaderValue>)>,
    /// Whether an entry is left out because the request is too large for its condition or for [`MAX_COMPUTED`].
    pub(super) is_undecided: bool,
}

impl Entry {
    fn new(name: HeaderName, settings: &ComputedHeader) -> Option<Self> {
        let source = match (&settings.from, &settings.value) {
            (Some(attribute), None) => Source::Attribute(attribute.clone()),
            (None, Some(value)) if value.attributes().next().is_some() => Source::Template(value.clone()),
            (None, Some(value)) => {
                let value = HeaderValue::from_bytes(value.sample("").trim_ascii().as_bytes()).ok()?;
                Source::Fixed(Some(value).filter(|it| !it.is_empty()))
            }
            _ => return None,
        };
        let when = match &settings.when {
            Some(when) => Some((when.attribute.clone(), TextPattern::new(&when.pattern)?)),
            None => None,
        };
        let overrules_proxy = matches!(
            name.as_str(),
            "x-forwarded-port" | "x-forwarded-proto" | "x-forwarded-scheme" | "x-scheme"
        );
        Some(Self {
            name,
            overrules_proxy,
            appends: settings.append,
            source,
            statuses: settings.statuses.clone(),
            when,
        })
    }

    /// Returns the value; `None` if the request lacks it, or a header cannot hold it.
    fn value(&self, mut request: Attributes<'_>) -> Option<HeaderValue> {
        if self.overrules_proxy {
            request.arrival = request.arrival.at_listener();
        }
        match &self.source {
            Source::Fixed(value) => value.clone(),
            // HTTP/2 forbids whitespace around a value, and a cookie may have some.
            Source::Attribute(from) => HeaderValue::from_bytes(request.get(from)?.trim_ascii()).ok(),
            Source::Template(template) => request.header_value(template),
        }
    }

    fn attributes(&self) -> impl Iterator<Item = &RequestAttribute> {
        let (from, template) = match &self.source {
            Source::Fixed(_) => (None, None),
            Source::Attribute(from) => (Some(from), None),
            Source::Template(template) => (None, Some(template)),
        };
        let when = self.when.iter().map(|(attribute, _)| attribute);
        when.chain(from).chain(template.into_iter().flat_map(Template::attributes))
    }

    /// Returns whether it changes a response with this status.
    pub(super) fn covers(&self, status: StatusCode) -> bool {
        self.statuses.is_empty() || self.statuses.iter().any(|range| range.contains(status.as_u16()))
    }
}

impl ComputedHeaders {
    /// Compiles a list; `None` if an entry cannot be compiled. Skips names that cannot be set, which translation has rejected.
    pub(super) fn new(settings: &[ComputedHeader]) -> Option<Self> {
        let can_be_set = |name: &HeaderName| is_changeable(name) || *name == http::header::HOST;
        let name = |it: &ComputedHeader| HeaderName::try_from(&it.name).ok().filter(can_be_set);
        let entries = settings.iter().filter_map(|it| Some(Entry::new(name(it)?, it)));
        entries.collect::<Option<_>>().map(Self)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the headers that it may change.
    pub(super) fn names(&self) -> impl Iterator<Item = &HeaderName> {
        self.0.iter().map(|entry| &entry.name)
    }

    /// Returns the attributes that it may read.
    pub(crate) fn attributes(&self) -> impl Iterator<Item = &RequestAttribute> {
        self.0.iter().flat_map(Entry::attributes)
    }

    /// Evaluates the conditions and the values for a request.
    pub(crate) fn read(&self, request: Attributes<'_>) -> ComputedValues {
        let (mut values, mut matcher) = (ComputedValues::default(), TextMatcher::default());
        let mut size = 0;
        for (index, entry) in self.0.iter().enumerate() {
            if let Some((attribute, pattern)) = &entry.when {
                let holds = spellings(attribute, request).any(|text| {
                    let matched = matcher.matches(pattern, &text);
                    values.is_undecided |= matched.is_err();
                    matched.unwrap_or(false)
                });
                if !holds {
                    continue;
                }
            }
            let mut value = entry.value(request);
            if let (Some(computed), false) = (&value, matches!(entry.source, Source::Fixed(_))) {
                size += computed.len();
                if size > MAX_COMPUTED {
                    (value, values.is_undecided) = (None, true);
                }
            }
            if !entry.appends || value.as_ref().is_some_and(|it| !it.is_empty()) {
                values.changes.push((index, value));
            }
        }
        values
    }

    /// Returns the changes for what [`Self::read`] has yielded, in order. One without a value removes its header.
    pub(super) fn changes<'a>(
        &'a self,
        values: &'a ComputedValues,
    ) -> impl Iterator<Item = (&'a Entry, Option<&'a HeaderValue>)> {
        values.changes.iter().filter_map(|(index, value)| Some((self.0.get(*index)?, value.as_ref())))
    }

    /// Changes the headers of a response.
    pub(super) fn apply(&self, values: &ComputedValues, status: StatusCode, headers: &mut HeaderMap) {
        for (entry, value) in self.changes(values).filter(|(entry, _)| entry.covers(status)) {
            match value {
                Some(value) if entry.appends => _ = headers.append(&entry.name, value.clone()),
                Some(value) => _ = headers.insert(&entry.name, value.clone()),
                None => _ = headers.remove(&entry.name),
            }
        }
    }
}

/// Returns the texts of which a condition has to match one. A path is read as routing reads it, so that no other spelling of it
/// reaches a rule and evades the condition.
fn spellings<'a>(
    attribute: &RequestAttribute,
    request: Attributes<'a>,
) -> impl Iterator<Item = Cow<'a, [u8]>> {
    let read = |attribute| request.get(attribute).unwrap_or_default();
    let (first, second) = match attribute {
        RequestAttribute::Path | RequestAttribute::Target => {
            let query =
                request.get(&RequestAttribute::Query).filter(|_| *attribute == RequestAttribute::Target);
            let with_query = |path: &str| match &query {
                Some(query) => Cow::Owned([path.as_bytes(), b"?", query].concat()),
                None => Cow::Owned(path.into()),
            };
            let normalized = read(&RequestAttribute::Path);
            let normalized = String::from_utf8_lossy(&normalized);
            let merged = path::merge_slashes(&normalized);
            (with_query(&normalized), (merged != normalized).then(|| with_query(&merged)))
        }
        _ => (read(attribute), None),
    };
    std::iter::once(first).chain(second)
}
