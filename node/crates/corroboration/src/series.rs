//! What a meter is said to have used, in steps of a day or longer.

use vee::{History, Reading};

use crate::{DAY, KWH, Span, days};

/// Shorter steps are joined.
const STEP_MIN: u64 = DAY / 6 * 5;
/// The steps of coarse displays, J: 1 MWh, 1 GJ, 100 kWh, 0.1 GJ.
const DISPLAY_STEPS: [i64; 4] = [3_600_000_000, 1_000_000_000, 360_000_000, 100_000_000];
/// Fewer different values may be round by chance.
const ROUND_VALUES: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Step {
    pub span: Span,
    pub kwh: f64,
}

impl Step {
    pub fn days(&self) -> f64 {
        days(self.span)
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
}

impl Series {
    /// `months` has about one reading a month, in the order of time. Those before `history` are used as they are, since whatever
    /// rests on them rests on a majority.
    pub fn of(history: &History, months: &[Reading]) -> Self {
        let months = before(history, months);
        let pairs = months.iter().zip(months.iter().skip(1));
        let rising = pairs
            .filter(|(one, next)| one.value <= next.value && vee::serial::is_same_device(&one.device, &next.device));
        let mut steps = joined(rising.map(|(one, next)| (one.at, next.at, next.value - one.value)), STEP_MIN);
        let earlier = steps.len();
        steps.extend(joined(history.measured_steps(), STEP_MIN));
        let zeros = history.readings_from(0).take_while(|read| read.value == 0);
        let counts_since = zeros.last().map_or(0, |read| read.at);
        let mut values: Vec<i64> = months.into_iter().chain(history.readings_from(0)).map(|read| read.value).collect();
        values.dedup();
        let divides = |step: &i64| values.len() >= ROUND_VALUES && values.iter().all(|value| value % step == 0);
        Self {
            steps,
            earlier,
            counts_since,
            resolution: DISPLAY_STEPS.into_iter().find(divides).map_or(0.0, |step| step as f64 / KWH),
        }
    }

    /// Those of the validated history.
    pub(crate) fn recent(&self) -> &[Step] {
        self.steps.get(self.earlier..).unwrap_or_default()
    }

    /// kWh a day, if most of `span` was measured.
    pub(crate) fn rate(&self, (from, to): Span) -> Option<f64> {
        let (mut kwh, mut known) = (0.0, 0.0);
        let steps = self.steps.iter().skip(self.steps.partition_point(|step| step.span.1 <= from));
        for step in steps.take_while(|step| step.span.0 < to) {
            let shared = days((step.span.0.max(from), step.span.1.min(to)));
            (kwh, known) = (kwh + step.rate() * shared, known + shared);
        }
        (known > 0.7 * days((from, to))).then(|| kwh / known)
    }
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
