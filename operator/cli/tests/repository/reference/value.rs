//! Evaluates the constant expressions that limits are written in, and formats their values for readers.

use std::time::Duration;

/// The value of an expression.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Value {
    Number(u64),
    Time(Duration),
    Text(String),
}

/// Evaluates literals, `+`, `-`, `*`, `<<` and the constructors of durations. Returns `None` for anything else.
pub fn evaluate(expression: &str) -> Option<Value> {
    let expression = expression.trim();
    if let Some(text) = expression.strip_prefix('"') {
        return text
            .strip_suffix('"')
            .filter(|it| !it.contains(['"', '\\']))
            .map(|it| Value::Text(it.into()));
    }
    let call = expression.strip_prefix("Signed").unwrap_or(expression).strip_prefix("Duration::from_");
    let Some(call) = call else { return number(expression).map(Value::Number) };
    let (unit, argument) = call.split_at(call.find('(')?);
    let milliseconds = match unit {
        "millis" => 1,
        "secs" => 1000,
        "hours" => 3_600_000,
        _ => return None,
    };
    let argument = argument.strip_prefix('(')?.strip_suffix(')')?;
    Some(Value::Time(Duration::from_millis(number(argument)?.checked_mul(milliseconds)?)))
}

fn number(expression: &str) -> Option<u64> {
    let expression = expression.trim();
    // The operator that binds least is applied last.
    for operators in [&["<<"][..], &["+", "-"], &["*"]] {
        let starts = |at: usize| operators.iter().find(|it| expression[at..].starts_with(**it));
        if let Some((at, operator)) = outermost(expression).filter_map(|at| Some((at, starts(at)?))).last() {
            let (left, right) = (number(&expression[..at])?, number(&expression[at + operator.len()..])?);
            return match *operator {
                "<<" => left.checked_mul(2_u64.checked_pow(right.try_into().ok()?)?),
                "+" => left.checked_add(right),
                "-" => left.checked_sub(right),
                _ => left.checked_mul(right),
            };
        }
    }
    match expression.strip_prefix('(') {
        Some(inner) => number(inner.strip_suffix(')')?),
        None if expression == "u16::MAX as usize" => Some(u16::MAX.into()),
        None => expression.replace('_', "").parse().ok(),
    }
}

/// Returns the positions of the characters that are outside of all brackets, up to a closing bracket that was never opened.
fn outermost(code: &str) -> impl Iterator<Item = usize> {
    let depths = code.char_indices().scan(0_i32, |depth, (at, char)| {
        let before = *depth;
        *depth += i32::from("([{".contains(char)) - i32::from(")]}".contains(char));
        (before >= 0).then_some((at, before))
    });
    depths.filter(|(_, depth)| *depth == 0).map(|(at, _)| at)
}

/// Returns the expression at the start of some code.
pub fn first_expression(code: &str) -> &str {
    let end = outermost(code).find(|at| code[*at..].starts_with([',', ';', ')', ']', '}']));
    &code[..end.unwrap_or(code.len())]
}

/// Returns an argument of the first call in an expression, or an item of an array.
pub fn item(expression: &str, index: usize) -> Option<&str> {
    let mut rest = expression.split_once(['(', '['])?.1;
    for _ in 0..index {
        rest = rest[first_expression(rest).len()..].strip_prefix(',')?;
    }
    Some(first_expression(rest))
}

impl Value {
    /// Returns the value as a page shows it, a number of bytes in the largest unit that divides it.
    pub fn show(&self, is_bytes: bool) -> String {
        let scaled = |number: u64, units: &[(u64, &str)]| {
            let (size, unit) =
                units.iter().find(|(size, _)| number.is_multiple_of(*size)).expect("1 divides all");
            format!("{} {unit}", grouped(number / size))
        };
        match self {
            Self::Text(text) => text.clone(),
            Self::Number(bytes) if is_bytes => {
                scaled(*bytes, &[(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB"), (1, "bytes")])
            }
            Self::Number(number) => grouped(*number),
            Self::Time(time) => {
                let units = [(86_400_000, "days"), (3_600_000, "h"), (60_000, "min"), (1000, "s"), (1, "ms")];
                // Timeouts are usually written as 60 s and 24 h.
                let larger = match time.as_secs() {
                    ..=60 => 3,
                    61..=86_400 => 1,
                    _ => 0,
                };
                scaled(time.as_millis().try_into().expect("it was made from milliseconds"), &units[larger..])
            }
        }
    }
}

fn grouped(number: u64) -> String {
    if number < 1000 {
        number.to_string()
    } else {
        format!("{},{:03}", grouped(number / 1000), number % 1000)
    }
}

#[test]
fn expressions_are_evaluated_as_in_rust() {
    let shown = |expression: &str, is_bytes: bool| evaluate(expression).expect(expression).show(is_bytes);
    assert_eq!(shown("2_000_000", false), "2,000,000");
    assert_eq!(shown("1 << 2 + 3 * 2", false), "256");
    assert_eq!(shown("10 - 3 - 2", false), "5");
    assert_eq!(shown("(1024 + 256) * 1024", true), "1,280 KiB");
    assert_eq!(shown("u16::MAX as usize - 1", true), "65,534 bytes");
    assert_eq!(shown("Duration::from_secs(60)", false), "60 s");
    assert_eq!(shown("Duration::from_secs(15 * 60)", false), "15 min");
    assert_eq!(shown("SignedDuration::from_hours(14 * 24)", false), "14 days");
    assert_eq!(shown("\"25%\"", false), "25%");
}

#[test]
fn unknown_expressions_have_no_value() {
    let unknown =
        ["", "OTHER * 2", "8 / 2", "1.5", "1 - 2", "1 << 64", "max(1, 2)", "Duration::from_secs(1) * (2)"];
    for expression in unknown {
        assert_eq!(evaluate(expression), None, "{expression}");
    }
}

#[test]
fn items_are_found_behind_nested_calls() {
    let backoff = "Backoff::new(f(1, 2), g(3)).with_jitter(4)";
    assert_eq!([0, 1, 2].map(|index| item(backoff, index)), [Some("f(1, 2)"), Some(" g(3)"), None]);
    assert_eq!(item("[80, 90, 95]", 2), Some(" 95"));
}
