//! What keyboards and spreadsheets do to the text of a cell, and the apostrophe that keeps it as it is.
//!
//! ```text
//!   =1+1   is written   '=1+1    no spreadsheet runs it
//!   1-Apr  is written   '1-Apr   in lists that are imported again: it is no date that a spreadsheet has made
//!   '=1+1  is written   ''=1+1   one apostrophe is removed on reading
//!   't Hooft                     stays: an apostrophe counts only before text that could need one
//! ```

use std::borrow::Cow;

use encoding_rs::WINDOWS_1252;
use icu_normalizer::ComposingNormalizerBorrowed;
use message_codes::Message;
use message_codes::coded;

/// Characters of a cell that a message shows.
const SHOWN_CHARACTERS: usize = 48;
/// English and German.
#[rustfmt::skip]
const MONTHS: [&str; 18] = [
    "jan", "feb", "mar", "mär", "mrz", "apr", "may", "mai", "jun", "jul", "aug", "sep", "sept", "oct", "okt", "nov", "dec", "dez",
];
#[rustfmt::skip]
const ERRORS: [&str; 17] = [
    "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#ERROR!", "#FIELD!",
    "#NV", "#BEZUG!", "#WERT!", "#ZAHL!", "#ÜBERLAUF!", "#KALK!",
];
#[rustfmt::skip]
const TOTALS: [&str; 13] = [
    "total", "totals", "subtotal", "grand total", "sum", "count", "summe", "gesamt", "gesamtsumme", "zwischensumme", "anzahl",
    "insgesamt", "gesamtanzahl",
];
const CHINESE_TOTALS: [&str; 7] = ["总共", "合计", "总计", "小计", "共计", "总数", "汇总"];

pub fn shortened(text: &str) -> String {
    let begin = text.chars().take(SHOWN_CHARACTERS).map(|c| if c.is_control() { ' ' } else { c });
    begin.chain(text.chars().nth(SHOWN_CHARACTERS).map_or("", |_| "..").chars()).collect()
}

fn narrow(c: char) -> char {
    match c {
        '\u{FF01}'..='\u{FF5E}' => char::from_u32(u32::from(c) - 0xFEE0).unwrap_or(c),
        '\u{A0}' | '\u{202F}' | '\u{3000}' => ' ',
        other => other,
    }
}

/// For names and places. Full-width letters, digits, `－＃／．＿` and unusual spaces become ASCII, and accents are composed (NFC).
/// Chinese punctuation stays, as in 阳光花园（一期）.
pub fn fold(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }
    let folded = |c| Some(narrow(c)).filter(|c| c.is_ascii_alphanumeric() || " -#/._".contains(*c)).unwrap_or(c);
    ComposingNormalizerBorrowed::new_nfc().normalize_iter(text.chars().map(folded)).collect::<String>().into()
}

/// For addresses, numbers and keywords: punctuation becomes ASCII, too.
pub fn fold_all(text: &str) -> String {
    let folded = |c| match c {
        '。' => '.',
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        other => narrow(other),
    };
    fold(text).chars().map(folded).collect()
}

/// For headings and units: lowered and raised digits become ASCII, too, as in `CO₂` and `m³`. In a number they would change its value.
pub fn fold_scripts(text: &str) -> String {
    let level = |c| match c {
        '₀'..='₉' => char::from_digit(u32::from(c) - u32::from('₀'), 10).unwrap_or(c),
        '²' => '2',
        '³' => '3',
        other => other,
    };
    fold_all(text).chars().map(level).collect()
}

pub fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// `-7`, `12.5`, `1e-7`
fn is_number(text: &str) -> bool {
    text.bytes().all(|byte| b"0123456789+-.eE".contains(&byte)) && text.parse::<f64>().is_ok()
}

/// Whether a spreadsheet that opens a CSV file would calculate it.
fn is_formula(text: &str) -> bool {
    let first = text.trim_start().chars().next().map(narrow);
    text.starts_with(['\t', '\r']) || matches!(first, Some('=' | '+' | '-' | '@')) && text != "-" && !is_number(text)
}

/// What a spreadsheet has made of a cell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Damage {
    Exponent,
    Error,
    Garbled,
    Date,
    /// `401.0`
    Point,
}

impl Damage {
    pub fn of(text: &str) -> Option<Self> {
        let is_error = ERRORS.contains(&text)
            || text.len() > 2 && text.bytes().all(|byte| byte == b'#')
            || text.strip_prefix("Err:").is_some_and(is_digits);
        match () {
            () if is_digits(text) => None,
            () if is_error => Some(Self::Error),
            () if has_exponent(text) => Some(Self::Exponent),
            () if is_garbled(text) => Some(Self::Garbled),
            () if is_date(text) => Some(Self::Date),
            () => text.strip_suffix(".0").is_some_and(is_digits).then_some(Self::Point),
        }
    }

    pub fn message(self, text: &str) -> Message {
        let text = shortened(text);
        match self {
            Self::Exponent => coded!(file::CellExponent { text }),
            Self::Error => coded!(file::CellError { text }),
            Self::Garbled => coded!(file::CellGarbled { text }),
            Self::Date => coded!(file::CellDate { text }),
            Self::Point => coded!(file::CellPoint { text }),
        }
    }
}

/// `1.23457E+13`, `1,23457E+13`
fn has_exponent(text: &str) -> bool {
    let parts = text.split_once("E+").or_else(|| text.split_once("e+"));
    parts.is_some_and(|(digits, power)| is_digits(power) && is_digits(&digits.replacen(['.', ','], "", 1)))
}

/// `????` where an encoding had no Chinese; `MÃ¼hle` where UTF-8 was opened as Windows-1252.
fn is_garbled(text: &str) -> bool {
    let was_utf_8 = || {
        let (bytes, _, has_errors) = WINDOWS_1252.encode(text);
        !has_errors && std::str::from_utf8(&bytes).is_ok()
    };
    text.contains("??")
        || !text.is_ascii() && (text.contains(char::REPLACEMENT_CHARACTER) || text.contains("锟斤拷") || was_utf_8())
}

/// As spreadsheets write dates in Chinese, English and German. `3-2-401` and `3-2-2001` are flats.
fn is_date(text: &str) -> bool {
    const BYTES_MAX: usize = 24;
    if text.len() > BYTES_MAX {
        return false;
    }
    let with_time = text.rsplit_once(' ').filter(|(_, time)| time.contains(':'));
    let text = with_time.map_or(text, |(date, _)| date);
    let parts: Vec<_> = text.split(['-', '/', '.', ' ', '年', '月', '日']).filter(|part| !part.is_empty()).collect();
    let is_within =
        |part: &str, first, last| is_digits(part) && part.parse().is_ok_and(|n: u32| (first..=last).contains(&n));
    let (is_year, is_day) =
        (|part| is_within(part, 1900, 2099), |part: &str| part.len() <= 2 && is_within(part, 1, 31));
    let is_month = |part: &str| MONTHS.iter().any(|month| month.eq_ignore_ascii_case(part));
    let is_short = |part: &str| part.len() <= 2 && is_digits(part);
    match *parts.as_slice() {
        [a, b] | [a, b, _] if text.contains('月') => is_digits(a) && is_digits(b),
        [day, month] if is_month(month) => is_day(day),
        [month, year] if is_month(month) => year.len() == 2 && is_digits(year),
        [day, month, year] if is_month(month) => is_day(day) && (is_short(year) || is_year(year)),
        [year, month, day] if is_year(year) => is_within(month, 1, 12) && is_day(day),
        [a, b, year] if !text.contains(['-', ' ']) => {
            is_day(a) && is_day(b) && (is_year(year) || text.len() == 8 && is_short(year))
        }
        _ => false,
    }
}

/// `Total`, `Summe Haus 3`, `3号楼小计`, `共3块`
pub fn is_totals_label(text: &str) -> bool {
    let begins_with = |word: &&str| {
        text.split_at_checked(word.len()).is_some_and(|(begin, rest)| {
            begin.eq_ignore_ascii_case(word) && rest.chars().next().is_none_or(|c| matches!(narrow(c), ' ' | ':' | '('))
        })
    };
    let is_chinese = || {
        let text = text.replace([' ', '\u{3000}'], "");
        CHINESE_TOTALS.iter().any(|word| text.contains(word))
            || text.strip_prefix('共').is_some_and(|count| count.starts_with(char::is_numeric))
    };
    TOTALS.iter().any(begins_with) || !text.is_ascii() && is_chinese()
}

/// Whether an import would change or refuse it. `；，＝` can separate the labels within a cell.
fn is_not_kept(text: &str) -> bool {
    let has_separator = text.contains('＝') || text.contains('=') && text.contains(['；', '，']);
    Damage::of(text).is_some() || fold(text) != text || has_separator
}

/// The text behind an apostrophe that says: exactly this. People write `'0401` to keep the zero.
pub fn unescape(text: &str) -> Option<&str> {
    let rest = text.strip_prefix('\'')?;
    let core = rest.trim_start_matches('\'');
    let is_hex = core.bytes().any(|byte| byte.is_ascii_digit()) && core.bytes().all(|byte| byte.is_ascii_hexdigit());
    (is_formula(core) || is_hex || is_not_kept(core) || is_totals_label(core)).then_some(rest)
}

/// `="0401"`, another way to keep zeros.
pub fn formula_text(text: &str) -> Option<&str> {
    text.strip_prefix("=\"")?.strip_suffix('"').filter(|inner| !inner.contains('"'))
}

fn escaped_if(is_needed: bool, text: &str) -> Cow<'_, str> {
    if is_needed || unescape(text).is_some() { format!("'{text}").into() } else { text.into() }
}

/// A cell of any CSV file that hearth writes. Numbers stay as they are.
pub fn escape_formula(text: &str) -> Cow<'_, str> {
    escaped_if(is_formula(text), text)
}

/// A cell of a list that is written to be imported again, so that it is read back as it is. Names are not folded on reading.
pub fn escape_for_import(text: &str, is_name: bool, is_csv: bool) -> Cow<'_, str> {
    let is_changed = if is_name { Damage::of(text).is_some() } else { is_not_kept(text) };
    escaped_if(is_changed || is_csv && is_formula(text), text)
}
