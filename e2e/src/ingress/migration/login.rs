//! oauth2-proxy and an identity provider as processes in the node's network, and a browser that logs in through them.

use std::collections::BTreeMap;
use std::fs::File;
use std::process::Stdio;

use http::header::{COOKIE, LOCATION, SET_COOKIE};
use http::{Request, Uri};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};

use super::client::{Client, OFFICE};
use super::{LOGIN, ZONE};
use crate::cluster::Error;
use crate::script::script;

/// The address of the node in the network of the pods, and the port of oauth2-proxy.
const ADDRESS: (&str, u16) = ("10.244.0.1", 4180);
/// The page that the browser asks for, and has to come back to.
const PAGE: &str = "https://admin.example.com/orders?page=2&sort=date";
/// What the backend's response has for the user of the provider.
pub const USER: &str = "jane.doe@example.com";

/// Starts both programs, which are killed when the result is dropped.
///
/// Fails where they have not been compiled before, since the node's network has no way out.
pub async fn start() -> Result<[Child; 2], Error> {
    let tools = script("dataplane/tests/external-auth/run", &["--build"]).await?;
    let command = |name: &str| {
        let mut command = Command::new(format!("{}/{name}", tools.trim()));
        command.stdin(Stdio::null()).env("NO_PROXY", "*").env("no_proxy", "*").kill_on_drop(true);
        command
    };
    let mut provider = command("provider").stdout(Stdio::piped()).spawn()?;
    let mut line = String::new();
    BufReader::new(provider.stdout.as_mut().ok_or("the provider has no output")?)
        .read_line(&mut line)
        .await?;
    let [issuer, client, secret] = Vec::from_iter(line.split_whitespace())[..] else {
        return Err("the identity provider does not name its URL and its client".into());
    };
    let log = std::env::temp_dir().join(format!("postern-oauth2-proxy-{}.log", std::process::id()));
    let log = File::create(log)?;
    let (host, port) = ADDRESS;
    let proxy = command("oauth2-proxy")
        .args([
            "--provider=oidc",
            "--oidc-issuer-url",
            issuer,
            "--client-id",
            client,
            "--client-secret",
            secret,
        ])
        .args(["--reverse-proxy", "--set-xauthrequest", "--skip-provider-button", "--email-domain=*"])
        .args(["--upstream=static://404", "--cookie-secret=0123456789abcdef", "--request-logging=false"])
        .args([format!("--cookie-domain=.{ZONE}"), format!("--whitelist-domain=.{ZONE}")])
        .arg(format!("--http-address={host}:{port}"))
        .stdout(log.try_clone()?)
        .stderr(log)
        .spawn()?;
    Ok([provider, proxy])
}

/// Returns the EndpointSlice that leads the example's Service to oauth2-proxy.
pub fn endpoints() -> Value {
    let labels = json!({ "kubernetes.io/service-name": "oauth2-proxy" });
    json!({
        "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
        "metadata": { "name": "oauth2-proxy", "namespace": LOGIN, "labels": labels },
        "ports": [{ "name": "http", "port": ADDRESS.1 }], "endpoints": [{ "addresses": [ADDRESS.0] }],
    })
}

/// Asks for a protected page without a session, and follows the redirects. Returns the cookies of the session.
///
/// Fails unless the browser gets that page as the provider's user.
pub async fn log_in(client: &Client) -> Result<String, Error> {
    let (mut url, mut jar) = (PAGE.parse::<Uri>()?, BTreeMap::<String, String>::new());
    // The page, the start of oauth2-proxy, the provider, the callback, and the page again.
    for _ in 0..5 {
        let cookies = Vec::from_iter(jar.iter().map(|(name, value)| format!("{name}={value}"))).join("; ");
        let request = Request::get(&url).header(COOKIE, &cookies).body(Default::default())?;
        let response = client.connect(OFFICE, &url, false).await?.send(request).await?;
        for cookie in response.headers().get_all(SET_COOKIE) {
            let pair = cookie.to_str()?.split(';').next().and_then(|it| it.split_once('='));
            jar.extend(pair.map(|(name, value)| (name.into(), value.into())));
        }
        jar.retain(|_, value| !value.is_empty());
        match response.headers().get(LOCATION) {
            Some(location) => url = location.to_str()?.parse()?,
            None if url == PAGE && response.body().contains(USER) => return Ok(cookies),
            None => return Err(format!("the login ends at {url} with status {}", response.status()).into()),
        }
    }
    Err(format!("the login is still redirected, to {url}").into())
}
