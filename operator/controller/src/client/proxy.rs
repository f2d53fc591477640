//! Chooses the proxy for the API server as kubectl does. kube ignores `HTTP_PROXY`, applies `NO_PROXY` to the `proxy-url` of a
//! kubeconfig too, and uses a proxy even for a server on loopback.

use std::net::IpAddr;

use http::Uri;
use hyper_util::client::proxy::matcher::Matcher;

/// Returns the proxy for a server. `configured` is the `proxy-url` of the kubeconfig, which applies whatever the environment
/// says. `variable` reads the environment.
///
/// Fails if the proxy is not a URL that can be used. The message does not repeat the URL, which may contain a password.
pub fn choose(
    server: &Uri,
    configured: Option<&str>,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Option<Uri>, String> {
    if let Some(url) = configured.filter(|url| !url.is_empty()) {
        return parse("`proxy-url` of the kubeconfig", url).map(Some);
    }
    let either_case = |name: &str| {
        [name.to_owned(), name.to_lowercase()].iter().filter_map(|it| variable(it)).find(|it| !it.is_empty())
    };
    let name = if is_https(server) { "HTTPS_PROXY" } else { "HTTP_PROXY" };
    let is_direct = is_loopback(server) || is_excepted(server, &either_case("NO_PROXY").unwrap_or_default());
    either_case(name).filter(|_| !is_direct).map(|url| parse(name, &url)).transpose()
}

fn parse(source: &str, url: &str) -> Result<Uri, String> {
    let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
    // kube lets a SOCKS proxy resolve host names with either scheme.
    let scheme = if scheme == "socks5h" { "socks5" } else { scheme };
    let url = format!("{scheme}://{rest}").parse().ok();
    url.filter(|_| ["http", "https", "socks5"].contains(&scheme))
        .ok_or_else(|| format!("{source} is not a URL that begins with http://, https:// or socks5://"))
}

fn is_https(server: &Uri) -> bool {
    server.scheme_str() == Some("https")
}

fn is_loopback(server: &Uri) -> bool {
    let host = server.host().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

/// Returns whether a list of the form of `NO_PROXY` covers the server.
fn is_excepted(server: &Uri, list: &str) -> bool {
    let own_port = format!(":{}", server.port_u16().unwrap_or(if is_https(server) { 443 } else { 80 }));
    let entries = list.split(',').map(str::trim);
    // hyper's matcher knows neither ports nor `*.`.
    let plain = entries.clone().map(|entry| match entry.parse::<IpAddr>() {
        Ok(_) => entry,
        Err(_) => entry.strip_suffix(&own_port).unwrap_or(entry).trim_matches(['*', '[', ']']),
    });
    let matcher =
        Matcher::builder().all("http://proxy.invalid").no(Vec::from_iter(plain).join(",")).build_lossy();
    entries.clone().any(|entry| entry == "*") || matcher.intercept(server).is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROXY: &str = "http://proxy.example:3128/";

    fn chosen(
        server: &str,
        configured: Option<&str>,
        environment: &[(&str, &str)],
    ) -> Result<String, String> {
        let variable = |name: &str| environment.iter().find(|it| it.0 == name).map(|it| it.1.to_owned());
        let proxy = choose(&server.parse().expect("a URL"), configured, variable)?;
        Ok(proxy.map(|url| url.to_string()).unwrap_or_default())
    }

    #[test]
    fn no_proxy_is_compared_with_the_server() {
        for (server, list, is_direct) in [
            ("https://api.corp.example:6443", "api.corp.example", true),
            ("https://api.corp.example:6443", ", other, corp.example,", true),
            ("https://api.corp.example:6443", "*.corp.example", true),
            ("https://api.corp.example:6443", ".corp.example:6443", true),
            ("https://api.corp.example:6443", "api.corp.example:443", false),
            ("https://api.corp.example:6443", "proxy.example", false),
            ("https://api.corp.example:6443", "orp.example", false),
            ("https://192.0.2.1", "192.0.2.0/24", true),
            ("https://192.0.2.1", "192.0.2.1:443", true),
            ("https://192.0.2.1", "*", true),
            ("https://192.0.2.1", "", false),
            ("https://[2001:db8::443]", "2001:db8::443", true),
            ("https://[2001:db8::1]:6443", "[2001:db8::1]:6443", true),
            ("https://127.0.0.1:6443", "", true),
            ("https://localhost:6443", "", true),
        ] {
            let found = chosen(server, None, &[("https_proxy", PROXY), ("NO_PROXY", list)]);
            assert_eq!(found.as_deref(), Ok(if is_direct { "" } else { PROXY }), "{server} with {list}");
        }
    }

    #[test]
    fn proxy_of_the_kubeconfig_wins_over_the_environment() {
        let environment = [("HTTPS_PROXY", "http://other.example"), ("NO_PROXY", "*")];
        assert_eq!(chosen("https://127.0.0.1", Some(PROXY), &environment).as_deref(), Ok(PROXY));
    }

    #[test]
    fn scheme_is_optional_and_an_unknown_one_is_refused_without_the_password() {
        let with = |url| chosen("https://192.0.2.1", None, &[("HTTPS_PROXY", url)]);
        assert_eq!(with("proxy.example:3128").as_deref(), Ok(PROXY));
        assert_eq!(with("socks5h://proxy.example:1080").as_deref(), Ok("socks5://proxy.example:1080/"));
        let why = with("ftp://user:secret@proxy.example").expect_err("no proxy speaks FTP");
        assert!(why.starts_with("HTTPS_PROXY") && !why.contains("secret"), "{why}");
    }
}
