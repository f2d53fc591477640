//! Lines of responses that came from a cache, and so have no endpoint.

use postern_support::folder::Folder;

use super::{TO_API, TO_NEXT, expect, route, shop};

pub(super) const OF_POSTERN: &str = r#"{"time":"2026-03-05T10:00:00.000Z","http.request.method":"GET","url.scheme":"http",
"server.address":"shop.test","server.port":80,"url.path":"/a","network.protocol.version":"1.1","http.response.status_code":200,
"http.request.body.size":0,"client.address":"203.0.113.9","listener":"http","route":"HTTPRoute/shop/a","rule":0,
"backend":"shop/api:80","cache":"hit","duration":0.001}"#;

#[test]
fn hit_counts_as_a_response_of_its_backend() {
    let format = "--log-format '$scheme $host $request_method $request_uri $status $proxy_upstream_name $upstream_addr $upstream_cache_status'";
    let (same, moved) = (shop(&[route("a", "", TO_API)]), shop(&[route("a", "", TO_NEXT)]));
    let of_postern = OF_POSTERN.replace('\n', "") + "\n";
    for (log, format) in
        [(of_postern.as_str(), ""), ("http shop.test GET /a 200 shop-api-80 - HIT\n", format)]
    {
        let files = [("same.yaml", same.as_str()), ("moved.yaml", moved.as_str()), ("log", log)];
        let folder = Folder::with("replay-hits", &files);
        expect(&folder, &format!("replay log -f same.yaml {format}"), 0, &[]);
        expect(
            &folder,
            &format!("replay log -f moved.yaml {format}"),
            1,
            &["went to shop", "would go to shop/next:80"],
        );
    }
}

#[test]
fn background_fetch_is_no_request() {
    let hit = OF_POSTERN.replace('\n', "") + "\n";
    let fetch =
        hit.replace(r#""hit""#, r#""background","endpoint":"10.0.0.1:80""#).replace("api:80", "next:80");
    let (same, log) = (shop(&[route("a", "", TO_API)]), hit + &fetch);
    let folder = Folder::with("replay-background", &[("same.yaml", same.as_str()), ("log", log.as_str())]);
    expect(&folder, "replay log -f same.yaml", 0, &[]);
}
