//! A Service of type LoadBalancer, with the questions that the checks of platforms ask about it.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Service, ServiceSpec};
use kube::ResourceExt;
use postern_translate::kinds::key;

use crate::cmd::check::report::Problem;

/// A Service of type LoadBalancer.
#[derive(Clone, Copy)]
pub struct Balancer<'a> {
    /// The Service.
    pub service: &'a Service,
    /// The spec of the Service.
    pub spec: &'a ServiceSpec,
}

impl<'a> Balancer<'a> {
    /// Returns `None` for a Service of another type.
    pub fn new(service: &'a Service) -> Option<Self> {
        let spec = service.spec.as_ref().filter(|spec| spec.type_.as_deref() == Some("LoadBalancer"))?;
        Some(Self { service, spec })
    }

    /// Returns the value of an annotation.
    pub fn annotation(self, name: &str) -> Option<&'a str> {
        self.service.annotations().get(name).map(String::as_str)
    }

    /// Returns the Service's `loadBalancerClass`.
    pub fn class(self) -> Option<&'a str> {
        self.spec.load_balancer_class.as_deref()
    }

    /// Returns whether the Service has no address yet.
    pub fn is_pending(self) -> bool {
        let balancer = self.service.status.iter().flat_map(|status| &status.load_balancer);
        balancer.flat_map(|balancer| balancer.ingress.iter().flatten()).next().is_none()
    }

    /// Returns the Service's ports with their protocols.
    pub fn ports(self) -> BTreeSet<(i32, &'a str)> {
        self.spec
            .ports
            .iter()
            .flatten()
            .map(|it| (it.port, it.protocol.as_deref().unwrap_or("TCP")))
            .collect()
    }

    /// Returns whether the Service has both TCP and UDP ports.
    pub fn mixes_protocols(self) -> bool {
        BTreeSet::from_iter(self.ports().into_iter().map(|(_, protocol)| protocol)).len() > 1
    }

    /// Returns a problem about the Service.
    pub fn problem(self, message: impl Into<String>) -> Problem {
        Problem::new(format!("Service {}", key(&self.service.metadata)), message)
    }
}
