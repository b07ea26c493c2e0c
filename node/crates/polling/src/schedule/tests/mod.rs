//! The schedule of one line: step by step, and driven through simulated time with simulated meters.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test fails by panicking")]

mod changes;
mod simulated;
mod steps;

use std::sync::Arc;

use base::timetable::{Timetable, Zone};
use metering_model::meter::{Address, LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::plant::calendar::Calendar;
use plant_state::registry::{Meter, MeterSchedule};

use super::*;

const START: u64 = 1_700_000_000_123;

fn limits() -> ScheduleLimits {
    ScheduleLimits { spread_percent: 10, ..ScheduleLimits::from(&config::Polling::default()) }
}

/// 2023-11-14T23:58:00Z: two minutes later it is midnight, and [`heated`].
const EVE: u64 = 1_700_006_280_000;
const MIDNIGHT: u64 = EVE + 120_000;

fn heated() -> Calendar {
    let day = |text: &str| text.parse().unwrap();
    Calendar { yearly: Some((day("11-15"), day("03-15"))), ..Calendar::default() }
}

fn table(schedule: &str) -> Arc<Timetable> {
    Arc::new(Timetable::new(&schedule.parse().unwrap(), &heated(), &Zone::utc()))
}

fn scheduled(id: u64, table: &Arc<Timetable>) -> ScheduledMeter {
    let meter = Meter {
        id: MeterId(id),
        name: format!("m{id}"),
        line: LineId(1),
        address: Address::MbusPrimary(1),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 1, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    };
    ScheduledMeter { meter: Arc::new(meter), table: Arc::clone(table), since: UnixMillis(0), due_since: UnixMillis(0) }
}

/// Nothing is spread.
fn at_once() -> ScheduleLimits {
    ScheduleLimits { spread_percent: 0, ..limits() }
}

fn meter(id: u64, interval_s: u32, offset_s: u32) -> ScheduledMeter {
    scheduled(id, &table(&format!("every {interval_s}s offset {offset_s}s")))
}

fn fresh(limits: ScheduleLimits, meters: &[ScheduledMeter], now: u64) -> Schedule {
    let mut schedule = Schedule::new(LineId(1), limits);
    assert_eq!(schedule.set_meters(meters, UnixMillis(now)), []);
    schedule
}

/// What is to be read now.
fn polled(schedule: &Schedule, now: u64) -> DueRead {
    match schedule.next(UnixMillis(now)) {
        NextRead::Poll(due) => due,
        other => panic!("nothing is due: {other:?}"),
    }
}
