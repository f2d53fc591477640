//! Converts the annotations that become settings of a TrafficPolicy: the body limit, buffering, timeouts, retries, compression
//! and error pages.

use postern_api::types::UserAgentSettings;
use serde_json::{Value, json};

use super::backends::{balancing, error_pages, retries};
use super::{Draft, blocked};
use crate::ingress_nginx::annotations::{Size, size, switch};

/// ingress-nginx's default for `proxy-read-timeout` and `proxy-send-timeout`, in seconds. It is Postern's, too.
const DEFAULT_TIMEOUT: u32 = 60;

/// The most bytes of a request body that are buffered. nginx writes bodies to a disk, and Postern keeps them in memory.
const MAX_BUFFERED_BODY: u64 = 64 << 20;

/// The media types that ingress-nginx compresses by default.
const COMPRESSED_TYPES: &str = "application/atom+xml application/javascript application/x-javascript application/json \
    application/rss+xml application/vnd.ms-fontobject application/x-font-ttf application/x-web-app-manifest+json \
    application/xhtml+xml application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain \
    text/x-component";

/// Adds the TrafficPolicy settings of a location. `is_early` means that nginx responds before it chooses a location, and so does
/// not apply the location's body limit.
pub(super) fn apply(draft: &mut Draft<'_>, is_early: bool) {
    let limit = body_limit(draft);
    let is_limited = !(is_early && draft.options.mode.replaces_nginx);
    let settings = [
        ("requestBody", limit.as_ref().filter(|_| is_limited).map(request_body)),
        ("requestBuffer", request_buffer(draft, limit.as_ref())),
        ("timeouts", timeouts(draft)),
        ("retry", retries::settings(draft)),
        ("balancing", balancing(draft)),
        ("compression", compression(draft)),
        ("errorResponses", error_pages::settings(draft)),
    ];
    draft
        .policies
        .traffic_mut()
        .extend(settings.into_iter().filter_map(|(name, value)| Some((name.into(), value?))));
}

/// Adds the body settings of ingress-nginx's default backend, to which only the ConfigMap applies.
pub(super) fn of_default_backend(draft: &mut Draft<'_>) {
    let options = draft.options;
    let limit = options.setting("proxy-body-size").and_then(size).or_else(|| default_limit(draft));
    let Some(limit) = limit.filter(|_| options.default_backend.is_some()) else { return };
    draft.policies.default_backend.insert("requestBody".into(), request_body(&limit));
    if options.setting("proxy-request-buffering").and_then(switch) != Some(false) {
        draft.policies.default_backend.insert("requestBuffer".into(), buffer_for(Some(&limit)));
    }
}

/// Returns the size of the largest body that a location takes, where 0 stands for any.
pub(super) fn body_limit(draft: &mut Draft<'_>) -> Option<Size> {
    draft.parsed("proxy-body-size", size).or_else(|| default_limit(draft))
}

fn default_limit(draft: &Draft<'_>) -> Option<Size> {
    size("1m").filter(|_| draft.options.has_defaults)
}

fn request_body(limit: &Size) -> Value {
    json!({ "max": limit.quantity })
}

/// Returns `requestBuffer`. nginx buffers a body, so backends get its length. Some, such as Django, read nothing without it.
fn request_buffer(draft: &mut Draft<'_>, limit: Option<&Size>) -> Option<Value> {
    // `grpc_pass` never buffers.
    if draft
        .peek("backend-protocol")
        .is_some_and(|protocol| protocol.to_ascii_uppercase().starts_with("GRPC"))
    {
        return None;
    }
    let is_on = draft.parsed("proxy-request-buffering", switch).or(limit.is_some().then_some(true))?;
    if !is_on {
        return Some(json!({ "size": "0" }));
    }
    let name = if limit.is_some() { "proxy-body-size" } else { "proxy-request-buffering" };
    // A data plane that replaces nginx spools what its memory cannot hold.
    if !limit.is_some_and(fits_buffer) && !draft.options.mode.replaces_nginx {
        let what = format!(
            "a body without Content-Length gets that header only up to {} MiB, or less in a pod with little memory, and a larger \
             one is streamed, which some backends read as empty: if yours accepts chunked bodies, set proxy-request-buffering to \
             `off`",
            MAX_BUFFERED_BODY >> 20
        );
        draft.change(name, what);
    }
    Some(buffer_for(limit))
}

fn fits_buffer(limit: &Size) -> bool {
    (1..=MAX_BUFFERED_BODY).contains(&limit.bytes)
}

fn buffer_for(limit: Option<&Size>) -> Value {
    let size = match limit {
        Some(limit) if fits_buffer(limit) => limit.quantity.clone(),
        _ => format!("{}Mi", MAX_BUFFERED_BODY >> 20),
    };
    json!({ "size": size, "onlyWithoutLength": true })
}

/// Returns seconds as a duration of the Gateway API, which has at most five digits for each unit.
pub fn duration(seconds: u32) -> String {
    let parts = [((seconds / 3600).min(99_999), "h"), (seconds / 60 % 60, "m"), (seconds % 60, "s")];
    let parts = parts.iter().filter(|(number, unit)| *number > 0 || (seconds == 0 && *unit == "s"));
    parts.map(|(number, unit)| number.to_string() + unit).collect()
}

/// Returns `timeouts` of a TrafficPolicy. Postern has one idle timeout for both directions, where nginx has two.
fn timeouts(draft: &mut Draft<'_>) -> Option<Value> {
    let (read, send) = (draft.number::<u32>("proxy-read-timeout"), draft.number::<u32>("proxy-send-timeout"));
    let idle = read.unwrap_or(DEFAULT_TIMEOUT).max(send.unwrap_or(0));
    let what = format!("one limit of {idle} s applies to pauses in both directions");
    match (read, send) {
        (None, None) => return None,
        (Some(read), _) if read != idle => draft.change("proxy-read-timeout", what),
        (_, Some(send)) if send != read.unwrap_or(DEFAULT_TIMEOUT) => {
            draft.change("proxy-send-timeout", what)
        }
        _ => {}
    }
    Some(json!({ "idle": duration(idle) }))
}

fn compression(draft: &mut Draft<'_>) -> Option<Value> {
    let options = draft.options;
    let known = [("br", "enable-brotli", "brotli"), ("gzip", "use-gzip", "gzip")];
    let used: Vec<_> = known.into_iter().filter(|(_, key, _)| options.is_on(key, false)).collect();
    let (_, _, family) = used.last()?;
    let (types, min_bytes) = if *family == "brotli" && options.mode.copies_details {
        (format!("application/xml+rss {COMPRESSED_TYPES}"), "20")
    } else {
        (COMPRESSED_TYPES.to_owned(), "256")
    };
    let types = options.setting(&format!("{family}-types")).unwrap_or(&types);
    let types = media_types(types.split_whitespace());
    let min_bytes = options
        .setting(&format!("{family}-min-length"))
        .and_then(size)
        .map_or_else(|| min_bytes.into(), |size| size.quantity);
    let encodings: Vec<&str> = used.iter().map(|(encoding, _, _)| *encoding).collect();
    let mut settings = json!({ "encodings": encodings, "types": types, "minBytes": min_bytes });
    match options.setting("gzip-disable").filter(|_| *family == "gzip").map(without_gzip) {
        Some(Ok(clients)) => settings["withoutGzip"] = serde_json::to_value(clients).unwrap_or_default(),
        Some(Err(why)) => draft.change("gzip-disable", format!("all clients can get gzip: {why}")),
        None => {}
    }
    Some(settings)
}

/// Converts a list of media types, to which nginx always adds HTML.
pub(super) fn media_types<'t>(names: impl Iterator<Item = &'t str>) -> Vec<String> {
    let mut types = Vec::from_iter(names.map(|name| if name == "*" { "*/*" } else { name }.to_owned()));
    if !types.iter().any(|name| name == "text/html") {
        types.push("text/html".into());
    }
    types
}

/// Converts the argument of `gzip_disable`. Fails with the reason.
fn without_gzip(mask: &str) -> Result<UserAgentSettings, String> {
    Ok(match mask {
        "msie6" => UserAgentSettings {
            user_agent: r".*MSIE [4-6]\..+".into(),
            except: Some(r".*(Opera|MSIE 6\..+SV1).*".into()),
        },
        _ => UserAgentSettings { user_agent: blocked::expression(&format!("\"~*{mask}\""))?, except: None },
    })
}
