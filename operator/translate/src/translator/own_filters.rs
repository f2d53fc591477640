//! The stage that translates HTTPFilters. It joins the filters with the policies, whose tokens the type `Claims` verifies too.

use postern_api::types::OwnFilter;
use postern_config::ObjectKey;

use crate::filters::own::{OwnFilters, TranslatedFilter};
use crate::inputs::{Changes, Inputs};
use crate::policy::access::claims_filter;
use crate::stage::{Context, Stage};

impl Stage for OwnFilters {
    /// The filters that came, went or were translated anew.
    type Changed = Vec<ObjectKey>;

    fn run(&mut self, context: &mut Context<'_>) -> Vec<ObjectKey> {
        let Context { inputs, changes, .. } = context;
        let refreshed = self.refresh(inputs, changes, changes.objects::<OwnFilter>(), |key| {
            inputs.get::<OwnFilter>(key).map(|spec| TranslatedFilter::new(inputs, key, spec, claims_filter))
        });
        refreshed.keys().cloned().collect()
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}
