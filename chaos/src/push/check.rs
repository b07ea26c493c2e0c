//! Compares every row of `reading` with the telegrams, all of which were acknowledged.

use anyhow::{Context as _, Result};
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;
use serde::Serialize;

use super::traffic::{Sent, Traffic};

const READINGS: &str = "SELECT CAST(SUBSTRING(m.name, 2) AS UNSIGNED), \
     TIMESTAMPDIFF(MICROSECOND, '1970-01-01', r.slot) DIV 1000, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', r.read_at) DIV 1000, \
     r.energy_joule, r.volume_millilitre FROM reading r JOIN meter m USING (meter_id) WHERE m.name LIKE 'm%'";

/// The meter's number, the slot, `read_at`, energy and volume.
type Row = (u32, i64, i64, Option<i64>, Option<i64>);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub(super) struct Rows {
    /// Slots in which their meter sent.
    pub(super) expected: u64,
    /// Those that have no row with their earliest telegram.
    pub(super) lost: u64,
    /// Rows that have anything else.
    pub(super) wrong: u64,
}

pub(super) async fn run(traffic: &Traffic, url: &str) -> Result<Rows> {
    let mut conn = Conn::from_url(url).await.context("the database")?;
    let counted = conn.query_fold(READINGS, Rows::none_of(traffic), |rows, row| rows.with(traffic, row));
    counted.await.context("table reading")
}

impl Rows {
    fn none_of(traffic: &Traffic) -> Self {
        let expected = (0..traffic.options.meters).map(|meter| traffic.readings(meter).count() as u64).sum();
        Self { expected, lost: expected, wrong: 0 }
    }

    /// The table's key allows a slot one row.
    fn with(self, traffic: &Traffic, (meter, slot, read_at, energy, volume): Row) -> Self {
        let is_it = |(begin, Sent { at, watt_hours, litres })| {
            (begin, at, Some(i64::from(watt_hours) * 3_600), Some(i64::from(litres) * 1_000))
                == (slot, read_at, energy, volume)
        };
        if traffic.readings(meter).any(is_it) && self.lost > 0 {
            Self { lost: self.lost - 1, ..self }
        } else {
            Self { wrong: self.wrong + 1, ..self }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::push::Options;

    #[test]
    fn only_the_earliest_telegram_of_a_slot_counts_as_its_reading() {
        let options = Options {
            meters: 1,
            rate: 1,
            copies: 2,
            seconds: 8,
            batch: 1,
            interval_s: 4,
            pool_mib: 0,
            flood: false,
            feed: false,
            p99_ms: None,
            mb_max: None,
        };
        let mut traffic = Traffic::new(options, 1);
        traffic.began.wall = 101_000_000;
        let (first, second) =
            ((0, 100_000, 100_000, Some(0), Some(0)), (0, 104_000, 104_000, Some(144_000), Some(4_000)));
        let later = (0, 104_000, 105_000, Some(180_000), Some(5_000));
        let of = |rows: &[Row]| rows.iter().fold(Rows::none_of(&traffic), |counted, row| counted.with(&traffic, *row));
        let found = [of(&[first, second]), of(&[first]), of(&[first, later])];
        assert_eq!(found.map(|rows| (rows.expected, rows.lost, rows.wrong)), [(2, 0, 0), (2, 1, 0), (2, 1, 1)]);
    }
}
