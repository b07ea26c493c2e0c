//! Finds which earlier freezes are filled by what a meter kept itself.
//!
//! ```text
//!   in an answer   2026-11-01 00:00   4711 kWh     in the meters' zone: a moment
//!   timetable      a freeze of the meter begins at exactly that moment: the value is stored for it, as backfilled
//! ```
//!
//! Values that come with ordinary answers are stored whether or not their slots were missed, each once by each owner of
//! the line; what was polled stays. Nothing is filled from a meter whose clock is off, nor for a slot that is still
//! open.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use base::config::Backfill;
use base::timetable::Zone;
use intake::validate;
use metering_model::meter::{CivilTime, MeterId, Quality, Reading};
use plant_state::UnixMillis;
use plant_state::plant::schedule::Freeze;

use super::line_update::ScheduledMeter;
use super::millis;

/// Matches what the meters of a line kept with their freezes.
#[derive(Debug)]
pub(super) struct HistoryMatcher {
    /// How far back freezes are filled.
    reach_ms: u64,
    /// The freezes that were filled already.
    stored: BTreeMap<MeterId, BTreeSet<u64>>,
}

/// The reading of an earlier slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct EarlierReading {
    pub(super) slot: UnixMillis,
    pub(super) reading: Reading,
}

impl HistoryMatcher {
    pub(super) fn new(config: &Backfill) -> Self {
        Self { reach_ms: millis(config.reach()), stored: BTreeMap::new() }
    }

    pub(super) fn set_settings(&mut self, config: &Backfill) {
        self.reach_ms = millis(config.reach());
    }

    /// Forgets the meters that are not on the line any more.
    pub(super) fn keep(&mut self, is_here: impl Fn(MeterId) -> bool) {
        self.stored.retain(|meter, _| is_here(*meter));
    }

    /// The earlier readings in an answer that came at `now`, at most `max`: months before days, the newest first, and
    /// none that is stored already.
    pub(super) fn earlier_readings(
        &self,
        scheduled: &ScheduledMeter,
        answer: &Reading,
        zone: &Zone,
        now: UnixMillis,
        max: usize,
    ) -> Vec<EarlierReading> {
        if answer.quality.has(Quality::CLOCK_OFF) {
            return Vec::new();
        }
        let mut found = BTreeMap::new();
        for kept in &answer.history {
            let Some((slot, freeze)) = self.freeze_at(scheduled, kept.at, zone, now) else { continue };
            if !self.is_stored(scheduled.meter.id, UnixMillis(slot)) {
                found.entry(Reverse((freeze, slot))).or_insert(kept);
            }
        }
        let earlier =
            |(Reverse((_, slot)), kept)| EarlierReading { slot: UnixMillis(slot), reading: answer.backfilled(kept) };
        found.into_iter().take(max).map(earlier).collect()
    }

    /// That slot is stored now.
    pub(super) fn stored(&mut self, meter: MeterId, slot: UnixMillis, now: UnixMillis) {
        let stored = self.stored.entry(meter).or_default();
        stored.insert(slot.0);
        *stored = stored.split_off(&now.0.saturating_sub(self.reach_ms));
    }

    pub(super) fn is_stored(&self, meter: MeterId, slot: UnixMillis) -> bool {
        self.stored.get(&meter).is_some_and(|stored| stored.contains(&slot.0))
    }

    /// What the meter's clock showed when the freeze `slot` began, by which the meter is asked for it. `None` if it is
    /// stored already, or nothing can fill it.
    pub(super) fn clock_time(
        &self,
        scheduled: &ScheduledMeter,
        slot: UnixMillis,
        zone: &Zone,
        now: UnixMillis,
    ) -> Option<CivilTime> {
        let shown = validate::shown(slot.0, zone).filter(|_| !self.is_stored(scheduled.meter.id, slot))?;
        self.freeze_at(scheduled, shown, zone, now).filter(|(begin, _)| *begin == slot.0).map(|_| shown)
    }

    /// The freeze of the meter that begins when its clock shows `at`, if it is over and within reach.
    fn freeze_at(
        &self,
        scheduled: &ScheduledMeter,
        at: CivilTime,
        zone: &Zone,
        now: UnixMillis,
    ) -> Option<(u64, Freeze)> {
        // In the hour that comes twice nobody knows which one it was.
        let [Some(moment), None] = validate::meant(at, zone) else { return None };
        let is_due = moment >= scheduled.since.0 && moment < now.0 && now.0 - moment <= self.reach_ms;
        let slot = scheduled.table.at(moment).filter(|slot| is_due && slot.begin == moment && slot.end <= now.0)?;
        Some((moment, slot.freeze?))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use base::timetable::Timetable;
    use metering_model::meter::{Address, Frozen, LineId, Measurement, Quantity, Shape};
    use plant_state::plant::calendar::Calendar;
    use plant_state::registry::{Meter, MeterSchedule};

    use super::*;

    const ZONE: &str = "Asia/Shanghai";

    fn at(text: &str) -> UnixMillis {
        UnixMillis(text.parse::<jiff::Timestamp>().expect("a moment").as_millisecond().unsigned_abs())
    }

    fn scheduled(schedule: &str) -> ScheduledMeter {
        let zone = Zone::or_utc(ZONE);
        let table = Timetable::new(&schedule.parse().expect("a schedule"), &Calendar::default(), &zone);
        let meter = Meter {
            id: MeterId(1),
            name: "m1".to_owned(),
            line: LineId(1),
            address: Address::MbusPrimary(1),
            profile: None,
            schedule: MeterSchedule::Interval { interval_s: 1, offset_s: 0 },
            enabled: true,
            labels: [].into(),
            identity: None,
        };
        ScheduledMeter {
            meter: Arc::new(meter),
            table: Arc::new(table),
            since: UnixMillis(0),
            due_since: UnixMillis(0),
        }
    }

    fn kept(month: u8, day: u8, hour: u8, value: i64) -> Frozen {
        let at = CivilTime { year: 2026, month, day, hour, minute: 0, second: 0 };
        let measurements = vec![Measurement { quantity: Quantity::Energy, value }];
        Frozen { at, measurements, quality: Quality::default() }
    }

    fn answer(history: Vec<Frozen>) -> Reading {
        Reading {
            identity: "12345678".to_owned(),
            profile: "p".to_owned(),
            measurements: vec![Measurement { quantity: Quantity::Energy, value: 99 }],
            extras: Vec::new(),
            points: Vec::new(),
            due: None,
            meter_time: None,
            valve: None,
            valve_percent: None,
            quality: Quality::default(),
            shape: Shape(7),
            history,
            raw: vec![0x68],
            lacks_main_register: false,
        }
    }

    fn matcher() -> HistoryMatcher {
        HistoryMatcher::new(&Backfill { days: 400, ..Backfill::default() })
    }

    const NOW: &str = "2026-11-26T04:10:00Z";
    const HOURS_AND_FREEZES: &str = "every 1h; daily 00:00; monthly 1 00:00";

    fn slots(matcher: &HistoryMatcher, scheduled: &ScheduledMeter, reading: &Reading) -> Vec<(String, i64)> {
        first_slots(matcher, scheduled, reading, usize::MAX)
    }

    fn first_slots(
        matcher: &HistoryMatcher,
        scheduled: &ScheduledMeter,
        reading: &Reading,
        max: usize,
    ) -> Vec<(String, i64)> {
        let shown =
            |slot: UnixMillis| jiff::Timestamp::from_millisecond(slot.0.cast_signed()).expect("a moment").to_string();
        let found = matcher.earlier_readings(scheduled, reading, &Zone::or_utc(ZONE), at(NOW), max);
        let value = |earlier: &EarlierReading| earlier.reading.value(Quantity::Energy).expect("an energy");
        found.iter().map(|earlier| (shown(earlier.slot), value(earlier))).collect()
    }

    #[test]
    fn a_value_fills_the_freeze_that_begins_when_it_was_kept_in_the_meters_zone() {
        let (matcher, reading) = (matcher(), answer(vec![kept(11, 1, 0, 42)]));
        let found = matcher.earlier_readings(&scheduled(HOURS_AND_FREEZES), &reading, &Zone::or_utc(ZONE), at(NOW), 9);
        let earlier = found.first().expect("one is filled");
        assert_eq!(earlier.slot, at("2026-10-31T16:00:00Z"));
        assert_eq!(earlier.reading.value(Quantity::Energy), Some(42));
        assert_eq!((earlier.reading.quality, earlier.reading.shape), (Quality::BACKFILLED, Shape::default()));
        assert_eq!((&earlier.reading.identity, &earlier.reading.raw), (&reading.identity, &reading.raw));
    }

    #[test]
    fn a_value_that_was_not_kept_when_a_due_freeze_began_fills_nothing() {
        let scheduled = scheduled(HOURS_AND_FREEZES);
        let none = |scheduled: &ScheduledMeter, kept| slots(&matcher(), scheduled, &answer(vec![kept])).is_empty();
        assert!(none(&scheduled, kept(11, 1, 1, 42)), "an hour is no freeze");
        assert!(none(&scheduled, kept(12, 1, 0, 42)), "it is still to come");
        assert!(
            none(&scheduled, Frozen { at: CivilTime { year: 2025, ..kept(9, 1, 0, 1).at }, ..kept(9, 1, 0, 1) }),
            "too old"
        );
        let since = ScheduledMeter { since: at("2026-10-31T16:00:01Z"), ..scheduled.clone() };
        assert!(none(&since, kept(11, 1, 0, 42)), "it was not due");
        assert!(none(&self::scheduled("daily 00:00"), kept(11, 26, 0, 42)), "its slot is open: it can be polled");
        assert!(!none(&scheduled, kept(11, 26, 0, 42)));
    }

    #[test]
    fn months_come_before_days_a_few_of_each_answer_and_each_once() {
        let scheduled = scheduled(HOURS_AND_FREEZES);
        let history = vec![kept(11, 20, 0, 5), kept(10, 1, 0, 3), kept(11, 1, 0, 4), kept(11, 1, 0, 4)];
        let (mut matcher, reading) = (matcher(), answer(history));
        let first = first_slots(&matcher, &scheduled, &reading, 2);
        assert_eq!(first.iter().map(|(_, value)| *value).collect::<Vec<_>>(), [4, 3]);
        for (slot, _) in &first {
            matcher.stored(MeterId(1), at(slot), at(NOW));
        }
        assert_eq!(slots(&matcher, &scheduled, &reading), [("2026-11-19T16:00:00Z".to_owned(), 5)]);
        matcher.keep(|_| false);
        assert_eq!(first_slots(&matcher, &scheduled, &reading, 2), first);
    }

    #[test]
    fn the_history_of_a_meter_whose_clock_is_off_fills_nothing() {
        let reading = Reading { quality: Quality::CLOCK_OFF, ..answer(vec![kept(11, 1, 0, 42)]) };
        assert_eq!(slots(&matcher(), &scheduled(HOURS_AND_FREEZES), &reading), []);
    }

    #[test]
    fn a_missed_freeze_is_asked_for_by_what_the_meters_clock_showed_until_it_is_stored() {
        let (mut matcher, scheduled) = (matcher(), scheduled(HOURS_AND_FREEZES));
        let moment =
            |matcher: &HistoryMatcher, slot| matcher.clock_time(&scheduled, at(slot), &Zone::or_utc(ZONE), at(NOW));
        let first = "2026-10-31T16:00:00Z";
        assert_eq!(moment(&matcher, first), Some(kept(11, 1, 0, 0).at));
        assert_eq!(moment(&matcher, "2026-10-31T17:00:00Z"), None, "an hour is no freeze");
        assert_eq!(moment(&matcher, "2026-12-31T16:00:00Z"), None, "it is still to come");
        matcher.stored(MeterId(1), at(first), at(NOW));
        assert_eq!(moment(&matcher, first), None);
    }

    #[test]
    fn nothing_is_filled_where_backfill_is_switched_off() {
        let matcher = HistoryMatcher::new(&Backfill { days: 0, ..Backfill::default() });
        assert_eq!(slots(&matcher, &scheduled(HOURS_AND_FREEZES), &answer(vec![kept(11, 1, 0, 42)])), []);
    }
}
