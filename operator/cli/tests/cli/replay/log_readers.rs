//! Reads the lines of each proxy, and damaged files. nginx and Traefik 3.7 wrote the lines from 127.0.0.1 in `log_lines.txt`.

use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;
use postern_explain::logs::{FormatError, Line, Logged, MAX_LINE, Parser, Reader, Unreadable};

const LINES: &str = include_str!("log_lines.txt");

fn request(path: &str) -> String {
    format!(r#"192.0.2.1 - - [31/Dec/2026:01:00:55 +0000] "GET {path} HTTP/1.1" 200 0 "-" "-""#)
}

/// Returns the number and the path of each line, and then the failure.
fn read(file: &[u8]) -> Vec<String> {
    let (parser, mut seen) = (Parser::default(), Vec::new());
    let mut reader = Reader::new(Box::new(file), &parser);
    while let Some((number, line)) = reader.next_line() {
        seen.push(match line {
            Line::Request(record) => format!("{number} {}", record.path),
            other => format!("{number} {other:?}"),
        });
    }
    seen.extend(reader.failure().map(ToString::to_string));
    seen
}

fn gzip(text: &str, level: Compression) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish()).expect("memory is writable")
}

#[test]
fn each_format_has_its_fields() {
    let (parser, path) = (Parser::default(), "tests/cli/replay/log_records.txt");
    let known = |line: &str| {
        let all = format!("{:?}", parser.parse(line.as_bytes()))
            .replace("Request(Record { ", "")
            .replace(" })", "");
        let fields =
            all.split(", ").filter(|field| !field.ends_with(": None") && !field.ends_with(": Unknown"));
        Vec::from_iter(fields).join(", ") + "\n"
    };
    let records = String::from_iter(LINES.lines().map(known));
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(path, &records).expect("writable");
    }
    assert_eq!(records, std::fs::read_to_string(path).expect("readable"));
}

#[test]
fn custom_formats_are_read() {
    for (format, line) in [
        (
            r#"{"u":"$scheme://$host$request_uri","a":"$http_user_agent","s":$status,"x":"$http_x_beta"}"#,
            r#"{"u":"http://shop.test/a%20b?x=\"","a":"\",\"s\":500\\","s":200,"x":""}"#,
        ),
        (
            "$time_local $request $upstream_addr $status $http_host $http_x_beta",
            r"31/Dec/2026:01:00:55 +0000 GET /a%20b?x=\x22 HTTP/1.1 a:1, b:2 : c:3 200 shop.test:80 -",
        ),
        (
            r"$time_iso8601 $host\t$uri$is_args$args\t$status|$pid$pipe|$http_x_beta",
            "2026-12-31T01:00:55+00:00 shop.test\t/a b?x=\\x22\t200|7.|-",
        ),
    ] {
        let parser = Parser::new(Some(format)).expect(format);
        let mut reader = Reader::new(Box::new(line.as_bytes()), &parser);
        let Some((1, Line::Request(record))) = reader.next_line() else { panic!("{format}") };
        assert_eq!(
            (record.host.as_deref(), &*record.path, record.status),
            (Some("shop.test"), "/a%20b", Some(200))
        );
        assert_eq!(record.query, Logged::Value("x=\"".into()));
        assert_eq!([record.header("X-Beta"), record.header("x-other")], [Logged::Absent, Logged::Unknown]);
    }
    for format in ["", "$status", "$pid$request"] {
        assert_eq!(Parser::new(Some(format)).err(), Some(FormatError::NoPath));
    }
}

#[test]
fn prefixes_are_removed_and_split_lines_are_joined() {
    let (line, time) = (request("/a"), "2026-12-31T01:00:55.123456789Z");
    let (start, end) = line.split_at(30);
    let docker = |text: &str| format!(r#"{{"log":{text:?},"stream":"stdout","time":"{time}"}}"#);
    let file = [
        format!("\u{feff}[pod/nginx-1/controller] {time} {line}\r"),
        format!("{time} stdout P {start}"),
        format!("{time} stderr F I1231 a message"),
        format!("{time} stdout F {end}"),
        docker(start),
        docker(&format!("{end}\r\n")),
        format!("{time} stdout P {line}"),
    ];
    assert_eq!(read(file.join("\n").as_bytes()), ["1 /a", "3 Other", "4 /a", "6 /a", "7 Unreadable(Format)"]);
}

#[test]
fn an_overlong_line_is_reported_and_the_rest_is_read() {
    let piece = format!("2026-12-31T01:00:55Z stdout P {}\n", "a".repeat(MAX_LINE / 2));
    let file = format!(
        "{}\n{}2026-12-31T01:00:55Z stdout F a\n{}",
        request(&"/a".repeat(MAX_LINE)),
        piece.repeat(4),
        request("/b")
    );
    for file in [gzip(&file, Compression::fast()), file.into_bytes()] {
        assert_eq!(read(&file), ["1 Unreadable(TooLong)", "6 Unreadable(TooLong)", "7 /b"]);
    }
}

#[test]
fn an_archive_is_read_up_to_its_damage() {
    let whole = gzip(&format!("{}\n{}\n", request("/a"), request("/b")), Compression::none());
    assert_eq!(read(&whole.repeat(2)), ["1 /a", "2 /b", "3 /a", "4 /b"]);
    assert_eq!(read(&whole[..whole.len() - 30]), ["1 /a", "2 Unreadable(Format)", "the archive is cut off"]);
    for length in 2..whole.len() {
        assert_eq!(read(&whole[..length]).pop().as_deref(), Some("the archive is cut off"));
    }
    assert_eq!(read(&[&whole[..], &b"garbage"[..]].concat()), ["1 /a", "2 /b", "the archive is damaged"]);
    assert_eq!(read(b"BZh91AY"), ["it is compressed with bzip2: pipe it through `bzip2 -dc`"]);
    assert!(read(b"").is_empty());
}

#[test]
fn the_start_of_a_line_never_has_other_values_than_the_whole() {
    let parser = Parser::default();
    for line in LINES.lines().filter(|line| !line.starts_with("url.path")).map(str::as_bytes) {
        let Line::Request(whole) = parser.parse(line) else { continue };
        for length in 1..line.len() {
            match parser.parse(&line[..length]) {
                Line::Request(start) => assert_eq!((&start.path, start.status), (&whole.path, whole.status)),
                other => assert_eq!(other, Line::Unreadable(Unreadable::Format)),
            }
        }
    }
}

#[test]
fn wrappers_of_collectors_are_removed() {
    let json = r#"{"url.path":"/a","http.request.method":"GET"}"#;
    for line in [&request("/a"), json] {
        for wrapped in [
            format!(r#"2026-12-31T01:00:55+01:00 {{app="nginx", odd="}}"}}   {line}"#),
            format!("2026-12-31T01:00:55Z {{}} 2026-12-31T01:00:55.1Z stdout F {line}"),
            format!(r#"{{"labels":{{"app":"nginx"}},"line":{line:?},"timestamp":"2026-12-31T01:00:55Z"}}"#),
            format!(
                r#"{{"date":1798678855.1,"level":"info","log":{line:?},"kubernetes":{{"pod_name":"a"}}}}"#
            ),
            format!(r#"{{"log":{line:?},"stream":"stdout","kubernetes":{{"pod_name":"a"}}}}"#),
            format!(r#"kube.nginx: [1798678855.1, {{"stream":"stdout","message":{line:?}}}]"#),
            format!("nginx-7d9 controller {line}"),
            format!("proxy-1  | {line}"),
            format!("Dec 31 01:00:55 edge postern[71]: {line}"),
        ] {
            assert_eq!(read(format!("{wrapped}\n{wrapped}").as_bytes()), ["1 /a", "2 /a"], "{wrapped}");
        }
    }
    assert_eq!(read(br#"proxy-1  | {"level":"info","message":"started"}"#), ["1 Other"]);
    assert_eq!(read(b"http://127.0.0.1:8080  cafe/web http  cafe.localhost  (2 routes)"), ["1 Other"]);
    // A client has written this JSON.
    assert_eq!(read(format!(r#"192.0.2.1 "GET /b" {json}"#).as_bytes()), ["1 Unreadable(Format)"]);
}

#[test]
fn no_line_swallows_the_next() {
    let line = request("/a") + " 90 0.004 [shop-api-80] [] 10.1.0.7:8080 5 0.004 200 a0";
    assert_eq!(read(format!("{line}\r{line}\r\n\n{line}\r").as_bytes()), ["1 /a", "2 /a", "3 Other", "4 /a"]);
    assert_eq!(read(line.repeat(2).as_bytes()), ["1 Unreadable(Format)"]);
    assert_eq!(read(format!("{line} a further field").as_bytes()), ["1 /a"]);
}
