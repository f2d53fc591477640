//! The requests that users ask about.

use http::Method;
use postern_explain::authority::parse;
use postern_explain::route::{ExplainRequest, Header};

#[test]
fn authority_has_a_host_and_an_optional_port() {
    for (authority, parsed) in [
        ("shop.test", ("shop.test", None)),
        ("shop.test:8080", ("shop.test", Some(8080))),
        ("shop.test:", ("shop.test", None)),
        ("user:pass@shop.test:81", ("shop.test", Some(81))),
        ("a@b@shop.test", ("shop.test", None)),
        ("[::1]", ("[::1]", None)),
        ("[2001:db8::1]:81", ("[2001:db8::1]", Some(81))),
        ("10.0.0.1:1", ("10.0.0.1", Some(1))),
    ] {
        assert_eq!(parse(authority), Ok(parsed), "{authority}");
    }
}

#[test]
fn authority_without_a_valid_host_or_port_is_an_error() {
    for (authority, part) in [
        ("shop.test:99999", "`99999` is not a port"),
        ("shop.test:abc", "`abc` is not a port"),
        ("shop.test:0", "`0` is not a port"),
        ("shop.test:+80", "`+80` is not a port"),
        ("[::1]81", "no valid host"),
        (":80", "no valid host"),
        ("user@", "no valid host"),
        ("[::1", "no valid host"),
        ("[shop.test]:80", "no valid host"),
        ("::1", "needs brackets: [::1]"),
    ] {
        let error = parse(authority).expect_err(authority);
        assert!(error.contains(part), "{authority}: {error}");
    }
}

fn asked(url: &str, headers: &[&str]) -> Result<ExplainRequest, String> {
    let headers: Vec<Header> = headers.iter().map(|text| text.parse().expect(text)).collect();
    ExplainRequest::new(Method::GET, url, &headers)
}

#[test]
fn url_port_selects_the_listener_port() {
    for (url, port) in [
        ("http://shop.test/", 80),
        ("https://shop.test", 443),
        ("http://shop.test:8080/a", 8080),
        ("http://[::1]:81/", 81),
    ] {
        assert_eq!(asked(url, &[]).map(|asked| asked.port), Ok(port), "{url}");
    }
    assert_eq!(
        asked("https://Shop.Test", &[]).map(|asked| (asked.host, asked.path)),
        Ok(("shop.test".into(), "/".into()))
    );
}

#[test]
fn user_information_is_not_part_of_the_request() {
    let asked = asked("http://user:secret@shop.test:81/a", &[]).expect("a request");
    assert_eq!(
        (asked.host.as_str(), asked.port, asked.authority.as_str()),
        ("shop.test", 81, "shop.test:81")
    );
    assert_eq!(asked.url, "http://shop.test:81/a");
}

#[test]
fn host_header_overrides_the_url_host() {
    let asked = asked("https://10.0.0.1/a/../b?x=1", &["Host: App.shop.test:443"]).expect("a request");
    assert_eq!((asked.host.as_str(), asked.server_name.as_str()), ("app.shop.test", ""));
    assert_eq!((asked.path.as_str(), asked.query.as_deref()), ("/b", Some("x=1")));
}

#[test]
fn raw_characters_are_encoded_in_the_path_and_kept_in_the_query() {
    for (url, target) in [
        ("http://a/café/<b>?q=up{job=\"é\"}<1#top", "/caf%C3%A9/%3Cb%3E?q=up{job=\"é\"}<1"),
        ("http://a?q=\"/\"", "/?q=\"/\""),
        ("http://a#top", "/"),
    ] {
        assert_eq!(asked(url, &[]).map(|asked| asked.target()).as_deref(), Ok(target));
    }
    assert!(asked("http://a/?b c", &[]).expect_err("a space").contains("percent-encode"));
}

#[test]
fn invalid_urls_and_headers_are_usage_errors() {
    assert!(asked("app.shop.test/", &[]).expect_err("no scheme").contains("http://HOST"));
    assert!(asked("ftp://app.shop.test/", &[]).expect_err("ftp").contains("http:// or https://"));
    assert!(asked("http://app.shop.test:99999/", &[]).expect_err("port").contains("`99999` is not a port"));
    assert!(asked("http://:80/", &[]).expect_err("host").contains("no valid host"));
    assert!("x-version".parse::<Header>().is_err());
    assert!("a b: c".parse::<Header>().is_err());
}
