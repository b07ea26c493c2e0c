//! What a meter is said to have used, in steps of a day or longer.

use vee::{History, Reading, Source};

use crate::{DAY, KWH, Span, days, quantile};

/// A reading this close to a boundary belongs to either side.
pub(crate) const BOUNDARY: u64 = DAY / 4;
/// Shorter steps are joined.
const STEP_MIN: u64 = DAY / 6 * 5;
/// The steps of coarse displays, J: 1 MWh, 1 GJ, 100 kWh, 0.1 GJ.
const DISPLAY_STEPS: [i64; 4] = [3_600_000_000, 1_000_000_000, 360_000_000, 100_000_000];
/// Fewer different values may be round by chance.
const ROUND_VALUES: usize = 3;
/// A register may fall back by so much.
pub(crate) const FALL_KWH: f64 = 20.0;
/// One that falls by this factor has begun anew.
const RESTART: i64 = 50;
/// A rate is known if this share of its time is.
pub(crate) const KNOWN_SHARE: f64 = 0.7;
/// A step is a gap if it is so many times as long as the meter's usual one.
const GAP: f64 = 1.35;
/// A month is a discontinuity if it has so many times the rate of the next highest, and so many kWh more.
const LEAP: (f64, f64) = (2.5, 500.0);

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Step {
    pub span: Span,
    pub kwh: f64,
}

impl Step {
    pub fn days(&self) -> f64 {
        days(self.span)
    }

    pub fn days_within(&self, (from, to): Span) -> f64 {
        days((self.span.0.max(from), self.span.1.min(to)))
    }

    /// kWh a day.
    pub fn rate(&self) -> f64 {
        self.kwh / self.days()
    }
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Series {
    /// In the order of time, with gaps where nothing was measured.
    pub(crate) steps: Vec<Step>,
    /// How many of them are from before the validated history.
    pub(crate) earlier: usize,
    /// One step of a coarse display; otherwise 0.
    pub(crate) resolution: f64,
    /// Until then the register of a new meter showed zero, which is no habit.
    pub(crate) counts_since: u64,
    /// The times in which the register of one device fell or leapt, in their order.
    pub(crate) discontinuities: Vec<Span>,
    /// Those from the last reading of one device to the first of the next.
    pub(crate) exchanges: Vec<Span>,
}

impl Series {
    /// `months` has about one reading a month, in the order of time. Those before `history` are used as they are, since whatever
    /// rests on them rests on a majority.
    pub fn of(history: &History, months: &[Reading]) -> Self {
        let months = before(history, months);
        let (rising, fallen): (Vec<_>, Vec<_>) = rises(&months).partition(|(.., joules)| *joules >= 0);
        let mut steps = joined(rising.into_iter(), STEP_MIN);
        let earlier = steps.len();
        steps.extend(joined(history.measured_steps(), STEP_MIN));
        let measured: Vec<u64> = history.measured_steps().filter(|step| step.2 >= 0).map(|step| step.0).collect();
        let readings: Vec<_> = history.readings_from(0).collect();
        let unmeasured = rises(&readings).filter(|(from, ..)| measured.binary_search(from).is_err());
        let broken = fallen.into_iter().chain(unmeasured).filter(|(.., joules)| joules.abs() as f64 > FALL_KWH * KWH);
        let mut discontinuities: Vec<Span> = broken.map(|(from, to, _)| (from, to)).chain(leap(&steps)).collect();
        discontinuities.sort_unstable();
        let all: Vec<&Reading> = months.iter().chain(&readings).copied().collect();
        let pairs =
            all.iter().zip(all.iter().skip(1)).filter(|(one, next)| one.at <= next.at && is_exchange(one, next));
        let exchanges = pairs.map(|(one, next)| (one.at, next.at)).collect();
        let zeros = history.readings_from(0).take_while(|read| read.value == 0);
        let counts_since = zeros.last().map_or(0, |read| read.at);
        let mut values: Vec<i64> = months.into_iter().chain(history.readings_from(0)).map(|read| read.value).collect();
        values.dedup();
        let divides = |step: &i64| values.len() >= ROUND_VALUES && values.iter().all(|value| value % step == 0);
        Self {
            steps,
            earlier,
            counts_since,
            discontinuities,
            exchanges,
            resolution: DISPLAY_STEPS.into_iter().find(divides).map_or(0.0, |step| step as f64 / KWH),
        }
    }

    /// From the begin of its first step to the end of its last.
    pub fn span(&self) -> Option<Span> {
        Some((self.steps.first()?.span.0, self.steps.last()?.span.1))
    }

    /// Those of the validated history.
    pub(crate) fn recent(&self) -> &[Step] {
        self.steps.get(self.earlier..).unwrap_or_default()
    }

    /// Those of the validated history that lie within `span`.
    pub(crate) fn within(&self, (from, to): Span) -> impl Iterator<Item = &Step> {
        self.recent().iter().filter(move |step| step.span.0 + BOUNDARY >= from && step.span.1 <= to + BOUNDARY)
    }

    /// kWh a day, if most of `span` was measured.
    pub(crate) fn rate(&self, (from, to): Span) -> Option<f64> {
        let (mut kwh, mut known) = (0.0, 0.0);
        let steps = self.steps.iter().skip(self.steps.partition_point(|step| step.span.1 <= from));
        for step in steps.take_while(|step| step.span.0 < to) {
            let shared = step.days_within((from, to));
            (kwh, known) = (kwh + step.rate() * shared, known + shared);
        }
        (known > KNOWN_SHARE * days((from, to))).then(|| kwh / known)
    }

    /// The share of `span` in which the meter was read as often as usual.
    pub(crate) fn coverage(&self, span: Span) -> f64 {
        let usual = quantile(self.recent().iter().map(Step::days), 0.5).unwrap_or(0.0);
        let regular = self.recent().iter().filter(|step| step.days() <= usual * GAP);
        regular.map(|step| step.days_within(span)).sum::<f64>() / days(span)
    }
}

fn is_exchange(one: &Reading, next: &Reading) -> bool {
    let is_new = next.source == Source::Installed || next.value < one.value / RESTART;
    is_new || !vee::serial::is_same_device(&one.device, &next.device)
}

/// Between each two readings of one register: their times, and the difference.
fn rises<'a>(readings: &'a [&Reading]) -> impl Iterator<Item = (u64, u64, i64)> + 'a {
    let pairs = readings.iter().zip(readings.iter().skip(1));
    let same = pairs.filter(|(one, next)| !is_exchange(one, next));
    same.map(|(one, next)| (one.at, next.at, next.value.saturating_sub(one.value)))
}

/// The step that is far above all others.
fn leap(steps: &[Step]) -> Option<Span> {
    let highest = steps.iter().max_by(|one, other| one.rate().total_cmp(&other.rate()))?;
    let next = steps.iter().filter(|step| *step != highest).map(Step::rate).reduce(f64::max)?;
    (highest.kwh > next * highest.days() * LEAP.0 + LEAP.1).then_some(highest.span)
}

/// Those of `months` that are no zeros and precede `history`, and then its first reading.
pub(crate) fn before<'a>(history: &'a History, months: &'a [Reading]) -> Vec<&'a Reading> {
    let Some((first, _)) = history.ends() else {
        return Vec::new();
    };
    months.iter().filter(|month| month.at < first.at && month.value != 0).chain([first]).collect()
}

/// Adjacent steps, joined until each lasts `least`. A shorter rest goes with the one before it, or is dropped.
fn joined(steps: impl Iterator<Item = (u64, u64, i64)>, least: u64) -> Vec<Step> {
    let steps = steps.map(|(from, to, joules)| Step { span: (from, to), kwh: joules as f64 / KWH });
    join(steps, least, least)
}

/// Adjacent steps, joined until each lasts `wanted`. A rest of less than `least` goes with the one before it, or is dropped.
pub(crate) fn join(steps: impl Iterator<Item = Step>, wanted: u64, least: u64) -> Vec<Step> {
    let length = |step: &Step| step.span.1 - step.span.0;
    let add = |all: &mut Vec<Step>, step: Step, joins: &dyn Fn(&Step) -> bool| match all.last_mut() {
        Some(last) if last.span.1 == step.span.0 && joins(last) => {
            *last = Step { span: (last.span.0, step.span.1), kwh: last.kwh + step.kwh };
        }
        _ => all.push(step),
    };
    let (mut long, mut whole) = (Vec::new(), Vec::new());
    steps.for_each(|step| add(&mut long, step, &|last| length(last) < wanted));
    long.into_iter().for_each(|step| add(&mut whole, step, &|_| length(&step) < least));
    whole.retain(|step| length(step) >= least);
    whole
}
