//! The names under which the drivers of wmbusmeters write current values.

use crate::json_text::Members;
use crate::target::Target;
use metering_model::amount::Unit;
use metering_model::meter::{ExtraQuantity, Quantity};

/// The endings of names, each with its power of ten and its unit. The first that a stem has counts.
pub(super) type Units = &'static [(&'static str, i32, Unit)];
/// A quantity, its stems with spaces between them, and its units.
pub(super) type Rule = (Target, &'static str, Units);

pub(super) const ENERGY: Units = &[
    ("kwh", 3, Unit::WattHour),
    ("mj", 6, Unit::Joule),
    ("gj", 9, Unit::Joule),
    ("mwh", 6, Unit::WattHour),
    ("wh", 0, Unit::WattHour),
];
pub(super) const VOLUME: Units = &[("m3", 0, Unit::CubicMetre), ("l", -3, Unit::CubicMetre)];
pub(super) const UNITS: Units = &[("hca", 0, Unit::Plain)];
const POWER: Units = &[("kw", 3, Unit::Watt), ("w", 0, Unit::Watt)];
const FLOW: Units = &[("m3h", 0, Unit::CubicMetrePerHour), ("lh", -3, Unit::CubicMetrePerHour)];
const CELSIUS: Units = &[("c", 0, Unit::Celsius)];
const HOURS: Units = &[("h", 0, Unit::Hour)];

const TOTAL: &str = "total total_energy total_energy_consumption";
const HEAT: &str = "total total_energy total_energy_consumption heat total_heating total_heat_energy";
pub(super) const COOLING: &str =
    "total_cooling total_cooling_consumption total_cooling_energy total_energy_cooling total_energy_backward";

pub(super) const OF_HEAT: &[Rule] =
    &[(Target::Meter(Quantity::Energy), HEAT, ENERGY), (Target::Meter(Quantity::CoolingEnergy), COOLING, ENERGY)];
pub(super) const OF_PURE_COOLING: &[Rule] = &[(Target::Meter(Quantity::CoolingEnergy), TOTAL, ENERGY)];
/// Diehl and Engelmann count the cooling of a combined meter as tariff 1.
pub(super) const OF_COOLING_TARIFF: &[Rule] =
    &[(Target::Meter(Quantity::CoolingEnergy), "total_energy_consumption_tariff1 total_tariff1", ENERGY)];
pub(super) const OF_WATER: &[Rule] = &[(Target::Meter(Quantity::SupplyTemp), "temperature", CELSIUS)];
pub(super) const OF_CIRCUIT: &[Rule] = &[
    (Target::Meter(Quantity::Power), "power current current_power current_power_consumption", POWER),
    (Target::Meter(Quantity::ReturnTemp), "return return_temperature t2_temperature", CELSIUS),
    (
        Target::Meter(Quantity::TempDifference),
        "difference temperature_difference flow_return_temperature_difference",
        &[("c", 0, Unit::Kelvin)],
    ),
];
pub(super) const OF_FLUID: &[Rule] = &[
    (Target::Meter(Quantity::Volume), "total total_volume volume total_heating total_water", VOLUME),
    (Target::Meter(Quantity::Flow), "flow volume_flow current_flow current_volume_flow flow_water", FLOW),
    (Target::Meter(Quantity::SupplyTemp), "flow forward flow_temperature supply_temperature t1_temperature", CELSIUS),
    (Target::Meter(Quantity::OperatingTime), "operating_time", HOURS),
    (Target::Meter(Quantity::OnTime), "on_time", HOURS),
];
pub(super) const OF_ALLOCATOR: &[Rule] = &[
    (Target::Extra(ExtraQuantity::AllocatorUnits), "current consumption current_consumption", UNITS),
    (Target::Extra(ExtraQuantity::RoomTemp), "temp_room current_room_temp external_temperature", CELSIUS),
    (Target::Extra(ExtraQuantity::RadiatorTemp), "temp_radiator current_temp flow_temperature", CELSIUS),
];
pub(super) const OF_ROOM: &[Rule] = &[
    (Target::Extra(ExtraQuantity::RoomTemp), "temperature current_temperature", CELSIUS),
    (Target::Extra(ExtraQuantity::Humidity), "relative_humidity current_relative_humidity", &[("rh", 0, Unit::Plain)]),
];

/// The text and the unit of each of the `stems` that is there and not null.
pub(super) fn given<'j>(
    members: &Members<'j>,
    stems: &str,
    units: Units,
) -> impl Iterator<Item = (&'j str, i32, Unit)> {
    stems.split(' ').filter_map(move |stem| {
        units.iter().find_map(|(ending, exponent, unit)| {
            let text = members.get(&format!("{stem}_{ending}")).copied()?.get();
            (text != "null").then_some((text, *exponent, *unit))
        })
    })
}
