//! Collects the objects that AccessPolicies refer to, and those in the token settings that HTTPFilters share with them.

use super::{Need, Relations};
use crate::kinds::Kind;
use crate::types::{AccessPolicySpec, AuthenticationMethod, EntryReference, JwtSettings, ProviderSettings};

impl Relations {
    pub(super) fn access_policy(&mut self, spec: &AccessPolicySpec) {
        let AccessPolicySpec {
            target_refs,
            target_selectors,
            mode,
            authentication,
            external,
            replaceable: _,
            additive: _,
            exempt: _,
            exempt_acme_solvers: _,
            addresses: _,
            trusted_addresses: _,
            csrf: _,
            authorization: _,
            unreadable: _,
        } = spec;
        self.policy_targets(target_refs, target_selectors);
        self.guard(*mode);
        authentication.iter().flat_map(|it| &it.any_of).for_each(|it| self.method(it));
        external.iter().for_each(|it| self.backend(&(&it.backend_ref).into()));
    }

    /// Adds the Secrets of an authentication method. The Secret of `clientCertificate` is left out: the listener reads it, and
    /// the policy only compares its name.
    fn method(&mut self, method: &AuthenticationMethod) {
        let AuthenticationMethod { basic, api_key, jwt, oidc, client_certificate: _ } = method;
        for file in basic.iter().map(|it| &it.secret_ref) {
            let entry = file.key.as_deref().unwrap_or("auth");
            self.add(Kind::Secret, file.namespace.as_deref(), &file.name, Need::Passwords(entry.into()));
        }
        for secret in api_key.iter().flat_map(|it| &it.secret_refs) {
            self.add(Kind::Secret, None, &secret.name, Need::ApiKeys);
        }
        jwt.iter().for_each(|it| self.tokens(it));
        let Some(login) = oidc else { return };
        login.provider.iter().for_each(|it| self.provider(it));
        login.client_id_ref.iter().for_each(|it| self.entry(it, "client-id", Need::Token));
        login.client_secret_ref.iter().for_each(|it| self.entry(it, "client-secret", Need::Token));
        for secret in login.session.iter().flat_map(|it| &it.secret_ref) {
            self.add(Kind::Secret, None, &secret.name, Need::Token("current".into()));
        }
    }

    pub(super) fn tokens(&mut self, settings: &JwtSettings) {
        settings.provider.iter().for_each(|it| self.provider(it));
        settings
            .keys
            .iter()
            .flat_map(|it| &it.secret_ref)
            .for_each(|it| self.entry(it, "jwks", Need::KeySet));
    }

    fn provider(&mut self, settings: &ProviderSettings) {
        let ProviderSettings { backend_ref, ca_certificate_ref, token_secret_ref } = settings;
        backend_ref.iter().for_each(|it| self.backend(&it.into()));
        token_secret_ref.iter().for_each(|it| self.entry(it, "token", Need::Token));
        if let Some(EntryReference { name, key }) = ca_certificate_ref {
            self.add(Kind::ConfigMap, None, name, key.clone().map_or(Need::Whole, Need::Authorities));
        }
    }

    fn entry(&mut self, secret: &EntryReference, default_key: &str, need: fn(String) -> Need) {
        self.add(Kind::Secret, None, &secret.name, need(secret.key.as_deref().unwrap_or(default_key).into()));
    }
}
