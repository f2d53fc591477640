//! The rule for input that is not understood: it never leaves a request less protected than the last valid input did.
//!
//! An object that cannot be read is left out, unless it could have been an access policy, a protected route or TLS for a backend.
//! Then a placeholder (a stand-in) of its kind takes its place, and refuses all requests in its scope. Files in which an error
//! hides that scope are not served: see [`Effect`].

mod bodies;
mod caches;
mod config_maps;
pub(crate) mod empty;
mod ingresses;
mod keys;
mod models;
mod policies;
mod protected;
mod routes;
pub(crate) mod scope;

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use serde_json::Value;

pub use self::bodies::SMALLEST_BODY_LIMIT;
pub(crate) use self::config_maps::misplaced_data;
pub(crate) use self::ingresses::invalid_guarded_hosts;
pub use self::ingresses::is_protected_ingress;
pub use self::keys::Keys;
use self::protected::Protected;
pub use self::protected::has_own_guard;
pub use self::scope::Effect;
use crate::kinds::{AnyObject, Kind, ObjectSet, Role, WrongShape, parse};
use crate::types::{Object, ObjectSpec, TargetSelector, UnknownFields};

/// The unknown field that marks the placeholder for an invalid object. It is also part of the generated name of a placeholder
/// that cannot use the original name. No real field or object can have this name.
const UNREADABLE: &str = "(unreadable)";

/// Returns the message about the original error, if `unknown` belongs to the spec of the placeholder for an invalid object.
pub fn cause(unknown: &UnknownFields) -> Option<&str> {
    unknown.get(UNREADABLE)?.as_str()
}

/// Returns whether a name was generated for the placeholder of an invalid object, so that no real object has it.
pub fn is_made_up(name: &str) -> bool {
    name.contains(UNREADABLE)
}

/// Returns whether a selector is that of a placeholder which covers each GatewayClass whose policies are in its namespace.
pub fn selects_classes(selector: &TargetSelector) -> bool {
    selector.group.as_deref() == Some(UNREADABLE)
}

/// An object of a cluster that this version does not understand, usually because its CRD is newer.
#[derive(Debug)]
pub struct NotUnderstood {
    /// The field, and what is wrong with it.
    pub error: WrongShape,
    /// The placeholder that refuses the object's requests; `None` if the object can be left out safely.
    pub stand_in: Option<AnyObject>,
}

/// Reads an object that an API server has stored. Fails if its spec is not understood.
pub fn read_stored(kind: Kind, mut value: Value) -> Result<AnyObject, NotUnderstood> {
    let parsed = match empty::checks(kind, &value).into_iter().next() {
        Some(path) => Err(WrongShape { path, message: empty::MESSAGE.into() }),
        None => AnyObject::parse_without_bad_status(kind, &mut value).and_then(policies::without_unknown_tls),
    };
    parsed.map_err(|error| {
        let why = match error.message == empty::MESSAGE {
            true => format!("`{}` {}: {}", error.path, empty::MESSAGE, empty::HINT),
            // The message is left out, since it may quote a value of any length.
            false => format!("this version of Postern does not understand `{:.200}`", error.path),
        };
        let (keys, mistakes) = (Keys::of_value(&value["spec"]), vec![Mistake::at(&error.path)]);
        let unread = Unread { kind: Some(kind), value, keys, mistakes, why, ..Unread::default() };
        NotUnderstood { error, stand_in: unread.stand_in() }
    })
}

/// Returns a placeholder that refuses the requests of an object that is valid but cannot be translated; `None` if ignoring the
/// object is safe. With `is_minimal`, the placeholder drops the object's matches or targets, so it blocks all paths on a route's
/// hosts, or a policy's whole namespace.
pub fn untranslatable(
    objects: &ObjectSet,
    kind: Kind,
    key: &ObjectKey,
    is_minimal: bool,
) -> Option<AnyObject> {
    let mut value = serde_json::to_value(objects.get(kind, key)?).ok()?;
    // The object has triggered a bug in translation. The less its placeholder keeps, the less likely that is to recur.
    let needed = ["annotations", "creationTimestamp", "generation", "labels", "name", "namespace", "uid"];
    value["metadata"].as_object_mut()?.retain(|name, _| needed.contains(&name.as_str()));
    let keys = Keys::of_value(if kind.role() == Role::Ingress { &value["metadata"] } else { &value["spec"] });
    let why = "Postern cannot process it because of a bug: please report that with the operator's log".into();
    let doubted: &[&str] = if is_minimal || kind.role() == Role::Ingress {
        &["spec.rules.matches", "spec.targetSelectors.matchLabels"]
    } else {
        &[]
    };
    // The placeholder for a BackendTLSPolicy keeps its targets, since that kind has no selector to cover a whole namespace.
    let mistakes =
        doubted.iter().copied().filter(|_| kind != Kind::BackendTlsPolicy).map(Mistake::at).collect();
    let unread = Unread { kind: Some(kind), value, keys, mistakes, why, ..Unread::default() };
    unread
        .stand_in()
        .filter(|_| kind.role() == Role::Descendant || Protected::new(objects).depends_on(&unread))
}

/// Returns a placeholder that refuses the requests to the targets of a policy that is defined several times. `number` makes the
/// placeholder's name unique among those of the other definitions.
pub fn ambiguous(policy: &AnyObject, why: &str, number: Option<usize>) -> Option<AnyObject> {
    let value = serde_json::to_value(policy).ok()?;
    let mut stand_in =
        Unread { kind: Some(policy.kind()), value, why: why.into(), ..Unread::default() }.stand_in()?;
    if let Some(number) = number {
        stand_in.metadata_mut().name = Some(format!("{}{UNREADABLE}copy{number}", policy.key().name));
    }
    Some(stand_in)
}

/// What is known of a document or an object that is invalid or cannot be parsed.
#[derive(Default)]
pub(crate) struct Unread {
    /// The kind that the document was meant to have; `None` if that is unknown, as after a syntax error.
    pub(crate) kind: Option<Kind>,
    /// The part of the document that could be parsed.
    pub(crate) value: Value,
    /// All keys in the document's text.
    pub(crate) keys: Keys,
    /// The document's errors.
    pub(crate) mistakes: Vec<Mistake>,
    /// The message that tells the user where the error is.
    pub(crate) why: String,
    /// Whether the document has the default namespace. That may be wrong, since an error could have hidden `metadata.namespace`.
    pub(crate) has_default_namespace: bool,
    /// The name of the preceding object, if this document may be the rest of that object. `keys` then has the keys of both.
    pub(crate) fragment_of: Option<String>,
    /// Whether Ingresses are turned off, so that even a valid Ingress would protect nothing.
    pub(crate) ignores_ingresses: bool,
}

/// An error in an object.
pub(crate) struct Mistake {
    /// The field, without indexes: `spec.rules.matches`.
    field: String,
    /// If the field is unknown or has the wrong type: its name and the keys in it, which may belong somewhere else.
    pub(crate) stray: Option<Arc<Keys>>,
    /// Whether the field is there twice, so that one of its values is lost.
    pub(crate) is_repeated: bool,
}

impl Mistake {
    /// Returns an error in the value at a path such as `spec.rules[0].name`.
    pub(crate) fn at(path: &str) -> Self {
        let without_indexes = path.replace("[\"", ".").split(['[', ']']).step_by(2).collect();
        Self { field: without_indexes, stray: None, is_repeated: false }
    }

    /// Returns whether this error may have changed the value of `field`. `names` are keys that occur only in `field`: if the
    /// error is a stray field that contains one of them, a part of `field` may have ended up there.
    fn concerns(&self, field: &str, names: &[&str]) -> bool {
        is_within(&self.field, field)
            || self.is_repeated && is_within(field, &self.field)
            || self.stray.as_ref().is_some_and(|stray| stray.has_any(names))
    }
}

impl Unread {
    /// Returns the object's name, unless an error makes it uncertain.
    pub(crate) fn name(&self) -> Option<&str> {
        self.value["metadata"]["name"].as_str().filter(|_| !self.doubts("metadata.name", &[]))
    }

    /// Returns the object's namespace, unless an error may have hidden the real one. It is empty for a kind without namespaces.
    pub(crate) fn namespace(&self) -> Option<&str> {
        let metadata = self.value["metadata"].as_object()?;
        let is_hidden = !metadata.contains_key("name")
            || self.has_stray_in("metadata")
            || self.doubts("metadata.namespace", &["namespace"]);
        let is_doubtful = self.doubts("metadata.namespace", &[]) || self.has_default_namespace && is_hidden;
        metadata.get("namespace").map_or(Some(""), Value::as_str).filter(|_| !is_doubtful)
    }

    /// Returns the placeholder for this invalid object: an object of the same kind that refuses all requests that the original
    /// applied to, as far as those are known. Returns `None` if the original protects nothing, or if the objects that refer to it
    /// already fail when it is missing.
    fn stand_in(&self) -> Option<AnyObject> {
        let kind = self.kind?;
        match kind.role() {
            Role::Descendant => policies::stand_in(self, kind),
            Role::Route => routes::route(self, kind),
            Role::ListenerSet => routes::listener_set(self),
            Role::Ingress => ingresses::stand_in(self),
            Role::Class | Role::Gateway | Role::Support => None,
        }
    }

    /// Returns whether an error may have changed the value of `field`. See [`Mistake::concerns`] for `names`.
    fn doubts(&self, field: &str, names: &[&str]) -> bool {
        self.mistakes.iter().any(|mistake| mistake.concerns(field, names))
    }

    /// Returns whether a field has the wrong type as a whole.
    fn is_garbled(&self, field: &str) -> bool {
        self.mistakes.iter().any(|mistake| mistake.field == field && mistake.stray.is_some())
    }

    /// Returns whether a mapping has an unknown or mistyped field, which could have been meant as any field that it lacks.
    fn has_stray_in(&self, mapping: &str) -> bool {
        self.strays_in(mapping).next().is_some()
    }

    fn strays_in(&self, mapping: &str) -> impl Iterator<Item = &Keys> {
        let is_inside =
            move |it: &&Mistake| it.field.rsplit_once('.').is_some_and(|(parent, _)| parent == mapping);
        self.mistakes.iter().filter(is_inside).filter_map(|mistake| mistake.stray.as_deref())
    }

    fn has_lost_spec(&self) -> bool {
        self.kind.is_some() && !self.value["spec"].is_object()
    }

    fn has_role(&self, role: Role) -> bool {
        self.kind.is_some_and(|kind| kind.role() == role)
    }

    fn is_of_kind(&self, kind: Kind) -> bool {
        self.kind.is_some_and(|it| it == kind)
    }

    /// Returns the metadata fields that can be parsed. An error in the labels must not hide the object's class or creation time.
    fn metadata(&self) -> ObjectMeta {
        let fields = self.value["metadata"].as_object().cloned().unwrap_or_default().into_iter();
        let readable = fields.filter(|field| parse::<ObjectMeta>(&Value::from_iter([field.clone()])).is_ok());
        parse(&Value::from_iter(readable)).unwrap_or_default()
    }

    /// Returns the made-up field that marks the spec of a placeholder for an invalid object. Translation refuses a spec with an
    /// unknown field, and gets the original error message from [`cause`].
    fn marker(&self) -> UnknownFields {
        [(UNREADABLE.to_owned(), self.why.as_str().into())].into()
    }

    /// Returns an object with this document's metadata and status, and the given spec.
    fn with_spec<S: ObjectSpec>(&self, spec: S) -> Arc<Object<S>> {
        let status = parse(&self.value["status"]).ok();
        Object { metadata: self.metadata(), spec, status }.into()
    }
}

fn is_within(field: &str, outer: &str) -> bool {
    field.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Returns the items of a list that may be absent; `None` if the value is of another type.
fn items(list: &Value) -> Option<&[Value]> {
    if list.is_null() { Some(&[]) } else { list.as_array().map(Vec::as_slice) }
}
