//! A survey as a message, with the alarms that are open now.

use std::cmp::Reverse;

use api_messages::admin as api;
use billing::Place;
use heat::now::{Tally, Value};
use plant_state::alarms::{Alarm, Trouble};

use super::alarms::{AlarmCounts, OpenAlarms, whole_place};
use super::survey::Survey;
use super::tiles::{Condition, PLACES_MAX, rank};
use super::units::{cubic_metres, kilowatts, thousandths};
use crate::selection::narrowed;

const PLACES_USUAL: usize = 100;
const ALARMS_MAX: usize = 5;

fn present(value: Value, number: Option<f64>) -> Option<api::PresentValue> {
    Some(api::PresentValue { value: number?, meters: value.meters, oldest_at: value.oldest, newest_at: value.newest })
}

/// Returns the message of a place, without its name.
pub(super) fn message(tally: &Tally, alarms: OpenAlarms) -> api::PlaceNow {
    let values = tally.values;
    let mean = |value: Value| present(value, value.mean().map(thousandths));
    api::PlaceNow {
        state: Condition::of(tally, alarms).name().to_owned(),
        power_kw: present(values.power, values.power.total().map(kilowatts)),
        flow_m3_per_hour: present(values.flow, values.flow.total().map(cubic_metres)),
        supply_celsius: mean(values.supply),
        return_celsius: mean(values.return_),
        delta_t_kelvin: mean(values.difference),
        room_celsius: mean(tally.room),
        stale_meters: tally.stale,
        stale_main_meters: tally.stale_mains,
        closed_valves: tally.closed_valves,
        cold_homes: tally.cold_homes(),
        open_alarms: alarms.open,
        critical_alarms: alarms.critical,
        ..api::PlaceNow::default()
    }
}

impl Survey {
    /// `open` are the open alarms that the caller sees, with their numbers; `describe` makes the message of one.
    pub fn reply(
        &self,
        request: &api::GetHeatNowRequest,
        open: &[(u64, Alarm)],
        describe: impl Fn(u64, &Alarm) -> api::Alarm,
    ) -> api::GetHeatNowReply {
        let asked = self.asked.as_ref();
        let is_concerned = |trouble: &Trouble| {
            let lies_in = |whole: Place| self.place.as_ref().is_some_and(|place| place.top(whole.depth()) == whole);
            asked.is_none_or(|asked| trouble.is_within(asked)) || whole_place(trouble).is_some_and(lies_in)
        };
        let mut worst = Vec::from_iter(open.iter().filter(|(_, alarm)| is_concerned(&alarm.trouble)));
        let counts = AlarmCounts::of(worst.iter().map(|(_, alarm)| &alarm.trouble));
        let of_place = |place: &Place, tally: &Tally, alarms: OpenAlarms| {
            let (label, name) = place.levels().last().unwrap_or_default();
            let selector = narrowed(asked, place).to_string();
            api::PlaceNow { label: label.to_owned(), name: name.to_owned(), selector, ..message(tally, alarms) }
        };
        let listed = self.lower_tiles.as_ref().filter(|_| request.descend).unwrap_or(&self.tiles);
        let mut tiles = Vec::from_iter(&listed.kept);
        tiles.sort_by_cached_key(|(place, tally)| (rank(tally, counts.at(place)), place.sort_key()));
        tiles.truncate(if request.limit == 0 { PLACES_USUAL } else { PLACES_MAX.min(request.limit as usize) });
        worst.sort_by_key(|(number, it)| (Reverse(it.trouble.severity), it.acknowledged.is_some(), Reverse(*number)));
        api::GetHeatNowReply {
            at: self.at,
            total: Some(of_place(&self.place.clone().unwrap_or_default(), &self.total, counts.all)),
            places: tiles.into_iter().map(|(place, tally)| of_place(place, tally, counts.at(place))).collect(),
            places_total: listed.total,
            unplaced: self.unplaced.map(|tally| message(&tally, OpenAlarms::default())),
            alarms: worst.into_iter().take(ALARMS_MAX).map(|(number, alarm)| describe(*number, alarm)).collect(),
            controllers: Vec::new(),
        }
    }
}
