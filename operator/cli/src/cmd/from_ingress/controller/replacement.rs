//! The Gateway and the settings that replace one ingress-nginx controller, built up step by step.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Cluster, Finding};
use postern_translate::api::{PortProtocol, PosternParametersSpec};
use postern_translate::snapshot::ClassSettings;
use postern_translate::workload;

use super::classes::Claim;
use super::found::{Controller, Found};
use super::ports::Purpose;

/// The settings and objects with which Postern replaces one ingress-nginx controller, and the findings about what differs.
pub(super) struct Replacement<'a> {
    pub(super) found: &'a Found,
    pub(super) controller: &'a Controller,
    /// The classes of the Ingresses that Postern takes over from the controller.
    pub(super) claim: Claim,
    /// The settings that all IngressClasses of the controller share.
    pub(super) class: ClassSettings,
    pub(super) parameters: PosternParametersSpec,
    /// The namespaces whose Ingresses Postern takes over from the controller; `None` for all.
    pub(super) namespaces: Option<LabelSelector>,
    /// The ports on which a server of `http-snippet` only redirects to HTTPS.
    pub(super) redirects: BTreeSet<u16>,
    /// The host ports that Postern's pods open.
    pub(super) host_ports: BTreeSet<(i32, PortProtocol)>,
    /// The Service to create for `existingService`, if the controller has only host ports.
    pub(super) service: Option<Service>,
    /// The comment lines for the top of the chart values.
    pub(super) comments: Vec<String>,
    pub(super) findings: Vec<Finding>,
}

impl<'a> Replacement<'a> {
    /// Returns the data of the controller's ConfigMap, which is empty if the input lacks it.
    pub(super) fn settings(&self) -> BTreeMap<String, String> {
        self.class.config_map.as_ref().and_then(|name| self.found.config_map(name)).unwrap_or_default()
    }

    /// Starts the replacement of a controller, with only its IngressClasses decided.
    pub(super) fn new(found: &'a Found, controller: &'a Controller, claim: Claim) -> Self {
        let (class, parameters, namespaces, redirects, host_ports, service, comments, findings) =
            Default::default();
        Self {
            found,
            controller,
            claim,
            class,
            parameters,
            namespaces,
            redirects,
            host_ports,
            service,
            comments,
            findings,
        }
    }

    /// Returns Postern's port number for a purpose, and adds the listener of a redirect. `None` for a port without traffic.
    pub(super) fn listen(&mut self, purpose: Purpose) -> Option<i32> {
        match purpose {
            Purpose::Traffic(own) => Some(own),
            Purpose::Redirect(own) => {
                self.redirects.insert(own);
                Some(own.into())
            }
            Purpose::Metrics | Purpose::Webhook | Purpose::Unknown => None,
        }
    }

    /// Returns the entries of the chart value `ingress.classes`, one for each IngressClass. A controller without any IngressClass
    /// gets one entry, for the Ingresses that it selects by `kubernetes.io/ingress.class`.
    pub(super) fn entries(&self) -> Vec<(String, ClassSettings)> {
        let Claim { classes, annotation, has_classless } = &self.claim;
        let names = if classes.is_empty() { vec![self.gateway_class()] } else { classes.clone() };
        let annotated = names.iter().find(|name| Some(*name) == annotation.as_ref()).or(names.first());
        let entry = |name: &String| {
            let selected_by = annotation.clone().filter(|_| Some(name) == annotated).unwrap_or_default();
            let settings = ClassSettings {
                gateway: Some(self.gateway()),
                class_annotation: Some(selected_by).filter(|value| value != name),
                has_classless: Some(*has_classless),
                ..self.class.clone()
            };
            (name.clone(), settings)
        };
        names.iter().map(entry).collect()
    }

    /// Returns the labels that Postern's pods copy from the controller's pods.
    pub(super) fn labels(&self) -> BTreeMap<String, String> {
        let free = self.parameters.pod.iter().flat_map(|pod| pod.labels.clone());
        free.chain(self.parameters.existing_service.iter().flat_map(|existing| existing.selector.clone()))
            .collect()
    }

    /// Records whether a part of an object is kept, not needed, changed or not supported.
    pub(super) fn judge(&mut self, object: &ObjectKey, subject: impl Into<String>, verdict: Verdict) {
        self.findings.push(Finding { ingress: object.clone(), subject: subject.into(), verdict });
    }

    /// Returns the name of the Gateway that replaces the controller. The Gateway is in the controller's namespace, because the
    /// controller's Service can select only pods of its own namespace.
    pub(super) fn gateway(&self) -> ObjectKey {
        let is_free = |name: &&String| !self.found.classes.contains_key(&ObjectKey::new("", name.as_str()));
        let class = self.claim.classes.first().or(self.claim.annotation.as_ref().filter(is_free));
        self.beside(class.unwrap_or(&self.controller.key.name).clone())
    }

    /// Returns the name of the GatewayClass, and of its parameters.
    pub(super) fn gateway_class(&self) -> String {
        format!("postern-{}", self.gateway().name)
    }

    /// Returns the name of the Gateway's Deployment or DaemonSet.
    pub(super) fn workload(&self) -> ObjectKey {
        self.beside(workload::name(&self.gateway().name, &self.gateway_class()))
    }

    /// Returns the name of the Service that is created if the controller has only host ports.
    pub(super) fn service_name(&self) -> ObjectKey {
        self.beside(workload::name(&self.gateway().name, "nodes"))
    }

    /// Returns the Secret for hosts without a certificate. The chart creates it if the controller names none.
    pub(super) fn certificate(&self) -> ObjectKey {
        let self_signed = || self.beside(format!("{}-self-signed", self.gateway_class()));
        self.class.default_certificate.clone().unwrap_or_else(self_signed)
    }

    fn beside(&self, name: String) -> ObjectKey {
        ObjectKey::new(self.controller.key.namespace.as_str(), name)
    }
}
