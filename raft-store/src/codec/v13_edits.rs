//! The parts of conditional changes and of renames, as entries have them since feature level 9. Frozen.

use bincode::{Decode, Encode};
use metering_model::place::{self, Place};

use super::CodecError;
use super::layout::{HasLayout, List, layout_enum};
use super::v1_plant::{Calendar, Policy};
use super::v3_access::Role;
use super::v5_fleet::FleetRules;
use super::v8_valve_rules::Demands;
use super::v11_outlets::OutletSettings;
use super::v12_alarm_rules::AlarmRule;
use plant_state::expected;

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Expected = expected::Expected {
    Calendar(calendar: Calendar),
    Policy(name: String, policy: Option<Policy>),
    AlarmRule(name: String, rule: Option<AlarmRule>),
    User(name: String, rights: Option<(Role, Option<String>)>),
    Outlet(name: String, settings: Option<OutletSettings>),
    FleetRules(rules: Option<FleetRules>),
    ValveRules(demands: Demands),
    Profile(name: String, version: Option<u32>),
});

/// The labels of both paths, from the top.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Rename {
    from: List<(String, String)>,
    to: List<(String, String)>,
}

impl HasLayout for Box<place::Rename> {
    type Layout = Rename;

    fn to_layout(&self) -> Rename {
        Rename { from: labels(&self.from), to: labels(&self.to) }
    }

    fn from_layout(layout: Rename) -> Result<Self, CodecError> {
        Ok(Self::new(place::Rename { from: place(&layout.from)?, to: place(&layout.to)? }))
    }
}

fn labels(place: &Place) -> List<(String, String)> {
    List(place.levels().map(|(label, name)| (label.to_owned(), name.to_owned())).collect())
}

/// Returns the place of `given`, which have to be as [`labels`] writes them: one entry has one sequence of bytes.
fn place(given: &List<(String, String)>) -> Result<Place, CodecError> {
    let place = Place::of(given.0.clone());
    if labels(&place) == *given { Ok(place) } else { Err(CodecError::impossible("place", format!("{:?}", given.0))) }
}
