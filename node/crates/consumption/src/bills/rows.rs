//! The rows of one meter: what [`vee`] finds for each of its stretches, checked against its range, and with settlements applied.

use billing::{Counter, Days, Row, Unit};
use billing_store::Change;
use high_low::KWH;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use vee::{Estimator, History, Part, Status};

use super::histories::Registers;
use super::meters::{Meter, Stretch, edits_of};
use super::moved_devices::Hold;
use super::references::{Checked, References};
use super::{Calculated, Calculator, remarks};

const DRIFT_DIVISOR: u64 = 10;

/// What becomes a row.
pub(super) struct Piece<'a> {
    stretch: &'a Stretch,
    pub days: Days,
    /// Its number among the parts of these days, from 0.
    device: u32,
    pub part: Part,
}

impl Calculator {
    /// Calculates what a meter counted in each part of the period. A settled row keeps its days in a longer period, too.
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
                    if plant_state::planted::Bug::BillFromZero.is_planted() { from_zero(part) } else { part }
                });
                pieces.extend((0..).zip(parts).map(|(device, part)| Piece { stretch, days, device, part }));
            }
        }
        pieces
    }

    /// Turns `pieces` into rows. There is no row for days on which the meter was not there: before it was added, or after it was removed.
    pub(super) fn rows(
        &self,
        (meter, registers): (&Meter, &Registers),
        counter: Counter,
        pieces: Vec<Piece<'_>>,
        references: Option<&References>,
        moved: &[Hold],
        first_due: Option<u64>,
    ) -> Vec<(Row, Calculated)> {
        let first_read = registers.history.ends().map(|(first, _)| first.at);
        let added = first_due.zip(first_read).map_or(0, |(due, read)| due.min(read));
        let was_there = |piece: &Piece<'_>| {
            let end = self.span(piece.days).1;
            if piece.part.used.is_some() { added <= end } else { !meter.place.is_removed && added < end }
        };
        let numbered = (1..).zip(pieces.into_iter().filter(was_there));
        let selected = numbered.filter(|(_, piece)| piece.stretch.is_selected);
        let values = registers.history.readings_from(0).filter(|read| !read.source.is_manual());
        let unit =
            Unit::of_register(&values.map(|read| read.value).collect::<Vec<_>>()).filter(|_| counter.is_energy());
        let row = |(number, piece): (u32, Piece<'_>)| {
            let judge =
                |references| self.judge(references, (meter, registers), (piece.stretch, piece.days), &piece.part);
            let mut checked = references.map(judge).unwrap_or_default();
            if counter == Counter::AllocatorUnits {
                checked.due_date = registers.due_date_doubt(meter.labels(), self.span(piece.days));
            }
            checked.exchange = self.incomplete_exchange(meter, counter, &registers.history, &piece.part);
            let holds = moved.iter().filter(|hold| hold.meets(self.span(piece.days)));
            checked.moved_devices = holds.map(|hold| hold.remark.clone()).collect();
            let is_held = piece.part.status() == Status::Held || checked.holds();
            let row = self.row((meter, registers), counter, &piece, &checked, is_held);
            (Row { part: number, register_unit: unit, ..row }, Calculated { part: piece.part, is_held })
        };
        selected.map(row).collect()
    }

    fn row(
        &self,
        (meter, registers): (&Meter, &Registers),
        counter: Counter,
        piece: &Piece<'_>,
        checked: &Checked,
        is_held: bool,
    ) -> Row {
        let Piece { stretch, days, part, .. } = piece;
        let takes_share = self.takes_share(&stretch.labels, days.from);
        // Only a share can do without an amount.
        let holds = |(amount, _): &(Option<i64>, _)| amount.is_some() || takes_share;
        let (settled, note) = settlement(meter, counter, piece, is_held).filter(holds).unzip();
        let status = match (settled, is_held) {
            (Some(Some(_)), _) => Status::Manual,
            (Some(None), _) => Status::Estimated,
            (None, true) => Status::Held,
            (None, false) => part.status(),
        };
        let first = note.or(is_held.then(|| coded!(remark::Held)));
        let messages = first.into_iter().chain(self.remarks(part, registers, checked));
        let range = checked.range_check.map(|range_check| range_check.range);
        let joules = |kwh: f64| (kwh.round() * KWH) as i64;
        Row {
            meter_id: meter.place.id,
            meter: meter.place.name.clone(),
            line: meter.place.line.clone(),
            labels: stretch.labels.clone(),
            removed: meter.place.is_removed,
            identity: part.device.clone(),
            begin: part.begin.map(|begin| begin.value),
            begin_at: part.begin.map_or(0, |begin| begin.at),
            end: part.end.map(|end| end.value),
            end_at: part.end.map_or(0, |end| end.at),
            used: settled.unwrap_or(part.used),
            remarks: messages.collect(),
            status,
            days: *days,
            account: stretch.account.clone(),
            counter,
            expected: range.map(|it| (joules(it.low), joules(it.high), remarks::basis(it.basis).0.to_owned())),
            part: 0,
            register_unit: None,
            takes_share,
            temperatures: None,
        }
    }
}

/// Whether what a person has seen of a row still holds. The estimate of a held row may drift by a tenth.
pub fn is_as_reviewed(reviewed: Option<i64>, calculated: Option<i64>, is_held: bool) -> bool {
    let is_near = |(one, other): (i64, i64)| one.abs_diff(other) <= one.unsigned_abs() / DRIFT_DIVISOR;
    reviewed == calculated || is_held && reviewed.zip(calculated).is_some_and(is_near)
}

/// Finds the settlement of `piece`, with its remark. A settlement gives way once later readings tell another amount. One that stood in
/// for missing readings gives way once the register has caught up, however near that is to the estimate: the next row begins there.
fn settlement(meter: &Meter, counter: Counter, piece: &Piece<'_>, is_held: bool) -> Option<(Option<i64>, Message)> {
    // What is held only for its amount has no estimate that could drift, and the next row begins where it truly ends.
    let is_held = is_held && piece.part.status() >= Status::Estimated;
    edits_of(&meter.edits, counter).rev().find_map(|edit| match edit.change {
        Change::Settlement { amount: Some(_), unread_since: Some(since), .. } if piece.part.has_caught_up(since) => {
            None
        }
        Change::Settlement { days, device, amount, calculated, .. }
            if (days, device) == (piece.days, piece.device) && is_as_reviewed(calculated, piece.part.used, is_held) =>
        {
            let (user, reason) = (&edit.message.author, &edit.message.reason);
            let note = if amount.is_some() {
                coded!(remark::Settled { user, reason })
            } else {
                coded!(remark::DeviceFailed { user, reason })
            };
            Some((amount, note))
        }
        _ => None,
    })
}
