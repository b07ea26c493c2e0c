//! Compares what radio meters sent with the rows of the tables.
//!
//! ```text
//!   row                    --> wrong: its meter sent nothing with these values at `read_at`, or not in this slot
//!   acknowledged telegram  --> missing: its slot has no row, or only a later one
//! ```

use std::collections::HashMap;

use super::Finding;
use super::database::{Row, SCHEDULED};
use super::schedules::Slot;
use crate::ledger::Values;
use crate::radio::{Record, Telegram};

pub struct Pushed<'a> {
    /// By meter and time.
    sent: HashMap<(&'a str, i64), &'a Telegram>,
    /// By meter and slot.
    rows: HashMap<(&'a str, i64), Vec<&'a Row>>,
}

impl<'a> Pushed<'a> {
    /// Looks at the rows of the meters of which `is_radio` holds.
    pub fn new(record: &'a Record, all_rows: &'a [Row], is_radio: impl Fn(&str) -> bool) -> Self {
        let mut rows = HashMap::<_, Vec<_>>::new();
        for row in all_rows.iter().filter(|row| is_radio(&row.meter)) {
            rows.entry((row.meter.as_str(), row.slot_ms)).or_default().push(row);
        }
        Self { sent: record.telegrams.iter().map(|sent| ((sent.meter.as_str(), sent.at), sent)).collect(), rows }
    }

    pub fn stored(&self) -> usize {
        self.rows.values().map(Vec::len).sum()
    }

    pub fn doubled(&self) -> Vec<Finding> {
        let further = self.rows.values().flat_map(|rows| rows.iter().skip(1));
        further.map(|row| of_row("doubled", row, "a second row for this slot")).collect()
    }

    /// `slot_at` gives a meter's slot at a moment, if that is known.
    pub fn wrong(&self, slot_at: impl Fn(&str, i64) -> Option<Slot>) -> Vec<Finding> {
        let wrong = |row: &&Row| match self.sent.get(&(row.meter.as_str(), row.read_at_ms)) {
            None => Some(of_row("wrong", row, "the meter sent nothing then")),
            Some(sent) if !holds(row, sent) => Some(of_row("wrong", row, &format!("the meter sent {sent:?}"))),
            Some(sent) => slot_at(&sent.meter, sent.at)
                .filter(|slot| slot.begin != row.slot_ms || row.kind != SCHEDULED)
                .map(|slot| of_row("wrong", row, &format!("it belongs to the slot {} ms", slot.begin))),
        };
        self.rows.values().flatten().filter_map(wrong).collect()
    }

    /// `None` if the `slot` of `telegram` has one row, of this telegram or of an earlier one.
    pub fn missing(&self, telegram: &Telegram, slot: Slot) -> Option<Finding> {
        let Telegram { meter, at, .. } = telegram;
        let is_true = |row: &Row| self.sent.get(&(meter.as_str(), row.read_at_ms)).is_some_and(|sent| holds(row, sent));
        let has = match self.rows.get(&(meter.as_str(), slot.begin)).map_or(&[][..], Vec::as_slice) {
            [] => "no row".to_owned(),
            [row] if row.read_at_ms > *at => format!("only the later one of {} ms", row.read_at_ms),
            [row] if is_true(row) => return None,
            [_] => "a row that the meter did not send".to_owned(),
            rows => format!("{} rows", rows.len()),
        };
        let text = format!("its telegram of {at} ms was acknowledged, and the slot {} ms has {has}", slot.begin);
        Some(Finding { kind: "missing", subject: meter.clone(), at_ms: *at, text })
    }
}

/// Hearth may add the difference of the temperatures, and details of the message.
fn holds(row: &Row, sent: &Telegram) -> bool {
    let difference_millikelvin = sent.values.difference_millikelvin;
    Values { difference_millikelvin, ..row.values } == sent.values
        && sent.extra.iter().all(|(key, value)| row.extra.get(key) == Some(value))
}

fn of_row(kind: &'static str, row: &Row, why: &str) -> Finding {
    let Row { meter, slot_ms, read_at_ms, node, values, extra, .. } = row;
    let text =
        format!("row of slot {slot_ms} ms, heard at {read_at_ms} ms by node {node}, with {values:?} {extra:?}: {why}");
    Finding { kind, subject: meter.clone(), at_ms: *slot_ms, text }
}
