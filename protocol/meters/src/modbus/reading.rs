//! Registers to a reading, as a profile says.

use std::collections::BTreeMap;

use super::frame::{self, Direction};
use super::indirect::ScaledUnit;
use super::payload::{Fit, Reply, Request, Table};
use super::point::Point;
use super::profile::{Column, Profile, Valve};
use super::register::{Held, Kind, Named, Scale, amount};
use super::{mbap, plan};
use crate::gather::Gathering;
use crate::main_register;
use metering_model::amount::{Amount, FLOAT_PLACES, Unit};
use metering_model::meter::{Quality, Reading, ValveState};

/// What was read, by table and address; bits are 0 and 1.
pub(super) type Registers = BTreeMap<(Table, u16), u16>;

/// Adds the `values` that answer `request`.
pub(super) fn put(registers: &mut Registers, request: &Request, values: Vec<u16>) {
    if let Request::Read { table, start, .. } = request {
        registers.extend((*start..=u16::MAX).map(|address| (*table, address)).zip(values));
    }
}

/// The reading in stored replies of either framing. They name no addresses, and are taken for those of the profile's reads.
pub(crate) fn of_stored(raw: &[u8], profile: &Profile) -> Result<Reading, String> {
    // An RTU reply has its byte count where a TCP frame has the protocol identifier 0.
    let replies: Vec<Vec<u8>> = match raw {
        [_, _, 0, 0, ..] => mbap::Scanner::new().frames_in(raw).into_iter().map(|frame| frame.pdu).collect(),
        _ => frame::Scanner::new(Direction::Replies).frames_in(raw).into_iter().map(|frame| frame.pdu).collect(),
    };
    let (reads, mut registers) = (plan::reads(profile), Registers::new());
    let unfit = || format!("the replies are not those of the {} reads of profile \"{}\"", reads.len(), profile.name);
    if replies.len() != reads.len() {
        return Err(unfit());
    }
    for (read, pdu) in reads.iter().zip(replies) {
        match Reply::decode(&pdu).map(|reply| read.fit(&reply)) {
            Some(Fit::Values(values)) => put(&mut registers, read, values),
            Some(Fit::Exception(_)) if plan::optional_reads(profile).contains(read) => {}
            _ => return Err(unfit()),
        }
    }
    Ok(assemble(&registers, profile, String::new(), raw.to_vec()))
}

pub(super) fn assemble(registers: &Registers, profile: &Profile, identity: String, raw: Vec<u8>) -> Reading {
    let mut gathering = Gathering::default();
    for column in &profile.columns {
        match held(registers, column) {
            Some(Held::Amount(amount)) => gathering.put(column.quantity, Some(amount)),
            Some(Held::TooLarge) if !column.quantity.is_accessory() => gathering.doubt(Quality::OUT_OF_RANGE),
            Some(Held::TooLarge | Held::Invalid) | None => gathering.put(column.quantity, None),
        }
    }
    let valve = profile.valve.as_ref().and_then(|valve| state(registers, valve));
    let position = profile.valve.as_ref().and_then(|valve| valve.position);
    let number = position.and_then(|position| registers.get(&(position.table, position.address)).copied());
    let valve_percent = position.zip(number).and_then(|(position, number)| position.percent(number));
    let shape = gathering.shape(&profile.name);
    let (measurements, quality) = gathering.finish();
    let reads = |quantity| profile.columns.iter().any(|column| column.quantity == quantity);
    let lacks_main_register = main_register::is_missing(main_register::ENERGIES, reads, &measurements);
    let point = |point: &Point| point.value(|address| registers.get(&(point.table, address)).copied());
    let points = profile.points.iter().map(point).collect();
    let profile = profile.name.clone();
    Reading {
        identity,
        profile,
        measurements,
        extras: Vec::new(),
        points,
        due: None,
        meter_time: None,
        valve,
        valve_percent,
        quality,
        shape,
        history: Vec::new(),
        raw,
        lacks_main_register,
    }
}

/// `None` where the meter marks the value as absent, or names a unit or factor by a code that the profile lacks.
fn held(registers: &Registers, column: &Column) -> Option<Held> {
    let register = |address: u16| registers.get(&(column.table, address)).copied();
    let numbers = |first: u16, kind: Kind| {
        (0..kind.width()).map(|nth| register(first.checked_add(nth)?)).collect::<Option<Vec<u16>>>()
    };
    let bits = |numbers: &[u16]| column.order.number(numbers);
    let own = numbers(column.address, column.kind).filter(|own| column.absent != Some(bits(own)))?;
    let ScaledUnit(of_unit, Named(exponent, unit)) = match &column.unit_register {
        Some(codes) => *codes.codes.get(&register(codes.address)?)?,
        None => ScaledUnit(Scale::default(), column.unit?),
    };
    let multiplier = match &column.scale_register {
        Some(codes) => *codes.codes.get(&register(codes.address)?)?,
        None => Scale::default(),
    };
    let decoded = |scale, unit| amount(&own, column.kind, column.order, scale, unit);
    let mut number = match column.fraction {
        None => decoded(column.scale, Named(exponent, unit)),
        Some(address) => {
            let Held::Amount(whole) = decoded(Scale::default(), Named(0, Unit::Plain)) else { return None };
            let sum = Amount::with_fraction(whole.fixed()?.value, bits(&numbers(address, Kind::F32)?) as u32)?;
            sum.scaled(exponent, unit).times(column.scale).map_or(Held::TooLarge, Held::Amount)
        }
    };
    for part in &column.plus {
        let added =
            amount(&numbers(part.address, part.kind)?, part.kind, column.order, part.scale, Named(exponent, unit));
        number = match (number, added) {
            (Held::Amount(sum), Held::Amount(added)) => {
                sum.cut(FLOAT_PLACES).plus(added.cut(FLOAT_PLACES)).map_or(Held::TooLarge, Held::Amount)
            }
            (Held::Amount(_), fault) | (fault, _) => fault,
        };
    }
    let Held::Amount(number) = number else { return Some(number) };
    Some([multiplier, of_unit].into_iter().try_fold(number, Amount::times).map_or(Held::TooLarge, Held::Amount))
}

fn state(registers: &Registers, valve: &Valve) -> Option<ValveState> {
    let applies = |sign: &&super::profile::Sign| {
        let number = registers.get(&(sign.table, sign.address)).map(|number| number & sign.mask);
        number.is_some_and(|number| (sign.least..=sign.most).contains(&number))
    };
    valve.signs.iter().find(applies).map(|sign| sign.state)
}
