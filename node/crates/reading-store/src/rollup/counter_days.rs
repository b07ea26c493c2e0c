//! The registers of allocators and valves: where a reading has them, and the table `counter_day`, which outlasts the readings.

use billing::{Counter, Days};
use jiff::civil::Date;
use metering_model::meter::ExtraQuantity;
use mysql_async::Row;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, as_ms, cell, day_value};
use sql::row;

use crate::extra;
use crate::meter_sets::list;

pub const COUNTERS: [Counter; 2] = [Counter::AllocatorUnits, Counter::OpenTime];
/// Of `reading`, for [`Sample::of`]. A meter has an operating time too, and unlike a valve a volume.
pub const COLUMNS: &str = "IF(volume_millilitre IS NULL, operating_seconds, NULL) AS open_time, \
                           IF(volume_millilitre IS NULL, extra, NULL) AS extra";
const DAYS: Table = Table { name: "counter_day", on_duplicate: OnDuplicate::Replace { key_columns: 3 } };
/// Of a date, without the time that may follow it.
const DATE_CHARACTERS: usize = 10;

/// What a counter showed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Register {
    pub meter: u64,
    /// When it is booked, Unix ms.
    pub at: u64,
    /// The key of its reading. It is before `at` where that was late.
    pub slot: u64,
    pub value: i64,
    /// Of the device that answered; empty where it did not say.
    pub identity: String,
    /// The flags of the reading; of a day, those of all its readings together.
    pub quality: u32,
    /// The import that it comes from; 0 for a polled one.
    pub edit: u64,
    /// What an allocator stored at its last due date, and that date as it was sent.
    pub due: Option<(i64, String)>,
}

/// What one reading has of these registers.
#[derive(Debug, Clone, Default)]
pub struct Sample {
    open_time: Option<i64>,
    extra: Vec<u8>,
}

impl Sample {
    /// From the [`COLUMNS`].
    pub fn of(row: &Row) -> Option<Self> {
        Some(Self { open_time: cell(row, "open_time")?, extra: cell::<Option<_>>(row, "extra")?.unwrap_or_default() })
    }

    pub fn archived(reading: &archive::Reading) -> Self {
        let own = || Self { open_time: reading.number("operating_seconds"), extra: reading.text("extra").into() };
        reading.number("volume_millilitre").map_or_else(own, |_| Self::default())
    }

    /// `register` with the value of `counter`, if there is one.
    pub fn register(&self, counter: Counter, register: impl FnOnce() -> Register) -> Option<Register> {
        if counter == Counter::OpenTime {
            return Some(Register { value: self.open_time?, ..register() });
        }
        let extra = extra::parse(Some(&self.extra))?;
        let number = |quantity: ExtraQuantity| extra.get(quantity.name())?.as_i64();
        let date = || extra::due_date(&extra).chars().take(DATE_CHARACTERS).collect();
        let due = number(ExtraQuantity::DueAllocatorUnits).map(|value| (value, date()));
        Some(Register { value: number(ExtraQuantity::AllocatorUnits)?, due, ..register() })
    }
}

pub fn rows(session: &Session, day: Date, firsts: Vec<(Counter, Register)>) -> Result<Vec<NamedRow>, DatabaseError> {
    let row = |(counter, Register { meter, at, slot, value, identity, quality, due, .. }): (Counter, Register)| {
        let (due_value, due_date) = due.unzip();
        Ok(row! {
            meter_id: meter, counter: counter.name(), day: day_value(day), slot: session.moment(slot)?,
            booked_at: session.moment(at)?, value, due_value, due_date: due_date.unwrap_or_default(), identity, doubts: quality,
        })
    };
    firsts.into_iter().map(row).collect()
}

pub async fn store(session: &mut Session, day: Date, firsts: Vec<(Counter, Register)>) -> Result<(), DatabaseError> {
    let rows = rows(session, day, firsts)?;
    DAYS.insert(session, rows).await
}

pub async fn load(
    session: &mut Session,
    counter: Counter,
    meters: &[u64],
    days: Days,
) -> Result<Vec<Register>, DatabaseError> {
    let [slot, booked] = ["slot", "booked_at"].map(as_ms);
    let meters = list(meters);
    let sql = format!(
        "SELECT meter_id, {slot}, {booked}, value, due_value, due_date, identity, doubts FROM counter_day \
         WHERE meter_id IN ({meters}) AND counter = ? AND day >= ? AND day < ?"
    );
    let read = |row: &Row| {
        Some(Register {
            meter: cell(row, "meter_id")?,
            at: cell(row, "booked_at_ms")?,
            slot: cell(row, "slot_ms")?,
            value: cell(row, "value")?,
            identity: cell(row, "identity")?,
            quality: cell(row, "doubts")?,
            edit: 0,
            due: cell::<Option<i64>>(row, "due_value")?.zip(cell(row, "due_date")),
        })
    };
    let found = session.select(&sql, vec![counter.name().into(), day_value(days.from), day_value(days.to)], read).await;
    found.or_else(|error| if error.is_missing_table() { Ok(Vec::new()) } else { Err(error) })
}
