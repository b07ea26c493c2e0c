//! The time of an export, cut where the partitions of the tables end, so that each query looks into one partition.
//!
//! ```text
//!   partitions  | p_old | day | day | day | p_future
//!   export          [-----------------)
//!   spans           [---|-----|-------)              each with an estimate of its rows
//! ```
//!
//! An exact count of the rows would read everything once more.

use std::collections::VecDeque;

use sql::connection::{DatabaseError, Session};

use crate::archive::archived_days;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ExportQuery {
    /// Of these meters; `None`: of all.
    pub meters: Option<Vec<u64>>,
    /// How many meters there are in all, to estimate how many rows those named have.
    pub registered: u64,
    /// Slots from this moment on, Unix ms.
    pub from: Option<u64>,
    /// Slots before this moment, Unix ms.
    pub to: Option<u64>,
    /// Whether missed slots are exported, too.
    pub missed: bool,
}

/// Slots from `from` on and before `to`, Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ExportSpan {
    pub from: u64,
    /// `None`: without end.
    pub to: Option<u64>,
    /// An estimate of the rows in it.
    pub about: u64,
    /// It is in the first or the last partition, so `about` may be far too high.
    pub is_rough: bool,
}

/// Where a partition ends, Unix ms (`None`: it takes all later rows), and an estimate of its rows.
type Partition = (Option<u64>, u64);

/// Not with `NULLIF` inside the `CAST`: MySQL takes its result for a number, and finds no date in it.
const PARTITIONS: &str = "SELECT CASE WHEN partition_description <> 'MAXVALUE' THEN \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', CAST(REPLACE(partition_description, '''', '') AS DATETIME)) DIV 1000 \
     END, table_rows \
     FROM information_schema.partitions WHERE table_schema = DATABASE() AND table_name = ? \
     ORDER BY partition_ordinal_position";

/// The spans of `query`, in their order and without a gap.
pub async fn spans(session: &mut Session, query: &ExportQuery) -> Result<VecDeque<ExportSpan>, DatabaseError> {
    let readings = with_archived(partitions(session, "reading").await?, &archived_days(session).await?);
    let missed = if query.missed { partitions(session, "missed").await? } else { Vec::new() };
    let mut spans = cut(&readings, query.from.unwrap_or(0), query.to);
    for span in &mut spans {
        let rows = rows_within(&readings, *span) + rows_within(&missed, *span);
        let of_meters = |meters: &Vec<_>| share(rows, meters.len() as u64, query.registered).min(rows);
        span.about = query.meters.as_ref().map_or(rows, of_meters);
    }
    Ok(spans)
}

/// Each archived day counts as a partition, in place of those that it has emptied.
fn with_archived(partitions: Vec<Partition>, days: &[((u64, u64), u64)]) -> Vec<Partition> {
    let archived_to = days.last().map_or(0, |((_, end), _)| *end);
    let days = days.iter().flat_map(|((begin, end), rows)| [(Some(*begin), 0), (Some(*end), *rows)]);
    days.chain(partitions.into_iter().filter(|(end, _)| end.is_none_or(|end| end > archived_to))).collect()
}

async fn partitions(session: &mut Session, table: &str) -> Result<Vec<Partition>, DatabaseError> {
    let rows = session.query(PARTITIONS, vec![table]).await?;
    let partitions = rows.into_iter().map(mysql_async::from_row_opt::<(Option<u64>, Option<u64>)>);
    let partitions = partitions.map(|row| row.map(|(end, rows)| (end, rows.unwrap_or(0))));
    partitions.collect::<Result<_, _>>().map_err(|_| session.unexpected("column", "partition_description"))
}

fn cut(partitions: &[Partition], from: u64, to: Option<u64>) -> VecDeque<ExportSpan> {
    let ends = partitions.iter().filter_map(|(end, _)| *end).filter(|end| *end > from && to.is_none_or(|to| *end < to));
    let mut ends: Vec<_> = ends.collect();
    ends.sort_unstable();
    ends.dedup();
    let mut spans = VecDeque::new();
    let mut begin = from;
    for end in ends.into_iter().map(Some).chain([to]) {
        if end.is_none_or(|end| end > begin) {
            let before = partitions.iter().filter(|(end, _)| end.is_some_and(|end| end <= begin)).count();
            let is_rough = before == 0 || before + 1 >= partitions.len();
            spans.push_back(ExportSpan { from: begin, to: end, about: 0, is_rough });
        }
        begin = end.unwrap_or(begin);
    }
    spans
}

/// An estimate of the rows in `span`: of each partition its share. The first and the last partition count as a whole,
/// because nobody knows how much time they hold.
fn rows_within(partitions: &[Partition], span: ExportSpan) -> u64 {
    let mut begin = 0;
    let mut rows = 0;
    for (end, about) in partitions {
        let (from, to) = (begin.max(span.from), end.unwrap_or(u64::MAX).min(span.to.unwrap_or(u64::MAX)));
        if from < to {
            let length = end.filter(|_| begin > 0).map(|end| end - begin);
            rows += length.map_or(*about, |length| share(*about, to - from, length));
        }
        begin = end.unwrap_or(u64::MAX);
    }
    rows
}

fn share(rows: u64, part: u64, whole: u64) -> u64 {
    u64::try_from(u128::from(rows) * u128::from(part) / u128::from(whole.max(1))).unwrap_or(rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PARTITIONS: [Partition; 4] = [(Some(100), 7), (Some(200), 1000), (Some(300), 10), (None, 5)];

    fn cut_spans(from: u64, to: Option<u64>) -> Vec<(u64, Option<u64>)> {
        cut(&PARTITIONS, from, to).iter().map(|span| (span.from, span.to)).collect()
    }

    #[test]
    fn spans_cover_all_that_was_asked_for_and_end_where_partitions_end() {
        assert_eq!(cut_spans(0, None), [(0, Some(100)), (100, Some(200)), (200, Some(300)), (300, None)]);
        assert_eq!(cut_spans(150, Some(250)), [(150, Some(200)), (200, Some(250))]);
        assert_eq!(cut_spans(100, Some(200)), [(100, Some(200))]);
        assert_eq!(cut_spans(400, Some(500)), [(400, Some(500))]);
        assert_eq!(cut_spans(120, Some(120)), []);
    }

    #[test]
    fn a_partition_counts_by_its_share_in_the_span_and_the_first_and_last_count_whole() {
        let about = |from, to| rows_within(&PARTITIONS, ExportSpan { from, to, about: 0, is_rough: false });
        assert_eq!(about(0, None), 1022);
        assert_eq!(about(150, Some(200)), 500);
        assert_eq!(about(50, Some(60)), 7);
        assert_eq!(about(900, Some(901)), 5);
        assert!(cut(&PARTITIONS, 50, None).iter().map(|span| span.is_rough).eq([true, false, false, true]));
    }
}
