//! How long the slots of the polled meters are, by the schedules that the suite itself has imported.

use std::collections::HashMap;

use super::Evidence;
use super::evidence::AFTER_STALL;
use crate::suite::history::{LONGEST_PAUSE, Ms, Span};
use crate::suite::plant::{INTERVAL_MAX_S, INTERVAL_S};

const LONGEST: Ms = INTERVAL_MAX_S as Ms * 1_000;

/// For each meter its intervals in seconds, and when it may have had each.
pub struct Intervals<'a>(HashMap<&'a str, Vec<(u32, Span)>>);

impl<'a> Intervals<'a> {
    pub fn of(evidence: &'a Evidence) -> Self {
        let of_meter = |meter: &'a String| {
            let imports = Vec::from_iter(evidence.history.imports.iter().filter(|import| import.meter == *meter));
            // A line's owner goes on with its schedule for as long as its lease lasts.
            let replaced_after = |moment: Ms| {
                let lasting = imports.iter().filter(|it| it.id.is_some() && !evidence.may_be_reverted(it.span));
                lasting.filter(|it| it.span.from > moment).map(|it| it.span.to + AFTER_STALL).min().unwrap_or(Ms::MAX)
            };
            let imported = imports.iter().map(|import| {
                let applied_by = import.span.to + if import.was_retried { LONGEST_PAUSE } else { 0 };
                (import.interval_s, Span::new(import.span.from, replaced_after(applied_by)))
            });
            let first = (INTERVAL_S, Span::new(Ms::MIN, replaced_after(Ms::MIN)));
            (meter.as_str(), imported.chain([first]).collect())
        };
        Self(evidence.facts.meters.keys().map(of_meter).collect())
    }

    /// When the slot that begins at `begin` ends at the latest. A new schedule also makes the slot due that is open at its import.
    pub fn slot_end(&self, meter: &str, begin: Ms) -> Ms {
        let periods = self.0.get(meter).into_iter().flatten();
        let possible = periods.filter(|(_, period)| period.meets(Span::new(begin, begin + LONGEST)));
        begin + possible.map(|(seconds, _)| Ms::from(*seconds) * 1_000).max().unwrap_or(LONGEST)
    }
}
