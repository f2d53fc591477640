//! Groups Ingresses by class, and converts each class separately.
//!
//! A class stands for one installation of ingress-nginx with its own address. One Gateway for all classes would publish the hosts
//! of an internal class, so that happens only with `--gateway`.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::Ingress;
use postern_api::{ingress as fields, kinds};
use postern_config::ObjectKey;

use super::firewall::{self, RuleSets};
use super::{Cluster, Conversion, Converted, Finding, Options, Target, Verdict, convert};

/// The number of Ingresses in each IngressClass that was not chosen for conversion.
pub type Skipped = BTreeMap<String, usize>;

/// The Ingresses of the input, by class.
pub struct Classes<'a> {
    /// The IngressClasses to convert, each with its Ingresses, in the order of the command line.
    chosen: Vec<(&'a str, Vec<&'a Ingress>)>,
    others: Vec<(&'a str, ObjectKey)>,
}

impl<'a> Classes<'a> {
    /// Groups Ingresses by class. Those without a class belong to the first of the wanted classes.
    pub fn new(ingresses: &'a [Ingress], wanted: &'a [String]) -> Self {
        let mut chosen = Vec::from_iter(wanted.iter().map(|class| (class.as_str(), Vec::new())));
        let mut others = Vec::new();
        for ingress in ingresses {
            let class = fields::class(ingress).filter(|class| !class.is_empty());
            match chosen.iter_mut().find(|(name, _)| class.is_none_or(|class| class == *name)) {
                Some((_, all)) => all.push(ingress),
                None => others.push((class.unwrap_or_default(), kinds::key(&ingress.metadata))),
            }
        }
        Self { chosen, others }
    }

    /// Returns the Ingresses of the classes that were chosen for conversion, in the namespaces that `shows` accepts.
    pub fn keys(&self, shows: impl Fn(&str) -> bool) -> BTreeSet<ObjectKey> {
        let all = self.chosen.iter().flat_map(|(_, all)| all).map(|it| kinds::key(&it.metadata));
        all.filter(|key| shows(&key.namespace)).collect()
    }

    /// Counts the Ingresses that were left out because of their class, in the namespaces that `shows` accepts.
    pub fn skipped(&self, shows: impl Fn(&str) -> bool) -> Skipped {
        let mut skipped = Skipped::new();
        for (class, _) in self.others.iter().filter(|(_, key)| shows(&key.namespace)) {
            *skipped.entry((*class).into()).or_default() += 1;
        }
        skipped
    }

    /// Returns the ModSecurity rules that the firewall needs for the chosen classes.
    pub fn firewall_rules(&self, options: &Options) -> RuleSets {
        let mut rules = RuleSets::new();
        self.chosen.iter().flat_map(|(_, all)| all).for_each(|it| firewall::collect(it, options, &mut rules));
        rules
    }

    /// Converts all chosen classes. Gateways are named after their class, and the first class gets the TCP and UDP services.
    pub fn convert(&self, options: &Options, cluster: &dyn Cluster) -> Conversion {
        if !matches!(options.target, Target::Gateways { .. }) {
            let all = Vec::from_iter(self.chosen.iter().flat_map(|(_, all)| all).copied());
            return convert(&all, options, cluster);
        }
        let (mut result, mut options) = (Conversion::default(), options.clone());
        let mut taken = BTreeMap::new();
        for (class, ingresses) in &self.chosen {
            options.target = Target::Gateways { name: (*class).into() };
            let Conversion { objects, findings } = convert(ingresses, &options, cluster);
            (options.tcp_services, options.udp_services) = (None, None);
            result.findings.extend(findings);
            objects.into_iter().for_each(|object| add(&mut result, &mut taken, object, class));
        }
        result
    }
}

/// Adds an object that was generated for an IngressClass. Objects that are named after a Service or a Secret may have been
/// generated for another class too. An equal one is skipped, and a different one is renamed, since nothing refers to its name.
fn add(result: &mut Conversion, taken: &mut BTreeMap<String, usize>, mut object: Converted, class: &str) {
    let metadata = &object.value["metadata"];
    let name = metadata["name"].as_str().unwrap_or_default().to_owned();
    let id = format!("{} {} {name}", object.value["kind"], metadata["namespace"]);
    let index = *taken.entry(id).or_insert(result.objects.len());
    match result.objects.get(index) {
        Some(other) if other.value == object.value => return,
        Some(_) => {
            object.value["metadata"]["name"] = format!("{name}-{class}").into();
            let what =
                "an Ingress of another class asks for other settings of this backend: merge the two policies";
            result.findings.extend(object.ingress.clone().map(|ingress| Finding {
                ingress,
                subject: format!("backend {name}"),
                verdict: Verdict::Changed(what.into()),
            }));
        }
        None => {}
    }
    result.objects.push(object);
}
