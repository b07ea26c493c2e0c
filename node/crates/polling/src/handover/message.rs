//! Handovers as messages of peer.proto.

use api_messages::peer::{HandedLine, HandedSlot, HandoverRequest, UnreadSlot};
use base::timetable::Slot;
use metering_model::meter::{Epoch, LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::plant::schedule::{Freeze, Priority};

use super::{Handover, LineProgress};

const PRIORITIES: [(u32, Priority); 3] = [(1, Priority::Low), (2, Priority::Normal), (3, Priority::High)];
const FREEZES: [(u32, Freeze); 2] = [(1, Freeze::Day), (2, Freeze::Month)];

pub(super) fn to_message(handovers: &[Handover]) -> HandoverRequest {
    HandoverRequest { lines: handovers.iter().map(line_message).collect() }
}

pub(super) fn from_message(message: HandoverRequest) -> Vec<Handover> {
    message.lines.into_iter().map(handover).collect()
}

fn line_message(Handover { line, epoch, progress }: &Handover) -> HandedLine {
    let slots = by_slot(&progress.read).map(|(slot, meters)| HandedSlot { slot: slot.0, meters });
    let unread = by_slot(&progress.unread).map(|(slot, meters)| UnreadSlot {
        begin: slot.begin,
        end: slot.end,
        on_time_until: slot.on_time_until,
        priority: number_of(&PRIORITIES, &slot.priority),
        freeze: slot.freeze.map_or(0, |freeze| number_of(&FREEZES, &freeze)),
        meters,
    });
    HandedLine { line: line.0, epoch: epoch.0, slots: slots.collect(), unread: unread.collect() }
}

fn handover(HandedLine { line, epoch, slots, unread }: HandedLine) -> Handover {
    let read = slots.into_iter().flat_map(|HandedSlot { slot, meters }| by_meter(UnixMillis(slot), meters));
    let unread = unread.into_iter().flat_map(|UnreadSlot { begin, end, on_time_until, priority, freeze, meters }| {
        let (priority, freeze) = (value_of(&PRIORITIES, priority).unwrap_or_default(), value_of(&FREEZES, freeze));
        by_meter(Slot { begin, end, on_time_until, priority, freeze }, meters)
    });
    let progress = LineProgress { read: read.collect(), unread: unread.collect() };
    Handover { line: LineId(line), epoch: Epoch(epoch), progress }
}

/// Most meters of a line share their slot: it is written once for all of them.
fn by_slot<S: Copy + PartialEq>(meters: &[(MeterId, S)]) -> impl Iterator<Item = (S, Vec<u64>)> {
    let mut slots: Vec<(S, Vec<u64>)> = Vec::new();
    for (meter, slot) in meters {
        match slots.iter_mut().find(|(known, _)| known == slot) {
            Some((_, meters)) => meters.push(meter.0),
            None => slots.push((*slot, vec![meter.0])),
        }
    }
    slots.into_iter()
}

fn by_meter<S: Copy>(slot: S, meters: Vec<u64>) -> impl Iterator<Item = (MeterId, S)> {
    meters.into_iter().map(move |meter| (MeterId(meter), slot))
}

fn number_of<T: PartialEq>(numbers: &[(u32, T)], value: &T) -> u32 {
    numbers.iter().find(|(_, known)| known == value).map_or(0, |(number, _)| *number)
}

fn value_of<T: Copy>(numbers: &[(u32, T)], number: u32) -> Option<T> {
    numbers.iter().find(|(known, _)| *known == number).map(|(_, value)| *value)
}
