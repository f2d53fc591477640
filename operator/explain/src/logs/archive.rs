//! The bytes of a log, decompressed if it is a gzip archive.

use std::io::{self, BufRead, BufReader, Cursor, ErrorKind, Read};

use zlib_rs::{Inflate, InflateFlush, Status};

pub(super) const BUFFER_SIZE: usize = 64 * 1024;
/// zlib's window size setting: the largest window (15), plus 16 to make it expect a gzip header.
const GZIP_WINDOW: u8 = 16 + 15;

/// The magic bytes of unsupported file types, each with advice.
const UNSUPPORTED: [(&[u8], &str); 5] = [
    (b"\x28\xb5\x2f\xfd", "it is compressed with zstd: pipe it through `zstd -dc`"),
    (b"\xfd7zX", "it is compressed with xz: pipe it through `xz -dc`"),
    (b"BZh", "it is compressed with bzip2: pipe it through `bzip2 -dc`"),
    (b"PK\x03\x04", "it is a ZIP archive: pipe it through `funzip`"),
    (b"\xff\xfe", "it is encoded in UTF-16: save it as UTF-8"),
];

/// A file or a stream. After an error, it must not be read again.
pub(super) struct Source<'r> {
    file: BufReader<Box<dyn Read + 'r>>,
    is_gzip: bool,
    /// The decompressor's state within one member of the archive. `cat a.gz b.gz` has two.
    member: Option<Inflate>,
    /// The error that the next read returns.
    failure: Option<io::Error>,
    pub(super) bytes_read: u64,
}

impl<'r> Source<'r> {
    /// Reads the first bytes, which show the kind of file.
    pub(super) fn new(mut file: Box<dyn Read + 'r>) -> Self {
        let mut start = Vec::new();
        let failure = (&mut file).take(4).read_to_end(&mut start).err();
        let unsupported = UNSUPPORTED.iter().find(|(magic, _)| start.starts_with(magic));
        let failure = failure.or(unsupported.map(|(_, why)| io::Error::new(ErrorKind::InvalidData, *why)));
        let is_gzip = start.starts_with(b"\x1f\x8b");
        let whole: Box<dyn Read + 'r> = Box::new(Cursor::new(start).chain(file));
        Self {
            file: BufReader::with_capacity(BUFFER_SIZE, whole),
            is_gzip,
            member: None,
            failure,
            bytes_read: 0,
        }
    }

    /// Decompresses some input. Returns the size of the output, or `None` at the end of the archive.
    fn inflate(&mut self, out: &mut [u8]) -> io::Result<Option<usize>> {
        let input = self.file.fill_buf()?;
        if input.is_empty() && self.member.is_none() {
            return Ok(None);
        }
        let member = self.member.get_or_insert_with(|| Inflate::new(true, GZIP_WINDOW));
        let before = (member.total_in(), member.total_out());
        let status = member.decompress(input, out, InflateFlush::NoFlush);
        let (read, written) = (member.total_in() - before.0, member.total_out() - before.1);
        self.file.consume(read as usize);
        self.bytes_read += read;
        match status {
            Ok(Status::StreamEnd) => self.member = None,
            Ok(_) if read + written > 0 => {}
            Ok(_) => self.failure = Some(io::Error::new(ErrorKind::UnexpectedEof, "the archive is cut off")),
            Err(_) => self.failure = Some(io::Error::new(ErrorKind::InvalidData, "the archive is damaged")),
        }
        Ok(Some(written as usize))
    }
}

impl Read for Source<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            if let Some(failure) = self.failure.take() {
                return Err(failure);
            }
            if !self.is_gzip {
                return self.file.read(out).inspect(|read| self.bytes_read += *read as u64);
            }
            match self.inflate(out)? {
                Some(0) => {}
                written => return Ok(written.unwrap_or(0)),
            }
        }
    }
}
