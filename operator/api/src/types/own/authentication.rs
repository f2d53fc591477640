//! The credentials that an AccessPolicy asks for.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{JwtSettings, OidcSettings, rules, values};

/// The credentials that clients must present.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthenticationSettings {
    /// The accepted methods. The first one whose credential the request carries decides: a wrong credential gets 401, even if a
    /// later method would accept the request.
    #[schemars(length(min = 1, max = 8))]
    pub any_of: Vec<AuthenticationMethod>,
}

/// One method. Exactly one field must be set.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_METHOD]))]
pub struct AuthenticationMethod {
    /// A user name and a password. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basic: Option<BasicSettings>,
    /// An API key. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_key: Option<ApiKeySettings>,
    /// A client certificate that the listener has verified, with the Gateway's `tls.frontend` settings or with its own
    /// `tls.options`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_certificate: Option<ClientCertificateSettings>,
    /// A JSON Web Token. Of several such methods, the first one that has the token's issuer decides. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jwt: Option<JwtSettings>,
    /// A login with OpenID Connect. Browsers that carry no credential are sent to the provider. A policy can have one such
    /// method. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oidc: Option<OidcSettings>,
}

/// Basic authentication.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BasicSettings {
    /// The Secret that holds the users and the hashes of their passwords.
    pub secret_ref: PasswordFile,
    /// The realm that browsers show. Default: `Restricted`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub realm: Option<String>,
    /// A header in which the backend gets the user's name. A header of that name from the client is always removed. Default:
    /// none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub header: Option<String>,
    /// Whether the backend also gets the `Authorization` header. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_credential: Option<bool>,
}

/// A Secret with an htpasswd file, or with an entry for each user.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::KEY_OF_FILE]))]
pub struct PasswordFile {
    /// The name of the Secret.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// Its namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::namespace")]
    pub namespace: Option<String>,
    /// The key in its data. Default: the first of `auth`, `.htpasswd`, `htpasswd` and `users` that exists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::data_key")]
    pub key: Option<String>,
    /// Whether each key of its data is the name of a user, with the hash of the password as its value. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry_per_user: Option<bool>,
}

impl PasswordFile {
    /// The Secret's keys that are tried in order if `key` is not set. Only these may hold more than 16 KiB in a cluster.
    pub const DEFAULT_KEYS: [&str; 4] = ["auth", ".htpasswd", "htpasswd", "users"];
}

/// Authentication by API keys.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ApiKeySettings {
    /// The Secrets that hold the keys. Each entry of a Secret's data is one API key, under the name of its client.
    #[schemars(length(min = 1, max = 64))]
    pub secret_refs: Vec<KeySecret>,
    /// Where requests carry the key. Default: the header `X-API-Key`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub from: Vec<CredentialLocation>,
    /// A header in which the backend gets the key's name. A header of that name from the client is always removed. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub header: Option<String>,
    /// Whether the backend also gets the key. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_credential: Option<bool>,
}

/// A Secret in the same namespace.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KeySecret {
    /// The name of the Secret.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
}

/// A place for a credential in a request. Exactly one of `header` and `cookie` must be set.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_LOCATION, rules::PREFIX_OF_HEADER]))]
pub struct CredentialLocation {
    /// The name of a header. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub header: Option<String>,
    /// Text in front of the credential in that header, such as `Bearer ` with its space. Its case does not matter. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 64))]
    pub prefix: Option<String>,
    /// The name of a cookie. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub cookie: Option<String>,
}

/// Authentication by client certificates.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClientCertificateSettings {
    /// Accepts only certificates that the listener has verified with this Secret, which it names in the option
    /// `postern.dev/client-ca-secret`. Default: any certificate that the listener has verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<ClientCaSecret>,
    /// A regular expression that has to match the whole subject, which is written as in `CN=billing,O=Example`. Default: any
    /// subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub subject_pattern: Option<String>,
    /// The status for clients that no method of the policy accepts. Default: `401`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 400, max = 499))]
    pub refusal_status: Option<u16>,
    /// An `http://` or `https://` URL to which those clients are redirected with 302 instead. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub refusal_redirect: Option<String>,
    /// A header in which the backend gets the certificate's principal, which is its first URI, or else its first DNS name, or
    /// else its subject. A header of that name from the client is always removed. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub header: Option<String>,
}

/// The Secret with the CAs of a listener. The policy compares its name and does not read it, so it needs no ReferenceGrant.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClientCaSecret {
    /// The name of the Secret.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// Its namespace. Default: the policy's namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::namespace")]
    pub namespace: Option<String>,
}
