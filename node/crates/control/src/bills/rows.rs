//! The rows of one meter: what [`vee`] finds for each of its stretches, with settlements applied and remarks in words.

use billing::{Counter, Days, Place, Unit};
use jiff::civil::Date;
use mysql::Change;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use protocol::meter::Quality;
use raft_store::state::UnixMillis;
use vee::{Estimator, Event, History, Method, Part, Remark, Status};

use super::Calculator;
use super::histories::Registers;
use super::meters::{Meter, Stretch, edits_of};

/// Flags of a reading at a boundary that are worth a remark, although validation has accepted it.
const DOUBTS: Quality = Quality::IMPLAUSIBLE.with(Quality::JUMP).with(Quality::UNIT_CHANGED);

/// What becomes a row.
pub(super) struct Piece<'a> {
    stretch: &'a Stretch,
    days: Days,
    /// Its number among the parts of these days, from 0.
    device: u32,
    pub part: Part,
}

/// Fills the fields that are in a unit.
pub fn show_in(row: &mut api::BillRow, unit: Unit) {
    [row.begin_in_unit, row.end_in_unit, row.used_in_unit] =
        [row.begin, row.end, row.used].map(|value| unit.text(value));
    unit.name().clone_into(&mut row.unit);
}

impl Calculator {
    /// A settled row keeps its days in a longer period, too.
    pub(super) fn pieces<'a>(
        &self,
        meter: &'a Meter,
        counter: Counter,
        cuts: &[Date],
        history: &History,
        estimator: Estimator<'_>,
    ) -> Vec<Piece<'a>> {
        let settled = edits_of(&meter.edits, counter).filter_map(|edit| match edit.change {
            Change::Settlement { days, .. } if self.period.from <= days.from && days.to <= self.period.to => {
                Some([days.from, days.to])
            }
            _ => None,
        });
        let cuts: Vec<Date> = settled.flatten().chain(cuts.iter().copied()).collect();
        let mut pieces = Vec::new();
        for stretch in &meter.stretches {
            for days in stretch.days.cut(cuts.iter().copied()) {
                let parts = vee::consumption(history, self.span(days), meter.in_service, estimator);
                let from_zero = |part: Part| Part { used: part.end.map(|end| end.value), ..part };
                let parts = parts.into_iter().map(|part| {
                    if raft_store::planted::Bug::BillFromZero.is_planted() { from_zero(part) } else { part }
                });
                pieces.extend((0..).zip(parts).map(|(device, part)| Piece { stretch, days, device, part }));
            }
        }
        pieces
    }

    /// There is no row for days on which the meter was not there: before it was added, or after it was removed.
    pub(super) fn rows(
        &self,
        meter: &Meter,
        counter: Counter,
        pieces: Vec<Piece<'_>>,
        registers: &Registers,
        first_due: Option<u64>,
    ) -> Vec<(api::BillRow, Part)> {
        let first_read = registers.history.ends().map(|(first, _)| first.at);
        let added = first_due.zip(first_read).map_or(0, |(due, read)| due.min(read));
        let was_there =
            |piece: &Piece<'_>| piece.part.used.is_some() || !meter.place.is_removed && added < self.span(piece.days).1;
        let numbered = (1..).zip(pieces.into_iter().filter(was_there));
        let selected = numbered.filter(|(_, piece)| piece.stretch.is_selected);
        selected
            .map(|(part, piece)| (api::BillRow { part, ..self.row(meter, counter, &piece, registers) }, piece.part))
            .collect()
    }

    fn row(&self, meter: &Meter, counter: Counter, piece: &Piece<'_>, registers: &Registers) -> api::BillRow {
        let Piece { stretch, days, part, .. } = piece;
        let settlement = settlement(meter, counter, piece);
        let status = if settlement.is_some() { Status::Manual } else { part.status() };
        let (settled, note) = settlement.unzip();
        let read = [part.begin, part.end].into_iter().filter_map(|end| registers.history.reading_at(end?.at));
        let doubts = read
            .filter(|reading| !reading.source.is_manual())
            .fold(0, |flags, reading| flags | registers.flags_at(reading.at))
            & DOUBTS.0;
        let mut messages = Vec::from_iter(note.or((status == Status::Held).then(|| coded!(remark::Held))));
        messages.extend(part.remarks.iter().map(|remark| self.message(*remark)));
        messages.extend(part.remarks.iter().filter_map(|remark| method(*remark)).max().map(method_message));
        messages.extend((doubts != 0).then(|| coded!(remark::Doubtful { flags: Quality(doubts).words().join(", ") })));
        messages.dedup();
        api::BillRow {
            meter_id: meter.place.id,
            meter: meter.place.name.clone(),
            line: meter.place.line.clone(),
            labels: stretch.labels.clone().into_iter().collect(),
            removed: meter.place.is_removed,
            identity: part.device.clone(),
            begin: part.begin.map(|begin| begin.value),
            begin_at: part.begin.map_or(0, |begin| begin.at),
            end: part.end.map(|end| end.value),
            end_at: part.end.map_or(0, |end| end.at),
            used: settled.or(part.used),
            remarks: messages.into_iter().map(billing::remark).collect(),
            status: status.name().to_owned(),
            from: days.from.to_string(),
            to: days.to.to_string(),
            account: stretch.account.clone(),
            path: Place::of(&stretch.labels).path(),
            counter: counter.name().to_owned(),
            ..api::BillRow::default()
        }
    }

    fn message(&self, remark: Remark) -> Message {
        let day = |at| self.zone.day_of(UnixMillis(at));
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
            Remark::Manual { at } => coded!(remark::ManualReading { day: day(at) }),
            Remark::ManualUnfit { at } => coded!(remark::ManualReadingUnfit { day: day(at) }),
            Remark::ExchangeRecorded { at } => coded!(remark::ExchangeRecorded { day: day(at) }),
            Remark::Voided { first } => coded!(remark::ReadingsVoided { day: day(first) }),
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

/// A settlement gives way once later readings tell another amount that needs no review.
fn settlement(meter: &Meter, counter: Counter, piece: &Piece<'_>) -> Option<(i64, Message)> {
    edits_of(&meter.edits, counter).rev().find_map(|edit| match edit.change {
        Change::Settlement { days, device, amount, calculated }
            if (days, device) == (piece.days, piece.device)
                && (piece.part.status() == Status::Held || piece.part.used == calculated) =>
        {
            Some((amount, coded!(remark::Settled { user: edit.message.author, reason: edit.message.reason })))
        }
        _ => None,
    })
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
