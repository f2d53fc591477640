//! Serves and explains Ingresses as the operator does with `--ingress`.

pub mod arguments;
mod classes;
pub mod container;
mod controllers;
mod doubts;
pub mod exposure;
pub mod installation;
pub mod namespaces;
mod supply;

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use postern_config::ObjectKey;
use postern_output::notice::Notice;
use postern_translate::kinds::{ObjectRef, ObjectSet};
use postern_translate::manifest::Loaded;
use postern_translate::snapshot::{self, ClassSettings, Settings, Snapshot};
use postern_translate::{Translation, Translator};

use self::controllers::Controllers;
use self::doubts::Doubts;
use crate::operator_flags::ingress::WITH_INGRESSES;
use crate::operator_flags::{self, Annotations};

/// The options that say whether and how Ingresses are read.
#[derive(clap::Args, Clone, Debug, Default)]
pub struct IngressOptions {
    /// Also read Ingresses: those of Postern, of ingress-nginx, and of classes that are missing. A Gateway is supplied for them
    /// unless an IngressClass of Postern names one
    #[arg(long, default_value_if("ingress_drop_in", "true", "true"))]
    pub ingress: bool,
    #[command(flatten)]
    annotations: Annotations,
    /// Gateway for the Ingresses whose class names none. It is supplied if it is missing. The default is default/ingress
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, requires = WITH_INGRESSES)]
    ingress_gateway: Option<ObjectKey>,
    /// Secret in the files with the certificate of the supplied Gateway. The default is a self-signed certificate
    #[arg(long, value_name = "NAMESPACE/NAME", value_parser = operator_flags::object, requires = WITH_INGRESSES)]
    ingress_default_certificate: Option<ObjectKey>,
    /// The Gateways of a version without Ingresses, with which these are compared.
    #[arg(skip)]
    counterparts: Vec<ObjectKey>,
    /// The Gateways that `--assume-gateways` has added to those of the files.
    #[arg(skip)]
    assumed_gateways: BTreeSet<ObjectKey>,
    /// The settings that other options of the command stand for.
    #[arg(skip)]
    implied: ClassSettings,
    /// The installations of ingress-nginx in the manifests.
    #[arg(skip)]
    controllers: Controllers,
    /// If the classes are exactly those of a planned installation, the namespaces that its Gateways admit, unless those are all.
    #[arg(skip)]
    planned: Option<BTreeMap<ObjectKey, LabelSelector>>,
}

/// The result of [`IngressOptions::apply`].
#[derive(Default)]
pub struct Supplied {
    /// The Gateways and the GatewayClass that were added for Ingresses, by kind and name.
    pub objects: Vec<ObjectRef>,
    /// Warnings about Gateways and classes in which the files likely have a mistake. Always empty for a cluster.
    pub warnings: Vec<Notice>,
}

impl IngressOptions {
    /// Returns the options for comparing `versions` of the objects. A version with Gateways and no Ingresses is assumed to
    /// be the output of `from-ingress`. The Gateways that are added for another version's Ingresses get the same names, so
    /// that they match.
    pub fn among<'a>(&self, versions: impl Iterator<Item = &'a ObjectSet>) -> Self {
        let converted = versions.filter(|objects| objects.ingresses.is_empty());
        Self { counterparts: converted.flat_map(|it| it.gateways.keys().cloned()).collect(), ..self.clone() }
    }

    /// Returns a copy of the options that records which Gateways are only placeholders from `--assume-gateways`.
    pub fn assuming(&self, assumed_gateways: BTreeSet<ObjectKey>) -> Self {
        Self { assumed_gateways, ..self.clone() }
    }

    /// Returns the options for a cluster, whose Secrets are not read.
    pub fn for_cluster(&self) -> Self {
        Self { ingress_default_certificate: None, ..self.clone() }
    }

    /// Returns whether Postern stands in for ingress-nginx.
    pub fn is_drop_in(&self) -> bool {
        self.annotations.ingress_drop_in
    }

    /// Returns the value of `--ingress-firewall`.
    pub fn firewall(&self) -> Option<(ObjectKey, u16)> {
        self.annotations.ingress_firewall.clone()
    }

    /// Returns a copy of the options with Ingresses and their annotations turned on. `implied` has further settings of
    /// ingress-nginx, which come from a command's own options.
    pub fn with_annotations(&self, mut implied: ClassSettings) -> Self {
        let mut options = self.clone();
        (options.ingress, options.annotations.ingress_annotations) = (true, true);
        options.ingress_gateway = implied.gateway.take().or(options.ingress_gateway);
        options.ingress_default_certificate =
            implied.default_certificate.take().or(options.ingress_default_certificate);
        Self { implied, ..options }
    }

    /// Returns the options with `--ingress-drop-in` turned on, unless they already turn Ingresses on.
    pub fn or_drop_in(&self) -> Self {
        if self.ingress {
            return self.clone();
        }
        let mut options = self.with_annotations(ClassSettings::default());
        options.annotations.ingress_drop_in = true;
        options
    }

    /// Returns the options that an operator would have with `--ingress-drop-in`, these classes and the `--ingress-waive` of
    /// `self`. `admitted` has a namespace selector for each Gateway that serves the Ingresses of only some namespaces.
    pub fn planning(
        &self,
        classes: Vec<(String, ClassSettings)>,
        admitted: BTreeMap<ObjectKey, LabelSelector>,
    ) -> Self {
        let annotations = self.annotations.only_for(classes);
        Self { ingress: true, annotations, planned: Some(admitted), ..Self::default() }
    }

    /// With `--ingress-drop-in`, remembers the ingress-nginx controllers in the manifests, to use their settings. Returns a note
    /// that says where the settings come from, unless the command line names the ConfigMap itself.
    pub fn follow(&mut self, loaded: &Loaded) -> Option<Notice> {
        let given = self.given().filter(|given| given.is_drop_in && self.planned.is_none())?;
        Some(self.controllers.follow(loaded)).filter(|_| given.config_maps().is_empty())
    }

    /// Returns the settings for Ingress annotations that the command line gives.
    fn given(&self) -> Option<snapshot::Annotations> {
        let given = self
            .annotations
            .translation(self.ingress_gateway.as_ref(), self.ingress_default_certificate.as_ref())?;
        Some(snapshot::Annotations { common: given.common.clone().or(&self.implied), ..given })
    }

    /// Returns whether the command line names a Gateway.
    fn names(&self, gateway: &ObjectKey) -> bool {
        let is_named = |class: &ClassSettings| class.gateway.as_ref() == Some(gateway);
        self.ingress_gateway.as_ref() == Some(gateway)
            || self.given().is_some_and(|given| given.all().any(is_named))
    }

    /// Turns Ingresses on if the options say so, and adds the classes and Gateways that they lack. Without `--ingress-annotations`,
    /// the settings for annotations stay as they are.
    pub fn apply(&self, settings: &mut Settings, objects: &mut ObjectSet) -> Supplied {
        if !self.ingress {
            return Supplied::default();
        }
        settings.hosts.ingresses = true;
        // If the cluster's operator runs with `--ingress-drop-in` and further flags, a bare `--ingress-drop-in`
        // keeps its settings.
        let bare = snapshot::Annotations { is_drop_in: self.is_drop_in(), ..Default::default() };
        let given = self.given().filter(|given| !(settings.is_drop_in() && *given == bare));
        settings.annotations = given.or(settings.annotations.take());
        let mut doubts = Doubts::new(self, settings, objects);
        let mut gateways = classes::complete(self, settings, &mut doubts, objects);
        let warnings = doubts.withhold(&mut gateways);
        let added = supply::gateways(self, &gateways, settings, objects);
        Supplied { objects: added, warnings }
    }
}

/// Translates a snapshot, and adds the objects that its Ingresses are converted into, so that their settings can be explained.
pub fn translate(snapshot: &mut Snapshot) -> Translation {
    translate_with(&mut Translator::default(), snapshot)
}

/// Works like [`translate`], but reuses what `translator` has cached from translating an earlier version of the objects.
pub fn translate_with(translator: &mut Translator, snapshot: &mut Snapshot) -> Translation {
    let translation = translator.translate(snapshot);
    translator.add_converted(snapshot);
    translation
}

/// Removes the routes and policies that were generated from Ingresses.
pub fn remove_converted(objects: &mut ObjectSet) {
    for (kind, key) in objects.names().into_iter().filter(|(_, key)| key.is_converted()) {
        objects.remove(kind, &key);
    }
}
