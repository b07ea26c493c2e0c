//! What files of costs and of advances have in common: amounts with a currency, and days.

use std::collections::BTreeMap;

use billing::Decimal;
use jiff::civil::Date;
use protocol::coded;
use protocol::codes::Message;

use super::{Options, Report, extremes, units};
use crate::table::{Numbers, Row, Table, Times, qualifier};

const MARKS: [char; 2] = ['.', ','];
const DASHES: [char; 4] = ['-', '−', '–', '—'];

/// The column `amount`.
pub(super) struct Amounts<'a>(Numbers<'a>);

impl<'a> Amounts<'a> {
    pub fn new(table: &'a Table, options: &Options) -> Self {
        Self(Numbers::new(table, "amount", options.marks(&[])).split_by(split_amount))
    }

    /// With its currency, which stands in the heading, beside the number, or in a column of its own. `None` after an error.
    pub fn read(&self, row: Row<'a>, report: &mut Report) -> Option<(Decimal, String)> {
        let read = self.0.read(row.cell("amount")).and_then(|read| read.ok_or_else(|| coded!(file::CellMissing)));
        let (amount, beside) = report.check(row, "amount", read)?;
        let own = report.check(row, "currency", row.cell("currency").text())?;
        let above = row.heading("amount").and_then(|heading| qualifier(heading, units::fit_currency));
        let column = if own.is_empty() { "amount" } else { "currency" };
        report.check(row, column, currency([above.unwrap_or_default(), &beside, &own])).map(|code| (amount, code))
    }
}

/// The one that all of `texts` mean.
fn currency(texts: [&str; 3]) -> Result<String, Message> {
    let mut named = texts.map(units::currency).into_iter().filter(|currency| !currency.is_empty());
    let one = named.next().ok_or_else(|| coded!(file::CurrencyMissing))?;
    match named.find(|other| *other != one) {
        Some(other) => Err(coded!(file::UnitsDiffer { one, other })),
        None => billing::currency(&one),
    }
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
            (true, _) if !after.starts_with(MARKS) && !after.starts_with('%') => after,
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
        ] {
            assert_eq!(split_amount(text), (number.to_owned(), currency.to_owned()), "{text}");
        }
        for doubtful in ["-20.25-", "(-20)", "20 (net)", "max 150", "€ 20 EUR", "19 %", "n/a", "-"] {
            assert_eq!(split_amount(doubtful), (doubtful.to_owned(), String::new()));
        }
    }
}
