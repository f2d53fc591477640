//! Converts the keys of ingress-nginx's ConfigMap that set the timeouts and limits of client connections.

use postern_api::types::PosternParametersSpec;
use postern_config::parameters::HEAD_BYTES;
use postern_config::routing::MAX_TEXT;

use super::Keys;
use crate::ingress_nginx::Options;
use crate::ingress_nginx::annotations::size;

/// The most seconds that a duration of the Gateway API can have.
const MAX_SECONDS: i32 = 99_999;
/// ingress-nginx's default for `keep-alive`, in seconds. Load balancers with an idle timeout of a minute rely on it.
const KEEP_ALIVE: i32 = 75;
/// ingress-nginx's default for `client-body-timeout`, in seconds.
const BODY_SECONDS: i32 = 60;
/// ingress-nginx's default for `http2-max-concurrent-streams`.
const STREAMS: i32 = 128;
/// ingress-nginx's defaults for `client-header-buffer-size` and `large-client-header-buffers`, in bytes.
const HEAD_BUFFERS: (u64, u64) = (1 << 10, 32 << 10);

const FIRST: &str = "client-header-buffer-size";
const LARGE: &str = "large-client-header-buffers";

/// Returns whether nginx accepts a header that is too long for Postern's regular expressions. A header must fit into one buffer.
pub(in crate::ingress_nginx) fn allows_long_headers(options: &Options) -> bool {
    let sizes = [FIRST, LARGE].into_iter().filter_map(|key| size(options.setting(key)?.rsplit(' ').next()?));
    sizes.map(|size| size.bytes).any(|bytes| bytes > MAX_TEXT as u64)
}

/// Sets the parameters for the timeouts and limits of client connections.
pub(super) fn add(keys: &mut Keys<'_>, to: &mut PosternParametersSpec) {
    let data_plane = to.data_plane.get_or_insert_default();
    let timeouts = data_plane.timeouts.get_or_insert_default();
    timeouts.keep_alive = Some(match keys.number("keep-alive", 0..=MAX_SECONDS).unwrap_or(KEEP_ALIVE) {
        0 => "1ms".into(),
        seconds => format!("{seconds}s"),
    });
    let body_timeout = keys.number("client-body-timeout", 1..=MAX_SECONDS).unwrap_or(BODY_SECONDS);
    timeouts.client_idle = Some(format!("{body_timeout}s"));
    data_plane.streams_per_connection =
        keys.number("http2-max-concurrent-streams", 1..=10_000).or(Some(STREAMS));
    data_plane.drain_seconds = drain_seconds(keys);
    data_plane.max_head_bytes = head_bytes(keys);
}

/// Reads `worker-shutdown-timeout`. Translation chooses its default, which depends on how pods are replaced.
pub(super) fn drain_seconds(keys: &mut Keys<'_>) -> Option<i32> {
    keys.parsed("worker-shutdown-timeout", "a time from 1s to 1h", seconds)
}

fn seconds(text: &str) -> Option<i32> {
    let mut units = [("s", 1), ("m", 60), ("h", 3600), ("", 1)].into_iter();
    let seconds =
        units.find_map(|(unit, factor)| text.strip_suffix(unit)?.parse::<i32>().ok()?.checked_mul(factor));
    seconds.filter(|seconds| (1..=3600).contains(seconds))
}

/// Returns the size of all buffers that nginx has for the head of a request.
fn head_bytes(keys: &mut Keys<'_>) -> Option<i32> {
    let first = keys.parsed(FIRST, "a size such as `1k`", |text| Some(size(text)?.bytes));
    let large = keys.parsed(LARGE, "a number and a size, such as `4 8k`", |text| {
        let (count, each) = text.split_once(' ')?;
        size(each.trim())?.bytes.checked_mul(count.parse().ok()?).filter(|bytes| *bytes > 0)
    });
    let wanted = first.unwrap_or(HEAD_BUFFERS.0).saturating_add(large.unwrap_or(HEAD_BUFFERS.1));
    let wanted = i64::try_from(wanted).unwrap_or(i64::MAX);
    let bytes = wanted.clamp(*HEAD_BYTES.start(), *HEAD_BYTES.end());
    if bytes < wanted {
        let key = if large.is_some() { LARGE } else { FIRST };
        keys.changed(key, format!("the URL and the headers of a request can have at most {bytes} bytes"));
    }
    i32::try_from(bytes).ok()
}
