//! Reports: what each meter counted in a span, for bills.
//!
//! ```text
//!   meters of the database, also removed ones --> values at both ends --> where one is missing: further away
//!                                                                     --> where a device was exchanged: all days
//!                                             --> parts --> the console
//! ```

mod bill;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use base::clock::cluster_now;
use bill::{Part, Remark};
use jiff::ToSpan;
use jiff::civil::Date;
use mysql::{Counter, DatabaseError, MeterCondition, MeterPlace, PlantZone, Register, Registers};
use protocol::api::admin as api;
use protocol::api::admin::reports_server::Reports;
use protocol::coded;
use protocol::codes::Message;
use raft_store::state::UnixMillis;
use tonic::{Request, Response, Status};

use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::{Admin, selection};

/// Meters whose registers are asked for together.
const PAGE_METERS: u32 = 500;
/// Parts of a bill that wait for whoever asked for it.
const QUEUE: usize = 4;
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
            let billing = Billing { admin: self.clone(), counter: counter(&request.counter)?, selected, plant, span };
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
    plant: PlantZone,
    span: (u64, u64),
}

impl Billing {
    /// Only the last part says that it is the last: without it the console takes the bill for incomplete.
    async fn run(self, sender: Arc<StreamSender<api::BillPart>>, total: u64) -> Result<(), Status> {
        let (mut after, mut done) = (0, 0);
        loop {
            let reader = &self.admin.reader;
            let meters =
                reader.meter_places(&self.selected, after, self.span.0, PAGE_METERS).await.map_err(database_error)?;
            let Some(last) = meters.last().map(|meter| meter.id) else { break };
            done += meters.len() as u64;
            after = last;
            let rows = self.rows(meters).await.map_err(database_error)?;
            let part = api::BillPart { rows, done, total: total.max(done), is_last: false };
            if sender.send(part).await.is_err() {
                return Ok(());
            }
        }
        let _ = sender.send(api::BillPart { rows: Vec::new(), done, total: done, is_last: true }).await;
        Ok(())
    }

    async fn rows(&self, meters: Vec<MeterPlace>) -> Result<Vec<api::BillRow>, DatabaseError> {
        let ids: Vec<u64> = meters.iter().map(|meter| meter.id).collect();
        let mut registers = self.registers(&ids).await?;
        let rows = meters.into_iter().flat_map(|meter| {
            let found = registers.remove(&meter.id).unwrap_or_default();
            // A meter that was removed and never counted in the span is no part of it.
            let parts = bill::parts(&found, self.span);
            let parts =
                if meter.is_removed && parts.iter().all(|part| part.end.is_none()) { Vec::new() } else { parts };
            (1..).zip(parts).map(|(number, part)| self.row(&meter, number, &part)).collect::<Vec<_>>()
        });
        Ok(rows.collect())
    }

    /// Of each meter as many registers as its bill needs, in the order of time.
    async fn registers(&self, meters: &[u64]) -> Result<BTreeMap<u64, Vec<Register>>, DatabaseError> {
        let (reader, counter, (from, to)) = (&self.admin.reader, self.counter, self.span);
        let [first, last] = [from, to].map(|moment| self.plant.day_of(UnixMillis(moment)));
        let mut all = RegistersByMeter::default();
        for (midnight, day) in [(from, first), (to, last)] {
            all.add(reader.registers_at(counter, meters, midnight).await?);
            all.add(reader.day_registers(counter, meters, days(day, -1), day).await?);
        }
        let far: Vec<u64> = meters.iter().copied().filter(|meter| !all.has_ends(*meter, self.span)).collect();
        if !far.is_empty() {
            all.add(reader.day_registers(counter, &far, days(first, -FAR_DAYS), days(last, FAR_DAYS)).await?);
        }
        let changed = reader.changed_meters(meters, first, last).await?;
        if !changed.is_empty() {
            all.add(reader.day_registers(counter, &changed, days(first, -1), last).await?);
            for (meter, day) in all.days_of_changes(&changed, &self.plant) {
                let (begin, end) = self.plant.bounds(day);
                all.add(reader.readings_between(counter, &[meter], begin, end).await?);
            }
        }
        Ok(all.sorted())
    }

    fn row(&self, meter: &MeterPlace, part: u32, found: &Part) -> api::BillRow {
        let used = found.used();
        let identity = found.end.as_ref().or(found.begin.as_ref()).map(|register| register.identity.clone());
        let [begin, end] = [&found.begin, &found.end].map(|register| register.as_ref().map(|register| register.value));
        let [begin_at, end_at] =
            [&found.begin, &found.end].map(|register| register.as_ref().map_or(0, |register| register.at));
        api::BillRow {
            meter_id: meter.id,
            meter: meter.name.clone(),
            line: meter.line.clone(),
            labels: meter.labels.clone().into_iter().collect(),
            removed: meter.is_removed,
            part,
            identity: identity.unwrap_or_default(),
            begin,
            begin_at,
            end,
            end_at,
            used,
            remarks: found.remarks.iter().map(|remark| self.remark(remark)).collect(),
        }
    }

    fn remark(&self, remark: &Remark) -> api::BillRemark {
        let day = |at: &u64| self.plant.day_of(UnixMillis(*at));
        let Message { code, parameters, text } = match remark {
            Remark::Estimated { before, after } => coded!(remark::Estimated { before: day(before), after: day(after) }),
            Remark::FirstRead(at) => coded!(remark::FirstRead { day: day(at) }),
            Remark::LastRead(at) => coded!(remark::LastRead { day: day(at) }),
            Remark::Exchanged => coded!(remark::Exchanged),
            Remark::WentBack => coded!(remark::RegisterBack),
            Remark::Doubtful(flags) => coded!(remark::Doubtful { flags: flags.join(", ") }),
            Remark::NeverRead => coded!(remark::NeverRead),
        };
        api::BillRemark { code, text, parameters }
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

    /// Whether there is a register within a day before each end.
    fn has_ends(&self, meter: u64, (from, to): (u64, u64)) -> bool {
        let parts = self.0.get(&meter).map(|registers| registers.values().cloned().collect::<Vec<_>>());
        parts.is_some_and(|registers| bill::parts(&registers, (from, to)).iter().all(|part| part.remarks.is_empty()))
    }

    /// The days on which a counter went back or another device answered: only single readings tell when.
    fn days_of_changes(&self, meters: &[u64], plant: &PlantZone) -> BTreeSet<(u64, Date)> {
        let mut days = BTreeSet::new();
        for (meter, registers) in meters.iter().filter_map(|meter| self.0.get_key_value(meter)) {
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
