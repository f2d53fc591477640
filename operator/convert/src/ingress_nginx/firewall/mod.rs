//! Works out which ModSecurity rules ingress-nginx loads for an Ingress, so that a firewall outside of Postern can run them.

mod nginx;
mod snippets;

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::Ingress;
use postern_api::kinds;
use postern_config::ObjectKey;
use sha2::{Digest, Sha256};

pub use self::nginx::configuration;
use super::annotations::{Annotations, boolean, means_no};
use super::snippet::global::{CORE_RULES, KNOWN_RULES, if_left_out, may_block};
use super::{Options, Source};

/// The files of ingress-nginx's image with ModSecurity's settings, and with the Core Rule Set.
const SETTINGS_FILE: &str = KNOWN_RULES[0];
const CORE_FILE: &str = "/etc/nginx/owasp-modsecurity-crs/nginx-modsecurity.conf";

/// The rules of one nginx location, as the directives that load them. The two levels stay apart, because ModSecurity runs the
/// rules of a location before those that it inherits.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Rules {
    inherited: String,
    own: String,
}

/// The rules that a firewall needs, each with the Ingresses that use them.
pub type RuleSets = BTreeMap<Rules, BTreeSet<ObjectKey>>;

impl Rules {
    /// Returns the rules that the firewall has to run for an Ingress, or advice if it cannot run them. Returns `None` if there is
    /// no firewall, or if the rules block no request.
    pub(super) fn of(annotations: &Annotations<'_>, options: &Options) -> Result<Option<Self>, String> {
        if options.firewall.is_none() || if_left_out(annotations, options).is_some() {
            return Ok(None);
        }
        let is_set = |value: Option<&str>| value.is_some_and(|value| !means_no(value));
        let is_global = is_set(options.setting("enable-modsecurity"));
        let has_global_core = is_set(options.setting(CORE_RULES));
        let has_core = is_set(annotations.get("enable-owasp-core-rules"));
        let snippet = annotations.get("modsecurity-snippet");
        // A ConfigMap that was not given could turn ModSecurity on.
        let is_implied = is_global || !options.knows_config_map && (has_core || snippet.is_some());
        if !annotations.get("enable-modsecurity").map_or(is_implied, |value| boolean(value) != Some(false)) {
            return Ok(None);
        }
        snippet.map_or(Ok(()), |_| options.permit_snippets())?;
        let global = options.setting("modsecurity-snippet").filter(|_| is_global);
        let (inherited, inherited_text) = level(global, is_global, is_global && has_global_core)?;
        let (own, own_text) = level(snippet, !is_global, has_core && !has_global_core)?;
        let text = format!("{inherited_text}\n{own_text}");
        if !options.has_modsecurity_files && !blocks(&text, options) {
            return Ok(None);
        }
        snippets::check_isolation(&own_text)?;
        snippets::check_phases(&text)?;
        Ok(Some(Self { inherited, own }))
    }

    /// Returns the name by which the firewall finds the rules. The hash resists collisions, or a tenant could write a snippet
    /// that takes the place of another's. Running firewalls know these names, so a release must not change them.
    pub(super) fn digest(&self) -> String {
        let hash = Sha256::digest(format!("{}\0{}", self.inherited, self.own));
        hash[..16].iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

/// Returns ingress-nginx's directives for the ConfigMap or an Ingress, and the rules that they load besides the Core Rule Set.
fn level(snippet: Option<&str>, turns_on: bool, has_core: bool) -> Result<(String, String), String> {
    let file = |path: &str| format!("modsecurity_rules_file {path};\n");
    let (first, text) = match snippet {
        Some(snippet) => snippets::quote(snippet)?,
        None if turns_on => (file(SETTINGS_FILE), format!("Include {SETTINGS_FILE}")),
        None => Default::default(),
    };
    Ok((if has_core { first + &file(CORE_FILE) } else { first }, text))
}

/// Returns whether rules may block a request. The last `SecRuleEngine` counts, so an Ingress can go back to detection.
fn blocks(text: &str, options: &Options) -> bool {
    let (mut is_on, mut is_continued, mut others) = (false, false, Vec::new());
    for line in text.lines() {
        match Vec::from_iter(line.split_whitespace())[..] {
            // A line that continues a comment turns nothing off.
            [name, _] if name.eq_ignore_ascii_case("SecRuleEngine") => {
                is_on = may_block(line) || is_on && is_continued
            }
            _ => others.push(line),
        }
        is_continued = line.trim_end().ends_with('\\');
        // The user may have replaced that file with one that turns the engine on.
        is_on |= !options.mode.knows_controller && line.contains(SETTINGS_FILE);
    }
    is_on || may_block(&others.join("\n"))
}

/// Adds the rules that the firewall needs for an Ingress. They include those of the ConfigMap alone, which apply to the paths
/// that belong to no Ingress.
pub fn collect(ingress: &Ingress, options: &Options, all: &mut RuleSets) {
    let Some(source) = Source::new(kinds::key(&ingress.metadata), ingress, options) else { return };
    if let Ok(Some(rules)) = Rules::of(&Annotations::new(None), options) {
        all.entry(rules).or_default();
    }
    if let (Ok(Some(rules)), None) = (source.firewall, source.canary) {
        all.entry(rules).or_default().insert(source.key);
    }
}
