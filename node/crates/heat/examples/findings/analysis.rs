//! Analyses a site day after day, as the leader does. No analysis knows of later readings.

use std::collections::BTreeMap;
use std::ops::Range;

use hearth_heat::{DaySummary, Finding, Meter, Period, RoomDay, Sample, Used, WINDOW_DAYS, findings};
use jiff::ToSpan as _;
use jiff::civil::{Date, date};
use vee::{Estimator, History, Limits, Reading};

use crate::data::Site;
use crate::{DAY, KWH};

/// Those of a node with the default settings.
const ENERGY: Limits = Limits {
    floor_per_hour: 50 * KWH as i64,
    max_per_hour: 100_000 * KWH as i64,
    coarsest_step: 1_000 * KWH as i64,
    units: &[1, 3_600],
};
const VOLUME: Limits =
    Limits { floor_per_hour: 2_000_000, max_per_hour: 5_000_000_000, coarsest_step: 10_000_000, units: &[1] };
/// The days before a day that are validated with it.
pub const NEAR_DAYS: u64 = 14;

/// A day's summary is made again after each of so many later days.
const REVISIONS: u64 = 3;

/// By the day, and the last day that was known.
pub type Days = BTreeMap<(u64, u64), DaySummary>;

pub fn date_of(day: u64) -> Date {
    date(1970, 1, 1).saturating_add((day as i64).days())
}

/// From the midnight that begins `days` to the one that ends them.
pub fn within(samples: &[Sample], days: Range<u64>) -> &[Sample] {
    let begin = samples.partition_point(|sample| sample.at < days.start * DAY);
    samples.get(begin..samples.partition_point(|sample| sample.at <= days.end * DAY)).unwrap_or_default()
}

pub fn summaries(samples: &[Sample], days: Range<u64>) -> Days {
    revisions(days).map(|(day, known)| ((day, known), summary(samples, day, known))).collect()
}

fn revisions(days: Range<u64>) -> impl Iterator<Item = (u64, u64)> {
    let end = days.end;
    days.flat_map(move |day| (day..end.min(day + REVISIONS + 1)).map(move |known| (day, known)))
}

fn room_summaries(temperatures: &[(u64, i64)], days: Range<u64>) -> Days {
    let on = |day| temperatures.iter().filter(move |(at, _)| at / DAY == day).map(|(_, temperature)| *temperature);
    let summary = |day| DaySummary { room: RoomDay::of(on(day), RoomDay::USUAL_TARGET), ..DaySummary::default() };
    revisions(days).map(|(day, known)| ((day, known), summary(day))).collect()
}

fn summary(samples: &[Sample], day: u64, known: u64) -> DaySummary {
    let near = within(samples, day - NEAR_DAYS..known + 1);
    let span = (day * DAY, (day + 1) * DAY);
    let used = |register: fn(&Sample) -> Option<i64>, limits| {
        // A node validates the first and the last reading of each day.
        let ends = near.chunk_by(|one, next| one.at / DAY == next.at / DAY).flat_map(|day| [day.first(), day.last()]);
        let reading = |sample: &Sample| Some(Reading { at: sample.at, value: register(sample)?, ..Reading::default() });
        let history = History::validate(ends.flatten().filter_map(reading).collect(), limits);
        Used::of(&history, span, true, Estimator::default())
    };
    DaySummary::of(span, used(|sample| sample.energy, ENERGY), used(|sample| sample.volume, VOLUME), near)
}

pub struct Analysis<'a> {
    pub site: &'a Site,
    pub days: Range<u64>,
    /// Of each meter.
    summaries: Vec<Days>,
    /// What held on each meter after each day.
    pub found: BTreeMap<u64, Vec<Vec<Finding>>>,
}

impl<'a> Analysis<'a> {
    pub fn of(site: &'a Site) -> Self {
        let all = || site.meters.values().flatten().map(|sample| sample.at / DAY);
        let days = all().min().unwrap_or(0)..all().max().unwrap_or(0);
        let summaries = site.meters.iter().map(|(name, samples)| match site.rooms.get(name) {
            Some(temperatures) => room_summaries(temperatures, days.clone()),
            None => summaries(samples, days.clone()),
        });
        let mut analysis = Self { site, days: days.clone(), summaries: summaries.collect(), found: BTreeMap::new() };
        for day in days {
            let open = analysis.found.get(&(day - 1)).map_or(&[][..], Vec::as_slice);
            let found = analysis.findings(day, open, (0, &Days::new()));
            analysis.found.insert(day, found);
        }
        analysis
    }

    /// Of the days with readings at both midnights: how many have another validated energy than the register rose by.
    pub fn altered_days(&self) -> usize {
        let revised =
            self.summaries.iter().flat_map(|all| self.days.clone().filter_map(|day| all.get(&(day, day + REVISIONS))));
        let whole =
            revised.filter(|day| u64::from(day.observed_minutes) == DAY / 60_000 && day.counted_energy.is_some());
        whole.filter(|day| day.energy != day.counted_energy).count()
    }

    /// Of the findings that had closed before `last`.
    fn faulty_until(&self, meter: usize, last: u64) -> Option<Date> {
        let kinds =
            |day: u64| self.found.get(&day).and_then(|all| all.get(meter)).into_iter().flatten().map(|it| it.kind);
        let closes = |day: &u64| kinds(*day).any(|kind| kind.upsets_past() && kinds(day + 1).all(|next| next != kind));
        (last - WINDOW_DAYS as u64..last - 1).rfind(closes).map(date_of)
    }

    /// After `last`, if some days of one meter had been different.
    pub fn findings(&self, last: u64, open: &[Vec<Finding>], (changed, other): (usize, &Days)) -> Vec<Vec<Finding>> {
        let window = || last + 1 - WINDOW_DAYS as u64..=last;
        let days = self.summaries.iter().enumerate().map(|(meter, days)| {
            let known = window().map(|day| (day, last.min(day + REVISIONS)));
            known.map(|day| other.get(&day).filter(|_| meter == changed).or(days.get(&day)).copied()).collect()
        });
        let days: Vec<Vec<_>> = days.collect();
        let meters = days.iter().zip(self.site.meters.keys()).enumerate().map(|(meter, (days, name))| Meter {
            place: self.site.places.get(name).map(metering_model::place::Place::borrowed).unwrap_or_default(),
            days,
            target_cooling: self.site.target_cooling,
            faulty_until: self.faulty_until(meter, last),
            open: open.get(meter).map_or(&[], Vec::as_slice),
            ..Meter::default()
        });
        let outdoor: Vec<_> = window().map(|day| self.site.outdoor.get(&day).copied()).collect();
        findings(&Period { last: date_of(last), outdoor: &outdoor }, &meters.collect::<Vec<_>>())
    }
}
