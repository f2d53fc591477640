//! The stage that translates HTTPFilters. It is here because the type `Claims` needs the JWT code of the AccessPolicy module.

use std::sync::Arc;

use postern_api::types::OwnFilter;
use postern_config::ObjectKey;

use crate::filters::own::TranslatedFilter;
use crate::policy::access::claims_filter;
use crate::stage::{Context, OfObject};

impl OfObject for TranslatedFilter {
    type Object = OwnFilter;

    fn translate(Context { inputs, .. }: &Context<'_>, key: &ObjectKey, filter: &Arc<OwnFilter>) -> Self {
        Self::new(inputs, key, &filter.spec, claims_filter)
    }
}
