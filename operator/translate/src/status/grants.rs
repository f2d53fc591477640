//! Notes about ReferenceGrants, which have no status.

use postern_api::types::ReferenceGrant;

use crate::inputs::{Changes, Dependency, Inputs, grants};
use crate::notes::Note;
use crate::stage::{Context, Stage};

/// The notes about all ReferenceGrants, whether or not a reference needs them.
#[derive(Debug, Default)]
pub(crate) struct GrantNotes {
    dependencies: Vec<Dependency>,
    notes: Vec<Note>,
}

impl Stage for GrantNotes {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let Context { inputs, translation, .. } = context;
        let (notes, dependencies) =
            inputs.record(|| Vec::from_iter(grants::notes(inputs.all::<ReferenceGrant>())));
        self.dependencies = dependencies;
        translation.notes.replace(&mut self.notes, notes);
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        changes.invalidate(&self.dependencies, inputs)
    }
}
