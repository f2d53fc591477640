//! Writes the `nginx.conf` of the firewall.

use super::RuleSets;

/// Returns a configuration with a location for each set of rules. Locations that inherit the same rules share a server, so that
/// the Core Rule Set is in memory once.
pub fn configuration(all: &RuleSets) -> String {
    let (mut digests, mut servers) = (String::new(), String::new());
    let all = Vec::from_iter(all);
    for (number, sets) in all.chunk_by(|(one, _), (other, _)| one.inherited == other.inherited).enumerate() {
        servers += &format!("  server {{\n    listen unix:/run/rules-{number}.sock;\n    modsecurity on;\n");
        servers += "    proxy_pass_request_headers off;\n    rewrite ^ /$http_x_postern_rules last;\n";
        servers += &sets[0].0.inherited;
        for (rules, ingresses) in sets {
            let digest = rules.digest();
            digests += &format!("    {digest} {number};\n");
            servers.extend(ingresses.iter().map(|key| format!("    # Ingress {:?}\n", key.to_string())));
            servers += &format!("    location = /{digest} {{\n{}", rules.own);
            // The ID keeps the persistent collections of the rules, such as `IP`, apart from those of other Ingresses.
            servers += &format!("      modsecurity_rules 'SecWebAppId {digest}';\n");
            servers += "      proxy_pass http://unix:/run/allow.sock;\n    }\n";
        }
        servers += "  }\n";
    }
    format!(include_str!("nginx.conf.in"), digests = digests, servers = servers)
}
