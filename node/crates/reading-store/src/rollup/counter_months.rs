//! The table `counter_month`. A year's run reads 14 of its rows for an allocator, in place of 400 days.

use billing::{Counter, Days};
use jiff::civil::Date;
use metering_model::meter::{Quality, ValueUse};
use mysql_async::Row;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, cell, day_cell, day_value};
use sql::row;

use crate::meter_sets::list;
use crate::rollup::counter_days::{self, Register};

const MONTHS: Table = Table { name: "counter_month", on_duplicate: OnDuplicate::Replace { key_columns: 3 } };
const HOUR_MS: u64 = 3_600_000;
/// Flags for which validation needs the days themselves.
const DOUBTS: Quality = ValueUse::MonthByEnds.spoiled_by();

/// The first and the last day of a month on which a register was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CounterMonth {
    pub month: Date,
    pub ends: [Register; 2],
    /// The highest rise per hour between its days. `None`: they tell more than its ends do.
    pub steepest: Option<i64>,
}

/// `days` are in order.
fn steepest(days: &[Register]) -> Option<i64> {
    let rise = |(one, next): (&Register, &Register)| {
        let is_alike = one.value <= next.value && one.identity == next.identity && one.due == next.due;
        let hours = i64::try_from(next.at.checked_sub(one.at)? / HOUR_MS).ok()?;
        is_alike.then(|| (next.value - one.value) / hours.max(1))
    };
    let is_doubted = |day: &Register| Quality(day.quality).has_any(DOUBTS);
    let steepest = days.iter().zip(days.iter().skip(1)).try_fold(0, |most: i64, pair| Some(most.max(rise(pair)?)));
    steepest.filter(|_| !days.iter().any(is_doubted))
}

fn row(counter: Counter, month: Date, days: &[Register]) -> Option<NamedRow> {
    let (first, last) = days.first().zip(days.last())?;
    let (due_value, due_date) = last.due.clone().unzip();
    Some(row! {
        meter_id: first.meter, counter: counter.name(), month: day_value(month),
        first_slot_ms: first.slot, first_booked_ms: first.at, first_register: first.value,
        last_slot_ms: last.slot, last_booked_ms: last.at, last_register: last.value,
        due_value, due_date: due_date.unwrap_or_default(), identity: &last.identity, steepest: steepest(days),
    })
}

/// The rows that `meters` should have for the month of `day`.
pub async fn rows(
    session: &mut Session,
    counter: Counter,
    meters: &[u64],
    day: Date,
) -> Result<Vec<NamedRow>, DatabaseError> {
    let mut days = counter_days::load(session, counter, meters, Days::month(day)).await?;
    days.sort_by_key(|day| (day.meter, day.slot));
    let by_meter = days.chunk_by(|one, next| one.meter == next.meter);
    Ok(by_meter.filter_map(|days| row(counter, day.first_of_month(), days)).collect())
}

/// Makes the month of `day` again for the meters that have a new value on it.
pub async fn update(session: &mut Session, day: Date, changed: &[(Counter, u64)]) -> Result<(), DatabaseError> {
    for counter in counter_days::COUNTERS {
        let meters = Vec::from_iter(changed.iter().filter(|(of, _)| *of == counter).map(|(_, meter)| *meter));
        if !meters.is_empty() {
            let rows = rows(session, counter, &meters, day).await?;
            MONTHS.insert(session, rows).await?;
        }
    }
    Ok(())
}

/// Those that begin in `days`, by meter and month.
pub async fn load(
    session: &mut Session,
    counter: Counter,
    meters: &[u64],
    days: Days,
) -> Result<Vec<CounterMonth>, DatabaseError> {
    let sql = format!(
        "SELECT meter_id, month, first_slot_ms, first_booked_ms, first_register, last_slot_ms, last_booked_ms, last_register, \
         due_value, due_date, identity, steepest FROM counter_month \
         WHERE meter_id IN ({}) AND counter = ? AND month >= ? AND month < ? ORDER BY meter_id, counter, month",
        list(meters)
    );
    let read = |row: &Row| {
        let due = cell::<Option<i64>>(row, "due_value")?.zip(cell(row, "due_date"));
        let alike =
            Register { meter: cell(row, "meter_id")?, identity: cell(row, "identity")?, due, ..Register::default() };
        let end = |[slot, at, value]: [&str; 3], alike| {
            Some(Register { slot: cell(row, slot)?, at: cell(row, at)?, value: cell(row, value)?, ..alike })
        };
        let first = end(["first_slot_ms", "first_booked_ms", "first_register"], alike.clone())?;
        let ends = [first, end(["last_slot_ms", "last_booked_ms", "last_register"], alike)?];
        Some(CounterMonth { month: day_cell(row, "month")?, ends, steepest: cell(row, "steepest")? })
    };
    let found = session.select(&sql, vec![counter.name().into(), day_value(days.from), day_value(days.to)], read).await;
    Ok(sql::connection::if_table_exists(found)?.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_is_told_by_its_ends_only_if_nothing_happened_between_them() {
        let day = |day: u64, value| Register { at: day * 24 * HOUR_MS, value, ..Register::default() };
        assert_eq!(steepest(&[day(0, 0), day(1, 240), day(3, 1_200)]), Some(20));
        let others = [
            day(1, 99),
            Register { identity: "new".to_owned(), ..day(1, 100) },
            Register { due: Some((5, String::new())), ..day(1, 100) },
            Register { quality: Quality::METER_ERROR.0, ..day(1, 100) },
        ];
        assert_eq!(others.map(|other| steepest(&[day(0, 100), other, day(2, 100)])), [None; 4]);
    }
}
