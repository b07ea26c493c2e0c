//! What files of costs and of advances have in common: amounts with a currency, and days.

use std::collections::BTreeMap;

use billing::Decimal;
use jiff::civil::Date;
use protocol::coded;
use protocol::codes::Message;

use super::{Options, Report, extremes, units};
use crate::table::{Numbers, Row, Table, Times, qualifier};

/// The column `amount`.
pub(super) struct Amounts<'a>(Numbers<'a>);

impl<'a> Amounts<'a> {
    pub fn new(table: &'a Table, options: &Options) -> Self {
        Self(Numbers::new(table, "amount", options.marks(&[])))
    }

    /// Its currency stands in the heading, behind the number, or in a column of its own.
    pub fn read(&self, row: Row<'a>) -> Result<(Decimal, String), Message> {
        let (amount, behind) = self.0.read(row.cell("amount"))?.ok_or_else(|| coded!(file::CellMissing))?;
        let above = row.heading("amount").and_then(|heading| qualifier(heading, units::fit_currency));
        let named = [above.unwrap_or_default(), &behind, &row.cell("currency").text()?].map(units::currency);
        let mut named = named.into_iter().filter(|currency| !currency.is_empty());
        let one = named.next().ok_or_else(|| coded!(file::CurrencyMissing))?;
        match named.find(|other| *other != one) {
            Some(other) => Err(coded!(file::UnitsDiffer { one, other })),
            None => Ok((amount, one)),
        }
    }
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
