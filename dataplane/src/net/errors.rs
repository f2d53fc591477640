//! Error messages for failed connections.

/// Returns the root cause behind tonic's "transport error".
pub(crate) fn root_cause(error: &dyn std::error::Error) -> String {
    let mut error = error;
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}
