//! One cell of a table as text, a keyword, a number or a flag. Each error names the value and the remedy.

use std::borrow::Cow;

use message_codes::Message;
use message_codes::coded;

use super::grid::{Entry, Kind, Sheet};
use super::number_format::with_unit;
use super::text::{Damage, fold, fold_all, formula_text, is_digits, shortened, unescape};
use super::{decimal, time};
use crate::serial_day::DAY_ZERO;

/// Spreadsheets keep 15 digits of a number.
const EXACT_BELOW: f64 = 1e15;
const YES: [&str; 12] = ["true", "yes", "y", "1", "x", "是", "√", "✓", "真", "ja", "j", "wahr"];
const NO: [&str; 10] = ["", "false", "no", "n", "0", "-", "否", "假", "nein", "falsch"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cell<'a> {
    pub(super) kind: Kind,
    pub(super) displayed: &'a str,
    /// Of a number or a date.
    pub(super) value: &'a str,
}

/// What a cell looks like, whatever its column means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// A day or a time of day.
    Time,
    Number,
    Text,
}

impl<'a> Cell<'a> {
    pub(super) fn of(sheet: &'a Sheet, entry: &Entry) -> Self {
        Self { kind: entry.kind, displayed: sheet.displayed(entry), value: sheet.value(entry) }
    }

    pub fn form(self) -> Form {
        let text = fold_all(self.displayed);
        match self.kind {
            Kind::Date => Form::Time,
            _ if time::parse(&text).is_some() => Form::Time,
            Kind::Number => Form::Number,
            _ if decimal::parse(&text).is_some() => Form::Number,
            _ => Form::Text,
        }
    }

    /// What somebody has typed into hearth: no spreadsheet has touched it.
    pub fn literal(text: &'a str) -> Self {
        Self { kind: Kind::Literal, displayed: text.trim(), value: "" }
    }

    /// What a person sees in the file. A date of an Excel workbook is written as 2026-04-01.
    pub fn displayed(self) -> Cow<'a, str> {
        let days = self.value.parse::<f64>().ok().filter(|_| self.kind == Kind::Date && self.displayed.is_empty());
        let span = days.and_then(|days| jiff::Span::new().try_days(days as i64).ok());
        let date = span.and_then(|span| DAY_ZERO.checked_add(span).ok());
        date.map_or(self.displayed.into(), |date| date.to_string().into())
    }

    /// The text, if it is meant exactly as it is written.
    pub fn verbatim(self) -> Option<&'a str> {
        match self.kind {
            Kind::Literal => Some(self.displayed),
            Kind::Untyped => unescape(self.displayed).or_else(|| formula_text(self.displayed)),
            Kind::Text => unescape(self.displayed),
            Kind::Number | Kind::Date | Kind::Error | Kind::Uncalculated => None,
        }
    }

    /// As it is displayed, unless a spreadsheet has damaged it.
    pub fn unfolded(self) -> Result<&'a str, Message> {
        if let Some(text) = self.verbatim() {
            return Ok(text);
        }
        let damage = match self.kind {
            Kind::Date => Some(Damage::Date),
            Kind::Error => Some(Damage::Error),
            Kind::Uncalculated => return Err(coded!(file::CellUncalculated)),
            Kind::Number if self.value.parse().is_ok_and(|value: f64| value.abs() >= EXACT_BELOW) => {
                return Err(coded!(file::CellRounded { text: shortened(self.value) }));
            }
            Kind::Number | Kind::Literal => None,
            // A workbook would have stored a date or a number as such.
            Kind::Text => Damage::of(self.displayed).filter(|damage| !matches!(damage, Damage::Date | Damage::Point)),
            Kind::Untyped => Damage::of(self.displayed),
        };
        damage.map_or(Ok(self.displayed), |damage| Err(damage.message(&self.displayed())))
    }

    /// A place or another free text: full-width letters and digits are read as ASCII.
    pub fn text(self) -> Result<String, Message> {
        self.verbatim().map_or_else(|| Ok(fold(self.unfolded()?).into_owned()), |text| Ok(text.to_owned()))
    }

    /// An address or a keyword: all full-width characters are read as ASCII, and `17.0` is `17`.
    pub fn code(self) -> Result<String, Message> {
        let text = match Damage::of(self.displayed).filter(|_| self.kind == Kind::Untyped) {
            Some(Damage::Point) => self.displayed.to_owned(),
            Some(Damage::Exponent) => without_exponent(self.displayed).map_or_else(|| self.text(), Ok)?,
            _ => fold_all(self.unfolded()?),
        };
        let whole =
            text.split_once(['.', ',']).filter(|(whole, zeros)| is_digits(whole) && matches!(*zeros, "0" | "00"));
        Ok(whole.map_or(text.as_str(), |(whole, _)| whole).to_owned())
    }

    /// `None` where the cell is empty. One of its `units` may follow the number.
    /// Thousands may be separated, but `1.000` could be one or a thousand.
    pub fn whole_number(self, units: &[&str]) -> Result<Option<u32>, Message> {
        let text =
            if self.kind == Kind::Number { with_unit(self.value.to_owned(), self.displayed) } else { self.code()? };
        if text.is_empty() {
            return Ok(None);
        }
        let digits = units.iter().find_map(|unit| text.strip_suffix(unit)).map_or(text.as_str(), str::trim_end);
        let groups: Vec<_> = digits.split([',', '.', ' ', '\'', '’']).collect();
        let is_whole = match groups.as_slice() {
            [_] => true,
            _ if self.kind == Kind::Number => false,
            [_, "000"] if digits.contains(['.', ',']) => false,
            [first, rest @ ..] => {
                is_digits(first)
                    && first.len() <= 3
                    && !first.starts_with('0')
                    && rest.iter().all(|group| group.len() == 3)
            }
            [] => false,
        };
        let number = groups.concat().parse().ok().filter(|_| is_whole);
        number.map(Some).ok_or_else(|| coded!(file::NumberWrong { text: shortened(&text) }))
    }

    /// In English, Chinese or German. An empty cell is false.
    pub fn flag(self) -> Result<bool, Message> {
        let word = self.code()?.to_lowercase();
        if !YES.contains(&word.as_str()) && !NO.contains(&word.as_str()) {
            return Err(coded!(file::FlagWrong { text: shortened(self.displayed) }));
        }
        Ok(YES.contains(&word.as_str()))
    }
}

/// `1.7E+01` is `17`. `None` unless every digit is there, and a spreadsheet could have kept them all.
fn without_exponent(text: &str) -> Option<String> {
    let (digits, power) = text.split_once(['E', 'e'])?;
    let (whole, fraction) = digits.split_once(['.', ','])?;
    let (used, rest) = fraction.split_at_checked(power.parse().ok()?)?;
    let number = format!("{whole}{used}");
    (rest.bytes().all(|digit| digit == b'0') && number.parse::<f64>().ok()? < EXACT_BELOW).then_some(number)
}
