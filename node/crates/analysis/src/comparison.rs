//! One quantity of several meters or places over one period, and over the same period a year before.
//!
//! ```text
//!   request --> Plan --> for each subject and year: Values of every day or hour --> steps, total and change
//! ```

mod calendar;
mod measure;
mod plan;
mod values;

use api_messages::admin as api;
use billing::Unit;
use reading_store::PlantZone;

pub use calendar::Timeline;
pub use plan::Plan;
pub use values::Values;

/// The days or hours of a comparison, and how they make its steps.
#[derive(Debug)]
pub struct Comparison {
    plan: Plan,
    energy_unit: Unit,
    /// The period, and then the year before it if that is asked for.
    years: Vec<Timeline>,
}

impl Comparison {
    /// `now` is in Unix ms.
    pub fn new(plan: Plan, energy_unit: Unit, zone: &PlantZone, now: u64) -> Self {
        let period = Timeline::new(plan.period, plan.step, zone, now);
        let earlier = plan.has_year_before.then(|| period.year_before(zone));
        Self { plan, energy_unit, years: [period].into_iter().chain(earlier).collect() }
    }

    pub fn years(&self) -> &[Timeline] {
        &self.years
    }

    /// The series of one subject, from its values in each of [`Self::years`].
    pub fn series(&self, values: &[Values]) -> api::ComparedSeries {
        let mut years = self.years.iter().zip(values);
        let Some((period, values)) = years.next() else { return api::ComparedSeries::default() };
        let steps = period.steps();
        let mut series = api::ComparedSeries {
            values: steps.iter().map(|step| self.of_step(period, values, step)).collect(),
            total: Some(self.total(period, values)),
            ..api::ComparedSeries::default()
        };
        if let Some((earlier, earlier_values)) = years.next() {
            let of_step = |step: &Vec<usize>| self.of_step(earlier, earlier_values, &earlier.same_step(period, step));
            series.earlier_values = steps.iter().map(of_step).collect();
            series.earlier_total = Some(self.total(earlier, earlier_values));
            series.change = self.change(&earlier.pairs(period), values, earlier_values);
        }
        series
    }

    pub fn reply(&self, series: Vec<api::ComparedSeries>) -> api::CompareReply {
        let Plan { measure, period, step, .. } = self.plan;
        api::CompareReply {
            unit: measure.unit(self.energy_unit).to_owned(),
            from: period.from.to_string(),
            to: period.to.to_string(),
            step: step.name().to_owned(),
            possible_steps: self.plan.possible_steps().map(|step| step.name().to_owned()).collect(),
            steps: self.steps(),
            series,
            is_sum: measure.is_sum(),
            is_temperature: measure.is_temperature(),
        }
    }

    fn steps(&self) -> Vec<api::ComparedStep> {
        let Some(period) = self.years.first() else { return Vec::new() };
        let of_step = |step: Vec<usize>| {
            let span = period.span(&step);
            let earlier = self.years.get(1).map(|earlier| earlier.span(&earlier.same_step(period, &step)));
            api::ComparedStep { begin: span.start, end: span.end, earlier_begin: earlier.unwrap_or_default().start }
        };
        period.steps().into_iter().map(of_step).collect()
    }

    fn of_step(&self, timeline: &Timeline, values: &Values, step: &[usize]) -> api::ComparedValue {
        self.value(values, step, timeline.whole_length(step))
    }

    fn total(&self, timeline: &Timeline, values: &Values) -> api::ComparedValue {
        let all = timeline.all();
        self.value(values, &all, all.len())
    }

    /// The value of some days or hours. It is partial if fewer than `whole` of them are known.
    fn value(&self, values: &Values, numbers: &[usize], whole: usize) -> api::ComparedValue {
        let known = Vec::from_iter(numbers.iter().copied().filter(|number| self.is_known(values, *number)));
        let value = values.of(self.plan.measure, self.energy_unit, &known);
        api::ComparedValue { is_partial: value.value.is_some() && known.len() < whole, ..value }
    }

    fn is_known(&self, values: &Values, number: usize) -> bool {
        values.of(self.plan.measure, self.energy_unit, &[number]).value.is_some()
    }

    /// The change over the pairs of days or hours that are known in both years, so that a gap does not pass for a saving.
    fn change(&self, pairs: &[(usize, usize)], values: &Values, earlier_values: &Values) -> Option<f64> {
        let is_paired = |(later, earlier): &(usize, usize)| {
            self.is_known(values, *later) && self.is_known(earlier_values, *earlier)
        };
        let (later, earlier): (Vec<_>, Vec<_>) = pairs.iter().copied().filter(is_paired).unzip();
        let later = self.value(values, &later, 0).value?;
        let earlier = self.value(earlier_values, &earlier, 0).value?;
        if self.plan.measure.is_temperature() {
            return Some(later - earlier);
        }
        (earlier > 0.0).then(|| later / earlier - 1.0)
    }
}

#[cfg(test)]
mod tests;
