//! Converts the methods of authentication of a SecurityPolicy.

use postern_api::kinds::Kind;
use postern_api::types::JwtSettings;
use postern_config::ObjectKey;
use postern_config::access::ProviderUrl;
use serde_json::{Value, json};

use super::backends;
use super::context::Context;
use super::fields::Fixed::{Changed, Unneeded, Unsupported};
use super::fields::{Fields, Fixed, nonempty, set};
use crate::json::{items, text};

const DISCOVERED: Fixed = Changed("Postern uses the endpoint that the issuer's OpenID configuration names");
const OWN_COOKIES: Fixed =
    Changed("Postern keeps the session in its own encrypted cookies, which backends do not get");
const OWN_LIFETIMES: Fixed =
    Changed("a session lasts as long as its tokens are refreshed, and at most `session.ttl`");
const OIDC: [(&str, Fixed); 12] = [
    ("cookieConfig", OWN_COOKIES),
    ("cookieNames", OWN_COOKIES),
    ("csrfTokenTTL", OWN_LIFETIMES),
    ("defaultRefreshTokenTTL", OWN_LIFETIMES),
    ("defaultTokenTTL", OWN_LIFETIMES),
    (
        "denyRedirect",
        Changed("Postern redirects only browsers that navigate to a page, and responds to others with 401"),
    ),
    ("disableTokenEncryption", OWN_COOKIES),
    (
        "forwardIDToken",
        Changed(
            "the backend does not get this header: `forward: IDToken` sends the token in `Authorization`",
        ),
    ),
    ("provider.authorizationEndpoint", DISCOVERED),
    ("provider.endSessionEndpoint", DISCOVERED),
    ("provider.tokenEndpoint", DISCOVERED),
    ("refreshToken", OWN_LIFETIMES),
];
const FETCHED: Fixed =
    Unneeded("Postern fetches the keys again when a token names one that it does not know");
const PROVIDER: [(&str, Fixed); 4] = [
    (
        "localJWKS",
        Unsupported("put the keys into a Secret, and name it in `keys.secretRef` of a `jwt` method"),
    ),
    (
        "recomputeRoute",
        Unsupported("to route by a claim, add an HTTPFilter of the type `Claims` to the listener"),
    ),
    ("remoteJWKS.cacheDuration", FETCHED),
    ("remoteJWKS.failedRefetchDuration", FETCHED),
];
const NO_QUERY: &str = "Postern takes no credential from the query, so such requests get 401";

/// Returns the authentication methods for an AccessPolicy's `authentication.anyOf`.
pub fn convert(context: &Context<'_>, fields: &mut Fields<'_>) -> Vec<Value> {
    let mut groups =
        vec![Vec::from_iter(basic(fields)), Vec::from_iter(api_key(fields)), tokens(context, fields)];
    groups.retain(|methods| !methods.is_empty());
    if groups.len() > 1 {
        let fix = "Envoy Gateway requires all of them, and an AccessPolicy accepts any: write one AccessPolicy for each method";
        fields.note_hole("several methods of authentication", fix);
    }
    groups.concat()
}

fn basic(fields: &mut Fields<'_>) -> Option<Value> {
    fields.has("basicAuth").then(|| {
        let secret = json!({ "name": fields.local("basicAuth.users", Kind::Secret), "key": ".htpasswd" });
        let mut method = json!({ "secretRef": secret, "forwardCredential": true });
        fields.copy("basicAuth.", &mut method, &[("forwardUsernameHeader", "header")]);
        json!({ "basic": method })
    })
}

fn api_key(fields: &mut Fields<'_>) -> Option<Value> {
    fields.has("apiKeyAuth").then(|| {
        let secrets = fields.list("apiKeyAuth.credentialRefs");
        let secrets =
            Vec::from_iter(secrets.iter().map(|path| json!({ "name": fields.local(path, Kind::Secret) })));
        let mut from = Vec::new();
        for place in fields.list("apiKeyAuth.extractFrom") {
            for header in fields.texts(&format!("{place}.headers")) {
                if header.eq_ignore_ascii_case("authorization") {
                    from.push(json!({ "header": header, "prefix": "Bearer " }));
                    fields.changed(
                        &format!("{place}.headers"),
                        "in `Authorization`, the key must follow `Bearer `",
                    );
                } else {
                    from.push(json!({ "header": header }));
                }
            }
            from.extend(
                fields.texts(&format!("{place}.cookies")).iter().map(|name| json!({ "cookie": name })),
            );
            fields.changed(&format!("{place}.params"), NO_QUERY);
        }
        if from.is_empty() {
            fields.unsupported("apiKeyAuth.extractFrom", "let clients send the key in a header or a cookie");
        }
        let is_forwarded = !fields.flag("apiKeyAuth.sanitize");
        let mut method = json!({ "secretRefs": secrets, "forwardCredential": is_forwarded });
        set(&mut method, "from", nonempty(from));
        fields.copy("apiKeyAuth.", &mut method, &[("forwardClientIDHeader", "header")]);
        json!({ "apiKey": method })
    })
}

/// Converts `oidc` and `jwt`. If a policy has both, `jwt` usually verifies the token of the login, to get at its claims.
fn tokens(context: &Context<'_>, fields: &mut Fields<'_>) -> Vec<Value> {
    let providers = fields.list("jwt.providers");
    if providers.is_empty() {
        fields.unsupported("jwt", "it has no provider: add one");
    }
    let mut methods = Vec::from_iter(providers.iter().map(|path| jwt(context, fields, path)));
    let is_optional = fields.flag("jwt.optional");
    if fields.flag("jwt.failOpen") {
        fields.changed("jwt.failOpen", "requests without a valid token get 401");
    }
    let is_alternative = fields.flag("oidc.passThroughAuthHeader");
    if is_alternative || !fields.has("oidc") {
        for (path, method) in providers.iter().zip(&mut methods) {
            keep_audiences(fields, path, method);
        }
        for path in
            Vec::from_iter(providers.iter().filter(|path| !fields.has(&format!("{path}.extractFrom"))))
        {
            let effect = "a token in the query parameter `access_token` is not accepted";
            fields.note_change(&format!("{path} without extractFrom"), effect);
        }
    }
    if !fields.has("oidc") {
        if is_optional {
            fields.changed(
                "jwt.optional",
                "requests without a token get 401: list the public ones in `exempt`",
            );
        }
        return methods.into_iter().map(|method| json!({ "jwt": method })).collect();
    }
    let mut login = oidc(context, fields);
    let id_cookie = json!([fields.peek("oidc.cookieNames.idToken")]);
    for (path, method) in providers.iter().zip(&methods) {
        let audiences = items(fields.peek(&format!("{path}.audiences")));
        if method["issuer"] == login["issuer"]
            && (audiences.is_empty() || audiences.contains(&login["clientID"]))
        {
            set(&mut login, "claimsToHeaders", method["claimsToHeaders"].clone());
            if *fields.peek(&format!("{path}.extractFrom.cookies")) != id_cookie {
                let effect = "after a login, headers and rules use the claims of the ID token";
                fields.note_change(&format!("{path} with oidc"), effect);
            }
        } else if !(is_alternative && is_optional) {
            let fix = "its issuer or audience is not that of `oidc`: write one AccessPolicy for each";
            fields.note_hole(&format!("{path} with oidc"), fix);
        }
    }
    methods.retain(|_| is_alternative);
    methods.into_iter().map(|method| json!({ "jwt": method })).chain([json!({ "oidc": login })]).collect()
}

/// Sets an empty `audiences` to `*`. With an empty list, Envoy Gateway accepts any token audience, while Postern accepts only
/// tokens that have no audience.
fn keep_audiences(fields: &mut Fields<'_>, path: &str, method: &mut Value) {
    let audiences = items(&method["audiences"]);
    if audiences.is_empty() {
        method["audiences"] = json!([JwtSettings::ANY_AUDIENCE]);
        let effect = "it becomes `audiences: ['*']`, which accepts the tokens of the issuer's other applications too: list yours instead";
        fields.note_change(&format!("{path} without audiences"), effect);
    } else if audiences.iter().any(|audience| audience == JwtSettings::ANY_AUDIENCE) {
        let fix = "Postern takes `*` for any audience, and Envoy Gateway for a name: remove it";
        fields.note_hole(&format!("{path} with the audience *"), fix);
    }
}

fn jwt(context: &Context<'_>, fields: &mut Fields<'_>, path: &str) -> Value {
    let prefix = format!("{path}.");
    let mut method = json!({ "forwardCredential": true });
    let names = [
        ("issuer", "issuer"),
        ("audiences", "audiences"),
        ("claimToHeaders", "claimsToHeaders"),
        ("remoteJWKS.uri", "keys.url"),
    ];
    fields.copy(&prefix, &mut method, &names);
    fields.text(&format!("{path}.name"));
    if method["issuer"].is_null() {
        fields.note_hole(&format!("{path} without issuer"), "Postern always checks the issuer: set it");
    }
    set(
        &mut method,
        "provider.backendRef",
        backends::reference(context, fields, &format!("{path}.remoteJWKS")),
    );
    let mut from = Vec::new();
    for header in fields.list(&format!("{path}.extractFrom.headers")) {
        let mut place = Value::Null;
        fields.copy(&format!("{header}."), &mut place, &[("name", "header"), ("valuePrefix", "prefix")]);
        from.push(place);
    }
    from.extend(
        fields.texts(&format!("{path}.extractFrom.cookies")).iter().map(|name| json!({ "cookie": name })),
    );
    fields.changed(&format!("{path}.extractFrom.params"), NO_QUERY);
    set(&mut method, "from", nonempty(from));
    fields.accept(&format!("{path}.recomputeRoute"), false);
    fields.fixed(&prefix, &PROVIDER);
    method
}

fn oidc(context: &Context<'_>, fields: &mut Fields<'_>) -> Value {
    // Start with Envoy Gateway's defaults where Postern's differ.
    let mut method = json!({ "scopes": ["openid"], "paths": { "logout": "/logout" } });
    let names = [
        ("provider.issuer", "issuer"),
        ("clientID", "clientID"),
        ("scopes", "scopes"),
        ("logoutPath", "paths.logout"),
    ];
    fields.copy("oidc.", &mut method, &names);
    set(
        &mut method,
        "session.cookieDomain",
        fields.text("oidc.cookieDomain").map(|domain| domain.trim_start_matches('.')),
    );
    set(&mut method, "clientIDRef.name", fields.local("oidc.clientIDRef", Kind::Secret));
    set(&mut method, "clientSecretRef.name", fields.local("oidc.clientSecret", Kind::Secret));
    set(&mut method, "provider.backendRef", backends::reference(context, fields, "oidc.provider"));
    set(&mut method, "forward", fields.flag("oidc.forwardAccessToken").then_some("AccessToken"));
    let resources =
        fields.texts("oidc.resources").into_iter().map(|it| json!({ "name": "resource", "value": it }));
    set(&mut method, "parameters", nonempty(resources.collect()));
    endpoints(fields, &mut method);
    callback(context, fields, &mut method);
    fields.accept("oidc.refreshToken", true);
    fields.accept("oidc.disableTokenEncryption", false);
    fields.fixed("oidc.", &OIDC);
    method
}

/// Keeps the OIDC endpoints that an AccessPolicy can name. The others come from the provider's discovery document.
fn endpoints(fields: &mut Fields<'_>, method: &mut Value) {
    for name in ["authorization", "token", "endSession"] {
        let path = format!("oidc.provider.{name}Endpoint");
        let Ok(url) = ProviderUrl::parse(text(fields.peek(&path))) else { continue };
        let is_public = url.is_https && !url.host.ends_with(".svc") && !url.host.ends_with(".cluster.local");
        if is_public || name == "token" && !method["provider"].is_null() {
            set(method, &format!("endpoints.{name}"), fields.take(&path));
        }
    }
}

fn callback(context: &Context<'_>, fields: &mut Fields<'_>, method: &mut Value) {
    let url = text(fields.peek("oidc.redirectURL"));
    let Some((host, path)) = url.split_once("://").and_then(|(_, rest)| rest.split_once('/')) else { return };
    fields.text("oidc.redirectURL");
    let domain = method["session"]["cookieDomain"].as_str();
    let host =
        host.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(host, |(name, _)| name);
    let is_within = domain.is_some_and(|domain| host == domain || host.ends_with(&format!(".{domain}")));
    if is_within && ProviderUrl::parse(url).is_ok_and(|parsed| parsed.host == host) {
        return set(method, "callbackURL", url);
    }
    set(method, "paths.callback", format!("/{path}"));
    let (routes, objects) = (context.routes(fields.source), context.index.objects);
    let has_only_host =
        |key: &ObjectKey| objects.http_routes.get(key).is_some_and(|route| route.spec.hostnames == [host]);
    if !host.starts_with("%REQ(")
        && (routes.is_empty() || !routes.iter().all(|route| has_only_host(&route.key)))
    {
        let effect = "Postern uses this path on the host of each request: register it for every host with the provider";
        fields.changed("oidc.redirectURL", effect);
    }
}
