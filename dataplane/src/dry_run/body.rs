//! The body of a request that nobody sends, for the filters that would read it.

use std::num::NonZeroU64;

use http::header::EXPECT;

use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::filters::HttpFilter;
use crate::pipeline::Effects;

/// Effects that know at most the size of the body.
pub(super) trait UnsentBody: Effects {
    /// Fails if the body is known to have more than `max` bytes.
    fn check_length(&self, max: Option<NonZeroU64>) -> Result<(), Fault>;

    /// Stands for reading the body, if the filter needs it. Fails if it is too large for the filter or for the rule.
    fn read_for(&self, filter: &dyn HttpFilter, head: &mut RequestHeader) -> Result<(), Fault> {
        if let Some(max) = NonZeroU64::new(filter.max_body() as u64) {
            self.check_length((!filter.takes_prefix()).then_some(max))?;
            self.check_body()?;
            head.remove_header(&EXPECT);
        }
        Ok(())
    }
}
