//! A minimal HTTP/1.1 client over any stream: one request per connection.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// A response.
#[derive(Debug)]
pub struct Response {
    /// The status code.
    pub status: u16,
    /// Names are in lower case.
    pub headers: Vec<(String, String)>,
    /// The body without its framing.
    pub body: String,
    /// The same for a body that is not text.
    pub bytes: Vec<u8>,
}

impl Response {
    /// Returns the value of a header, or an empty string.
    pub fn header(&self, name: &str) -> &str {
        self.headers.iter().find(|(header, _)| header == name).map_or("", |(_, value)| value)
    }

    /// Parses the request that the echo backend received.
    pub fn echo(&self) -> serde_json::Value {
        serde_json::from_str(&self.body).unwrap_or_else(|error| panic!("{error} in {self:?}"))
    }

    /// Returns the name of the echo backend, or an empty string if none responded.
    pub fn backend(&self) -> String {
        let echo = serde_json::from_str::<serde_json::Value>(&self.body).unwrap_or_default();
        echo["backend"].as_str().unwrap_or_default().to_owned()
    }
}

/// Sends GET over TCP; `headers` are whole lines.
pub fn get(address: SocketAddr, host: &str, path: &str, headers: &[&str]) -> Response {
    try_get(address, host, path, headers)
        .unwrap_or_else(|error| panic!("GET {host}{path} at {address}: {error}"))
}

/// Sends GET over TCP, and fails if there is no response.
pub fn try_get(address: SocketAddr, host: &str, path: &str, headers: &[&str]) -> io::Result<Response> {
    exchange(connect(address)?, host, path, headers)
}

/// Sends POST with JSON over TCP.
pub fn post(address: SocketAddr, host: &str, path: &str, headers: &[&str], json: &str) -> Response {
    let headers = [headers, &["content-type: application/json"]].concat();
    let response = connect(address).and_then(|stream| send(stream, "POST", host, path, &headers, json));
    response.unwrap_or_else(|error| panic!("POST {host}{path} at {address}: {error}"))
}

/// Opens a connection with timeouts.
pub fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&address, Duration::from_secs(5))?;
    stream.set_read_timeout(Some(Duration::from_secs(10)))?;
    Ok(stream)
}

/// Sends GET over any stream.
pub fn exchange(stream: impl Read + Write, host: &str, path: &str, headers: &[&str]) -> io::Result<Response> {
    send(stream, "GET", host, path, headers, "")
}

/// Sends any request over any stream. A GET must have no body.
pub fn send(
    mut stream: impl Read + Write,
    method: &str,
    host: &str,
    path: &str,
    headers: &[&str],
    body: &str,
) -> io::Result<Response> {
    let mut extra: String = headers.iter().map(|line| format!("{line}\r\n")).collect();
    extra.extend((method != "GET").then(|| format!("content-length: {}\r\n", body.len())));
    let request =
        format!("{method} {path} HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n{extra}\r\n{body}");
    stream.write_all(request.as_bytes())?;
    read(&mut BufReader::new(stream))
}

fn read(stream: &mut impl BufRead) -> io::Result<Response> {
    let invalid = |what: &str| io::Error::new(io::ErrorKind::InvalidData, what.to_owned());
    let status = line(stream)?;
    let status =
        status.split(' ').nth(1).and_then(|code| code.parse().ok()).ok_or_else(|| invalid(&status))?;
    let mut headers = Vec::new();
    loop {
        let line = line(stream)?;
        if line.is_empty() {
            break;
        }
        let (name, value) = line.split_once(':').ok_or_else(|| invalid(&line))?;
        headers.push((name.to_ascii_lowercase(), value.trim().to_owned()));
    }
    let response = Response { status, headers, body: String::new(), bytes: Vec::new() };
    let mut body = Vec::new();
    if response.header("transfer-encoding") == "chunked" {
        loop {
            let size = line(stream)?;
            let size = u64::from_str_radix(&size, 16).map_err(|_| invalid(&size))?;
            stream.by_ref().take(size).read_to_end(&mut body)?;
            line(stream)?;
            if size == 0 {
                break;
            }
        }
    } else if let Ok(length) = response.header("content-length").parse() {
        stream.take(length).read_to_end(&mut body)?;
    } else {
        stream.read_to_end(&mut body)?;
    }
    Ok(Response { body: String::from_utf8_lossy(&body).into_owned(), bytes: body, ..response })
}

fn line(stream: &mut impl BufRead) -> io::Result<String> {
    let mut line = String::new();
    if stream.read_line(&mut line)? == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(line.trim_end().to_owned())
}
