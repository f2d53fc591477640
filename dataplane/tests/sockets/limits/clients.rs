//! How long clients may take, which no rule changes.

use std::io::Write as _;
use std::thread::sleep;
use std::time::Duration;

use postern_dataplane::Settings;
use postern_dataplane_support::blocking::{Backend, rule};
use serde_json::json;
use socket2::SockRef;

use super::{GET, SHORT, SILENCE, gateway, with_long_timeouts};

fn impatient(settings: &mut Settings) {
    settings.limits.client_idle = SHORT;
}

#[test]
fn client_that_stops_sending_is_408_whatever_the_rule_says() {
    let backend = Backend::echo();
    with_long_timeouts(|timeouts| {
        let gateway = gateway(impatient, rule("/", "shop/web:80"), &timeouts, backend.address());
        for rest in ["Content-Length: 10\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n"] {
            assert_eq!(
                gateway.ask(&format!("POST / HTTP/1.1\r\nHost: a\r\n{rest}")).status,
                408,
                "{timeouts}"
            );
        }
    });
}

#[test]
fn client_that_owes_the_rest_of_its_body_is_cut_off_after_an_early_response() {
    let backend = Backend::start(|mut peer| {
        peer.head();
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no");
        sleep(20 * SILENCE);
    });
    with_long_timeouts(|timeouts| {
        let limits = |settings: &mut Settings| settings.limits.client_idle = SILENCE;
        let gateway = gateway(limits, rule("/", "shop/web:80"), &timeouts, backend.address());
        let answer = gateway.ask("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nabc");
        assert_eq!((answer.status, answer.whole), (200, false), "{timeouts}");
    });
}

#[test]
fn client_that_stops_reading_is_cut_off_whatever_the_rule_says() {
    with_long_timeouts(|timeouts| {
        let backend = Backend::start(|mut peer| {
            peer.head();
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n");
            while peer.stream.write_all(&[b'x'; 16 * 1024]).is_ok() {}
        });
        let gateway = gateway(impatient, rule("/", "shop/web:80"), &timeouts, backend.address());
        let mut client = gateway.client();
        client.send(GET);
        backend.await_closed(1);
    });
}

#[test]
fn client_that_leaves_behind_unread_data_ends_a_request_without_a_time_limit() {
    with_long_timeouts(|timeouts| {
        let backend = Backend::start(|mut peer| {
            peer.request();
            peer.stream.set_read_timeout(Some(20 * SILENCE)).expect("a socket");
            peer.closed();
        });
        let gateway = gateway(|_| (), rule("/", "shop/web:80"), &timeouts, backend.address());
        let mut client = gateway.client();
        client.send(GET);
        backend.await_received(1);
        // More than the gateway reads ahead.
        client.send(GET.repeat(1500));
        SockRef::from(&client.stream).set_linger(Some(Duration::ZERO)).expect("a socket");
        drop(client);
        backend.await_closed(1);
    });
}

#[test]
fn keep_alive_is_apart_from_other_timeouts_and_longer_for_trusted_proxies() {
    let backend = Backend::echo();
    for (trusted, is_kept) in [("127.0.0.0/8", true), ("10.0.0.0/8", false)] {
        let limits = |settings: &mut Settings| {
            settings.trusted_proxies = vec![trusted.parse().expect("a network")];
            (settings.limits.keep_alive, settings.limits.client_idle) = (SILENCE, SHORT);
        };
        let gateway = gateway(limits, rule("/", "shop/web:80"), &json!({}), backend.address());
        let mut client = gateway.client();
        client.send(GET);
        assert_eq!(client.answer().status, 200);
        if is_kept {
            sleep(2 * SILENCE);
            client.send(GET);
            assert_eq!(client.answer().status, 200);
        } else {
            assert!(client.is_closed());
        }
    }
}

#[test]
fn short_keep_alive_does_not_close_a_connection_before_its_first_request() {
    let backend = Backend::echo();
    let limits = |settings: &mut Settings| settings.limits.keep_alive = Duration::from_millis(1);
    let gateway = gateway(limits, rule("/", "shop/web:80"), &json!({}), backend.address());
    // An empty line is no request yet, but tells the protocol, as a TLS handshake does.
    for before in ["", "\r\n"] {
        let mut client = gateway.client();
        client.send(before);
        sleep(SHORT);
        client.send(GET);
        assert_eq!(client.answer().status, 200, "after {before:?}");
        assert!(client.is_closed());
    }
}
