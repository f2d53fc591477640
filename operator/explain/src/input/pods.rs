//! Finds the workloads whose pods a selector chooses.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_translate::manifest::PodTemplate;

/// The pod templates of the workloads in manifest files. It is empty for a cluster, whose EndpointSlices show the real pods.
#[derive(Clone, Default)]
pub struct Pods {
    by_name: Arc<BTreeMap<ObjectKey, Vec<Arc<PodTemplate>>>>,
    by_label: Arc<BTreeMap<Label, Vec<Arc<PodTemplate>>>>,
}

/// A namespace, with the name and the value of a label.
type Label = [String; 3];

impl Pods {
    /// Indexes templates. Of two definitions of a workload, the last one counts.
    pub fn new(templates: &[PodTemplate]) -> Self {
        let latest =
            BTreeMap::from_iter(templates.iter().map(|template| ((&template.key, &template.kind), template)));
        let (mut by_name, mut by_label) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
        for template in latest.into_values().cloned().map(Arc::new) {
            for (name, value) in &template.labels {
                let label = [template.key.namespace.clone(), name.clone(), value.clone()];
                by_label.entry(label).or_default().push(Arc::clone(&template));
            }
            by_name.entry(template.key.clone()).or_default().push(template);
        }
        Self { by_name: by_name.into(), by_label: by_label.into() }
    }

    /// Returns the workloads of a name.
    pub(crate) fn named(&self, key: &ObjectKey) -> &[Arc<PodTemplate>] {
        self.by_name.get(key).map_or(&[], Vec::as_slice)
    }

    /// Returns the workloads of a namespace whose pods have all labels of a selector. An empty selector chooses none.
    pub(crate) fn selected(
        &self,
        namespace: &str,
        selector: &BTreeMap<String, String>,
    ) -> Vec<Arc<PodTemplate>> {
        let holders = selector.iter().map(|(name, value)| {
            self.by_label.get(&[namespace.into(), name.clone(), value.clone()]).map_or(&[][..], Vec::as_slice)
        });
        let mut found = holders.min_by_key(|holders| holders.len()).unwrap_or_default().to_vec();
        found
            .retain(|template| selector.iter().all(|(name, value)| template.labels.get(name) == Some(value)));
        found
    }
}
