//! The free space of a file system, and how long it lasts.

use std::collections::VecDeque;
use std::path::Path;
use std::time::Duration;

use bytesize::ByteSize;

/// Less free space than this is a problem, whatever the rate.
pub const LOW: ByteSize = ByteSize::gib(1);
/// A disk that is full within so many days is a warning: there is still time to buy one.
pub const WARNING_DAYS: u64 = 60;
/// Within so many days it is critical.
pub const CRITICAL_DAYS: u64 = 7;
/// The whole days by which a trend is judged.
const TREND_DAYS: usize = 3;
const DAY_S: u64 = 86_400;

/// The size of a file system, and what an ordinary user may still write to it. Bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Space {
    pub total: u64,
    pub free: u64,
}

/// Returns the size and the free space of the file system that has `path`.
pub fn space(path: &Path) -> Option<Space> {
    let stat = rustix::fs::statvfs(path).ok()?;
    let [total, free] = [stat.f_blocks, stat.f_bavail].map(|blocks| blocks.saturating_mul(stat.f_frsize));
    Some(Space { total, free })
}

/// Bytes that an ordinary user may still write in `dir`.
pub fn free_bytes(dir: &Path) -> Option<u64> {
    space(dir).map(|space| space.free)
}

/// The whole days until a disk is full; `None` if it does not fill.
pub const fn days_until_full(free_bytes: u64, daily_bytes: u64) -> Option<u64> {
    free_bytes.checked_div(daily_bytes)
}

/// How fast a disk fills, by the least free space of each day: backups and logs come and go within a day.
#[derive(Debug, Clone, Default)]
pub struct Trend {
    /// The number of each day and its least free bytes, oldest first. The last day is not over.
    lows: VecDeque<(u64, u64)>,
}

impl Trend {
    /// Notes that so many bytes are `free`, this long after the first measurement.
    pub fn note(&mut self, elapsed: Duration, free: u64) {
        let day = elapsed.as_secs() / DAY_S;
        match self.lows.back_mut() {
            Some((last, low)) if *last == day => *low = free.min(*low),
            _ => self.lows.push_back((day, free)),
        }
        if self.lows.len() > TREND_DAYS + 1 {
            self.lows.pop_front();
        }
    }

    /// The bytes that it has lost on each of the last days, at least: one large file is no trend. 0 before enough days are over.
    pub fn daily_bytes(&self) -> u64 {
        if self.lows.len() <= TREND_DAYS {
            return 0;
        }
        let steps = self.lows.iter().zip(self.lows.iter().take(TREND_DAYS).skip(1));
        steps.map(|((day, before), (next, after))| before.saturating_sub(*after) / (next - day)).min().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn daily_bytes(hours: u64, free_at: impl Fn(u64) -> u64) -> u64 {
        let mut trend = Trend::default();
        (0..hours).for_each(|hour| trend.note(Duration::from_hours(hour), free_at(hour)));
        trend.daily_bytes()
    }

    #[test]
    fn a_steady_loss_is_a_trend_after_three_days_also_beside_a_daily_backup() {
        let with_backup = |hour: u64| 100_000 - 10 * hour - if hour % 24 == 3 { 5_000 } else { 0 };
        assert_eq!([72, 73, 500].map(|hours| daily_bytes(hours, with_backup)), [0, 240, 240]);
    }

    #[test]
    fn one_large_file_is_no_trend() {
        let with_file = |hour: u64| if hour < 100 { 100_000 } else { 10_000 };
        assert!((0..200).all(|hours| daily_bytes(hours, with_file) == 0));
    }
}
