//! Ingresses: `live` serves them as they are, and `convert` turns them into objects of the Gateway API for `postern from-ingress`.
//!
//! Both read the fields of an Ingress through [`postern_api::ingress`].

mod convert;
pub(crate) mod live;

pub use convert::{Conversion, Finding, Verdict, convert};
