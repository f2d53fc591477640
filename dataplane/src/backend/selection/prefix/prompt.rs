//! Turns a prompt into a chain of hashes, each of which stands for the whole prompt up to the end of its block.

use std::hash::Hasher as _;
use std::iter::successors;
use std::sync::Arc;

use siphasher::sip::SipHasher13;

use crate::codec::model_request::ModelRequest;

/// The hashes of the whole blocks of a prompt. It has no `Debug`, so that none reaches a log.
#[derive(Clone, Default)]
pub(crate) struct Prompt(pub(in crate::backend) Arc<[u64]>);

/// The size of the first blocks in bytes, which is about 64 tokens.
const FIRST_BLOCK: usize = 256;
/// A later block has this part of the bytes before it. So a match is found to within 6 %, and 400 KB take only 91 hashes.
const GROWTH: usize = 16;

impl Prompt {
    /// Hashes the prompt of a request under a secret key.
    pub(super) fn new(request: &ModelRequest<'_>, [first, second]: [u64; 2]) -> Self {
        let mut hasher = SipHasher13::new_with_keys(first, second);
        for part in request.scope() {
            hasher.write(&(part.len() as u64).to_le_bytes());
            hasher.write(part.as_bytes());
        }
        let (mut blocks, mut at, mut end) = (Vec::new(), 0, FIRST_BLOCK);
        for part in request.prompt() {
            let mut rest = part.as_bytes();
            while let Some((block, after)) = rest.split_at_checked(end - at) {
                hasher.write(block);
                blocks.push(hasher.finish());
                (rest, at, end) = (after, end, next_end(end));
            }
            hasher.write(rest);
            at += rest.len();
        }
        Self(blocks.into())
    }

    /// Returns the size of its whole blocks in bytes.
    pub(crate) fn size(&self) -> usize {
        size(self.0.len())
    }

    /// Returns how many blocks two prompts have in common at their beginning.
    pub(super) fn common(&self, other: &Self) -> usize {
        self.0.iter().zip(&*other.0).take_while(|(ours, theirs)| ours == theirs).count()
    }
}

/// Returns the size of the first so many blocks of any prompt, in bytes.
pub(super) fn size(blocks: usize) -> usize {
    successors(Some(0), |end| Some(next_end(*end))).nth(blocks).unwrap_or(usize::MAX)
}

fn next_end(end: usize) -> usize {
    end.saturating_add(FIRST_BLOCK.max(end / GROWTH))
}
