//! HTTP/2 in raw frames, for what no library sends.

/// The client's connection preface (RFC 9113 section 3.4), before its first SETTINGS.
pub const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// The type of a DATA frame.
pub const DATA: u8 = 0;
/// The type of a HEADERS frame.
pub const HEADERS: u8 = 1;
/// The type of a RST_STREAM frame.
pub const RST_STREAM: u8 = 3;
/// The type of a SETTINGS frame.
pub const SETTINGS: u8 = 4;
/// The type of a WINDOW_UPDATE frame.
pub const WINDOW_UPDATE: u8 = 8;
/// The flag that ends a header block.
pub const END_HEADERS: u8 = 0x4;
/// The flags that end both a header block and its stream.
pub const END_STREAM_AND_HEADERS: u8 = 0x5;

/// `:method: GET` in the static table of HPACK.
pub const GET: u8 = 0x82;
/// `:method: POST` in the static table.
pub const POST: u8 = 0x83;
/// `:scheme: http` in the static table.
pub const HTTP: u8 = 0x86;
/// `:path: /` in the static table.
pub const ROOT: u8 = 0x84;

/// Encodes a frame.
pub fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let length = u32::try_from(payload.len()).expect("a short frame").to_be_bytes();
    [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat()
}

/// A literal field that enters no table. `name` is an index of the static table or a string.
pub fn literal(name: Result<u8, &str>, value: &[u8]) -> Vec<u8> {
    let string = |text: &[u8]| [&[u8::try_from(text.len()).expect("a short string")], text].concat();
    match name {
        Ok(index) => [vec![index], string(value)].concat(),
        Err(name) => [vec![0], string(name.as_bytes()), string(value)].concat(),
    }
}
