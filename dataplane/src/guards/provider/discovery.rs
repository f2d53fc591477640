//! The OpenID configuration of a provider (OpenID Connect Discovery 1.0).

use postern_config::access::ProviderUrl;
use serde_json::Value;

/// What a provider publishes about itself. Every URL is absolute and has no fragment, and uses https if the issuer does.
#[derive(Debug)]
pub(crate) struct Configuration {
    /// An issuer that offers no login, such as a Kubernetes API server, has none.
    pub(crate) authorization_endpoint: Option<String>,
    pub(crate) token_endpoint: Option<String>,
    pub(crate) end_session_endpoint: Option<String>,
    /// `token_endpoint_auth_methods_supported`; empty if it is not stated, which means `client_secret_basic`.
    pub(crate) token_endpoint_auth_methods: Vec<String>,
    /// `authorization_response_iss_parameter_supported` (RFC 9207).
    pub(crate) names_issuer_in_response: bool,
    pub(super) jwks_uri: ProviderUrl,
}

/// Returns the URL of an issuer's configuration.
pub(super) fn url(issuer: &str) -> Result<ProviderUrl, String> {
    ProviderUrl::of_configuration(issuer).map_err(|_| {
        format!(
            "the issuer {issuer:?} is not an http or https URL without a query, so it cannot be discovered"
        )
    })
}

impl Configuration {
    /// Reads the configuration of an issuer. Fails if it is that of another one, or has no usable `jwks_uri`. Other endpoints that cannot
    /// be used are left out.
    pub(crate) fn parse(json: &[u8], issuer: &str) -> Result<Self, String> {
        let document: Value =
            serde_json::from_slice(json).map_err(|_| "the OpenID configuration is not JSON")?;
        let stated = document["issuer"].as_str().unwrap_or_default();
        if stated != issuer {
            let stated = String::from_iter(stated.chars().take(200));
            return Err(format!(
                "the OpenID configuration is that of the issuer {stated:?}; `issuer` must be exactly that"
            ));
        }
        let needs_https = url(issuer)?.is_https;
        let endpoint = |name: &str| {
            let Some(text) = document[name].as_str().filter(|it| !it.is_empty()) else { return Ok(None) };
            match ProviderUrl::parse(text) {
                Ok(url) if needs_https && !url.is_https => {
                    Err(format!("{name} uses http, and the issuer https"))
                }
                Ok(url) => Ok(Some((text.to_owned(), url))),
                Err(error) => Err(format!("{name}: {error}")),
            }
        };
        // Tokens need only the keys. Amazon EKS, for one, has a URN as its `authorization_endpoint`.
        let text = |name| Some(endpoint(name).ok()??.0);
        let methods = document["token_endpoint_auth_methods_supported"].as_array().into_iter().flatten();
        Ok(Self {
            authorization_endpoint: text("authorization_endpoint"),
            token_endpoint: text("token_endpoint"),
            end_session_endpoint: text("end_session_endpoint"),
            token_endpoint_auth_methods: methods.filter_map(Value::as_str).map(Into::into).collect(),
            names_issuer_in_response: document["authorization_response_iss_parameter_supported"] == true,
            jwks_uri: endpoint("jwks_uri")?.ok_or("the OpenID configuration has no jwks_uri")?.1,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unusable_endpoints_of_a_login_do_not_hide_the_keys() {
        let document = serde_json::json!({
            "issuer": "https://id.example", "jwks_uri": "https://id.example/keys",
            "authorization_endpoint": "urn:example:none", "token_endpoint": "http://id.example/token",
        });
        let read = Configuration::parse(document.to_string().as_bytes(), "https://id.example").expect("keys");
        assert_eq!((read.authorization_endpoint, read.token_endpoint), (None, None));
    }
}
