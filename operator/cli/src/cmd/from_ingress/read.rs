//! Reads the Ingresses, with the Services and ConfigMaps that they refer to.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{ConfigMap, Service, ServiceSpec};
use k8s_openapi::api::networking::v1::Ingress;
use kube::core::discovery::ApiResource;
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::Cluster;
use postern_input::Sources;
use postern_input::origin::Origin;
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::{self, ManifestError, Placed};
use postern_translate::relations;

/// The objects of files or of a cluster.
pub struct Input {
    /// The valid Ingresses of all classes.
    pub ingresses: Vec<Ingress>,
    objects: ObjectSet,
    /// Whether an invalid object was left out.
    pub has_errors: bool,
    /// Whether a file or a kind could not be read.
    pub is_incomplete: bool,
}

impl Input {
    /// Reads the objects, and reports problems with them on standard error. The ConfigMaps of a cluster are listed only if an option
    /// or an annotation names one.
    ///
    /// Fails if a path of the command line cannot be read, or if the API server does not answer.
    pub fn read(origin: &Origin, names_config_map: bool) -> Result<Self, Failure> {
        let kinds = [
            (ApiResource::erase::<Ingress>(&()), "other Ingresses are not converted"),
            (ApiResource::erase::<Service>(&()), "named ports of other Services cannot be resolved"),
        ];
        let Sources { placed: mut sources, mut is_incomplete, .. } = origin.sources(&kinds)?;
        let (ingresses, errors) = ingresses(&sources);
        let is_named = ingresses.iter().flat_map(relations::annotated).any(|it| it.kind == Kind::ConfigMap);
        if origin.files().is_empty() && (names_config_map || is_named) {
            let kind = (ApiResource::erase::<ConfigMap>(&()), "other ConfigMaps are not found");
            let more = origin.sources(&[kind])?;
            sources.extend(more.placed);
            is_incomplete |= more.is_incomplete;
        }
        let mut loaded = manifest::load(&sources);
        loaded.ignored.retain(|ignored| ignored.kind != Kind::Ingress);
        // Both `ingresses` and `manifest::load` report a malformed Ingress, so duplicates are dropped.
        let is_new = |error: &ManifestError| !loaded.errors.iter().any(|it| it.object == error.object);
        let errors = Vec::from_iter(errors.into_iter().filter(is_new));
        loaded.errors.extend(errors);
        let messages = postern_input::load_messages(&loaded, origin.files().options.show_ignored);
        messages.iter().for_each(Notice::print);
        Ok(Self { ingresses, has_errors: !loaded.errors.is_empty(), objects: loaded.objects, is_incomplete })
    }
}

fn ingresses(sources: &[Placed]) -> (Vec<Ingress>, Vec<ManifestError>) {
    manifest::read_kind(sources, "networking.k8s.io/v1", "Ingress")
}

impl Cluster for Input {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        self.objects.services.get(key)?.spec.clone()
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        Some(self.objects.config_maps.get(key)?.data.clone().unwrap_or_default())
    }
}
