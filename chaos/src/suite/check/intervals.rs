//! How long the slots of the polled meters are, by the schedules that the suite itself has imported.

use std::collections::HashMap;

use super::Evidence;
use super::evidence::AFTER_STALL;
use crate::suite::history::{Import, LONGEST_PAUSE, Ms, Span};
use crate::suite::plant::{INTERVAL_MAX_S, INTERVAL_S};

const LONGEST_SLOT: Ms = INTERVAL_MAX_S as Ms * 1_000;

/// The schedules that each meter may have had, by the meter's name.
pub struct Intervals<'a>(HashMap<&'a str, Vec<PossibleSchedule>>);

/// The interval of a schedule, and the time in which a meter may have been read by it.
struct PossibleSchedule {
    interval_s: u32,
    during: Span,
}

impl<'a> Intervals<'a> {
    pub fn of(evidence: &'a Evidence) -> Self {
        let meters = evidence.facts.meters.keys();
        Self(meters.map(|meter| (meter.as_str(), possible_schedules(evidence, meter))).collect())
    }

    /// When the slot that begins at `begin` ends at the latest. A new schedule also makes the slot due that is open at its import.
    pub fn slot_end(&self, meter: &str, begin: Ms) -> Ms {
        let longest_slot = Span::new(begin, begin + LONGEST_SLOT);
        let schedules = self.0.get(meter).into_iter().flatten();
        let possible = schedules.filter(|schedule| schedule.during.meets(longest_slot));
        begin + possible.map(|schedule| Ms::from(schedule.interval_s) * 1_000).max().unwrap_or(LONGEST_SLOT)
    }
}

/// Returns the schedule that `meter` began with, and one for each of its imports.
fn possible_schedules(evidence: &Evidence, meter: &str) -> Vec<PossibleSchedule> {
    let imports = Vec::from_iter(evidence.history.imports.iter().filter(|import| import.meter == meter));
    let initial = Span::new(Ms::MIN, surely_replaced_at(evidence, &imports, Ms::MIN));
    let mut schedules = vec![PossibleSchedule { interval_s: INTERVAL_S, during: initial }];
    for import in &imports {
        let applied_by = import.span.to + if import.was_retried { LONGEST_PAUSE } else { 0 };
        let during = Span::new(import.span.from, surely_replaced_at(evidence, &imports, applied_by));
        schedules.push(PossibleSchedule { interval_s: import.interval_s, during });
    }
    schedules
}

/// Returns when one of `imports` has surely replaced a schedule that was applied by `applied_by`; `Ms::MAX` if none has. An import
/// counts only if the cluster has confirmed it and nothing can have taken it back.
fn surely_replaced_at(evidence: &Evidence, imports: &[&Import], applied_by: Ms) -> Ms {
    let later = imports.iter().filter(|import| import.span.from > applied_by);
    let lasting = later.filter(|import| import.id.is_some() && !evidence.may_be_reverted(import.span));
    // A line's owner goes on with the old schedule for as long as its lease lasts.
    lasting.map(|import| import.span.to + AFTER_STALL).min().unwrap_or(Ms::MAX)
}
