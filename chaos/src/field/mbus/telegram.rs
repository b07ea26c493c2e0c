//! The telegrams of an M-Bus heat meter (EN 13757-3 clauses 5 and 6), put together byte by byte.
//!
//! ```text
//!   one        72 header | energy volume power flow hours temperatures clock valve
//!   several    72 header | energy volume power 1F
//!              72 header | flow hours temperatures clock valve 1F
//!              72 header | energy and volume of earlier months 1F .. the last without 1F
//!   fixed      73 id access status units | energy kWh | volume L
//!   selection  id 4 | manufacturer 2 | version | medium | 0C 78 fabrication 4      F: any digit   FFFF, FF: any
//! ```
//!
//! Records and selections are handled here byte by byte from the standard's tables, and not by the code under test.

use meter_protocols::bytes::bcd_encode;
use meter_protocols::mbus::frame::{Frame, ci, control};
use metering_model::meter::{Address, Dialect};

use crate::field::calendar::Civil;
use crate::field::config::{Cooling, Fault, MbusOptions};
use crate::field::physics::Resolution;
use crate::field::reply::Reply;
use crate::ledger::{AnswerKind, Values, ValveIs};

/// The valve's record: digital output, FD 1F in one byte.
pub const VALVE_RECORD: [u8; 3] = [0x01, 0xFD, 0x1F];
/// More telegrams follow.
const MORE: u8 = 0x1F;
/// Steps an index is said to have grown in each of the earlier months.
const MONTH_STEPS: i64 = 500;
/// Units of the fixed structure: kWh, L.
const FIXED_UNITS: [u8; 2] = [0x05, 0x29];

/// How a meter shows its energy: (VIF bytes, joules a step).
const ENERGY_UNITS: [(&[u8], i64); 4] = [
    (&[0x03], 3_600),             // Wh
    (&[0x06], 3_600_000),         // kWh
    (&[0x0E], 1_000_000),         // MJ
    (&[0xFB, 0x08], 100_000_000), // 0.1 GJ
];
/// Mcal, at 4.1868 J a calorie.
const MEGACALORIES: (&[u8], i64) = (&[0xFB, 0x0D], 4_186_800);
/// The unit of the fixed structure, too.
const KILOWATT_HOURS: usize = 1;

/// What a meter's telegrams look like.
#[derive(Debug, Clone, Copy)]
pub struct Shape {
    energy_vif: &'static [u8],
    energy_joule: i64,
    telegrams: u8,
    is_fixed: bool,
    announces_for_ever: bool,
    cooling: Cooling,
    has_energy: bool,
}

/// What goes into the telegrams of one answer.
#[derive(Debug)]
pub struct Content<'a> {
    /// The primary address they come from.
    pub from: u8,
    /// Who says it.
    pub identity: &'a Identity,
    /// The access number of the first.
    pub access: u8,
    /// What is measured.
    pub values: &'a Values,
    /// What the clock shows.
    pub clock: Civil,
}

impl Shape {
    /// Where the options leave the unit of energy open, `kind` chooses it.
    pub fn new(options: &MbusOptions, fault: &Fault, kind: u8) -> Self {
        let (energy_vif, energy_joule) = match options {
            MbusOptions { fixed: true, .. } | MbusOptions { kilowatt_hours: true, .. } => energy(KILOWATT_HOURS),
            MbusOptions { calories: true, .. } => MEGACALORIES,
            _ => energy(usize::from(kind) % ENERGY_UNITS.len()),
        };
        Self {
            energy_vif,
            energy_joule,
            telegrams: options.telegrams.max(1),
            is_fixed: options.fixed,
            announces_for_ever: fault.repeats_last,
            cooling: options.cooling,
            has_energy: !fault.no_main_register,
        }
    }

    /// What such a meter shows of a `sample`. A combined meter has cooled a third of what it has heated.
    pub fn shown(&self, sample: &Values) -> Values {
        let energy = sample.energy_joule.filter(|_| self.has_energy);
        let (energy_joule, cooling_energy_joule) = match self.cooling {
            Cooling::None => (energy, None),
            Cooling::Medium => (None, energy),
            _ => (energy, energy.map(|joule| joule / self.energy_joule / 3 * self.energy_joule)),
        };
        Values { energy_joule, cooling_energy_joule, ..sample.clone() }
    }

    /// Steps of 1 L, 1 W, 1 L/h, 0.01 °C, 1 h.
    pub fn resolution(&self) -> Resolution {
        Resolution { energy: self.energy_joule, volume: 1000, power: 1000, flow: 1000, temperature: 10, time: 3600 }
    }

    /// The telegrams of one answer, in order.
    pub fn telegrams(&self, content: &Content<'_>) -> Vec<Reply> {
        if self.is_fixed {
            return vec![fixed(content)];
        }
        let count = self.telegrams;
        (0..count).map(|number| self.telegram(content, number, number + 1 == count)).collect()
    }

    fn telegram(&self, content: &Content<'_>, number: u8, is_last: bool) -> Reply {
        let mut data = content.identity.header().to_vec();
        data.extend([content.access.wrapping_add(number), 0, 0, 0]);
        let (mut said, mut tells_time) = (Values::default(), false);
        if number == 0 {
            self.put_indexes(&mut data, content.values, &mut said);
        }
        if number == 1 || self.telegrams == 1 {
            put_moment(&mut data, content, &mut said);
            tells_time = true;
        }
        if number > 1 {
            self.put_months(&mut data, content.values, number);
        }
        if !is_last || self.announces_for_ever {
            data.push(MORE);
        }
        let frame = Frame::Long { control: control::RSP_UD, address: content.from, ci: ci::LONG_HEADER, data };
        let (kind, values) =
            if is_last { (AnswerKind::Reading, content.values.clone()) } else { (AnswerKind::Part, said) };
        let meter_time = (tells_time || is_last).then(|| content.clock.to_string());
        Reply { kind, meter_time, ..Reply::reading(Dialect::Mbus, frame.encode(), values) }
    }

    fn put_indexes(&self, data: &mut Vec<u8>, values: &Values, said: &mut Values) {
        let step = self.resolution();
        let extended = |vife: u8| self.energy_vif.iter().map(|byte| byte | 0x80).chain([vife]).collect::<Vec<_>>();
        let plain = || self.energy_vif.to_vec();
        let (heat_vif, cooling_dif, cooling_vif): (_, &[u8], _) = match self.cooling {
            Cooling::None | Cooling::Medium => (plain(), &[0x04], plain()),
            Cooling::Backward => (extended(0x3B), &[0x04], extended(0x3C)),
            Cooling::Tariff => (plain(), &[0x84, 0x10], plain()),
            Cooling::Subunit => (plain(), &[0x84, 0x40], plain()),
        };
        if values.energy_joule.is_some() {
            put32(data, &[0x04], &heat_vif, values.energy_joule, step.energy);
        }
        if values.cooling_energy_joule.is_some() {
            put32(data, cooling_dif, &cooling_vif, values.cooling_energy_joule, step.energy);
        }
        put32(data, &[0x04], &[0x13], values.volume_millilitre, step.volume);
        put32(data, &[0x04], &[0x2B], values.power_milliwatt, step.power);
        (said.energy_joule, said.cooling_energy_joule) = (values.energy_joule, values.cooling_energy_joule);
        said.volume_millilitre = values.volume_millilitre;
        said.power_milliwatt = values.power_milliwatt;
    }

    /// Two of the earlier months, under storage numbers from 1 on.
    fn put_months(&self, data: &mut Vec<u8>, values: &Values, number: u8) {
        let step = self.resolution();
        for storage in [number * 2 - 3, number * 2 - 2] {
            let dif = [0x84 | (storage & 1) << 6, storage >> 1];
            let earlier = |value: Option<i64>, step: i64| {
                value.map(|value| (value - i64::from(storage) * MONTH_STEPS * step).max(0))
            };
            put32(
                data,
                &dif,
                self.energy_vif,
                earlier(values.energy_joule.or(values.cooling_energy_joule), step.energy),
                step.energy,
            );
            put32(data, &dif, &[0x13], earlier(values.volume_millilitre, step.volume), step.volume);
        }
    }
}

fn energy(place: usize) -> (&'static [u8], i64) {
    ENERGY_UNITS.get(place).copied().unwrap_or((&[0x03], 3_600))
}

fn put_moment(data: &mut Vec<u8>, content: &Content<'_>, said: &mut Values) {
    let values = content.values;
    put32(data, &[0x04], &[0x3B], values.flow_millilitre_per_hour, 1000);
    put32(data, &[0x04], &[0x26], values.operating_seconds, 3600);
    put16(data, 0x59, values.supply_milli_celsius);
    put16(data, 0x5D, values.return_milli_celsius);
    put16(data, 0x61, values.difference_millikelvin);
    data.extend([0x0C, 0x78]);
    data.extend(content.identity.fabrication());
    data.extend([0x04, 0x6D]);
    data.extend(type_f(content.clock));
    if let Some(state) = values.valve {
        data.extend(VALVE_RECORD);
        data.push(valve_code(state));
    }
    *said = Values {
        energy_joule: said.energy_joule,
        cooling_energy_joule: said.cooling_energy_joule,
        volume_millilitre: said.volume_millilitre,
        power_milliwatt: said.power_milliwatt,
        ..values.clone()
    };
}

fn put32(data: &mut Vec<u8>, dif: &[u8], vif: &[u8], value: Option<i64>, step: i64) {
    let steps = i32::try_from(value.unwrap_or(0) / step).unwrap_or(i32::MAX);
    data.extend(dif);
    data.extend(vif);
    data.extend(steps.to_le_bytes());
}

fn put16(data: &mut Vec<u8>, vif: u8, milli: Option<i64>) {
    let steps = i16::try_from(milli.unwrap_or(0) / 10).unwrap_or(i16::MAX);
    data.extend([0x02, vif]);
    data.extend(steps.to_le_bytes());
}

/// The fixed structure (EN 13757-3 annex): the medium stands in the high bits of the units.
fn fixed(content: &Content<'_>) -> Reply {
    let [first, second] = FIXED_UNITS;
    let medium = content.identity.medium();
    let values = Values {
        energy_joule: content.values.energy_joule,
        volume_millilitre: content.values.volume_millilitre,
        ..Values::default()
    };
    let mut data: Vec<u8> = content.identity.header().into_iter().take(4).collect();
    data.extend([content.access, 0, first | medium << 6, second | medium >> 2 << 6]);
    for (value, step) in [(values.energy_joule, 3_600_000), (values.volume_millilitre, 1000)] {
        let steps = u64::try_from(value.unwrap_or(0) / step).unwrap_or(0);
        data.extend(bcd_encode(steps, 4).unwrap_or_else(|| vec![0xFF; 4]));
    }
    let frame = Frame::Long { control: control::RSP_UD, address: content.from, ci: ci::FIXED, data };
    Reply::reading(Dialect::Mbus, frame.encode(), values)
}

fn valve_code(state: ValveIs) -> u8 {
    match state {
        ValveIs::Closed => 0,
        ValveIs::Open => 1,
        ValveIs::Fault => 2,
        ValveIs::Moving => 3,
    }
}

/// Date and time of type F (EN 13757-3 annex A), with the hundred-year bits of 20xx.
fn type_f(time: Civil) -> [u8; 4] {
    let year = (time.year % 100) as u8;
    [time.minute, 0x20 | time.hour, (year & 7) << 5 | time.day, (year >> 3) << 4 | time.month]
}

/// The time in the four bytes of type F, years from 2000 on.
pub fn from_type_f(bytes: [u8; 4]) -> Civil {
    let [minute, hour, day, month] = bytes;
    let year = i64::from(day >> 5 | month >> 4 << 3);
    let (minute, hour, day, month) = (minute & 0x3F, hour & 0x1F, day & 0x1F, month & 0xF);
    Civil { year: 2000 + year, month, day, hour, minute, second: 0 }
}

/// "CHS" in the 15-bit letters of EN 13757-3 clause 5.6.
const MANUFACTURER: u16 = 0x0D13;
const VERSION: u8 = 1;
/// Heat, sensor in the return pipe.
const MEDIUM: u8 = 0x04;
/// Cooling, sensor in the return pipe.
const COOLING_MEDIUM: u8 = 0x0A;
const COMBINED_MEDIUM: u8 = 0x0D;
/// DIF and VIF of a fabrication number.
const FABRICATION: [u8; 2] = [0x0C, 0x78];

/// Who a slave is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Identity {
    id: u32,
    manufacturer: u16,
    version: u8,
    medium: u8,
    fabrication: u32,
}

impl Identity {
    /// The identity of a secondary address; of a primary one, the configured, or made up from `seed`.
    pub fn new(address: Address, options: &MbusOptions, seed: u64) -> Self {
        let digits = |text: &str| u32::from_str_radix(text, 16).ok();
        let made_up = digits(&format!("{:08}", seed % 100_000_000)).unwrap_or_default();
        let configured = Address::parse(metering_model::meter::Dialect::Mbus, &options.secondary).ok();
        let own_medium = match options.cooling {
            Cooling::None => MEDIUM,
            Cooling::Medium => COOLING_MEDIUM,
            Cooling::Backward | Cooling::Tariff | Cooling::Subunit => COMBINED_MEDIUM,
        };
        let (id, manufacturer, version, medium) = match configured.unwrap_or(address) {
            address @ Address::MbusSecondary { id, .. } if address.has_wildcards() => {
                (id, MANUFACTURER, VERSION, own_medium)
            }
            Address::MbusSecondary { id, manufacturer, version, medium } => (id, manufacturer, version, medium),
            _ => (made_up, MANUFACTURER, VERSION, own_medium),
        };
        Self { id, manufacturer, version, medium, fabrication: digits(&options.fabrication).unwrap_or(id) }
    }

    pub const fn address(&self) -> Address {
        let Self { id, manufacturer, version, medium, .. } = *self;
        Address::MbusSecondary { id, manufacturer, version, medium }
    }

    /// The long header up to the medium.
    pub fn header(&self) -> [u8; 8] {
        let [i0, i1, i2, i3] = self.id.to_le_bytes();
        let [m0, m1] = self.manufacturer.to_le_bytes();
        [i0, i1, i2, i3, m0, m1, self.version, self.medium]
    }

    /// The medium.
    pub fn medium(&self) -> u8 {
        self.medium
    }

    /// The fabrication number, as it is sent.
    pub fn fabrication(&self) -> [u8; 4] {
        self.fabrication.to_le_bytes()
    }

    /// Whether the data of a selecting frame mean this slave.
    pub fn is_meant(&self, selection: &[u8]) -> bool {
        let Some((asked, rest)) = selection.split_first_chunk::<8>() else { return false };
        let own = self.header();
        let (id, others) = asked.split_at(4);
        let is_id = id.iter().zip(own).all(|(asked, own)| fits(*asked, own));
        let is_rest = match others {
            [0xFF, 0xFF, version, medium] => is_any_or(*version, self.version) && is_any_or(*medium, self.medium),
            [m0, m1, version, medium] => {
                u16::from_le_bytes([*m0, *m1]) == self.manufacturer
                    && is_any_or(*version, self.version)
                    && is_any_or(*medium, self.medium)
            }
            _ => false,
        };
        let is_number = match rest.strip_prefix(&FABRICATION) {
            Some(number) => number.len() == 4 && number.iter().zip(self.fabrication()).all(|(a, own)| fits(*a, own)),
            None => rest.is_empty(),
        };
        is_id && is_rest && is_number
    }
}

/// Whether both digits of a byte are the asked ones, or any.
fn fits(asked: u8, own: u8) -> bool {
    [4, 0].iter().all(|shift| asked >> shift & 0xF == 0xF || asked >> shift & 0xF == own >> shift & 0xF)
}

fn is_any_or(asked: u8, own: u8) -> bool {
    asked == 0xFF || asked == own
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_fields_and_the_fabrication_number_may_be_left_open() {
        let address = Address::parse(metering_model::meter::Dialect::Mbus, "123456782C2D0104").expect("an address");
        let options = MbusOptions { fabrication: "87654321".to_owned(), ..MbusOptions::default() };
        let slave = Identity::new(address, &options, 0);
        for meant in [
            &[0x78, 0x56, 0x34, 0x12, 0x2D, 0x2C, 0x01, 0x04][..],
            &[0xF8, 0xFF, 0xFF, 0x1F, 0xFF, 0xFF, 0xFF, 0xFF],
            &[0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x04, 0x0C, 0x78, 0x21, 0x43, 0x65, 0x8F],
        ] {
            assert!(slave.is_meant(meant), "{meant:02X?}");
        }
        for other in [
            &[0x79, 0x56, 0x34, 0x12, 0x2D, 0x2C, 0x01, 0x04][..],
            &[0xFF, 0xFF, 0xFF, 0xFF, 0x2E, 0x2C, 0xFF, 0xFF],
            &[0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x02, 0xFF],
            &[0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x0C, 0x78, 0x21, 0x43, 0x65, 0xF6],
            &[0xFF, 0xFF, 0xFF],
        ] {
            assert!(!slave.is_meant(other), "{other:02X?}");
        }
    }
}
