//! A building as its table shows it. Saving that table unchanged changes nothing.

use std::collections::BTreeMap;

use api_messages::admin::{Flat, GetBuildingReply};
use api_messages::etag;
use billing::{BUILDING, Place};
use jiff::civil::Date;
use plant_state::registry::Meter;

use super::homes::present;
use super::rows::Known;

const FREE_METERS_MAX: usize = 1_000;

/// Without a `building`, only the free meters. These are of `line`, unless that is empty.
pub fn shown(building: Option<&Place>, line: &str, known: &Known<'_>) -> GetBuildingReply {
    let registry = &known.state.registry;
    let name = building.and_then(|building| building.label("building"));
    let mut homes: BTreeMap<Place, Vec<&Meter>> =
        known.households.keys().filter(|place| place.is_home()).map(|place| (place.clone(), Vec::new())).collect();
    let mut free = Vec::new();
    let mut main = Vec::new();
    let may_be_here = |meter: &&Meter| registry.label(meter, "building").is_none_or(|its| Some(its) == name);
    for meter in registry.all_meters().filter(may_be_here) {
        let place = Place::of(registry.labels(meter));
        let is_here = Some(&place.top(BUILDING)) == building;
        if is_here && place.is_home() {
            homes.entry(place).or_default().push(meter);
        } else if is_here || !place.has_building() && !place.is_home() {
            free.push(meter);
            // One that only has the building of its line has not been given a place yet.
            main.extend((Some(&place) == building && meter.labels.get("building").is_some()).then_some(meter));
        }
    }
    let main_meter = if let [only] = main.as_slice() { only.name.clone() } else { String::new() };
    let line = registry.line_named(line).map(|line| line.id);
    free.retain(|meter| meter.name != main_meter && line.is_none_or(|line| meter.line == line));
    let mut homes = Vec::from_iter(homes);
    homes.sort_by_cached_key(|(place, _)| place.sort_key());
    let flats = Vec::from_iter(homes.iter().flat_map(|(place, meters)| rows(place, meters, known)));
    let is_empty = flats.is_empty() && main_meter.is_empty();
    GetBuildingReply {
        etag: if is_empty { etag::ABSENT.to_owned() } else { etag::of(&(&flats, &main_meter)) },
        flats,
        main_meter,
        free_meters: free.iter().take(FREE_METERS_MAX).map(|meter| meter.name.clone()).collect(),
    }
}

/// The first has the household.
fn rows(place: &Place, meters: &[&Meter], known: &Known<'_>) -> Vec<Flat> {
    let label = |name| place.label(name).unwrap_or_default().to_owned();
    let row = |meter: Option<&Meter>| Flat {
        unit: label("unit"),
        household: label("household"),
        meter: meter.map(|meter| meter.name.clone()).unwrap_or_default(),
        by_hand: meter.is_some_and(|meter| known.state.registry.is_read_by_hand(meter)),
        ..Flat::default()
    };
    let mut first = row(meters.first().copied());
    if let Some(household) = known.households.get(place)
        && let Some(tenancy) = present(household, known.today)
    {
        let area = household.area_on(tenancy.from.unwrap_or(Date::MIN));
        first.area = area.map(|area| area.to_string()).unwrap_or_default();
        first.name = Some(tenancy.name.clone());
        first.account = Some(tenancy.account.clone());
    }
    std::iter::once(first).chain(meters.iter().skip(1).map(|meter| row(Some(meter)))).collect()
}
