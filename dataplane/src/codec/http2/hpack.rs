//! Finds and reads the `:path` in a field block (RFC 7541), without the state of a decoder.

use std::borrow::Cow;
use std::ops::Range;

/// A `:path` whose value stands in the block itself, and not in a table.
pub(super) struct LiteralPath<'a> {
    /// Where the value stands, with its length before it.
    pub(super) place: Range<usize>,
    /// Whether it enters the dynamic table, whose size depends on the length of the value.
    pub(super) is_indexed: bool,
    is_huffman: bool,
    bytes: &'a [u8],
}

/// The entries of the static table that have the name `:path`.
const PATH: [usize; 2] = [4, 5];

/// The length in bits of the Huffman code of each byte (RFC 7541 appendix B). The codes follow from them: they count upwards, in the
/// order of their lengths and then of their bytes.
const CODE_LENGTHS: [u8; 256] = [
    13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28,
    28, 28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6,
    6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7,
    8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7,
    15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24,
    23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23,
    23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26,
    26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20,
    21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27,
    27, 27, 26,
];
const SHORTEST_CODE: usize = 5;
const LONGEST_CODE: usize = 30;

/// The bytes in the order of their codes, and the number of codes of each length.
const CODES: ([u8; 256], [u32; LONGEST_CODE + 1]) = {
    let (mut bytes, mut counts, mut next, mut length) = ([0; 256], [0; LONGEST_CODE + 1], 0, SHORTEST_CODE);
    while length <= LONGEST_CODE {
        let mut byte = 0;
        while byte < 256 {
            if CODE_LENGTHS[byte] as usize == length {
                bytes[next] = byte as u8;
                counts[length] += 1;
                next += 1;
            }
            byte += 1;
        }
        length += 1;
    }
    (bytes, counts)
};

impl<'a> LiteralPath<'a> {
    /// Returns the first one in the beginning of a block; `None` if there is none, or if the block is invalid before it.
    pub(super) fn find(block: &'a [u8]) -> Option<Self> {
        let mut rest = block;
        loop {
            let (prefix, is_literal) = match rest.first()? {
                0x80.. => (7, false),
                0x40.. => (6, true),
                // A new size of the table.
                0x20.. => (5, false),
                _ => (4, true),
            };
            let index = integer(&mut rest, prefix)?;
            if !is_literal {
                if prefix == 7 && PATH.contains(&index) {
                    return None;
                }
                continue;
            }
            let is_path = PATH.contains(&index) || (index == 0 && string(&mut rest)?.1 == b":path");
            let start = block.len() - rest.len();
            let (is_huffman, bytes) = string(&mut rest)?;
            if is_path {
                let place = start..block.len() - rest.len();
                return Some(Self { place, is_indexed: prefix == 6, is_huffman, bytes });
            }
        }
    }

    /// Returns the value, unless it is invalid or a quick look shows that it has only letters, digits and the most usual signs.
    pub(super) fn unusual_value(&self) -> Option<Cow<'a, [u8]>> {
        if !self.is_huffman {
            return Some(self.bytes.into());
        }
        // All codes of more than eight bits begin with seven ones.
        let has_seven_ones = |pair: &[u8]| {
            let bits = u16::from_be_bytes([pair[0], pair[1]]);
            let two = bits & bits >> 1;
            let four = two & two >> 2;
            four & four >> 3 != 0
        };
        if self.bytes.windows(2).any(has_seven_ones) {
            decode_huffman(self.bytes).map(Cow::Owned)
        } else {
            None
        }
    }
}

/// Appends a string without Huffman coding (RFC 7541 section 5.2).
pub(super) fn write_string(out: &mut Vec<u8>, text: &[u8]) {
    out.push(text.len().min(0x7f) as u8);
    if let Some(mut rest) = text.len().checked_sub(0x7f) {
        while rest >= 0x80 {
            out.push(rest as u8 | 0x80);
            rest >>= 7;
        }
        out.push(rest as u8);
    }
    out.extend_from_slice(text);
}

/// Takes an integer that begins in the last `prefix` bits of a byte (RFC 7541 section 5.1).
fn integer(bytes: &mut &[u8], prefix: u8) -> Option<usize> {
    let limit = (1 << prefix) - 1;
    let mut value = usize::from(*bytes.split_off_first()?) & limit;
    if value < limit {
        return Some(value);
    }
    for shift in [0, 7, 14, 21] {
        let byte = *bytes.split_off_first()?;
        value += usize::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(value);
        }
    }
    None
}

/// Takes a string. Returns whether it is Huffman-coded, and its bytes.
fn string<'a>(bytes: &mut &'a [u8]) -> Option<(bool, &'a [u8])> {
    let is_huffman = *bytes.first()? >= 0x80;
    let length = integer(bytes, 7)?;
    Some((is_huffman, bytes.split_off(..length)?))
}

fn decode_huffman(coded: &[u8]) -> Option<Vec<u8>> {
    let (by_code, counts) = &CODES;
    let (mut decoded, mut coded) = (Vec::with_capacity(coded.len() * 8 / SHORTEST_CODE), coded.iter());
    // The next `count` bits, from the highest one on.
    let (mut bits, mut count) = (0_u64, 0);
    loop {
        while count <= 56
            && let Some(byte) = coded.next()
        {
            bits |= u64::from(*byte) << (56 - count);
            count += 8;
        }
        if count < 8 && bits.leading_ones() as usize == count {
            // Ones fill the last byte.
            return Some(decoded);
        }
        // The first code of this length, and the number of shorter codes.
        let (mut length, mut first, mut shorter) = (SHORTEST_CODE, 0, 0);
        let index = loop {
            let offset = (bits >> (64 - length)) as u32 - first;
            let of_length = *counts.get(length)?;
            if offset < of_length {
                break shorter + offset;
            }
            (length, first, shorter) = (length + 1, (first + of_length) << 1, shorter + of_length);
        };
        decoded.push(by_code[index as usize]);
        count = count.checked_sub(length)?;
        bits <<= length;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Examples of RFC 7541 appendix C, and invalid ends.
    #[test]
    fn huffman_code_is_that_of_the_rfc() {
        let www = b"\xf1\xe3\xc2\xe5\xf2\x3a\x6b\xa0\xab\x90\xf4\xff";
        assert_eq!(decode_huffman(www).expect("valid"), b"www.example.com");
        assert_eq!(decode_huffman(b"\xa8\xeb\x10\x64\x9c\xbf").expect("valid"), b"no-cache");
        for invalid in [&b"\xff"[..], b"\xff\xff\xff\xff", b"\x00", b"\x07\xff"] {
            assert_eq!(decode_huffman(invalid), None, "{invalid:?}");
        }
    }

    #[test]
    fn strings_of_any_length_are_read_as_they_were_written() {
        for length in [0, 126, 127, 128, 254, 255, 20_000] {
            let (text, mut written) = (vec![b'a'; length], Vec::new());
            write_string(&mut written, &text);
            assert_eq!(string(&mut &written[..]), Some((false, &text[..])));
        }
    }
}
