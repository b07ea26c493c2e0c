//! The cells of a column as days and times. The other days of the column say whether `01/11/2026` is in November.

use std::cell::OnceCell;

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime};
use jiff::tz::Offset;
use message_codes::Message;
use message_codes::coded;

use super::grid::Kind;
use super::text::{fold_all, shortened};
use super::time::{self, Day, Order, Written};
use super::{Cell, Table, unanimous};
use crate::serial_day::DAY_ZERO;

const SECONDS_A_DAY: i64 = 86_400;
/// Date cells up to this day have only a time of day, also in a workbook that counts from 1904.
const LAST_DAY_ZERO: i64 = 1_463;

/// It has a day, a time of day, or both.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Moment {
    pub day: Option<Date>,
    /// Since midnight, up to 24 hours.
    pub clock: Option<SignedDuration>,
    pub offset: Option<Offset>,
    /// In place of an offset, in lower case.
    pub letters: Option<String>,
}

impl Moment {
    /// A day alone is its midnight. `None` without a day.
    pub fn local(&self) -> Option<DateTime> {
        DateTime::from(self.day?).checked_add(self.clock.unwrap_or_default()).ok()
    }
}

#[derive(Debug)]
pub struct Times<'a> {
    table: &'a Table,
    column: &'a str,
    order: OnceCell<Option<Order>>,
}

impl<'a> Times<'a> {
    pub const fn new(table: &'a Table, column: &'a str) -> Self {
        Self { table, column, order: OnceCell::new() }
    }

    /// `None` where the cell is empty.
    pub fn read(&self, cell: Cell<'_>) -> Result<Option<Moment>, Message> {
        match cell.kind {
            Kind::Error | Kind::Uncalculated => return Err(cell.unfolded().err().unwrap_or_else(|| cell.no_time())),
            Kind::Untyped | Kind::Text | Kind::Literal if cell.displayed.is_empty() => return Ok(None),
            _ => {}
        }
        let Written { day, clock, offset, letters } = written(cell).ok_or_else(|| cell.no_time())?;
        let day = day.map(|day| match day {
            Day::Sure(day, _) => Ok(day),
            Day::Ambiguous { day_first: one, month_first: other } => match self.order() {
                Some(order) => Ok(if order == Order::DayFirst { one } else { other }),
                None => Err(coded!(file::DateAmbiguous { text: shortened(cell.displayed), one, other })),
            },
        });
        Ok(Some(Moment { day: day.transpose()?, clock, offset, letters }))
    }

    fn order(&self) -> Option<Order> {
        let order = |cell| match written(cell)?.day? {
            Day::Sure(_, order) => order,
            Day::Ambiguous { .. } => None,
        };
        *self.order.get_or_init(|| unanimous(self.table.rows().filter_map(|row| order(row.cell(self.column)))))
    }
}

impl Cell<'_> {
    pub fn no_time(self) -> Message {
        coded!(file::TimeUnreadable { text: shortened(&self.displayed()) })
    }
}

fn written(cell: Cell<'_>) -> Option<Written> {
    let Some(days) = cell.value.parse::<f64>().ok().filter(|_| cell.kind == Kind::Date) else {
        let text = cell.verbatim().unwrap_or(cell.displayed);
        return time::parse(&fold_all(text.trim_start_matches('\'')));
    };
    // To the second: an hour is no binary fraction of a day, and a series that was filled down drifts.
    let seconds = (days * SECONDS_A_DAY as f64).round() as i64;
    let (days, clock) = (seconds.div_euclid(SECONDS_A_DAY), seconds.rem_euclid(SECONDS_A_DAY));
    let (day, clock) = match days {
        1 | LAST_DAY_ZERO if clock == 0 => (None, SECONDS_A_DAY),
        _ if days == 0 || days == LAST_DAY_ZERO - 1 => (None, clock),
        _ => (Some(DAY_ZERO.checked_add(SignedDuration::from_secs(seconds)).ok()?), clock),
    };
    Some(Written {
        day: day.map(|day| Day::Sure(day, None)),
        clock: Some(SignedDuration::from_secs(clock)),
        ..Written::default()
    })
}
