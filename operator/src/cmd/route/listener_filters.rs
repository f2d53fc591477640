//! Applies filters to the request that is explained. Those of its listener come first, and decide which rule matches.

use postern_config::Filter;
use postern_config::routing::Candidate;
use postern_dataplane::{Preview, PreviewRequest, PreviewResponse};

use super::request::ExplainRequest;
use super::tokens;

/// The reason of a 401 response.
pub const UNAUTHENTICATED: &str = "unauthenticated";

/// A request that has passed the filters of its listener.
pub struct Filtered<'a> {
    filters: &'a [Filter],
    sent: &'a ExplainRequest,
    /// The request as rules see it.
    pub request: ExplainRequest,
}

impl<'a> Filtered<'a> {
    /// Applies the filters of a listener. Fails with the response of a filter, if one responds.
    pub fn new(filters: &'a [Filter], sent: &'a ExplainRequest) -> Result<Self, PreviewResponse> {
        let mut request = sent.clone();
        if let Some(preview) = (!filters.is_empty()).then(|| preview(filters, sent, None)).flatten() {
            preview.response.map_or(Ok(()), Err)?;
            request.headers = preview.headers;
            if let Some(target) = &preview.path_and_query {
                let (path, query) = target.split_once('?').unzip();
                (request.path, request.query) = (path.unwrap_or(target).into(), query.map(Into::into));
            }
        }
        Ok(Self { filters, sent, request })
    }

    /// Returns what the filters of the listener and then `filters` make of the request, which `winner` has matched.
    pub fn preview(&self, filters: &[Filter], winner: &Candidate<()>) -> Preview {
        let after_prefix = winner.after_prefix(&self.request.path).map(str::len);
        preview(&[self.filters, filters].concat(), self.sent, after_prefix).unwrap_or_default()
    }
}

fn preview(filters: &[Filter], request: &ExplainRequest, after_prefix: Option<usize>) -> Option<Preview> {
    let (head, target) = (&request.head()?, &request.target());
    let (scheme, port, client) = (request.scheme, request.port, request.client);
    let (filters, is_refused) = tokens::assumed(filters, request);
    let mut preview = postern_dataplane::preview(
        &filters,
        &PreviewRequest { head, target, scheme, port, after_prefix, client },
    )?;
    let refusal = PreviewResponse { status: 401, location: None, reason: Some(UNAUTHENTICATED) };
    preview.response = preview.response.or(is_refused.then_some(refusal));
    Some(preview)
}
