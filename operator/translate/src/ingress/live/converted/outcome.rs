//! Runs the converter on a group of Ingresses, and reads its result.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{Cluster, Finding, Options, convert};
use postern_convert::json::key_of;

use super::groups::Members;
use super::objects::{self, Object};
use super::resources;
use crate::kinds::Kind;
use crate::refusal::Refusal;

/// What a group of Ingresses is converted into.
#[derive(Clone, PartialEq)]
pub(super) struct Outcome {
    /// The objects, each with its Ingress.
    pub(super) objects: Vec<(ObjectKey, Object)>,
    /// The errors of invalid objects, each with an Ingress whose paths respond with 500 as a result.
    pub(super) refusals: Vec<(ObjectKey, Refusal)>,
    pub(super) findings: Vec<Finding>,
    /// The routes whose hosts need `tls.options`, each with those options.
    pub(super) tls_options: Vec<(ObjectKey, BTreeMap<String, String>)>,
}

impl Outcome {
    /// Converts a group of Ingresses. Fails if nothing of it can be served.
    pub(super) fn of(
        members: &Members<'_>,
        options: &Options,
        cluster: &dyn Cluster,
    ) -> Result<Self, Refusal> {
        let ingresses = Vec::from_iter(
            members.values().map(|ingress| resources::disguised(ingress, options.mode.tolerates_like_nginx)),
        );
        let conversion = convert(&Vec::from_iter(ingresses.iter().map(Arc::as_ref)), options, cluster);
        let (mut origins, mut tls_options, mut values) = (BTreeMap::new(), Vec::new(), Vec::new());
        for converted in conversion.objects {
            origins.extend(converted.origin.map(|origin| (key_of(&converted.value), Arc::new(origin))));
            if !converted.tls_options.is_empty() {
                tls_options.push((key_of(&converted.value), converted.tls_options));
            }
            values.push(converted.value);
        }
        if ingresses.iter().zip(members.values()).any(|(converted, given)| !Arc::ptr_eq(converted, given)) {
            values.iter_mut().for_each(resources::restore);
        }
        let (mut objects, refusals) = objects::read(&values, members, &options.accepted)?;
        for (_, route) in objects.iter_mut().filter(|(_, object)| object.kind == Kind::HttpRoute) {
            route.origin = origins.remove(&route.object.key());
        }
        Ok(Self { objects, refusals, findings: conversion.findings, tls_options })
    }
}
