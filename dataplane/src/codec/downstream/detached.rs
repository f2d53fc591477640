//! A request without a body that the gateway sends on behalf of a client, and that may outlive that client.

use http::{HeaderMap, StatusCode};
use tokio::sync::{mpsc, oneshot};

use crate::codec::RequestHeader;
use crate::codec::headers::ResponseHead;
use crate::codec::transform::BodyTransform;

/// A 1xx response on its way to the client.
pub(crate) type Interim = (StatusCode, HeaderMap);

/// Stands in for a client until the final response head has arrived. It takes no such head itself.
#[repr(C)]
pub(crate) struct Detached {
    pub(super) request: RequestHeader,
    pub(super) transform: Option<Box<dyn BodyTransform>>,
    pub(super) wanted: oneshot::Sender<()>,
    interims: mpsc::Sender<Interim>,
}

impl Detached {
    /// Returns it with a handle. Dropping that has the effect of a client that leaves.
    pub(crate) fn new(
        request: RequestHeader,
        interims: mpsc::Sender<Interim>,
    ) -> (Self, oneshot::Receiver<()>) {
        let (wanted, handle) = oneshot::channel();
        (Self { request, transform: None, wanted, interims }, handle)
    }

    /// Passes a 1xx response on, unless the client is behind or gone.
    #[cold]
    pub(super) fn interim(&self, interim: &ResponseHead<'_>) {
        let _ = self.interims.try_send((interim.status, interim.headers.to_map()));
    }
}
