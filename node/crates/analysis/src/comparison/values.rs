//! What is known of one meter or place on each day of a period, or in each hour.

use api_messages::admin as api;
use billing::Unit;
use heat::Sums;
use reading_store::{DatabaseError, ExportQuery, Reader};

use super::Plan;
use super::calendar::Timeline;
use super::measure::Measure;

#[derive(Debug, Clone, Copy)]
pub struct Day {
    sums: Sums,
    seconds: u64,
}

/// By the numbers of a [`Timeline`].
#[derive(Debug)]
pub enum Values {
    Days(Vec<Day>),
    /// The mean of each hour's readings.
    Hours(Vec<Option<f64>>),
}

/// The mean of the values that were added.
#[derive(Debug, Clone, Copy, Default)]
struct Mean {
    sum: f64,
    count: u32,
}

impl Mean {
    fn with(self, value: f64) -> Self {
        Self { sum: self.sum + value, count: self.count + 1 }
    }

    fn value(self) -> Option<f64> {
        (self.count > 0).then(|| self.sum / f64::from(self.count))
    }
}

impl Values {
    /// `sums` has an entry for each day of `timeline`.
    pub fn of_days(timeline: &Timeline, sums: Vec<Sums>) -> Self {
        let day = |(number, sums): (usize, Sums)| {
            let span = timeline.span(&[number]);
            Day { sums, seconds: (span.end - span.start) / 1_000 }
        };
        Self::Days(sums.into_iter().enumerate().map(day).collect())
    }

    /// Reads the hours of a meter, also those that are in the archive.
    pub async fn of_hours(
        reader: &Reader,
        plan: &Plan,
        timeline: &Timeline,
        meter: u64,
    ) -> Result<Self, DatabaseError> {
        let all = timeline.all();
        let span = timeline.span(&all);
        if span.is_empty() {
            return Ok(Self::Hours(Vec::new()));
        }
        let query =
            ExportQuery { meters: Some(vec![meter]), from: Some(span.start), to: Some(span.end), ..Default::default() };
        let mut export = reader.export(query).await?;
        let mut hours = vec![Mean::default(); all.len()];
        while let Some(rows) = export.next().await? {
            for row in rows {
                let hour = hours.get_mut(timeline.number_at(row.slot));
                if let Some((hour, value)) = hour.zip(plan.measure.of_reading(&row)) {
                    *hour = hour.with(value);
                }
            }
        }
        Ok(Self::Hours(hours.into_iter().map(Mean::value).collect()))
    }

    /// The value of these days or hours together.
    pub(super) fn of(&self, measure: Measure, energy_unit: Unit, numbers: &[usize]) -> api::ComparedValue {
        match self {
            Self::Days(all) => {
                let days = numbers.iter().filter_map(|number| all.get(*number));
                let sums: Sums = days.clone().map(|day| day.sums).sum();
                let seconds = days.map(|day| day.seconds).sum();
                api::ComparedValue {
                    value: measure.of_days(&sums, seconds, energy_unit),
                    estimated_share: measure.estimated_share(&sums, seconds),
                    is_partial: false,
                }
            }
            Self::Hours(all) => {
                let hours = numbers.iter().filter_map(|number| *all.get(*number)?);
                api::ComparedValue { value: hours.fold(Mean::default(), Mean::with).value(), ..Default::default() }
            }
        }
    }
}
