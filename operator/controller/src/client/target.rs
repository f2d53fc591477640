//! Classifies requests to the API server, to choose their deadline, retries and decoding.

use http::{Method, Uri};

/// The verb of a request, and the resource that it is about.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Target {
    /// The verb of the request.
    pub verb: Verb,
    /// The group, version and plural, such as `apps/v1/deployments`. Discovery has no plural.
    pub resource: String,
    /// Whether the path names one object.
    pub is_object: bool,
    /// Whether the response is the output of a pod, which may be endless.
    pub is_text: bool,
}

/// The verbs that requests are classified by.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Verb {
    /// A GET of one object, or of a discovery document.
    Get,
    /// A GET of one page of a list.
    List,
    /// A GET of a stream of events.
    Watch,
    /// A request with any method but GET.
    Write,
}

impl Target {
    /// Classifies a request by its method and URI.
    pub fn of(method: &Method, uri: &Uri) -> Self {
        let segments: Vec<&str> = uri.path().trim_matches('/').split('/').collect();
        let (version, rest) = match segments.as_slice() {
            ["api", version, rest @ ..] => ((*version).to_owned(), rest),
            ["apis", group, version, rest @ ..] => (format!("{group}/{version}"), rest),
            _ => (String::new(), [].as_slice()),
        };
        let rest = match rest {
            ["namespaces", _, rest @ ..] if !rest.is_empty() => rest,
            rest => rest,
        };
        let is_watch = uri.query().is_some_and(|query| query.split('&').any(|part| part == "watch=true"));
        let verb = match rest {
            _ if method != Method::GET => Verb::Write,
            _ if is_watch => Verb::Watch,
            [_] => Verb::List,
            _ => Verb::Get,
        };
        Self {
            verb,
            resource: format!("{version}/{}", rest.first().unwrap_or(&"")),
            is_object: rest.len() > 1,
            is_text: matches!(rest, [_, _, "log" | "proxy", ..]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_are_read_from_paths() {
        for (method, uri, verb, resource, is_object) in [
            (Method::GET, "/version", Verb::Get, "/", false),
            (Method::GET, "/apis/apps/v1", Verb::Get, "apps/v1/", false),
            (Method::GET, "/api/v1/namespaces?limit=500", Verb::List, "v1/namespaces", false),
            (Method::GET, "/api/v1/namespaces/shop", Verb::Get, "v1/namespaces", true),
            (Method::GET, "/api/v1/namespaces/shop/secrets?&watch=true", Verb::Watch, "v1/secrets", false),
            (Method::PATCH, "/apis/a.test/v1/namespaces/shop/b/c/status", Verb::Write, "a.test/v1/b", true),
        ] {
            let target = Target::of(&method, &uri.parse().expect("a URL"));
            assert_eq!(
                target,
                Target { verb, resource: resource.into(), is_object, is_text: false },
                "{uri}"
            );
        }
    }
}
