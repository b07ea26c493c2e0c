//! What a meter counted in a span, from the values that its counter showed before, in and after it.
//!
//! ```text
//!   begin of the span                                       end
//!        |      x   x   x  x |   y   y    y  x: one device |  y: the next one: a part of its own
//!        +- read at midnight, or up to a day before: taken as it is
//!        +- else estimated between the values before and after, or the nearest one: with a remark
//! ```

use mysql::Register;
use protocol::meter::Quality;

const DAY_MS: u64 = 24 * 3_600_000;

/// Marks that put a counter in doubt.
const DOUBTS: Quality = Quality::IMPLAUSIBLE.with(Quality::JUMP).with(Quality::UNIT_CHANGED);

/// Why a part of a bill needs a look.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Remark {
    /// The value at one end lies on a line between two readings.
    Estimated { before: u64, after: u64 },
    /// The meter was read for the first time after the span had begun.
    FirstRead(u64),
    /// The meter was read for the last time before the span was over.
    LastRead(u64),
    /// Another device was there before, or came after.
    Exchanged,
    /// The counter went back without another device.
    WentBack,
    /// A reading at one end has these marks.
    Doubtful(Vec<String>),
    /// The counter was never read.
    NeverRead,
}

/// What one device counted.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Part {
    pub(super) begin: Option<Register>,
    pub(super) end: Option<Register>,
    pub(super) remarks: Vec<Remark>,
}

impl Part {
    pub(super) fn used(&self) -> Option<i64> {
        self.end.as_ref()?.value.checked_sub(self.begin.as_ref()?.value)
    }
}

/// `registers` of one meter, in the order of time. At least one part.
pub(super) fn parts(registers: &[Register], (from, to): (u64, u64)) -> Vec<Part> {
    let devices = devices(registers);
    let mut parts = Vec::new();
    for (place, device) in devices.iter().enumerate() {
        let came_after = devices.get(place + 1).and_then(|next| next.first()).map(|register| register.at);
        let is_replaced_before = came_after.is_some_and(|at| at <= from);
        let is_later = place > 0 && device.first().is_none_or(|first| first.at >= to);
        if !is_replaced_before && !is_later {
            let is_first = parts.is_empty();
            parts.push(part(device, (from, to), is_first, came_after.is_some_and(|at| at < to)));
        }
    }
    if parts.is_empty() {
        parts.push(Part { remarks: vec![Remark::NeverRead], ..Part::default() });
    }
    parts
}

/// The registers of each device: another identity, or a counter that begins anew.
fn devices(registers: &[Register]) -> Vec<Vec<&Register>> {
    let mut devices: Vec<Vec<&Register>> = Vec::new();
    for register in registers {
        match devices.last_mut() {
            Some(device) if device.last().is_some_and(|last| !is_other_device(last, register)) => device.push(register),
            _ => devices.push(vec![register]),
        }
    }
    devices
}

fn is_other_device(last: &Register, next: &Register) -> bool {
    let are_named = !last.identity.is_empty() && !next.identity.is_empty();
    are_named && last.identity != next.identity || next.value < last.value / 2
}

fn part(device: &[&Register], (from, to): (u64, u64), is_first: bool, is_replaced: bool) -> Part {
    let mut remarks = Vec::new();
    let begin =
        if is_first { at_midnight(device, from, &mut remarks) } else { device.first().map(|first| (*first).clone()) };
    let end =
        if is_replaced { device.last().map(|last| (*last).clone()) } else { at_midnight(device, to, &mut remarks) };
    if !is_first || is_replaced {
        remarks.push(Remark::Exchanged);
    }
    if device.iter().zip(device.iter().skip(1)).any(|(one, next)| next.value < one.value) {
        remarks.push(Remark::WentBack);
    }
    let marks = [&begin, &end].into_iter().flatten().fold(0, |marks, register| marks | register.quality) & DOUBTS.0;
    if marks != 0 {
        remarks.push(Remark::Doubtful(Quality(marks).words()));
    }
    Part { begin, end, remarks }
}

/// What the counter showed at a midnight.
fn at_midnight(device: &[&Register], midnight: u64, remarks: &mut Vec<Remark>) -> Option<Register> {
    let before = device.iter().rev().find(|register| register.at <= midnight).copied();
    let after = device.iter().find(|register| register.at > midnight).copied();
    match (before, after) {
        (Some(before), _) if midnight - before.at <= DAY_MS => Some(before.clone()),
        (Some(before), Some(after)) if after.value >= before.value => {
            remarks.push(Remark::Estimated { before: before.at, after: after.at });
            let span = i128::from(after.at - before.at).max(1);
            let share = i128::from(after.value - before.value) * i128::from(midnight - before.at) / span;
            let value = before.value + i64::try_from(share).unwrap_or(0);
            Some(Register { at: midnight, value, ..before.clone() })
        }
        (Some(before), _) => {
            remarks.push(Remark::LastRead(before.at));
            Some(before.clone())
        }
        (None, Some(after)) => {
            if after.at - midnight > DAY_MS {
                remarks.push(Remark::FirstRead(after.at));
            }
            Some(after.clone())
        }
        (None, None) => None,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SPAN: (u64, u64) = (100 * DAY_MS, 200 * DAY_MS);

    /// A value on a day, of a device.
    fn at(day: u64, value: i64, identity: &str) -> Register {
        Register { at: day * DAY_MS, value, identity: identity.to_owned(), quality: 0 }
    }

    fn used(registers: &[Register]) -> Vec<(Option<i64>, Vec<Remark>)> {
        parts(registers, SPAN).into_iter().map(|part| (part.used(), part.remarks)).collect()
    }

    #[test]
    fn what_was_read_at_both_ends_needs_no_remark() {
        let half_an_hour = Register { at: 200 * DAY_MS - 1_800_000, ..at(0, 90, "a") };
        assert_eq!(used(&[at(99, 5, "a"), at(100, 10, "a"), half_an_hour]), [(Some(80), vec![])]);
    }

    #[test]
    fn a_missing_end_is_estimated_or_taken_from_the_nearest_reading_with_its_day() {
        let estimated = Remark::Estimated { before: 90 * DAY_MS, after: 110 * DAY_MS };
        assert_eq!(used(&[at(90, 0, "a"), at(110, 20, "a"), at(200, 100, "a")]), [(Some(90), vec![estimated])]);
        assert_eq!(used(&[at(100, 10, "a"), at(150, 50, "a")]), [(Some(40), vec![Remark::LastRead(150 * DAY_MS)])]);
        assert_eq!(used(&[at(120, 10, "a"), at(200, 50, "a")]), [(Some(40), vec![Remark::FirstRead(120 * DAY_MS)])]);
        assert_eq!(used(&[]), [(None, vec![Remark::NeverRead])]);
    }

    #[test]
    fn an_exchanged_meter_has_two_parts() {
        let registers = [at(100, 1_000, "a"), at(150, 1_500, "a"), at(151, 3, "b"), at(200, 203, "b")];
        assert_eq!(used(&registers), [(Some(500), vec![Remark::Exchanged]), (Some(200), vec![Remark::Exchanged])]);
        let without_identity: Vec<_> =
            registers.iter().map(|register| Register { identity: String::new(), ..register.clone() }).collect();
        assert_eq!(used(&without_identity).len(), 2);
        let before = [at(50, 1_000, "a"), at(60, 0, "b"), at(100, 10, "b"), at(200, 30, "b")];
        assert_eq!(used(&before), [(Some(20), vec![])], "exchanged before the span");
        let after = [at(100, 10, "a"), at(200, 30, "a"), at(210, 0, "b")];
        assert_eq!(used(&after), [(Some(20), vec![])], "exchanged after the span");
    }

    #[test]
    fn a_counter_that_goes_back_a_little_is_one_meter_in_doubt() {
        assert_eq!(
            used(&[at(100, 1_000, "a"), at(150, 990, "a"), at(200, 1_100, "a")]),
            [(Some(100), vec![Remark::WentBack])]
        );
        let mut marked = at(200, 50, "a");
        marked.quality = Quality::JUMP.0 | Quality::ROUNDED.0;
        assert_eq!(used(&[at(100, 0, "a"), marked]), [(Some(50), vec![Remark::Doubtful(vec!["jump".to_owned()])])]);
    }

    proptest! {
        /// Whatever days are missing: a meter that only counts up, exchanged or not, is billed what it counted between its first
        /// and last value at most.
        #[test]
        fn no_more_is_billed_than_was_counted(
            steps in proptest::collection::vec((1..40_u64, 0..1_000_i64, 0..20_u8), 1..40),
        ) {
            let (mut day, mut value, mut device, mut counted, mut registers) = (1, 5_000, 0, 0, Vec::new());
            for (days, more, exchange) in steps {
                day += days;
                if exchange == 0 {
                    (device, value) = (device + 1, 0);
                } else {
                    value += more;
                    counted += more;
                }
                registers.push(at(day, value, &device.to_string()));
            }
            let parts = parts(&registers, SPAN);
            let billed: i64 = parts.iter().filter_map(Part::used).sum();
            prop_assert!((0..=counted).contains(&billed), "{billed} of {counted}");
        }
    }
}
