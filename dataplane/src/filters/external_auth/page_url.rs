//! Fills the template of a sign-in page, so that only the template decides where the host of the URL ends.

use postern_config::{RequestAttribute, Template, TemplatePart};

use crate::codec::attributes::Attributes;

/// Returns the URL for a request; `None` if it is empty or too long, or if a value would lead to another host.
pub(super) fn expand(page: &Template, request: Attributes<'_>) -> Option<Vec<u8>> {
    let url = request.expand(page).filter(|it| !it.is_empty())?;
    let mut start = Vec::new();
    for part in page.parts() {
        match part {
            TemplatePart::Text(text) => start.extend_from_slice(text.as_bytes()),
            TemplatePart::Reference(reference) => {
                let mut value = Vec::new();
                reference.push(&mut value, &request.get(&reference.attribute).unwrap_or_default());
                let is_path =
                    matches!(reference.attribute, RequestAttribute::Path | RequestAttribute::Target);
                if open_authority(&start).is_some_and(|authority| !may_follow(authority, &value, is_path)) {
                    return None;
                }
                start.append(&mut value);
            }
        }
    }
    // A second slash would begin a host.
    let has_host = matches!(page.parts().first(), Some(TemplatePart::Text(text)) if text.starts_with("//"));
    let slashes = url.iter().take_while(|byte| **byte == b'/' && !has_host).count();
    Some(url[slashes.saturating_sub(1)..].to_vec())
}

fn is_delimiter(byte: &u8) -> bool {
    b"/?#".contains(byte)
}

/// Returns the beginning of the host if the start of a URL ends within its host or port.
fn open_authority(start: &[u8]) -> Option<&[u8]> {
    let authority = start[start.iter().position(is_delimiter)?..].strip_prefix(b"//")?;
    (!authority.iter().any(is_delimiter)).then_some(authority)
}

/// Returns whether a value may follow the beginning of a host. As in a RegexRedirect, it belongs to the host only at its start or
/// after a separator, and begins the path anywhere else.
fn may_follow(authority: &[u8], value: &[u8], is_path: bool) -> bool {
    match authority.last() {
        None if is_path => false,
        None | Some(b'.' | b'-' | b':') if !is_path => {
            value.iter().all(|byte| byte.is_ascii_alphanumeric() || b"-._~:[]".contains(byte))
        }
        _ => value.first().is_none_or(is_delimiter),
    }
}
