//! Asks the endpoint picker of an InferencePool where a request goes, by Envoy's `ext_proc` protocol.
//!
//! The picker gets the whole request after the guards. It can name endpoints of the pool, change the body and most headers, or respond
//! by itself. Nothing is routed again (design/models.md).

mod changes;
#[cfg(any(test, feature = "fuzz"))]
pub(crate) mod laws;
mod replies;
mod report;
mod request;
mod stream;

#[expect(clippy::enum_variant_names, reason = "the names are those of Envoy's files")]
mod messages {
    include!(concat!(env!("CARGO_MANIFEST_DIR"), "/proto/ext_proc/generated.rs"));
}

use postern_config::AppProtocol;
use tokio::time::{Instant, timeout_at};

pub(super) use self::changes::remove_choices;
pub(super) use self::replies::Choice;
use self::replies::{Decision, Replies};
pub(super) use self::report::Report;
pub(super) use self::request::Request;
pub(super) use self::stream::Stream;
use crate::backend::{self, Backend, InFlight, Outcome, Picker, Resends};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::http::context::ConnectionContext;

/// What a picker says about a request.
pub(super) enum Answer {
    /// The request goes on, and the stream stays open for the response.
    Choice(Choice, Stream),
    Refusal(LocalReply),
}

/// Asks the picker about a request that ends at `deadline`. Fails with the cause if it gives no usable answer in time.
pub(super) async fn ask(
    picker: &Picker,
    request: &Request<'_>,
    deadline: Instant,
    context: &ConnectionContext,
) -> Result<Answer, String> {
    if !picker.admits() {
        return Err("it did not respond in time before".into());
    }
    let (began, dialer) = (Instant::now(), &context.shared.dialer);
    let mut service = context.shared.state.load().backend_of(picker).ok_or("it has no backend")?.current();
    let mut resends = Resends::new(&service);
    let outcome = loop {
        let Some((endpoint, _)) = resends.connects.choose(&service, None) else {
            break Err(Fault::NoEndpoint);
        };
        let is_new = resends.needs_own_connection(AppProtocol::H2c);
        let attempt = attempt(picker, &service, &endpoint, is_new, request, context);
        let outcome = timeout_at(began + picker.timeout(deadline - began), attempt)
            .await
            .unwrap_or(Err(Fault::Timeout));
        let verdict =
            outcome.as_ref().map_or_else(|it| Outcome::of_fault(it, !it.is_refused()), |_| Outcome::Success);
        service.lineage.observe(&endpoint, verdict, dialer);
        match outcome {
            Err(fault) if resends.take(&fault, endpoint.address, true) => {
                service = resends.connects.advance(&service)
            }
            outcome => break outcome,
        }
    };
    picker.record(matches!(outcome, Err(Fault::Timeout)));
    let (decision, stream) =
        outcome.map_err(|fault| fault.cause().map_or_else(|| fault.to_string(), String::from))?;
    dialer.metrics.callout(&service.name, began.elapsed());
    match decision {
        Decision::Refusal(reply) => Ok(Answer::Refusal(request.refuse(reply))),
        Decision::Choice(choice) if request.changes_model(&choice) => {
            Ok(Answer::Refusal(request.refuse_changed_model()))
        }
        Decision::Choice(choice) => Ok(Answer::Choice(request.confine(choice)?, stream)),
    }
}

/// Sends the request to one endpoint of the picker, and reads replies until they amount to a decision.
async fn attempt(
    picker: &Picker,
    service: &Backend,
    endpoint: &InFlight,
    is_new: bool,
    request: &Request<'_>,
    context: &ConnectionContext,
) -> Result<(Decision, Stream), Fault> {
    let connection = backend::connect(service, endpoint, AppProtocol::H2c, is_new, context.caller()).await?;
    let mut stream = Stream::open(connection, endpoint.again(), &picker.authority, &request.headers)?;
    request.messages().for_each(|message| stream.send(message));
    let mut replies = Replies::new(request.body.clone());
    loop {
        let reply = stream.next().await?;
        if let Some(decision) = replies.take(reply).map_err(|cause| Fault::Upstream(cause.into()))? {
            return Ok((decision, stream));
        }
    }
}
