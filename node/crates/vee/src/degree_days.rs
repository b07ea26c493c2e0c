//! Heating degree days with a base load, as a running total.

/// Days that are colder than this need heating, °C.
const HEATING_LIMIT: f64 = 18.0;
/// Degree days that every day has, for hot water and losses. Without them a mild day would weigh nothing.
const BASE_LOAD: f64 = 2.0;

#[derive(Debug, Clone, PartialEq, Default)]
pub struct DegreeDays {
    days: Vec<Day>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
struct Day {
    begin: u64,
    end: u64,
    weight: f64,
    /// The weights of all days before.
    before: f64,
    /// Gaps in the temperatures before this day.
    gaps: u32,
}

impl DegreeDays {
    /// Each day with its begin, its end and its mean outdoor temperature in °C, in the order of time.
    pub fn new(means: impl IntoIterator<Item = (u64, u64, f64)>) -> Self {
        let mut days: Vec<Day> = Vec::new();
        for (begin, end, mean) in means.into_iter().filter(|(begin, end, mean)| begin < end && mean.is_finite()) {
            let (before, gaps) = days
                .last()
                .map_or((0.0, 0), |last| (last.before + last.weight, last.gaps + u32::from(last.end != begin)));
            days.push(Day { begin, end, weight: (HEATING_LIMIT - mean).max(0.0) + BASE_LOAD, before, gaps });
        }
        Self { days }
    }

    /// The running total at `at`, with the number of gaps before it.
    pub(crate) fn at(&self, at: u64) -> Option<(f64, u32)> {
        let day = self.days.get(self.days.partition_point(|day| day.end < at)).filter(|day| day.begin <= at)?;
        Some((day.before + day.weight * (at - day.begin) as f64 / (day.end - day.begin) as f64, day.gaps))
    }
}
