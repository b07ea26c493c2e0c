//! What a line of a field is made of: what carries it, how fast, its meters. Meters that are only counted are made up here.

use std::collections::HashSet;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use meter_protocols::optical::UNNAMED_BAUD;
use metering_model::meter::Dialect;
use serde::Deserialize;

use super::line_kind::LineKind;
use super::meter::{Fault, MeterConfig, check_fault};
use super::unit::UnitConfig;
use crate::field::line_timing::LineTiming;
use crate::field::modbus::map;

/// The fastest line a gateway offers, bit/s.
pub const MAX_BAUD: u32 = 115_200;
/// The slowest line of the standards, bit/s.
pub const MIN_BAUD: u32 = 300;
/// What hearth is told of a line without a speed, bit/s.
const TOLD_BAUD: u32 = 9600;

/// One line.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LineConfig {
    /// Its name.
    pub name: String,
    /// What carries it.
    #[serde(default)]
    pub kind: LineKind,
    /// TCP or UDP port; 0 takes a free one.
    #[serde(default)]
    pub port: u16,
    /// Line speed, bit/s; 0 is no speed at all: bytes take no time, and hearth is told 9600.
    #[serde(default = "baud")]
    pub baud: u32,
    /// Whether bytes take their time.
    #[serde(default = "yes")]
    pub throttle: bool,
    /// Whether requests come back before the answer, as some level converters do.
    #[serde(default)]
    pub echo: bool,
    /// The unit that calls; only of `dialin`.
    #[serde(default)]
    pub unit: Option<UnitConfig>,
    /// Dialect of the generated meters.
    #[serde(default)]
    pub dialect: Mix,
    /// How many meters to generate.
    #[serde(default)]
    pub meters: u32,
    /// What is wrong with every meter that has no fault of its own.
    #[serde(default)]
    pub fault: Fault,
    /// Meters named one by one; generated ones are appended here.
    #[serde(default, rename = "meter")]
    pub named: Vec<MeterConfig>,
}

impl Default for LineConfig {
    fn default() -> Self {
        Self {
            name: String::new(),
            kind: LineKind::default(),
            port: 0,
            baud: baud(),
            throttle: yes(),
            echo: false,
            unit: None,
            dialect: Mix::default(),
            meters: 0,
            fault: Fault::default(),
            named: Vec::new(),
        }
    }
}

fn baud() -> u32 {
    9600
}
fn yes() -> bool {
    true
}

impl LineConfig {
    /// Line speed as hearth is told it, bit/s. Meters behind an optical head have their own.
    pub fn told_baud(&self) -> u32 {
        let is_optical = self.named.iter().any(|meter| Dialect::optical(&meter.dialect).is_some());
        match self.baud {
            _ if is_optical => UNNAMED_BAUD,
            0 => TOLD_BAUD,
            baud => baud,
        }
    }

    /// Returns how long bytes and pauses take on it; `extra` is added to the time for an answer.
    pub fn timing(&self, extra: Duration) -> LineTiming {
        let told = LineTiming::new(self.told_baud(), extra);
        if self.throttle && self.baud > 0 { told } else { told.unthrottled() }
    }

    /// Meters without a fault of their own take the line's.
    pub(super) fn spread_fault(&mut self) {
        for meter in &mut self.named {
            if meter.fault == Fault::default() {
                meter.fault = self.fault;
            }
        }
    }

    pub(super) fn check(&self) -> Result<()> {
        let Self { name, baud, .. } = self;
        let is_speed = *baud == 0 || (MIN_BAUD..=MAX_BAUD).contains(baud);
        ensure!(is_speed, "line {name}: baud {baud} is no speed: use {MIN_BAUD} to {MAX_BAUD}, or 0 for none");
        self.check_unit()?;
        for meter in &self.named {
            let is_modbus = meter.dialect == "modbus";
            ensure!(
                is_modbus || self.kind != LineKind::ModbusTcp,
                "line {name}: meter {} of dialect {:?} on a modbus-tcp line: use modbus",
                meter.name,
                meter.dialect
            );
            meter.check()?;
            check_fault(meter, self.kind)?;
        }
        self.check_addresses()
    }

    fn check_unit(&self) -> Result<()> {
        let name = &self.name;
        match (self.kind, &self.unit) {
            (LineKind::DialIn, Some(unit)) => unit.check(name),
            (LineKind::DialIn, None) => bail!("line {name}: kind dialin without a unit: add [line.unit]"),
            (_, Some(_)) => bail!("line {name}: a unit is only for kind dialin: leave it out"),
            (_, None) => Ok(()),
        }?;
        ensure!(
            !matches!(self.kind, LineKind::Serial | LineKind::DialIn) || self.port == 0,
            "line {name}: port {} is only for kinds tcp, rfc2217, udp and modbus-tcp: leave it out",
            self.port
        );
        Ok(())
    }

    fn check_addresses(&self) -> Result<()> {
        let name = &self.name;
        let mut addresses = HashSet::new();
        for meter in &self.named {
            for address in meter.addresses()? {
                let is_new = addresses.insert(address) || meter.fault.shares_address;
                ensure!(
                    is_new,
                    "line {name}: address {address} is given to two meters: change one, or plant shares_address in the later one"
                );
            }
        }
        Ok(())
    }
}

/// The dialects of a line's generated meters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mix {
    /// M-Bus only.
    Mbus,
    /// CJ/T 188 only.
    Cjt188,
    /// Modbus only.
    Modbus,
    /// M-Bus and CJ/T 188 in turn.
    #[default]
    Mixed,
}

/// Of so many M-Bus meters one has a valve.
const VALVE_EVERY: u32 = 10;
/// Valves begin at another meter of each line, so that short lines have some too.
const VALVE_SHIFT: u32 = 7;

/// Appends the meters a line only counts.
pub(super) fn make_up_meters(line_index: usize, line: &mut LineConfig, seed: u64) {
    for index in 0..std::mem::take(&mut line.meters) {
        let meter = meter(line, line_index, index, seed);
        line.named.push(meter);
    }
}

fn meter(line: &LineConfig, line_index: usize, index: u32, seed: u64) -> MeterConfig {
    let dialect = match line.dialect {
        Mix::Mbus => "mbus",
        Mix::Cjt188 => "cjt188",
        Mix::Modbus => "modbus",
        Mix::Mixed if index.is_multiple_of(2) => "mbus",
        Mix::Mixed => "cjt188",
    };
    let serial = (line_index as u64 + 1) * 1000 + u64::from(index) + 1;
    let is_modbus = dialect == "modbus";
    let has_valve = match dialect {
        "modbus" => false,
        // These tell the state of a valve with every reading: without one they would seem to have an open one.
        "cjt188" => true,
        _ => (index + VALVE_SHIFT * line_index as u32).is_multiple_of(VALVE_EVERY),
    };
    MeterConfig {
        name: format!("{}-m{:03}", line.name, index + 1),
        dialect: dialect.to_owned(),
        // The maker's four digits first, then a serial number.
        address: if dialect == "cjt188" {
            format!("{:04}{serial:010}", 1111 + seed % 7)
        } else {
            (index + 1).to_string()
        },
        profile: if is_modbus { map::GENERATED } else { "" }.to_owned(),
        valve: has_valve,
        ..MeterConfig::default()
    }
}
