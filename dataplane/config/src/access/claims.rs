//! The claims of an identity, as conditions, headers and the keys of limits read them.

use std::borrow::Cow;

use serde_json::{Map, Value};
use smol_str::SmolStr;

use super::claim_values::ClaimValues;

/// What authentication has verified about a client.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Claims(Kind);

#[derive(Clone, Debug, Eq, PartialEq)]
enum Kind {
    Subject(SmolStr),
    Token(Map<String, Value>),
}

impl Claims {
    /// Returns an identity without a token, whose only claim is `sub`.
    pub fn of_subject(subject: &str) -> Self {
        Self(Kind::Subject(subject.into()))
    }

    /// Returns the identity in the payload of a token.
    pub fn of_token(claims: Map<String, Value>) -> Self {
        Self(Kind::Token(claims))
    }

    /// Returns the claim `sub`, which is empty if a token has none.
    pub fn subject(&self) -> &str {
        match &self.0 {
            Kind::Subject(subject) => subject,
            Kind::Token(claims) => claims.get("sub").and_then(Value::as_str).unwrap_or_default(),
        }
    }

    /// Returns the claim `iss`.
    pub fn issuer(&self) -> Option<&str> {
        self.all()?.get("iss")?.as_str()
    }

    /// Returns the payload of the token; `None` for an identity without one.
    pub fn all(&self) -> Option<&Map<String, Value>> {
        match &self.0 {
            Kind::Subject(_) => None,
            Kind::Token(claims) => Some(claims),
        }
    }

    /// Returns a claim of a token: the one with exactly this name, or else the one that the dots in the name lead to.
    ///
    /// An identity without a token has none. [`Claims::text`] also knows its `sub`.
    pub fn get(&self, name: &str) -> Option<&Value> {
        find(self.all()?, name)
    }

    /// Returns a claim as text; `None` if it is absent or null.
    ///
    /// The items of a list are joined with commas. So that no item reads as another, a comma in an item becomes `%2C`, and an item
    /// that begins or ends with white space is left out. An object is JSON, and so is a list that has more than simple values.
    pub fn text(&self, name: &str) -> Option<Cow<'_, str>> {
        if let Kind::Subject(subject) = &self.0 {
            return (name == "sub").then(|| subject.as_str().into());
        }
        let value = self.get(name).filter(|it| !it.is_null())?;
        let joined = || {
            let items = value.as_array()?.iter().map(simple).collect::<Option<Vec<_>>>()?;
            let items =
                items.iter().filter(|it| it.trim().len() == it.len()).map(|it| it.replace(',', "%2C"));
            Some(Vec::from_iter(items).join(",").into())
        };
        simple(value).or_else(joined).or_else(|| Some(value.to_string().into()))
    }

    /// Returns a claim as the value of a header, in UTF-8. Returns `None` as well if a backend would not read exactly its text,
    /// because that has a control character, or begins or ends with white space.
    pub fn header_text(&self, name: &str) -> Option<Cow<'_, str>> {
        self.text(name).filter(|it| it.trim().len() == it.len() && !it.contains(char::is_control))
    }

    /// Returns whether a claim is an email address that the issuer marks as not verified, so that the user may have made it up.
    ///
    /// The mark for `email` is `email_verified`, and likewise for nested and prefixed names. Some issuers write it as a string.
    pub fn is_unverified_email(&self, name: &str) -> bool {
        name.ends_with("email")
            && self.get(name).is_some_and(|address| !address.is_null())
            && self
                .text(&format!("{name}_verified"))
                .is_some_and(|mark| mark.eq_ignore_ascii_case("false") || mark == "0")
    }

    /// Returns whether the issuer says that the user has a claim which the token lacks (OpenID Connect Core section 5.6.2). Entra ID
    /// does so for users with many groups, in some tokens with `hasgroups`.
    pub(super) fn is_left_out(&self, name: &str) -> bool {
        let covers = |announced: &String| {
            name.strip_prefix(announced.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let announced = self.get("_claim_names").and_then(Value::as_object);
        let is_announced = announced.is_some_and(|names| names.keys().any(covers))
            || name == "groups" && self.text("hasgroups").as_deref() == Some("true");
        is_announced && self.get(name).is_none_or(Value::is_null)
    }

    /// Returns whether the claim, an item of its list or a key of its object matches one of the values. `scope` and `scp` are lists
    /// of words.
    pub(super) fn meet(&self, condition: &ClaimValues) -> bool {
        let is_wanted = |text: &str| condition.matches(text);
        if let Kind::Subject(subject) = &self.0 {
            return condition.name == "sub" && is_wanted(subject);
        }
        let meets = |value: &Value| simple(value).is_some_and(|it| is_wanted(&it));
        match self.get(&condition.name) {
            Some(Value::Array(items)) => items.iter().any(meets),
            // `{"admin": false}` does not make an admin.
            Some(Value::Object(entries)) => entries
                .iter()
                .any(|(key, value)| !matches!(value, Value::Null | Value::Bool(false)) && is_wanted(key)),
            Some(Value::String(words)) if matches!(&*condition.name, "scope" | "scp") => {
                is_wanted(words) || words.split(' ').any(is_wanted)
            }
            value => value.is_some_and(meets),
        }
    }
}

/// The name of an object may have dots as well, as in `https://example.com/app.roles`. The longest name is tried first.
fn find<'a>(object: &'a Map<String, Value>, name: &str) -> Option<&'a Value> {
    object.get(name).or_else(|| {
        let inside = |(at, _)| find(object.get(&name[..at])?.as_object()?, &name[at + 1..]);
        name.rmatch_indices('.').find_map(inside)
    })
}

/// Returns the text of a string, a number or a boolean.
fn simple(value: &Value) -> Option<Cow<'_, str>> {
    match value {
        Value::String(text) => Some(text.into()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string().into()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}
