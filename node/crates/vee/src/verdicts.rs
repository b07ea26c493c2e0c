//! Shows a history to a second calculation, and takes its verdicts on single stretches of time.

use crate::history::{Event, History, Point};

impl History {
    /// What was measured between each two good readings: their times, and the amount.
    pub fn measured_steps(&self) -> impl Iterator<Item = (u64, u64, i64)> {
        let pairs = self.points.iter().zip(self.points.iter().skip(1));
        let measured =
            pairs.filter(|(_, next)| next.is_known && next.event.is_none_or(|event| event == Event::Rollover));
        measured.map(|(point, next)| (point.reading.at, next.reading.at, next.step))
    }

    /// The readings between these two were stale. They are ignored, so that the rise is spread over the time between.
    pub fn spread(&mut self, (from, to): (u64, u64)) {
        if let Some((rise, end)) = self.join(from, to) {
            end.step = rise;
        }
    }

    /// The rise between these two readings is false. That time is estimated, and its row is held.
    pub fn distrust(&mut self, (from, to): (u64, u64)) {
        let Some((_, end)) = self.join(from, to) else { return };
        (end.step, end.is_known, end.event) = (0, false, Some(Event::Excess));
        let (mut counted, mut unknown) = (0_i64, 0);
        for point in &mut self.points {
            (counted, unknown) = (counted.saturating_add(point.step), unknown + u32::from(!point.is_known));
            (point.counted, point.unknown_steps) = (counted, unknown);
        }
    }

    /// Ignores the readings between these two. Returns the rise between them, and the later one.
    fn join(&mut self, from: u64, to: u64) -> Option<(i64, &mut Point)> {
        self.reading_at(from).and(self.reading_at(to)).filter(|_| from < to)?;
        let (first, last) = (self.after(from), self.after(to) - 1);
        let between: Vec<Point> = self.points.drain(first..last).collect();
        self.outliers.extend(between.iter().map(|point| point.reading.at));
        self.outliers.sort_unstable();
        let end = self.points.get_mut(first)?;
        Some((between.iter().fold(end.step, |rise, point| rise.saturating_add(point.step)), end))
    }
}
