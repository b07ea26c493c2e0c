//! When the values of a reading were true. Its slot is its key, and says only when it was due. Times are Unix ms.

use super::Quality;

/// A round of a long line takes minutes. A value that is read so soon after its slot is booked at the slot.
pub const PUNCTUAL_MS: u64 = 15 * 60_000;

/// When the meter showed the values: when it answered, or at the slot if they come from its own history.
pub const fn true_at(quality: Quality, slot: u64, read_at: u64) -> u64 {
    if quality.has(Quality::BACKFILLED) { slot } else { read_at }
}

/// [`true_at`] for sums and bills, which keep to round times where the difference is only the wait for the line.
pub const fn booked_at(quality: Quality, slot: u64, read_at: u64) -> u64 {
    let at = true_at(quality, slot, read_at);
    if at <= slot.saturating_add(PUNCTUAL_MS) { slot } else { at }
}

/// How wrong a clock is that is `ahead_ms` ahead, such as `2 h 1 min behind`.
pub fn clock_error(ahead_ms: i64) -> String {
    let minutes = (ahead_ms.unsigned_abs() + 30_000) / 60_000;
    let direction = if ahead_ms < 0 { "behind" } else { "ahead" };
    match minutes / 60 {
        0 => format!("{minutes} min {direction}"),
        hours @ 1..48 => format!("{hours} h {} min {direction}", minutes % 60),
        hours => format!("{} days {direction}", hours / 24),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_value_is_of_when_it_was_read_and_one_from_the_meters_history_of_its_slot() {
        let times = |quality, late: u64| [true_at, booked_at].map(|time| time(quality, 1_000, 1_000 + late) - 1_000);
        assert_eq!(times(Quality::default(), 4_000), [4_000, 0]);
        assert_eq!(times(Quality::default(), 82_800_000), [82_800_000; 2]);
        assert_eq!(times(Quality::BACKFILLED, 82_800_000), [0; 2]);
    }
}
