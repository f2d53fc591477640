//! Splits text in the syntax of nginx's configuration into directives.

use std::iter::Peekable;
use std::str::Chars;

/// The deepest nesting of blocks that is read.
const MAX_DEPTH: usize = 8;

/// A directive, with its quotes and escapes resolved.
#[derive(Debug, PartialEq)]
pub struct Directive {
    pub(super) name: String,
    /// The words after the name.
    pub arguments: Vec<String>,
    /// The directives between the braces, if the directive has a block instead of a semicolon.
    pub block: Option<Vec<Directive>>,
}

/// Returns the directives of a text. Fails with what is wrong.
pub fn directives(text: &str) -> Result<Vec<Directive>, String> {
    block(&mut text.chars().peekable(), 0)
}

fn block(chars: &mut Peekable<Chars<'_>>, depth: usize) -> Result<Vec<Directive>, String> {
    let (mut directives, mut words) = (Vec::new(), Vec::<String>::new());
    loop {
        let next = chars.next();
        match next {
            Some(char) if char.is_ascii_whitespace() => {}
            Some('#') => while chars.next_if(|char| *char != '\n').is_some() {},
            Some('{') if depth == MAX_DEPTH => return Err("its blocks are nested too deeply".into()),
            Some(end @ (';' | '{')) => {
                let mut words = std::mem::take(&mut words).into_iter();
                let name = words.next().ok_or_else(|| format!("`{end}` follows no directive"))?;
                let block = match end {
                    '{' if name.ends_with("_by_lua_block") => skip_lua(chars).map(|()| None)?,
                    '{' => Some(block(chars, depth + 1)?),
                    _ => None,
                };
                directives.push(Directive { name, arguments: words.collect(), block });
            }
            None | Some('}') => {
                return match words.first() {
                    Some(name) => Err(format!("`{name}` does not end with `;`")),
                    None if next.is_none() == (depth == 0) => Ok(directives),
                    None => Err("its braces are not balanced".into()),
                };
            }
            Some(first) => words.push(word(first, chars)?),
        }
    }
}

/// Skips Lua code up to its closing brace. Braces in its strings and comments do not count.
fn skip_lua(chars: &mut Peekable<Chars<'_>>) -> Result<(), String> {
    let mut depth = 1_usize;
    while depth > 0 {
        match chars.next().ok_or("its braces are not balanced")? {
            '{' => depth += 1,
            '}' => depth -= 1,
            quote @ ('"' | '\'') => _ = word(quote, chars)?,
            '[' => _ = skip_long_string(chars),
            '-' if chars.next_if_eq(&'-').is_some() => {
                let is_long = chars.next_if_eq(&'[').is_some() && skip_long_string(chars);
                while chars.next_if(|char| !is_long && *char != '\n').is_some() {}
            }
            _ => {}
        }
    }
    Ok(())
}

/// Skips a string such as `[==[text]==]` after its first bracket, and returns whether there was one.
fn skip_long_string(chars: &mut Peekable<Chars<'_>>) -> bool {
    let signs = |chars: &mut Peekable<Chars<'_>>| std::iter::from_fn(|| chars.next_if_eq(&'=')).count();
    let level = signs(chars);
    let is_open = chars.next_if_eq(&'[').is_some();
    while is_open
        && chars.any(|char| char == ']')
        && (signs(chars) != level || chars.next_if_eq(&']').is_none())
    {}
    is_open
}

/// Reads a word, which may be quoted.
fn word(first: char, chars: &mut Peekable<Chars<'_>>) -> Result<String, String> {
    let quote = Some(first).filter(|char| ['"', '\''].contains(char));
    let mut word = String::new();
    let mut next = if quote.is_some() { chars.next() } else { Some(first) };
    while let Some(char) = next {
        match char {
            _ if Some(char) == quote => return Ok(word),
            '\\' => match chars.next() {
                Some(escaped @ ('"' | '\'' | '\\')) => word.push(escaped),
                Some('n') => word.push('\n'),
                Some('r') => word.push('\r'),
                Some('t') => word.push('\t'),
                other => word.extend(std::iter::once('\\').chain(other)),
            },
            _ => word.push(char),
        }
        // A brace after `$` is part of a variable.
        let goes_on = |it: &char| !it.is_ascii_whitespace() && *it != ';' && (*it != '{' || char == '$');
        next = chars.next_if(|it| quote.is_some() || goes_on(it));
    }
    if quote.is_some() { Err("a quote is not closed".into()) } else { Ok(word) }
}
