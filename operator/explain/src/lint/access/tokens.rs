//! Settings for tokens that name no audience, and so refuse most tokens or accept those of other applications.

use postern_translate::api::{AccessPolicySpec, JwtSettings};
use postern_translate::kinds::Kind;

use crate::lint::conditions::Reported;
use crate::lint::{FindingKind, Linted};

/// The claims that name the application of a token.
const CLIENT_CLAIMS: [&str; 3] = ["aud", "azp", "client_id"];

/// Looks at the settings for tokens in policies and filters.
pub(in crate::lint) fn check(linted: &Linted) -> Reported {
    let (objects, mut problems) = (&linted.input.snapshot.objects, Reported::new());
    let mut check = |kind, key, path: &str, jwt: &JwtSettings, policy: Option<&AccessPolicySpec>| {
        let requires = |claims: &[&str]| policy.is_some_and(|policy| requires_any(policy, claims));
        let issuer = &jwt.issuer;
        if jwt.audiences.is_empty() {
            let fact =
                format!("without `audiences`, every token of {issuer} that has the claim `aud` is refused");
            let hint =
                "set `audiences` to the value of `aud` in this application's tokens, unless they have none";
            // Tokens may rightly lack `aud` if the user signs them with own keys, or if a rule checks `client_id`, as for the
            // access tokens of Cognito. The finding is then only a warning.
            let has_own_keys = jwt.keys.as_ref().is_some_and(|keys| keys.secret_ref.is_some());
            let may_lack_claim = has_own_keys || requires(&["client_id"]);
            problems.push((
                linted.finding(FindingKind::NoAudience, kind, key, path, fact, hint),
                !may_lack_claim,
            ));
        } else if jwt.accepts_any_audience() && !requires(&CLIENT_CLAIMS) {
            let fact = format!(
                "with `*` in `audiences`, tokens that {issuer} issues for other applications are accepted too"
            );
            let hint = "set `audiences` to the value of `aud` in this application's tokens";
            problems.push((linted.finding(FindingKind::NoAudience, kind, key, path, fact, hint), false));
        }
    };
    for (key, policy) in &objects.access_policies {
        for (index, method) in policy.spec.authentication.iter().flat_map(|it| &it.any_of).enumerate() {
            let path = format!("spec.authentication.anyOf[{index}].jwt");
            method.jwt.iter().for_each(|jwt| check(Kind::AccessPolicy, key, &path, jwt, Some(&policy.spec)));
        }
    }
    for (key, filter) in &objects.own_filters {
        filter
            .spec
            .claims
            .iter()
            .for_each(|it| check(Kind::OwnFilter, key, "spec.claims.jwt", &it.jwt, None));
    }
    problems
}

/// Returns whether every rule that admits a request has a condition on one of these claims.
fn requires_any(policy: &AccessPolicySpec, claims: &[&str]) -> bool {
    let allowed = policy.authorization.as_ref().and_then(|rules| rules.allow.as_ref());
    allowed.is_some_and(|rules| {
        rules.iter().all(|rule| rule.claims.iter().any(|claim| claims.contains(&claim.name.as_str())))
    })
}
