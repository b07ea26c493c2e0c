//! Judges single days by the meter's habits, before any row or estimate is made from them.
//!
//! ```text
//!   _ _ _ _ # - - -    a standstill and its catch-up: the heat is put back
//!   - - - # - - - -    a burst that nothing explains: it is left out, and its row is held
//!   - - - # # # # #    a new level: the row is checked as a whole
//! ```

use vee::{History, Reading};

use crate::series::{Series, Step, before};
use crate::{DAY, Span, days, quantile};

/// Fewer steps show no habit.
const HABIT_STEPS: usize = 14;
/// A rate is a habit if one day in eight has it, as where heat is drawn once a week.
const HABIT_SHARE: f64 = 0.88;
const ABOVE_HABIT: f64 = 4.0;
/// A day may also take so many times the mean of the meter's cold months.
const ABOVE_COLD_MONTHS: f64 = 2.5;
/// The quantile of the months that is a cold one. Of fewer months, one or two may be the jump that is to be found.
const COLD_SHARE: f64 = 0.8;
const COLD_MONTHS_MIN: usize = 4;
const DAY_SLACK_KWH: f64 = 100.0;
/// So many high steps in a row are a new level.
const LEVEL_STEPS: usize = 5;
/// A catch-up has the heat of so many ordinary days at least. Heating a cold house up takes less.
const CATCH_UP_DAYS: f64 = 3.0;
/// It also has so many times the ordinary amount of its own step, and so many kWh more.
const CATCH_UP_FACTOR: f64 = 1.8;
const CATCH_UP_KWH: f64 = 50.0;
/// The days of a standstill may have been colder than those around it.
const CATCH_UP_MARGIN: f64 = 1.4;
/// Steps that show the ordinary rate beside a standstill.
const BESIDE: usize = 7;

/// A rise that was left out.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Burst {
    pub span: Span,
    pub kwh: f64,
    /// The most that was expected.
    pub high: f64,
}

/// The most that a step may have.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DailyLimit {
    rate: f64,
    slack: f64,
}

impl DailyLimit {
    pub fn of(series: &Series) -> Option<Self> {
        let recent = Some(series.recent()).filter(|recent| recent.len() >= HABIT_STEPS)?;
        let habit = quantile(recent.iter().map(Step::rate), HABIT_SHARE)?;
        let cold = quantile(series.steps.iter().take(series.earlier).map(Step::rate), COLD_SHARE).unwrap_or(0.0);
        let cold = if series.earlier >= COLD_MONTHS_MIN { cold } else { 0.0 };
        let rate = (habit * ABOVE_HABIT).max(cold * ABOVE_COLD_MONTHS);
        Some(Self { rate, slack: DAY_SLACK_KWH + 2.0 * series.resolution })
    }

    pub fn high(self, step: &Step) -> f64 {
        self.rate * step.days() + self.slack
    }
}

/// Changes `history` where single days are wrong. `months` are as for [`Series::of`].
pub fn screen(history: &mut History, months: &[Reading]) -> (Series, Vec<Burst>) {
    let mut series = Series::of(history, months);
    let standstills = catch_ups(&series);
    if !standstills.is_empty() {
        standstills.into_iter().for_each(|span| history.spread(span));
        series = Series::of(history, months);
    }
    let bursts = bursts(&series);
    if !bursts.is_empty() {
        bursts.iter().for_each(|burst| history.distrust(burst.span));
        series = Series::of(history, months);
    }
    (series, bursts)
}

/// The time over which each catch-up was used: as much of its standstill as it fills at the ordinary rate.
fn catch_ups(series: &Series) -> Vec<Span> {
    let steps = series.recent();
    let catch_up = |(place, step): (usize, &Step)| {
        let (before, after) = steps.split_at(place);
        let mut begin = step.span.0;
        let is_still = |still: &&Step| still.kwh == 0.0 && still.span.1 == std::mem::replace(&mut begin, still.span.0);
        let still: Vec<&Step> = before.iter().rev().take_while(is_still).collect();
        let whole = days((still.last().filter(|_| step.kwh > 0.0)?.span.0, step.span.1));
        let ordinary = |steps: &mut dyn Iterator<Item = &Step>| {
            quantile(steps.take(BESIDE).filter(|step| step.kwh > 0.0).map(Step::rate), 0.5)
        };
        let sides = [ordinary(&mut after.iter().skip(1)), ordinary(&mut before.iter().rev().skip(still.len()))];
        let rate = sides.into_iter().flatten().reduce(f64::max)?;
        let least = (CATCH_UP_DAYS * rate).max(rate * step.days() * CATCH_UP_FACTOR + CATCH_UP_KWH + series.resolution);
        let wanted = step.kwh / rate;
        let misfit = |from: &u64| (days((*from, step.span.1)) - wanted).abs();
        let from = still.iter().map(|still| still.span.0).min_by(|one, other| misfit(one).total_cmp(&misfit(other)))?;
        (step.kwh >= least && wanted <= whole * CATCH_UP_MARGIN).then_some((from, step.span.1))
    };
    steps.iter().enumerate().filter(|(_, step)| step.kwh > CATCH_UP_KWH).filter_map(catch_up).collect()
}

fn bursts(series: &Series) -> Vec<Burst> {
    let Some(habit) = DailyLimit::of(series) else {
        return Vec::new();
    };
    let is_high = |step: &Step| step.kwh > habit.high(step);
    let mut runs = series.recent().chunk_by(|one, next| is_high(one) == is_high(next));
    // Nothing says yet whether the last one lasts.
    runs.next_back();
    let burst = |run: &[Step]| {
        let whole =
            Step { span: (run.first()?.span.0, run.last()?.span.1), kwh: run.iter().map(|step| step.kwh).sum() };
        Some(Burst { span: whole.span, kwh: whole.kwh, high: habit.high(&whole) })
    };
    let high = runs.filter(|run| run.len() < LEVEL_STEPS && run.iter().all(is_high));
    high.flat_map(|run| run.chunk_by(|one, next| one.span.1 == next.span.0)).filter_map(burst).collect()
}

/// The time of the first of `months` after which the register may have gone on in another unit: it moved by several times its
/// whole value, and much faster than afterwards. The history has to be validated from there.
pub fn rescaled_at(history: &History, months: &[Reading]) -> Option<u64> {
    const FACTOR: i64 = 5;
    const SUDDEN: f64 = 3.0;
    const WEEK: u64 = 7 * DAY;
    let mut readings = before(history, months);
    readings.extend(history.readings_from(readings.last()?.at + WEEK).next());
    let rate = |one: &Reading, next: &Reading| (next.value - one.value) as f64 / days((one.at, next.at));
    let mut found = None;
    for (place, (one, next)) in readings.iter().zip(readings.iter().skip(1)).enumerate() {
        let is_sudden = readings.get(place + 2).is_some_and(|after| rate(one, next) > SUDDEN * rate(next, after));
        if !vee::serial::is_same_device(&one.device, &next.device) {
            found = None;
        } else if next.value / FACTOR > one.value && is_sudden || next.value < one.value / FACTOR {
            found = found.or(Some(one.at));
        }
    }
    found.filter(|at| history.ends().is_some_and(|(first, _)| *at < first.at))
}
