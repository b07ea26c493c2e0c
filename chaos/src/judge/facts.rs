//! What the ledger says of the field itself: lines, meters, and when it all ended.
//!
//! The end of a field that was killed is its last entry.

use std::collections::HashMap;
use std::ops::Range;
use std::time::Duration;

use super::schedules::{Schedules, Slot};
use crate::clock::Stamp;
use crate::ledger::{Event, LineFacts, MeterFacts};

/// The most slots looked at for one meter: a ledger of years is a mistake in its clock.
const MOST_SLOTS: usize = 1_000_000;
/// How long after a stall the simulator still reads what has arrived during it.
const CATCH_UP: Duration = Duration::from_millis(200);

/// The field.
#[derive(Debug, Clone, Default)]
pub struct Facts {
    /// By name.
    pub lines: HashMap<String, LineFacts>,
    /// By name.
    pub meters: HashMap<String, MeterFacts>,
    /// When connections and periods of holding ended, by number.
    pub closed: HashMap<u64, Stamp>,
    /// When the simulator did not run, and then read what had arrived meanwhile.
    pub stalls: Vec<Range<Stamp>>,
    /// The last moment of the field.
    pub end: Stamp,
    /// When meters were due by the plant's schedules. Where these say nothing, the ledger's intervals count.
    pub schedules: Schedules,
}

impl Facts {
    /// Gathers them.
    pub fn of(events: &[Event]) -> Self {
        let mut facts = Self::default();
        for event in events {
            facts.note(event);
        }
        facts
    }

    /// The slot a moment lies in.
    pub fn slot(&self, meter: &str, moment_ms: i64) -> Slot {
        self.schedules.slot_at(meter, moment_ms).unwrap_or_else(|| {
            let offset = self.meters.get(meter).map_or(0, |meter| i64::from(meter.offset_s) * 1000);
            let interval = self.interval_ms(meter);
            let begin = (moment_ms - offset).div_euclid(interval) * interval + offset;
            Slot { begin, end: begin + interval }
        })
    }

    /// When the slot that begins at `begin_ms` ends.
    pub fn slot_end(&self, meter: &str, begin_ms: i64) -> i64 {
        self.schedules.end_of(meter, begin_ms).unwrap_or_else(|| begin_ms + self.interval_ms(meter))
    }

    /// The slots of a meter from `first` on that were over when the field ended.
    pub fn due(&self, meter: &str, first: i64) -> Vec<i64> {
        let end = self.end.wall / 1000;
        if let Some(due) = self.schedules.due(meter, first, end) {
            return due.take(MOST_SLOTS).collect();
        }
        let interval = self.interval_ms(meter);
        let slots = (0_i64..).map(|step| first + step * interval).take_while(|slot| slot + interval <= end);
        slots.take(MOST_SLOTS).collect()
    }

    /// The length of a meter's slots by the ledger.
    pub fn interval_ms(&self, meter: &str) -> i64 {
        self.meters.get(meter).map_or(1000, |meter| i64::from(meter.interval_s.max(1)) * 1000)
    }

    /// Whether what is stamped with this moment may have arrived much earlier.
    pub fn is_in_stall(&self, moment_ms: i64) -> bool {
        self.stalls.iter().any(|stall| (stall.start.wall..stall.end.wall).contains(&(moment_ms * 1000)))
    }

    fn note(&mut self, event: &Event) {
        match event {
            Event::Line(line) => drop(self.lines.insert(line.line.clone(), line.clone())),
            Event::Meter(meter) => drop(self.meters.insert(meter.meter.clone(), meter.clone())),
            Event::Close { at, speaker, .. } => {
                self.closed.extend(speaker.connections().into_iter().map(|number| (number, *at)));
                self.end = self.end.max(*at);
            }
            Event::Start { at, .. }
            | Event::Open { at, .. }
            | Event::Said { at, .. }
            | Event::Valve { at, .. }
            | Event::Stop { at } => {
                self.end = self.end.max(*at);
            }
            Event::Stall { since, at } => self.stalls.push(*since..at.after(CATCH_UP)),
            Event::Request(request) => self.end = self.end.max(request.at),
            Event::Answer(answer) => self.end = self.end.max(answer.at),
        }
    }
}
