//! The types of the API, and the helpers that check and describe their values.

mod messages;
mod names;
mod quantities;
