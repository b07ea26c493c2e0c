//! Compares `flag_bitmap` with the flags of the rows, by meter. Only a missing bit is wrong.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::IndexedTable;
use super::bitmaps::{Bitmaps, Summary};
use crate::derived::{Comparison, Entry, Scope};
use crate::meter_sets::{MeterBits, among, list};
use crate::plant_zone::PlantZone;

/// Those that the rows of `meters` on `day` need, as far as the index is complete.
async fn needed(session: &mut Session, zone: &PlantZone, day: Date, meters: &[u64]) -> Result<Bitmaps, DatabaseError> {
    let (begin, end) = zone.bounds(day);
    let mut all = Bitmaps::default();
    for table in IndexedTable::ALL {
        let Some(begin) = table.complete_from(session).await?.map(|from| from.max(begin)).filter(|begin| *begin < end)
        else {
            continue;
        };
        let condition = format!("meter_id {} AND slot >= ? AND slot < ?", among(meters));
        let values = vec![session.moment(begin)?, session.moment(end)?];
        all.0.append(&mut Bitmaps::of_table(session, table, (&condition, values)).await?.0);
    }
    Ok(all.with_summaries())
}

pub async fn compare(session: &mut Session, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
    let mut comparison = Comparison::default();
    let pages = scope.meter_pages(session).await?;
    for day in scope.days.each() {
        let (begin, end) = scope.zone.bounds(day);
        for meters in &pages {
            let needed = needed(session, scope.zone, day, meters).await?.0;
            if needed.is_empty() {
                continue;
            }
            let flags = BTreeSet::from_iter(needed.keys().map(|(flag, ..)| u64::from(*flag)));
            let words = BTreeSet::from_iter(needed.keys().map(|(_, word, ..)| *word));
            let sql = format!(
                "SELECT flag, word, {}, kind, bits FROM flag_bitmap FORCE INDEX (PRIMARY) WHERE flag IN ({}) AND word IN ({}) \
                 AND slot >= ? AND slot <= IF(flag < {}, ?, ?)",
                as_ms("slot"),
                list(&flags),
                list(&words),
                Summary::DAY.offset
            );
            let values = vec![session.moment(begin)?, session.moment(end)?, session.moment(Summary::MONTH.last(end))?];
            let read = |row: &Row| {
                let key = (cell(row, "flag")?, cell(row, "word")?, cell(row, "slot_ms")?, cell(row, "kind")?);
                Some((key, cell::<u64>(row, "bits")?))
            };
            let stored = BTreeMap::from_iter(session.select(&sql, values, read).await?);
            let mut flagged = BTreeSet::new();
            let mut differing = BTreeSet::new();
            for (key @ (_, word, ..), bits) in needed {
                flagged.extend(MeterBits { word, bits }.ids());
                differing.extend(MeterBits { word, bits: bits & !stored.get(&key).unwrap_or(&0) }.ids());
            }
            comparison.add(day, flagged.len(), &differing, &BTreeSet::new());
        }
    }
    Ok(comparison)
}

/// The index has no requests.
pub async fn rebuild(session: &mut Session, zone: &PlantZone, wrong: &BTreeSet<Entry>) -> Result<(), DatabaseError> {
    for (day, meter) in wrong {
        needed(session, zone, *day, &[*meter]).await?.set(session).await?;
    }
    Ok(())
}
