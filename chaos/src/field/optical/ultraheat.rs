//! A Landis+Gyr UH50, which speaks EN 61107 in mode B: it names itself at 300 bit/s, and then sends its data at 2400.

use metering_model::meter::Dialect;

use crate::clock::Stamp;
use crate::field::config::OpticalOptions;
use crate::field::instrument::Instrument;
use crate::field::physics::Resolution;
use crate::field::reply::{Opening, Outcome, Reply};
use crate::ledger::Values;

pub(super) const REQUEST: &[u8] = b"/?!\r\n";
const IDENTIFICATION: Opening = Opening { bytes: b"/LUGCUH50\r\n", baud: 300 };
const DATA_BAUD: u32 = 2_400;
/// It hears a request only behind so many zeros.
const WAKE_UP_ZEROS: usize = 40;

/// One meter.
#[derive(Debug)]
pub struct Ultraheat {
    serial_number: u32,
    options: OpticalOptions,
    /// The zeros that it has heard since the last request.
    zeros: usize,
}

impl Ultraheat {
    pub const fn new(serial_number: u32, options: OpticalOptions) -> Self {
        Self { serial_number, options, zeros: 0 }
    }

    pub const fn serial_number(&self) -> u32 {
        self.serial_number
    }

    /// The steps in which it counts.
    pub const fn resolution(&self) -> Resolution {
        super::resolution(self.options.gigajoules)
    }

    /// Looks for its wake-up sequence in what is on the line.
    pub fn hear(&mut self, bytes: &[u8]) {
        self.zeros += bytes.iter().filter(|byte| **byte == 0).count();
    }

    /// What it says to the request at the end of `bytes`; `None` where it understands none, or sleeps.
    pub fn handle(&mut self, bytes: &[u8], instrument: &mut Instrument, now: Stamp) -> Option<Outcome> {
        if std::mem::take(&mut self.zeros) < WAKE_UP_ZEROS || !bytes.ends_with(REQUEST) {
            return None;
        }
        let Values { energy_joule, volume_millilitre, operating_seconds, .. } = instrument.sample(now);
        let said = Values { energy_joule, volume_millilitre, on_seconds: operating_seconds, ..Values::default() };
        let clock = instrument.clock(now).to_string();
        let checked = self.data(&said, &clock.replace('T', "&")) + "!\r\n\x03";
        let check = checked.bytes().fold(0, |check, byte| check ^ byte);
        let reply = Reply::reading(Dialect::En61107, [b"\x02", checked.as_bytes(), &[check]].concat(), said);
        let reply = Reply { opening: Some(IDENTIFICATION), baud: Some(DATA_BAUD), meter_time: Some(clock), ..reply };
        Some(Outcome::with("read", reply))
    }

    fn data(&self, values: &Values, clock: &str) -> String {
        let step = self.resolution();
        let energy = values.energy_joule.unwrap_or_default() / step.energy;
        let energy = format!("{:04}.{:03}", energy / 1000, energy % 1000);
        let unit = if self.options.gigajoules { "GJ" } else { "MWh" };
        let volume = values.volume_millilitre.unwrap_or_default() / step.volume;
        let volume = format!("{:05}.{:02}", volume / 100, volume % 100);
        let hours = values.on_seconds.unwrap_or_default() / step.time;
        let number = self.serial_number;
        let error = self.options.error;
        format!(
            "6.8({energy}*{unit})6.26({volume}*m3)9.21({number:08})\r\n\
             6.26*01(00001.00*m3)6.8*01(0001.000*{unit})\r\n\
             F({error})9.20({number:08})6.35(60*m)\r\n\
             6.6(0042.0*kW)6.33(001.500*m3ph)9.4(065.0*C&057.0*C)\r\n\
             6.31({hours:07}*h)6.32(0000000*h)6.8.1()6.8.2()\r\n\
             6.36(01-01&00:00)9.36({clock})0.0({number:08})\r\n"
        )
    }
}
