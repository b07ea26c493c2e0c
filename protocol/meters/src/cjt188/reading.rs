//! Current data to a reading, as a profile says.
//!
//! ```text
//!   type 20: settled = heat at the settlement day, no quantity     energy = heat
//!   type 21: settled = cold at the settlement day, no quantity     energy = cold
//!   type 22: settled = cold                                        energy = heat
//! ```
//!
//! A value marked invalid is absent, an implausible one is kept; the reading's quality says so.

use super::binary::Binary;
use super::body::{Body, Heat, Water};
use super::digits::Shown;
use super::field::HeatField;
use super::frame::{Frame, Scanner};
use super::layout::Layout;
use super::payload::{Current, Data, PayloadFault};
use super::profile::Profile;
use super::readout::Readout;
use crate::choice::Choice;
use crate::decoded::Decoded;
use crate::gather::Gathering;
use crate::main_register;
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{Address, Quality, Quantity, Reading, ValveState};

/// Years before this one are a clock never set, ...
const FIRST_YEAR: u16 = 2000;
/// ... and of this century.
const LAST_YEAR: u16 = 2099;
/// The decimals of energy and volume in the standard.
const REGISTER_DECIMALS: u8 = 2;
/// T of a meter that counts cold.
pub(super) const COLD: u8 = 0x21;
/// T of a meter that counts heat and cold.
pub(super) const HEAT_AND_COLD: u8 = 0x22;

/// The reading in a reply with current data, by the profile that fits.
pub(super) fn of_frame(frame: &Frame, profiles: &Choice<Profile>) -> Result<Decoded, PayloadFault> {
    let profile = profiles.pick(|profile| profile.knows_seen(frame.address, Some(frame.meter_type)));
    if let Some(read) = profile.own_data() {
        return read.body(frame).map(|body| of_own_data(read, body, profile, frame));
    }
    let current = Current::read_as(frame, profile.rules())?;
    let mut decoded = assemble(&current.data, profile, frame);
    if current.is_guessed {
        decoded.reading.quality = decoded.reading.quality.with(Quality::AMBIGUOUS_VOLUME);
    }
    Ok(decoded)
}

/// The same, if the profile that fits named this `layout`.
pub fn in_layout(frame: &Frame, profiles: &Choice<Profile>, layout: Layout) -> Result<Decoded, PayloadFault> {
    let fitting = profiles.pick(|profile| profile.knows_seen(frame.address, Some(frame.meter_type)));
    let mut profile = Profile::clone(fitting);
    profile.layout = Some(layout);
    of_frame(frame, &Choice::Named(profile.into()))
}

fn of_own_data(read: &Readout, body: &[u8], profile: &Profile, frame: &Frame) -> Decoded {
    let mut decoded = read.values(&profile.name, body);
    let reading = &mut decoded.reading;
    reading.identity = Address::Cjt188(profile.turned(frame.address)).to_string();
    reading.raw = frame.encode_after(0);
    reading.valve = profile.position().state(body, None);
    if reading.valve == Some(ValveState::Fault) {
        reading.quality = reading.quality.with(Quality::METER_ERROR);
    }
    decoded
}

/// The same of a stored reply.
pub(crate) fn of_stored(raw: &[u8], profiles: &Choice<Profile>) -> Result<Decoded, String> {
    let frame = Scanner::of_any_function().frames_in(raw).into_iter().find(Frame::is_from_meter);
    of_frame(&frame.ok_or("no CJ/T 188 reply")?, profiles).map_err(|fault| fault.to_string())
}

pub(super) fn assemble(data: &Data, profile: &Profile, frame: &Frame) -> Decoded {
    let mut gathering = Gathering::default();
    for column in &profile.columns {
        if let Some(amount) =
            place(column.field, frame.meter_type).and_then(|field| amount(data, field, column.decimals))
        {
            gathering.put(column.quantity, amount);
        }
    }
    let (clock, status) = (data.clock(), data.status());
    let valve = profile.rules().valve(frame, status);
    let has_clock = !matches!(data, Data::Volume(..));
    let unread = unread(data, profile, frame.meter_type);
    let doubts = [
        (status.is_battery_low(), Quality::LOW_BATTERY),
        (valve == Some(ValveState::Fault), Quality::METER_ERROR),
        (has_clock && clock.is_none_or(|clock| !(FIRST_YEAR..=LAST_YEAR).contains(&clock.year)), Quality::CLOCK_OFF),
        (!is_plausible(data), Quality::IMPLAUSIBLE),
        (!unread.is_empty(), Quality::UNREAD_REGISTER),
    ];
    doubts.into_iter().filter(|(is_so, _)| *is_so).for_each(|(_, doubt)| gathering.doubt(doubt));
    let shape = gathering.shape(&profile.name);
    let (measurements, quality) = gathering.finish();
    let expected = match data {
        Data::Heat(_) | Data::Binary(_) => main_register::ENERGIES,
        Data::Water(_) | Data::Volume(..) => &[Quantity::Volume],
    };
    let reads = |quantity| profile.columns.iter().any(|column| column.quantity == quantity);
    let lacks_main_register = main_register::is_missing(expected, reads, &measurements);
    let identity = Address::Cjt188(profile.turned(frame.address)).to_string();
    let raw = frame.encode_after(0);
    let reading = Reading {
        identity,
        profile: profile.name.clone(),
        measurements,
        extras: Vec::new(),
        points: Vec::new(),
        due: None,
        meter_time: clock,
        valve,
        valve_percent: None,
        quality,
        shape,
        history: Vec::new(),
        raw,
        lacks_main_register,
    };
    Decoded { reading, unread }
}

/// The registers that have counted, and that the profile neither stores nor skips.
fn unread(data: &Data, profile: &Profile, meter_type: u8) -> Vec<String> {
    let named = profile.columns.iter().map(|column| column.field).chain(profile.skips.iter().map(|skip| skip.field));
    let words = |(field, name): (HeatField, &str)| {
        let at =
            place(field, meter_type).filter(|at| !named.clone().any(|named| place(named, meter_type) == Some(*at)))?;
        let counted = amount(data, at, REGISTER_DECIMALS)?.filter(|amount| !amount.is_zero())?;
        Some(format!("{{ field = \"{name}\" }} {} {}", counted.exact(), counted.unit().base().0))
    };
    let registers = [(HeatField::Energy, "energy"), (HeatField::Cooling, "cooling"), (HeatField::Volume, "volume")];
    registers.into_iter().filter_map(words).collect()
}

fn is_plausible(data: &Data) -> bool {
    match data {
        Data::Heat(heat) => heat.is_plausible(),
        Data::Water(water) => water.is_plausible(),
        Data::Binary(_) | Data::Volume(..) => true,
    }
}

/// The place that holds a field in a meter of this type; `None` where none does.
const fn place(field: HeatField, meter_type: u8) -> Option<HeatField> {
    match (field, meter_type) {
        (HeatField::Cooling, COLD) => Some(HeatField::Energy),
        (HeatField::Cooling, HEAT_AND_COLD) => Some(HeatField::Settled),
        (HeatField::Cooling, _) | (HeatField::Energy, COLD) => None,
        _ => Some(field),
    }
}

/// The amount in a place: `None` where the data have no such place, `Some(None)` where it is marked invalid.
fn amount(data: &Data, field: HeatField, decimals: u8) -> Option<Option<Amount>> {
    let decimals = i32::from(decimals);
    match data {
        Data::Heat(heat) => Some(of_heat(heat, field, decimals)),
        Data::Water(water) => of_water(water, field).map(|shown| shown.amount(decimals)),
        Data::Volume(volume, _) => (field == HeatField::Volume).then(|| volume.amount(decimals)),
        Data::Binary(binary) => of_binary(binary, field, decimals),
    }
}

fn of_heat(heat: &Heat, field: HeatField, decimals: i32) -> Option<Amount> {
    let shown = |shown: &Shown| shown.amount(decimals);
    let bare = |digits: Option<u32>, unit| digits.map(|digits| Amount::decimal(digits.into(), -decimals, unit));
    match field {
        HeatField::Settled | HeatField::Cooling => shown(&heat.settled),
        HeatField::Energy => shown(&heat.energy),
        HeatField::Power => shown(&heat.power),
        HeatField::Flow => shown(&heat.flow),
        HeatField::Volume => shown(&heat.volume),
        HeatField::SupplyTemp => bare(heat.supply_temp, Unit::Celsius),
        HeatField::ReturnTemp => bare(heat.return_temp, Unit::Celsius),
        HeatField::Hours => bare(heat.hours, Unit::Hour),
    }
}

const fn of_water(water: &Water, field: HeatField) -> Option<&Shown> {
    match field {
        HeatField::Volume => Some(&water.volume),
        HeatField::Settled => Some(&water.settled),
        _ => None,
    }
}

fn of_binary(binary: &Binary, field: HeatField, decimals: i32) -> Option<Option<Amount>> {
    let (_, number) = binary.numbers.iter().find(|(held, _)| *held == field)?;
    Some(number.map(|number| number.scaled(-decimals, number.unit())))
}

#[cfg(test)]
mod tests {
    use super::super::profile::sample;
    use super::super::status::Status;
    use super::super::testing::{self, shown};
    use super::super::unit::UnitCode;
    use super::*;
    use metering_model::meter::{CivilTime, Quantity};

    const CLOCK: CivilTime = CivilTime { year: 2026, month: 11, day: 12, hour: 13, minute: 14, second: 15 };

    const fn heat() -> Heat {
        testing::heat(100, 300, CLOCK)
    }

    fn read(data: &Data, meter_type: u8, edit: impl FnOnce(&mut Profile)) -> Reading {
        let mut profile = sample("", "").expect("a profile");
        edit(&mut profile);
        let frame = Frame { meter_type, address: [0x11; 7], control: 0x81, data: Vec::new() };
        assemble(data, &profile, &frame).reading
    }

    fn generic(data: &Data, meter_type: u8) -> Reading {
        read(data, meter_type, |_| {})
    }

    #[test]
    fn heat_cold_and_both_are_told_by_the_type_and_a_settled_total_is_never_a_current_one() {
        let energies = |meter_type| {
            let reading = generic(&Data::Heat(heat()), meter_type);
            (reading.value(Quantity::Energy), reading.value(Quantity::CoolingEnergy))
        };
        let (one, three) = (3_600_000, 10_800_000);
        assert_eq!(energies(0x20), (Some(three), None));
        assert_eq!(energies(0x21), (None, Some(three)));
        assert_eq!(energies(0x22), (Some(three), Some(one)));
        for unclear in [0x25, 0x26, 0x27] {
            assert_eq!(energies(unclear), (Some(three), None));
        }
        assert_eq!(generic(&Data::Heat(heat()), 0x20).quality, Quality(0));
    }

    #[test]
    fn a_profile_may_say_that_what_stands_first_is_cold() {
        let first = |profile: &mut Profile| {
            let cold = profile.columns.iter_mut().filter(|column| column.quantity == Quantity::CoolingEnergy);
            cold.for_each(|column| column.field = HeatField::Settled);
        };
        let reading = read(&Data::Heat(heat()), 0x20, first);
        assert_eq!(reading.value(Quantity::CoolingEnergy), Some(3_600_000));
    }

    #[test]
    fn decimals_are_the_profiles() {
        let whole = |profile: &mut Profile| profile.columns.iter_mut().for_each(|column| column.decimals = 0);
        assert_eq!(read(&Data::Heat(heat()), 0x20, whole).value(Quantity::Energy), Some(1_080_000_000));
    }

    #[test]
    fn water_and_gas_have_a_volume_and_nothing_is_missed() {
        let volume = shown(123_456, UnitCode::M3);
        let water = Water { volume, settled: shown(1, UnitCode::M3), clock: Some(CLOCK), status: Status([0b101, 0]) };
        for meter_type in [0x10, 0x11, 0x12, 0x13, 0x30] {
            let reading = generic(&Data::Water(water), meter_type);
            assert_eq!(reading.value(Quantity::Volume), Some(1_234_560_000));
            assert_eq!((reading.measurements.len(), reading.valve), (1, Some(ValveState::Closed)));
            assert_eq!((reading.meter_time, reading.quality), (Some(CLOCK), Quality::LOW_BATTERY));
        }
        let lost = Water { volume: Shown { digits: None, ..volume }, ..water };
        let reading = generic(&Data::Water(lost), 0x10);
        assert!(reading.measurements.is_empty() && reading.quality.has(Quality::INVALID_VALUE));
    }

    #[test]
    fn what_is_implausible_is_kept_and_said_so() {
        let boiling = Heat { supply_temp: Some(999_999), ..heat() };
        let reading = generic(&Data::Heat(boiling), 0x20);
        assert_eq!((reading.value(Quantity::SupplyTemp), reading.quality), (Some(9_999_990), Quality::IMPLAUSIBLE));
        for (year, quality) in
            [(11, Quality::CLOCK_OFF), (1999, Quality::CLOCK_OFF), (2100, Quality::CLOCK_OFF), (2099, Quality(0))]
        {
            let clock = Some(CivilTime { year, ..CLOCK });
            let reading = generic(&Data::Heat(Heat { clock, ..heat() }), 0x20);
            assert_eq!((reading.meter_time, reading.quality), (clock, quality));
        }
        let stuck = generic(&Data::Heat(Heat { status: Status([0b11, 0]), ..heat() }), 0x20);
        assert_eq!((stuck.valve, stuck.quality), (Some(ValveState::Fault), Quality::METER_ERROR));
    }
}
