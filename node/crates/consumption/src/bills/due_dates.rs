//! The due dates of an allocator: from its telegrams, and from its label.

use billing::{Days, DueDate};
use plant_state::UnixMillis;
use reading_store::{PlantZone, Register};
use vee::{DueDates, DueValue, Reading, Source};

/// The time after which a register that began again from zero may have passed its earlier value, ms.
const UNSEEN_MS: u64 = 62 * 86_400_000;

/// Collects the due dates of an allocator. `days` are those of the `registers`.
pub(super) fn due_dates(zone: &PlantZone, registers: &[Register], label: DueDate, days: Days) -> DueDates {
    let restart = |due: DueDate, year: i16| Some(zone.bounds(due.restart_in(year).filter(|day| day.year() > 1970)?).0);
    let sent = |register: &Register| {
        let (value, date) = register.due.as_ref()?;
        let year = date.split_once('-').and_then(|(year, day)| {
            let (due, read) = (DueDate::yearly(day)?, zone.day_of(UnixMillis(register.at)).year());
            // Some devices send the day without a year.
            let has_come = |year: &i16| restart(due, *year).is_some_and(|at| at <= register.at);
            let year = year.parse().ok().or_else(|| (read - 2..=read).rfind(has_come))?;
            restart(due, year - 1).zip(restart(due, year))
        });
        Some((register.at, DueValue { value: *value, year }))
    };
    let stated = (days.from.year() - 2..=days.to.year()).filter_map(|year| restart(label, year));
    DueDates { sent: registers.iter().filter_map(sent).collect(), stated: stated.collect() }
}

/// Whether an unknown due date may lie between two readings that the amount of `span` rests on.
pub(super) fn may_hide_due_date(readings: &[&Reading], due: &DueDates, (from, to): (u64, u64)) -> bool {
    readings.iter().zip(readings.iter().skip(1)).any(|(one, next)| {
        let is_told = next.source.is_derived() || next.source == Source::Polled && due.sent.contains_key(&next.at);
        one.at < to && from < next.at && next.at - one.at > UNSEEN_MS && !is_told
    })
}
