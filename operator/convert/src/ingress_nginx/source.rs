//! An Ingress, with the settings that its annotations determine before it is merged with other Ingresses.

use std::cell::Cell;

use k8s_openapi::api::networking::v1::{
    HTTPIngressPath, Ingress, IngressRule, IngressServiceBackend, IngressSpec,
};
use postern_api::ingress::host;
use postern_config::{Hostname, ObjectKey};

use super::admission::{Admission, admit};
use super::annotations::{Annotations, PREFIX, is_off, is_unclear, items, reference};
use super::canary::Canary;
use super::controller::WAIVED;
use super::firewall::Rules;
use super::others::{self, Place};
use super::report::Report;
use super::snippet::{Level, Reader, Snippet, forbidden, global};
use super::{Options, Verdict, catalog};

const OTHER_GUARD: &str = "another Ingress controller keeps clients out with it: replace it with an AccessPolicy, or remove it if \
                           it protects nothing";

const HAS_COUNTERPART: &str = "it is for another Ingress controller, so as in ingress-nginx, only the guards in the other \
                               annotations apply";

const UNKNOWN_PREFIX: &str = "it is ignored and protects nothing: if ingress-nginx has this --annotations-prefix, add it with the \
                              usual prefix";

const FORBIDDEN_GUARD: &str =
    "it may protect the whole host, and the ConfigMap forbids its Ingress: correct that Ingress";

/// An Ingress that is being converted to Gateway API objects, with its parsed annotations and snippets.
pub(super) struct Source<'a> {
    pub(super) key: ObjectKey,
    pub(super) spec: &'a IngressSpec,
    pub(super) annotations: Annotations<'a>,
    /// Whether the ConfigMap lets the Ingress be served.
    pub(super) admission: Admission,
    /// The annotations of other programs, with their values and the generated object, if any, that gets each.
    pub(super) others: Vec<(&'a str, &'a str, Place)>,
    /// If the Ingress is a canary, which requests it gets from the main Ingress.
    pub(super) canary: Option<Canary>,
    /// The Ingress's `configuration-snippet` with the ConfigMap's `location-snippet`, or advice if they cannot be converted.
    pub(super) snippet: Result<Snippet, String>,
    /// The Ingress's `server-snippet` with the ConfigMap's, or advice if they cannot be converted.
    pub(super) server_snippet: Result<Snippet, String>,
    /// The ConfigMap's `server-snippet` without the Ingress's, for the hosts to which the Ingress's own snippet does not apply.
    pub(super) global_snippet: Result<Snippet, String>,
    /// The ModSecurity rules that the firewall runs for the Ingress, or advice if it cannot run them.
    pub(super) firewall: Result<Option<Rules>, String>,
    /// Whether the Ingress has a creation timestamp, which manifests in files usually lack.
    pub(super) has_age: bool,
    /// Whether another Ingress uses one of the same Service ports with another protocol. It is set once all hosts are known.
    pub(super) shares_port: Cell<bool>,
    /// Whether each annotation is supported, by its whole name, as far as that does not depend on a path.
    pub(super) verdicts: Vec<(String, Verdict)>,
}

impl<'a> Source<'a> {
    /// Reads an Ingress; `None` if it has no `spec`.
    pub(super) fn new(key: ObjectKey, ingress: &'a Ingress, options: &Options) -> Option<Self> {
        let (spec, all) = (ingress.spec.as_ref()?, ingress.metadata.annotations.as_ref());
        let mut annotations = Annotations::new(all);
        let mut verdicts: Vec<(&str, Verdict)> = Vec::new();
        if spec.rules.as_ref().is_none_or(Vec::is_empty) {
            let ignored = Verdict::Unneeded("ingress-nginx ignores it on an Ingress without rules".into());
            verdicts
                .extend(annotations.take_those_of_rules().into_iter().map(|name| (name, ignored.clone())));
        }
        let is_canary = annotations.is_on("canary", false);
        let (admission, of_admission) = admit(&mut annotations, spec, options);
        let judged = |(name, value)| Some((name, of_own(name, value, &annotations, options)?));
        verdicts.extend(annotations.iter().filter_map(judged));
        let canary = is_canary.then(|| {
            Canary::read(&annotations).unwrap_or_else(|(name, fix)| {
                verdicts.push((name, Verdict::Changed(format!("the canary gets no requests: {fix}"))));
                Canary::default()
            })
        });
        let mut verdicts: Vec<_> =
            verdicts.into_iter().map(|(name, it)| (format!("{PREFIX}{name}"), it)).collect();
        let others = all.into_iter().flatten();
        let others = others.filter_map(|(name, value)| {
            let (usual, strict) =
                others::place(name, value).zip(others::place_among(name, value, &annotations))?;
            // Another controller's access check can be dropped if the Ingress has the same check for ingress-nginx. That is not
            // so on a canary, whose own access checks have no effect.
            let is_needless = options.mode.tolerates_like_nginx
                && !is_canary
                && others::has_counterpart(name, &annotations);
            if usual == Place::OtherGuard && is_needless {
                verdicts.push((name.clone(), Verdict::Changed(HAS_COUNTERPART.into())));
                return Some((&**name, &**value, Place::OtherController));
            }
            // The annotation looks like an access check under a custom `--annotations-prefix`. With its default prefix,
            // ingress-nginx ignores the annotation and serves the Ingress.
            if usual != strict && !options.mode.knows_controller {
                verdicts.push((name.clone(), Verdict::Changed(UNKNOWN_PREFIX.into())));
            }
            Some((&**name, &**value, if options.mode.knows_controller { strict } else { usual }))
        });
        let others: Vec<_> = others.collect();
        verdicts.extend(
            others.iter().filter_map(|(name, _, place)| Some(((*name).to_owned(), of_other(*place)?))),
        );
        for (name, verdict) in &mut verdicts {
            if matches!(verdict, Verdict::Unsupported(_)) && options.waived.contains(name.as_str()) {
                *verdict = Verdict::Changed(WAIVED.into());
            }
        }
        verdicts.extend(of_admission);
        // A canary gets no requests if it has an access check for another Ingress controller, which Postern cannot enforce.
        let is_guarded = others.iter().any(|(_, _, place)| *place == Place::OtherGuard);
        let canary = canary.map(|canary| if is_guarded { Canary::default() } else { canary });
        let read = |annotation: &str, key: &str, level| {
            let own = annotations.get(annotation);
            if own.is_some() && admission != Admission::Served {
                return Err(FORBIDDEN_GUARD.to_owned());
            }
            let texts = [own, options.setting(key)].map(Option::unwrap_or_default);
            let reader = Reader::new(&options.waived).with(&annotations);
            let snippet = match own.map_or(Ok(()), |_| options.permit_snippets()) {
                Ok(()) => reader.read(&texts, level)?,
                Err(fix) => {
                    let allowed = reader.read(&texts[1..], level)?;
                    let own =
                        reader.read(&texts[..1], level).ok().filter(|_| options.mode.tolerates_like_nginx);
                    own.and_then(|own| forbidden::with_refusals(allowed, &own)).ok_or(fix)?
                }
            };
            if level == Level::Server { global::inherit(snippet, options) } else { Ok(snippet) }
        };
        let global_snippet = read("", "server-snippet", Level::Server);
        let has_age = ingress.metadata.creation_timestamp.is_some();
        let snippet = read("configuration-snippet", "location-snippet", Level::Location);
        let server_snippet = read("server-snippet", "server-snippet", Level::Server);
        Some(Self {
            key,
            spec,
            firewall: Rules::of(&annotations, options),
            annotations,
            admission,
            others,
            canary,
            snippet,
            server_snippet,
            global_snippet,
            has_age,
            shares_port: Cell::new(false),
            verdicts,
        })
    }

    /// Reports whether each annotation is supported, unless converting a path has already reported on it.
    pub(super) fn complete(&self, report: &mut Report) {
        for (subject, verdict) in &self.verdicts {
            report.add(&self.key, subject, verdict.clone());
        }
        for (name, _) in self.annotations.iter() {
            let subject = format!("{PREFIX}{name}");
            if !report.has(&self.key, &subject) {
                let why = "it has no effect in ingress-nginx, with this value and the other annotations";
                report.add(&self.key, &subject, Verdict::Unneeded(why.into()));
            }
        }
    }

    /// Returns whether `other` is a different Ingress and one of the two has no creation timestamp, so
    /// that either could be older.
    pub(super) fn is_rival_of(&self, other: &Self) -> bool {
        self.key != other.key && !(self.has_age && other.has_age)
    }

    /// Returns whether an annotation of the Ingress may refuse requests, or asks for TLS with the backend.
    pub(super) fn is_guarded(&self) -> bool {
        self.annotations.wants_backend_tls()
            || self.firewall != Ok(None)
            || self
                .annotations
                .iter()
                .any(|(name, _)| catalog::treatment(name) == Some(catalog::Treatment::Guard))
            || self.verdicts.iter().any(|(_, verdict)| matches!(verdict, Verdict::Unsupported(_)))
    }

    /// Returns whether this Ingress may have an access check that another Ingress lacks.
    pub(super) fn guards_more_than(&self, other: &Self) -> bool {
        let is_alike = self.key.namespace == other.key.namespace
            && self.annotations == other.annotations
            && self.verdicts == other.verdicts;
        self.is_guarded() && !is_alike
    }

    /// Returns whether an Ingress with access checks has a `use-regex` that is no boolean. If its paths were meant as regular
    /// expressions, reading them literally would send their requests to other, unprotected paths.
    pub(super) fn has_unclear_expressions(&self) -> bool {
        self.annotations.get("use-regex").is_some_and(is_unclear) && self.is_guarded()
    }

    /// Returns the annotations of other programs that belong on the object `wanted`.
    pub(super) fn others_for(&self, wanted: Place) -> impl Iterator<Item = (&'a str, &'a str)> + '_ {
        self.others
            .iter()
            .filter(move |(_, _, place)| *place == wanted)
            .map(|(name, value, _)| (*name, *value))
    }

    /// Returns the entries of `server-alias`: first the hostnames, then all others, such as regular expressions.
    pub(super) fn aliases(&self) -> (Vec<String>, Vec<String>) {
        let names = items(self.annotations.get("server-alias").unwrap_or_default());
        names.map(str::to_ascii_lowercase).partition(|name| name.parse::<Hostname>().is_ok())
    }

    /// Returns the object that `[NAMESPACE/]NAME` in an annotation refers to. Fails with advice if the object is in another
    /// namespace, unless `may_leave` or ingress-nginx's ConfigMap allows that. A directly served Ingress may name another
    /// namespace, because translation checks ReferenceGrants later.
    pub(super) fn reference(
        &self,
        text: &str,
        options: &Options,
        may_leave: bool,
    ) -> Result<ObjectKey, String> {
        let own = self.key.namespace.as_str();
        let key = reference(text, own).ok_or_else(|| format!("`{text}` has no name: add one"))?;
        if options.forbidden_secrets.contains(&(own.to_owned(), key.clone())) {
            return Err(format!(
                "Secret `{key}` is in another namespace: set `allow-cross-namespace-resources` in the ConfigMap, or create a \
                 ReferenceGrant there for the Ingresses of namespace {own}"
            ));
        }
        let may_leave = may_leave
            || !options.mode.writes_manifests
            || options.is_on("allow-cross-namespace-resources", false);
        if key.namespace != own && !may_leave {
            return Err(format!(
                "`{text}` is in another namespace, which ingress-nginx refuses unless its ConfigMap has \
                 `allow-cross-namespace-resources`: pass that ConfigMap, or copy the object to namespace {own}"
            ));
        }
        Ok(key)
    }

    pub(super) fn rules(&self) -> impl Iterator<Item = &'a IngressRule> + use<'a> {
        self.spec.rules.iter().flatten()
    }

    /// Returns whether a path or the `defaultBackend` of the Ingress names a Service.
    pub(super) fn names_backend(&self, service: &ObjectKey) -> bool {
        let paths = self.rules().flat_map(|rule| &rule.http).flat_map(|http| &http.paths);
        let backends = paths.map(|path| &path.backend).chain(&self.spec.default_backend);
        service.namespace == self.key.namespace
            && backends.flat_map(|backend| &backend.service).any(|named| named.name == service.name)
    }

    /// Returns the paths that lead to a Service, each with its host. ingress-nginx leaves out all others.
    pub(super) fn paths(
        &self,
    ) -> impl Iterator<Item = (String, &'a HTTPIngressPath, &'a IngressServiceBackend)> + use<'a> {
        let paths = self.rules().flat_map(|rule| {
            let paths = rule.http.iter().flat_map(|http| &http.paths);
            paths.map(move |path| (host(rule), path))
        });
        paths.filter_map(|(host, path)| Some((host, path, path.backend.service.as_ref()?)))
    }
}

/// Returns whether an annotation of ingress-nginx is supported; `None` if that depends on the path.
fn of_own(name: &str, value: &str, annotations: &Annotations<'_>, options: &Options) -> Option<Verdict> {
    match annotations.is_on("canary", false) {
        true if name.starts_with("canary") && catalog::treatment(name).is_some() => Some(Verdict::Kept),
        true if name == "affinity-canary-behavior" || name == "service-upstream" => Some(Verdict::Kept),
        // Client certificates are a setting of the whole host, so these annotations apply even on a canary.
        true if name.starts_with("auth-tls-") => None,
        true if name == "upstream-hash-by" || name == "affinity" => Some(Verdict::Changed(
            "the pods of a canary are chosen with the settings of the main Ingress".into(),
        )),
        true => Some(Verdict::Unneeded("ingress-nginx ignores it on a canary".into())),
        false if name == "ssl-ciphers" && !is_off(value) => Some(Verdict::Changed(
            "only its suites with ECDHE and AES-GCM or ChaCha20 that the Gateway has are accepted".into(),
        )),
        false if name == "enable-access-log" && options.mode.names_origins => Some(Verdict::Kept),
        false => global::of_setting(name, value, annotations, options)
            .or_else(|| catalog::verdict_among(name, value, annotations)),
    }
}

/// Returns whether an annotation of another program keeps its effect; `None` if it needs no report.
fn of_other(place: Place) -> Option<Verdict> {
    match place {
        Place::Listeners | Place::Gateway | Place::DnsOfRoutes => Some(Verdict::Kept),
        Place::Routes | Place::Bookkeeping => None,
        Place::OtherController => {
            Some(Verdict::Unneeded("ingress-nginx ignores the annotations of other controllers".into()))
        }
        Place::OtherGuard => Some(Verdict::Unsupported(OTHER_GUARD.into())),
    }
}
