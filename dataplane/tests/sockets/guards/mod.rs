//! AccessPolicies: which requests and connections they admit, and what backends and clients get.
