//! A meter: what it measures, its valve, its faults, and the language it says it in.
//!
//! No two readings are alike, except where a master asks for the same telegram again. Moments are arguments.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use meter_protocols::mbus;
use meter_protocols::modbus::mbap;
use metering_model::meter::{Address, Dialect};

use super::calendar::Civil;
use super::cjt188::Cjt188Slave;
use super::config::{Config, Fault, MeterConfig};
use super::faults;
use super::gauge::Gauge;
use super::instrument::{Instrument, Source, Valve};
use super::mbus::MbusSlave;
use super::modbus::ModbusSlave;
use super::modbus::map::Map;
use super::optical::{Multical, Ultraheat};
use super::physics::{Physics, Resolution};
use super::reply::{Outcome, Reply};
use super::request_scanner::{Dialects, Frame};
use crate::clock::Stamp;
use crate::ledger::AnswerKind;
use crate::random::mix;

/// A sleeping meter wakes after so many bytes 55h in a row, and listens for so long.
const WAKE_UP_BYTES: usize = 100;
const AWAKE_FOR: Duration = Duration::from_secs(3);

/// One meter.
#[derive(Debug)]
pub struct Meter {
    name: String,
    fault: Fault,
    /// In place of `fault`, for its replies.
    disturbance: Option<Fault>,
    instrument: Instrument,
    slave: Slave,
    /// Answers with values so far.
    answers: u64,
    sleeps: bool,
}

#[derive(Debug)]
enum Slave {
    Mbus(Box<MbusSlave>),
    Cjt188(Cjt188Slave),
    Modbus(Box<ModbusSlave>),
    Multical(Multical),
    Ultraheat(Ultraheat),
}

impl Meter {
    /// A meter as the config has it.
    pub fn new(config: &Config, meter: &MeterConfig) -> Result<Self> {
        let MeterConfig { name, fault, .. } = meter;
        let seed = name.bytes().fold(config.seed, |seed, byte| mix(seed ^ u64::from(byte)));
        let address = meter.parsed_address()?;
        let serial_number = address.optical_serial_number().unwrap_or(60_000_000 + (seed % 10_000_000) as u32);
        let slave = match address {
            Address::Kmp(_) => Slave::Multical(Multical::new(serial_number, meter.optical)),
            Address::En61107(_) => Slave::Ultraheat(Ultraheat::new(serial_number, meter.optical)),
            Address::Cjt188(address) => Slave::Cjt188(Cjt188Slave::new(address, meter.cjt188)),
            Address::ModbusUnit(unit) => {
                let map =
                    Map::named(&meter.profile).with_context(|| format!("meter {name}: profile {}", meter.profile))?;
                Slave::Modbus(Box::new(ModbusSlave::new(unit, map)))
            }
            address => Slave::Mbus(Box::new(MbusSlave::new(address, &meter.mbus, *fault, seed))),
        };
        let resolution = slave.resolution();
        let source = match &meter.load {
            Some(load) => Source::Gauge(Gauge::new(Arc::clone(load), resolution)),
            None => Source::Physics(Physics::new(seed, resolution)),
        };
        let instrument = Instrument::new(source, resolution, valve(config, meter));
        let instrument = instrument.with_faults(fault.clock_off_s, fault.steps_back_every);
        Ok(Self {
            name: name.clone(),
            fault: *fault,
            disturbance: None,
            instrument,
            slave,
            answers: 0,
            sleeps: meter.mbus.sleeps,
        })
    }

    /// The serial number in its answers, as hearth writes it; none for Modbus.
    pub fn identity(&self) -> Option<Address> {
        match &self.slave {
            Slave::Mbus(slave) => Some(slave.secondary_address()),
            Slave::Cjt188(slave) => Some(slave.address()),
            Slave::Modbus(_) => None,
            Slave::Multical(slave) => Some(Address::Kmp(slave.serial_number())),
            Slave::Ultraheat(slave) => Some(Address::En61107(slave.serial_number())),
        }
    }

    /// The steps in which it counts.
    pub fn resolution(&self) -> Resolution {
        self.slave.resolution()
    }

    fn handle(&mut self, frame: &Frame, now: Stamp) -> Option<Outcome> {
        let outcome = match (&mut self.slave, frame) {
            (Slave::Mbus(slave), Frame::Mbus(frame)) => slave.handle(frame, &mut self.instrument, now),
            (Slave::Cjt188(slave), Frame::Cjt188(frame)) => slave.handle(frame, &mut self.instrument, now),
            (Slave::Modbus(slave), Frame::ModbusRtu(frame)) => slave.handle_rtu(frame, &mut self.instrument, now),
            (Slave::Modbus(slave), Frame::ModbusTcp(frame)) => {
                let transaction =
                    if self.fault.swaps_transaction { frame.transaction.swap_bytes() } else { frame.transaction };
                slave.handle_tcp(&mbap::Frame { transaction, ..frame.clone() }, &mut self.instrument, now)
            }
            (Slave::Multical(slave), Frame::Optical(bytes)) => slave.handle(bytes, &mut self.instrument, now),
            (Slave::Ultraheat(slave), Frame::Optical(bytes)) => slave.handle(bytes, &mut self.instrument, now),
            _ => None,
        }?;
        let reply = outcome.reply.and_then(|reply| self.with_faults(reply));
        Some(Outcome { meter: Some(self.name.clone()), reply, ..outcome })
    }

    /// The reply with the faults this meter has; none where it is silent.
    fn with_faults(&mut self, reply: Reply) -> Option<Reply> {
        let fault = self.disturbance.unwrap_or(self.fault);
        let Fault { silent, late_ms, late_every, duplicate_every, noise, stuck_ack, .. } = fault;
        let mut reply =
            if stuck_ack { Reply::acknowledge(Dialect::Mbus, mbus::frame::Frame::Ack.encode()) } else { reply };
        if reply.kind != AnswerKind::Acknowledge {
            self.answers += 1;
            if let Some(fault) = faults::fault_of(&fault, self.answers) {
                faults::apply(fault, &mut reply);
            }
            if faults::is_due(duplicate_every, self.answers) {
                reply.bytes = reply.bytes.repeat(2);
            }
        }
        let is_late =
            late_every == 0 || reply.kind != AnswerKind::Acknowledge && faults::is_due(late_every, self.answers);
        (reply.delay, reply.noise) = (Duration::from_millis(if is_late { late_ms } else { 0 }), noise);
        (!silent).then_some(reply)
    }
}

fn valve(config: &Config, meter: &MeterConfig) -> Option<Valve> {
    let travel = match meter.fault.slow_valve_ms {
        0 => config.valve_travel(),
        slow => Duration::from_millis(slow),
    };
    let valve = meter.valve.then(|| if meter.is_closed() { Valve::open(travel).closed() } else { Valve::open(travel) });
    if meter.fault.jammed_valve { valve.map(Valve::jammed) } else { valve }
}

impl Slave {
    fn resolution(&self) -> Resolution {
        match self {
            Self::Mbus(slave) => slave.resolution(),
            Self::Cjt188(slave) => slave.resolution(),
            Self::Modbus(slave) => slave.resolution(),
            Self::Multical(slave) => slave.resolution(),
            Self::Ultraheat(slave) => slave.resolution(),
        }
    }
}

/// All meters of a line.
#[derive(Debug, Default)]
pub struct LineMeters {
    meters: Vec<Meter>,
    modbus_tcp: bool,
    /// The bytes 55h that came last in a row.
    wake_up_bytes: usize,
    woken_at: Option<Stamp>,
}

impl LineMeters {
    /// These meters; those of Modbus are asked in frames of TCP, or of the serial line.
    pub fn new(meters: Vec<Meter>, modbus_tcp: bool) -> Self {
        Self { meters, modbus_tcp, wake_up_bytes: 0, woken_at: None }
    }

    /// The dialects they speak.
    pub fn dialects(&self) -> Dialects {
        let any = |wanted: fn(&Slave) -> bool| self.meters.iter().any(|meter| wanted(&meter.slave));
        let modbus = any(|slave| matches!(slave, Slave::Modbus(_)));
        Dialects {
            mbus: any(|slave| matches!(slave, Slave::Mbus(_))),
            cjt188: any(|slave| matches!(slave, Slave::Cjt188(_))),
            modbus_rtu: modbus && !self.modbus_tcp,
            modbus_tcp: modbus && self.modbus_tcp,
            optical: any(|slave| matches!(slave, Slave::Multical(_) | Slave::Ultraheat(_))),
        }
    }

    /// Has all meters handle a request; what those do whom it concerns.
    pub fn handle(&mut self, frame: &Frame, now: Stamp) -> Vec<Outcome> {
        let are_awake = self.woken_at.is_some_and(|woken| now <= woken.after(AWAKE_FOR));
        let listening = self.meters.iter_mut().filter(|meter| are_awake || !meter.sleeps);
        listening.filter_map(|meter| meter.handle(frame, now)).collect()
    }

    /// Looks for a wake-up sequence in what is on the line.
    pub fn hear(&mut self, bytes: &[u8], now: Stamp) {
        for meter in &mut self.meters {
            if let Slave::Ultraheat(slave) = &mut meter.slave {
                slave.hear(bytes);
            }
        }
        for byte in bytes {
            self.wake_up_bytes = if *byte == 0x55 { self.wake_up_bytes + 1 } else { 0 };
            if self.wake_up_bytes >= WAKE_UP_BYTES {
                self.woken_at = Some(now);
            }
        }
    }

    /// The current data of all CJ/T 188 meters, whatever faults they have toward a master.
    pub fn unasked(&mut self, now: Stamp) -> Vec<Reply> {
        let data = |meter: &mut Meter| match &meter.slave {
            Slave::Cjt188(slave) => slave.unasked(&mut meter.instrument, now),
            Slave::Mbus(_) | Slave::Modbus(_) | Slave::Multical(_) | Slave::Ultraheat(_) => None,
        };
        self.meters.iter_mut().filter_map(data).collect()
    }

    pub(super) fn disturb(&mut self, fault: Option<Fault>) {
        self.meters.iter_mut().for_each(|meter| meter.disturbance = fault);
    }

    pub(super) fn energy_at(&self, meter: &str, then: Stamp) -> Option<i64> {
        Some(self.meters.iter().find(|one| one.name == meter)?.instrument.indexes(Civil::of(then)).0)
    }

    /// The valve of a meter.
    pub fn valve(&self, meter: &str) -> Option<&Valve> {
        self.meters.iter().find(|one| one.name == meter)?.instrument.valve.as_ref()
    }
}
