//! Checks a request for a comparison, and chooses the period and the step that it leaves open.

use api_messages::admin as api;
use billing::Days;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

use super::calendar::Step;
use super::measure::Measure;
use crate::figures::DAYS_USUAL;

const SUBJECTS_MAX: usize = 8;
const DAYS_MAX: i64 = 3_660;
/// The longest period that may be asked for by the hour.
const HOURLY_DAYS_MAX: i32 = 14;
/// The longest periods that get hours and days where no step is asked for.
const HOURLY_DAYS_USUAL: i32 = 7;
const DAILY_DAYS_USUAL: i32 = 100;

#[derive(Debug, Clone, Copy)]
pub struct Plan {
    pub(super) measure: Measure,
    pub(super) period: Days,
    pub(super) step: Step,
    pub(super) has_year_before: bool,
    has_places: bool,
}

/// The asked period. Where its end is left open, it ends at `usual_to`, unless it begins later.
fn period(request: &api::CompareRequest, usual_to: Date) -> Result<Days, Message> {
    let from = billing::optional_day("from", &request.from)?;
    let after_first = from.map(|from| from.saturating_add(1.day()));
    let to = billing::optional_day("to", &request.to)?;
    let to = to.unwrap_or_else(|| after_first.map_or(usual_to, |least| least.max(usual_to)));
    let asked_days = if request.days == 0 { DAYS_USUAL } else { request.days };
    let days = from.map_or_else(|| i64::from(asked_days), |from| Days { from, to }.count().into());
    if days > DAYS_MAX {
        return Err(coded!(error::HeatPeriodTooLong { days, most: DAYS_MAX }));
    }
    Days::new(from.unwrap_or_else(|| to.saturating_sub(days.days())), to)
}

impl Plan {
    /// `analysed_to` is the day after the last analysed one.
    pub fn new(request: &api::CompareRequest, today: Date, analysed_to: Date) -> Result<Self, Message> {
        let subjects = &request.subjects;
        if !(1..=SUBJECTS_MAX).contains(&subjects.len()) {
            return Err(coded!(error::CompareSubjectsWrong { subjects: subjects.len(), most: SUBJECTS_MAX }));
        }
        if subjects.iter().any(|subject| !subject.meter.is_empty() && !subject.selector.is_empty()) {
            return Err(coded!(error::HeatMeterAndSelector));
        }
        let hourly = Self {
            measure: billing::choice("quantity", &request.quantity, &Measure::NAMED)?,
            period: period(request, today.saturating_add(1.day()))?,
            step: Step::Hour,
            has_year_before: request.year_before,
            has_places: subjects.iter().any(|subject| subject.meter.is_empty()),
        };
        let step = if request.step.is_empty() { hourly.usual_step() } else { Step::named(&request.step)? };
        if step == Step::Hour {
            return hourly.check_hours().map(|()| hourly);
        }
        Ok(Self { step, period: period(request, analysed_to)?, ..hourly })
    }

    pub fn is_hourly(&self) -> bool {
        self.step == Step::Hour
    }

    pub(super) fn possible_steps(&self) -> impl Iterator<Item = Step> {
        Step::ALL.into_iter().filter(|step| *step != Step::Hour || self.check_hours().is_ok())
    }

    fn usual_step(&self) -> Step {
        match self.period.count() {
            ..=HOURLY_DAYS_USUAL if self.check_hours().is_ok() => Step::Hour,
            ..=DAILY_DAYS_USUAL => Step::Day,
            _ => Step::Month,
        }
    }

    fn check_hours(&self) -> Result<(), Message> {
        let days = self.period.count();
        if self.has_places {
            Err(coded!(error::CompareHoursOfPlace))
        } else if self.measure.is_sum() {
            Err(coded!(error::CompareHoursOfAmount))
        } else if days > HOURLY_DAYS_MAX {
            Err(coded!(error::CompareHoursTooMany { days, most: HOURLY_DAYS_MAX }))
        } else {
            Ok(())
        }
    }
}
