//! Turns a gRPC-Web request for a GRPCRoute into a gRPC request, before the filters of the rule see it.

use super::record::RequestRecord;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::transform::Transforms;
use crate::codec::transform::base64::Base64Decoder;
use crate::codec::transform::grpc_web::Call;
use crate::filters::{PassedFilters, grpc_web};

/// Translates a gRPC-Web request, and has its response translated. Returns the response if it is a CORS preflight request. Other
/// requests stay as they are.
///
/// Fails if a body that was read already is not base64 although it should be.
#[cold]
pub(super) fn translate(
    downstream: &mut Downstream,
    filters: &mut PassedFilters<'_>,
    record: &mut RequestRecord,
) -> Result<Option<LocalReply>, Fault> {
    let Some(call) = Call::translate_request(downstream.request_mut()) else {
        return Ok(grpc_web::preflight(downstream.request()));
    };
    filters.grpc_web = Some(Box::new(call));
    record.progress.is_grpc = true;
    if call.sends_text {
        let mut decoder = Transforms::default();
        decoder.push(Base64Decoder::default());
        // A filter of the listener may have needed all of the body.
        match record.upload.body_read_ahead() {
            Some(body) => {
                *body = decoder.whole(body.clone())?;
                downstream.forget_length();
            }
            None => downstream.transform_body(Box::new(decoder)),
        }
    }
    Ok(None)
}
