//! The format of cookies, and the bounds of what a login keeps.

use std::time::Duration;

use http::{Method, header};
use postern_config::Scheme;
use serde_json::json;

use super::refresh::{MAX_KEPT, MAX_REFRESHES};
use super::*;
use crate::codec::RequestHeader;

/// Cookies in the format of 0.3.0, with a field that a later release might add. Never change them.
const STORED: [&str; 4] = [
    "__Host-postern-login-8c221d4250da-0=3.AQABAgMEBQYHCAkKCwwNDg8QERITFBUWF-9l98Zm3-pAEgjRuuA5tdD9YuM-QFKhxf1L60aBh27rSKQ_DpY0iFL_",
    "__Host-postern-login-8c221d4250da-1=GTQblSjnUErHLxt6ei5axU0deX9oJ-sxX-PObVzuuIRAm_vELtZvbdRUvM8mRjD1IFhgV0Ga_3gLvZQZqv8w37D3-f",
    "__Host-postern-login-8c221d4250da-2=Nk_PnnZFotR304v4rexjs3jmqXkAfCqp05522ZmPsYdbJwJk9ZNrJcOB5g5pq6P-0Nf7pEQWWeO-zbX-unP4MTJw",
    "__Host-postern-login-8c221d4250da-seen=AR4fICEiIyQlJicoKSorLC0uLzAxMjM0NUonhaXyGzqmeEnt5qhjaMe2WGaUZGYM0A",
];

fn session(id: u64, weight: usize) -> Session {
    let fields = json!({
        "id": id, "began": 0, "issued": 0, "expires": 1000, "claims": {}, "refresh_token": "r",
        "needs_mark": true, "provider": 0, "user_info": "unasked",
    });
    Session { weight, ..serde_json::from_value(fields).expect("a session") }
}

#[test]
fn login_opens_the_cookies_of_the_previous_release() {
    let settings = json!({
        "provider": { "issuer": "https://id.example", "backend": "shop/id:80" }, "clientId": "shop",
        "scopes": ["openid", "email"], "parameters": [["prompt", "login"]], "forwards": "access",
        "callbackPath": "/a", "logoutPath": "/b", "session": { "ttl": 1, "idle": 1, "keys": [vec![7; 32]] },
    });
    let settings = serde_json::from_value(settings).expect("settings");
    let login = Login::new("shop/login", &settings, &Providers::default()).expect("a login");
    let mut head = RequestHeader::build(Method::GET, b"/", None).expect("a request");
    head.append_header(header::COOKIE, STORED.join("; ")).expect("a header");
    let jar = Jar::take(&mut head, |it| it == owner("shop/login").as_bytes()).expect("cookies");
    let visit = |scheme| Visit::new(&head, jar.clone(), scheme, Arc::default(), 65536, Arc::default());
    let opened = login.open(&visit(Scheme::Https)).expect("a session");
    let it = &opened.session;
    assert_eq!([it.id, it.began, it.issued, it.expires, opened.seen], [1, 2, 3, 4, 5]);
    let tokens = [&it.refresh_token, &it.id_token, &it.access_token].map(Option::as_deref);
    assert_eq!((it.claims.subject(), tokens), ("alice", ["r", "i", "a"].map(Some)));
    assert!(login.open(&visit(Scheme::Http)).is_none());
}

#[test]
fn login_session_inflates_only_to_its_limit() {
    for (length, is_read) in [(100_000, true), (200_000, false)] {
        let large = Session { id_token: Some("a".repeat(length)), ..session(1, 0) };
        let packed = zstd::bulk::compress(&serde_json::to_vec(&large).expect("JSON"), 1).expect("memory");
        assert_eq!([large.pack().is_ok(), Session::unpack(&packed).is_some()], [is_read; 2]);
    }
}

#[test]
fn login_session_is_weighed_by_the_memory_of_its_claims() {
    let with = |count| {
        let claims = serde_json::Map::from_iter([("a".into(), vec![json!({ "": 0 }); count].into())]);
        let session = Session { claims: Arc::new(Claims::of_token(claims)), ..session(1, 0) };
        Session::unpack(&session.pack().expect("it is short enough")).map(|it| it.weight)
    };
    assert!(with(100).is_some_and(|weight| weight > 50_000));
    assert_eq!(with(17_000), None);
}

#[tokio::test]
async fn login_stops_refreshing_a_session_that_does_not_advance() {
    let settings = json!({
        "provider": { "issuer": "https://id.example", "backend": "shop/id:80" }, "clientId": "shop", "scopes": ["openid"],
        "callbackPath": "/a", "logoutPath": "/b", "session": { "ttl": 1 },
    });
    let settings = serde_json::from_value(settings).expect("settings");
    let login = Arc::new(Login::new("shop/login", &settings, &Providers::default()).expect("a login"));
    let stuck = Arc::new(Session { issued: u64::MAX, expires: u64::MAX, ..session(1, 0) });
    let flight = login.refreshes.join(&stuck, || std::future::ready(Ok(Arc::clone(&stuck))));
    assert!(flight.expect("room").outcome(|| false).await.is_ok());
    let began = std::time::Instant::now();
    assert!(
        login.refreshed(stuck, &Arc::default()).await.is_ok() && began.elapsed() < Duration::from_secs(10)
    );
}

#[test]
fn data_planes_refresh_a_login_at_different_times_before_it_expires() {
    let due = |_| {
        let (refreshes, session) = (Refreshes::new(), session(1, 0));
        (0..1000).find(|now| refreshes.is_due(&session, *now)).expect("a time")
    };
    let times = std::collections::BTreeSet::from_iter((0..50).map(due));
    assert!(times.len() > 25 && times.iter().all(|it| (600..900).contains(it)), "{times:?}");
}

#[tokio::test(start_paused = true)]
async fn refreshes_of_a_login_are_bounded_and_a_valid_session_waits_briefly() {
    let refreshes = Arc::new(Refreshes::new());
    let join = |id| refreshes.join(&session(id as u64, 0), std::future::pending);
    assert!((0..MAX_REFRESHES).all(|id| join(id).is_some()) && join(MAX_REFRESHES).is_none());
    let began = tokio::time::Instant::now();
    for _ in 0..2 {
        assert!(join(0).expect("it is in progress").outcome(|| true).await.is_err());
    }
    assert_eq!(began.elapsed().as_secs(), 2);
}

#[tokio::test(start_paused = true)]
async fn refresh_of_a_login_is_kept_for_its_grace_even_without_room() {
    for (weight, grace) in [(0, 60), (MAX_KEPT, 10)] {
        let refreshes = Arc::new(Refreshes::new());
        let join = |id| refreshes.join(&session(id, 0), || async move { Ok(Arc::new(session(id, weight))) });
        assert!(join(1).expect("room").outcome(|| false).await.is_ok());
        tokio::time::advance(Duration::from_secs(grace - 1)).await;
        assert!(join(1).expect("it is kept").has_ended());
        assert_eq!(join(2).is_some(), weight == 0);
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(!join(1).expect("room").has_ended());
    }
}
