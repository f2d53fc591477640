//! Renders differences for a pull request: what may lose protection at any Gateway, and then the rest.

use postern_explain::diff::GatewayView;
use postern_explain::gaps::Gap;

use super::masking::Mask;
use super::view::{self, Block, Concern};
use crate::views::undecided;

const INCOMPLETE: &str =
    "**Some manifests are invalid or cannot be read, so differences can be missing or wrong.**\n";
const UNDECIDED: &str =
    "## Undecided\n\nA part of the input was not read, so differences can be missing or wrong.\n";

/// The sections of the Markdown output in their order, with their headings.
const SECTIONS: [(Concern, &str); 3] = [
    (Concern::Protection, "Protection may be lost"),
    (Concern::NotCompared, "Not compared"),
    (Concern::Other, "Changes"),
];

/// Renders the differences. Free text of manifests stands only in blocks of code, where it cannot become markup.
pub fn render(views: &[GatewayView], is_incomplete: bool, gaps: &[&Gap], mask: &Mask) -> String {
    let code = |text: &str| code(&mask.apply(&anstream::adapter::strip_str(text).to_string()));
    let gateways = Vec::from_iter(views.iter().map(|view| (&view.gateway, view::blocks(view))));
    let mut paragraphs = Vec::from_iter(is_incomplete.then(|| INCOMPLETE.to_owned()));
    if !gaps.is_empty() {
        paragraphs.extend([UNDECIDED.to_owned(), code(&undecided::text(gaps))]);
    } else if views.is_empty() {
        paragraphs.push(view::NO_CHANGES.to_owned());
    }
    for (concern, heading) in SECTIONS {
        let belongs = |block: &&Block| block.concern == concern;
        let count = gateways.iter().flat_map(|(_, blocks)| blocks).filter(belongs).count();
        paragraphs.extend((count > 0).then(|| format!("## {heading} ({count})\n")));
        for (gateway, blocks) in &gateways {
            let texts = Vec::from_iter(blocks.iter().filter(belongs).map(|block| block.text.as_str()));
            if !texts.is_empty() {
                paragraphs.extend([
                    format!("### Gateway `{}`\n", mask.apply(&gateway.to_string())),
                    code(&texts.join("\n")),
                ]);
            }
        }
    }
    paragraphs.join("\n")
}

fn code(text: &str) -> String {
    // No text of a manifest may end the block.
    let fence = "`".repeat(text.split(|char| char != '`').map(str::len).fold(2, usize::max) + 1);
    format!("{fence}diff\n{text}{fence}\n")
}
