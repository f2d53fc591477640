//! The sample requests that reports show.

use http::{HeaderMap, HeaderName, HeaderValue, Method};
use postern_compare::SampleRequest;
use postern_config::Scheme;
use postern_explain::describe::sample::Sample;

fn curl(method: Method, path: &str, query: Option<&str>, headers: &[(&'static str, &'static str)]) -> String {
    let line = |(name, value): &(&'static str, &'static str)| {
        (HeaderName::from_static(name), HeaderValue::from_static(value))
    };
    let request = SampleRequest {
        port: 8080.into(),
        host: "shop.test".into(),
        path: path.into(),
        query: query.map(Into::into),
        method,
        headers: HeaderMap::from_iter(headers.iter().map(line)),
    };
    Sample::new(&request, Scheme::Http).curl()
}

#[test]
fn request_is_a_curl_command() {
    assert_eq!(curl(Method::GET, "/menu", None, &[]), "curl http://shop.test:8080/menu");
    assert_eq!(
        curl(Method::POST, "/it's", Some("a=b&c=d"), &[("x-beta", "yes please"), ("x-none", "")]),
        r"curl -X POST -H 'x-beta: yes please' -H 'x-none;' 'http://shop.test:8080/it'\''s?a=b&c=d'"
    );
    assert_eq!(curl(Method::HEAD, "/[a]", None, &[]), "curl -I -g 'http://shop.test:8080/[a]'");
}
