//! Supplies the IngressClasses and Gateways that an installation would have, and that manifests usually leave out.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_config::ObjectKey;
use postern_explain::certificates::SUPPLIED_CERTIFICATE as CERTIFICATE;
use postern_translate::api::GROUP;
use postern_translate::ingress::fields::{
    self, CONTROLLER, IS_DEFAULT, NGINX_CLASS, NGINX_CONTROLLER, controller,
};
use postern_translate::kinds::{AnyObject, KindInfo, ObjectSet};
use postern_translate::snapshot::{Annotations, Settings};
use serde_json::{Value, json};

use super::doubts::Doubts;
use super::{IngressOptions, namespaces};

/// The name of the supplied GatewayClass, and of the IngressClass for Ingresses that name none.
const CLASS: &str = "postern";

/// A certificate and its key, which stay the same while `serve` reloads.
static SELF_SIGNED: LazyLock<[String; 2]> = LazyLock::new(|| {
    let pair = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("the name is valid");
    [pair.cert.pem(), pair.signing_key.serialize_pem()].map(|pem| STANDARD.encode(pem))
});

/// Completes the settings of `--ingress-drop-in` from the manifests, and makes the classes that they name ours. Returns their
/// Gateways, which listen even without an Ingress, as ingress-nginx does.
fn adopt(
    options: &IngressOptions,
    settings: &mut Annotations,
    common: &ObjectKey,
    doubts: &mut Doubts,
    objects: &mut ObjectSet,
) -> BTreeSet<ObjectKey> {
    options.controllers.complete(settings, common, objects);
    for (name, class) in settings.classes.iter_mut().filter(|(_, class)| class.gateway.is_none()) {
        let named =
            objects.ingress_classes.get(&ObjectKey::new("", name)).and_then(|class| doubts.gateway_of(class));
        let own = || doubts.derive(common, name);
        class.gateway = named.or_else(|| Some(if name == NGINX_CLASS { common.clone() } else { own() }));
    }
    if settings.classes.is_empty() && objects.ingresses.is_empty() && objects.gateways.is_empty() {
        settings.common.gateway = Some(common.clone());
    }
    objects.ingress_classes = settings.adopt(&objects.ingress_classes);
    settings.all().filter_map(|class| class.gateway.clone()).collect()
}

/// Gives a class of ours to each Ingress whose class is missing or is that of ingress-nginx. Returns the Gateways that Ingresses need.
pub(super) fn classes(
    options: &IngressOptions,
    settings: &mut Settings,
    doubts: &mut Doubts,
    objects: &mut ObjectSet,
) -> BTreeSet<ObjectKey> {
    let drop_in = settings.annotations.as_mut().filter(|annotations| annotations.is_drop_in);
    let chosen = options.ingress_gateway.clone().or_else(|| drop_in.as_ref()?.common.gateway.clone());
    let chosen =
        chosen.or_else(|| objects.ingress_classes.values().find_map(|class| doubts.gateway_of(class)));
    let counterparts = if chosen.is_none() { &options.counterparts[..] } else { &[] };
    let common =
        chosen.or(counterparts.first().cloned()).unwrap_or_else(|| ObjectKey::new("default", "ingress"));
    let mut needed =
        drop_in.map(|settings| adopt(options, settings, &common, doubts, objects)).unwrap_or_default();
    // Such options are those of an operator, which supplies no class.
    let is_exact =
        options.given().is_some_and(|given| given.classes.values().any(|class| class.gateway.is_some()));
    let given = objects.ingress_classes.clone();
    for (key, ingress) in &objects.ingresses.clone() {
        let named = fields::class(ingress);
        let class = match named {
            Some(name) => given.get(&ObjectKey::new("", name)).map(Arc::as_ref),
            None => fields::default_class(&given),
        };
        if let Some(class) = class.filter(|it| controller(it) != NGINX_CONTROLLER) {
            needed.extend(doubts.gateway_of(class).inspect(|gateway| doubts.assign(key, gateway)));
            continue;
        }
        if is_exact {
            continue;
        }
        let withheld = if class.is_none() { doubts.misdirected(ingress, &common, &given) } else { None };
        // `from-ingress` makes a Gateway in each namespace, unless it is asked for a shared one.
        let own = counterparts.iter().find(|it| it.namespace == key.namespace).filter(|it| **it != common);
        let own_class = match &withheld {
            Some(meant) => Some(named.map_or_else(|| format!("({}?)", meant.name), String::from)),
            None => own.map(ToString::to_string),
        };
        let own = withheld.as_ref().or(own);
        let name = match own_class {
            Some(name) => {
                let mut ingress = ingress.clone();
                Arc::make_mut(&mut ingress)
                    .spec
                    .iter_mut()
                    .for_each(|it| it.ingress_class_name = Some(name.clone()));
                objects.ingresses.insert(key.clone(), ingress);
                name
            }
            None => named.or_else(|| class?.metadata.name.as_deref()).unwrap_or(CLASS).to_owned(),
        };
        let gateway = own.unwrap_or(&common);
        let class_key = ObjectKey::new("", name);
        // A class of that name may exist without being the default, and is then not the class of this Ingress.
        let class_key = match given.get(&class_key) {
            Some(_) if class.is_none() => ObjectKey::new("", "(default)"),
            _ => class_key,
        };
        let was_default = objects.ingress_classes.get(&class_key).is_some_and(|it| fields::is_default(it));
        let is_default = was_default || named.is_none() && own.is_none();
        let parameters = json!({ "apiGroup": GROUP, "kind": "Gateway", "scope": "Namespace",
            "namespace": gateway.namespace, "name": gateway.name });
        let metadata = json!({ "annotations": { IS_DEFAULT: is_default.to_string() } });
        let spec = json!({ "controller": CONTROLLER, "parameters": parameters });
        insert(objects, "IngressClass", &class_key, json!({ "metadata": metadata, "spec": spec }));
        doubts.assign(key, gateway);
        needed.insert(gateway.clone());
    }
    needed
}

/// Adds those of the `needed` Gateways that are missing, with HTTP and HTTPS for the namespaces that their controllers watch.
/// Returns what it has added that has a status.
pub(super) fn gateways(
    options: &IngressOptions,
    needed: &BTreeSet<ObjectKey>,
    settings: &Settings,
    objects: &mut ObjectSet,
) -> Vec<(&'static str, ObjectKey)> {
    let mut added = Vec::new();
    for key in needed {
        if !objects.confirm_missing_gateway(key) {
            continue;
        }
        let ours = objects
            .gateway_classes
            .iter()
            .find(|(_, it)| it.spec.controller_name == settings.controller_name);
        let class = ours.map(|(key, _)| key.name.clone()).unwrap_or_else(|| {
            let name = ObjectKey::new("", CLASS);
            if objects.gateway_classes.contains_key(&name) { format!("{CLASS}-ingress") } else { name.name }
        });
        let first = |spec: Value| json!({ "metadata": { "generation": 1 }, "spec": spec });
        // Files can do without a class.
        if ours.is_none() && settings.is_in_cluster() {
            let spec = json!({ "controllerName": settings.controller_name });
            added.push(insert(objects, "GatewayClass", &ObjectKey::new("", &class), first(spec)));
        }
        let mut classes = settings.annotations.iter().flat_map(|annotations| &annotations.classes);
        let own = classes.find(|(_, class)| class.gateway.as_ref() == Some(key));
        let named = own.map_or(&options.ingress_default_certificate, |(_, class)| &class.default_certificate);
        let secret = certificate(named.as_ref(), key, objects);
        let selector = own.and_then(|(name, _)| options.controllers.namespaces(name)).cloned();
        let allowed = namespaces::allowed_routes(selector);
        let tls = json!({ "certificateRefs": [{ "namespace": secret.namespace, "name": secret.name }] });
        let listeners = json!([
            { "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": allowed },
            { "name": "https", "port": 443, "protocol": "HTTPS", "allowedRoutes": allowed, "tls": tls },
        ]);
        let spec = json!({ "gatewayClassName": class, "listeners": listeners });
        added.push(insert(objects, "Gateway", key, first(spec)));
    }
    added
}

/// Returns the Secret for the HTTPS listener of a supplied Gateway, and adds that Secret or the grant for it.
fn certificate(named: Option<&ObjectKey>, gateway: &ObjectKey, objects: &mut ObjectSet) -> ObjectKey {
    let Some(secret) = named else {
        let [chain, key] = &*SELF_SIGNED;
        let data = json!({ "tls.crt": chain, "tls.key": key });
        let name = ObjectKey::new(&gateway.namespace, CERTIFICATE);
        if !objects.secrets.contains_key(&name) {
            insert(objects, "Secret", &name, json!({ "type": "kubernetes.io/tls", "data": data }));
        }
        return name;
    };
    if secret.namespace != gateway.namespace {
        let name = ObjectKey::new(&secret.namespace, format!("{CERTIFICATE}-{}", gateway.namespace));
        let from = json!([{ "group": GROUP, "kind": "Gateway", "namespace": gateway.namespace }]);
        let to = json!([{ "group": "", "kind": "Secret", "name": secret.name }]);
        insert(objects, "ReferenceGrant", &name, json!({ "spec": { "from": from, "to": to } }));
    }
    secret.clone()
}

/// Adds an object under a name, and returns its kind and that name.
fn insert<'k>(to: &mut ObjectSet, kind: &'k str, key: &ObjectKey, mut object: Value) -> (&'k str, ObjectKey) {
    object["metadata"]["name"] = json!(key.name);
    if !key.namespace.is_empty() {
        object["metadata"]["namespace"] = json!(key.namespace);
    }
    let parsed = KindInfo::find(kind).and_then(|info| AnyObject::parse(info.group, kind, &object));
    to.insert(parsed.and_then(Result::ok).expect("a supplied object has the shape of its kind"));
    (kind, key.clone())
}
