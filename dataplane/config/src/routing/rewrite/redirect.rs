//! Makes the location of a redirect. Only the template decides where its host ends.

use std::sync::Arc;

use regex_automata::util::captures::Captures;

use super::template::{Piece, Place, Query, Template, captured};
use super::{InvalidRewrite, RewriteError, absolute, bounded, check_path, groups, spellings, split_target};
use crate::RegexRedirect;
use crate::routing::regex::Search;

/// A compiled [`RegexRedirect`].
#[derive(Debug)]
pub struct Redirector {
    search: Arc<Search>,
    location: Location,
    keeps_query: bool,
}

#[derive(Debug)]
struct Location {
    /// Scheme, host and port; empty if the location is a path.
    origin: Template,
    path: Template,
    query: Query,
    fragment: Option<Template>,
}

impl Redirector {
    /// Returns why the pattern or the location of a redirect cannot be used. Nothing is compiled for this.
    pub fn check(redirect: &RegexRedirect) -> Result<(), InvalidRewrite> {
        let checked = Location::parse(&redirect.location, groups(&redirect.pattern)?);
        checked.map(drop).map_err(|problem| InvalidRewrite { field: "location", problem })
    }

    /// Compiles a redirect; `None` for some of those that [`Self::check`] refuses.
    pub fn new(redirect: &RegexRedirect) -> Option<Self> {
        Some(Self {
            search: Search::shared(&redirect.pattern)?,
            location: Location::parse(&redirect.location, usize::MAX).ok()?,
            keeps_query: redirect.keep_query,
        })
    }

    /// Returns the location for a normalized path with its query; `None` if the expression does not match.
    pub fn apply(&self, target: &str) -> Result<Option<String>, RewriteError> {
        let (path, query) = split_target(target);
        for path in spellings(path) {
            let Some(captures) = self.search.matches(&path).next().transpose()? else { continue };
            return self.location.expand(&path, query.filter(|_| self.keeps_query), &captures).map(Some);
        }
        Ok(None)
    }
}

impl Location {
    fn parse(text: &str, groups: usize) -> Result<Self, String> {
        let mut origin = Template::parse(text, groups)?;
        let scheme = ["http://", "https://"].into_iter().find(|scheme| text.starts_with(scheme));
        let end = match (scheme, origin.0.first()) {
            (Some(scheme), _) => end_of_origin(&origin.0, scheme.len())?,
            (None, Some(Piece::Byte(b'/') | Piece::Capture(_))) if !text.starts_with("//") => 0,
            _ => return Err("it has to begin with `https://`, `http://`, one `/` or a capture".into()),
        };
        let mut rest = Template(origin.0.split_off(end));
        let fragment = rest.split_off(b'#');
        let (path, query) = Query::split_off(rest);
        check_path(&path)?;
        Ok(Self { origin, path, query, fragment })
    }

    fn expand(&self, path: &str, query: Option<&str>, captures: &Captures) -> Result<String, RewriteError> {
        let is_label = |label: &[u8]| {
            !label.is_empty() && label.iter().all(|byte| byte.is_ascii_alphanumeric() || *byte == b'-')
        };
        for piece in &self.origin.0 {
            if let Piece::Capture(group) = piece
                && !captured(path, captures, *group).split(|byte| *byte == b'.').all(is_label)
            {
                return Err(RewriteError::Unsafe);
            }
        }
        let (mut location, mut new_path) = (String::new(), String::new());
        self.origin.expand(&mut location, Place::Path, path, captures)?;
        self.path.expand(&mut new_path, Place::Path, path, captures)?;
        location.push_str(&absolute(&new_path)?);
        self.query.append(&mut location, query, path, captures)?;
        if let Some(fragment) = &self.fragment {
            location.push('#');
            fragment.expand(&mut location, Place::Parameter, path, captures)?;
        }
        bounded(location)
    }
}

/// Returns where the host and port end that begin at `start`. A capture belongs to the host only at its start, or after `.` or
/// `-`. Any other capture begins the path, so that `https://shop.example\1` cannot lead to `shop.example.evil.test`.
fn end_of_origin(pieces: &[Piece], start: usize) -> Result<usize, String> {
    let is_delimiter = |piece: &Piece| matches!(piece, Piece::Byte(b'/' | b'?' | b'#'));
    let delimiter = (start..pieces.len()).find(|at| is_delimiter(&pieces[*at])).unwrap_or(pieces.len());
    let begins_path = |at: &usize| {
        matches!(pieces[*at], Piece::Capture(_)) && !matches!(pieces[at - 1], Piece::Byte(b'.' | b'-'))
    };
    let end = (start + 1..delimiter).find(begins_path).unwrap_or(delimiter);
    if pieces[end..delimiter].iter().any(|piece| matches!(piece, Piece::Byte(_))) {
        return Err(
            "a capture could belong to the host or to the path: put `/` before it for the path, or `.` or `-` for the host"
                .into(),
        );
    }
    let authority = Template(pieces[start..end].to_vec()).sample();
    let parsed = authority.parse::<http::uri::Authority>().ok();
    let is_valid = parsed.is_some_and(|it| {
        !it.host().is_empty() && !authority.contains('@') && (it.host() == authority || it.port().is_some())
    });
    if is_valid {
        Ok(end)
    } else {
        Err("it has no valid host: use the form `https://HOST[:PORT]/PATH`".into())
    }
}
