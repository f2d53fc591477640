//! Checks that a ModSecurity snippet can run in a firewall that all Ingresses share. Each error tells the user what to do.

use crate::ingress_nginx::snippet::parse;

/// The most bytes of a snippet. nginx does not start if a word of its configuration exceeds 4 KiB with its quotes.
const LONGEST_SNIPPET: usize = 4090;

/// What runs programs, calls other hosts, or changes the process that has the rules of other Ingresses too.
const SHARED: &str = "@inspectfile @rbl exec: secgeolookupdb secremoterules secrulescript secwebappid \
                      secxmlexternalentity setenv:";

/// The beginnings of the directives and operators that read a file, and of those that write one.
const READING: &str = "@fuzzyhash @ipmatchf @pmf @validatedtd @validateschema include secunicodemapfile";
const WRITING: &str = "secauditlog secdatadir secdebuglog sectmpdir secuploaddir";
/// The beginnings of the paths that an Ingress may read, and of those that it may write.
const READABLE: &[&str] = &["/etc/nginx/modsecurity/", "/etc/nginx/owasp-modsecurity-crs/"];
const WRITABLE: &[&str] = &["/dev/stdout", "/dev/stderr", "/tmp/", "/var/log/"];

/// Returns the directive that loads a snippet, and the text that ModSecurity then gets. The quoting is that of ingress-nginx, so
/// escapes keep their meaning. Fails unless nginx reads all of the snippet as one word.
pub(super) fn quote(snippet: &str) -> Result<(String, String), String> {
    if snippet.len() > LONGEST_SNIPPET || snippet.contains('\0') {
        return Err(format!("nginx reads at most {LONGEST_SNIPPET} bytes, and no null byte: shorten it"));
    }
    let directive = format!("modsecurity_rules '\n{snippet}\n';\n");
    match parse::directives(&directive).as_deref() {
        Ok([only]) if only.arguments.len() == 1 => Ok((directive, only.arguments[0].clone())),
        _ => Err(r"a single quote would end the rules in nginx's configuration: write `\'`".into()),
    }
}

/// Fails if the rules of an Ingress could reach beyond its own requests. The whole text is searched, since ModSecurity needs no
/// line break or space before a directive.
pub(super) fn check_isolation(rules: &str) -> Result<(), String> {
    let text = rules.to_ascii_lowercase().replace("\\\r\n", "").replace("\\\n", "");
    if let Some(word) = SHARED.split(' ').find(|word| text.contains(word)) {
        return Err(format!("`{word}` could affect the other Ingresses of the firewall: remove it"));
    }
    let is_gap = |sign: char| sign.is_whitespace() || sign == '"';
    let is_plain = |sign: char| sign.is_ascii_alphanumeric() || "/*-_.".contains(sign);
    for (names, allowed) in [(READING, READABLE), (WRITING, WRITABLE)] {
        for (name, tail) in
            names.split(' ').flat_map(|name| text.split(name).skip(1).map(move |tail| (name, tail)))
        {
            // `include` is also a part of paths such as `/wp-includes/`.
            if name == "include" && !tail.starts_with(is_gap) {
                continue;
            }
            let rest = tail.trim_start_matches(|sign: char| sign.is_ascii_alphanumeric());
            // These directives take a place even without a slash: a file in nginx's own folder, or `HOST:PORT`.
            let has_place =
                names == WRITING && ["", "2", "storagedir"].contains(&&tail[..tail.len() - rest.len()]);
            let path = rest.trim_start_matches(is_gap).split(is_gap).next().unwrap_or_default();
            let is_inside =
                allowed.iter().any(|start| format!("{path}/").starts_with(start)) && !path.contains("/.");
            if (has_place || path.contains('/')) && !(is_inside && path.chars().all(is_plain)) {
                return Err(format!("the firewall does not open `{path}`: use {}", allowed.join(" or ")));
            }
        }
    }
    Ok(())
}

/// Fails if a rule is for responses, which the firewall never sees.
pub(super) fn check_phases(rules: &str) -> Result<(), String> {
    let lines = rules.lines().filter(|line| !line.trim_start().starts_with('#'));
    let text = String::from_iter(lines).to_ascii_lowercase().replace([' ', '\'', '\\'], "");
    match ["phase:3", "phase:4", "phase:response"].into_iter().find(|phase| text.contains(phase)) {
        Some(phase) => Err(format!("the firewall sees no responses: remove the rules with `{phase}`")),
        None => Ok(()),
    }
}
