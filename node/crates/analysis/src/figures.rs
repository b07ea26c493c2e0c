//! The figures of a place or a meter, and of the places within.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{BUILDING, Days, Place, Unit};
use heat::{RoomSums, Sums};
use heat_store::{FindingFilter, HeatStore};
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use reading_store::{DatabaseError, MeterCondition, PlantZone};

use super::selection::{Selection, narrowed};
use super::tree::add_to;
use super::wording::{amount, degrees};

pub(crate) const DAYS_USUAL: u32 = 30;
const DAYS_MAX: u32 = 400;
/// Meters that are named for one place.
const NAMES_MAX: usize = 20;

/// What turns the days of a place into messages. They are those of the previous period, then those of the asked one.
pub struct Report {
    unit: Unit,
    both: Days,
    previous_days: usize,
    /// The length of each day.
    seconds: Vec<u64>,
    /// °C
    outdoor: Vec<Option<f64>>,
    asked: Option<Selector>,
    /// What was asked for, if that is one place.
    place: Option<Place>,
    total: Vec<Sums>,
    /// The sums of the places on the page.
    below: Vec<Sums>,
    /// The page, and the homes of `place` if it is a building or a unit, each with its figures of both periods.
    listed: BTreeMap<Place, [api::HeatFigures; 2]>,
    /// By the places of their meters.
    open_findings: BTreeMap<Place, u32>,
    meter_names: BTreeMap<Place, Vec<String>>,
}

/// It ends with the last analysed day at the latest, unless it begins later.
pub fn period(request: &api::GetHeatRequest, analysed_to: Date) -> Result<Days, Message> {
    let from = billing::optional_day("from", &request.from)?;
    let to = billing::optional_day("to", &request.to)?;
    let to = match (from, to) {
        (Some(from), Some(to)) if from >= analysed_to => to,
        (Some(from), None) if from >= analysed_to => from.saturating_add(1.day()),
        (_, to) => to.map_or(analysed_to, |to| to.min(analysed_to)),
    };
    let days = from.map_or(if request.days == 0 { DAYS_USUAL } else { request.days }, |from| {
        Days { from, to }.count().max(0).unsigned_abs()
    });
    if days > DAYS_MAX {
        return Err(coded!(error::HeatPeriodTooLong { days, most: DAYS_MAX }));
    }
    Days::new(from.unwrap_or_else(|| to.saturating_sub(i64::from(days).days())), to)
}

/// Calendar months are compared with months, and any other period with as many days.
fn previous(period: Days) -> Days {
    if period.from.day() == 1 && period.to.day() == 1 {
        return period.before();
    }
    Days { from: period.from.saturating_sub(period.count().days()), to: period.from }
}

fn is_listed_home(place: &Place, asked: Option<&Place>) -> bool {
    place.is_home() && asked.is_some_and(|asked| asked.depth() >= BUILDING && asked != place)
}

fn mean(values: &[Option<f64>]) -> Option<f64> {
    let count = values.iter().flatten().count();
    (count > 0).then(|| values.iter().flatten().sum::<f64>() / count as f64)
}

fn rooms(sums: RoomSums) -> Option<api::RoomFigures> {
    let (mean, target) = sums.means()?;
    let home_days = sums.home_days().unsigned_abs();
    let [cold, cool, on_target, warm, hot] = sums.classes.map(i64::unsigned_abs);
    Some(api::RoomFigures {
        home_days,
        mean_celsius: degrees(mean),
        target_celsius: degrees(target),
        cold,
        cool,
        on_target,
        warm,
        hot,
    })
}

impl Report {
    pub async fn new(
        store: &mut HeatStore,
        zone: &PlantZone,
        unit: Unit,
        period: Days,
        asked: Option<Selector>,
    ) -> Result<Self, DatabaseError> {
        let both = Days { from: previous(period).from, to: period.to };
        let outdoor: BTreeMap<_, _> = store.outdoor_days().await?.into_iter().collect();
        Ok(Self {
            unit,
            both,
            previous_days: previous(period).each().len(),
            seconds: both.each().map(|day| zone.bounds(day)).map(|(begin, end)| (end - begin) / 1_000).collect(),
            outdoor: both.each().map(|day| Some(degrees((*outdoor.get(&day)?).into()))).collect(),
            asked,
            place: None,
            total: vec![Sums::default(); both.each().len()],
            below: Vec::new(),
            listed: BTreeMap::new(),
            open_findings: BTreeMap::new(),
            meter_names: BTreeMap::new(),
        })
    }

    pub async fn read_sums(
        &mut self,
        store: &mut HeatStore,
        selection: &Selection,
        page: &[Place],
    ) -> Result<(), DatabaseError> {
        let needed = selection.parts_for(page);
        self.place = selection.only_place();
        let page = BTreeSet::from_iter(page);
        let depth = selection.depth;
        let both = self.both;
        let take = |place: Place, days: Vec<Sums>| {
            if place.depth() == depth && selection.whole.is_none() {
                add_to(&mut self.total, &days);
            } else if page.contains(&place) || is_listed_home(&place, self.place.as_ref()) {
                if page.contains(&place) {
                    add_to(&mut self.below, &days);
                }
                self.listed.insert(place, self.of_both_periods(&days));
            }
        };
        needed.add_up(store, both, depth, take).await?;
        if selection.whole.is_some() {
            self.total = selection.total(store, both).await?;
        }
        Ok(())
    }

    /// The open findings, and the names of the meters at the asked place and in the homes.
    pub async fn read_details(
        &mut self,
        store: &mut HeatStore,
        selection: &Selection,
        page: &[Place],
        conditions: Vec<MeterCondition>,
        meter: Option<u64>,
    ) -> Result<(), DatabaseError> {
        let lowest =
            if selection.depth >= BUILDING { PLACES.len() } else { page.iter().map(Place::depth).max().unwrap_or(0) };
        let open = FindingFilter { meters: conditions, is_open: Some(true) };
        for (place, count) in store.count_findings_by_place(&open, lowest).await? {
            for place in place.lineage() {
                *self.open_findings.entry(place).or_default() += count;
            }
        }
        let mut named = BTreeMap::<Place, BTreeSet<u64>>::new();
        for member in &selection.parts.members {
            let is_asked = meter.is_some() || member.place.depth() == selection.depth;
            if is_asked || member.place.depth() <= lowest && self.listed.contains_key(&member.place) {
                let meters = named.entry(if is_asked { Place::default() } else { member.place.clone() }).or_default();
                meters.extend((meters.len() < NAMES_MAX).then_some(member.meter));
            }
        }
        let names = store.meters(&Vec::from_iter(named.values().flatten().copied())).await?;
        let names: BTreeMap<_, _> = names.into_iter().map(|meter| (meter.id, meter.name)).collect();
        let names_of = |meters: BTreeSet<u64>| meters.iter().filter_map(|meter| names.get(meter).cloned()).collect();
        self.meter_names = named.into_iter().map(|(place, meters)| (place, names_of(meters))).collect();
        Ok(())
    }

    /// `has_all`: `page` has every place within.
    pub fn reply(&self, selection: &Selection, page: &[Place], has_all: bool) -> api::GetHeatReply {
        let total = &self.total;
        let listed = |place: &Place| Some(self.of_place(place, *self.listed.get(place)?, place));
        let mut homes = Vec::from_iter(self.listed.keys().filter(|home| is_listed_home(home, self.place.as_ref())));
        homes.sort_by_cached_key(|home| home.sort_key());
        let has_main =
            has_all && !page.is_empty() && selection.depth > 0 && self.meter_names.contains_key(&Place::default());
        let mut previous_days: Vec<_> = (0..total.len()).map(|day| self.day(total, day)).collect();
        let (previous_outdoor, outdoor) = self.outdoor.split_at(self.previous_days);
        api::GetHeatReply {
            unit: self.unit.name().to_owned(),
            previous_from: self.both.from.to_string(),
            total: Some(self.of_place(
                &self.place.clone().unwrap_or_default(),
                self.of_both_periods(total),
                &Place::default(),
            )),
            days: previous_days.split_off(self.previous_days),
            previous_days,
            outdoor_celsius: mean(outdoor),
            previous_outdoor_celsius: mean(previous_outdoor),
            places: page.iter().filter_map(listed).collect(),
            homes: homes.into_iter().filter_map(listed).collect(),
            below: has_main.then(|| self.figures(&self.below, self.previous_days..total.len())),
            ..api::GetHeatReply::default()
        }
    }

    /// Its findings and meters are kept under `details`: for the total that is the plant.
    fn of_place(&self, place: &Place, [previous, figures]: [api::HeatFigures; 2], details: &Place) -> api::HeatOfPlace {
        let daily = |figures: &api::HeatFigures| Some(figures.energy_joule? as f64 / f64::from(figures.days));
        let change = daily(&figures)
            .zip(daily(&previous).filter(|before| *before > 0.0))
            .map(|(now, before)| now / before - 1.0);
        let (label, name) = place.levels().last().unwrap_or_default();
        api::HeatOfPlace {
            label: label.to_owned(),
            name: name.to_owned(),
            selector: narrowed(self.asked.as_ref(), place).to_string(),
            place: place.labels(),
            figures: Some(figures),
            previous: Some(previous),
            change,
            meters: self.meter_names.get(details).cloned().unwrap_or_default(),
            open_findings: self.open_findings.get(details).copied().unwrap_or(0),
        }
    }

    fn day(&self, days: &[Sums], day: usize) -> api::HeatDay {
        let figures = Some(self.figures(days, day..day + 1));
        let outdoor_celsius = self.outdoor.get(day).copied().flatten();
        api::HeatDay { day: self.both.day(day).to_string(), figures, outdoor_celsius }
    }

    fn of_both_periods(&self, days: &[Sums]) -> [api::HeatFigures; 2] {
        [0..self.previous_days, self.previous_days..days.len()].map(|part| self.figures(days, part))
    }

    fn figures(&self, days: &[Sums], part: std::ops::Range<usize>) -> api::HeatFigures {
        let known =
            days.iter().zip(&self.seconds).take(part.end).skip(part.start).filter(|(sums, _)| sums.meter_days > 0);
        let sums: Sums = known.clone().map(|(sums, _)| *sums).sum();
        let it = sums.figures(known.clone().map(|(_, seconds)| seconds).sum());
        api::HeatFigures {
            energy: it.energy.map(|energy| amount(self.unit, energy)),
            energy_joule: it.energy,
            power_kw: it.power.map(|milliwatt| milliwatt as f64 / 1e6),
            volume_m3: it.volume.map(|volume| amount(Unit::M3, volume)),
            supply_celsius: it.supply.map(degrees),
            return_celsius: it.return_.map(degrees),
            cooling_kelvin: it.cooling.map(degrees),
            kwh_per_m2: it.energy_per_area.map(|energy| amount(Unit::KWH, energy)),
            estimated_share: it.estimated_share,
            estimated_volume_share: it.estimated_volume_share,
            days: known.count() as u32,
            rooms: rooms(days.iter().take(part.end).skip(part.start).copied().sum::<Sums>().rooms),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn period_of(from: &str, to: &str, days: u32) -> Result<String, String> {
        let request = api::GetHeatRequest { from: from.to_owned(), to: to.to_owned(), days, ..Default::default() };
        let period = period(&request, jiff::civil::date(2026, 12, 10));
        period.map(|days| format!("{}..{}", days.from, days.to)).map_err(|error| error.code)
    }

    #[test]
    fn a_period_ends_with_the_last_analysed_day() {
        assert_eq!(period_of("", "", 0).as_deref(), Ok("2026-11-10..2026-12-10"));
        assert_eq!(period_of("", "2026-12-01", 7).as_deref(), Ok("2026-11-24..2026-12-01"));
        assert_eq!(period_of("2026-12-01", "2027-01-01", 0).as_deref(), Ok("2026-12-01..2026-12-10"));
        assert_eq!(period_of("2026-12-10", "", 0).as_deref(), Ok("2026-12-10..2026-12-11"));
    }

    #[test]
    fn only_calendar_months_are_compared_with_months() {
        let first = |from: &str, to: &str| previous(Days::parse(from, to).expect("a period")).from.to_string();
        assert_eq!(first("2026-11-01", "2026-12-01"), "2026-10-01");
        assert_eq!(first("2026-11-26", "2026-12-26"), "2026-10-27");
    }

    #[test]
    fn a_period_that_is_empty_or_too_long_is_refused() {
        assert_eq!(period_of("2026-12-02", "2026-12-01", 0), Err("bill-span-empty".to_owned()));
        assert_eq!(period_of("", "", u32::MAX), Err("heat-period-too-long".to_owned()));
        assert_eq!(period_of("2020-01-01", "", 0), Err("heat-period-too-long".to_owned()));
    }
}
