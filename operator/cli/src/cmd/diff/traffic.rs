//! `postern diff --traffic`: ranks changes by the logged requests that they affect.

use postern_explain::diff::GatewayView;
use postern_explain::logs::Line;
use postern_explain::replay::{Given, Ranking, counted};
use postern_input::Input;
use postern_input::replay::Logs;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;

/// Sorts the changes by the logged requests that they affect. Returns whether all logs were read in full. Fails without requests.
pub fn rank(
    views: &mut [GatewayView],
    versions: [&Input; 2],
    logs: &Logs<'_>,
    given: Given,
) -> Result<bool, Failure> {
    let (mut ranking, mut unreadable) = (Ranking::new(versions, views, given)?, 0);
    let incomplete = logs.read_with_progress(&mut |line, _| match line {
        Line::Request(record) => ranking.add(record),
        Line::Unreadable(_) => unreadable += 1,
        Line::Other => {}
    });
    incomplete.iter().for_each(|message| Notice::warning(message).print());
    if ranking.requests == 0 {
        let message = Message::new("--traffic has no request in a known format");
        return Err(Failure::Unreadable(message.hint("describe yours with --log-format")));
    }
    let missed = ranking.uncertain + unreadable;
    if missed > 0 {
        let lines = counted(missed, "line");
        Notice::warning(format!(
            "the counts are uncertain by {lines}: unreadable, or without a field that rules match"
        ))
        .print();
    }
    ranking.finish(views);
    Ok(incomplete.is_empty())
}
