//! Puts the values of a meter into the order of time, one for each moment, also where summer time begins and ends, and
//! where the meter was exchanged.

use std::sync::Arc;

use billing::{Counter, Unit};
use message_codes::coded;

use super::Value;
use crate::billing_import::clock::{Clock, Shift, When, shown, zone_name};
use crate::billing_import::{Origin, Report, Tally};
use crate::table::{Row, Table};

/// The first value of a new device follows the last one of the old device so much later, ms.
const EXCHANGE: i64 = 1_000;

#[derive(Debug, Clone)]
pub struct Found {
    pub counter: Counter,
    /// Unix ms
    pub at: i64,
    pub value: i64,
    pub serial: Option<Arc<String>>,
    /// Its position in the table.
    pub record: u32,
    pub shift: Shift,
}

impl Found {
    fn is_at(&self, other: &Self) -> bool {
        (self.counter, self.at) == (other.counter, other.at)
    }
}

pub struct Series<'a> {
    table: &'a Table,
    clock: &'a Clock<'a>,
    report: &'a mut Report,
    /// Of records.
    repeated: Tally<u32>,
    skipped: Tally<u32>,
    /// Of the skipped ones.
    ignored: u64,
}

impl<'a> Series<'a> {
    pub const fn new(table: &'a Table, clock: &'a Clock<'a>, report: &'a mut Report) -> Self {
        Self { table, clock, report, repeated: Tally::NONE, skipped: Tally::NONE, ignored: 0 }
    }

    /// `is_trusted`: these are register values, whatever they look like.
    pub fn ordered(&mut self, meter: &str, mut found: Vec<Found>, is_trusted: bool) -> Vec<Value> {
        let order = |found: &Found| (found.counter, found.at, found.shift == Shift::Skipped, found.record);
        found.sort_unstable_by_key(order);
        found.chunk_by_mut(Found::is_at).for_each(|same| self.part_repeated(same));
        found.sort_unstable_by_key(order);
        found.chunk_by_mut(is_same_register).for_each(part_exchanges);
        found.sort_unstable_by_key(order);
        found.dedup_by(|next, kept| {
            let is_same = next.is_at(kept);
            match next.shift {
                _ if !is_same => {}
                Shift::Skipped if kept.shift != Shift::Skipped => self.ignored += 1,
                _ if next.value != kept.value => self.conflict(meter, kept, next),
                _ => kept.serial = kept.serial.take().or_else(|| next.serial.take()),
            }
            is_same
        });
        found
            .chunk_by(is_same_register)
            // An allocator begins again every year.
            .filter(|register| !is_trusted && register.iter().all(|found| found.counter != Counter::AllocatorUnits))
            .for_each(|register| self.check_steady(meter, register));
        found.into_iter().map(|Found { counter, at, value, serial, .. }| Value { counter, at, value, serial }).collect()
    }

    /// A register rises, so of the values at a time that occurs twice the higher one is the later, however the file is sorted.
    fn part_repeated(&mut self, same: &mut [Found]) {
        let is_repeated = |found: &&Found| matches!(found.shift, Shift::Repeated(_));
        let order = |found: &Found| (found.value, found.record);
        let lowest = same.iter().filter(is_repeated).map(order).min();
        let highest = same.iter().filter(is_repeated).map(order).max();
        for found in same {
            match found.shift {
                Shift::None => {}
                Shift::Skipped => self.skipped.add(found.record),
                Shift::Repeated(minutes) => {
                    self.repeated.add(found.record);
                    if highest.is_some_and(|(value, _)| value == found.value) && lowest != Some(order(found)) {
                        found.at += i64::from(minutes) * 60_000;
                    }
                }
            }
        }
    }

    /// Validation copes with a few false values. A series that keeps going back is consumption, or two series.
    fn check_steady(&mut self, meter: &str, register: &[Found]) {
        let shown = || register.iter().filter(|found| found.value > 0);
        let (mut steps, mut falls) = (0, Tally::NONE);
        for (one, next) in shown().zip(shown().skip(1)).filter(|(one, next)| one.serial == next.serial) {
            steps += 1;
            if next.value < one.value - one.value / 100 {
                falls.add(next);
            }
        }
        let is_unsteady = falls.count >= 3 && falls.count * 4 > steps || falls.count == 2 && steps == 2;
        if let Some((first, row)) =
            falls.first.filter(|_| is_unsteady).and_then(|first| Some((first, self.table.row(first.record as usize)?)))
        {
            let message = coded!(file::RegisterUnsteady { meter, falls: falls.count, steps });
            self.report.error(row, first.counter.name(), message);
        }
    }

    fn row(&self, record: u32) -> Option<(Row<'a>, When)> {
        let row = self.table.row(record as usize)?;
        Some((row, self.clock.read(row).ok()?))
    }

    fn conflict(&mut self, meter: &str, first: &Found, second: &Found) {
        let (Some((first_row, _)), Some((row, when))) = (self.row(first.record), self.row(second.record)) else {
            return;
        };
        let unit = Unit::KWH.showing(first.counter);
        let [value, other] = [second, first].map(|found| format!("{} {}", unit.amount(found.value), unit.name()));
        let (time, first_row) = (shown(when.local), Origin::from(first_row));
        let message = coded!(file::ReadingTwice { meter, time, value, other, row: first_row });
        self.report.error(row, first.counter.name(), message);
    }

    pub fn finish(self) {
        if let Some((row, when)) = self.repeated.first.and_then(|record| self.row(record)) {
            let (time, zone, values) = (shown(when.local), zone_name(&when.zone), self.repeated.count);
            self.report.note(row, "time", coded!(file::TimesRepeated { time, zone, values }));
        }
        if let Some((row, when)) = self.skipped.first.and_then(|record| self.row(record)) {
            let (time, zone, ignored) = (shown(when.local), zone_name(&when.zone), self.ignored);
            self.report.note(
                row,
                "time",
                coded!(file::TimesSkipped { time, zone, moved: self.skipped.count - ignored, ignored }),
            );
        }
    }
}

fn is_same_register(one: &Found, other: &Found) -> bool {
    one.counter == other.counter
}

/// Of two devices at one time, the old one is that of the values before. Without any, it is not that of the values after, or else it
/// shows more.
fn part_exchanges(register: &mut [Found]) {
    let mut moments = register.chunk_by_mut(Found::is_at).peekable();
    let mut before = None;
    while let Some(same) = moments.next() {
        let devices = || same.iter().filter(|found| found.serial.is_some());
        let after = moments.peek().and_then(|next| next.first()?.serial.clone());
        let old = devices().max_by_key(|found| (found.serial == before, found.serial != after, found.value));
        let Some(old) = old.map(|old| old.serial.clone()) else { continue };
        before.clone_from(&old);
        for new in same.iter_mut().filter(|found| found.serial.is_some() && found.serial != old) {
            new.at += EXCHANGE;
            before.clone_from(&new.serial);
        }
    }
}
