//! Decides whether the requests of an Ingress that is not served would reach another object with less protection.
//!
//! Protection comes from the Ingress's annotations, from the TLS of any Ingress of its host, and from the ConfigMap of ingress-nginx.
//! The options that name that ConfigMap and turn annotations on are not known here, so all ConfigMaps and annotations count.

use std::collections::BTreeSet;

use super::Unread;
use super::hosts::{self, HOST_ANNOTATIONS, annotation};
use crate::annotations::{is_of_other_controller, resembles_foreign_guard};
use crate::ingress::{self as fields, class, is_below};
use crate::kinds::ObjectSet;
use crate::types::{Ingress, ProtocolType};
use crate::words::Words;

/// Words in the annotations that can refuse a request or its cleartext. A test of the conversion checks that none is missed.
const GUARD_ANNOTATIONS: &[&str] = &[
    "allowlist",
    "auth",
    "blacklist",
    "blocklist",
    "denylist",
    "limit",
    "modsecurity",
    "passthrough",
    "snippet",
    "whitelist",
];
/// The words of the annotations that keep requests from a backend, or encrypt them on their way to it.
const OTHER_PROTECTIONS: [&str; 4] =
    ["backend-protocol: GRPCS", "backend-protocol: HTTPS", "permanent-redirect", "temporal-redirect"];
/// The keys of the ConfigMap that can refuse requests of all Ingresses, or their cleartext.
pub const GUARD_KEYS: &[&str] = &[
    "block-cidrs",
    "block-referers",
    "block-user-agents",
    "denylist-source-range",
    "enable-modsecurity",
    "force-ssl-redirect",
    "global-auth-url",
    "http-snippet",
    "location-snippet",
    "server-snippet",
    "whitelist-source-range",
];

/// Returns whether an annotation makes an Ingress that is not served count as protected.
pub fn may_be_guard_annotation(name: &str) -> bool {
    Lost::of_words(&Words::of_lines(&[name])).is_guarded
}

/// Returns whether a text may have an annotation with which ingress-nginx keeps clients out.
pub(super) fn has_guard_annotation(words: &Words) -> bool {
    words.has_any(GUARD_ANNOTATIONS) || ["force", "ssl", "redirect"].iter().all(|word| words.count(word) > 0)
}

/// An Ingress that is not served.
pub(super) struct Lost<'a> {
    words: &'a Words,
    hosts: Hosts,
    is_guarded: bool,
    has_tls: bool,
}

/// What is known of its hosts.
enum Hosts {
    Known(Vec<String>),
    AmongWords,
    /// An error stands in the place of one.
    Any,
}

impl<'a> Lost<'a> {
    pub(super) fn of_unread(unread: &'a Unread) -> Self {
        let is_hidden = unread.doubts("spec.rules.host", &[]) || unread.is_garbled("spec.rules");
        Self {
            hosts: if is_hidden { Hosts::Any } else { Hosts::AmongWords },
            ..Self::of_words(&unread.words)
        }
    }

    fn of_words(words: &'a Words) -> Self {
        let is_foreign_guard = |name| is_of_other_controller(name) && resembles_foreign_guard(name);
        let is_guarded = has_guard_annotation(words) || words.dotted().any(is_foreign_guard);
        Self { words, hosts: Hosts::AmongWords, is_guarded, has_tls: words.has_any(&["tls", "secretName"]) }
    }

    pub(super) fn of_valid(ingress: &Ingress, words: &'a Words) -> Self {
        Self {
            words,
            hosts: Hosts::Known(hosts::of_ingress(ingress)),
            is_guarded: may_be_guarded(ingress),
            has_tls: has_tls(ingress),
        }
    }

    /// Returns whether it may share requests with one of these hosts. Its wildcards count for the hosts below them, which they
    /// reserve and give their TLS to.
    fn shares(&self, others: &BTreeSet<String>) -> bool {
        others.iter().any(|other| match &self.hosts {
            Hosts::Known(all) => all
                .iter()
                .any(|own| other.is_empty() || own == other || is_below(own, other) || is_below(other, own)),
            Hosts::Any => true,
            Hosts::AmongWords => {
                self.words.has_exactly(other) || self.words.dotted().any(|own| is_below(other, own))
            }
        })
    }
}

/// The hosts of the Ingresses and routes that are served. An empty one stands for all hosts.
#[derive(Default)]
pub(super) struct Remaining {
    served: BTreeSet<String>,
    /// Those for which a request may be forwarded without a redirect to HTTPS.
    plain: BTreeSet<String>,
    /// Those for which a request may be forwarded without the guards of the ConfigMap.
    exempt: BTreeSet<String>,
    /// Those of Ingresses with `tls`.
    secured: BTreeSet<String>,
    /// Those of Ingresses with a guard.
    guarded: BTreeSet<String>,
    /// Whether a ConfigMap has guards for all Ingresses.
    has_common_guard: bool,
}

impl Remaining {
    pub(super) fn new(objects: &ObjectSet) -> Self {
        let entries = || objects.config_maps.values().flat_map(|config_map| &config_map.data).flatten();
        let has_common_guard = entries()
            .any(|(key, value)| GUARD_KEYS.contains(&key.as_str()) && !matches!(value.trim(), "" | "false"));
        let mut remaining = Self { has_common_guard, ..Self::default() };
        remaining
            .add_ingresses(objects, entries().all(|(key, value)| key != "ssl-redirect" || is_true(value)));
        for route in objects.routes() {
            remaining.exempt.extend(hosts::of_route(objects, &route, |_| true));
            remaining
                .plain
                .extend(hosts::of_route(objects, &route, |listener| listener.protocol == ProtocolType::Http));
        }
        remaining.served.extend(remaining.exempt.iter().cloned());
        remaining
    }

    fn add_ingresses(&mut self, objects: &ObjectSet, redirects_by_default: bool) {
        let (mut redirecting, mut with_tls) = (BTreeSet::new(), BTreeSet::new());
        for (key, ingress) in &objects.ingresses {
            let all = hosts::of_ingress(ingress);
            let own = || all.iter().cloned();
            // The `tls` of another class or namespace may not apply, and that of a canary never does.
            let scoped = |host| (class(ingress), &key.namespace, host);
            if has_tls(ingress) && annotation(ingress, "canary").is_none() {
                with_tls.extend(fields::hosts(ingress).filter(|host| !host.is_empty()).map(scoped));
            }
            match annotation(ingress, "ssl-redirect").map_or(redirects_by_default, is_true) {
                true => redirecting.extend(own().map(scoped)),
                false => self.plain.extend(own()),
            }
            // An annotation replaces the guard of the ConfigMap, and may admit more. A default backend may have none.
            if may_be_guarded(ingress) || annotation(ingress, "satisfy").is_some() {
                self.exempt.extend(own());
            }
            self.exempt.extend(own().filter(String::is_empty));
            self.served.extend(own());
            self.add_protection(ingress);
        }
        self.plain.extend(redirecting.difference(&with_tls).map(|(.., host)| host.clone()));
    }

    /// Takes note of what an Ingress does for the others of its hosts, or would do if it were served.
    pub(super) fn add_protection(&mut self, ingress: &Ingress) {
        let all = hosts::of_ingress(ingress);
        if has_tls(ingress) {
            self.secured.extend(all.iter().filter(|host| !host.is_empty()).cloned());
        }
        if may_be_guarded(ingress) {
            self.guarded.extend(all);
        }
    }

    /// Returns whether the requests of an Ingress may have had any protection.
    pub(super) fn has_protection(&self, lost: &Lost<'_>) -> bool {
        self.has_guard(lost) || self.has_common_guard || self.has_redirect(lost)
    }

    /// Returns whether one of these objects could forward the requests of an Ingress without a protection that they had.
    pub(super) fn exposes(&self, lost: &Lost<'_>) -> bool {
        self.has_guard(lost) && lost.shares(&self.served)
            || self.has_common_guard && lost.shares(&self.exempt)
            || self.has_redirect(lost) && lost.shares(&self.plain)
    }

    /// An alias also leads to the guarded paths of its host's other Ingresses.
    fn has_guard(&self, lost: &Lost<'_>) -> bool {
        lost.is_guarded
            || OTHER_PROTECTIONS.iter().any(|text| lost.words.has_exactly(text))
            || HOST_ANNOTATIONS.iter().any(|name| lost.words.has_exactly(name)) && lost.shares(&self.guarded)
    }

    fn has_redirect(&self, lost: &Lost<'_>) -> bool {
        lost.has_tls || lost.shares(&self.secured)
    }
}

fn may_be_guarded(ingress: &Ingress) -> bool {
    ingress.metadata.annotations.iter().flatten().any(|(name, _)| may_be_guard_annotation(name))
}

/// Any entry redirects all hosts of the Ingress's rules to HTTPS, whichever hosts it lists.
fn has_tls(ingress: &Ingress) -> bool {
    ingress.spec.iter().flat_map(|spec| &spec.tls).any(|entries| !entries.is_empty())
}

fn is_true(value: &str) -> bool {
    matches!(value, "true" | "True")
}
