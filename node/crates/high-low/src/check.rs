//! Whether the amount of a row lies in the range that everything else expects.

use crate::premises::Premises;
use crate::range::{Basis, OwnHistory, Range, SLACK_KWH};
use crate::row::{ABSENCE_DAYS, References, Row};
use crate::screen::DailyLimit;
use crate::series::{FALL_KWH, Series, Step};
use crate::{DAY, Span, days};

/// A row is largely estimated if the meter was read as usual in less than this share of it.
const COVERAGE_MIN: f64 = 0.8;
/// After a discontinuity the readings may be those of another register. That is suspected for so long.
const SUSPECTED: u64 = 100 * DAY;
/// A device is compared with the one that it has replaced in the rows that begin up to so long after the exchange.
const NEW_DEVICE: u64 = 31 * DAY;
/// The last days of a row are also checked on their own, since no later ones need show that they are wrong.
const TAIL: u64 = 11 * DAY;
/// A day may have so many times its share of the row's upper bound.
const DAY_ABOVE_ROW: f64 = 2.0;
/// A register that has not moved for so long at the end of a row is worth a remark, unless demand has fallen below this share.
const STILL: u64 = 7 * DAY;
const SEASON_ENDED: f64 = 0.5;
/// Heat and volume come from one flow sensor, so water proves nothing if this share of the days has no heat.
const STILL_SHARE: f64 = 1.0 / 3.0;

/// An amount outside a range: that of the row, or of some days within it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Doubt {
    pub span: Span,
    pub kwh: f64,
    pub range: Range,
}

/// How the amount of a row compares with the expected ranges, and what else holds the row.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct RangeCheck {
    /// The range that the row is outside of, or else the narrowest. Its basis is `Capacity` if there is nothing to compare with.
    pub range: Range,
    pub doubt: Option<Doubt>,
    /// The register has not moved since this time, although heat was expected.
    pub still_since: Option<u64>,
    /// That is half of the row or more.
    pub is_stuck: bool,
    /// It follows a discontinuity, or a move and a long gap, and no period of its tenancy bears it out.
    pub is_unsupported: bool,
    /// A new device counts at another level than the one before it.
    pub is_unlike_old_device: bool,
}

impl RangeCheck {
    pub const fn holds(&self) -> bool {
        self.is_stuck || self.is_unsupported || self.doubt.is_some()
    }
}

pub fn check(row: &Row, references: &References<'_>) -> RangeCheck {
    let (series, length) = (references.own, days(row.span));
    let slack = SLACK_KWH + series.resolution;
    let seasons = [(references.peers, Basis::Neighbours), (references.weather, Basis::Weather)];
    let known = seasons.into_iter().find(|(season, _)| season.is_some_and(|season| season.level(row.span).is_some()));
    let (season, basis) = known.unwrap_or((None, Basis::History));
    let own = OwnHistory { series, season, basis };
    let water = references.water.map(|water| Range::of_water(water, slack));
    let water_agrees = references.water.is_some_and(|water| water.kwh.is_some_and(|kwh| kwh > 0.0))
        && water.is_some_and(|water| water.contains(row.kwh))
        && series.within(row.span).filter(|step| step.kwh == 0.0).count() as f64 <= length * STILL_SHARE;
    let usual = own.range(row, water_agrees);
    let earlier = own.earlier_range(row).filter(|_| !water_agrees);
    let (strict, is_unsupported) = strictly(row, &own);
    let peers = references.peers.filter(|_| !water_agrees).and_then(|peers| Range::of_peers(row, peers, slack));
    let capacity = Range::of_capacity(row.premises, row.span, slack);
    let says_anything = |range: &Range| range.high.is_finite() || range.low > 0.0;
    let ranges = [water, usual, earlier, strict, peers].into_iter().flatten().filter(says_anything);
    let ranges = ranges.map(|range| Range { high: range.high.min(capacity.high), ..range });
    let narrowest = |one: &Range, other: &Range| (one.high - one.low).total_cmp(&(other.high - other.low));
    let is_broken = |range: &Range| !range.contains(row.kwh) || row.kwh < -FALL_KWH - series.resolution;
    let broken = [capacity].into_iter().chain(ranges.clone()).filter(is_broken).min_by(narrowest);
    let range = broken.or_else(|| ranges.min_by(narrowest)).unwrap_or(capacity);
    let doubt = broken.map(|range| Doubt { span: row.span, kwh: row.kwh, range });
    let doubt = doubt.or_else(|| doubtful_day(row, &own, usual.filter(|_| !water_agrees)));
    let doubt = doubt.or_else(|| doubtful_tail(row, &own).filter(|_| !water_agrees));
    // Heat and water come from one flow sensor, so the water does not bear out a new device.
    let of_new_device = doubtful_new_device(row, &own, references.predecessor);
    let doubt = doubt.or(of_new_device);
    let still_since = still_since(row, &own);
    let is_stuck = still_since.is_some_and(|since| days((since, row.span.1)) >= (length / 2.0).max(ABSENCE_DAYS));
    RangeCheck { range, doubt, still_since, is_stuck, is_unsupported, is_unlike_old_device: of_new_device.is_some() }
}

/// The narrower range of a row whose register has misbehaved, and whether it lacks one.
fn strictly(row: &Row, own: &OwnHistory<'_>) -> (Option<Range>, bool) {
    let confirmed = row.confirmed.map_or(0, |(span, _)| span.1);
    let counts = |span: &&Span| span.0 >= confirmed && span.0 < row.span.1 && span.1 + SUSPECTED > row.span.0;
    if let Some((until, _)) = own.series.discontinuities.iter().find(counts) {
        let range = own.strict_range(row, *until);
        (range, range.is_none_or(|range| range.high.is_infinite()))
    } else if own.series.coverage(row.span) < COVERAGE_MIN {
        let range = own.strict_range(row, row.tenancy.1);
        let is_new_tenant = row.tenancy.0 > row.span.0.saturating_sub(SUSPECTED);
        (range, is_new_tenant && !row.is_read && range.is_none_or(|range| range.high.is_infinite()))
    } else {
        (None, false)
    }
}

/// The first step within the row that is too high. `usual` is the row's range by its meter's other periods.
fn doubtful_day(row: &Row, own: &OwnHistory<'_>, usual: Option<Range>) -> Option<Doubt> {
    let limit = DailyLimit::of(own.series);
    let usual = |step: &Step| {
        let (range, season) = usual.zip(own.season)?;
        let share = (season.level(step.span)? / season.level(row.span)?).max(1.0) * step.days() / days(row.span);
        Some(Range { low: 0.0, high: limit?.high(step).max(DAY_ABOVE_ROW * range.high * share), ..range })
    };
    own.series.within(row.span).find_map(|step| {
        let capacity = Range::of_capacity(row.premises, step.span, SLACK_KWH + own.series.resolution);
        let range = [usual(step), Some(capacity)].into_iter().flatten().find(|range| step.kwh > range.high)?;
        Some(Doubt { span: step.span, kwh: step.kwh, range })
    })
}

/// An exchange is where errors begin, so what the new device has counted in the row is held against the old one's level.
fn doubtful_new_device(row: &Row, own: &OwnHistory<'_>, predecessor: Option<&Series>) -> Option<Doubt> {
    let confirmed = row.confirmed.map_or(0, |(span, _)| span.1);
    let is_recent = |span: &&Span| span.0 >= confirmed && span.1 < row.span.1 && span.1 + NEW_DEVICE > row.span.0;
    let handover = predecessor.and_then(|old| Some((old, (old.span()?.1, own.series.span()?.0))));
    let exchanges = own.series.exchanges.iter().map(|exchange| (own.series, *exchange));
    let (series, (last_of_old, first_of_new)) =
        handover.into_iter().chain(exchanges).rfind(|(_, exchange)| is_recent(&exchange))?;
    let old = OwnHistory { series, ..*own };
    let span = (first_of_new.max(row.span.0), row.span.1);
    let kwh = own.series.rate(span)? * days(span);
    let range = old.range_of_old_device(&Row { span, kwh, ..*row }, last_of_old).filter(|_| own.season.is_some())?;
    (!range.contains(kwh)).then_some(Doubt { span, kwh, range })
}

/// The people of a home may be away.
fn doubtful_tail(row: &Row, own: &OwnHistory<'_>) -> Option<Doubt> {
    let span = (row.span.1.checked_sub(TAIL).filter(|from| *from >= row.span.0 + TAIL)?, row.span.1);
    let kwh = own.series.within(span).next().and(own.series.rate(span))? * days(span);
    let is_vacant = row.is_vacant || matches!(row.premises, Premises::Home(_));
    let range = own.range(&Row { span, kwh, is_vacant, ..*row }, false)?;
    (!range.contains(kwh)).then_some(Doubt { span, kwh, range })
}

/// Only if it counted briskly in the week before, and the season has not ended with that week.
fn still_since(row: &Row, OwnHistory { series, season, .. }: &OwnHistory<'_>) -> Option<u64> {
    let since = series.recent().iter().rev().take_while(|step| step.kwh == 0.0).last()?.span.0;
    let (before, still) = ((since.saturating_sub(STILL), since), (since, row.span.1));
    let ratio = season.and_then(|season| Some(season.level(still)? / season.level(before)?)).unwrap_or(1.0);
    let missing = series.rate(before)? * ratio.min(1.0) * days(still);
    let is_due = !row.is_vacant && since + STILL <= row.span.1 && ratio > SEASON_ENDED;
    (is_due && missing > SLACK_KWH + 2.0 * series.resolution).then_some(since)
}
