//! The tokens that exist, and an API server that reviews them.

use std::collections::BTreeMap;
use std::io;
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use http::{Request, Response};
use http_body_util::{BodyExt, Full};
use kube::client::Body;
use serde_json::{Value, json};
use tokio::sync::watch;

/// Tokens by name, with user, uid, audience and lifetime in seconds.
fn tokens() -> BTreeMap<&'static str, (&'static str, &'static str, &'static str, i64)> {
    let ours = "system:serviceaccount:shop:web-postern";
    BTreeMap::from([
        ("shop", (ours, "shop-web-postern", "postern", 3600)),
        ("shop-for-two-seconds", (ours, "shop-web-postern", "postern", 2)),
        ("shop-by-a-slow-clock", (ours, "shop-web-postern", "postern", 3600)),
        ("bank", ("system:serviceaccount:bank:web-postern", "bank-web-postern", "postern", 3600)),
        ("expired", (ours, "shop-web-postern", "postern", -1)),
        ("for-another-audience", (ours, "shop-web-postern", "https://kubernetes.default.svc", 3600)),
        ("of-a-server-without-audiences", (ours, "shop-web-postern", "", 3600)),
        (
            "another-account-of-the-namespace",
            ("system:serviceaccount:shop:other", "shop-other", "postern", 3600),
        ),
        (
            "same-names-in-another-namespace",
            ("system:serviceaccount:evil:web-postern", "evil-web-postern", "postern", 3600),
        ),
        (
            "account-that-someone-else-made",
            ("system:serviceaccount:shop:default", "shop-default", "postern", 3600),
        ),
        ("account-of-an-earlier-gateway", (ours, "an-earlier-uid", "postern", 3600)),
        ("a-person", ("alice", "shop-web-postern", "postern", 3600)),
    ])
}

/// Returns the token of this name as a JWT. `NAME@POD` is one that is bound to a pod.
pub fn jwt(name: &str) -> String {
    let (name, pod) = name.split_once('@').map_or((name, None), |(name, pod)| (name, Some(pod)));
    let lives = tokens().get(name).map_or(0, |token| token.3);
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is after 1970").as_secs();
    let now = if name.ends_with("slow-clock") { now - 86_400 } else { now };
    let claims = json!({ "sub": name, "pod": pod, "iat": now, "exp": now.saturating_add_signed(lives) });
    format!("e30.{}.signature", URL_SAFE_NO_PAD.encode(claims.to_string()))
}

/// How the API server treats TokenReviews.
#[derive(Clone, Copy, Debug, Default)]
pub enum Reviews {
    #[default]
    Work,
    Fail,
    Hang,
    RefuseAll,
}

/// Answers TokenReviews, and nothing else.
pub fn api_server(reviews: watch::Receiver<Reviews>) -> kube::Client {
    let service = tower::service_fn(move |request| review(request, *reviews.borrow()));
    kube::Client::new(service, "default")
}

async fn review(request: Request<Body>, reviews: Reviews) -> io::Result<Response<Full<bytes::Bytes>>> {
    assert_eq!(request.uri().path(), "/apis/authentication.k8s.io/v1/tokenreviews");
    let body = request.into_body().collect().await.expect("a body").to_bytes();
    let mut review: Value = serde_json::from_slice(&body).expect("JSON");
    review["status"] = match reviews {
        Reviews::Work => answer(&review["spec"]),
        Reviews::Fail => return Err(io::ErrorKind::ConnectionRefused.into()),
        Reviews::Hang => std::future::pending().await,
        Reviews::RefuseAll => answer(&Value::Null),
    };
    Ok(Response::new(Full::new(review.to_string().into())))
}

fn answer(spec: &Value) -> Value {
    let token = spec["token"].as_str().unwrap_or_default();
    let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap_or_default()).unwrap_or_default();
    let claims: Value = serde_json::from_slice(&payload).unwrap_or_default();
    let refused = json!({ "authenticated": false, "error": "invalid bearer token" });
    let tokens = tokens();
    let Some((user, uid, audience, lives)) = tokens.get(claims["sub"].as_str().unwrap_or_default()) else {
        return refused;
    };
    let mut user = json!({ "username": user, "uid": uid, "groups": ["system:serviceaccounts"] });
    if let Some(pod) = claims["pod"].as_str() {
        user["extra"] = json!({ "authentication.kubernetes.io/pod-name": [pod] });
    }
    if audience.is_empty() {
        return json!({ "authenticated": true, "user": user });
    }
    let is_asked = spec["audiences"].as_array().is_some_and(|asked| asked.contains(&json!(audience)));
    if *lives < 0 || !is_asked {
        return refused;
    }
    json!({ "authenticated": true, "user": user, "audiences": [audience] })
}
