//! What validation and corroboration say of a row, in words.

use high_low::{Basis, Burst, Doubt};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Quality, ValueUse};
use plant_state::UnixMillis;
use vee::{Event, Method, Part, Remark, Status};

use super::Calculator;
use super::histories::Registers;
use super::references::Checked;

/// The flags of a reading at a boundary that are worth a remark, although validation has accepted it.
const DOUBTS: Quality = ValueUse::Boundary.spoiled_by();

fn whole(kwh: f64) -> i64 {
    kwh.round() as i64
}

/// Returns the name that `basis` has in a row, and its remark.
pub(super) fn basis(basis: Basis) -> (&'static str, Message) {
    match basis {
        Basis::Neighbours => ("neighbours", coded!(remark::ExpectedByNeighbours)),
        Basis::Weather => ("weather", coded!(remark::ExpectedByWeather)),
        Basis::History => ("history", coded!(remark::ExpectedByHistory)),
        Basis::Water => (billing::EXPECTED_BY_WATER, coded!(remark::ExpectedByWater)),
        Basis::Area => ("area", coded!(remark::ExpectedByArea)),
        Basis::Buildings => ("buildings", coded!(remark::ExpectedByBuildings)),
        Basis::Capacity => ("capacity", coded!(remark::ExpectedByCapacity)),
    }
}

impl Calculator {
    pub(super) fn remarks(&self, part: &Part, registers: &Registers, checked: &Checked) -> Vec<Message> {
        let read = [part.begin, part.end].into_iter().filter_map(|end| registers.history.reading_at(end?.at));
        let polled = read.filter(|reading| !reading.source.is_manual());
        let doubts = polled.fold(0, |flags, reading| flags | registers.flags_at(reading.at)) & DOUBTS.0;
        let mut messages: Vec<_> = part.remarks.iter().map(|remark| self.message(*remark, &registers.bursts)).collect();
        messages.extend(part.remarks.iter().filter_map(|remark| method(*remark)).max().map(method_message));
        messages.extend((doubts != 0).then(|| coded!(remark::Doubtful { flags: Quality(doubts).words().join(", ") })));
        messages.extend(
            checked
                .faults
                .iter()
                .map(|fault| coded!(remark::FindingOpen { kind: fault.kind.name(), day: fault.since })),
        );
        messages.extend(checked.due_date.clone());
        messages.extend(checked.exchange.clone());
        messages.extend(checked.moved_devices.iter().cloned());
        if let Some(range_check) = checked.range_check {
            let day = |at| self.zone.day_of(UnixMillis(at));
            let is_row =
                |doubt: &Doubt| part.begin.zip(part.end).is_some_and(|(begin, end)| doubt.span == (begin.at, end.at));
            match range_check.doubt {
                Some(doubt) => {
                    let [amount, low, high] = [doubt.kwh, doubt.range.low, doubt.range.high].map(whole);
                    let (before, after) = (day(doubt.span.0), day(doubt.span.1));
                    messages.push(if is_row(&doubt) {
                        coded!(remark::OutsideRange { amount, low, high })
                    } else if doubt.kwh < doubt.range.low {
                        coded!(remark::DaysBelowRange { amount, low, before, after })
                    } else {
                        coded!(remark::DayOutsideRange { amount, high, before, after })
                    });
                    messages.push(basis(doubt.range.basis).1);
                    messages.extend(range_check.is_unlike_old_device.then(|| coded!(remark::UnlikeOldDevice)));
                }
                None if range_check.is_unsupported && part.status() != Status::Held => {
                    messages.push(coded!(remark::Unsupported));
                }
                None if range_check.range.basis == Basis::Capacity && part.status() != Status::Held => {
                    messages.push(coded!(remark::Uncorroborated));
                }
                None => {}
            }
            messages.extend(range_check.still_since.map(|at| coded!(remark::StandsStill { day: day(at) })));
        }
        messages.dedup();
        messages
    }

    fn message(&self, remark: Remark, bursts: &[Burst]) -> Message {
        let day = |at| self.zone.day_of(UnixMillis(at));
        match remark {
            Remark::Interpolated { before, after, .. } => {
                coded!(remark::Estimated { before: day(before), after: day(after) })
            }
            Remark::Unmeasured { before, after, .. } => {
                let (before, after) = (day(before), day(after));
                let between = coded!(remark::Unmeasured { before, after });
                if before == after {
                    Message { text: format!("not measured for a time on {after}"), ..between }
                } else {
                    between
                }
            }
            Remark::Silent { since: at, .. } | Remark::Ended { at } => coded!(remark::LastRead { day: day(at) }),
            Remark::FirstRead { at } => coded!(remark::FirstRead { day: day(at) }),
            Remark::Outliers { count, first } => coded!(remark::OutliersIgnored { readings: count, day: day(first) }),
            Remark::WentBack { .. } => coded!(remark::RegisterBack),
            Remark::Unconfirmed { since } => coded!(remark::Unconfirmed { day: day(since) }),
            Remark::Ambiguous { first } => coded!(remark::Ambiguous { day: day(first) }),
            Remark::NeverRead => coded!(remark::NeverRead),
            Remark::Manual { at } => coded!(remark::ManualReading { day: day(at) }),
            Remark::ManualUnfit { at } => coded!(remark::ManualReadingUnfit { day: day(at) }),
            Remark::ExchangeRecorded { at } => coded!(remark::ExchangeRecorded { day: day(at) }),
            Remark::Voided { first } => coded!(remark::ReadingsVoided { day: day(first) }),
            Remark::Event { event: Event::Exchange, .. } => coded!(remark::Exchanged),
            Remark::Event { event: Event::Rollover, at } => coded!(remark::RolledOver { day: day(at) }),
            Remark::Event { event: Event::Reset, at } => coded!(remark::RegisterReset { day: day(at) }),
            Remark::Event { event: Event::DueDate, at } => coded!(remark::DueDate { day: day(at) }),
            Remark::Event { event: Event::UnitChange, at } => coded!(remark::UnitChanged { day: day(at) }),
            Remark::Event { event: Event::Jump, at } => coded!(remark::RegisterJumped { day: day(at) }),
            Remark::Event { event: Event::Excess, at } => {
                let burst = bursts.iter().find(|burst| burst.span.1 == at);
                let (amount, high) = burst.map(|burst| (whole(burst.kwh), whole(burst.high))).unwrap_or_default();
                coded!(remark::RiseLeftOut { amount, high, day: day(at) })
            }
            Remark::Event { event: Event::Frozen, .. } => coded!(remark::RegisterFrozen),
            Remark::Event { event: Event::OtherRegister, at } => coded!(remark::OtherRegister { day: day(at) }),
        }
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
