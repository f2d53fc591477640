//! Lets a client use all the streams of its limit.
//!
//! quinn announces free streams only once they exceed an eighth of the limit, which never happens while the others stay open.

use quinn_proto::{Connection, Dir};

use super::var_int;

/// Returns whether the client may be waiting for streams that quinn has not announced.
pub(super) fn is_scarce(quinn: &mut Connection) -> bool {
    let limit = quinn.max_concurrent_streams(Dir::Bi);
    quinn.streams().remote_open_streams(Dir::Bi) + limit / 8 >= limit
}

/// Announces all free streams if the client may be waiting for them.
pub(super) fn announce(quinn: &mut Connection) {
    if is_scarce(quinn) {
        let limit = quinn.max_concurrent_streams(Dir::Bi);
        // A lower limit takes no stream back, and a single one is more than an eighth of it.
        quinn.set_max_concurrent_streams(Dir::Bi, var_int(0));
        quinn.set_max_concurrent_streams(Dir::Bi, var_int(limit));
    }
}
