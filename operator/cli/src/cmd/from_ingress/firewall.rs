//! `--firewall-config`: prints the configuration of the firewall that runs the ModSecurity rules of Ingresses.

use postern_convert::ingress_nginx::firewall::{RuleSets, configuration};
use postern_output::failure::{Failure, Message};

/// Prints the `nginx.conf`. Fails if there are no rules, since such a firewall would refuse every request.
pub(super) fn print(rules: &RuleSets) -> Result<(), Failure> {
    if rules.is_empty() {
        let message = Message::new("nothing to configure: no Ingress has rules for a firewall");
        let hint = "name the firewall with --ingress-firewall, and read the report without --firewall-config";
        return Err(Failure::Unreadable(message.hint(hint)));
    }
    postern_output::stdout(&configuration(rules))
}
