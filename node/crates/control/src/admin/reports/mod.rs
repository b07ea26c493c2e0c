//! Reports: what each meter counted in a span, for bills.
//!
//! ```text
//!   meters of the database, also removed ones --> every day of the span, and some around it
//!                                                     --> where an end is missing: days further away
//!                                                     --> where a register fell or the device changed: that day's readings
//!                                             --> validation and estimation --> rows
//! ```

mod bill;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use base::clock::cluster_now;
use bill::Bill;
use jiff::ToSpan;
use jiff::civil::Date;
use mysql::{Counter, DatabaseError, MeterCondition, MeterPlace, PlantZone, Register, Registers};
use protocol::api::admin as api;
use protocol::api::admin::reports_server::Reports;
use protocol::coded;
use protocol::meter::MeterId;
use raft_store::state::UnixMillis;
use tonic::{Request, Response, Status};

use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::{Admin, selection};

/// Meters whose registers are asked for together.
const PAGE_METERS: u32 = 500;
/// Parts of a bill that wait for whoever asked for it.
const QUEUE: usize = 4;
/// Days on both sides of the span that show what is usual for a meter, and whether a change lasts.
const NEAR_DAYS: i64 = 14;
/// How far from an end of the span a register is looked for, days.
const FAR_DAYS: i64 = 400;

#[tonic::async_trait]
impl Reports for Admin {
    type BillStream = ClientStream<api::BillPart>;

    async fn bill(&self, request: Request<api::BillRequest>) -> Result<Response<Self::BillStream>, Status> {
        let request = request.into_inner();
        self.with_timeout(async {
            let state = self.read().await?.state;
            self.refuse_during_replay()?;
            let selector = selection::selector(&state, &request.selector)?;
            let selected = self.conditions(selector.as_ref());
            let plant = PlantZone::new(&state.plant.calendar.zone);
            let span = span(&request, &plant, cluster_now())?;
            let counter = counter(&request.counter)?;
            let bill = Bill { span, plant, limits: bill::limits(counter, &self.config.sanity) };
            let billing = Billing { admin: self.clone(), counter, selected, bill };
            let total = state.registry.meters.len() as u64;
            Ok(self.stream(None, QUEUE, self.config.admin.export_patience, move |sender| billing.run(sender, total)))
        })
        .await
    }
}

fn counter(name: &str) -> Result<Counter, Status> {
    let name = if name.is_empty() { Counter::Energy.name() } else { name };
    let known = || Counter::ALL.map(Counter::name).join(", ");
    let found = Counter::ALL.into_iter().find(|counter| counter.name() == name);
    found.ok_or_else(|| coded!(error::CounterNotBillable { counter: name, choices: known() }).invalid_argument())
}

/// A bill begins and ends at midnight in the plant's zone, and is over.
fn span(request: &api::BillRequest, plant: &PlantZone, now: UnixMillis) -> Result<(u64, u64), Status> {
    let api::BillRequest { from, to, .. } = *request;
    if from == 0 || from >= to {
        return Err(coded!(error::BillSpanEmpty { from, to }).invalid_argument());
    }
    if to > now.0 {
        return Err(coded!(error::SpanNotOver).invalid_argument());
    }
    for moment in [from, to] {
        if plant.bounds(plant.day_of(UnixMillis(moment))).0 != moment {
            return Err(coded!(error::BillNotAtMidnight { zone: plant.name() }).invalid_argument());
        }
    }
    Ok((from, to))
}

struct Billing {
    admin: Admin,
    counter: Counter,
    selected: Vec<MeterCondition>,
    bill: Bill,
}

impl Billing {
    /// Only the last part says that it is the last: without it the console takes the bill for incomplete.
    async fn run(self, sender: Arc<StreamSender<api::BillPart>>, total: u64) -> Result<(), Status> {
        let (mut after, mut done) = (0, 0);
        loop {
            let reader = &self.admin.reader;
            let meters = reader
                .meter_places(&self.selected, after, self.bill.span.0, PAGE_METERS)
                .await
                .map_err(database_error)?;
            let Some(last) = meters.last().map(|meter| meter.id) else { break };
            done += meters.len() as u64;
            after = last;
            let rows = self.rows(meters).await.map_err(database_error)?;
            let part = api::BillPart { rows, done, total: total.max(done), ..Default::default() };
            if sender.send(part).await.is_err() {
                return Ok(());
            }
        }
        let _ = sender.send(api::BillPart { done, total: done, is_last: true, ..Default::default() }).await;
        Ok(())
    }

    async fn rows(&self, meters: Vec<MeterPlace>) -> Result<Vec<api::BillRow>, DatabaseError> {
        let ids: Vec<u64> = meters.iter().map(|meter| meter.id).collect();
        let mut registers = self.registers(&ids).await?;
        let state = self.admin.cluster.state().state;
        let rows = meters.iter().flat_map(|meter| {
            let in_service = state.registry.meters.get(&MeterId(meter.id)).is_some_and(|meter| meter.enabled);
            self.bill.rows(meter, in_service, &registers.remove(&meter.id).unwrap_or_default())
        });
        Ok(rows.collect())
    }

    /// Of each meter as many registers as its bill needs, in the order of time.
    async fn registers(&self, meters: &[u64]) -> Result<BTreeMap<u64, Vec<Register>>, DatabaseError> {
        let (reader, counter, Bill { span, plant, .. }) = (&self.admin.reader, self.counter, &self.bill);
        let [first, last] = [span.0, span.1].map(|moment| plant.day_of(UnixMillis(moment)));
        let mut all = RegistersByMeter::default();
        for midnight in [span.0, span.1] {
            all.add(reader.registers_at(counter, meters, midnight).await?);
        }
        all.add(reader.day_registers(counter, meters, days(first, -NEAR_DAYS), days(last, NEAR_DAYS)).await?);
        let far: Vec<u64> = meters.iter().copied().filter(|meter| !all.covers(*meter, *span)).collect();
        if !far.is_empty() {
            all.add(reader.day_registers(counter, &far, days(first, -FAR_DAYS), days(last, FAR_DAYS)).await?);
        }
        let near = days(first, -NEAR_DAYS)..=days(last, NEAR_DAYS);
        for (meter, day) in all.days_of_changes(plant).into_iter().filter(|(_, day)| near.contains(day)) {
            let (begin, end) = plant.bounds(day);
            all.add(reader.readings_between(counter, &[meter], begin, end).await?);
        }
        Ok(all.sorted())
    }
}

fn days(day: Date, more: i64) -> Date {
    day.saturating_add(more.days())
}

/// Registers by meter and time: what is found twice counts once.
#[derive(Default)]
struct RegistersByMeter(BTreeMap<u64, BTreeMap<(u64, i64), Register>>);

impl RegistersByMeter {
    fn add(&mut self, registers: Registers) {
        for (meter, register) in registers {
            self.0.entry(meter).or_default().entry((register.at, register.value)).or_insert(register);
        }
    }

    /// Whether there are registers at or beyond both ends.
    fn covers(&self, meter: u64, (from, to): (u64, u64)) -> bool {
        let times = || self.0.get(&meter).into_iter().flat_map(BTreeMap::keys).map(|(at, _)| *at);
        times().next().is_some_and(|first| first <= from) && times().next_back().is_some_and(|last| last >= to)
    }

    /// The days on which a counter went back or another device answered: only single readings tell when.
    fn days_of_changes(&self, plant: &PlantZone) -> BTreeSet<(u64, Date)> {
        let mut days = BTreeSet::new();
        for (meter, registers) in &self.0 {
            for (one, next) in registers.values().zip(registers.values().skip(1)) {
                if next.value < one.value || next.identity != one.identity {
                    days.extend([one.at, next.at].map(|at| (*meter, plant.day_of(UnixMillis(at)))));
                }
            }
        }
        days
    }

    fn sorted(self) -> BTreeMap<u64, Vec<Register>> {
        self.0.into_iter().map(|(meter, registers)| (meter, registers.into_values().collect())).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(from: u64, to: u64) -> String {
        let plant = PlantZone::new("Asia/Shanghai");
        let request = api::BillRequest { from, to, ..Default::default() };
        span(&request, &plant, UnixMillis(1_767_300_000_000))
            .err()
            .map(|status| status.message().to_owned())
            .unwrap_or_default()
    }

    #[test]
    fn a_bill_is_of_whole_days_that_are_over() {
        // 2025-12-01 and 2026-01-01, midnight in Shanghai.
        let (december, january) = (1_764_518_400_000, 1_767_196_800_000);
        assert_eq!(refused(december, january), "");
        assert!(refused(january, december).contains("is not before"));
        assert!(refused(december + 3_600_000, january).contains("midnight in Asia/Shanghai"));
        assert!(refused(december, january + 31 * 86_400_000).contains("not over"));
    }

    #[test]
    fn an_unknown_counter_is_refused_with_the_known_ones() {
        assert_eq!(counter("").expect("the default"), Counter::Energy);
        assert_eq!(counter("volume").expect("known"), Counter::Volume);
        assert!(counter("power").expect_err("no counter").message().contains("energy, cooling_energy, volume"));
    }
}
