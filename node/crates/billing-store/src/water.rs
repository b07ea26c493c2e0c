//! The volume of heat meters with its temperatures, from single readings, the archive and imports.

use std::collections::BTreeMap;

use archive::Reading;
use billing::{Counter, TemperatureBasis, TemperatureSeries, WaterSample};
use metering_model::meter::{ExtraQuantity, Quality, ValueUse, sound_temperature};
use mysql_async::Row;
use reading_store::archive::{ArchiveQuery, archived};
use reading_store::extra;
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, as_ms, cell};

use crate::store::BillingStore;

const DOUBTS: Quality = ValueUse::MeanTemperature.spoiled_by();

/// By meter and basis, and then by time.
pub type WaterSamples = BTreeMap<(u64, TemperatureBasis), BTreeMap<u64, WaterSample>>;

/// One reading.
struct Polled {
    meter: u64,
    sample: WaterSample,
    quality: u32,
    extra: Vec<u8>,
}

impl Polled {
    fn of_row(row: &Row) -> Option<Self> {
        let sample = WaterSample {
            at: cell(row, "slot_ms")?,
            volume: cell(row, "volume_millilitre")?,
            supply: cell(row, "supply_milli_celsius")?,
            back: cell(row, "return_milli_celsius")?,
        };
        let extra = cell::<Option<_>>(row, "extra")?.unwrap_or_default();
        Some(Self { meter: cell(row, "meter_id")?, sample, quality: cell(row, "quality")?, extra })
    }

    fn archived(reading: &Reading) -> Option<Self> {
        let (meter, at, _) = reading.key();
        let sample = WaterSample {
            at,
            volume: reading.number("volume_millilitre")?,
            supply: reading.number("supply_milli_celsius"),
            back: reading.number("return_milli_celsius"),
        };
        Some(Self { meter, sample, quality: reading.unsigned("quality") as u32, extra: reading.text("extra").into() })
    }

    fn add_to(self, samples: &mut WaterSamples) {
        let Self { meter, sample, quality, extra } = self;
        let extra = extra::parse(Some(&extra)).unwrap_or_default();
        let register = |quantity: ExtraQuantity| extra.get(quantity.name())?.as_i64();
        let supply = register(ExtraQuantity::SupplyTempVolume);
        let back = register(ExtraQuantity::ReturnTempVolume);
        if supply.or(back).is_some() {
            let series = samples.entry((meter, TemperatureBasis::Registers)).or_default();
            series.insert(sample.at, WaterSample { supply, back, ..sample });
        }
        if quality & DOUBTS.0 == 0 {
            let sample = WaterSample {
                supply: sound_temperature(sample.supply),
                back: sound_temperature(sample.back),
                ..sample
            };
            samples.entry((meter, TemperatureBasis::Readings)).or_default().insert(sample.at, sample);
        }
    }
}

impl BillingStore {
    /// Readings of the span `polled`, and imports of the span `imported`, both in Unix ms.
    pub async fn water_samples(
        &mut self,
        meters: &[u64],
        polled: (u64, u64),
        imported: (u64, u64),
    ) -> Result<WaterSamples, DatabaseError> {
        let mut samples = self.imported_water(meters, imported).await?;
        let sql = format!(
            "SELECT meter_id, {}, volume_millilitre, supply_milli_celsius, return_milli_celsius, quality, extra \
             FROM reading FORCE INDEX (PRIMARY) WHERE meter_id IN ({}) AND slot >= ? AND slot < ? AND volume_millilitre IS NOT NULL",
            as_ms("slot"),
            list(meters)
        );
        let bounds = vec![self.session.moment(polled.0)?, self.session.moment(polled.1)?];
        let stored = self.select(&sql, bounds, Polled::of_row).await?;
        let archived = archived(&mut self.session, &ArchiveQuery::of(meters, polled)).await?;
        archived.iter().filter_map(Polled::archived).chain(stored).for_each(|it| it.add_to(&mut samples));
        Ok(samples)
    }

    /// A temperature counts only beside a volume of the same time. Of two imports, the newer counts.
    async fn imported_water(&mut self, meters: &[u64], span: (u64, u64)) -> Result<WaterSamples, DatabaseError> {
        let volume = Counter::Volume.name();
        let names = TemperatureSeries::ALL.map(|series| series.name).join("', '");
        let sql = format!(
            "SELECT r.meter_id, r.counter, {}, r.value FROM imported_reading r \
             STRAIGHT_JOIN billing_edit e ON e.edit_id = r.edit_id AND e.withdrawn_at IS NULL \
             WHERE r.meter_id IN ({}) AND r.counter IN ('{volume}', '{names}') AND r.at >= ? AND r.at < ? ORDER BY r.edit_id",
            as_ms("r.at"),
            list(meters)
        );
        let read = |row: &Row| {
            let key: (u64, u64, String) = (cell(row, "meter_id")?, cell(row, "at_ms")?, cell(row, "counter")?);
            Some((key, cell::<i64>(row, "value")?))
        };
        let bounds = vec![self.session.moment(span.0)?, self.session.moment(span.1)?];
        let values: BTreeMap<_, _> = self.select_if_there(&sql, bounds, read).await?.into_iter().collect();
        let mut samples = WaterSamples::new();
        for ((meter, at, _), millilitres) in values.iter().filter(|((.., counter), _)| counter == volume) {
            for basis in [TemperatureBasis::Registers, TemperatureBasis::Imported] {
                let value = |is_supply: bool| {
                    let series =
                        TemperatureSeries::ALL.into_iter().find(|it| it.basis == basis && it.is_supply == is_supply)?;
                    values.get(&(*meter, *at, series.name.to_owned())).copied()
                };
                let sample = WaterSample { at: *at, volume: *millilitres, supply: value(true), back: value(false) };
                // A mean is of the water since the row before, whether or not that has one.
                if basis == TemperatureBasis::Imported || sample.supply.or(sample.back).is_some() {
                    samples.entry((*meter, basis)).or_default().insert(*at, sample);
                }
            }
        }
        Ok(samples)
    }
}
