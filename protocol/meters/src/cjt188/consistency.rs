//! Whether the keys of a profile agree with one another.

use super::body::{self, Heat};
use super::identifier::di;
use super::layout::Layout;
use super::position::Position;
use super::profile::{HeatField, Profile};
use super::readout::Readout;
use metering_model::meter::Action;

impl Profile {
    /// Why no meter can be read by it.
    pub fn fault(&self) -> Option<String> {
        let of_read = || match &self.read {
            Some(read) => read.fault().or_else(|| self.conflict_with(read)).map(|fault| format!("[read] {fault}")),
            None => {
                self.standard_read().is_none().then(|| "neither read_di nor [read]: write how it is read".to_owned())
            }
        };
        let of_valve = || self.valve_fault().map(|fault| format!("[valve] {fault}"));
        self.slot_fault().map(str::to_owned).or_else(of_read).or_else(of_valve).or_else(|| self.recognition_fault())
    }

    fn slot_fault(&self) -> Option<&'static str> {
        match (self.layout == Some(Layout::D), self.slots.is_empty()) {
            (true, true) => Some("layout D without slots: name what each place holds"),
            (false, false) => Some("slots without layout D: only D needs them"),
            _ => self.slots.iter().find_map(super::binary::Slot::fault),
        }
    }

    fn conflict_with(&self, read: &Readout) -> Option<String> {
        let is_own = self.own_data().is_some();
        let code = read.reply.header(&read.request).code;
        let conflicts = [
            (self.standard_read().is_some(), "takes the place of read_di: remove one of them"),
            (self.months.is_some(), "cannot be combined with [months]: remove one of them"),
            (!is_own && read.has_offsets(), "has fields, points or status beside [[column]]: remove the columns"),
            (
                !is_own && ![code, code.swap_bytes()].contains(&di::CURRENT),
                "asks for other data than 901F, which [[column]] cannot read: write fields in their place",
            ),
            (is_own && read.reply.length.is_none(), "without [[column]] needs reply.length: write it"),
            (
                is_own && (self.layout.is_some() || !self.skips.is_empty()),
                "without [[column]] has no use for layout and skip: remove them",
            ),
        ];
        conflicts.into_iter().find(|(is_so, _)| *is_so).map(|(_, text)| text.to_owned())
    }

    fn valve_fault(&self) -> Option<String> {
        let valve = self.valve.as_ref()?;
        if self.standard_valve().is_some() && valve.command(&Action::ValveOpen).is_some() {
            return Some("open and close take the place of valve_di: remove it".to_owned());
        }
        let own = self.own_data();
        let length = own.and_then(|own| own.reply.length).unwrap_or(body::length::<Heat>() as u8);
        let of_position = match &valve.position {
            Position::Byte(byte) => byte.fault(length),
            Position::Status => {
                own.map(|_| "only [[column]] reads a status: name the byte, or write \"none\"".to_owned())
            }
            Position::Untold => None,
        };
        valve.fault().or_else(|| Some(format!("position: {}", of_position?)))
    }

    /// A meter is asked before its answer can tell its type.
    fn recognition_fault(&self) -> Option<String> {
        let is_by_type = self.recognise.as_ref()?.maker.is_none();
        let moves = [Action::ValveOpen, Action::ValvePercent(0)];
        let has_requests = self.read.is_some() || moves.iter().any(|action| self.command(action).is_some());
        let text = "[recognise] types come only with an answer, too late for this profile's requests: write maker, too";
        (is_by_type && has_requests).then(|| text.to_owned())
    }

    /// The keys that have no effect, each with its remedy.
    pub(crate) fn ignored_keys(&self) -> Vec<String> {
        let of_di = |key: &str, wire: Option<[u8; 2]>, code: u16, section: &str| {
            let [first, second] = wire.filter(|wire| ![code.to_be_bytes(), code.to_le_bytes()].contains(wire))?;
            Some(format!(
                "{key} = [{first:#04X}, {second:#04X}] can only order the bytes of {code:04X}: write {section} for another identifier"
            ))
        };
        let mut keys = Vec::new();
        keys.extend(of_di("read_di", self.standard_read(), di::CURRENT, "[read]"));
        keys.extend(of_di("valve_di", self.standard_valve(), di::VALVE, "[valve]"));
        if self.layout != Some(Layout::D) {
            return keys;
        }
        let slots = |field: HeatField| self.slots.iter().filter(|slot| slot.field == field).count();
        keys.extend(self.months.map(|_| "[months] are not read in layout D: remove them".to_owned()));
        if self.slots.iter().any(|slot| slots(slot.field) > 1) {
            keys.push("[[slot]] names a field twice: remove one of the two".to_owned());
        }
        let has_slot = |field| match field {
            HeatField::Cooling => slots(HeatField::Energy) + slots(HeatField::Settled) > 0,
            field => slots(field) > 0,
        };
        for column in self.columns.iter().filter(|column| !has_slot(column.field)) {
            keys.push(format!("[[column]] {} has no [[slot]] in layout D: write one", column.quantity.name()));
        }
        keys
    }
}
