//! Gives the volume rows of heat meters the mean temperatures that their tariff charges by, and a remark where too little is behind them.

use std::collections::BTreeSet;

use billing::{COVERAGE_MIN_PERCENT, NeededMeans, Row, Tariff, TemperatureBasis, Temperatures, WaterSample};
use billing_store::BillingStore;
use message_codes::coded;
use reading_store::DatabaseError;

use super::histories::{FAR_DAYS, Registers, widened};
use super::{Calculator, MeterBill};

/// The number of meters whose single readings are loaded together. A year of one has 35,000 at most.
const METERS_AT_ONCE: usize = 20;
/// The days outside the period whose readings divide the water at its ends.
const NEAR_DAYS: i64 = 2;

impl Calculator {
    fn tariff_of(&self, row: &Row) -> Option<&Tariff> {
        self.tariffs.on(&row.place(), row.days.from)
    }

    fn needed_means(&self, row: &Row) -> Option<NeededMeans> {
        let tariff = self.tariff_of(row).filter(|tariff| !(row.is_hot_water() && tariff.charges_hot_water()))?;
        tariff.needed_means(row.days.from)
    }

    /// Removes from `bills`, which are of the register volume, the rows of the days whose tariff does not charge by it.
    pub(super) fn keep_charged_volumes(&self, bills: &mut [MeterBill], heat_meters: &BTreeSet<u64>) {
        if !self.tariffs.all.iter().any(|tariff| tariff.needs_water() || tariff.charges_hot_water()) {
            return;
        }
        let charges = |tariff: &Tariff, row: &Row| {
            let as_hot_water = tariff.charges_hot_water() && row.is_hot_water();
            tariff.shares_costs() || as_hot_water || tariff.needs_water() && heat_meters.contains(&row.meter_id)
        };
        for bill in bills {
            bill.rows.retain(|(row, _)| self.tariff_of(row).is_some_and(|tariff| charges(tariff, row)));
        }
    }

    /// Adds the mean temperatures to `bills`, which are of the register volume.
    pub(super) async fn add_temperatures(
        &self,
        store: &mut BillingStore,
        bills: &mut [MeterBill],
    ) -> Result<(), DatabaseError> {
        if !self.tariffs.all.iter().any(Tariff::needs_water) {
            return Ok(());
        }
        let needs_any = |bill: &&mut MeterBill| bill.rows.iter().any(|(row, _)| self.needed_means(row).is_some());
        let mut wanted = Vec::from_iter(bills.iter_mut().filter(needs_any));
        for bills in wanted.chunks_mut(METERS_AT_ONCE) {
            let meters = Vec::from_iter(bills.iter().map(|bill| bill.meter));
            let polled = self.span(widened(self.period, NEAR_DAYS));
            let samples = store.water_samples(&meters, polled, self.span(widened(self.period, FAR_DAYS))).await?;
            for MeterBill { meter, registers, rows, .. } in bills.iter_mut().map(|bill| &mut **bill) {
                for (row, _) in rows {
                    let Some(needed) = self.needed_means(row) else { continue };
                    let of_basis = |basis: TemperatureBasis| {
                        let series = samples.get(&(*meter, basis)).into_iter().flat_map(|series| series.values());
                        Temperatures::of(&of_device(series, row, registers), basis, self.span(row.days))
                    };
                    let coverage =
                        |it: &Temperatures| needed.coverage(*it, row.used.unwrap_or(0)).min(COVERAGE_MIN_PERCENT);
                    // Of those that suffice, the first.
                    let best =
                        TemperatureBasis::ALL.map(of_basis).into_iter().rev().max_by_key(coverage).unwrap_or_default();
                    let percent = coverage(&best);
                    row.temperatures = Some(best);
                    if percent < COVERAGE_MIN_PERCENT {
                        row.remarks.push(coded!(remark::TemperaturesSparse { percent, least: COVERAGE_MIN_PERCENT }));
                    }
                }
            }
        }
        Ok(())
    }
}

/// Returns the samples that lie on the way of the register from the begin of `row` to its end, with one on each side. That leaves out false
/// values, and the devices before and after an exchange.
fn of_device<'a>(series: impl Iterator<Item = &'a WaterSample>, row: &Row, registers: &Registers) -> Vec<WaterSample> {
    let Some((begin, end)) = row.begin.zip(row.end) else { return Vec::new() };
    let is_same_device = !row.is_exchanged();
    let mut samples: Vec<WaterSample> = Vec::new();
    for sample in series.filter(|sample| !registers.is_voided(sample.at)) {
        if sample.at < row.begin_at {
            samples = Vec::from_iter((is_same_device && sample.volume <= begin).then_some(*sample));
        } else if sample.at > row.end_at {
            samples.extend((is_same_device && sample.volume >= end).then_some(*sample));
            break;
        } else if (samples.last().map_or(begin, |last| last.volume.max(begin))..=end).contains(&sample.volume) {
            samples.push(*sample);
        }
    }
    samples
}
