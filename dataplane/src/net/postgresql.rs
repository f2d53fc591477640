//! What PostgreSQL sends in cleartext before a TLS handshake, towards clients and towards servers.
//!
//! Nothing is read ahead: whatever follows a request belongs to the handshake, so nobody can slip cleartext into the session.

use std::io;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// How a client begins.
#[derive(Debug)]
pub(crate) enum Greeting {
    /// With anything but a message of PostgreSQL, such as a ClientHello. Nothing was read.
    Other,
    /// It has asked for TLS and was told to go on, so its ClientHello follows.
    SslRequest,
    /// With a CancelRequest, which has these bytes.
    Cancel(Vec<u8>),
    /// With a session in cleartext, as with `sslmode=disable`.
    Cleartext,
}

/// The codes of requests, each of which follows the length of its message.
const CANCEL_REQUEST: u32 = 80_877_102;
const SSL_REQUEST: u32 = 80_877_103;
const GSSENC_REQUEST: u32 = 80_877_104;
/// The length of a message without a body.
const EMPTY: u32 = 8;
/// The lengths of a CancelRequest, whose key has 4 to 256 bytes.
const CANCEL_LENGTHS: std::ops::RangeInclusive<u32> = 16..=268;

/// Reads what a client sends first, and responds until it is clear how the connection goes on.
///
/// Fails if the client disconnects, or sends a message that is not valid there.
pub(crate) async fn greet(tcp: &mut TcpStream) -> io::Result<Greeting> {
    // A message begins with its length in four bytes, and is short. No TLS record begins with a zero.
    let mut first = [0];
    if tcp.peek(&mut first).await? == 0 || first != [0] {
        return Ok(Greeting::Other);
    }
    let mut has_declined = false;
    loop {
        let head = tcp.read_u64().await?;
        match ((head >> 32) as u32, head as u32) {
            (EMPTY, SSL_REQUEST) => return tcp.write_all(b"S").await.map(|()| Greeting::SslRequest),
            // libpq asks for GSSAPI encryption first if its user has a Kerberos ticket.
            (EMPTY, GSSENC_REQUEST) if !has_declined => {
                has_declined = true;
                tcp.write_all(b"N").await?;
            }
            (length, CANCEL_REQUEST) if CANCEL_LENGTHS.contains(&length) => {
                let mut request = head.to_be_bytes().to_vec();
                request.resize(length as usize, 0);
                tcp.read_exact(&mut request[EMPTY as usize..]).await?;
                return Ok(Greeting::Cancel(request));
            }
            (_, version) if version >> 16 == 3 => return Ok(Greeting::Cleartext),
            _ => return Err(io::Error::new(io::ErrorKind::InvalidData, "neither TLS nor PostgreSQL")),
        }
    }
}

/// Returns the ErrorResponse for a client that begins a session in cleartext. Its code is that of a server whose `pg_hba.conf`
/// requires TLS, so that `sslmode=allow` tries again with TLS.
pub(crate) fn tls_required() -> Vec<u8> {
    const FIELDS: &[u8] =
        b"SFATAL\0VFATAL\0C28000\0Mthe gateway selects the database server by the TLS server name\0\
        HConnect with sslmode=require or stricter, to a hostname that has a route.\0\0";
    [b"E", &(FIELDS.len() as u32 + 4).to_be_bytes()[..], FIELDS].concat()
}

/// Asks a server for TLS. Returns whether it agrees, in which case the ClientHello has to follow.
pub(crate) async fn request_tls(tcp: &mut TcpStream) -> io::Result<bool> {
    tcp.write_u64((u64::from(EMPTY) << 32) | u64::from(SSL_REQUEST)).await?;
    Ok(tcp.read_u8().await? == b'S')
}
