//! Whether the amount of a row lies in the range that everything else expects.

use crate::own_range::own_rates;
use crate::screen::Habit;
use crate::season::Season;
use crate::series::{Series, Step};
use crate::{DAY, Span, days};

/// A month may have so many times more or less than its meter's other periods predict.
const ABOVE_OWN: f64 = 1.6;
const BELOW_OWN: f64 = 1.8;
/// The same for volume and temperatures.
const BESIDE_WATER: f64 = 1.5;
/// The same for the median home of the same floor area.
const ABOVE_HOMES: f64 = 4.5;
const BELOW_HOMES: f64 = 9.0;
/// A home of unknown size is taken to have so many m2, and its range is so much wider.
const USUAL_AREA: f64 = 80.0;
const SIZE_UNKNOWN: f64 = 1.6;
/// The own range is so much wider if the water agrees, or it is that of another tenant.
const LENIENCE: f64 = 1.5;
/// A smaller difference holds no row.
const SLACK_KWH: f64 = 150.0;
const MONTH_DAYS: f64 = 28.0;
/// A home may be unheated for so long without a word.
const ABSENCE_DAYS: f64 = 10.0;
/// kWh that a cubic metre gives off if it cools by 100 K.
const WATER_MAX: f64 = 116.0;
/// Mean loads that no month reaches, kW: of a square metre, of a home, and of a building. A day may have twice as much.
const AREA_LOAD: f64 = 0.15;
const HOME_LOAD: f64 = 15.0;
const BUILDING_LOAD: f64 = 5_000.0;
/// Hot water and a cold start, whatever the floor area, kW.
const BASE_LOAD: f64 = 2.0;
/// A register that has not moved for so long at the end of a row is worth a remark.
const STILL_DAYS: f64 = 7.0;

/// What a meter heats.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Premises {
    /// With its floor area in m2.
    Home(Option<f64>),
    Building(Option<f64>),
    /// With the most that any meter may have, kW.
    Network(f64),
}

/// What a row says.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Claim {
    pub span: Span,
    pub kwh: f64,
    pub premises: Premises,
    /// It may use nothing.
    pub is_vacant: bool,
    /// Of the tenancy or the vacancy. Other periods show other people's habits.
    pub tenancy: Span,
    /// The begin of the last earlier row whose amount a person has confirmed. It outranks earlier periods and other homes.
    pub confirmed: Option<u64>,
}

/// What flowed through the meter in the time of a row.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Water {
    pub cubic_metres: f64,
    /// What it gave off by its temperatures, if they are known.
    pub kwh: Option<f64>,
}

#[derive(Debug, Clone, Copy)]
pub struct Witnesses<'a> {
    pub own: &'a Series,
    pub peers: Option<&'a Season>,
    pub weather: Option<&'a Season>,
    pub water: Option<Water>,
}

/// Where a range comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Basis {
    /// The meter's other periods, scaled by other meters, by the weather, or not at all.
    Neighbours,
    Weather,
    History,
    Water,
    /// Other homes, by floor area.
    Area,
    /// What such premises can take.
    Capacity,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Range {
    pub low: f64,
    pub high: f64,
    pub basis: Basis,
}

/// An amount outside a range: that of the row, or of a day within it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Doubt {
    pub span: Span,
    pub kwh: f64,
    pub range: Range,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Verdict {
    /// The range that the row is outside of, or else the narrowest. Its basis is `Capacity` if there is nothing to compare with.
    pub range: Range,
    pub doubt: Option<Doubt>,
    /// The register has not moved since this time, although heat was expected.
    pub still_since: Option<u64>,
    /// That is half of the row or more.
    pub is_stuck: bool,
}

impl Verdict {
    pub const fn holds(&self) -> bool {
        self.is_stuck || self.doubt.is_some()
    }
}

impl Range {
    fn around(low: f64, high: f64, (below, above): (f64, f64), slack: f64, basis: Basis) -> Self {
        Self { low: (low / below).min(low - slack).max(0.0), high: (high * above).max(high + slack), basis }
    }

    fn contains(&self, kwh: f64) -> bool {
        // Validation lets a register fall back a little.
        (self.low..=self.high).contains(&kwh.max(0.0)) && kwh > -SLACK_KWH
    }
}

impl Premises {
    /// That of a usual home, if it is unknown.
    pub(crate) fn home_area(self) -> Option<f64> {
        let Self::Home(area) = self else { return None };
        Some(area.filter(|area| *area > 0.0).unwrap_or(USUAL_AREA))
    }

    /// kWh a day, as the mean of a month.
    fn capacity(self) -> f64 {
        let load = match self {
            Self::Home(Some(area)) | Self::Building(Some(area)) if area > 0.0 => BASE_LOAD + area * AREA_LOAD,
            Self::Home(_) => HOME_LOAD,
            Self::Building(_) => BUILDING_LOAD,
            Self::Network(most) => most,
        };
        load * 24.0
    }
}

pub fn check(claim: &Claim, witnesses: &Witnesses<'_>) -> Verdict {
    let (length, slack) = (days(claim.span), SLACK_KWH + witnesses.own.resolution);
    let season = [(witnesses.peers, Basis::Neighbours), (witnesses.weather, Basis::Weather)];
    let season = season
        .into_iter()
        .find_map(|(season, basis)| Some((season.filter(|it| it.level(claim.span).is_some())?, basis)));
    let water = witnesses.water.map(|water| water_range(water, slack));
    // Heat and volume come from one flow sensor, so they stand still together.
    let counts = || within(claim.span, witnesses.own).filter(|step| step.kwh == 0.0).count() as f64 <= length / 3.0;
    let water_agrees = witnesses.water.is_some_and(|water| water.kwh.is_some_and(|kwh| kwh > 0.0))
        && water.is_some_and(|water| water.contains(claim.kwh))
        && counts();
    let own = own_range(claim, witnesses.own, season, water_agrees);
    let homes = homes_range(claim, witnesses.peers, slack).filter(|_| !water_agrees);
    let capacity = capacity_range(claim.premises, length, slack);
    let ranges = || {
        [Some(capacity), water, own, homes]
            .into_iter()
            .flatten()
            .filter(|range| range.high.is_finite() || range.low > 0.0)
    };
    let bounded = |range: Range| Range { high: range.high.min(capacity.high), ..range };
    let broken = ranges().filter(|range| !range.contains(claim.kwh));
    let width = |range: &Range| bounded(*range).high - range.low;
    let narrowest = |one: &Range, other: &Range| width(one).total_cmp(&width(other));
    let broken = broken.min_by(narrowest).map(bounded);
    let range = broken.or_else(|| ranges().skip(1).min_by(narrowest).map(bounded)).unwrap_or(capacity);
    let doubt = broken.map(|range| Doubt { span: claim.span, kwh: claim.kwh, range });
    let own_days = own.zip(season).filter(|_| !water_agrees).map(|(own, (season, _))| (own, season));
    let still_since = still_since(claim, witnesses.own, season.map(|(season, _)| season));
    let is_stuck = still_since.is_some_and(|since| days((since, claim.span.1)) >= (length / 2.0).max(ABSENCE_DAYS));
    Verdict { range, doubt: doubt.or_else(|| doubtful_day(claim, witnesses.own, own_days)), still_since, is_stuck }
}

/// Shorter times differ more from their mean.
fn spread(length: f64) -> f64 {
    (MONTH_DAYS / length.max(1.0)).max(1.0).powf(0.25)
}

fn capacity_range(premises: Premises, length: f64, slack: f64) -> Range {
    Range { low: 0.0, high: premises.capacity() * length * spread(length) + slack, basis: Basis::Capacity }
}

fn water_range(Water { cubic_metres, kwh }: Water, slack: f64) -> Range {
    match kwh {
        Some(kwh) => Range::around(kwh, kwh, (BESIDE_WATER, BESIDE_WATER), slack, Basis::Water),
        None => Range { low: 0.0, high: cubic_metres * WATER_MAX + slack, basis: Basis::Water },
    }
}

fn own_range(claim: &Claim, own: &Series, season: Option<(&Season, Basis)>, water_agrees: bool) -> Option<Range> {
    let rates = |within| own_rates(own, claim.span, within, season.map(|(season, _)| season));
    let alike = rates((claim.tenancy.0.max(claim.confirmed.unwrap_or(0)), claim.tenancy.1));
    let length = days(claim.span);
    let lenience = spread(length) * if water_agrees || alike.is_none() { LENIENCE } else { 1.0 };
    let rates = alike.or_else(|| rates((0, u64::MAX)))?;
    let low = if claim.is_vacant || length <= ABSENCE_DAYS { 0.0 } else { rates.low * length };
    let (factors, slack) = ((BELOW_OWN * lenience, ABOVE_OWN * lenience), SLACK_KWH + own.resolution);
    let range =
        Range::around(low, rates.high * length, factors, slack, season.map_or(Basis::History, |(_, basis)| basis));
    // The home may have stood empty before.
    Some(if alike.is_none() { Range { high: f64::INFINITY, ..range } } else { range })
}

fn homes_range(claim: &Claim, peers: Option<&Season>, slack: f64) -> Option<Range> {
    let (area, length) = (claim.premises.home_area().filter(|_| claim.confirmed.is_none())?, days(claim.span));
    let usual = peers?.per_area(claim.span)? * area * length;
    let low = if claim.is_vacant || length <= ABSENCE_DAYS { 0.0 } else { usual };
    let unknown = if claim.premises == Premises::Home(None) { SIZE_UNKNOWN } else { 1.0 };
    let range = Range::around(low, usual, (BELOW_HOMES * unknown, ABOVE_HOMES * unknown), slack, Basis::Area);
    // Homes differ most in what they use besides heating.
    Some(Range { low: if usual > 2.0 * slack { range.low } else { 0.0 }, high: range.high + slack, ..range })
}

/// The first step within the row that is too high. `own` is the range of the row, with the season that it was scaled by.
fn doubtful_day(claim: &Claim, series: &Series, own: Option<(Range, &Season)>) -> Option<Doubt> {
    let habit = Habit::of(series);
    let usual = |step: &Step| {
        let (range, season) = own?;
        let share = (season.level(step.span)? / season.level(claim.span)?).max(1.0) * step.days() / days(claim.span);
        Some(Range { low: 0.0, high: habit?.high(step).max(2.0 * range.high * share), ..range })
    };
    within(claim.span, series).find_map(|step| {
        let capacity = capacity_range(claim.premises, step.days(), SLACK_KWH + series.resolution);
        let range = [usual(step), Some(capacity)].into_iter().flatten().find(|range| step.kwh > range.high)?;
        Some(Doubt { span: step.span, kwh: step.kwh, range })
    })
}

fn within(row: Span, series: &Series) -> impl Iterator<Item = &Step> {
    series.recent().iter().filter(move |step| step.span.0 + DAY / 4 >= row.0 && step.span.1 <= row.1 + DAY / 4)
}

/// Only if it counted briskly in the week before, and the season has not ended with that week.
fn still_since(claim: &Claim, series: &Series, season: Option<&Season>) -> Option<u64> {
    let since = series.recent().iter().rev().take_while(|step| step.kwh == 0.0).last()?.span.0;
    let (before, still) = ((since.saturating_sub(7 * DAY), since), (since, claim.span.1));
    let ratio = season.and_then(|season| Some(season.level(still)? / season.level(before)?)).unwrap_or(1.0);
    let missing = series.rate(before)? * ratio.min(1.0) * days(still);
    let is_due = !claim.is_vacant && days(still) >= STILL_DAYS && ratio > 0.5;
    (is_due && missing > SLACK_KWH + 2.0 * series.resolution).then_some(since)
}
