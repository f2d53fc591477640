//! Requests to one identity provider, through its backend or directly.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Weak};

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Method, header};
use postern_config::access::ProviderUrl;
use postern_config::{self as config, BackendKey};
use tokio::time::timeout;

use super::{Host, direct};
use crate::backend::{Caller, Logins, OwnConnections};
use crate::codec::RequestHeader;
use crate::filters::callout::{Callout, CalloutResponse};
use crate::net::Inbound;
use crate::telemetry::traces::request::RequestTrace;
use crate::tls::HostTls;

/// Sends requests to a provider. Each takes at most the timeout of callouts, and its response has at most their size.
///
/// Errors are for the log. They quote no query, body or credential.
pub(crate) struct Client {
    pub(super) settings: config::Provider,
    way: Way,
    host: Option<Weak<dyn Host>>,
}

enum Way {
    Backend(BackendKey),
    Direct(HostTls),
}

/// How many redirects a GET follows.
const MAX_REDIRECTS: usize = 3;

impl Client {
    /// Fails if none of the CAs can be used.
    pub(super) fn new(settings: &config::Provider, host: Option<Weak<dyn Host>>) -> Result<Self, String> {
        let way = match &settings.backend {
            Some(backend) => Way::Backend(backend.clone()),
            None => Way::Direct(HostTls::new(settings.authorities.as_deref())?),
        };
        Ok(Self { settings: settings.clone(), way, host })
    }

    /// Posts a form, and returns the response whatever its status is. `basic` has the ID and the secret of a client, which are
    /// encoded as RFC 6749 section 2.3.1 says. The caller limits how many are in progress.
    pub(crate) async fn post(
        &self,
        url: &str,
        form: &[(&str, &str)],
        basic: Option<(&str, &str)>,
    ) -> Result<CalloutResponse, String> {
        let url = ProviderUrl::parse(url).map_err(|error| error.to_string())?;
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/x-www-form-urlencoded"));
        if let Some((id, secret)) = basic {
            let encoded = |text: &str| String::from_iter(form_urlencoded::byte_serialize(text.as_bytes()));
            let pair = BASE64_STANDARD.encode(format!("{}:{}", encoded(id), encoded(secret)));
            let mut value = HeaderValue::try_from(format!("Basic {pair}")).map_err(|it| it.to_string())?;
            value.set_sensitive(true);
            headers.insert(header::AUTHORIZATION, value);
        }
        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        self.in_time(&url, self.send(Method::POST, &url, headers, body.into())).await
    }

    /// Sends a GET with a user's access token, and returns the response whatever its status is.
    pub(crate) async fn get_as(&self, url: &str, token: &str) -> Result<CalloutResponse, String> {
        let url = ProviderUrl::parse(url).map_err(|error| error.to_string())?;
        self.in_time(&url, self.send(Method::GET, &url, bearer(token)?, Bytes::new())).await
    }

    /// Gets a document. Follows redirects within the same scheme, and fails unless the last status is 200.
    ///
    /// The token of the settings goes only where the policy points: to the backend, the issuer, or a URL that `is_given` there.
    pub(super) async fn get(&self, first: &ProviderUrl, is_given: bool) -> Result<CalloutResponse, String> {
        let origin = |url: &ProviderUrl| (url.is_https, url.host.clone(), url.port);
        let issuer = ProviderUrl::parse(&self.settings.issuer).ok();
        let trusted = [issuer.as_ref().map(origin), is_given.then(|| origin(first))];
        self.in_time(first, async {
            let mut url = first.clone();
            for _ in 0..=MAX_REDIRECTS {
                let is_trusted = self.settings.backend.is_some() || trusted.contains(&Some(origin(&url)));
                let headers = match &self.settings.token {
                    Some(token) if is_trusted => bearer(token.expose())?,
                    _ => HeaderMap::new(),
                };
                let response = self.send(Method::GET, &url, headers, Bytes::new()).await?;
                let location = response.headers.get(header::LOCATION).and_then(|it| it.to_str().ok());
                url = match (response.status.as_u16(), location) {
                    (200, _) => return Ok(response),
                    (301..=303 | 307 | 308, Some(location)) => url.follow(location)?,
                    (status, _) => return Err(format!("the response has the status {status}")),
                };
            }
            Err(format!("it redirects more than {MAX_REDIRECTS} times"))
        })
        .await
    }

    pub(super) fn host(&self) -> Result<Arc<dyn Host>, &'static str> {
        self.host.as_ref().and_then(Weak::upgrade).ok_or("the data plane is not running")
    }

    async fn in_time(
        &self,
        url: &ProviderUrl,
        request: impl Future<Output = Result<CalloutResponse, String>>,
    ) -> Result<CalloutResponse, String> {
        let limit = self.host()?.dialer().limits.callout;
        let responded = timeout(limit, Box::pin(request)).await;
        let responded = responded.unwrap_or_else(|_| Err(format!("there is no response within {limit:?}")));
        responded.map_err(|error| format!("{url}: {error}"))
    }

    async fn send(
        &self,
        method: Method,
        url: &ProviderUrl,
        mut headers: HeaderMap,
        body: Bytes,
    ) -> Result<CalloutResponse, String> {
        let host = self.host()?;
        headers.insert(header::ACCEPT, HeaderValue::from_static("application/json, */*;q=0.1"));
        headers.insert(header::USER_AGENT, HeaderValue::from_static("postern"));
        let key = match &self.way {
            Way::Direct(tls) => return direct::send(&*host, tls, method, url, headers, body).await,
            Way::Backend(key) => key,
        };
        let backend =
            host.backend(&key.to_string()).ok_or_else(|| format!("the backend {key} is missing"))?;
        // Some providers build the URLs in their documents from the request.
        headers.insert("x-forwarded-proto", HeaderValue::from_static(url.scheme()));
        let mut head = RequestHeader::build(method, b"/", None).map_err(|it| it.to_string())?;
        for (name, value) in &headers {
            // Appending fails only for invalid names.
            let _ = head.append_header(name.clone(), value.clone());
        }
        // The request is the gateway's own, so it takes no connection or login of a client.
        let nobody = SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0));
        let caller = Caller {
            dialer: host.dialer(),
            inbound: &Inbound { port: 0, client: nobody, local: nobody, is_trusted_proxy: false, tls: None },
            own_connections: &OwnConnections::default(),
            logins: &Logins::new(false),
            login: None,
            is_tentative: false,
            may_wait: true,
            admission: None,
        };
        let (host, path_and_query) = (url.authority.clone(), url.path_and_query.clone());
        let callout = Callout { head, host, path_and_query, body, asks_for: None };
        let responded =
            callout.send(&backend, self.settings.protocol, caller, &RequestTrace::default()).await;
        responded.map_err(|fault| fault.cause().map_or_else(|| fault.to_string(), Into::into))
    }
}

fn bearer(token: &str) -> Result<HeaderMap, String> {
    let mut value = HeaderValue::try_from(format!("Bearer {token}").into_bytes())
        .map_err(|_| "the token is not valid in a header")?;
    value.set_sensitive(true);
    Ok(HeaderMap::from_iter([(header::AUTHORIZATION, value)]))
}
