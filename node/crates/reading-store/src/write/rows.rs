//! Records of a spool as rows of the tables `reading` and `missed`.
//!
//! A value arrives as it was read, or not at all: a record that does not fit its columns is an error that names the
//! field and its value. What has no column, as a quantity of a later release, is kept in the column `extra`.

use std::str::FromStr;

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading, SpooledValue};
use jiff::civil::DateTime;
use meter_protocols::MissReason;
use metering_model::meter::Quantity;
use mysql_async::Value;
use sql::connection::{Cell, StatementRow, civil_moment, push_literal};

use crate::extra::{self, Extra};
use crate::slot_key::SlotKey;

/// A row that borrows from its record: a batch has millions of cells, and nothing is allocated for them.
#[derive(Debug, Clone)]
pub struct RecordRow<'r> {
    /// The record's index in its batch.
    pub index: usize,
    pub key: SlotKey,
    pub is_missed: bool,
    /// Whether it can meet no other row, neither in the table nor of its batch.
    pub is_new: bool,
    record: &'r SpoolRecord,
    slot: DateTime,
    at: DateTime,
    content: RowContent<'r>,
}

#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "nearly all rows are readings: a box for each costs more than it saves")]
enum RowContent<'r> {
    Reading(ReadingCells<'r>),
    Miss(&'r SpooledMiss),
}

#[derive(Debug, Clone)]
struct ReadingCells<'r> {
    reading: &'r SpooledReading,
    quantities: [Option<i64>; Quantity::ALL.len()],
    meter_time: Option<DateTime>,
    extra: Option<String>,
}

/// The columns of [`Quantity::ALL`].
#[expect(clippy::indexing_slicing, reason = "it is evaluated by the compiler")]
pub const QUANTITIES: [&str; Quantity::ALL.len()] = {
    let mut columns = [""; Quantity::ALL.len()];
    let mut index = 0;
    while index < columns.len() {
        columns[index] = Quantity::ALL[index].declaration().field;
        index += 1;
    }
    columns
};

const BEFORE_QUANTITIES: [&str; 7] = ["meter_id", "slot", "kind", "read_at", "node_id", "line_id", "epoch"];
/// `extra` has to be the last: for MySQL the statement that loads a file converts it.
const AFTER_QUANTITIES: [&str; 9] =
    ["meter_time", "valve", "quality", "attempts", "command_id", "identity", "raw", "shape", "extra"];
const READING_COLUMN_COUNT: usize = BEFORE_QUANTITIES.len() + QUANTITIES.len() + AFTER_QUANTITIES.len();

/// The columns of `reading`, in the order of [`RecordRow::each_cell`].
pub const READING_COLUMNS: &[&str] = &reading_columns();

const fn reading_columns() -> [&'static str; READING_COLUMN_COUNT] {
    let mut columns = [""; READING_COLUMN_COUNT];
    let (before, rest) = columns.split_at_mut(BEFORE_QUANTITIES.len());
    let (quantities, after) = rest.split_at_mut(QUANTITIES.len());
    before.copy_from_slice(&BEFORE_QUANTITIES);
    quantities.copy_from_slice(&QUANTITIES);
    after.copy_from_slice(&AFTER_QUANTITIES);
    columns
}

/// The columns of `missed`, in the order of [`RecordRow::each_cell`].
pub const MISSED_COLUMNS: &[&str] = &[
    "meter_id", "slot", "kind", "reason", "detail", "attempts", "at", "node_id", "line_id", "epoch", "raw", "identity",
];

const IDENTITY_CHARS: usize = 32;
const RAW_BYTES: usize = 8192;
const REASON_CHARS: usize = 32;
const DETAIL_CHARS: usize = 255;
const MISSED_RAW_BYTES: usize = 1024;
/// The greatest number of a valve's state; 0 is no valve.
const VALVE_STATE_MAX: u32 = 3;
/// The arrival of a message is stored if it is this much later than its reception, ms.
const ARRIVAL_NOTED_MS: u64 = 60_000;
/// Bytes that a number or a moment takes in a statement, at most.
const CELL_BYTES: usize = 32;

/// Why a record is no row. Names the field and its value.
type RowError = String;

impl<'r> RecordRow<'r> {
    pub fn new(index: usize, record: &'r SpoolRecord, is_new: bool) -> Result<Self, RowError> {
        let key = SlotKey::of(record).ok_or_else(|| format!("kind {} is none", record.kind))?;
        let content = match &record.content {
            Some(Content::Reading(reading)) => RowContent::Reading(ReadingCells::new(reading, record)?),
            Some(Content::Miss(miss)) => RowContent::Miss(checked(miss)?),
            None => return Err("it holds neither a reading nor a miss".to_owned()),
        };
        let (slot, at) = (civil_moment("slot", record.slot)?, civil_moment("at", record.read_at())?);
        let is_missed = matches!(content, RowContent::Miss(_));
        Ok(Self { index, key, is_missed, is_new, record, slot, at, content })
    }

    /// Whether it is of a message that came through a line that listens.
    pub const fn is_heard(&self) -> bool {
        self.record.heard_at > 0
    }

    /// Whether it is a missed slot with a telegram that waits for a key or a format.
    pub fn keeps_telegram(&self) -> bool {
        matches!(self.content, RowContent::Miss(miss) if MissReason::KEPT.iter().any(|kept| kept.name() == miss.reason))
    }

    /// Calls `take` with each cell, in the order of [`READING_COLUMNS`] or [`MISSED_COLUMNS`].
    pub fn each_cell(&self, mut take: impl FnMut(Cell<'_>)) {
        let record = self.record;
        let (meter, slot, kind) =
            (Cell::UInt(self.key.meter), Cell::Moment(self.slot), Cell::UInt(self.key.kind.into()));
        let owner = [record.node, record.line, record.epoch].map(Cell::UInt);
        [meter, slot, kind].into_iter().for_each(&mut take);
        let (at, attempts) = (Cell::Moment(self.at), Cell::UInt(record.attempts.into()));
        match &self.content {
            RowContent::Reading(cells) => {
                take(at);
                owner.into_iter().for_each(&mut take);
                cells.each(attempts, record.command, take);
            }
            RowContent::Miss(SpooledMiss { reason, detail, raw, identity }) => {
                [Cell::Text(reason), Cell::Text(detail), attempts, at].into_iter().for_each(&mut take);
                owner.into_iter().for_each(&mut take);
                take(if raw.is_empty() { Cell::Null } else { Cell::Bytes(raw) });
                take(Cell::Text(identity));
            }
        }
    }
}

impl StatementRow for &RecordRow<'_> {
    fn into_values(self) -> Vec<Value> {
        let mut values = Vec::with_capacity(READING_COLUMN_COUNT);
        self.each_cell(|cell| values.push(cell.into()));
        values
    }

    fn push_text(&self, sql: &mut Vec<u8>) {
        let mut before = b'(';
        self.each_cell(|cell| {
            sql.push(std::mem::replace(&mut before, b','));
            push_literal(sql, cell);
        });
        sql.push(b')');
    }

    fn max_bytes(&self) -> usize {
        // As text every byte may become two.
        match &self.content {
            RowContent::Reading(ReadingCells { reading, extra, .. }) => {
                let long = reading.raw.len() + reading.identity.len() + extra.as_ref().map_or(0, String::len);
                READING_COLUMN_COUNT * CELL_BYTES + long * 2
            }
            RowContent::Miss(SpooledMiss { reason, detail, raw, identity }) => {
                let long = reason.len() + detail.len() + raw.len() + identity.len();
                MISSED_COLUMNS.len() * CELL_BYTES + long * 2
            }
        }
    }
}

impl<'r> ReadingCells<'r> {
    fn new(reading: &'r SpooledReading, record: &SpoolRecord) -> Result<Self, RowError> {
        let (quantities, mut extra) = quantities(&reading.values)?;
        let meter_time = civil(&reading.meter_time);
        if meter_time.is_none() && !reading.meter_time.is_empty() {
            extra.insert("meter_time".to_owned(), reading.meter_time.clone().into());
        }
        extra::add_details(&mut extra, reading);
        if record.at.saturating_sub(record.read_at()) >= ARRIVAL_NOTED_MS {
            extra.insert(extra::ARRIVED_AT.to_owned(), record.at.into());
        }
        if reading.valve > VALVE_STATE_MAX {
            return Err(format!("valve {} is no state", reading.valve));
        }
        check_chars("identity", &reading.identity, IDENTITY_CHARS)?;
        check_bytes("raw", &reading.raw, RAW_BYTES)?;
        let extra = (!extra.is_empty()).then(|| serde_json::Value::Object(extra).to_string());
        Ok(Self { reading, quantities, meter_time, extra })
    }

    fn each(&self, attempts: Cell<'_>, command: u64, mut take: impl FnMut(Cell<'_>)) {
        let Self { reading, quantities, meter_time, extra } = self;
        let unless_zero = |number: u64| if number == 0 { Cell::Null } else { Cell::UInt(number) };
        quantities.iter().for_each(|value| take(value.map_or(Cell::Null, Cell::Int)));
        take(meter_time.map_or(Cell::Null, Cell::Moment));
        take(unless_zero(reading.valve.into()));
        take(Cell::UInt(reading.quality.into()));
        take(attempts);
        take(unless_zero(command));
        take(Cell::Text(&reading.identity));
        take(Cell::Bytes(&reading.raw));
        take(Cell::UInt(reading.shape.into()));
        take(extra.as_deref().map_or(Cell::Null, Cell::Text));
    }
}

/// The values in the order of [`QUANTITIES`], and those that have no column.
fn quantities(values: &[SpooledValue]) -> Result<([Option<i64>; Quantity::ALL.len()], Extra), RowError> {
    let mut columns = [None; Quantity::ALL.len()];
    let mut extra = Extra::new();
    for SpooledValue { quantity, value } in values {
        let index = quantity.checked_sub(1).ok_or_else(|| format!("quantity {quantity} is none"))?;
        let is_twice = match columns.get_mut(index as usize) {
            Some(column) => column.replace(*value).is_some(),
            None => extra.insert(extra::key_of(*quantity), (*value).into()).is_some(),
        };
        if is_twice {
            return Err(format!("quantity {quantity} is given twice"));
        }
    }
    Ok((columns, extra))
}

fn checked(miss: &SpooledMiss) -> Result<&SpooledMiss, RowError> {
    check_chars("reason", &miss.reason, REASON_CHARS)?;
    check_chars("detail", &miss.detail, DETAIL_CHARS)?;
    check_chars("identity", &miss.identity, IDENTITY_CHARS)?;
    check_bytes("raw", &miss.raw, MISSED_RAW_BYTES)?;
    Ok(miss)
}

fn check_bytes(field: &str, bytes: &[u8], most: usize) -> Result<(), RowError> {
    if bytes.len() > most {
        return Err(format!("{field} of {} bytes is longer than {most}", bytes.len()));
    }
    Ok(())
}

fn check_chars(field: &str, text: &str, most: usize) -> Result<(), RowError> {
    // A text never has more characters than bytes.
    let count = if text.len() > most { text.chars().count() } else { 0 };
    if count > most {
        return Err(format!("{field} of {count} characters is longer than {most}"));
    }
    Ok(())
}

/// What the meter's own clock showed, if that is a time.
fn civil(text: &str) -> Option<DateTime> {
    DateTime::from_str(text).ok().filter(|time| time.year() >= 1000)
}
