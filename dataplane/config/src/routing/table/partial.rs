//! Routing of a request of which some headers, or the query, are not known.

use std::ptr;

use http::Method;
use http::header::{ACCESS_CONTROL_REQUEST_METHOD, HOST, ORIGIN};

use crate::routing::budget::Budget;
use crate::routing::candidate::Conditions;
use crate::routing::path::merge_slashes;
use crate::routing::scan::Scan;
use crate::routing::{Candidate, ListenerTable, Request};

/// A part of a request that may be unknown.
#[derive(Clone, Copy, Debug)]
pub enum Part<'a> {
    /// The header with this name.
    Header(&'a str),
    /// The query.
    Query,
}

/// Returns the unknown header that decides whether a request is a CORS preflight.
pub fn unknown_of_preflight(method: &Method, is_known: &dyn Fn(Part<'_>) -> bool) -> Option<Part<'static>> {
    static NAMES: [http::HeaderName; 2] = [ORIGIN, ACCESS_CONTROL_REQUEST_METHOD];
    let names = NAMES.iter().filter(|_| *method == Method::OPTIONS);
    names.map(|name| Part::Header(name.as_str())).find(|part| !is_known(*part))
}

impl<A> ListenerTable<A> {
    /// Calls `found` with each candidate, up to the selected one, that may match or not, and with the unknown part that decides.
    pub fn rivals(
        &self,
        request: &Request<'_>,
        selected: Option<&Candidate<A>>,
        is_known: &dyn Fn(Part<'_>) -> bool,
        found: &mut dyn FnMut(&Candidate<A>, Part<'_>),
    ) {
        let path = merge_slashes(request.path);
        self.hosts.find_map(request.host, |bucket| {
            bucket.near_path(&path).find(|candidate| {
                if let Some(conditions) = &candidate.other
                    && let Some(part) = conditions.deciding(request, is_known)
                    && candidate.path.holds(&path)
                {
                    found(candidate, part);
                }
                selected.is_some_and(|selected| ptr::eq(selected, *candidate))
            })
        });
    }
}

impl Conditions {
    /// Returns an unknown part that the conditions read, unless they fail on a known one.
    fn deciding(&self, request: &Request<'_>, is_known: &dyn Fn(Part<'_>) -> bool) -> Option<Part<'_>> {
        let (mut unknown, mut scan) = (None, Scan::new(Budget::new()));
        if let Some(method) = self.method.as_ref().filter(|method| !method.holds(request)) {
            unknown = Some(unknown_of_preflight(request.method, is_known).filter(|_| method.has_cors)?);
        }
        for condition in &self.headers {
            let name = condition.name.as_ref()?;
            let part = Part::Header(name.as_str());
            if *name != HOST && !is_known(part) {
                unknown = unknown.or(Some(part));
            } else if !condition.holds(request, &mut scan) {
                return None;
            }
        }
        if !self.query.is_empty() && !is_known(Part::Query) {
            return unknown.or(Some(Part::Query));
        }
        unknown.filter(|_| self.query.iter().all(|condition| condition.holds(request, &mut scan)))
    }
}
