//! The rows of one meter in a bill: its registers go through [`vee`], and come back with their remarks in words.

use base::config::Sanity;
use mysql::{Counter, MeterPlace, PlantZone, Register};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use protocol::meter::Quality;
use raft_store::state::UnixMillis;
use vee::{Estimator, Event, History, Limits, Method, Part, Reading, Remark, Status};

const KILOWATT_HOUR: i64 = 3_600_000;
const CUBIC_METRE: i64 = 1_000_000;
/// Flags of a reading at a boundary that are worth a remark, although validation has accepted it.
const DOUBTS: Quality = Quality::IMPLAUSIBLE.with(Quality::JUMP).with(Quality::UNIT_CHANGED);

/// Any home may take 50 kW or 2 m3/h. The coarsest displays count MWh and tens of m3.
pub(super) fn limits(counter: Counter, sanity: &Sanity) -> Limits {
    match counter {
        Counter::Energy | Counter::CoolingEnergy => Limits {
            floor_per_hour: 50 * KILOWATT_HOUR,
            max_per_hour: i64::from(sanity.power_max_kw) * KILOWATT_HOUR,
            coarsest_step: 1_000 * KILOWATT_HOUR,
            units: &[1, 3_600],
        },
        Counter::Volume => Limits {
            floor_per_hour: 2 * CUBIC_METRE,
            max_per_hour: i64::from(sanity.flow_max_m3h) * CUBIC_METRE,
            coarsest_step: 10 * CUBIC_METRE,
            units: &[1],
        },
    }
}

pub(super) struct Bill {
    pub(super) span: (u64, u64),
    pub(super) plant: PlantZone,
    pub(super) limits: Limits,
}

impl Bill {
    /// One for each device. A removed meter that was not there in the span has none.
    pub(super) fn rows(&self, meter: &MeterPlace, in_service: bool, registers: &[Register]) -> Vec<api::BillRow> {
        let history = History::validate(registers.iter().map(reading).collect(), self.limits);
        let parts = vee::consumption(&history, self.span, in_service, Estimator::default());
        if meter.is_removed && parts.iter().all(|part| part.used.is_none()) {
            return Vec::new();
        }
        (1..).zip(&parts).map(|(number, part)| self.row(meter, number, part, registers)).collect()
    }

    fn row(&self, meter: &MeterPlace, number: u32, part: &Part, registers: &[Register]) -> api::BillRow {
        let is_boundary = |register: &&Register| {
            [part.begin, part.end].iter().flatten().any(|end| (end.at, end.value) == (register.at, register.value))
        };
        let doubts =
            registers.iter().filter(is_boundary).fold(0, |flags, register| flags | register.quality) & DOUBTS.0;
        let mut messages = Vec::from_iter((part.status() == Status::Held).then(|| coded!(remark::Held)));
        messages.extend(part.remarks.iter().map(|remark| self.message(*remark)));
        messages.extend(part.remarks.iter().filter_map(|remark| method(*remark)).max().map(method_message));
        messages.extend((doubts != 0).then(|| coded!(remark::Doubtful { flags: Quality(doubts).words().join(", ") })));
        messages.dedup();
        let remark = |Message { code, parameters, text }| api::BillRemark { code, text, parameters };
        let status = match part.status() {
            Status::Measured => "measured",
            Status::Estimated => "estimated",
            Status::Held => "held",
        };
        api::BillRow {
            meter_id: meter.id,
            meter: meter.name.clone(),
            line: meter.line.clone(),
            labels: meter.labels.clone().into_iter().collect(),
            removed: meter.is_removed,
            part: number,
            identity: part.device.clone(),
            begin: part.begin.map(|begin| begin.value),
            begin_at: part.begin.map_or(0, |begin| begin.at),
            end: part.end.map(|end| end.value),
            end_at: part.end.map_or(0, |end| end.at),
            used: part.used,
            remarks: messages.into_iter().map(remark).collect(),
            status: status.to_owned(),
            ..Default::default()
        }
    }

    fn message(&self, remark: Remark) -> Message {
        let day = |at| self.plant.day_of(UnixMillis(at));
        match remark {
            Remark::Interpolated { before, after, .. } => {
                coded!(remark::Estimated { before: day(before), after: day(after) })
            }
            Remark::Unmeasured { before, after, .. } => {
                coded!(remark::Unmeasured { before: day(before), after: day(after) })
            }
            Remark::Silent { since: at, .. } | Remark::Ended { at } => coded!(remark::LastRead { day: day(at) }),
            Remark::FirstRead { at } => coded!(remark::FirstRead { day: day(at) }),
            Remark::Outliers { count, first } => coded!(remark::OutliersIgnored { readings: count, day: day(first) }),
            Remark::WentBack { .. } => coded!(remark::RegisterBack),
            Remark::Unconfirmed { since } => coded!(remark::Unconfirmed { day: day(since) }),
            Remark::NeverRead => coded!(remark::NeverRead),
            Remark::Event { event: Event::Exchange, .. } => coded!(remark::Exchanged),
            Remark::Event { event: Event::Rollover, at } => coded!(remark::RolledOver { day: day(at) }),
            Remark::Event { event: Event::Reset, at } => coded!(remark::RegisterReset { day: day(at) }),
            Remark::Event { event: Event::UnitChange, at } => coded!(remark::UnitChanged { day: day(at) }),
            Remark::Event { event: Event::Jump, at } => coded!(remark::RegisterJumped { day: day(at) }),
            Remark::Event { event: Event::Frozen, .. } => coded!(remark::RegisterFrozen),
            Remark::Event { event: Event::OtherRegister, at } => coded!(remark::OtherRegister { day: day(at) }),
        }
    }
}

fn reading(register: &Register) -> Reading {
    let flags = Quality(register.quality);
    Reading {
        at: register.at,
        value: register.value,
        device: register.identity.clone(),
        has_error: flags.has(Quality::METER_ERROR),
        unit_changed: flags.has(Quality::UNIT_CHANGED),
    }
}

const fn method(remark: Remark) -> Option<Method> {
    match remark {
        Remark::Interpolated { method, .. } => Some(method),
        Remark::Unmeasured { method, .. } | Remark::Silent { method, .. } => method,
        _ => None,
    }
}

fn method_message(method: Method) -> Message {
    match method {
        Method::Neighbours => coded!(remark::ByNeighbours),
        Method::DegreeDays => coded!(remark::ByDegreeDays),
        Method::Linear => coded!(remark::Linear),
    }
}
