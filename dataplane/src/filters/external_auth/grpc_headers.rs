//! The headers that a gRPC authorization service sets in the request and in the response: Envoy's `HeaderValueOption`.

use http::{HeaderMap, HeaderName, HeaderValue, header};

use super::grpc_service::messages::{HeaderAppendAction, HeaderValueOption};
use super::spellings::remove_untrusted;
use crate::filters::FilteredRequest;
use crate::filters::header_modifier::is_changeable;

/// Headers that services add to the response for the client, each with the id of the filter that has asked.
#[derive(Clone, Debug, Default)]
pub(super) struct AddedResponseHeaders(Vec<(usize, HeaderChange)>);

/// A header that a service sets.
#[derive(Clone, Debug)]
pub(super) struct HeaderChange {
    name: HeaderName,
    value: HeaderValue,
    action: Action,
}

/// What happens to the values that a header has already. Envoy changes a response in the order of these variants.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
enum Action {
    Append,
    Overwrite,
    AddIfAbsent,
    OverwriteIfExists,
}

/// Reads changes of the request, in the order in which they apply. Fails if one of them cannot be made.
///
/// A header replaces the client's unless the service asks for something else, as in Envoy. `APPEND_IF_EXISTS_OR_ADD` cannot be told
/// from an unset field, and appending would leave a forged `X-User` in front of the service's: only `append: true` appends.
pub(super) fn of_request(
    options: impl Iterator<Item = HeaderValueOption>,
) -> Result<Vec<HeaderChange>, String> {
    let mut changes =
        options.map(|option| change(option, Action::Overwrite)).collect::<Result<Vec<_>, _>>()?;
    changes.sort_by_key(|change| change.action == Action::Append);
    Ok(changes)
}

/// Reads changes of the response, in the order in which they apply. Fails if one of them cannot be made.
pub(super) fn of_response(options: Vec<HeaderValueOption>) -> Result<Vec<HeaderChange>, String> {
    let changes = options.into_iter().map(|option| {
        let has_append = option.append.is_some();
        let change = change(option, Action::Append)?;
        // Many services write `append: false` into every header. Each Set-Cookie is a cookie of its own (RFC 6265 section 3), so
        // it takes an `append_action` to replace those of the backend.
        let is_cookie = has_append && change.name == header::SET_COOKIE;
        Ok(if is_cookie { HeaderChange { action: Action::Append, ..change } } else { change })
    });
    let mut changes = changes.collect::<Result<Vec<_>, String>>()?;
    changes.sort_by_key(|change| change.action);
    Ok(changes)
}

/// Reads the headers of a denial. The request is denied with or without those that cannot be sent.
pub(super) fn of_denial(options: Vec<HeaderValueOption>) -> HeaderMap {
    options.into_iter().filter_map(|option| line(option).ok()).collect()
}

/// Reads one change. `default` is the action of an option that names none.
fn change(option: HeaderValueOption, default: Action) -> Result<HeaderChange, String> {
    let action = match (option.append, HeaderAppendAction::try_from(option.append_action)) {
        (Some(append), _) if append.value => Action::Append,
        (Some(_), _) | (None, Ok(HeaderAppendAction::OverwriteIfExistsOrAdd)) => Action::Overwrite,
        (None, Ok(HeaderAppendAction::AppendIfExistsOrAdd)) => default,
        (None, Ok(HeaderAppendAction::AddIfAbsent)) => Action::AddIfAbsent,
        (None, Ok(HeaderAppendAction::OverwriteIfExists)) => Action::OverwriteIfExists,
        (None, Err(_)) => return Err(format!("the append_action {} is not known", option.append_action)),
    };
    line(option).map(|(name, value)| HeaderChange { name, value, action })
}

/// Reads the name and the value of a header. Fails if it cannot be sent: what the service has in mind would not happen.
fn line(option: HeaderValueOption) -> Result<(HeaderName, HeaderValue), String> {
    let header = option.header.unwrap_or_default();
    let value = if header.value.is_empty() { &header.raw_value[..] } else { header.value.as_bytes() };
    let name = HeaderName::from_bytes(header.key.as_bytes()).ok().filter(is_changeable);
    name.zip(HeaderValue::from_bytes(value).ok())
        .ok_or_else(|| format!("the header {:?} cannot be set", header.key))
}

impl HeaderChange {
    /// Changes a request. Unless the value is appended, the client's other spellings of the name are removed.
    pub(super) fn apply_to_request(self, request: &mut FilteredRequest<'_>) {
        let Self { name, value, action } = self;
        match (action, request.head.headers.contains_key(&name)) {
            (Action::Append, _) => {}
            (Action::AddIfAbsent, true) => return,
            (Action::OverwriteIfExists, false) => return remove_untrusted(request, &name),
            _ => remove_untrusted(request, &name),
        }
        // Appending fails only for invalid names.
        let _ = request.head.append_header(name, value);
    }

    fn apply_to_response(&self, headers: &mut HeaderMap) {
        let Self { name, value, action } = self;
        match (action, headers.contains_key(name)) {
            (Action::Append, _) => {
                headers.append(name, value.clone());
            }
            (Action::AddIfAbsent, true) | (Action::OverwriteIfExists, false) => {}
            _ => {
                headers.insert(name, value.clone());
            }
        }
    }
}

impl AddedResponseHeaders {
    /// Keeps the changes that the filter `id` has asked for until there is a response.
    pub(super) fn keep(&mut self, id: usize, changes: Vec<HeaderChange>) {
        self.0.extend(changes.into_iter().map(|change| (id, change)));
    }

    /// Returns whether one of the services sets a cookie.
    pub(super) fn has_cookie(&self) -> bool {
        self.0.iter().any(|(_, change)| change.name == header::SET_COOKIE)
    }

    /// Returns whether one of the services sets this cookie.
    pub(super) fn is_cookie(&self, cookie: &HeaderValue) -> bool {
        self.0.iter().any(|(_, change)| change.name == header::SET_COOKIE && change.value == *cookie)
    }

    /// Makes the changes that the filter `id` has asked for.
    pub(super) fn apply(&self, id: usize, headers: &mut HeaderMap) {
        for (_, change) in self.0.iter().filter(|(of, _)| *of == id) {
            change.apply_to_response(headers);
        }
    }
}
