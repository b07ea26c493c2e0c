//! The range that each reference expects of a row.

use crate::own_rates::own_rates;
use crate::premises::Premises;
use crate::row::{Row, Water};
use crate::season::Season;
use crate::series::Series;
use crate::{DAY, Span, days};

/// A month may have so many times less or more than its meter's other periods predict.
const BESIDE_OWN: (f64, f64) = (1.8, 1.6);
/// The same for volume and temperatures, for the median home of the same floor area, and for the smallest and largest building.
const BESIDE_WATER: (f64, f64) = (1.5, 1.5);
const BESIDE_HOMES: (f64, f64) = (9.0, 4.5);
const BESIDE_BUILDINGS: (f64, f64) = (6.0, 6.0);
/// The same for the periods before a discontinuity, and for a row that is largely estimated.
const STRICT: (f64, f64) = (1.2, 1.2);
/// The same for the first days of a new device.
const EXCHANGED: (f64, f64) = (1.3, 1.3);
/// A range is so much wider if the home's size is unknown, the water agrees, or it is that of another tenant.
const SIZE_UNKNOWN: f64 = 1.6;
const WATER_AGREES: f64 = 2.0;
const OTHER_TENANT: f64 = 1.5;
/// The same if it leaves out the periods of this time before the row.
const EARLIER: f64 = 1.3;
const LATEST: u64 = 60 * DAY;
/// A smaller difference holds no row.
pub(crate) const SLACK_KWH: f64 = 150.0;
/// Shorter times differ more from their mean than a month, by the ratio of the lengths to this power.
const MONTH_DAYS: f64 = 28.0;
const SPREAD: f64 = 0.25;
/// kWh that a cubic metre gives off if it cools by 100 K.
const WATER_MAX: f64 = 116.0;
/// Mean loads that no month reaches, kW: of a square metre, of a home, and of a building.
const AREA_LOAD: f64 = 0.15;
const HOME_LOAD: f64 = 15.0;
const BUILDING_LOAD: f64 = 5_000.0;
/// Hot water and a cold start, whatever the floor area, kW.
const BASE_LOAD: f64 = 2.0;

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
    /// The other buildings of the station.
    Buildings,
    /// What such premises can take.
    Capacity,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Range {
    pub low: f64,
    pub high: f64,
    pub basis: Basis,
}

/// A meter's own periods, and what scales them.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OwnHistory<'a> {
    pub series: &'a Series,
    pub season: Option<&'a Season>,
    pub basis: Basis,
}

fn spread(span: Span) -> f64 {
    (MONTH_DAYS / days(span).max(1.0)).max(1.0).powf(SPREAD)
}

impl Range {
    pub(crate) fn contains(&self, kwh: f64) -> bool {
        (self.low..=self.high).contains(&kwh.max(0.0))
    }

    fn widened(self, (below, above): (f64, f64), more: f64, slack: f64) -> Self {
        let low = (self.low / below / more).min(self.low - slack).max(0.0);
        Self { low, high: (self.high * above * more).max(self.high + slack), ..self }
    }

    pub(crate) fn of_capacity(premises: Premises, span: Span, slack: f64) -> Self {
        let load = match premises {
            Premises::Home(Some(area)) | Premises::Building(Some(area)) if area > 0.0 => BASE_LOAD + area * AREA_LOAD,
            Premises::Home(_) => HOME_LOAD,
            Premises::Building(_) => BUILDING_LOAD,
            Premises::Network(most) => most,
        };
        Self { low: 0.0, high: load * 24.0 * days(span) * spread(span) + slack, basis: Basis::Capacity }
    }

    pub(crate) fn of_water(Water { cubic_metres, kwh }: Water, slack: f64) -> Self {
        match kwh {
            Some(kwh) => Self { low: kwh, high: kwh, basis: Basis::Water }.widened(BESIDE_WATER, 1.0, slack),
            None => Self { low: 0.0, high: cubic_metres * WATER_MAX + slack, basis: Basis::Water },
        }
    }

    /// If the same tenant's confirmed row lay beyond the others' range, it moves that bound as far.
    pub(crate) fn of_peers(row: &Row, peers: &Season, slack: f64) -> Option<Self> {
        let (range, usual) = Self::of_others(row, row.span, peers, slack)?;
        let confirmed = row.confirmed.filter(|(span, _)| span.0 >= row.tenancy.0);
        let Some((kwh, then)) =
            confirmed.and_then(|(span, kwh)| Some((kwh, Self::of_others(row, span, peers, slack)?)))
        else {
            return Some(range);
        };
        let (then, usual_then) = then;
        let like_then = usual * kwh / usual_then.max(slack);
        let like_then = Self { low: like_then, high: like_then, ..range }.widened(BESIDE_OWN, OTHER_TENANT, slack);
        Some(Self {
            low: if kwh < then.low { range.low.min(like_then.low) } else { range.low },
            high: if kwh > then.high { range.high.max(like_then.high) } else { range.high },
            ..range
        })
    }

    /// With an amount that follows the others' use.
    fn of_others(row: &Row, span: Span, peers: &Season, slack: f64) -> Option<(Self, f64)> {
        let (expected, factors) = if row.premises == Premises::Building(None) {
            let [low, high] = peers.of_buildings(span)?.map(|rate| rate * days(span));
            (Self { low, high, basis: Basis::Buildings }, BESIDE_BUILDINGS)
        } else {
            let usual = row.premises.home_area()? * peers.per_area(span)? * days(span);
            (Self { low: usual, high: usual, basis: Basis::Area }, BESIDE_HOMES)
        };
        let range =
            expected.widened(factors, if row.premises == Premises::Home(None) { SIZE_UNKNOWN } else { 1.0 }, slack);
        // Premises differ most in what they use besides heating.
        let is_heated = !row.may_be_zero() && expected.low > 2.0 * slack;
        Some((Self { low: if is_heated { range.low } else { 0.0 }, high: range.high + slack, ..range }, expected.high))
    }
}

impl OwnHistory<'_> {
    fn expected(&self, span: Span, within: Span) -> Option<Range> {
        let rates = own_rates(self.series, span, within, self.season)?;
        Some(Range { low: rates.low * days(span), high: rates.high * days(span), basis: self.basis })
    }

    pub fn range(&self, row: &Row, water_agrees: bool) -> Option<Range> {
        let alike = self.expected(row.span, row.comparable());
        // The home may have stood empty before. And another tenant's use says less than two readings.
        let of_others =
            || Some(Range { high: f64::INFINITY, ..self.expected(row.span, (0, u64::MAX)).filter(|_| !row.is_read)? });
        let lenience = match alike {
            _ if water_agrees => WATER_AGREES,
            Some(_) => 1.0,
            None => OTHER_TENANT,
        };
        let expected = alike.or_else(of_others)?;
        let range = expected.widened(BESIDE_OWN, lenience * spread(row.span), SLACK_KWH + self.series.resolution);
        Some(Range { low: if row.may_be_zero() { 0.0 } else { range.low }, ..range })
    }

    /// Without the latest periods, which may be wrong in the same way as the row.
    pub fn earlier_range(&self, row: &Row) -> Option<Range> {
        let expected = self.expected(row.span, (row.comparable().0, row.span.0.saturating_sub(LATEST)))?;
        let range = expected.widened(BESIDE_OWN, EARLIER * spread(row.span), SLACK_KWH + self.series.resolution);
        Some(Range { low: if row.may_be_zero() { 0.0 } else { range.low }, ..range })
    }

    /// By the periods before `until`.
    pub fn strict_range(&self, row: &Row, until: u64) -> Option<Range> {
        self.range_before(row, until, STRICT)
    }

    /// By the periods of the device that was exchanged at `at`.
    pub fn range_of_old_device(&self, row: &Row, at: u64) -> Option<Range> {
        self.range_before(row, at, EXCHANGED)
    }

    fn range_before(&self, row: &Row, until: u64, factors: (f64, f64)) -> Option<Range> {
        let expected = self.expected(row.span, (row.comparable().0, until))?;
        let range = expected.widened(factors, spread(row.span), SLACK_KWH / 2.0 + self.series.resolution);
        Some(Range { low: if row.is_vacant { 0.0 } else { range.low }, ..range })
    }
}
