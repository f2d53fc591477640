//! Keys of session tokens: the same in all data planes of a Gateway, and after a restart of anything (GEP-1619).
//!
//! The keys are derived from the CAs of the channel, which are stored and rotated as these keys have to be: a new CA is known to
//! all replicas for an hour before it is used, and an old one is accepted until it expires.

use std::borrow::Cow;
use std::sync::Arc;

use aws_lc_rs::hkdf::{HKDF_SHA256, Prk, Salt};
use postern_config::{Config, DomainLogin, ObjectKey, SecretKey, SessionKey, lingering};

/// The secrets from which each Gateway's keys are derived.
#[derive(Clone, Debug)]
pub struct SessionSecrets(Vec<SessionSecret>);

#[derive(Clone, Debug)]
struct SessionSecret {
    name: String,
    secret: Prk,
    is_current: bool,
}

/// A configuration as it was translated, without session keys.
#[derive(Clone, Debug, Default)]
pub struct Keyless {
    config: Arc<Config>,
    /// The number of routes, backends and policies in the configuration that need session keys.
    users: isize,
}

impl Keyless {
    /// Wraps the next configuration, and updates the count of its parts that need session keys from the difference.
    pub fn updated(&self, config: Arc<Config>) -> Self {
        Self { users: self.users + config.more_with_sessions_than(&self.config), config }
    }
}

impl SessionSecrets {
    /// Derives secrets from named keys, of which one is current. The derived secrets reveal nothing about those keys.
    pub fn new<'a>(keys: impl IntoIterator<Item = (String, &'a [u8], bool)>) -> Self {
        let salt = Salt::new(HKDF_SHA256, b"postern session persistence");
        let secret = |(name, key, is_current)| SessionSecret { name, secret: salt.extract(key), is_current };
        Self(keys.into_iter().map(secret).collect())
    }

    /// Returns the configuration of a Gateway with its session keys. Without session persistence and logins, it needs none.
    pub fn add_to<'a>(&self, gateway: &ObjectKey, keyless: &'a Keyless) -> Cow<'a, Config> {
        let config = &*keyless.config;
        if keyless.users == 0 {
            return Cow::Borrowed(config);
        }
        let keys = self.0.iter().map(|secret| (secret.name.clone(), Arc::new(secret.key(gateway))));
        let mut config = Config { session_keys: keys.collect(), ..config.clone() };
        for (policy, login) in &keyless.config.domain_logins {
            // Gateways that do not enforce the AccessPolicy know of it only to remove its cookies.
            if config.access_policies.contains_key(policy) {
                let login = DomainLogin { keys: self.of_policy(policy), ..DomainLogin::clone(login) };
                config.domain_logins.insert(policy.clone(), Arc::new(login));
            }
        }
        Cow::Owned(config)
    }

    /// Returns the session keys that all Gateways share for a login with a cookie domain, the current one first.
    fn of_policy(&self, policy: &str) -> Vec<SecretKey> {
        let mut secrets = Vec::from_iter(&self.0);
        secrets.sort_by_key(|secret| !secret.is_current);
        let policy = lingering::original(policy);
        // The space keeps these keys distinct from those of Gateways, whose names cannot contain one.
        secrets.iter().map(|secret| derive(&secret.secret, &format!("AccessPolicy {policy}"))).collect()
    }
}

impl SessionSecret {
    fn key(&self, gateway: &ObjectKey) -> SessionKey {
        SessionKey { secret: derive(&self.secret, &gateway.to_string()), is_current: self.is_current }
    }
}

/// Derives the key of one Gateway from a secret that all Gateways share.
pub(super) fn derive(secret: &Prk, gateway: &str) -> SecretKey {
    let mut key = [0; 32];
    let derived = secret.expand(&[gateway.as_bytes()], HKDF_SHA256).and_then(|output| output.fill(&mut key));
    derived.expect("a hash is as long as a key");
    SecretKey::new(key)
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use serde_json::json;

    use super::*;
    use crate::channel::ca::Authority;

    fn config(persistence: bool) -> Config {
        let mut backend = json!({ "target": { "backend": "shop/web:80" }, "weight": 1 });
        if persistence {
            backend["sessionPersistence"] = json!({ "token": { "type": "header", "name": "x-session" } });
        }
        let rule =
            json!({ "index": 0, "matches": [{}], "action": { "type": "forward", "backends": [backend] } });
        let route = json!({ "created": 0, "attachments": [], "rules": [rule] });
        serde_json::from_value(json!({ "routes": { "HTTPRoute/shop/web": route } })).expect("a configuration")
    }

    fn keys(authority: &Authority, gateway: &str) -> Vec<(SecretKey, bool)> {
        let gateway = ObjectKey::new("shop", gateway);
        let config = authority
            .session_secrets()
            .add_to(&gateway, &Keyless::default().updated(config(true).into()))
            .into_owned();
        config.session_keys.values().map(|key| (key.secret.clone(), key.is_current)).collect()
    }

    #[test]
    fn each_gateway_has_its_own_session_keys_wherever_they_are_derived() {
        let authority = Authority::new(&[], SystemTime::now()).expect("an authority");
        let other = Authority::new(&[], SystemTime::now()).expect("an authority");
        assert_eq!(keys(&authority, "web"), keys(&authority.clone(), "web"));
        assert_ne!(keys(&authority, "web"), keys(&authority, "api"));
        assert_ne!(keys(&authority, "web"), keys(&other, "web"));
        let without = Keyless::default().updated(config(true).into()).updated(config(false).into());
        assert_eq!(
            *authority.session_secrets().add_to(&ObjectKey::new("shop", "web"), &without),
            config(false)
        );
    }

    #[test]
    fn only_the_gateways_of_a_login_with_a_domain_get_its_keys() {
        let keys = |gateway: &str, policy: &str, is_rotated: bool| {
            let secrets = SessionSecrets::new([
                ("a".into(), &b"a"[..], !is_rotated),
                ("b".into(), &b"b"[..], is_rotated),
            ]);
            let (mut config, login) = (
                config(true),
                DomainLogin { domain: "shop.test".into(), is_shared: true, ..DomainLogin::default() },
            );
            config.domain_logins.insert("shop/web".into(), Arc::new(login));
            config
                .access_policies
                .insert(policy.into(), serde_json::from_value(json!({})).expect("a policy"));
            let keyless = Keyless::default().updated(config.into());
            let config = secrets.add_to(&ObjectKey::new("shop", gateway), &keyless).into_owned();
            let keys = Vec::from_iter(config.domain_logins.values().flat_map(|login| login.keys.clone()));
            assert!(config.session_keys.values().all(|own| !keys.contains(&own.secret)));
            keys
        };
        let [old, new] = &keys("web", "shop/web", false)[..] else { panic!("two keys") };
        assert_eq!(keys("api", "shop/web", true), [new.clone(), old.clone()]);
        assert!(keys("api", "shop/other", false).is_empty());
    }

    #[test]
    fn new_session_key_is_accepted_before_it_is_used_and_the_old_one_afterwards() {
        let days = |days: u64| SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000 + days * 86_400);
        let rotated = |authority: &Authority, at| {
            authority.rotated(&[], at, true).expect("certificates").unwrap_or_else(|| authority.clone())
        };
        let first = Authority::new(&[], days(0)).expect("an authority");
        let [(old, true)] = &keys(&first, "web")[..] else { panic!("one key, which is current") };
        let both = rotated(&first, days(250));
        let [(kept, true), (new, false)] = &keys(&both, "web")[..] else { panic!("the old key is current") };
        assert!(kept == old && new != old);
        let used = rotated(&both, days(251));
        assert_eq!(keys(&used, "web"), [(old.clone(), false), (new.clone(), true)]);
        assert_eq!(keys(&rotated(&used, days(366)), "web"), [(new.clone(), true)]);
    }
}
