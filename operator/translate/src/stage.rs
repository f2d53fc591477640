//! What a stage of translation is, and the context that every stage gets. `translator` lists the stages.

use std::any::{Any, type_name};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::rc::Rc;
use std::sync::Arc;

use postern_config::ObjectKey;

use crate::inputs::{Changes, Input, Inputs, Memo};
use crate::kinds::ObjectRef;
use crate::notes::Note;
use crate::snapshot::{Observed, Snapshot};
use crate::translation::Translation;

/// A step of translation. The value holds the results that the stage caches from one translation to the next.
pub(crate) trait Stage: Any + Debug + Default + Send {
    /// What one run has changed in the results, for later stages that update theirs from it.
    type Changed: Any;

    /// Brings the results up to date, and writes the stage's part of `context.translation`.
    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed;

    /// Returns whether `changes` invalidate anything that this stage read through `Inputs` in its last run. A stage that depends
    /// only on the results of earlier stages returns `false`, because those stages are asked too.
    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool;
}

/// The translation of one object. The results for all objects of its kind form a [`Stage`].
pub(crate) trait OfObject: Any + Debug + Send {
    /// The kind of object that is translated.
    type Object: Input;

    /// Translates an object. The result is cached until the object changes, or something that is read through `context.inputs`.
    fn translate(context: &Context<'_>, key: &ObjectKey, object: &Arc<Self::Object>) -> Self;

    /// Returns the warnings about the object that no status can report.
    fn notes(&self) -> &[Note] {
        &[]
    }
}

impl<V: OfObject> Stage for Memo<ObjectKey, V> {
    /// The names of the objects that this run has added, removed or translated again.
    type Changed = Vec<ObjectKey>;

    fn run(&mut self, context: &mut Context<'_>) -> Vec<ObjectKey> {
        let Context { inputs, changes, .. } = &*context;
        let refreshed = self.refresh(inputs, changes, changes.objects::<V::Object>(), |key| {
            inputs.object(key).map(|object| V::translate(context, key, object))
        });
        for (result, more) in refreshed.balance(self) {
            context.translation.notes.count(result.notes(), more);
        }
        refreshed.keys().cloned().collect()
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}

/// Everything that a stage reads and writes, apart from its own results.
pub(crate) struct Context<'a> {
    /// The objects and the settings.
    pub(crate) inputs: Inputs<'a>,
    /// What has changed in the inputs since the previous translation.
    pub(crate) changes: Changes,
    /// What the cluster and the data planes report. Reads are not recorded, so only statuses may depend on it.
    pub(crate) observed: &'a Observed,
    /// Why the Services of some XBackends and InferencePools cannot be created. Reading this field records no dependency.
    pub(crate) obstacles: &'a BTreeMap<ObjectRef, String>,
    /// The output, which the stages fill in. It starts empty, except for the parts that are carried over from the previous
    /// translation: the notes, the risks, the statuses of policies and XBackends, and the generations of policies. A stage that
    /// drops a cached result has to remove that result's entries from those parts.
    pub(crate) translation: Translation,
    /// The stages that have run, each with its `Changed`.
    earlier: Vec<(&'a dyn Any, Rc<dyn Any>)>,
}

impl<'a> Context<'a> {
    /// Returns the context of the first stage.
    pub(crate) fn new(snapshot: &'a Snapshot, inputs: Inputs<'a>, changes: Changes) -> Self {
        let Snapshot { observed, obstacles, .. } = snapshot;
        Self {
            inputs,
            changes,
            observed,
            obstacles,
            translation: Translation::default(),
            earlier: Vec::new(),
        }
    }

    /// Returns the results of an earlier stage. Panics if `S` is not listed before the running stage.
    pub(crate) fn results<S: Stage>(&self) -> &'a S {
        self.earlier.iter().find_map(|&(stage, _)| stage.downcast_ref()).unwrap_or_else(|| not_earlier::<S>())
    }

    /// Returns what an earlier stage has changed in this translation. Panics if `S` is not listed before the running stage.
    pub(crate) fn changed<S: Stage>(&self) -> Rc<S::Changed> {
        let found = self.earlier.iter().find(|(stage, _)| stage.is::<S>());
        found.and_then(|(_, changed)| changed.clone().downcast().ok()).unwrap_or_else(|| not_earlier::<S>())
    }
}

fn not_earlier<S>() -> ! {
    panic!("the stage {} has to be listed before the stages that read it", type_name::<S>())
}

/// A [`Stage`] of any type, so that all stages fit in one list.
pub(crate) trait AnyStage: Any + Debug + Send {
    /// Runs the stage, and makes its results available to the later ones.
    fn run_in<'a>(&'a mut self, context: &mut Context<'a>);

    /// Returns whether the changes invalidate the stage's results. See [`Stage::is_affected`].
    fn is_affected_by(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool;
}

impl<S: Stage> AnyStage for S {
    fn run_in<'a>(&'a mut self, context: &mut Context<'a>) {
        let changed = self.run(context);
        context.earlier.push((&*self, Rc::new(changed)));
    }

    fn is_affected_by(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_affected(inputs, changes)
    }
}
