//! Finds the days on which some meters have a flag, newest first, from the summaries. Moments are Unix ms.
//!
//! A bitmap also has the flags of a meter's neighbours. Without the summaries, a search would read those of every slot.

use std::collections::BTreeMap;
use std::ops::Range;

use base::clock::cluster_now;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::Flag;
use super::bitmaps::Summary;
use crate::growing_spans::growing_spans;
use crate::meter_sets::MeterBits;
use crate::meter_sets::list;

/// Bitmaps that the first statement over a span may have to read.
const FIRST_READ: u64 = 20_000;

/// Meters, as the bits of each word.
#[derive(Debug, Clone, Default)]
pub struct Masks(BTreeMap<u64, u64>);

impl Masks {
    fn add(&mut self, MeterBits { word, bits }: MeterBits) {
        *self.0.entry(word).or_default() |= bits;
    }

    pub fn ids(&self) -> Vec<u64> {
        self.0.iter().flat_map(|(&word, &bits)| MeterBits { word, bits }.ids()).collect()
    }

    /// Selects `word`, the bits of these meters, `slot_ms` and `kind` of the bitmaps that have any. More conditions may follow.
    pub(super) fn select(&self) -> String {
        let words = list(&Vec::from_iter(self.0.keys().copied()));
        let masks = list(&Vec::from_iter(self.0.values().copied()));
        // INTERVAL is a binary search.
        let bits = format!("bits & CAST(ELT(INTERVAL(word, {words}), {masks}) AS UNSIGNED)");
        format!(
            "SELECT word, {bits}, {}, kind FROM flag_bitmap FORCE INDEX (PRIMARY) WHERE word IN ({words}) AND {bits} <> 0",
            as_ms("slot")
        )
    }

    /// The parts in which to read bitmaps of these meters that are `distance` apart, oldest first.
    pub(super) fn spans(&self, whole: Range<u64>, distance: u64) -> Vec<Range<u64>> {
        growing_spans(whole, cluster_now().0, distance * FIRST_READ.div_ceil(self.0.len().max(1) as u64))
    }
}

#[derive(Debug)]
pub struct FlaggedDays {
    flags: Vec<Flag>,
    /// The newest is the last. Each has the summary to read next, or is a result.
    left: Vec<(Option<Summary>, Range<u64>, Masks)>,
}

impl FlaggedDays {
    pub fn of(flags: Vec<Flag>, meters: &[u64], span: Range<u64>) -> Self {
        let (mut days, mut masks) = (Self { flags, left: Vec::new() }, Masks::default());
        meters.iter().for_each(|meter| masks.add(MeterBits::single(*meter)));
        days.push(Summary::MONTH, span, &masks);
        days
    }

    fn push(&mut self, summary: Summary, span: Range<u64>, masks: &Masks) {
        let spans = masks.spans(span, summary.length_ms);
        self.left.extend(spans.into_iter().map(|span| (Some(summary), span, masks.clone())));
    }

    /// A day of UTC or a part of one, and the meters that have any of the flags on that day.
    pub async fn next(&mut self, session: &mut Session) -> Result<Option<(Range<u64>, Masks)>, DatabaseError> {
        while let Some((summary, span, masks)) = self.left.pop() {
            let Some(summary) = summary else { return Ok(Some((span, masks))) };
            let flags = Vec::from_iter(self.flags.iter().map(|flag| u64::from(flag + summary.offset)));
            let sql = format!("{} AND flag IN ({}) AND slot BETWEEN ? AND ?", masks.select(), list(&flags));
            let values = vec![session.moment(span.start)?, session.moment(summary.last(span.end - 1))?];
            let read = |row: &Row| cell(row, "slot_ms").zip(MeterBits::of(row));
            let mut periods = BTreeMap::<u64, Masks>::new();
            for (last, meters) in session.select(&sql, values, read).await? {
                periods.entry(last).or_default().add(meters);
            }
            for (last, masks) in periods {
                let period = summary.first(last).max(span.start)..(last + 1).min(span.end);
                if summary == Summary::DAY {
                    self.left.push((None, period, masks));
                } else {
                    self.push(Summary::DAY, period, &masks);
                }
            }
        }
        Ok(None)
    }
}
