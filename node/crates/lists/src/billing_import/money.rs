//! What files of costs and of advances have in common: amounts with a currency, and days.

use std::collections::BTreeMap;

use billing::{Decimal, Money};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

use super::{Report, extremes, units};
use crate::table::{Fit, Marks, Numbers, Row, Table, Times, agreed_unit, heading_unit, unit_key, unknown_unit};

const MARKS: [char; 2] = ['.', ','];
const DASHES: [char; 4] = ['-', '−', '–', '—'];

/// The only column that may give a percentage of the amount. That of a tax would be one of the net amount.
const LABOUR: &str = "labour";
const PERCENT: [&str; 5] = ["%", "percent", "prozent", "v.h", "百分比"];

/// A column of sums of money.
pub(super) struct Amounts<'a> {
    pub column: &'static str,
    numbers: Numbers<'a>,
    /// By block; empty where it names none.
    heading_units: Vec<&'a str>,
}

impl<'a> Amounts<'a> {
    pub fn new(table: &'a Table, column: &'static str, marks: Marks<'a>) -> Self {
        let above = |row: Row<'a>| heading_unit(row.heading(column)?, |text| fit(text).is_some());
        let heading_units = table.heading_rows().map(|row| above(row).unwrap_or_default()).collect();
        Self { column, numbers: Numbers::new(table, column, marks).split_by(split_amount), heading_units }
    }

    fn above(&self, row: Row<'_>) -> &'a str {
        self.heading_units.get(row.block()).copied().unwrap_or_default()
    }

    /// With its currency, which stands in the heading, beside the number, or in a column of its own. `None` after an error.
    pub fn read(&self, row: Row<'a>, report: &mut Report) -> Option<(Decimal, String)> {
        let read = self.numbers.read(row.cell(self.column));
        let read = read.and_then(|read| read.ok_or_else(|| coded!(file::CellMissing)));
        let (amount, beside) = report.check(row, self.column, read)?;
        let own = report.check(row, "currency", row.cell("currency").text())?;
        let column = if own.is_empty() { self.column } else { "currency" };
        report.check(row, column, currency([self.above(row), &beside, &own])).map(|code| (amount, code))
    }

    /// Returns the part of `whole` that a row has, in its currency.
    pub fn part_of(&self, row: Row<'_>, whole: &Money) -> Result<Option<Decimal>, Message> {
        let cell = row.cell(self.column);
        let Some((number, beside)) = self.numbers.read(cell)? else { return Ok(None) };
        let is_percentage = |text: &str, within: &str| match text {
            "" => Ok(None),
            _ if self.column == LABOUR && is_percent(text) => Ok(Some(true)),
            _ if currency([text, &whole.currency]).is_ok() => Ok(Some(false)),
            _ => Err(unknown_unit(within, self.column, &whole.currency)),
        };
        let above = is_percentage(self.above(row), row.heading(self.column).unwrap_or_default())?;
        let behind = is_percentage(&beside, &cell.displayed())?;
        let name = |is_percentage: &bool| if *is_percentage { "%" } else { whole.currency.as_str() };
        if agreed_unit([above, behind], name)? == Some(true) {
            let part = whole.amount.saturating_mul(number) / Decimal::ONE_HUNDRED;
            return Ok(Some(Money::new(part, &whole.currency).amount));
        }
        Ok(Some(number))
    }
}

fn is_percent(text: &str) -> bool {
    PERCENT.contains(&unit_key(text).as_str())
}

/// Whether it is meant as the unit of a part of an amount.
pub(super) fn fit(text: &str) -> Option<Fit> {
    units::fit_currency(text).or_else(|| is_percent(text).then_some(Fit::Good))
}

/// Returns the currency that all of `texts` mean.
fn currency<const N: usize>(texts: [&str; N]) -> Result<String, Message> {
    let codes = texts.map(units::currency);
    let is_telling = |code: &String| !code.is_empty() && !codes.iter().any(|other| units::is_sign_of(code, other));
    let code =
        agreed_unit(codes.iter().map(|code| Some(code).filter(|code| is_telling(code))), |code| (*code).clone())?;
    billing::currency(code.ok_or_else(|| coded!(file::CurrencyMissing))?)
}

/// The number and the currency of an amount as bookkeepers write it: `150,- €` is whole, `(20.25)` and `20.25-` are negative, and the
/// currency may stand in front. What is none of these is left as it is, and is no number.
fn split_amount(text: &str) -> (String, String) {
    let split = || {
        let is_digit = |character: char| character.is_ascii_digit();
        let first = text.find(is_digit)?;
        let has_leading_mark =
            text.get(..first)?.strip_suffix(MARKS).is_some_and(|rest| !rest.ends_with(char::is_alphabetic));
        let (before, rest) = text.split_at(first - usize::from(has_leading_mark));
        let (digits, after) = rest.split_at(rest.rfind(is_digit)? + 1);
        let (fraction, after) = match after.strip_prefix(MARKS).filter(|rest| rest.starts_with(DASHES)) {
            Some(rest) => (format!("{}00", after.get(..1)?), rest.trim_start_matches(DASHES)),
            None => (String::new(), after),
        };
        let around = format!("{before}{after}");
        let signs: String = around.chars().filter(|character| is_sign(*character)).collect();
        let sign = match signs.replace(DASHES, "-").as_str() {
            "" | "+" => "",
            "-" => "-",
            "()" if before.contains('(') && after.contains(')') => "-",
            _ => return None,
        };
        let [before, after] = [before, after].map(|part| part.replace(is_sign, "").trim().to_owned());
        let is_currency = |part: &str| units::fit_currency(part).is_some();
        let currency = match (before.is_empty(), after.is_empty()) {
            (true, _) if !after.starts_with(MARKS) => after,
            (false, true) if is_currency(&before) => before,
            _ => return None,
        };
        Some((format!("{sign}{digits}{fraction}"), currency))
    };
    split().unwrap_or_else(|| (text.to_owned(), String::new()))
}

fn is_sign(character: char) -> bool {
    DASHES.contains(&character) || matches!(character, '+' | '(' | ')')
}

pub(super) fn day<'a>(days: &Times<'a>, row: Row<'a>, column: &str) -> Result<Date, Message> {
    let moment = days.read(row.cell(column))?.ok_or_else(|| coded!(file::CellMissing))?;
    Ok(moment.local().ok_or_else(|| row.cell(column).no_time())?.date())
}

/// For each currency, `range` gets how many amounts it has, and their least, their most and their sum.
pub(super) fn describe_sums<'a>(
    amounts: impl Iterator<Item = (&'a str, Decimal)>,
    report: &mut Report,
    range: impl Fn(usize, [Decimal; 3], &str) -> Message,
) {
    let mut by_currency = BTreeMap::<&str, Vec<Decimal>>::new();
    amounts.for_each(|(currency, amount)| by_currency.entry(currency).or_default().push(amount));
    for (currency, amounts) in by_currency {
        let (least, most) = extremes(amounts.iter().copied()).unwrap_or_default();
        report.range(range(amounts.len(), [least, most, amounts.iter().sum()], currency));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read_as_bookkeepers_write_them() {
        for (text, number, currency) in [
            ("150,- €", "150,00", "€"),
            ("1.500,–", "1.500,00", ""),
            ("1'500.-- CHF", "1'500.00", "CHF"),
            ("(20.25)", "-20.25", ""),
            ("(€ 20.25)", "-20.25", "€"),
            ("20,25- EUR", "-20,25", "EUR"),
            ("-€20.25", "-20.25", "€"),
            ("EUR -.5", "-.5", "EUR"),
            ("-150,-", "-150,00", ""),
            ("+12 EUR", "12", "EUR"),
            ("19 %", "19", "%"),
        ] {
            assert_eq!(split_amount(text), (number.to_owned(), currency.to_owned()), "{text}");
        }
        for doubtful in ["-20.25-", "(-20)", "20 (net)", "max 150", "€ 20 EUR", "n/a", "-"] {
            assert_eq!(split_amount(doubtful), (doubtful.to_owned(), String::new()));
        }
    }
}
