//! The supply of the places that a home lies in.

use api_messages::admin as api;
use billing::{BUILDING, Place};
use heat::now::{Tally, supply};
use message_codes::Message;
use message_codes::coded;
use metering_model::place::STATION;
use plant_state::alarms::Trouble;

use super::place_name::level_and_name;
use crate::now::Survey;
use crate::now::alarms::place_of;
use crate::now::units::thousandths;

/// The water that reaches a place now.
#[derive(Debug, Default)]
pub struct Supply {
    pub(super) place: Place,
    pub(super) tally: Tally,
    /// Its temperatures of the last two days, where they are needed, °C.
    pub(super) earlier: Vec<f64>,
}

impl Supply {
    /// Returns the station and the building of `home`, where it has them.
    pub fn places_of(home: &Place) -> impl Iterator<Item = Place> {
        [STATION, BUILDING].into_iter().filter(|depth| home.top(*depth).depth() == *depth).map(|depth| home.top(depth))
    }

    pub fn new(place: Place, survey: &Survey) -> Self {
        Self { place, tally: survey.total, earlier: Vec::new() }
    }

    /// Whether only [`Self::add_curve`] can tell if it is cold.
    pub fn needs_curve(&self) -> bool {
        self.celsius().is_some_and(supply::needs_earlier)
    }

    pub fn add_curve(&mut self, curve: &api::GetHeatCurveReply) {
        self.earlier = curve.previous_points.iter().chain(&curve.points).filter_map(|it| it.supply_celsius).collect();
    }

    fn celsius(&self) -> Option<f64> {
        self.tally.values.supply.mean().map(thousandths)
    }

    /// Says so if it is cold.
    pub(super) fn coldness(&self) -> Option<Message> {
        let (level, name) = level_and_name(&self.place)?;
        let celsius = self.celsius()?;
        let supply = format!("{celsius:.1}");
        match supply::fallen_from(celsius, self.earlier.iter().copied()) {
            Some(usual) => Some(coded!(verdict::SupplyFallen { level, name, supply, usual: format!("{usual:.1}") })),
            None => supply::is_cold(celsius).then(|| coded!(verdict::SupplyCold { level, name, supply })),
        }
    }

    /// Says so if no water flows, by more than the meters that give the values of the `home`.
    pub(super) fn standstill(&self, home: &Tally) -> Option<Message> {
        let (level, name) = level_and_name(&self.place)?;
        let values = self.tally.values;
        let is_still = values.flow.total()? <= 0.0 && values.power.total().is_none_or(|power| power <= 0.0);
        (is_still && values.flow != home.values.flow).then(|| coded!(verdict::NoCirculation { level, name }))
    }

    /// Says how warm it is.
    pub(super) fn warmth(&self) -> Option<Message> {
        let (level, name) = level_and_name(&self.place)?;
        Some(coded!(verdict::PlaceHeated { level, name, supply: format!("{:.1}", self.celsius()?) }))
    }
}

/// Says that the supply of `home` is cold, if one of its `alarms` is of a rule against that. The widest place is named.
pub(super) fn coldness_by_rule(home: &Place, alarms: &[&Trouble]) -> Option<Message> {
    let is_of_supply = |trouble: &&&Trouble| {
        let has = |name: &str, value: &str| trouble.parameters.get(name).is_some_and(|it| it == value);
        trouble.is_broken_rule() && has("quantity", "supply_temp") && has("side", "below")
    };
    let widest = alarms.iter().filter(is_of_supply).min_by_key(|trouble| place_of(trouble).depth())?;
    let place = home.top(place_of(widest).depth().max(STATION));
    let (level, name) = level_and_name(&place).or_else(|| home.levels().next())?;
    Some(coded!(verdict::SupplyCold { level, name, supply: widest.parameters.get("value")? }))
}
