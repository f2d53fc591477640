//! Reads the workloads of ingress-nginx, and the objects around them, from files or a cluster.

use std::collections::BTreeMap;

use k8s_openapi::Resource;
use k8s_openapi::api::apps::v1::{DaemonSet, Deployment};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::core::v1::{
    ConfigMap, Container, PodSpec, PodTemplateSpec, Service, ServiceAccount, ServiceSpec,
};
use k8s_openapi::api::networking::v1::{IngressClass, NetworkPolicy};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::core::discovery::ApiResource;
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::Cluster;
use postern_input::Sources;
use postern_input::ingresses::arguments::Arguments;
use postern_input::origin::Origin;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use postern_translate::kinds::key;
use postern_translate::manifest::{self, Loaded, ManifestError, Placed};
use serde::de::DeserializeOwned;

/// Objects by name.
pub(super) type All<T> = BTreeMap<ObjectKey, T>;

/// The workloads in the files or the cluster, and the objects that can belong to an installation of ingress-nginx.
pub(super) struct Found {
    /// The pod templates of Deployments and DaemonSets, each with the kind and the metadata of its workload.
    workloads: All<(&'static str, ObjectMeta, PodTemplateSpec)>,
    pub(super) services: All<Service>,
    pub(super) deployments: All<Deployment>,
    pub(super) accounts: All<ServiceAccount>,
    pub(super) config_maps: All<ConfigMap>,
    pub(super) classes: All<IngressClass>,
    /// Whether an IngressClass that the input lacks really does not exist. Files without any IngressClass may have left them out.
    pub(super) knows_classes: bool,
    pub(super) autoscalers: All<HorizontalPodAutoscaler>,
    pub(super) budgets: All<PodDisruptionBudget>,
    pub(super) policies: All<NetworkPolicy>,
    /// Whether an invalid object was left out.
    pub(super) has_errors: bool,
    /// Whether a file or a kind could not be read.
    pub(super) is_incomplete: bool,
}

/// A Deployment or DaemonSet of ingress-nginx.
pub(super) struct Controller {
    pub(super) kind: &'static str,
    pub(super) key: ObjectKey,
    /// The labels and the annotations of the workload's pods.
    pub(super) labels: BTreeMap<String, String>,
    pub(super) annotations: BTreeMap<String, String>,
    /// The Helm release names in the labels. With Argo CD, the workload and its pods can name different releases.
    releases: Vec<String>,
    pub(super) pod: PodSpec,
    pub(super) container: Container,
    pub(super) arguments: Arguments,
}

fn release(object: &ObjectMeta) -> Option<&String> {
    object.labels.as_ref()?.get("app.kubernetes.io/instance")
}

impl Controller {
    /// Returns whether an object may have been installed with this controller: false if its labels name another release.
    pub(super) fn may_own(&self, object: &ObjectMeta) -> bool {
        release(object).is_none_or(|name| self.releases.contains(name))
    }
}

impl Found {
    /// Reads the objects, and reports invalid ones on standard error. ServiceAccounts are listed only if `with_accounts` is set.
    /// If files were read, the second result has their objects as loaded for translation; it is `None` for a cluster.
    ///
    /// Fails as [`Origin::sources`] does.
    pub(super) fn read(origin: &Origin, with_accounts: bool) -> Result<(Self, Option<Loaded>), Failure> {
        let (missed, unchecked) = ("others are not found", "others get no verdict");
        let mut kinds = vec![
            (ApiResource::erase::<Deployment>(&()), missed),
            (ApiResource::erase::<DaemonSet>(&()), missed),
            (ApiResource::erase::<Service>(&()), missed),
            (ApiResource::erase::<ConfigMap>(&()), missed),
            (ApiResource::erase::<IngressClass>(&()), missed),
            (ApiResource::erase::<HorizontalPodAutoscaler>(&()), unchecked),
            (ApiResource::erase::<PodDisruptionBudget>(&()), unchecked),
            (ApiResource::erase::<NetworkPolicy>(&()), unchecked),
        ];
        kinds.extend(with_accounts.then(|| (ApiResource::erase::<ServiceAccount>(&()), missed)));
        let Sources { placed: sources, loaded: of_files, is_incomplete } =
            origin.sources_with_ingresses(&kinds)?;
        let mut loaded = manifest::load(&sources);
        loaded.ignored.clear();
        let errors = &mut loaded.errors;
        let mut workloads = All::new();
        for (name, set) in all::<DaemonSet>(&sources, errors) {
            workloads.extend(set.spec.map(|spec| (name, (DaemonSet::KIND, set.metadata, spec.template))));
        }
        let deployments = all::<Deployment>(&sources, errors);
        for (name, deployment) in &deployments {
            workloads.extend(
                deployment.spec.clone().map(|spec| {
                    (name.clone(), (Deployment::KIND, deployment.metadata.clone(), spec.template))
                }),
            );
        }
        // IngressClasses are cluster-scoped, but reading has given them the default namespace, so it is removed.
        let classes = all::<IngressClass>(&sources, errors).into_iter();
        let classes = All::from_iter(classes.map(|(name, mut class)| {
            class.metadata.namespace = None;
            (ObjectKey::new("", name.name.clone()), class)
        }));
        let found = Self {
            workloads,
            services: all(&sources, errors),
            config_maps: all(&sources, errors),
            deployments,
            accounts: if with_accounts { all(&sources, errors) } else { All::new() },
            knows_classes: of_files.is_none() || !classes.is_empty(),
            classes,
            autoscalers: all(&sources, errors),
            budgets: all(&sources, errors),
            policies: all(&sources, errors),
            has_errors: !errors.is_empty(),
            is_incomplete,
        };
        postern_input::load_messages(&loaded, false).iter().for_each(Notice::print);
        Ok((found, of_files))
    }

    /// Returns the names of all workloads that run ingress-nginx.
    pub(super) fn controllers(&self) -> impl Iterator<Item = &ObjectKey> {
        self.workloads.keys().filter(|name| self.find(name).is_some())
    }

    /// Returns the controller of this name. If there is none, the error lists the controllers that exist.
    pub(super) fn controller(&self, name: &ObjectKey) -> Result<Controller, Failure> {
        self.find(name).ok_or_else(|| {
            let hint = match Vec::from_iter(self.controllers().map(ToString::to_string)).join(" or ") {
                others if others.is_empty() => {
                    "use --cluster, or add the output of `helm get manifest` with -f".to_owned()
                }
                others => format!("use {others}"),
            };
            let message = format!("no Deployment or DaemonSet `{name}` that runs ingress-nginx was found");
            Failure::Usage(Message::new(message).hint(hint))
        })
    }

    fn find(&self, name: &ObjectKey) -> Option<Controller> {
        let (kind, metadata, template) = self.workloads.get(name)?;
        let pod = template.spec.as_ref()?;
        let read =
            |container: &Container| Some((container.clone(), Arguments::of(container, &name.namespace)?));
        let (container, arguments) = pod.containers.iter().find_map(read)?;
        let ObjectMeta { labels, annotations, .. } = template.metadata.clone().unwrap_or_default();
        Some(Controller {
            kind,
            key: name.clone(),
            labels: labels.unwrap_or_default(),
            annotations: annotations.unwrap_or_default(),
            releases: template.metadata.iter().chain([metadata]).filter_map(release).cloned().collect(),
            pod: pod.clone(),
            container,
            arguments,
        })
    }
}

/// Returns the valid objects of a kind, and adds the errors that are not known yet.
fn all<T>(sources: &[Placed], errors: &mut Vec<ManifestError>) -> All<T>
where
    T: k8s_openapi::Metadata<Ty = ObjectMeta> + DeserializeOwned,
{
    let (objects, mut invalid) = manifest::read_kind::<T>(sources, T::API_VERSION, T::KIND);
    invalid.retain(|error| errors.iter().all(|known| known.object != error.object));
    errors.extend(invalid);
    objects.into_iter().map(|object| (key(object.metadata()), object)).collect()
}

impl Cluster for Found {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        self.services.get(key)?.spec.clone()
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        Some(self.config_maps.get(key)?.data.clone().unwrap_or_default())
    }
}
