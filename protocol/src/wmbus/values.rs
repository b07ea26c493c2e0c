//! The values of a message: a reading as of a wired meter, and what only allocators, room sensors and due dates have.

use super::due::{self, DueDate};
use super::extra::{Extra, ExtraQuantity, number};
use super::sender::medium;
use crate::choice::Choice;
use crate::decoded::Decoded;
use crate::mbus::column::Medium;
use crate::mbus::payload::Payload;
use crate::mbus::profile::Profile;
use crate::mbus::reading;
use crate::mbus::record::Place;
use crate::mbus::vif::Meaning;
use crate::meter::{Frozen, Quantity, Reading};

/// The values of a message. What is absent or invalid in the telegram is absent here.
#[derive(Debug, Clone)]
pub struct Values {
    /// What a wired meter with these records would give. The reading's raw bytes are left to the caller.
    pub decoded: Decoded,
    /// The other values, at most one per quantity.
    pub extras: Vec<Extra>,
    /// When the values of the due date were stored, if there are any.
    pub due: Option<DueDate>,
}

impl Values {
    pub(super) fn of(payload: &Payload<'_>, profiles: &Choice<Profile>) -> Self {
        let profile = profiles.pick(|profile| payload.header.is_some_and(|header| profile.knows(&header)));
        let mut values = Self::current(payload, profile);
        if let Some((date, extras)) = due::find(payload, profile) {
            values.extras.extend(extras);
            values.due = Some(date);
        }
        values
    }

    /// The values without those of a due date.
    pub(crate) fn current(payload: &Payload<'_>, profile: &Profile) -> Self {
        let mut decoded = reading::assemble(std::slice::from_ref(payload), profile, String::new(), Vec::new());
        let extras = of_room(payload, &mut decoded.reading);
        Self { decoded, extras, due: None }
    }

    /// Every value by the name of its quantity.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, i64)> {
        let measured = self.decoded.reading.measurements.iter().map(|one| (one.quantity.name(), one.value));
        measured.chain(self.extras.iter().map(|one| (one.quantity.name(), one.value)))
    }

    /// The value of `quantity` in its fixed unit, if the meter gave one.
    pub fn extra(&self, quantity: ExtraQuantity) -> Option<i64> {
        self.extras.iter().find(|extra| extra.quantity == quantity).map(|extra| extra.value)
    }
}

/// The current values of an allocator or a room sensor. The external temperature of a meter is that of its shaft or cellar.
fn of_room(payload: &Payload<'_>, reading: &mut Reading) -> Vec<Extra> {
    let current = |meaning| number(&payload.records, meaning, Place::CURRENT);
    let has_counter = Frozen::COUNTERS.iter().any(|counter| reading.value(*counter).is_some());
    let is_meter = has_counter || Medium::of(payload.header) != Medium::Other;
    let units = current(Meaning::AllocatorUnits).filter(|units| *units >= 0);
    let room = if is_meter { None } else { current(Meaning::ExternalTemp) };
    let humidity = current(Meaning::Humidity);
    let mut radiator = None;
    if payload.header.is_some_and(|header| header.medium == medium::ALLOCATOR) {
        radiator = reading.value(Quantity::SupplyTemp);
        reading.measurements.retain(|measurement| measurement.quantity != Quantity::SupplyTemp);
        reading.lacks_main_register = units.is_none();
    } else if !is_meter && room.or(humidity).is_some() {
        reading.lacks_main_register = false;
    }
    let found = [
        (ExtraQuantity::AllocatorUnits, units),
        (ExtraQuantity::RoomTemp, room),
        (ExtraQuantity::RadiatorTemp, radiator),
        (ExtraQuantity::Humidity, humidity),
    ];
    found.into_iter().filter_map(|(quantity, value)| Some(Extra { quantity, value: value? })).collect()
}
