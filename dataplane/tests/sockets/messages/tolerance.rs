//! Messages that break the grammar of HTTP/1 in harmless ways, and that nginx passes on.

use postern_dataplane_support::blocking::{Answer, echo, gateway_with};

/// Returns what a client gets for a response, and how many connections two requests take.
fn through_gateway(response: String) -> (Answer, usize) {
    let (gateway, backend) = gateway_with(move |mut peer| {
        while peer.request().is_some() {
            peer.send(&response);
        }
    });
    let [answer, _] = [(); 2].map(|()| gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
    (answer, backend.connections())
}

#[test]
fn response_head_with_harmless_faults_is_repaired_and_ends_its_connection() {
    for (head, line, value) in [
        ("HTTP/1.1  200  OK\r\nX: a", "HTTP/1.1 200 OK", "a"),
        ("HTTP/1.2 200 OK\r\nX: a", "HTTP/1.1 200 OK", "a"),
        ("HTTP/2.0 200 OK\r\nX: a", "HTTP/1.1 200 OK", "a"),
        ("HTTP/1.1 401.2 Denied\r\nX: a", "HTTP/1.1 401 Denied", "a"),
        ("HTTP/1.1 200 O\x01K\r\nX: a", "HTTP/1.1 200 O K", "a"),
        ("HTTP/1.1 200 OK\r\nX: a\x01b\x7f", "HTTP/1.1 200 OK", "a b"),
        ("HTTP/1.1 200 OK\r\nOdd(1)/2: b\r\nOdd\u{e9}: c\r\nOdd\r\nX: a", "HTTP/1.1 200 OK", "a"),
    ] {
        let (answer, connections) = through_gateway(format!("{head}\r\nContent-Length: 2\r\n\r\nok"));
        assert_eq!((answer.head.lines().next(), answer.header("x")), (Some(line), Some(value)), "{head:?}");
        assert_eq!((&*answer.body, answer.head.contains("odd"), connections), ("ok", false, 2), "{head:?}");
    }
}

#[test]
fn response_head_that_could_mean_something_else_is_not_repaired() {
    for header in [
        "X: a\rSet-Cookie: b",
        "X: a\0",
        "Transfer-Encoding\x0b: chunked",
        "Transfer Encoding: chunked",
        "Odd(1): a\r\n folded",
        "Odd(1): a\r\nContent-Length: 3",
    ] {
        let (answer, _) =
            through_gateway(format!("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n{header}\r\n\r\nok"));
        assert_eq!(answer.status, 502, "{header:?}");
    }
}

#[test]
fn identity_coding_and_spaces_behind_a_chunk_size_are_accepted() {
    for rest in [
        "Transfer-Encoding: identity\r\nContent-Length: 2\r\n\r\nok",
        "Transfer-Encoding: chunked\r\n\r\n2   \r\nok\r\n0 \r\n\r\n",
    ] {
        let (answer, _) = through_gateway(format!("HTTP/1.1 200 OK\r\n{rest}"));
        assert_eq!((answer.status, &*answer.body, answer.whole), (200, "ok", true), "{rest:?}");
    }
    let (gateway, backend) = echo();
    gateway.ask("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2 \t\r\nok\r\n0\r\n\r\n");
    assert_eq!(backend.received()[0].body, b"ok");
}
