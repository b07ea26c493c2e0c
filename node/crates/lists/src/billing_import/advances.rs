//! A file of what accounts have paid in advance.

use std::collections::HashMap;

use api_messages::admin as api;
use billing::{Account, Advance};
use message_codes::coded;
use plant_state::registry::PLACES;

use super::accounts::{self, Lookup};
use super::columns::ADVANCES;
use super::harmless::Subject;
use super::money::{Amounts, day, describe_sums};
use super::{Format, Import, Options, Origin, Report, extremes};
use crate::table::{Row, Times};

const FORMAT: Format = Format {
    columns: &ADVANCES,
    values: &["amount"],
    preview: &["account", "place", "day", "amount", "currency"],
    further: &[],
    subject: |_| Some(Subject::Advances),
};

/// No two have the same account, home and day.
pub fn read(bytes: &[u8], options: &Options, lookup: Lookup<'_>) -> Import<Advance> {
    FORMAT.read(bytes, options, |table, report| {
        if !table.columns.contains(&"day") {
            return Err(coded!(file::ValueColumnMissing { columns: "day", headings: table.all_headings() }));
        }
        let (accounts, days, amounts) = (
            accounts::named(table, lookup)?,
            Times::new(table, "day"),
            Amounts::new(table, "amount", options.marks(&[])),
        );
        let (mut advances, mut known) = (Vec::new(), HashMap::new());
        for row in table.rows() {
            let account = report.check_cells(row).then(|| accounts::of_row(row, &accounts, report)).flatten();
            let Some(advance) = account.and_then(|account| advance(row, account, (&days, &amounts), report)) else {
                continue;
            };
            match known.insert((advance.statement_key(), advance.day), row) {
                // Two equal payments may both be true, so neither is dropped.
                Some(first) => report.error(
                    row,
                    "day",
                    coded!(file::AdvanceTwice { account: advance.account, row: Origin::from(first) }),
                ),
                None => advances.push(advance),
            }
        }
        describe(&advances, report);
        Ok(advances)
    })
}

/// `None` after an error.
fn advance<'a>(
    row: Row<'a>,
    account: &Account,
    (days, amounts): (&Times<'a>, &Amounts<'a>),
    report: &mut Report,
) -> Option<Advance> {
    let place = PLACES.map(|label| Some((label.to_owned(), report.check(row, label, row.cell(label).text())?)));
    let day = report.check(row, "day", day(days, row, "day"));
    let (amount, currency) = amounts.read(row, report)?;
    let place = place
        .into_iter()
        .filter(|label| label.as_ref().is_none_or(|(_, text)| !text.is_empty()))
        .collect::<Option<_>>()?;
    let given = api::Advance {
        place,
        day: day?.to_string(),
        currency,
        amount: amount.normalize().to_string(),
        ..Default::default()
    };
    let refuse = |message: message_codes::Message| {
        report.error(row, message.parameter("field").unwrap_or("day"), message.clone());
    };
    Advance::parse(&given, account).map_err(refuse).ok()
}

fn describe(advances: &[Advance], report: &mut Report) {
    for advance in advances {
        report.preview(|| {
            let api::Advance { account, path, day, currency, amount, .. } = advance.message();
            [account, path, day, amount, currency]
        });
    }
    let amounts = advances.iter().map(|advance| (advance.currency.as_str(), advance.amount));
    describe_sums(amounts, report, |items, [least, most, sum], currency| {
        coded!(file::RangeOfAdvances { items, least, most, sum, currency })
    });
    if let Some((first, last)) = extremes(advances.iter().map(|advance| advance.day)) {
        report.range(coded!(file::RangeOfDays { first, last }));
    }
}
