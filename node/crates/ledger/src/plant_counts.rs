//! The slots of the whole plant by quarter of an hour: from `slot_total`, and one by one where that has no valid count.
//!
//! ```text
//!   from |--- before ---|====== quarters of the table ======|--- open ---| to
//!                              `- outdated blocks
//! ```

use std::ops::{Range, RangeInclusive};

use sql::connection::{DatabaseError, Session, millis, only};

use crate::quarter_counts::{self, OutdatedBlock, TimeCount, count_slots};
use reading_store::QUARTER_MS;
use reading_store::count_marks::quarter_of;

/// The longest span without stored counts that is counted slot by slot, in ms. A longer one is counted faster by reading the rows of each
/// meter in their order.
const SLOT_BY_SLOT_MS: u64 = 4 * QUARTER_MS;

#[derive(Debug, Default)]
pub struct PlantCounts {
    pub time_counts: Vec<TimeCount>,
    /// The spans that `time_counts` leave out: from and to, in Unix ms.
    pub rest: Vec<(u64, u64)>,
}

impl PlantCounts {
    /// Counts the slots that begin within `span`, which must not reach into the future.
    pub async fn of(session: &mut Session, span: Range<u64>) -> Result<Self, DatabaseError> {
        let mut all = Self::default();
        let sql = format!("SELECT {} FROM schedule_slot WHERE slot >= ? AND slot < ?", millis("MIN(slot)"));
        let rows = session.query(&sql, vec![session.moment(span.start)?, session.moment(span.end)?]).await?;
        let Some(first) = rows.first().and_then(only::<u64>) else { return Ok(all) };
        let quarters = reading_store::count_marks::quarters(session).await?.unwrap_or_default();
        let sql = format!("SELECT {} FROM ledger_horizon WHERE id = 1", millis("begins"));
        let begins = session.select(&sql, Vec::new(), only).await?.pop().unwrap_or(u64::MAX);
        // A quarter before the ledger's beginning is being pruned, and has fewer slots than were counted.
        let is_whole = quarter_of(first) >= span.start && first >= begins;
        let whole_from = if is_whole { quarter_of(first) } else { first.next_multiple_of(QUARTER_MS) };
        let counted = whole_from.max(quarters.start)..quarter_of(span.end).min(quarters.end);
        if counted.is_empty() {
            all.add_uncounted(session, span.start, first..span.end).await?;
            return Ok(all);
        }
        all.add_uncounted(session, span.start, first.min(counted.start)..counted.start).await?;
        all.add_uncounted(session, counted.end, counted.end..span.end).await?;
        all.time_counts.extend(quarter_counts::counted(session, counted.clone()).await?);
        let mut outdated = quarter_counts::outdated_blocks(session).await?;
        outdated.retain(|block| counted.contains(&block.quarter));
        for (span, blocks) in merged(&outdated) {
            all.time_counts.extend(count_slots(session, span, blocks).await?);
        }
        Ok(all)
    }

    /// Counts a short `span` slot by slot, and leaves a long one to the caller. No slot begins between `from` and `span`. What is left to
    /// the caller begins at `from`, so that its days are whole.
    async fn add_uncounted(&mut self, session: &mut Session, from: u64, span: Range<u64>) -> Result<(), DatabaseError> {
        if span.end - span.start > SLOT_BY_SLOT_MS {
            self.rest.push((from, span.end));
        } else {
            self.time_counts.extend(count_slots(session, span, 0..=u64::MAX).await?);
        }
        Ok(())
    }
}

/// Joins adjacent blocks, and then adjacent quarters: daily slots at many times keep a whole day's quarters open.
fn merged(outdated: &[OutdatedBlock]) -> Vec<(Range<u64>, RangeInclusive<u64>)> {
    let runs = outdated.chunk_by(|one, next| one.quarter == next.quarter && one.block + 1 == next.block);
    let mut runs: Vec<_> =
        runs.filter_map(|run| Some(((run.first()?.block, run.last()?.block), run.first()?.quarter))).collect();
    runs.sort_unstable();
    let spans = runs.chunk_by(|one, next| one.0 == next.0 && one.1 + QUARTER_MS == next.1);
    let span = |runs: &[((u64, u64), u64)]| {
        let ((first, last), begins) = *runs.first()?;
        let (_, last_quarter) = *runs.last()?;
        Some((begins..last_quarter + QUARTER_MS, first..=last))
    };
    spans.filter_map(span).collect()
}
