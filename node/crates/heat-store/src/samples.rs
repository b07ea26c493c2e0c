//! The single readings from which a day's temperatures and valve times come.

use std::collections::BTreeMap;

use archive::Reading;
use heat::Sample;
use metering_model::meter::{Quality, sound_temperature};
use mysql_async::Row;
use sql::connection::{DatabaseError, as_ms, cell};

use crate::store::HeatStore;
use reading_store::archive::{ArchiveQuery, archived, quantities};
use reading_store::meter_sets::list;
use reading_store::rollup::late;

/// Rows of one query, so that neither its time nor the node's memory depends on how often meters are read.
const PAGE_ROWS: usize = 50_000;
/// Of the readings within such a time the first is kept, ms.
const THINNED_MS: u64 = 15 * 60_000;
/// In the column `valve`.
pub(crate) const CLOSED: u8 = 2;

/// A sample with its meter and its slot.
type Keyed = ((u64, u64), Sample);

fn sample(row: &Row) -> Option<Keyed> {
    let sample = Sample {
        at: late::booked(row)?,
        energy: cell(row, "energy_joule")?,
        volume: cell(row, "volume_millilitre")?,
        flow: cell(row, "flow_millilitre_per_hour")?,
        supply: sound_temperature(cell(row, "supply_milli_celsius")?),
        return_: sound_temperature(cell(row, "return_milli_celsius")?),
        is_closed: cell::<Option<u8>>(row, "valve")? == Some(CLOSED),
    };
    let sample = unambiguous(sample, Quality(cell(row, "quality")?));
    Some(((cell(row, "meter_id")?, cell(row, "slot_ms")?), sample))
}

fn archived_sample(reading: &Reading) -> Keyed {
    let (meter, slot, _) = reading.key();
    let at = late::archived(reading);
    let [energy, _, volume, _, flow, supply, return_, ..] = quantities(reading);
    let [supply, return_] = [supply, return_].map(sound_temperature);
    let is_closed = reading.unsigned("valve") == u64::from(CLOSED);
    let sample = Sample { at, energy, volume, flow, supply, return_, is_closed };
    ((meter, slot), unambiguous(sample, Quality(reading.unsigned("quality") as u32)))
}

/// Leaves out a register that may be another one: cooling in place of heat would look like a stuck meter.
fn unambiguous(sample: Sample, quality: Quality) -> Sample {
    Sample {
        energy: sample.energy.filter(|_| !quality.has(Quality::AMBIGUOUS_ENERGY)),
        volume: sample.volume.filter(|_| !quality.has(Quality::AMBIGUOUS_VOLUME)),
        ..sample
    }
}

/// A valve that opens or closes is never left out.
fn is_redundant(kept: &Sample, next: &Sample) -> bool {
    kept.at == next.at || kept.at / THINNED_MS == next.at / THINNED_MS && kept.is_closed == next.is_closed
}

impl HeatStore {
    /// By meter, in the order of time. `meters` are in order.
    pub async fn samples(
        &mut self,
        mut meters: &[u64],
        (from, to): (u64, u64),
    ) -> Result<BTreeMap<u64, Vec<Sample>>, DatabaseError> {
        let mut all = BTreeMap::<u64, Vec<Sample>>::new();
        // The meter and slot with which a full page ended: the next one has the rest of that meter.
        let mut unfinished: Option<(u64, u64)> = None;
        while unfinished.is_some() || !meters.is_empty() {
            let page = match unfinished {
                Some((meter, at)) => self.sample_page(&[meter], (at + 1, to)).await?,
                None => self.sample_page(meters, (from, to)).await?,
            };
            let last = page.last().filter(|_| page.len() == PAGE_ROWS).map(|(key, _)| *key);
            if unfinished.is_none() {
                let done = last.map_or(meters.len(), |(last, _)| meters.partition_point(|meter| *meter <= last));
                meters = meters.split_at(done).1;
            }
            unfinished = last;
            for ((meter, _), sample) in page {
                let kept = all.entry(meter).or_default();
                kept.extend(kept.last().is_none_or(|last| !is_redundant(last, &sample)).then_some(sample));
            }
        }
        all.values_mut().for_each(|samples| samples.sort_by_key(|sample| sample.at));
        Ok(all)
    }

    async fn sample_page(&mut self, meters: &[u64], (from, to): (u64, u64)) -> Result<Vec<Keyed>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, {}, energy_joule, volume_millilitre, flow_millilitre_per_hour, supply_milli_celsius, \
             return_milli_celsius, valve, quality, {} FROM reading FORCE INDEX (PRIMARY) \
             WHERE meter_id IN ({}) AND slot >= ? AND slot < ? ORDER BY meter_id, slot, kind LIMIT {PAGE_ROWS}",
            as_ms("slot"),
            as_ms("read_at"),
            list(meters)
        );
        let bounds = vec![self.session.moment(from)?, self.session.moment(to)?];
        let stored = self.select(&sql, bounds, sample).await?;
        let query = ArchiveQuery { limit: PAGE_ROWS, ..ArchiveQuery::of(meters, (from, to)) };
        let archived = archived(&mut self.session, &query).await?.iter().map(archived_sample).collect::<Vec<_>>();
        // Not `merged`: a page that is full has to stay so.
        let mut page = [archived, stored].concat();
        page.sort_by_key(|(key, _)| *key);
        page.truncate(PAGE_ROWS);
        Ok(page)
    }
}
