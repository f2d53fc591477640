//! Snippets that the ConfigMap does not allow. ingress-nginx drops them, though their authors may rely on their access checks.

use super::{Block, Snippet, Step};

/// The message about a snippet annotation that ingress-nginx's ConfigMap does not allow.
const IGNORED: &str = "it is ignored except where it refuses requests, because the ConfigMap does not set `allow-snippet-annotations`";

/// Adds only the refusals of a forbidden snippet to the ConfigMap's snippet; `None` if its checks could also admit requests.
pub(in crate::ingress_nginx) fn with_refusals(mut allowed: Snippet, forbidden: &Snippet) -> Option<Snippet> {
    if !forbidden.addresses.is_empty() {
        return None;
    }
    let mut blocks = Vec::new();
    for block in &forbidden.blocks {
        // A `location` block keeps its `allow` and `deny` rules: it has no backend, so `allow` cannot expose one.
        let Snippet { addresses, obstacles, .. } = block.snippet.clone();
        let snippet =
            Snippet { steps: refusals(&block.snippet)?, addresses, obstacles, ..Snippet::default() };
        if snippet != Snippet::default() {
            blocks.push(Block { snippet, ..block.clone() });
        }
    }
    allowed.blocks.splice(..0, blocks);
    allowed.steps.splice(..0, refusals(forbidden)?);
    allowed.changes.push(IGNORED.into());
    Some(allowed)
}

/// Returns a snippet's rewrite directives that refuse requests; `None` if they may depend on its other directives.
fn refusals(snippet: &Snippet) -> Option<Vec<Step>> {
    if !snippet.all_steps().any(|step| matches!(step, Step::Internal | Step::Return { status: 400.., .. })) {
        return Some(Vec::new());
    }
    let bare = |step: &Step| match step {
        Step::Internal => Some(Step::Internal),
        Step::Return { status, .. } if *status >= 400 => {
            Some(Step::Return { status: *status, text: String::new() })
        }
        Step::If { condition, body } => {
            let steps = refusals(body).filter(|steps| !steps.is_empty())?;
            Some(Step::If {
                condition: condition.clone(),
                body: Box::new(Snippet { steps, ..Snippet::default() }),
            })
        }
        _ => None,
    };
    snippet.steps.iter().map(bare).collect()
}
