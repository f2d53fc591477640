//! Responses that are personal, although they do not say `private`.

use super::{FRESH, STORED, Scene, last, status};
use crate::traffic::get;

#[test]
fn personal_responses_are_not_stored() {
    let scene = Scene::new();
    let cases = [
        ("x-amzn-oidc-identity: ada", ""),
        ("cf-access-jwt-assertion: ada", FRESH),
        ("remote-user: ada", ""),
        ("x_api_key: ada", FRESH),
        ("authorization: Bearer ada", "cache-control: s-maxage=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: s-maxage=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: max-age=0\r\ncache-control: max-age=600\r\n"),
        ("x-user: ada", "cache-control: must-revalidate max-age=0\r\n"),
        ("x-user: ada", "cache-control: max-age=60 no-cache, stale-while-revalidate=60\r\n"),
    ];
    for (index, (asked, answered)) in cases.into_iter().enumerate() {
        let request = get(&format!("/{index}"), &format!("{asked}\r\n"));
        let answer = scene.exchange(&request, &last(200, answered, "ada"));
        assert_ne!(status(&answer), STORED, "{asked} {answered}");
        assert_eq!(scene.exchange(&request, &last(200, answered, "eve")).body, "eve");
    }
}

#[test]
fn other_spellings_of_a_varied_header_are_variants_of_their_own() {
    let (scene, varied) = (Scene::new(), format!("{FRESH}vary: x-user\r\n"));
    for (lines, body) in [("x_user: ada\r\n", "one"), ("", "two"), ("x-user: ada\r\n", "three")] {
        assert_eq!(scene.exchange(&get("/", lines), &last(200, &varied, body)).body, body);
    }
}
