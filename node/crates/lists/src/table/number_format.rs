//! A number as its format displays it (ECMA-376 part 1, 18.8.31): 401 with `0000` is `0401`, and 3 with `0"号楼"` is `3号楼`.
//!
//! A format never takes digits away here: a number that it would round or show with an exponent is written in full. Separators
//! of thousands are left out. Nor does it lose its unit: 0.7 with `0%` is 70, and is displayed as `70%`.

use super::grid::{Content, Kind};

/// Longer codes are not valid in Excel.
const CODE_CHARACTERS_MAX: usize = 255;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Token {
    /// `0`
    Digit,
    /// `#` and `?`
    OptionalDigit,
    Point,
    Literal(char),
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NumberFormat {
    /// Empty: the number is written as it is.
    tokens: Vec<Token>,
    is_date: bool,
    is_percent: bool,
    /// Its digits are not laid out by the tokens, as with an exponent or a fraction.
    is_plain: bool,
}

impl NumberFormat {
    /// For the formats that a file only names by their number (18.8.30).
    pub fn built_in(id: u32) -> Self {
        match id {
            2 | 4 | 39 | 40 | 43 => Self::parse("0.00"),
            9 | 10 => Self::parse("0%"),
            14..=22 | 27..=36 | 45..=47 | 50..=58 => Self { is_date: true, ..Self::default() },
            _ => Self::default(),
        }
    }

    /// Only the first section counts: that of positive numbers.
    pub fn parse(code: &str) -> Self {
        let code: String = code.chars().take(CODE_CHARACTERS_MAX).collect();
        let code = ["G/通用格式", "General", "GENERAL"]
            .iter()
            .fold(code, |code, general| code.replace(general, "0.###############"));
        let mut tokens = Vec::new();
        let mut rest = code.chars();
        let mut format = Self::default();
        while let Some(c) = rest.next() {
            match c {
                ';' => break,
                '0' => tokens.push(Token::Digit),
                '#' | '?' => tokens.push(Token::OptionalDigit),
                '.' => tokens.push(Token::Point),
                // Behind the digits it shows thousands, and the unit is then not that of the value.
                ',' if !rest.as_str().starts_with(['0', '#', '?']) && rest.as_str().contains(['"', '\\']) => {
                    tokens.extend("÷1000".chars().map(Token::Literal));
                }
                ',' => {}
                '"' => tokens.extend(rest.by_ref().take_while(|c| *c != '"').map(Token::Literal)),
                '\\' | '!' => tokens.extend(rest.next().map(Token::Literal)),
                '_' | '*' => drop(rest.next()),
                '[' => {
                    let inner: String = rest.by_ref().take_while(|c| *c != ']').collect();
                    let currency = inner.strip_prefix('$').and_then(|inner| inner.split('-').next());
                    tokens.extend(currency.unwrap_or_default().chars().map(Token::Literal));
                }
                'y' | 'm' | 'd' | 'h' | 's' | 'Y' | 'M' | 'D' | 'H' | 'S' => return Self::built_in(14),
                '%' => {
                    format.is_percent = true;
                    tokens.push(Token::Literal(c));
                }
                'E' | 'e' if rest.as_str().starts_with(['+', '-']) => {
                    format.is_plain = true;
                    rest.next();
                }
                '@' => return Self::default(),
                '/' if tokens.last() == Some(&Token::OptionalDigit) => format.is_plain = true,
                other => tokens.push(Token::Literal(other)),
            }
        }
        Self { tokens, ..format }
    }

    /// `is_1904`: the workbook counts days from 1904-01-01.
    pub fn content(&self, value: f64, is_1904: bool) -> Content<'static> {
        const DAYS_BEFORE_1904: f64 = 1_462.0;
        if self.is_date {
            return Content::date(if is_1904 { value + DAYS_BEFORE_1904 } else { value });
        }
        let value = significant(if self.is_percent { value * 100.0 } else { value });
        let plain = value.to_string();
        let displayed = if value.is_finite() && value >= 0.0 && !self.is_plain { self.display(&plain) } else { None };
        let displayed = displayed.unwrap_or_else(|| with_unit(plain, &self.sample()));
        Content { value: Some(value), ..Content::of(Kind::Number, displayed) }
    }

    /// Returns its literals around a zero for each digit.
    fn sample(&self) -> String {
        let shown = |token: &Token| if let Token::Literal(c) = token { *c } else { '0' };
        self.tokens.iter().map(shown).collect()
    }

    fn display(&self, plain: &str) -> Option<String> {
        let (whole, fraction) = plain.split_once('.').unwrap_or((plain, ""));
        let point = self.tokens.iter().position(|token| *token == Token::Point).unwrap_or(self.tokens.len());
        let (before, after) = self.tokens.split_at(point);
        Some(whole_part(before, whole)? + &fraction_part(after, fraction)?)
    }
}

/// Returns a `plain` number, followed by the unit that `displayed` has.
pub fn with_unit(plain: String, displayed: &str) -> String {
    let unit = beside_digits(displayed);
    if unit.is_empty() { plain } else { format!("{plain} {unit}") }
}

/// Returns what a formatted number shows beside its digits, such as `kW`, `€` or `%`; empty if that is only punctuation.
pub(super) fn beside_digits(displayed: &str) -> String {
    let (before, rest) = displayed.split_at(displayed.find(|c: char| c.is_ascii_digit()).unwrap_or(displayed.len()));
    let is_of_number = |c: char| c.is_ascii_digit() || c.is_whitespace() || ".,'’".contains(c);
    let rest = rest.trim_start_matches(is_of_number);
    let exponent = rest.strip_prefix("E+").or_else(|| rest.strip_prefix("E-"));
    let after = exponent.map_or(rest, |power| power.trim_start_matches(is_of_number));
    let is_sign = |c: char| c.is_whitespace() || "+-−–()".contains(c);
    let unit = [before, after].map(|part| part.trim_matches(is_sign)).concat();
    if unit.contains(|c: char| c.is_alphabetic() || !c.is_ascii() || "%$".contains(c)) { unit } else { String::new() }
}

/// Spreadsheets keep 15 digits: the rest is the noise of binary fractions.
pub fn significant(value: f64) -> f64 {
    if value.fract() == 0.0 { value } else { format!("{value:.14e}").parse().unwrap_or(value) }
}

const fn is_digit(token: &Token) -> bool {
    matches!(token, Token::Digit | Token::OptionalDigit)
}

/// Digits fill the places from the right, and the first place takes all that are left.
fn whole_part(tokens: &[Token], digits: &str) -> Option<String> {
    let first = tokens.iter().position(is_digit)?;
    let (mut digits, mut reversed) = (digits.chars().rev(), Vec::new());
    for (at, token) in tokens.iter().enumerate().rev() {
        match token {
            Token::Digit => reversed.push(digits.next().unwrap_or('0')),
            Token::OptionalDigit => reversed.extend(digits.next()),
            Token::Literal(c) => reversed.push(*c),
            Token::Point => {}
        }
        if at == first {
            reversed.extend(digits.by_ref());
        }
    }
    Some(reversed.into_iter().rev().collect())
}

/// `None` where there are more digits than places.
fn fraction_part(tokens: &[Token], digits: &str) -> Option<String> {
    let has_digits = !digits.is_empty() || tokens.contains(&Token::Digit);
    let mut digits = digits.chars();
    let shown = tokens.iter().filter_map(|token| match token {
        Token::Digit => Some(digits.next().unwrap_or('0')),
        Token::OptionalDigit => digits.next(),
        Token::Point => (has_digits || !tokens.iter().any(is_digit)).then_some('.'),
        Token::Literal(c) => Some(*c),
    });
    let shown = shown.collect();
    digits.next().is_none().then_some(shown)
}
