//! The methods of an AccessPolicy that rely on an identity provider: JSON Web Tokens, and logins with OpenID Connect.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CredentialLocation, KeySecret, ServiceReference, rules, values};

/// Authentication by JSON Web Tokens. A token must be signed, and must have the claims `iss` and `exp`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct JwtSettings {
    /// The value that the claim `iss` must have. Without `keys`, it is also the URL at which the keys are discovered.
    #[schemars(length(min = 1, max = 1024))]
    pub issuer: String,
    /// The audiences, one of which the claim `aud` must name. With `*`, the claim is not checked, so tokens for the issuer's other
    /// applications pass too. Default: none, so only tokens without `aud` pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 1024)))]
    pub audiences: Vec<String>,
    /// The accepted signature algorithms. Default: those that fit the keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub algorithms: Vec<SignatureAlgorithm>,
    /// The types, one of which the token's header `typ` must name, such as `at+jwt`. Case and the prefix `application/` are
    /// ignored. Default: any type, or none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 8), inner(length(min = 1, max = 128)))]
    pub types: Vec<String>,
    /// Where the keys are. Default: at the `jwks_uri` of the issuer's OpenID configuration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<KeySetSettings>,
    /// How data planes reach the issuer. Default: by the hostnames of its URLs, trusting the public CAs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<ProviderSettings>,
    /// Where requests carry the token. Default: the header `Authorization`, after `Bearer `.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub from: Vec<CredentialLocation>,
    /// The tolerance for clocks that differ, when `exp` and `nbf` are checked. Default: `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub clock_skew: Option<String>,
    /// Claims that the backend gets as headers. Headers of those names from the client are always removed. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub claims_to_headers: Vec<ClaimHeaderSettings>,
    /// Whether rules, headers and rate limits use the claim `email` of a token with `email_verified: false`. Otherwise such a token
    /// is refused wherever a rule or a header names that claim. Set it only if users cannot choose their address. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accept_unverified_email: Option<bool>,
    /// Whether the backend also gets the token. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_credential: Option<bool>,
}

impl JwtSettings {
    /// The entry of `audiences` that stands for all audiences.
    pub const ANY_AUDIENCE: &str = "*";

    /// Returns whether the claim `aud` is not checked.
    pub fn accepts_any_audience(&self) -> bool {
        self.audiences.iter().any(|audience| audience == Self::ANY_AUDIENCE)
    }
}

/// A signature algorithm of JSON Web Tokens.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum SignatureAlgorithm {
    /// RSA PKCS #1 v1.5 with SHA-256
    RS256,
    /// RSA PKCS #1 v1.5 with SHA-384
    RS384,
    /// RSA PKCS #1 v1.5 with SHA-512
    RS512,
    /// RSA-PSS with SHA-256
    PS256,
    /// RSA-PSS with SHA-384
    PS384,
    /// RSA-PSS with SHA-512
    PS512,
    /// ECDSA on P-256
    ES256,
    /// ECDSA on P-384
    ES384,
    /// Ed25519
    EdDSA,
    /// HMAC with SHA-256, for keys in a Secret
    HS256,
    /// HMAC with SHA-384, for keys in a Secret
    HS384,
    /// HMAC with SHA-512, for keys in a Secret
    HS512,
}

/// The place of a JSON Web Key Set. Exactly one field must be set.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_KEY_SET]))]
pub struct KeySetSettings {
    /// The URL from which data planes fetch it. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub url: Option<String>,
    /// The Secret that holds it, by default under the key `jwks`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<EntryReference>,
}

/// An entry of a Secret or ConfigMap in the same namespace.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EntryReference {
    /// The name of the object.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// The key in its data. Default: the key that the enclosing field names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::data_key")]
    pub key: Option<String>,
}

/// How data planes reach an identity provider. `backendRef` and `caCertificateRef` exclude each other.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_WAY_TO_PROVIDER]))]
pub struct ProviderSettings {
    /// The backend that gets all requests of data planes to the provider, whatever host their URLs name. A BackendTLSPolicy turns
    /// on TLS. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend_ref: Option<ServiceReference>,
    /// The ConfigMap with the CAs that are trusted instead of the public ones, by default under the key `ca.crt`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca_certificate_ref: Option<EntryReference>,
    /// The Secret with a bearer token for fetching the provider's configuration and keys, by default under the key `token`. The
    /// API server of Kubernetes asks for one. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_secret_ref: Option<EntryReference>,
}

/// A claim that the backend gets as a header.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimHeaderSettings {
    /// The name of the claim. Dots lead into nested objects, as in `realm_access.roles`. A list is joined with commas.
    #[schemars(length(min = 1, max = 256))]
    pub claim: String,
    /// The name of the header.
    #[schemars(schema_with = "values::header_name")]
    pub header: String,
}

/// A login with OpenID Connect, by the authorization code flow with PKCE. The session is kept in encrypted cookies.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_CLIENT_ID, rules::ONE_CALLBACK, rules::DOMAIN_OF_CALLBACK, rules::FRESH_TOKEN]))]
pub struct OidcSettings {
    /// The URL of the issuer, exactly as its OpenID configuration states it.
    #[schemars(length(min = 1, max = 1024))]
    pub issuer: String,
    /// The ID of the client that is registered with the provider. Exactly one of `clientID` and `clientIDRef` must be set.
    /// Default: none.
    #[serde(rename = "clientID", default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub client_id: Option<String>,
    /// The Secret with that ID, by default under the key `client-id`. The ID is not kept secret: browsers see it. Default: none.
    #[serde(rename = "clientIDRef", default, skip_serializing_if = "Option::is_none")]
    pub client_id_ref: Option<EntryReference>,
    /// The Secret with the client's secret, by default under the key `client-secret`. Default: none, for a public client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_secret_ref: Option<EntryReference>,
    /// The scopes that are requested. `openid` is always added. Default: `profile` and `email`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 256)))]
    pub scopes: Option<Vec<String>>,
    /// Further parameters of the authorization request, such as `prompt` or `audience`. The ID token has to meet
    /// `acr_values` and `max_age`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub parameters: Vec<LoginParameter>,
    /// How data planes reach the provider. Default: by the hostnames of its URLs, trusting the public CAs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<ProviderSettings>,
    /// URLs that replace those in the issuer's OpenID configuration. With `authorization`, `token` and `keys`, that configuration
    /// is not fetched. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endpoints: Option<EndpointSettings>,
    /// When the UserInfo endpoint is asked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_info: Option<UserInfoUse>,
    /// One redirect URI for all hosts, such as `https://auth.example.com/oauth2/callback`. Its host must be within
    /// `session.cookieDomain`, and the policy must cover it. Default: `paths.callback` on each host.
    #[serde(rename = "callbackURL", default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub callback_url: Option<String>,
    /// The paths that the login answers itself. They must match a rule that the policy covers. Default: those of each field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paths: Option<LoginPaths>,
    /// The lifetime and the cookies of sessions. Default: those of each field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<LoginSessionSettings>,
    /// Claims of the user that the backend gets as headers. Headers of those names from the client are always removed.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub claims_to_headers: Vec<ClaimHeaderSettings>,
    /// Whether rules, headers and rate limits use the claim `email` of a token with `email_verified: false`. Otherwise such a token
    /// is refused wherever a rule or a header names that claim. Set it only if users cannot choose their address. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accept_unverified_email: Option<bool>,
    /// The token that the backend gets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward: Option<ForwardedTokenKind>,
}

/// The endpoints of an OpenID provider.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EndpointSettings {
    /// The URL in place of `authorization_endpoint`. Default: discovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub authorization: Option<String>,
    /// The URL in place of `token_endpoint`. Default: discovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub token: Option<String>,
    /// The URL in place of `jwks_uri`. Default: discovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub keys: Option<String>,
    /// The URL in place of `userinfo_endpoint`. Default: discovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub user_info: Option<String>,
    /// The URL in place of `end_session_endpoint`. Default: discovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub end_session: Option<String>,
}

/// `IfNeeded` asks the provider's UserInfo endpoint when the ID token lacks a claim that is used. `Never` relies on the ID token
/// alone. Default: `IfNeeded`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum UserInfoUse {
    /// When a claim is missing
    IfNeeded,
    /// Never
    Never,
}

/// A query parameter of the authorization request.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LoginParameter {
    /// Its name.
    #[schemars(schema_with = "values::data_key")]
    pub name: String,
    /// Its value.
    #[schemars(length(max = 1024))]
    pub value: String,
}

/// The paths of a login.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LoginPaths {
    /// The path of the redirect URI, on the host that the browser has asked for. Default: `/oauth2/callback`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub callback: Option<String>,
    /// The path that ends the session, also at the provider if that supports it. Default: `/oauth2/logout`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub logout: Option<String>,
    /// The URL or path to which browsers go after the logout. It must be registered with the provider. Default: the provider's
    /// own page, or a short text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::location")]
    pub after_logout: Option<String>,
}

/// The sessions of a login.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LoginSessionSettings {
    /// The time after the login at which a session ends, however often its tokens were refreshed. Default: `24h`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub ttl: Option<String>,
    /// The time without a request after which a session ends. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub idle: Option<String>,
    /// Whether tokens are refreshed. With `false`, a session outlasts its tokens, so a disabled user can keep access until `ttl`,
    /// and no token can be forwarded. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refresh: Option<bool>,
    /// The domain of the cookies, so that its subdomains share one session. Default: only the requested host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::hostname")]
    pub cookie_domain: Option<String>,
    /// A Secret with the keys of the cookies, of at least 32 bytes each. Its entry `current` encrypts, and all entries decrypt.
    /// Default: keys that the operator creates and rotates. Without `--state`, `postern serve` creates a new key at each start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<KeySecret>,
}

/// The token that the backend gets in `Authorization: Bearer`: `None`, `IDToken` or `AccessToken`. Default: `None`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ForwardedTokenKind {
    /// No token
    None,
    /// The ID token
    IDToken,
    /// The access token
    AccessToken,
}
