//! What the registry says about the meters of a survey: where they are, and how often they are read.

use std::collections::{BTreeMap, HashMap};

use base::timetable::{Timetable, Zone};
use heat::now::Pace;
use metering_model::meter::MeterId;
use metering_model::place::{BUILDING, PlaceRef};
use plant_state::State;
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Meter, MeterPlaces, Registry};

/// The interval of a schedule that has no open slot, ms.
const DAY: u64 = 86_400_000;

/// Returns the ids of the `meters` that are read, in the order of their places.
pub fn in_place_order<'r>(registry: &'r Registry, meters: impl Iterator<Item = &'r Meter>) -> Vec<MeterId> {
    let mut paths = MeterPlaces::new(registry);
    let mut meters =
        meters.filter(|meter| meter.enabled).map(|meter| (paths.of(meter).top(BUILDING), meter)).peekable();
    // The paths of all meters at once would take much memory.
    let mut buildings = BTreeMap::<PlaceRef<'_>, Vec<&Meter>>::new();
    while let Some(&(building, _)) = meters.peek() {
        let next_in_it = || meters.next_if(|(next, _)| *next == building).map(|(_, meter)| meter);
        buildings.entry(building).or_default().extend(std::iter::from_fn(next_in_it));
    }
    let ids = |mut meters: Vec<&'r Meter>| {
        meters.sort_by_cached_key(|meter| paths.of(meter));
        meters.into_iter().map(|meter| meter.id)
    };
    buildings.into_values().flat_map(ids).collect()
}

/// The depth of the lowest place that has places within it, on the way down from `depth` through levels of only one place. `meters`
/// are in the order of their places.
pub(super) fn branching_depth(registry: &Registry, meters: &[MeterId], mut depth: usize) -> usize {
    let mut paths = MeterPlaces::new(registry);
    let mut all = meters.iter().filter_map(|id| Some(paths.of(registry.meter(*id)?)));
    let Some(last) = all.next_back() else { return depth };
    let above_last = last.top(last.depth().saturating_sub(1));
    // The own meters of a place come before those of the places within.
    for first in all.chain([last]) {
        if first.depth() > depth {
            depth = depth.max(first.shared_with(&above_last).depth());
        }
        if first.depth() > depth {
            break;
        }
    }
    depth
}

/// How often meters are read at present.
pub(super) struct Paces<'s> {
    state: &'s State,
    now: u64,
    /// Of the schedules that are more than one interval.
    known: HashMap<Schedule, u64>,
}

impl<'s> Paces<'s> {
    pub fn new(state: &'s State, now: u64) -> Self {
        Self { state, now, known: HashMap::new() }
    }

    pub fn of(&mut self, meter: &Meter) -> Pace {
        let plant = &self.state.plant;
        let (schedule, _) = plant.schedule_of(&self.state.registry, meter);
        if let Some((seconds, _)) = schedule.interval() {
            return Pace { interval: u64::from(seconds) * 1_000 };
        }
        let interval = self.known.entry(schedule.into_owned()).or_insert_with_key(|schedule| {
            let timetable = Timetable::new(schedule, &plant.calendar, &Zone::or_utc(&plant.calendar.zone));
            interval_at(&timetable, self.now).unwrap_or(DAY)
        });
        Pace { interval: *interval }
    }

    /// Whether a slot of `meter` has begun after `moment` and is over.
    pub fn was_due_after(&self, meter: &Meter, moment: u64) -> bool {
        let plant = &self.state.plant;
        let (schedule, _) = plant.schedule_of(&self.state.registry, meter);
        let timetable = Timetable::new(&schedule, &plant.calendar, &Zone::or_utc(&plant.calendar.zone));
        timetable.after(moment).is_some_and(|slot| slot.end <= self.now)
    }
}

/// The length of the open slot or of the one before it, whichever is longer.
fn interval_at(timetable: &Timetable, now: u64) -> Option<u64> {
    let open = timetable.at(now)?;
    let before = timetable.at(open.begin.saturating_sub(1));
    before.into_iter().chain([open]).map(|slot| slot.end - slot.begin).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_has_the_interval_of_its_present_slots() {
        let minutes = |schedule: &str, minute: u64| {
            let timetable = Timetable::new(&schedule.parse().expect("a schedule"), &Default::default(), &Zone::utc());
            interval_at(&timetable, 20_000 * DAY + minute * 60_000).map(|interval| interval / 60_000)
        };
        assert_eq!(minutes("every 15m; daily 00:00", 100), Some(15));
        assert_eq!(minutes("every 1h; daily 00:10", 5), Some(60), "not the ten minutes of the open slot");
        assert_eq!([minutes("cron */5 8-19 * * *", 600), minutes("cron */5 8-19 * * *", 60)], [Some(5), Some(725)]);
        assert_eq!(minutes("monthly 1 00:00", 0), None);
    }
}
