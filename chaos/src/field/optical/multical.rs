//! A Kamstrup MULTICAL, which speaks KMP. It has the info code of the older models, and no cooling energy.

use metering_model::meter::Dialect;

use crate::clock::Stamp;
use crate::field::config::OpticalOptions;
use crate::field::instrument::Instrument;
use crate::field::physics::Resolution;
use crate::field::reply::{Outcome, Reply};
use crate::ledger::Values;

const USUAL_BAUD: u32 = 1_200;
const ADDRESS: u8 = 0x3F;
const GET_SERIAL_NO: u8 = 0x02;
const GET_REGISTER: u8 = 0x10;
const REGISTERS_MAX: u8 = 8;

/// One meter.
#[derive(Debug)]
pub struct Multical {
    serial_number: u32,
    options: OpticalOptions,
}

impl Multical {
    pub const fn new(serial_number: u32, options: OpticalOptions) -> Self {
        Self { serial_number, options }
    }

    pub const fn serial_number(&self) -> u32 {
        self.serial_number
    }

    /// The steps in which it counts.
    pub const fn resolution(&self) -> Resolution {
        super::resolution(self.options.gigajoules)
    }

    /// What it says to the request at the end of `bytes`; `None` where it understands none.
    pub fn handle(&self, bytes: &[u8], instrument: &mut Instrument, now: Stamp) -> Option<Outcome> {
        let (kind, reply) = match request_in(bytes)?.as_slice() {
            [ADDRESS, GET_SERIAL_NO] => {
                ("other", Reply::acknowledge(Dialect::Kmp, frame(GET_SERIAL_NO, &self.serial_number.to_be_bytes())))
            }
            [ADDRESS, GET_REGISTER, count @ 1..=REGISTERS_MAX, ids @ ..] if ids.len() == 2 * usize::from(*count) => {
                ("read", self.registers(ids, instrument, now))
            }
            _ => return None,
        };
        Some(Outcome::with(kind, Reply { baud: Some(self.options.baud.unwrap_or(USUAL_BAUD)), ..reply }))
    }

    fn registers(&self, ids: &[u8], instrument: &mut Instrument, now: Stamp) -> Reply {
        let shown = instrument.sample(now);
        let clock = instrument.clock(now);
        let step = self.resolution();
        let mut said = Values::default();
        let steps = |said: &mut Option<i64>, shown: Option<i64>, step: i64| {
            *said = shown;
            shown.unwrap_or_default() / step
        };
        let pairs = |high: i64, middle: u8, low: u8| high * 10_000 + i64::from(middle) * 100 + i64::from(low);
        let energy_unit = if self.options.gigajoules { 8 } else { 3 };
        let mut data = Vec::new();
        for id in ids.as_chunks::<2>().0 {
            let (unit, decimals, value) = match u16::from_be_bytes(*id) {
                60 => (energy_unit, 3, steps(&mut said.energy_joule, shown.energy_joule, step.energy)),
                68 => (40, 2, steps(&mut said.volume_millilitre, shown.volume_millilitre, step.volume)),
                74 => (41, 0, steps(&mut said.flow_millilitre_per_hour, shown.flow_millilitre_per_hour, step.flow)),
                80 => (22, 1, steps(&mut said.power_milliwatt, shown.power_milliwatt, step.power)),
                86 => (37, 2, steps(&mut said.supply_milli_celsius, shown.supply_milli_celsius, step.temperature)),
                87 => (37, 2, steps(&mut said.return_milli_celsius, shown.return_milli_celsius, step.temperature)),
                89 => (38, 2, steps(&mut said.difference_millikelvin, shown.difference_millikelvin, step.temperature)),
                99 => (51, 0, self.options.error.into()),
                1001 => (51, 0, self.serial_number.into()),
                1002 => (47, 0, pairs(clock.hour.into(), clock.minute, clock.second)),
                1003 => (48, 0, pairs(clock.year % 100, clock.month, clock.day)),
                1004 => (46, 0, steps(&mut said.on_seconds, shown.operating_seconds, step.time)),
                _ => continue,
            };
            let signs = if value < 0 { 0x80 } else { 0 } | if decimals > 0 { 0x40 } else { 0 };
            data.extend(id);
            data.extend([unit, 4, signs | decimals]);
            data.extend((value.unsigned_abs() as u32).to_be_bytes());
        }
        Reply::reading(Dialect::Kmp, frame(GET_REGISTER, &data), said)
    }
}

/// Address, command and data of the sound request that `bytes` end with.
pub(super) fn request_in(bytes: &[u8]) -> Option<Vec<u8>> {
    let start = bytes.iter().rposition(|byte| *byte == 0x80)?;
    let mut stuffed = bytes.get(start + 1..)?.strip_suffix(&[0x0D])?.iter();
    let mut body = Vec::new();
    while let Some(byte) = stuffed.next() {
        body.push(if *byte == 0x1B { stuffed.next()? ^ 0xFF } else { *byte });
    }
    let (request, sent) = body.split_last_chunk::<2>()?;
    (!request.is_empty() && *sent == crc(request)).then(|| request.to_vec())
}

fn frame(command: u8, data: &[u8]) -> Vec<u8> {
    let body = [&[ADDRESS, command], data].concat();
    let stuffed = body.iter().copied().chain(crc(&body)).flat_map(|byte| match byte {
        0x06 | 0x0D | 0x1B | 0x40 | 0x80 => vec![0x1B, byte ^ 0xFF],
        _ => vec![byte],
    });
    [0x40].into_iter().chain(stuffed).chain([0x0D]).collect()
}

/// The remainder of the bytes and two zeros, divided by x^16 + x^12 + x^5 + 1.
fn crc(bytes: &[u8]) -> [u8; 2] {
    let bits = bytes.iter().chain(&[0, 0]).flat_map(|byte| (0..8).rev().map(move |place| u32::from(byte >> place & 1)));
    let divided = |rest: u32, bit| (rest << 1 | bit) ^ if rest & 0x8000 == 0 { 0 } else { 0x1_1021 };
    (bits.fold(0, divided) as u16).to_be_bytes()
}
