//! Requests to model servers: reads the body before an endpoint is chosen, for the prompt or for the picker of an InferencePool.

mod picker;
mod response;

use std::sync::Arc;

use http::header::CONTENT_TYPE;

#[cfg(any(test, feature = "fuzz"))]
pub(crate) use self::picker::laws;
use self::picker::{Answer, Choice};
pub(super) use self::response::ModelResponse;
use super::effects::{Live, while_open};
use crate::backend::{Latest, Steering};
use crate::codec::body::Framing;
use crate::codec::fault::Fault;
use crate::codec::model_request::MAX_MODEL_BODY;
use crate::pipeline::{Passage, Stop, check_json};

/// The largest body that is read for its prompt, in bytes. That is two million tokens.
const MAX_PROMPT_BODY: usize = 8 * 1024 * 1024;

/// Returns what decides among the endpoints of a backend.
///
/// Stops with the reply of a picker that refuses the request.
pub(super) async fn steer(
    live: &mut Live<'_>,
    passage: &Passage<'_>,
    latest: &Latest,
) -> Result<Arc<Steering>, Stop> {
    let backend = latest.get();
    let (picker, lineage) = (backend.picker.clone(), Arc::clone(&backend.lineage));
    let name = Arc::clone(&backend.name);
    let mut steering = Steering::default();
    steering.prefix.clone_from(&backend.prefix);
    drop(backend);
    live.record.backend = Some(lineage.into());
    let mut report = None;
    if let Some(picker) = picker {
        picker::remove_choices(live.downstream.request_mut());
        let Live { downstream, record, deadlines, context, .. } = live;
        let body = record.upload.read_whole(downstream, MAX_MODEL_BODY, deadlines).await?;
        let request = picker::Request::new(downstream.request(), passage, body, latest);
        let asking =
            async { Ok(picker::ask(&picker, &request, deadlines.request_deadline(), context).await) };
        let answer = while_open(downstream, deadlines, asking).await?;
        match answer {
            Ok(Answer::Refusal(reply)) => return Err(Stop::Reply(reply)),
            Ok(Answer::Choice(Choice { endpoints, changes, body }, stream)) => {
                changes.apply_to_request(downstream.request_mut(), passage);
                body.into_iter().for_each(|body| record.upload.replace(body, downstream));
                (steering.picked, steering.is_binding, report) =
                    (endpoints, !picker.fails_open, Some(stream));
            }
            Err(cause) => {
                context.shared.metrics.picker_failed(&name);
                latest.get().log_picker_failure(&cause);
                if !picker.fails_open {
                    return Err(Fault::Picker(cause).into());
                }
            }
        }
    }
    if let Some(prefix) = steering.prefix.clone().filter(|_| has_prompt(live)) {
        let body = live.record.upload.read_if_room(live.downstream, MAX_PROMPT_BODY, live.deadlines).await?;
        steering.prompt = body.map(|body| prefix.prompt(&body)).unwrap_or_default();
    }
    live.record.progress.of_model = Some(Box::new(ModelResponse::new(name, live.began, report)));
    Ok(Arc::new(steering))
}

/// Returns whether a request may have a prompt, and its client will end the body without waiting for the backend.
fn has_prompt(live: &Live<'_>) -> bool {
    let headers = &live.downstream.request().headers;
    match live.record.upload.framing(live.downstream) {
        Framing::None => false,
        // curl calls every body a form unless it is told otherwise.
        Framing::Length(_) => !live.record.progress.is_grpc,
        Framing::Chunked | Framing::UntilClose => {
            headers.contains_key(CONTENT_TYPE) && check_json(headers).is_ok()
        }
    }
}
