//! Reads htpasswd files, and the password hashes in them. Messages name lines and never quote them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The highest cost of bcrypt, at which one verification takes about a second. Any client can cause verifications.
const MAX_BCRYPT_COST: u32 = 14;
/// The most rounds of SHA-crypt, for the same reason.
const MAX_ROUNDS: u32 = 1_000_000;
/// The longest user name, in bytes, as in the program `htpasswd`.
pub const MAX_USER_LENGTH: usize = 255;
/// The most skipped lines that are named, since warnings go into a status.
const MAX_WARNINGS: usize = 5;

/// The usable part of a file.
#[derive(Clone, Default, Eq, PartialEq)]
pub struct Htpasswd {
    /// The hash of each user. [`Hash::parse`] accepts all of them.
    pub users: BTreeMap<String, String>,
    /// Which lines are skipped, and what to do about them.
    pub warnings: Vec<String>,
}

impl fmt::Debug for Htpasswd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Htpasswd").field("warnings", &self.warnings).finish_non_exhaustive()
    }
}

/// Reads a file of `user:hash` lines. Fails if it has no usable user.
///
/// As in nginx, a third field is a comment, and only the first line of a user counts, even if that line is skipped.
pub fn parse(file: &[u8]) -> Result<Htpasswd, String> {
    if file.starts_with(b"\xff\xfe") || file.starts_with(b"\xfe\xff") {
        return Err("the file is in UTF-16; save it as UTF-8".into());
    }
    let (mut parsed, mut seen, mut skipped) = (Htpasswd::default(), BTreeSet::new(), 0);
    for (index, line) in file.split(|byte| *byte == b'\n').enumerate() {
        // Files that were joined have a byte order mark in the middle.
        let line = line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(line).trim_ascii();
        if line.is_empty() || line.starts_with(b"#") {
            continue;
        }
        match entry(line, &mut seen) {
            Ok((user, hash)) => drop(parsed.users.insert(user.into(), hash.into())),
            Err(problem) => {
                skipped += 1;
                if skipped <= MAX_WARNINGS {
                    parsed.warnings.push(format!("line {} is skipped: {problem}", index + 1));
                }
            }
        }
    }
    if skipped > MAX_WARNINGS {
        parsed.warnings.push(format!("{skipped} lines are skipped in total"));
    }
    match parsed.warnings.first() {
        _ if !parsed.users.is_empty() => Ok(parsed),
        Some(first) => Err(format!("the file has no usable user; {first}")),
        None => Err("the file has no user; add one with `htpasswd -B`".into()),
    }
}

/// Reads the entries of a Secret, each with the name of a user and a hash. Fails if none is usable. Messages name the entries.
pub fn of_entries<'a>(entries: impl IntoIterator<Item = (&'a str, &'a [u8])>) -> Result<Htpasswd, String> {
    let mut parsed = Htpasswd::default();
    for (user, value) in entries {
        // As in a file, what follows a colon is a comment.
        let hash = value.split(|byte| *byte == b':').next().unwrap_or_default().trim_ascii();
        let hash = str::from_utf8(hash).unwrap_or_default();
        match Hash::parse(hash) {
            Ok(_) if is_user_name(user) => drop(parsed.users.insert(user.into(), hash.into())),
            Ok(_) => parsed.warnings.push("an entry is skipped: its key is not valid as a user name".into()),
            Err(problem) => parsed.warnings.push(format!("the entry `{user}` is skipped: {problem}")),
        }
    }
    let skipped = parsed.warnings.len();
    if skipped > MAX_WARNINGS {
        parsed.warnings.truncate(MAX_WARNINGS);
        parsed.warnings.push(format!("{skipped} entries are skipped in total"));
    }
    match parsed.warnings.first() {
        _ if !parsed.users.is_empty() => Ok(parsed),
        Some(first) => Err(format!("has no usable user; {first}")),
        None => Err("has no user: add an entry with the name of a user and the hash of the password".into()),
    }
}

fn entry<'a>(line: &'a [u8], seen: &mut BTreeSet<&'a str>) -> Result<(&'a str, &'a str), String> {
    let mut fields = line.split(|byte| *byte == b':');
    let (Some(user), Some(hash)) = (fields.next(), fields.next()) else {
        return Err("it is not of the form `user:hash`; create it with `htpasswd -B`".into());
    };
    let Some(user) = str::from_utf8(user).ok().filter(|user| is_user_name(user)) else {
        return Err(format!(
            "the user name must have 1 to {MAX_USER_LENGTH} bytes of UTF-8, without control characters or spaces around it"
        ));
    };
    if !seen.insert(user) {
        return Err("an earlier line has the same user; remove one of them".into());
    }
    let hash = str::from_utf8(hash.trim_ascii()).unwrap_or_default();
    Hash::parse(hash).map(|_| (user, hash))
}

/// A backend has to read the same name from a header, whose value loses the spaces around it.
fn is_user_name(name: &str) -> bool {
    (1..=MAX_USER_LENGTH).contains(&name.len()) && name.trim() == name && !name.contains(char::is_control)
}

/// The parts of a supported password hash.
#[derive(Clone, Copy)]
pub enum Hash<'a> {
    /// `$2a$`, `$2b$` or `$2y$`.
    Bcrypt {
        /// The binary logarithm of the number of rounds.
        cost: u32,
    },
    /// `$apr1$` or `$1$`.
    Md5Crypt {
        /// The prefix, which is hashed as well.
        magic: &'static str,
        /// The salt.
        salt: &'a str,
        /// The encoded result.
        checksum: &'a str,
    },
    /// `$5$` or `$6$`.
    ShaCrypt {
        /// Whether it uses SHA-512 instead of SHA-256.
        is_512: bool,
        /// The number of rounds.
        rounds: u32,
        /// The salt.
        salt: &'a str,
        /// The encoded result.
        checksum: &'a str,
    },
    /// `{SHA}` or `{SSHA}`, with the digest and then the salt in Base64 without padding.
    Sha1(&'a str),
}

impl<'a> Hash<'a> {
    /// Splits a hash into its parts. Fails if it is unsupported, damaged or too costly.
    pub fn parse(text: &'a str) -> Result<Self, String> {
        let hash = match text.split_inclusive(['$', '}']).next().zip(text.get(1..)) {
            Some(("{SHA}", _)) => sha1(&text[5..], 27),
            Some(("{SSHA}", _)) => sha1(&text[6..], 128),
            Some(("$", rest)) => match rest.split_once('$') {
                Some(("2a" | "2b" | "2y", rest)) => bcrypt(rest),
                Some(("apr1", rest)) => md5_crypt("$apr1$", rest),
                Some(("1", rest)) => md5_crypt("$1$", rest),
                Some(("5", rest)) => sha_crypt(false, rest),
                Some(("6", rest)) => sha_crypt(true, rest),
                Some(("", _)) => return Err("the hash begins with `$$`; write each `$` only once".into()),
                _ => return Err(UNSUPPORTED.into()),
            },
            _ => return Err(UNSUPPORTED.into()),
        };
        match hash.ok_or("the hash is damaged; create it again with `htpasswd -B`")? {
            Self::Bcrypt { cost } if cost > MAX_BCRYPT_COST => Err(format!(
                "the bcrypt cost is above {MAX_BCRYPT_COST}; create the hash again with `htpasswd -B -C 10`"
            )),
            Self::ShaCrypt { rounds, .. } if rounds > MAX_ROUNDS => {
                Err(format!("the hash has more than {MAX_ROUNDS} rounds; create it again with `htpasswd -B`"))
            }
            hash => Ok(hash),
        }
    }
}

const UNSUPPORTED: &str =
    "the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`";

fn is_encoded(text: &str, length: usize) -> bool {
    text.len() == length && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"./".contains(&byte))
}

fn number(digits: &str) -> Option<u32> {
    digits.parse().ok().filter(|_| !digits.starts_with('+'))
}

fn bcrypt(text: &str) -> Option<Hash<'_>> {
    let (digits, rest) = text.split_once('$')?;
    let cost = number(digits).filter(|cost| digits.len() == 2 && *cost >= 4)?;
    // The unused bits at the ends of the salt and of the checksum are zero.
    let is_whole = is_encoded(rest, 53)
        && b".Oeu".contains(&rest.as_bytes()[21])
        && b".CGKOSWaeimquy26".contains(&rest.as_bytes()[52]);
    is_whole.then_some(Hash::Bcrypt { cost })
}

fn md5_crypt<'a>(magic: &'static str, text: &'a str) -> Option<Hash<'a>> {
    let (salt, checksum) = text.split_once('$')?;
    (salt.len() <= 8 && is_encoded(checksum, 22)).then_some(Hash::Md5Crypt { magic, salt, checksum })
}

fn sha_crypt(is_512: bool, text: &str) -> Option<Hash<'_>> {
    let (rounds, text) = match text.strip_prefix("rounds=").and_then(|rest| rest.split_once('$')) {
        Some((digits, rest)) => (number(digits).filter(|rounds| *rounds >= 1000)?, rest),
        None => (5000, text),
    };
    let (salt, checksum) = text.split_once('$')?;
    let is_whole = salt.len() <= 16 && is_encoded(checksum, if is_512 { 86 } else { 43 });
    is_whole.then_some(Hash::ShaCrypt { is_512, rounds, salt, checksum })
}

fn sha1(text: &str, longest: usize) -> Option<Hash<'_>> {
    let text = text.trim_end_matches('=');
    let is_base64 = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/".contains(&byte));
    (is_base64 && (27..=longest).contains(&text.len()) && text.len() % 4 != 1).then_some(Hash::Sha1(text))
}
