//! Decides whether the settings that may or may not refuse requests, depending on their value, are supported: the ConfigMap's
//! snippets, ModSecurity and `limit-rate`.

use std::collections::{BTreeMap, BTreeSet};

use super::{Level, Reader, Snippet, parse};
use crate::ingress_nginx::annotations::{Annotations, boolean, means_no, networks};
use crate::ingress_nginx::firewall::Rules;
use crate::ingress_nginx::{Options, Verdict};

type Data = BTreeMap<String, String>;

/// The ConfigMap key that loads ModSecurity's OWASP rules. The equivalent annotation has another name.
pub(in crate::ingress_nginx) const CORE_RULES: &str = "enable-owasp-modsecurity-crs";
const OF_FIREWALL: [&str; 5] = [
    "enable-modsecurity",
    "enable-owasp-core-rules",
    CORE_RULES,
    "modsecurity-snippet",
    "modsecurity-transaction-id",
];

const IN_FIREWALL: &str = "the firewall runs the rules once it has the output of `from-ingress --firewall-config`; rules on \
                           responses are not supported, and bodies over 4 MiB get 413";
const NOT_IN_FIREWALL: &str = "attacks are no longer logged, because the firewall runs only rules that block";

/// The ModSecurity rule files of ingress-nginx's image, none of which turns blocking on.
pub(in crate::ingress_nginx) const KNOWN_RULES: [&str; 2] =
    ["/etc/nginx/modsecurity/modsecurity.conf", "/etc/nginx/owasp-modsecurity-crs/"];

/// The variables that ingress-nginx's template sets, and that snippets may change.
const OF_TEMPLATE: &str =
    "connection_upgrade ingress_name location_path namespace req_id service_name service_port";

fn setting<'d>(data: &'d Data, key: &str) -> &'d str {
    data.get(key).map_or("", |value| value.trim())
}

/// Returns whether a key of ingress-nginx's ConfigMap is supported; `None` if that does not depend on its value.
pub(in crate::ingress_nginx) fn of_key(key: &str, options: &Options) -> Option<Verdict> {
    let data = &options.config_map;
    let level = match key {
        "http-snippet" => Level::Http,
        "main-snippet" => Level::Main,
        "limit-rate" | "limit-rate-after" if means_no(setting(data, "proxy-buffering")) => {
            return Some(Verdict::Unneeded("nginx ignores it without `proxy-buffering`".into()));
        }
        // An Ingress that turns ModSecurity on itself is checked separately.
        CORE_RULES if means_no(setting(data, "enable-modsecurity")) => {
            return Some(Verdict::Unneeded("ModSecurity is not turned on".into()));
        }
        _ => return of_setting(key, setting(data, key), &Annotations::new(None), options),
    };
    Some(match Reader::new(&options.waived).read(&[setting(data, key)], level) {
        Err(fix) => Verdict::Unsupported(fix),
        Ok(snippet) if !snippet.changes.is_empty() => Verdict::Changed(snippet.changes.join("; ")),
        Ok(snippet) if snippet == Snippet::default() => {
            Verdict::Unneeded("it only tunes nginx, or declares what other snippets may use".into())
        }
        Ok(_) => Verdict::Kept,
    })
}

/// Returns what to report about a ModSecurity setting; `None` if it may block a request of an Ingress with these annotations,
/// and there is no firewall to do so.
pub(in crate::ingress_nginx) fn of_setting(
    name: &str,
    value: &str,
    annotations: &Annotations<'_>,
    options: &Options,
) -> Option<Verdict> {
    if !OF_FIREWALL.contains(&name) || means_no(value) {
        return None;
    }
    let is_sent = || Rules::of(annotations, options) != Ok(None);
    let with_firewall = |_| Verdict::Changed(if is_sent() { IN_FIREWALL } else { NOT_IN_FIREWALL }.into());
    if_left_out(annotations, options).or_else(|| options.firewall.as_ref().map(with_firewall))
}

/// Returns what to report about leaving ModSecurity out; `None` if ModSecurity may block requests.
pub(in crate::ingress_nginx) fn if_left_out(
    annotations: &Annotations<'_>,
    options: &Options,
) -> Option<Verdict> {
    let data = &options.config_map;
    let is_global = !means_no(setting(data, "enable-modsecurity"));
    let own = annotations.get("enable-modsecurity");
    let is_off = own.and_then(boolean) == Some(false);
    // ModSecurity may block requests if ingress-nginx's pods have, or could have, their own ModSecurity files.
    if !is_off
        && (!options.mode.knows_controller || options.has_modsecurity_files && (is_global || own.is_some()))
    {
        return None;
    }
    let global_rules = if is_global { setting(data, "modsecurity-snippet") } else { "" };
    // Blocking rules count even if ModSecurity is not known to be on, since a ConfigMap that was not given could turn it on.
    if !is_off
        && [global_rules, annotations.get("modsecurity-snippet").unwrap_or_default()]
            .into_iter()
            .any(may_block)
    {
        return None;
    }
    Some(if is_off || !(is_global || own.is_some()) {
        Verdict::Unneeded("ModSecurity is not turned on".into())
    } else {
        Verdict::Changed(
            "attacks are no longer logged; ModSecurity blocks none without `SecRuleEngine On`, unless you have replaced its \
             files in the controller's pods"
                .into(),
        )
    })
}

/// Returns whether ModSecurity rules turn the engine on, or include others that might. A single quote can end the rules and
/// inject nginx directives.
pub(in crate::ingress_nginx) fn may_block(rules: &str) -> bool {
    let leaves_rules = rules.split('\'').skip(1).any(|rest| rest.trim_start().starts_with(';'));
    let lines: Vec<&str> = rules.lines().filter(|line| !line.trim_start().starts_with('#')).collect();
    let text = lines.join(" ").to_ascii_lowercase().replace(['"', '\'', '\\', '=', ','], " ");
    let words: Vec<&str> = text.split_whitespace().collect();
    leaves_rules
        || words.windows(2).any(|pair| match pair[0] {
            "include" => {
                pair[1].contains("..") || !KNOWN_RULES.iter().any(|known| pair[1].starts_with(known))
            }
            "secremoterules" => true,
            word => word.ends_with("ruleengine") && !["off", "detectiononly"].contains(&pair[1]),
        })
}

/// Returns the names of the variables that ingress-nginx or blocks of the `http-snippet` compute, such as `map` and `geoip2`.
pub(in crate::ingress_nginx) fn computed_variables(options: &Options) -> BTreeSet<String> {
    let all = parse::directives(options.setting("http-snippet").unwrap_or_default()).unwrap_or_default();
    let words = all.iter().filter(|directive| directive.block.is_some()).flat_map(|directive| {
        directive.block.iter().flatten().map(|inner| &inner.name).chain(directive.arguments.last())
    });
    words
        .filter_map(|word| word.strip_prefix('$'))
        .chain(OF_TEMPLATE.split(' '))
        .map(str::to_ascii_lowercase)
        .collect()
}

/// Adds what a server inherits from the `http-snippet`. Its unsupported directives are reported with the ConfigMap key, not here.
pub(in crate::ingress_nginx) fn inherit(mut server: Snippet, options: &Options) -> Result<Snippet, String> {
    let read = |text: &str| Reader::new(&options.waived).read_convertible(&[text], Level::Http).ok();
    let Some(http) = options.setting("http-snippet").and_then(read) else { return Ok(server) };
    if server.addresses.is_empty() && !http.addresses.is_empty() {
        // ingress-nginx writes `block-cidrs` into the `http` block after the snippet, so servers inherit those `deny` rules too.
        let blocked = networks(options.setting("block-cidrs").unwrap_or_default())?;
        server.addresses =
            http.addresses.into_iter().chain(blocked.into_iter().map(|network| (network, false))).collect();
    }
    if server.added_headers.is_empty() {
        server.added_headers = http.added_headers;
    }
    if server.error_pages.is_empty() {
        server.error_pages = http.error_pages;
    }
    Ok(Snippet {
        hidden_headers: [http.hidden_headers, server.hidden_headers].concat(),
        set_headers: [http.set_headers, server.set_headers].concat(),
        input_headers: [http.input_headers, server.input_headers].concat(),
        expires: server.expires.or(http.expires),
        compresses: server.compresses.or(http.compresses),
        compressed_types: server.compressed_types.or(http.compressed_types),
        compressed_from: server.compressed_from.or(http.compressed_from),
        substitution: server.substitution.or(http.substitution),
        intercepts_errors: server.intercepts_errors.or(http.intercepts_errors),
        address_header: server.address_header.or(http.address_header),
        has_own_proxies: server.has_own_proxies || http.has_own_proxies,
        taken_hosts: http.taken_hosts,
        ..server
    })
}
