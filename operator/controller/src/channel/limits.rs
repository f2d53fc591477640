//! How many connections the channel accepts, derived from the file descriptors that the process may have.

/// File descriptors that the channel leaves to the rest of the operator: up to 64 connections to the admin port, one watch of
/// each kind, and the requests to the API server that are under way.
const RESERVE: usize = 256;
/// Upper bounds on connections, which limit memory. A namespace has room for a Gateway of 1,000 replicas that are all replaced at
/// once, while the pods of the previous rollout are still terminating.
const MAX_PENDING: usize = 1024;
const MAX_AUTHENTICATED: usize = 8192;
const MAX_PER_NAMESPACE: usize = 4096;

/// Maximum numbers of connections to the channel.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Limits {
    /// The limit on connections that have not authenticated yet.
    pub pending: usize,
    /// The limit on authenticated connections of data planes.
    pub authenticated: usize,
    /// The limit on connections of the data planes of one namespace.
    pub per_namespace: usize,
}

impl Limits {
    /// Returns the limits of a process that may open `files` descriptors, and has `extra_watches` beyond one of each kind.
    pub fn for_files(files: usize, extra_watches: usize) -> Self {
        // Even with a tiny limit on files, the channel gets a share: no data plane is configured without it.
        let available = files.saturating_sub(RESERVE.saturating_add(extra_watches)).max(files / 8).max(2);
        let pending = (available / 4).clamp(1, MAX_PENDING);
        let authenticated = (available - pending).min(MAX_AUTHENTICATED);
        Self { pending, authenticated, per_namespace: authenticated.min(MAX_PER_NAMESPACE) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_leave_a_reserve_of_descriptors() {
        for (files, watches) in [(512, 0), (1024, 0), (1024, 300), (4096, 10), (usize::MAX, 0)] {
            let Limits { pending, authenticated, .. } = Limits::for_files(files, watches);
            assert!(pending > 0 && authenticated > pending, "{files}");
            assert!(pending + authenticated + RESERVE + watches <= files, "{files}");
        }
        assert_eq!(Limits::for_files(0, 0), Limits { pending: 1, authenticated: 1, per_namespace: 1 });
    }

    #[test]
    fn usual_hard_limit_has_room_for_rollouts_of_the_largest_gateway_beside_others() {
        let limits = Limits::for_files(524_288, 0);
        assert!(limits.per_namespace >= 3 * 1000 && limits.authenticated >= 2 * limits.per_namespace);
    }
}
