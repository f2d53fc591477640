//! With the switch, an upload without a length reaches its backend with one, or not at all.

use std::{fs, thread};

use postern_dataplane_support::blocking::{Backend, Client};

use super::super::ingress;
use super::{DROP_IN, Running, Site};

const MIB: usize = 1 << 20;

/// Serves `app.test`, whose backend responds to its first `failures` requests with 503. The pod has memory for 2 MiB of bodies.
fn serve(name: &str, annotations: &[(&str, &str)], failures: usize) -> (Running, Backend) {
    let (site, backend) = site(annotations, failures);
    (site.serve(name, DROP_IN), backend)
}

/// Does the same for a pod that may store so many bytes, and has a folder for files.
fn serve_with_storage(name: &str, limit: usize) -> (Running, Backend) {
    let (mut site, backend) = site(&[("proxy-body-size", "0")], 0);
    site.variables.push(("POSTERN_STORAGE_LIMIT", limit.to_string()));
    let running = site.serve(name, DROP_IN);
    fs::create_dir(running.folder.0.join("tmp")).expect("writable");
    (running, backend)
}

fn site(annotations: &[(&str, &str)], failures: usize) -> (Site, Backend) {
    let backend = Backend::start(move |mut peer| {
        if peer.request().is_some() {
            let status = if peer.number > failures { 200 } else { 503 };
            peer.send(format!("HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"));
        }
    });
    let mut site = Site::new("", "bufferedBodies: {total: 4Mi}");
    site.endpoint(backend.address());
    site.add(&ingress("app", annotations));
    (site, backend)
}

/// Returns bytes in which no block can stand for another.
fn body(length: usize) -> Vec<u8> {
    (0..).flat_map(u32::to_be_bytes).take(length).collect()
}

/// Sends a body without its end.
fn begin(running: &Running, body: &[u8]) -> Client {
    let mut client = Client::connect(running.http);
    client.send("PUT / HTTP/1.1\r\nHost: app.test\r\nTransfer-Encoding: chunked\r\n\r\n");
    for chunk in body.chunks(100_000) {
        client.send([format!("{:x}\r\n", chunk.len()).as_bytes(), chunk, b"\r\n"].concat());
    }
    client
}

fn upload(running: &Running, body: &[u8]) -> u16 {
    let mut client = begin(running, body);
    client.send("0\r\n\r\n");
    client.answer().status
}

#[test]
fn upload_beyond_the_memory_gets_its_length_also_in_a_retry_and_leaves_no_file() {
    let annotations = [("proxy-body-size", "0"), ("proxy-next-upstream", "error http_503")];
    let (running, backend) = serve("spooled", &annotations, 1);
    let folder = running.folder.0.join("tmp");
    fs::create_dir(&folder).expect("writable");
    let body = body(5 * MIB + 1);
    assert_eq!(upload(&running, &body), 200);
    for received in backend.await_received(2) {
        assert_eq!(received.header("Content-Length"), [body.len().to_string()]);
        assert!(received.body == body);
    }
    assert_eq!(fs::read_dir(folder).expect("readable").count(), 0);
}

#[test]
fn spooled_upload_has_the_limit_of_its_ingress() {
    let (running, backend) = serve("spool-limit", &[("proxy-body-size", "3m")], 0);
    fs::create_dir(running.folder.0.join("tmp")).expect("writable");
    assert_eq!((upload(&running, &body(3 * MIB + 1)), backend.connections()), (413, 0));
    assert_eq!(upload(&running, &body(3 * MIB)), 200);
}

#[test]
fn without_room_on_a_disk_only_uploads_that_fit_into_memory_pass() {
    let (mut running, backend) = serve("no-spool", &[("proxy-body-size", "0")], 0);
    assert_eq!((upload(&running, &body(2 * MIB + 1)), backend.connections()), (503, 0));
    running.server.says("cannot spool a request body");
    assert_eq!(upload(&running, &body(2 * MIB)), 200);
    assert_eq!(backend.received()[0].header("Content-Length"), [(2 * MIB).to_string()]);
}

#[test]
fn memory_stands_in_for_a_volume_without_room() {
    let (mut running, _backend) = serve_with_storage("spool-full", MIB);
    assert_eq!(upload(&running, &body(2 * MIB)), 200);
    running.server.says("the volume has too little free space");
}

#[test]
fn upload_that_loses_its_room_gets_503_and_a_warning() {
    let (mut running, _backend) = serve_with_storage("spool-displaced", 24 * MIB);
    let (mut large, small) = (begin(&running, &body(8 * MIB)), body(2 * MIB));
    let refused = thread::spawn(move || large.answer().status);
    // The end of the large one may still be on its way.
    while !refused.is_finished() {
        assert_eq!(upload(&running, &small), 200);
    }
    assert_eq!(refused.join().expect("a response"), 503);
    running.server.says("other bodies need its room on the volume");
}

#[test]
fn upload_without_buffering_is_streamed() {
    let (running, backend) =
        serve("streamed", &[("proxy-body-size", "0"), ("proxy-request-buffering", "off")], 0);
    assert_eq!(upload(&running, &body(3 * MIB)), 200);
    assert_eq!(backend.received()[0].header("Transfer-Encoding"), ["chunked"]);
}
